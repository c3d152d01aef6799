// Words the judgment of one start as findings.

import { assertNever, findErrorLines } from '../../../base/common/index.ts';
import { type Finding, omitSuffixes } from '../../../base/findings/index.ts';
import { weakenFinding } from '../../../deploy/pipeline/policy/guesses.ts';
import {
  formatServiceId,
  getStartFailure,
  type ServiceStart,
  type StartFailure,
} from '../../../deploy/requests/index.ts';
import { maskNoEchoDeep } from '../../../input/language/index.ts';
import {
  type FindingResult,
  type ResultDocument,
  type StackResult,
  toFindingResult,
} from '../../../output/result/index.ts';
import { describeUncheckedStart, type TaskStandIn } from '../../../runtime/containers/index.ts';
import { type LocatedChange, locateChange } from '../explain/locate-change.ts';
import { hasStarted, isExcused, isProven, type TriedService } from '../simulate/checked-service.ts';
import { findOutageLine } from '../simulate/judge-start.ts';

type Evidence = FindingResult['evidence'];

const LINES_QUOTED = 10;
const OUTAGE_HINT =
  'Make sure that builds have network access, and run the check again. Or build the image in an earlier step, and pass it with --image.';

/** @param stacks - The simulated stacks, whose names the findings take */
export async function describeStart(
  tried: TriedService,
  stacks: readonly StackResult[],
): Promise<readonly FindingResult[]> {
  const { start, judgment, affected } = tried;
  const isOld = isExcused(judgment);
  const { failure, service } = start;
  const change: LocatedChange =
    failure && !isOld && judgment.kind !== 'outage'
      ? await locateChange(affected, { ...failure, container: failure.container ?? undefined })
      : {};
  // Nested stacks have other generated names in each account.
  const rename = (name: string) =>
    (
      stacks.find(({ stackName }) => stackName === name) ??
      stacks.find(({ stackName }) => omitSuffixes(stackName) === omitSuffixes(name))
    )?.stackName ?? service.stackName;
  return listFindings(tried).map(({ locatedIn, ...finding }) =>
    maskNoEchoDeep({
      ...finding,
      stackName: rename(finding.stackName),
      ...(locatedIn !== undefined && !change.where && { locatedIn: rename(locatedIn) }),
      ...(change.where && { ...nameFixedFiles(finding), where: { ...change.where, path: '' } }),
      ...(change.hint && { hint: [change.hint, finding.hint].filter(Boolean).join(' ') }),
    }),
  );
}

/** Describes a start that follows the failure of its stack, in a check without a base. */
export async function describeSeparateStart(
  tried: TriedService,
  { stacks, diagnosis }: ResultDocument,
): Promise<readonly FindingResult[]> {
  const { obstacle, service } = tried.start;
  if (obstacle?.kind === 'stack') {
    const title = `${service.logicalId} was not started: ${obstacle.reason}`;
    return [
      maskNoEchoDeep({ ...describeUnchecked(tried.start, title, [], undefined), severity: 'note' }),
    ];
  }
  // Several services can have the same image.
  const isRepeat = (one: FindingResult, other: FindingResult) =>
    other.code.startsWith('IMAGE-BUILD-')
      ? one.where !== null && one.where.file === other.where?.file
      : one.code === other.code && one.logicalId === other.logicalId;
  const isUnbuilt = !hasStarted(tried.start);
  return (await describeStart(tried, stacks)).filter(
    (one) => !(isUnbuilt && diagnosis.some((other) => isRepeat(one, other))),
  );
}

/** A fix without a file changes the file of its finding, which a changed line replaces. */
function nameFixedFiles({ where, fix, suggestedFix }: FindingResult): Partial<FindingResult> {
  if (!where) return {};
  return {
    ...(fix && { fix: { ...fix, file: fix.file ?? where.file } }),
    ...(suggestedFix && {
      suggestedFix: { ...suggestedFix, file: suggestedFix.file ?? where.file },
    }),
  };
}

function listFindings(tried: TriedService): readonly FindingResult[] {
  const { start, base, judgment } = tried;
  const name = start.service.logicalId;
  const own = quoteFailure(start);
  switch (judgment.kind) {
    case 'healthy':
      // No base ran, so it is not known whether the change causes these.
      return start.findings.map(toFindingResult).map(({ evidence, ...finding }) => ({
        ...finding,
        severity: 'note',
        evidence: evidence.map((one) => ({ ...one, at: null })),
      }));
    case 'new': {
      const { restsOn, ...error } = describeError(tried);
      const started = base?.outcome === 'healthy' ? 'starts' : 'gets further';
      const control = start.failure?.kind === 'build' ? 'builds' : started;
      return [{ ...error, title: `${error.title}; the base ${control}`, evidence: own }];
    }
    case 'no-control': {
      if (isProven(tried)) return [{ ...describeError(tried), evidence: own }];
      const [doubt = weakenFinding(findError(start))] = start.doubts;
      const title = `${name} fails here, and no base ran for comparison`;
      return [describeUnchecked(start, title, [infer(doubt.title), ...own], doubt.hint)];
    }
    case 'stand-in': {
      const names = [...new Set(judgment.standIns.map(describeStandIn))].join(', ');
      const title = `${name} fails here, and only the change needs ${names}`;
      return [describeUnchecked(start, title, own, suggestValues(start, judgment.standIns))];
    }
    case 'old': {
      const title = `The start of ${name} was not checked, because the base fails here too: ${findErrorText(start)}`;
      return [describeUnchecked(start, title, own, suggestValues(start, start.standIns))];
    }
    case 'different': {
      const title = `${name} fails here with "${findErrorText(start)}", and the base with "${base && findErrorText(base)}"`;
      const old = (base ? quoteFailure(base) : []).map((one) => ({
        ...one,
        text: `In the base: ${one.text}`,
      }));
      const hint = `Check whether the change causes its error. ${suggestValues(start, start.standIns)}`;
      return [describeUnchecked(start, title, [...own, ...old], hint)];
    }
    case 'further': {
      const title = `The start of ${name} was not checked. It gets further than the base, and then fails: ${findErrorText(start)}`;
      const hint = start.obstacle ? findError(start).hint : suggestValues(start, start.standIns);
      return [describeUnchecked(start, title, own, hint)];
    }
    case 'outage': {
      const failure = getStartFailure(start);
      const title = `The start of ${name} was not checked, because its build cannot download from a registry: ${failure && findOutageLine(failure)?.trim()}`;
      return [describeUnchecked(start, title, own, OUTAGE_HINT)];
    }
    case 'not-started':
      return describeObstacle(tried);
    default:
      return assertNever(judgment);
  }
}

/** The simulation reports what keeps a stack from being updated, and a creation is not the change. */
function describeObstacle({ start, judgment }: TriedService): readonly FindingResult[] {
  const { obstacle, findings, service } = start;
  if (obstacle === undefined || obstacle.kind === 'stack' || obstacle.kind === 'absent') return [];
  const [cause] = findings.filter(({ severity }) => severity !== 'note').map(toFindingResult);
  if (cause?.code === 'IMAGE-PLACEHOLDER') return [cause];
  const name = service.logicalId;
  const subject = isExcused(judgment) ? `${name}, like the base,` : name;
  const title = hasStarted(start)
    ? `${subject} fails here with "${findErrorText(start)}": ${obstacle.reason}`
    : `${subject} was not started: ${obstacle.reason}`;
  const { where = null, evidence = [], hint } = cause ?? {};
  return [{ ...describeUnchecked(start, title, evidence, hint), where }];
}

function findError({ findings, service, failure }: ServiceStart): Finding {
  return (
    findings.find(({ severity }) => severity === 'error') ?? {
      code: 'SERVICE-NOT-STABLE',
      severity: 'error',
      stackName: service.stackName,
      logicalId: service.logicalId,
      title: `${formatServiceId(service)} does not start: ${failure?.reason}`,
      where: null,
      evidence: [],
    }
  );
}

/** Only the simulation can verify a fix. */
function describeError({ start, replayed = [] }: TriedService): FindingResult {
  const error = toFindingResult(findError(start));
  const { fix, suggestedFix, cdkFix } = replayed.find(({ code }) => code === error.code) ?? {};
  return {
    ...error,
    ...(fix && { fix }),
    ...(suggestedFix && { suggestedFix }),
    ...(cdkFix && { cdkFix }),
  };
}

function describeUnchecked(
  start: ServiceStart,
  title: string,
  evidence: Evidence,
  hint: string | undefined,
): FindingResult {
  const { stackName, logicalId, constructPath, where, locatedIn } = toFindingResult(
    findError(start),
  );
  return {
    code: 'START-NOT-CHECKED',
    severity: 'warning',
    stackName,
    logicalId,
    ...(constructPath !== undefined && { constructPath }),
    ...(locatedIn !== undefined && { locatedIn }),
    title,
    where,
    evidence,
    ...(hint !== undefined && { hint }),
  };
}

/** The times of a single start are unrelated to those of the simulated update. */
function quoteFailure(start: ServiceStart): Evidence {
  const evidence = toFindingResult(findError(start)).evidence.map((one) => ({ ...one, at: null }));
  const { failure } = start;
  const isQuoted = evidence.some(({ source }) => source.endsWith('-log'));
  return failure && !isQuoted ? [...evidence, ...quoteOutput(failure, evidence)] : evidence;
}

function quoteOutput({ kind, reason, output }: StartFailure, others: Evidence): Evidence {
  const source = kind === 'build' ? 'build-log' : 'container-log';
  return [
    ...(others.length === 0 ? [{ source: 'task', at: null, text: reason } as const] : []),
    ...output.slice(-LINES_QUOTED).map((text) => ({ source, at: null, text }) as const),
  ];
}

/** An old finding is shown only by its title. */
function findErrorText(start: ServiceStart): string {
  const { output = [], reason = '', kind } = getStartFailure(start) ?? {};
  const [index = kind === 'exit' ? output.length - 1 : -1] = findErrorLines(output);
  return (output[index] ?? reason).trim();
}

function infer(text: string): Evidence[number] {
  return { source: 'inference', at: null, text };
}

function describeStandIn({ kind, name, variable }: TaskStandIn): string {
  const noun = {
    secret: 'the secret',
    value: 'the value',
    database: 'the database',
    service: 'the host',
  };
  return `${noun[kind]} ${name}${variable === undefined ? '' : ` (${variable})`}`;
}

function suggestValues(
  { failure, doubts }: ServiceStart,
  standIns: readonly TaskStandIn[],
): string {
  return (
    (failure && failure.kind !== 'build' ? describeUncheckedStart(failure, standIns) : undefined) ??
    doubts[0]?.hint ??
    'If the container needs test values or a first command here, set them under containers in overcast-cfn.yml.'
  );
}

// Words the judgment of one start as findings.

import { assertNever, findErrorLines } from '../../../base/common/index.ts';
import {
  excuseFinding,
  type Finding,
  hasTrait,
  identifySubject,
  omitSuffixes,
} from '../../../base/findings/index.ts';
import { markBrokenJob } from '../../../deploy/outcomes/failed-jobs.ts';
import { weakenFinding } from '../../../deploy/pipeline/policy/guesses.ts';
import {
  formatServiceId,
  getStartFailure,
  type ServiceStart,
  type StartFailure,
} from '../../../deploy/requests/index.ts';
import {
  type LocatedChange,
  locateChange,
  pointToChange,
} from '../../../features/check/explain/locate-change.ts';
import {
  findAwaited,
  hasStarted,
  isExcused,
  isProven,
  runsStockImage,
  type TriedService,
} from '../../../features/check/simulate/starts/checked-service.ts';
import { findOutageLine } from '../../../features/check/simulate/starts/judge-start.ts';
import { maskNoEchoDeep } from '../../../input/language/index.ts';
import {
  type FindingResult,
  type ResultDocument,
  type StackResult,
  toFindingResult,
} from '../../../output/result/index.ts';
import type { TaskStandIn } from '../../../runtime/containers/index.ts';
import { suggestStartRemedy } from './start-remedy.ts';

type Evidence = FindingResult['evidence'];

const LINES_QUOTED = 10;

export async function describeStart(
  tried: TriedService,
  { stacks, diagnosis }: ResultDocument,
): Promise<readonly FindingResult[]> {
  const findings = findAwaited(tried) ? [] : await locateStart(tried, stacks);
  if (tried.occasion.kind === 'change') return findings;
  // The creation can have reported the same, and several services can have the same image.
  const isRepeat = (one: FindingResult, other: FindingResult): boolean =>
    other.code.startsWith('IMAGE-BUILD-')
      ? one.where !== null && one.where.file === other.where?.file && !hasStarted(tried.start)
      : identifySubject(one, stacks) === identifySubject(other, stacks) &&
        one.severity === other.severity;
  return findings.filter((one) => !diagnosis.some((other) => isRepeat(one, other)));
}

/** @param stacks - The simulated stacks, whose names the findings take */
async function locateStart(
  tried: TriedService,
  stacks: readonly StackResult[],
): Promise<readonly FindingResult[]> {
  const { start, judgment, affected } = tried;
  const isOld = isExcused(judgment);
  const { failure, service } = start;
  const change: LocatedChange =
    failure && !isOld && tried.occasion.kind === 'change' && judgment.kind !== 'outage'
      ? await locateChange(affected, { ...failure, container: failure.container ?? undefined })
      : {};
  // Nested stacks have other generated names in each account.
  const rename = (name: string) =>
    (
      stacks.find(({ stackName }) => stackName === name) ??
      stacks.find(({ stackName }) => omitSuffixes(stackName) === omitSuffixes(name))
    )?.stackName ?? service.stackName;
  // A failure can follow from a withheld variable even if its error does not show that.
  const withheld = start.findings
    .filter(({ code }) => hasTrait(code, 'withholds') && judgment.kind !== 'healthy')
    .map(
      (one) =>
        ({ ...toFindingResult(one), severity: 'note', stackName: rename(one.stackName) }) as const,
    );
  const { hint, ...place } = change;
  const findings = listFindings(tried)
    .map((finding) => pointToChange(finding, judgment.kind === 'stand-in' ? place : change))
    .map((finding) =>
      maskNoEchoDeep({
        ...finding,
        stackName: rename(finding.stackName),
        ...(finding.locatedIn !== undefined && { locatedIn: rename(finding.locatedIn) }),
      }),
    );
  return [...findings, ...withheld];
}

/** A base runs only for a failed job. For any other finding, it is not known whether the change is the cause. */
function weighStartFinding(finding: Finding, { base, affected, occasion }: TriedService): Finding {
  if (occasion.kind !== 'change' || finding.harm !== undefined) return finding;
  const { code, key, severity } = finding;
  const isJob = hasTrait(code, 'job') && severity === 'warning';
  const isNew =
    affected.isNew ||
    (base?.outcome === 'healthy' &&
      !base.findings.some((one) => one.code === code && one.key === key));
  const hasWorked = affected.containers.some(({ name, old }) => name === key && old);
  if (isJob && isNew && hasWorked) return markBrokenJob(finding);
  return { ...finding, severity: isJob && isNew ? severity : 'note' };
}

function listFindings(tried: TriedService): readonly FindingResult[] {
  const { start, base, judgment } = tried;
  const name = start.service.logicalId;
  const own = quoteFailure(start);
  const remedy = suggestStartRemedy(tried);
  switch (judgment.kind) {
    case 'healthy':
      return start.findings
        .map((one) => toFindingResult(weighStartFinding(one, tried)))
        .map((one) => ({ ...one, evidence: one.evidence.map((line) => ({ ...line, at: null })) }));
    case 'new': {
      const { restsOn, ...error } = describeError(tried);
      const started = base?.outcome === 'healthy' ? 'starts' : 'gets further';
      const control = start.failure?.kind === 'build' ? 'builds' : started;
      return [
        {
          ...error,
          title: `${error.title}; the base ${control}`,
          evidence: own,
        },
      ];
    }
    case 'no-control': {
      if (isProven(tried) || runsStockImage(tried))
        return [{ ...describeLoneFailure(tried), evidence: own }];
      const [doubt = weakenFinding(findError(start))] = start.doubts;
      const title = `${name} fails here, and no base ran for comparison`;
      return [describeUnchecked(start, title, [infer(doubt.title), ...own], doubt.hint)];
    }
    case 'stand-in': {
      const names = [...new Set(judgment.standIns.map(describeStandIn))].join(', ');
      const title = `${name} fails here, and only the change needs ${names}`;
      return [describeUnchecked(start, title, own, remedy)];
    }
    case 'old': {
      const title = `The start of ${name} was not checked, because the base fails here too: ${findErrorText(start)}`;
      return [describeUnchecked(start, title, own, remedy)];
    }
    case 'outage': {
      const failure = getStartFailure(start);
      const title = `The start of ${name} was not checked, because its build cannot download from a registry: ${failure && findOutageLine(failure)?.trim()}`;
      return [describeUnchecked(start, title, own, remedy)];
    }
    case 'not-started':
      return describeObstacle(tried);
    default:
      return assertNever(judgment);
  }
}

/** The simulation reports what keeps a stack from being updated, and a creation is not the change. */
function describeObstacle(tried: TriedService): readonly FindingResult[] {
  const { start, judgment, occasion } = tried;
  const { obstacle, findings, service } = start;
  if (obstacle?.kind === 'stack' && occasion.kind === 'unreached') {
    const title = `${service.logicalId} was not started: ${obstacle.reason}`;
    return [{ ...describeUnchecked(start, title, [], undefined), severity: 'note' }];
  }
  if (obstacle === undefined || obstacle.kind === 'stack' || obstacle.kind === 'absent') return [];
  const [cause] = findings.filter(({ severity }) => severity !== 'note').map(toFindingResult);
  if (cause && hasTrait(cause.code, 'placeholder-image')) return [cause];
  const name = service.logicalId;
  const subject = isExcused(judgment) ? `${name}, like the base,` : name;
  const title = hasStarted(start)
    ? `${subject} fails here with "${findErrorText(start)}": ${obstacle.reason}`
    : `${subject} was not started: ${obstacle.reason}`;
  const { where = null, evidence = [] } = cause ?? {};
  return [{ ...describeUnchecked(start, title, evidence, suggestStartRemedy(tried)), where }];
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

/** Describes a failure that no base is compared with. */
function describeLoneFailure(tried: TriedService): FindingResult {
  const { occasion, start } = tried;
  const error = describeError(tried);
  if (occasion.kind !== 'idle' && occasion.kind !== 'pipeline') return error;
  const step = occasion.kind === 'pipeline' ? `deploy ${occasion.file}` : 'scale up from 0';
  const excuse =
    start.failure?.exitCode === 0
      ? 'expected-idle'
      : occasion.kind === 'idle'
        ? 'no-tasks'
        : 'pipeline';
  return {
    ...(runsStockImage(tried) ? excuseFinding(error, excuse) : error),
    title: `${start.service.logicalId} fails to ${step}: ${error.title}`,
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
  const endsWithCause = kind === 'exit' || kind === 'retry' || kind === 'build';
  const [index = endsWithCause ? output.length - 1 : -1] = findErrorLines(output);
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
  // A name with a space is a noun phrase already.
  return `${name.includes(' ') ? name : `${noun[kind]} ${name}`}${variable === undefined || name.endsWith(variable) ? '' : ` (${variable})`}`;
}

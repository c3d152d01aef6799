// Adds to a check what only its rehearsal has shown. The simulation and the starts report the rest.

import { joinHelp } from '../../../base/common/index.ts';
import { identifySubject, omitSuffixes } from '../../../base/findings/index.ts';
import { formatServiceId } from '../../../deploy/requests/index.ts';
import {
  type FindingResult,
  findOwningStack,
  isNewError,
  markFailedStart,
  type ResultDocument,
  type StackResult,
} from '../../../output/result/index.ts';
import type { FindingSource } from '../inspect/source.ts';
import type { PartialResult } from '../open/unchecked.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import { judgeFailedStack } from './failed-service.ts';
import type { Rehearsal } from './run-rehearsal.ts';

/** A task or a service has shown these, and not the files. */
const OBSERVED = ['task', 'container-log', 'build-log', 'service-event'];

/** @param sources - The environments of the rehearsal, after their starts */
export function selectFindings(
  { result }: Rehearsal,
  sources: readonly CheckedEnvironment[],
): readonly FindingResult[] {
  if (isBaseUnused(result)) return [];
  const parts = sources.flatMap((one) => one.parts);
  const tried = parts.flatMap(({ services = [] }) => services.flatMap((one) => one.tried ?? []));
  const known = [
    ...parts.flatMap((part) => part.result.diagnosis),
    ...tried.flatMap(({ start }) => start.findings),
  ];
  const subjects = new Set(known.map((one) => identifySubject(one)));
  const faults = result.diagnosis.filter(({ severity }) => severity !== 'note');
  const observed = faults.filter(
    (one) =>
      one.causedByTest ||
      (!subjects.has(identifySubject(one)) &&
        one.evidence.some(({ source }) => OBSERVED.includes(source))),
  );
  if (result.verdict === 'stable') return observed;
  // A start of its own has a control, and so says more about the same failure.
  const failing = tried.filter(({ judgment }) => judgment.kind !== 'healthy');
  const started = result.stacks.flatMap(({ services }) => services).filter((one) => one.tasks[0]);
  const isExplained = failing.some(
    ({ start: { service, failure } }) =>
      failure?.kind === 'build' || started.some(({ logicalId }) => logicalId === service.logicalId),
  );
  if (isExplained) return [];
  const isProven = result.base?.deployed === true && observed.some(isNewError);
  return isProven ? observed : describeObstacle(result, faults);
}

/** Neither version runs here as a whole, or this machine has stopped the update. */
function describeObstacle(
  { stacks }: ResultDocument,
  faults: readonly FindingResult[],
): readonly FindingResult[] {
  const failed = stacks.find(({ parent, verdict }) => parent === null && verdict !== 'stable');
  const causes = faults.filter(({ code }) => code !== 'BASE-FAILED');
  const cause = causes.find(({ severity }) => severity === 'error') ?? causes[0];
  if (failed === undefined || cause === undefined) return [];
  const { stackName, services, failure } = failed;
  const logicalId =
    services.find(({ judgment }) => judgment && !['working', 'idle'].includes(judgment))
      ?.logicalId ?? failure?.logicalId;
  const subject = logicalId && formatServiceId({ stackName, nestedPath: [], logicalId });
  const waiver = `To leave the service out, add to overcast-cfn.yml: waivers: { ${JSON.stringify(subject)}: <reason> }`;
  const isService = services.some((one) => one.logicalId === logicalId);
  return [
    {
      code: 'START-NOT-CHECKED',
      severity: 'warning',
      stackName: cause.stackName,
      logicalId: cause.logicalId,
      title: `The rehearsal did not get as far as its test: ${cause.title}`,
      where: cause.where,
      evidence: cause.evidence.map((one) => ({ ...one, at: null })),
      hint: joinHelp(cause.hint, isService ? waiver : undefined).hint,
    },
  ];
}

/** Gives the stacks that have failed in the rehearsal that verdict. */
export function markFailedStacks(
  checked: CheckedEnvironment,
  { result }: Rehearsal,
  findings: readonly FindingResult[],
): CheckedEnvironment {
  const roots = result.stacks.filter(({ parent }) => parent === null);
  const names = findings.filter(isNewError).map((one) => findOwningStack(one, roots));
  const mark = (stack: StackResult): StackResult => {
    const own = roots.find(({ stackName }) => stackName === stack.stackName);
    return own && names.includes(own.stackName)
      ? markFailedStart(stack, judgeFailedStack(own, checked))
      : stack;
  };
  const parts = checked.parts.map((part) => ({
    ...part,
    result: { ...part.result, stacks: part.result.stacks.map(mark) },
  }));
  return { ...checked, parts };
}

/** @param isRehearsed - Selects the environments of the rehearsal */
export function createRehearsalSource(
  findings: readonly FindingResult[],
  isRehearsed: (checked: CheckedEnvironment) => boolean,
): FindingSource {
  return ({ all }) => {
    const parts = all.filter(isRehearsed).flatMap((one) => one.parts);
    // A nested stack has another generated name in each account.
    const findStack = ({ result }: PartialResult, name: string): StackResult | undefined =>
      result.stacks.find(({ stackName }) => omitSuffixes(stackName) === omitSuffixes(name));
    return findings.flatMap((finding) => {
      const subject = parts.find((part) => findStack(part, finding.stackName)) ?? parts[0];
      if (subject === undefined) return [];
      const { stackName } = findStack(subject, finding.stackName) ?? finding;
      const evidence = finding.evidence.map((one) => ({ ...one, at: null }));
      const own = [{ ...finding, stackName, evidence }];
      return { subject, findings: own, inBase: finding.introduced === false ? own : [] };
    });
  };
}

/** The command of `--before-update` has failed. */
export function isBaseUnused({ base }: ResultDocument): boolean {
  return base?.deployed === false && !base.createdInstead;
}

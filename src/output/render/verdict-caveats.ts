// The remarks that qualify a verdict in a headline.

import { isContainerServiceType } from '../../base/common/index.ts';
import {
  type FindingResult,
  findManualStep,
  getCombinedVerdict,
  isCause,
  isFailingWarning,
  isUpdateCost,
  type ResultDocument,
  type StackResult,
} from '../result/index.ts';
import { countUncheckedEntries } from './checklist-text.ts';
import { coversEnvironments, describeEnvironments } from './environment-text.ts';
import { summarizeFirstCreation } from './first-creation.ts';
import { summarizeCause } from './investigation-text.ts';
import { countStarts } from './start-text.ts';
import { pluralize } from './text.ts';
import { countUncheckedChanges } from './unchecked-changes.ts';

const FALLBACKS = {
  'image-unavailable': ' because an image is not available',
  'build-unavailable': ' because an image cannot be built on this machine',
} as const;

/** Returns what qualifies the verdict of some stacks, such as `2 warnings`. */
export function listCaveats(
  stacks: readonly StackResult[],
  result: ResultDocument,
  conditions = summarizeConditions(stacks, result),
): string[] {
  const { fallback } = result.runtime;
  const isSimulated =
    result.runtime.kind === 'simulation' &&
    stacks.some(
      (stack) => (stack.services.length > 0 || stack.appRunnerServices) && hasDeployed(stack),
    );
  const isWithoutService =
    result.verdict === 'stable' &&
    stacks.length === result.stacks.length &&
    stacks.every(
      ({ operation, resources, beforeRemoval }) =>
        operation === 'CREATE' &&
        beforeRemoval === undefined &&
        !resources.some(({ type }) => isContainerServiceType(type)),
    );
  const accepted = result.diagnosis.filter((one) => one.accepted !== undefined);
  const isUpdated = stacks.every(({ operation }) => operation === 'UPDATE');
  const isHeadline = stacks.length === result.stacks.length && !coversEnvironments(result);
  const environment = isHeadline && describeEnvironments(result);
  // A finding about a deploy command can belong to no stack.
  const owners = stacks.length === result.stacks.length ? [...stacks, ...result.diagnosis] : stacks;
  return [
    ...(isHeadline ? summarizeCause(result) : []),
    ...(result.project ? summarizeFirstCreation(stacks, result) : []),
    ...conditions,
    ...(environment ? [environment] : []),
    ...(result.interrupted ? ['interrupted'] : []),
    ...(stacks.length === result.stacks.length && result.test ? [describeTest(result.test)] : []),
    ...(result.base?.unreproduced ? ['base incomplete'] : []),
    ...(result.base?.createdInstead && !isUpdated ? ['update not checked'] : []),
    ...(stacks.length === result.stacks.length ? countUncheckedChanges(result) : []),
    ...(result.failsLikeBase && !accepted.some(isCause) ? ['no new failure (--only-new)'] : []),
    ...(accepted.length > 0 ? [`${accepted.length} accepted`] : []),
    ...(isWithoutService && result.proof ? ['no service checked'] : []),
    ...summarizeWarnings(
      owners.map(({ stackName }) => stackName),
      result,
      (one) => isFailingWarning(one, result),
    ),
    ...(stacks.length === result.stacks.length
      ? [...countStarts(result), ...countUncheckedEntries(result)]
      : []),
    ...(isSimulated ? [`containers not run${fallback ? FALLBACKS[fallback] : ''}`] : []),
  ];
}

/** Says what a stable verdict depends on. */
export function summarizeConditions(
  stacks: readonly StackResult[],
  { diagnosis }: ResultDocument,
): string[] {
  if (stacks.some((stack) => getCombinedVerdict(stack) !== 'stable')) return [];
  const own = diagnosis.filter((one) =>
    stacks.some(({ stackName }) => stackName === one.stackName),
  );
  const manual = own.filter((finding) => findManualStep(finding) !== undefined);
  const predictions = stacks.flatMap(({ onAws, changes }) => (changes > 0 && onAws) || []);
  const steps = new Set(manual.map(findManualStep));
  if (predictions.some(({ pauses }) => pauses)) steps.add('continue a paused deployment');
  const risks = new Set(predictions.flatMap(({ risks = [] }) => risks));
  for (const { code } of manual) risks.delete(code);
  // These faults do not stop the stack, so they are no condition of its verdict.
  const outages = (['running', 'next'] as const).flatMap((kind) => {
    const codes = own
      .filter((one) => one.severity === 'warning' && one.stopsTasks === kind)
      .flatMap(({ code }) => (risks.delete(code) ? code : []));
    const effect =
      kind === 'running' ? 'running tasks fail' : "a service's next task may not start";
    return codes.length > 0 ? `the stack completes, but ${effect} (${codes.join(', ')})` : [];
  });
  const needed = steps.size === 1 ? 'a manual step' : 'manual steps';
  return [
    ...(steps.size > 0 ? [`needs ${needed} (${[...steps].join(', ')})`] : []),
    ...outages,
    ...(risks.size > 0 ? [`unless ${[...risks].join(' or ')} applies on AWS`] : []),
  ];
}

/** Counts the warnings of some stacks and names those that block, or else data loss and downtime: `2 warnings (DOWNTIME)`. */
export function summarizeWarnings(
  stackNames: readonly string[],
  document: Pick<
    ResultDocument,
    'diagnosis' | 'suppressed' | 'failedOnWarnings' | 'failOn' | 'strict'
  >,
  isFailing: (warning: FindingResult) => boolean = () => false,
): string[] {
  const isOwn = ({ stackName }: Pick<FindingResult, 'stackName'>) => stackNames.includes(stackName);
  const warnings = document.diagnosis
    .filter(isOwn)
    .filter(({ severity }) => severity === 'warning');
  const suppressed = document.suppressed?.filter(isOwn) ?? [];
  const added = warnings.filter(({ introduced }) => introduced !== false).length;
  const failing = warnings.filter(isFailing);
  const isByOption = document.strict || document.failOn;
  const named = failing[0] && !isByOption ? failing : warnings.filter(isUpdateCost);
  const remarks = [
    ...(added < warnings.length ? [`${added || 'none'} new`] : []),
    ...new Set(named.map(({ code }) => code)),
    ...(document.failedOnWarnings && isByOption
      ? [document.strict ? '--strict' : '--fail-on warning']
      : []),
  ];
  const suffix = remarks.length === 0 ? '' : ` (${remarks.join(', ')})`;
  return [
    ...(warnings.length > 0 ? [`${pluralize(warnings.length, 'warning')}${suffix}`] : []),
    ...(suppressed.length > 0 ? [`${suppressed.length} suppressed`] : []),
  ];
}

function hasDeployed({ operation, duration }: StackResult): boolean {
  return operation !== null && operation !== 'DELETE' && duration !== null;
}

function describeTest({
  environment,
  reason = 'passed',
}: NonNullable<ResultDocument['test']>): string {
  return `the test${environment === undefined ? '' : ` in ${environment}`} ${reason}`;
}

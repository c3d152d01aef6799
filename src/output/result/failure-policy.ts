// Derives from the findings of a result whether it fails the command.

import { areTolerated, type FailureOptions, findPassReason } from './blocking.ts';
import { getCombinedVerdict } from './build.ts';
import { listUncheckedEntries } from './checklist.ts';
import type { ResultDocument } from './document.ts';
import { hasJudgment, isCause, mapCauses } from './judgment.ts';

/** Records the options, and sets the fields that together with the verdict are the exit code. */
export function applyFailurePolicy(
  {
    failedOnWarnings,
    failedOnOutage,
    failedOnUnchecked,
    failsLikeBase,
    strict: _strict,
    failOn: _failOn,
    ...result
  }: ResultDocument,
  { failOn, onlyNew, strict }: FailureOptions,
): ResultDocument {
  const rules = { failOn, onlyNew, strict, isCheck: result.project !== undefined };
  const blocking = result.diagnosis.filter((one) => findPassReason(one, rules) === undefined);
  const warnings = blocking.filter(({ severity }) => severity === 'warning');
  const isStable = result.verdict === 'stable';
  const isExcused =
    (onlyNew || result.diagnosis.some(({ accepted }) => accepted !== undefined)) &&
    !isStable &&
    !result.interrupted &&
    warnings.length === blocking.length &&
    [...mapCauses(result)].every(
      ([stack, causes]) => getCombinedVerdict(stack) === 'stable' || areTolerated(causes, onlyNew),
    );
  const passes = isStable || isExcused;
  const isUnreported = passes && failOn !== 'error' && hasUnreportedOutage(result);
  const failsOnWarnings = isUnreported || (passes && warnings.length > 0);
  const isOutage = isUnreported || warnings.some(({ stopsTasks }) => stopsTasks);
  const failsOnUnchecked =
    passes &&
    strict &&
    !failsOnWarnings &&
    listUncheckedEntries(result).some(({ waiver }) => waiver === undefined);
  return {
    ...result,
    ...(onlyNew && result.base && { base: { ...result.base, onlyNew } }),
    ...(isExcused && { failsLikeBase: true }),
    ...(failsOnWarnings && { failedOnWarnings: true }),
    ...(failsOnWarnings && isOutage && !strict && !failOn && { failedOnOutage: true }),
    ...(failsOnUnchecked && { failedOnUnchecked: true }),
    ...(strict && { strict }),
    ...(failOn && { failOn }),
  };
}

/** A finding carries what the user says about an outage. Without one, the judgment itself decides. */
function hasUnreportedOutage({ stacks, diagnosis, suppressed = [] }: ResultDocument): boolean {
  const isReported =
    [...diagnosis, ...suppressed].some(({ keepsFailing }) => keepsFailing) ||
    diagnosis.some(isCause);
  return !isReported && stacks.some((stack) => hasJudgment(stack, 'failing'));
}

/** The reason of an entry under `accept`, as it is printed. */
export const REASON_PLACEHOLDER = '<why this is intended>';

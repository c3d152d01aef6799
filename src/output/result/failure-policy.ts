// Decides whether a result fails the command, as `--fail-on` and `--only-new` ask.

import { getPolicy, isFindingCode } from '../../base/findings/index.ts';
import { getCombinedVerdict } from './build.ts';
import { listUncheckedEntries } from './checklist.ts';
import type { ResultDocument } from './document.ts';
import { type JudgedFinding, mapCauses } from './judgment.ts';

export interface FailureOptions {
  readonly strict?: boolean | undefined;
  readonly failOn?: 'error' | 'warning' | undefined;
  readonly onlyNew?: boolean | undefined;
}

/** Sets `failedOnWarnings`, `failedOnUnchecked` and `failsLikeBase`, which together with the verdict are the exit code. */
export function applyFailurePolicy(
  { failedOnWarnings, failedOnUnchecked, failsLikeBase, strict: _, ...result }: ResultDocument,
  { failOn, onlyNew, strict }: FailureOptions,
): ResultDocument {
  const counted = result.diagnosis.filter((finding) => !(onlyNew && isOld(finding)));
  const has = (severity: string): boolean => counted.some((one) => one.severity === severity);
  const isStable = result.verdict === 'stable';
  const isExcused =
    onlyNew &&
    !isStable &&
    !result.interrupted &&
    !has('error') &&
    [...mapCauses(result)].every(
      ([stack, causes]) => getCombinedVerdict(stack) === 'stable' || isExcusedByBase(causes),
    );
  const passes = isStable || isExcused;
  const failsOnWarnings = passes && (strict || failOn === 'warning') && has('warning');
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
    ...(failsOnUnchecked && { failedOnUnchecked: true }),
    ...(strict && { strict }),
  };
}

/** Whether the base has every cause of a stack's verdict. A verdict without a cause is not excused. */
export function isExcusedByBase(causes: readonly JudgedFinding[]): boolean {
  const isUnchecked = causes.some(
    ({ code }) => isFindingCode(code) && getPolicy({ code }).stopsCheck,
  );
  return causes.length > 0 && causes.every(isOld) && !isUnchecked;
}

function isOld({ introduced }: JudgedFinding): boolean {
  return introduced === false;
}

// Decides whether a result fails the command, as `--fail-on` and `--only-new` ask.

import { isGuess } from '../../base/common/index.ts';
import { getPolicy, isFindingCode } from '../../base/findings/index.ts';
import { getCombinedVerdict } from './build.ts';
import type { ChecklistEntry } from './checklist.ts';
import { listUncheckedEntries } from './checklist.ts';
import type { FindingResult, ResultDocument } from './document.ts';
import { hasJudgment, isCause, type JudgedFinding, mapCauses } from './judgment.ts';

export interface FailureOptions {
  readonly strict?: boolean | undefined;
  readonly failOn?: 'error' | 'warning' | undefined;
  readonly onlyNew?: boolean | undefined;
  /** Whether a predicted new outage fails the command, as an observed one does. `failOn` overrides both. */
  readonly stopsOutages?: boolean | undefined;
}

/** Sets `failedOnWarnings`, `failedOnUnchecked` and `failsLikeBase`, which together with the verdict are the exit code. */
export function applyFailurePolicy(
  {
    failedOnWarnings,
    failedOnOutage,
    failedOnUnchecked,
    failsLikeBase,
    strict: _,
    ...result
  }: ResultDocument,
  options: FailureOptions,
): ResultDocument {
  const { failOn, onlyNew, strict } = options;
  const counted = result.diagnosis.filter((finding) => !isTolerated(finding, onlyNew));
  const has = (severity: string): boolean => counted.some((one) => one.severity === severity);
  const isStable = result.verdict === 'stable';
  const isExcused =
    (onlyNew || result.diagnosis.some(({ accepted }) => accepted !== undefined)) &&
    !isStable &&
    !result.interrupted &&
    !has('error') &&
    [...mapCauses(result)].every(
      ([stack, causes]) => getCombinedVerdict(stack) === 'stable' || areTolerated(causes, onlyNew),
    );
  const passes = isStable || isExcused;
  const failsOnWarnings =
    passes &&
    (counted.some((one) => isBlockingWarning(one, options)) ||
      (failOn !== 'error' && hasUnreportedOutage(result)));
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
    ...(failsOnWarnings && !strict && failOn === undefined && { failedOnOutage: true }),
    ...(failsOnUnchecked && { failedOnUnchecked: true }),
    ...(strict && { strict }),
  };
}

/** A finding carries what the user says about an outage. Without one, the judgment itself decides. */
function hasUnreportedOutage({ stacks, diagnosis, suppressed = [] }: ResultDocument): boolean {
  const isReported =
    [...diagnosis, ...suppressed].some(({ keepsFailing }) => keepsFailing) ||
    diagnosis.some(isCause);
  return !isReported && stacks.some((stack) => hasJudgment(stack, 'failing'));
}

function isBlockingWarning(
  finding: FindingResult,
  { strict, failOn, stopsOutages }: FailureOptions,
): boolean {
  if (finding.severity !== 'warning') return false;
  if (strict || failOn !== undefined) return strict || failOn === 'warning';
  return (stopsOutages === true || finding.keepsFailing === true) && isNewOutage(finding);
}

/** Without a base, only an observed outage counts as new. */
function isNewOutage(finding: FindingResult): boolean {
  const { stopsTasks, hasNoTasks, keepsFailing, introduced = keepsFailing, restsOn = [] } = finding;
  return stopsTasks !== undefined && !hasNoTasks && introduced === true && !restsOn.some(isGuess);
}

/** Whether a warning is of the kind on which the command has failed. */
export function isFailingWarning(
  finding: FindingResult,
  { failedOnWarnings, failedOnOutage }: ResultDocument,
): boolean {
  return failedOnWarnings === true && (!failedOnOutage || isNewOutage(finding));
}

/** Lists all that fails the command, including what would fail it once its errors are accepted. */
export function listBlockers(
  result: ResultDocument,
  options: FailureOptions,
): { readonly findings: readonly FindingResult[]; readonly entries: readonly ChecklistEntry[] } {
  const { onlyNew, strict } = options;
  const blocks = (finding: FindingResult): boolean =>
    (result.verdict !== 'stable' && isCause(finding)) || isBlockingWarning(finding, options);
  return {
    findings: result.diagnosis.filter(
      (one) => blocks(one) && (stopsCheck(one) || !isTolerated(one, onlyNew)),
    ),
    entries: listUncheckedEntries(result).filter(({ waiver }) => strict && waiver === undefined),
  };
}

const UNREAD = ['BASE-FAILED', 'APP-NOT-SYNTHESIZED', 'INPUT-UNUSABLE'];

/** A version that cannot be read or built shows no change to which an acceptance could be bound. */
export function canBeAccepted(finding: FindingResult): boolean {
  return finding.severity !== 'note' && !UNREAD.includes(finding.code) && !stopsCheck(finding);
}

/** Whether no cause of a stack's verdict counts. A verdict without a cause is not excused. */
export function areTolerated(
  causes: readonly JudgedFinding[],
  onlyNew: boolean | undefined,
): boolean {
  return causes.length > 0 && causes.every((one) => isTolerated(one, onlyNew) && !stopsCheck(one));
}

/** Whether a finding was accepted, or is old while only new ones count. */
export function isTolerated(
  { introduced, accepted }: JudgedFinding,
  onlyNew: boolean | undefined,
): boolean {
  return accepted !== undefined || (onlyNew === true && introduced === false);
}

function stopsCheck({ code }: JudgedFinding): boolean {
  return isFindingCode(code) && getPolicy({ code }).stopsCheck === true;
}

/** The reason of an entry under `accept`, as it is printed. */
export const REASON_PLACEHOLDER = '<why this is intended>';

// Decides whether a stack was checked, from how far its run got and from the judged result.

import { hasExcuse } from '../../base/findings/index.ts';
import { getCombinedVerdict } from './build.ts';
import {
  type ChecklistEntry,
  type ChecklistStatus,
  markUnchecked,
  markUpdateUntried,
  type Need,
  NOT_REACHED,
  toStackSubject,
} from './checklist.ts';
import type { FindingResult, ResultDocument, StackResult } from './document.ts';
import { findOwningStack, mapCauses } from './judgment.ts';
import { isNewFault } from './new-faults.ts';
import { isUpdateCost } from './risks.ts';
import { isUnsupported } from './unchecked-policy.ts';

/** @returns a function that takes a root stack of the result, and the status that its run recorded */
export function createStackReview(
  result: ResultDocument,
): (stack: StackResult, recorded?: ChecklistStatus) => ChecklistStatus {
  const all = mapCauses(result);
  return (stack, recorded = NOT_REACHED) => {
    const causes: readonly Partial<FindingResult>[] = all.get(stack) ?? [];
    if (isUnsupported(stack) && stack.baseVerdict === undefined) {
      const { title = '', hint = '' } = causes[0] ?? {};
      return markUnchecked('failure', title, hint, 'waiver');
    }
    const baseGap = findBaseGap(stack, result, recorded);
    if (baseGap !== undefined) return baseGap;
    const verdict = getCombinedVerdict(stack);
    const isOld = causes.every(({ introduced }) => introduced === false);
    const oldNeed = findOldFaultNeed(stack, result);
    if (verdict === 'undetermined') {
      // A start has an entry of its own.
      const open = causes.filter(({ code }) => code !== 'START-NOT-CHECKED');
      if (open.length === 0 && causes.length > 0) return recorded;
      const added = open.filter(({ introduced }) => introduced !== false);
      const { title = 'its run was inconclusive', hint = NOT_REACHED.remedy } =
        added[0] ?? open[0] ?? {};
      if (open.length === 0 || added.some(({ severity }) => severity === 'error'))
        return markUnchecked('inconclusive', title, hint, 'repair');
      if (added.length === 0) return markUnchecked('inconclusive', title, hint, oldNeed);
      const isOutside =
        recorded.status === 'unchecked' &&
        recorded.obstacle === 'inconclusive' &&
        added.every(({ code }) => code === 'NOT-SIMULATED');
      return markUnchecked('inconclusive', title, hint, isOutside ? 'nothing' : 'acceptance');
    }
    const isStopped = recorded.status === 'unchecked' && recorded.obstacle === 'not-reached';
    if (verdict === 'stable' || !isStopped || stack.failure?.code === 'EngineUnavailable')
      return recorded;
    const [old] = isOld ? causes : [];
    if (old === undefined) return { status: 'checked' };
    return markUnchecked(
      'failure',
      `its deployment stops at ${old.code}, as that of the base does`,
      old.hint ?? 'Correct that error.',
      oldNeed,
    );
  };
}

/**
 * A simulated operation goes on past an old failure, and so shows the errors of the change. It does not
 * show whether a resource that it has not reached is replaced, or whether its tasks fail.
 */
function findOldFaultNeed(stack: StackResult, { diagnosis, stacks }: ResultDocument): Need {
  const roots = stacks.filter(({ parent }) => parent === null);
  const isOpen = (one: FindingResult): boolean =>
    isNewFault(one) &&
    (isUpdateCost(one) || hasExcuse(one, 'not-reached')) &&
    findOwningStack(one, roots) === stack.stackName;
  // A waiver would also pass every later change that does such harm.
  if ((stack.operation === null || stack.failure !== null) && diagnosis.some(isOpen))
    return 'acceptance';
  return stack.operation === null ? 'waiver' : 'nothing';
}

/** A run that created a stack in place of its update has recorded whether that is a gap. */
function findBaseGap(
  stack: StackResult,
  { diagnosis, base }: ResultDocument,
  recorded: ChecklistStatus,
): ChecklistStatus | undefined {
  if (recorded.status === 'unchecked' && recorded.obstacle === 'base') return recorded;
  const { stackName, baseVerdict, operation } = stack;
  const failure = diagnosis.find(
    (one) =>
      one.code === 'BASE-FAILED' && (baseVerdict !== undefined || one.stackName === stackName),
  );
  const isRepair = base?.createdInstead && getCombinedVerdict(stack) === 'stable';
  return failure && base?.deployed === false && operation !== 'UPDATE' && !isRepair
    ? markUpdateUntried('Correct the error of the base.', 'waiver')
    : undefined;
}

/** Replaces what a run has recorded about some of its stacks. */
export function recordStatus(
  result: ResultDocument,
  getStatus: (stackName: string) => ChecklistStatus | undefined,
): ResultDocument {
  const checklist = (result.checklist ?? []).map((one): ChecklistEntry => {
    const status = one.kind === 'stack' ? getStatus(one.subject) : undefined;
    return status ? { ...toStackSubject(one.subject), ...status } : one;
  });
  return { ...result, checklist };
}

export function findRecordedStatus(
  { checklist = [] }: Pick<ResultDocument, 'checklist'>,
  stackName: string,
): ChecklistStatus {
  const entry = checklist.find((one) => one.kind === 'stack' && one.stackName === stackName);
  if (entry === undefined) return NOT_REACHED;
  if (entry.status !== 'unchecked') return { status: entry.status };
  const { obstacle, reason, remedy, needs = 'waiver', blockedBy } = entry;
  return { ...markUnchecked(obstacle, reason, remedy, needs), ...(blockedBy && { blockedBy }) };
}

/** Whether an update of a base left every stack as it was. */
export function changesNothing({ base, stacks }: ResultDocument): boolean {
  return (
    base?.deployed === true &&
    stacks.every(({ operation, duration }) => operation === 'UPDATE' && duration === null)
  );
}

/** Adds what the judged result of a deployment shows to the entries that its run recorded. */
export function reviewChecklist(result: ResultDocument): readonly ChecklistEntry[] {
  const { checklist: recorded = [] } = result;
  const roots = result.stacks.filter(({ parent }) => parent === null);
  const review = createStackReview(result);
  // A request can be rejected before its targets are known.
  const names = new Set([...recorded, ...roots].flatMap(({ stackName }) => stackName ?? []));
  return [...names].flatMap((name): readonly ChecklistEntry[] => {
    const stack = roots.find(({ stackName }) => stackName === name);
    const own = findRecordedStatus(result, name);
    const status = stack ? review(stack, own) : own;
    return [
      {
        ...toStackSubject(name),
        ...(stack && changesNothing(result) ? { status: 'unaffected' } : status),
      },
      ...recorded.filter(({ kind, stackName }) => kind === 'start' && stackName === name),
    ];
  });
}

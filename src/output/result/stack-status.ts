// Decides whether a stack was checked, from how far its run got and from the judged result.

import { getCombinedVerdict } from './build.ts';
import { type ChecklistStatus, markUnchecked, NOT_REACHED } from './checklist.ts';
import type { FindingResult, ResultDocument, StackResult } from './document.ts';
import { mapCauses } from './judgment.ts';

/** @returns a function that takes a root stack of the result, and the status that its run recorded */
export function createStackReview(
  result: ResultDocument,
): (stack: StackResult, recorded?: ChecklistStatus) => ChecklistStatus {
  const all = mapCauses(result);
  return (stack, recorded = NOT_REACHED) => {
    const causes: readonly Partial<FindingResult>[] = all.get(stack) ?? [];
    const baseGap = findBaseGap(stack, result);
    if (baseGap !== undefined) return baseGap;
    const verdict = getCombinedVerdict(stack);
    if (verdict === 'undetermined') {
      // A start has an entry of its own.
      const open = causes.find(({ code }) => code !== 'START-NOT-CHECKED');
      if (open === undefined && causes.length > 0) return recorded;
      const { title = 'its run was inconclusive', hint = NOT_REACHED.remedy } = open ?? {};
      return markUnchecked('inconclusive', title, hint);
    }
    const isStopped = recorded.status === 'unchecked' && recorded.obstacle === 'not-reached';
    if (verdict === 'stable' || !isStopped || stack.failure?.code === 'EngineUnavailable')
      return recorded;
    const [old] = causes.every(({ introduced }) => introduced === false) ? causes : [];
    if (old === undefined) return { status: 'checked' };
    return markUnchecked(
      'failure',
      `its deployment stops at ${old.code}, as that of the base does`,
      old.hint ?? 'Correct that error.',
    );
  };
}

function findBaseGap(
  { stackName, baseVerdict, operation, duration }: StackResult,
  { diagnosis, base }: ResultDocument,
): ChecklistStatus | undefined {
  const failure = diagnosis.find(
    (one) =>
      one.code === 'BASE-FAILED' && (baseVerdict !== undefined || one.stackName === stackName),
  );
  // The same finding also says that an ancestor took the place of the base.
  if (failure && base?.deployed === false && operation !== 'UPDATE')
    return markUnchecked(
      'base',
      'its base did not deploy, so the update was not tried',
      failure.hint ?? '',
    );
  if (!base?.unreproduced || operation !== 'UPDATE' || duration !== null) return undefined;
  return markUnchecked(
    'base',
    'the base is incomplete, so its changes are unknown',
    'Synthesize the base as your pipeline does, and run "overcast-cfn check --base-assembly <directory>".',
  );
}

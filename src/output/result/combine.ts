// Combines the outcome of a stack operation with those of the operations that belong to it.

import { getWorstVerdict } from './build.ts';
import type { StackResult } from './document.ts';

/** Adds a deletion of `--rm` that failed, or that was rejected and has no status. */
export function addFailedRemoval(deployed: StackResult, removal: StackResult): StackResult {
  const isRejected = removal.status === null;
  const { status, statusReason } = isRejected ? deployed : removal;
  return {
    ...deployed,
    status,
    statusReason,
    verdict: getWorstVerdict([deployed.verdict, isRejected ? 'failed' : removal.verdict]),
    failure: deployed.failure ?? removal.failure,
    beforeRemoval: { verdict: deployed.verdict, status: deployed.status },
  };
}

/** Adds the updates that App Runner rolled back, which CloudFormation reports as complete. */
export function addAppRunnerRollbacks(
  stack: StackResult,
  rollbacks: readonly { readonly isLocalProblem: boolean }[],
): StackResult {
  if (stack.failure !== null) return stack;
  const verdicts = rollbacks.map(({ isLocalProblem }) =>
    isLocalProblem ? 'undetermined' : 'reverted',
  );
  return { ...stack, verdict: getWorstVerdict([stack.verdict, ...verdicts]) };
}

/**
 * A nested stack that was only rolled back with the others, or that cleanup failed to delete
 * (CloudFormation rule L35), has no failure of its own and takes the root's verdict.
 */
export function inheritRootVerdict(nested: StackResult, { verdict }: StackResult): StackResult {
  const isLeftBehind = nested.operation === 'DELETE' && nested.status === 'DELETE_FAILED';
  const isCollateral =
    nested.verdict === 'failed' &&
    nested.failure === null &&
    (verdict !== 'stable' || isLeftBehind);
  return isCollateral ? { ...nested, verdict } : nested;
}

export function findRootStack(stack: StackResult, all: readonly StackResult[]): StackResult {
  const parent = all.find(({ stackId }) => stackId !== null && stackId === stack.parent);
  return parent ? findRootStack(parent, all) : stack;
}

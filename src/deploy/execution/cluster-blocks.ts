import { createClusterProblemFinding } from '../../analysis/diagnosis/index.ts';
import { type EpochMs, toEnvironmentKey } from '../../base/common/index.ts';
import { assignToStack, type Finding } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** These operations need no new task. */
const REMOVING = /^(DELETE|ROLLBACK)_/;

/**
 * Reports the services of a stack whose tasks the cluster keeps interrupting. The command then ends
 * and leaves the operation in progress, because a failure would roll the stack back.
 *
 * @param sinceMs - When the command began to wait for the stack
 */
export function findClusterBlocks(
  world: World,
  stack: Stack,
  sinceMs: EpochMs,
): readonly Finding[] {
  const streaks = world.docker[toEnvironmentKey(stack.place)]?.interruptions;
  if (streaks === undefined || REMOVING.test(stack.status)) return [];
  return listStackTree(world.engine, stack).flatMap(({ stackName, resources, model }) =>
    Object.values(resources).flatMap(({ logicalId, physicalId }) => {
      const streak = streaks[physicalId ?? ''];
      if (streak?.problem.isPersistent !== true || streak.atMs < sinceMs) return [];
      const source = model.resources[logicalId]?.source;
      const finding = createClusterProblemFinding(streak.problem, streak.atMs, logicalId, source);
      return [assignToStack(finding, stackName)];
    }),
  );
}

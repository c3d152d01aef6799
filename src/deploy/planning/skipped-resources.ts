import type { LogicalId } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';

export interface SkippedResources {
  readonly stack: Stack;
  readonly logicalIds: readonly LogicalId[];
}

/**
 * Groups `LogicalId` and `NestedStackName.LogicalId` entries by stack (CloudFormation rule L39).
 * Entries for unknown stacks stay with the root, where validation rejects them.
 */
export function groupSkippedResources(
  world: World,
  root: Stack,
  skip: readonly LogicalId[],
): readonly SkippedResources[] {
  const [, ...nested] = listStackTree(world.engine, root);
  const findOwner = (id: LogicalId) =>
    nested.find(({ stackName }) => id.startsWith(`${stackName}.`)) ?? root;
  return [root, ...nested].map((stack) => ({
    stack,
    logicalIds: skip
      .filter((id) => findOwner(id) === stack)
      .map((id) => (stack === root ? id : id.slice(stack.stackName.length + 1))),
  }));
}

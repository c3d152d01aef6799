import { isContainerServiceType, type StackId } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** Whether a container service waits for a resource, also through other resources and nested stacks. */
export function hasDependentService(world: World, stack: Stack, logicalId: string): boolean {
  const resources = Object.values(stack.model.resources);
  const reached = new Set([logicalId]);
  for (const id of reached) {
    for (const resource of resources.filter(({ dependsOn }) => dependsOn.includes(id))) {
      if (containsService(world, stack, resource)) return true;
      reached.add(resource.logicalId);
    }
  }
  const parent = stack.parentId && world.engine.stacks[stack.parentId];
  if (parent === undefined) return false;
  const own = Object.values(parent.resources).find((one) => one.physicalId === stack.stackId);
  return own !== undefined && hasDependentService(world, parent, own.logicalId);
}

function containsService({ engine }: World, stack: Stack, resource: ResourceModel): boolean {
  const nested = engine.stacks[stack.resources[resource.logicalId]?.physicalId as StackId];
  const members = nested
    ? listStackTree(engine, nested).flatMap(({ model }) => Object.values(model.resources))
    : [resource];
  return members.some(({ type }) => isContainerServiceType(type));
}

// A stack that exists on AWS is past the faults of a first creation, as the base of an update is.

import type { AssumedResources } from '../../aws/resources/index.ts';
import { wasCreatedInOperation } from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { getStackSettings } from './stacks.ts';
import type { AwsState, StackSettings, World } from './world.ts';

/** A provisional stack of release 0.11.0 has no state of its own. */
export function getAwsState({
  onAws,
  provisional,
}: Partial<StackSettings> = {}): AwsState | undefined {
  return onAws ?? (provisional && {});
}

/** Whether AWS would not have created a stack that exists here. */
export function isAbsentOnAws(settings: StackSettings | undefined): boolean {
  const state = getAwsState(settings);
  return state !== undefined && state.version === undefined;
}

/** A resource that an update adds or replaces is new on AWS too, so only the stack's creation waives anything. */
export function findAssumedResources(world: World, stack: Stack): AssumedResources | undefined {
  const { existing: resources, provisional } = getStackSettings(world, stack) ?? {};
  const waiver = { hasFaults: false, isCreationOnly: true } as const;
  if (provisional)
    return { ...waiver, resources: provisional, isDeploying: true, isProvisional: true };
  if (world.base !== undefined || resources === undefined) return world.base;
  const isDeploying =
    world.engine.stacks[stack.rootId ?? stack.stackId]?.operation?.kind === 'CREATE';
  return { ...waiver, resources, isDeploying };
}

/** Whether a resource was created together with a stack that exists on AWS, where it has had time to get its contents. */
export function isExistingResource(world: World, physicalId: string): boolean {
  return Object.values(world.engine.stacks).some((stack) => {
    const assumed = world.base ? undefined : findAssumedResources(world, stack);
    const resource =
      assumed && Object.values(stack.resources).find((one) => one.physicalId === physicalId);
    return (
      resource &&
      (assumed.isDeploying || !wasCreatedInOperation(world.record, resource.type, physicalId))
    );
  });
}

// A stack that exists on AWS is past the faults of a first creation, as the base of an update is.

import type { AssumedResources } from '../../aws/resources/index.ts';
import { wasCreatedInOperation } from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { getStackSettings } from './stacks.ts';
import type { AwsState, StackSettings, World } from './world.ts';

/** Returns what AWS has instead of the version that runs here, if a prediction has shown that. */
export function getAwsState({
  onAws,
  provisional: waived,
}: Partial<StackSettings> = {}): AwsState | undefined {
  if (waived) return { ...onAws, waived };
  return onAws?.isSkipped ? undefined : onAws;
}

/** Whether only the user's word says that AWS has created a stack. Release 0.12.0 shows that by what it waived. */
export function isCreationAssumed({
  isCreationAssumed: isAssumed,
  existing = {},
}: Partial<StackSettings> = {}): boolean {
  return isAssumed ?? Object.keys(existing).length > 0;
}

/** Whether AWS would not have created a stack that exists here. */
export function isAbsentOnAws(settings: StackSettings | undefined): boolean {
  const state = getAwsState(settings);
  return state !== undefined && state.version === undefined;
}

/** A resource that an update adds or replaces is new on AWS too, so only the stack's creation waives anything. */
export function findAssumedResources(world: World, stack: Stack): AssumedResources | undefined {
  const settings = getStackSettings(world, stack);
  const [resources, waived] = [settings?.existing, getAwsState(settings)?.waived];
  const waiver = { hasFaults: false, isCreationOnly: true } as const;
  if (waived) return { ...waiver, resources: waived, isDeploying: true, isAbsentOnAws: true };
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

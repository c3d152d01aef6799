import { type Environment, toEnvironmentKey } from '../../base/common/index.ts';
import type { EngineState, Stack, StackResource } from './model.ts';

interface OwnedResource {
  readonly owner: Stack;
  readonly resource: StackResource;
}

/** A resource that was retained on deletion has no owner. */
export function listOwnedResources(
  { stacks }: EngineState,
  env: Environment,
  type: string,
): readonly OwnedResource[] {
  return Object.values(stacks)
    .filter(
      (stack) =>
        stack.deletedAtMs === null && toEnvironmentKey(stack.place) === toEnvironmentKey(env),
    )
    .flatMap((owner) =>
      Object.values(owner.resources)
        .filter((resource) => resource.type === type && resource.status !== 'DELETE_SKIPPED')
        .map((resource) => ({ owner, resource })),
    );
}

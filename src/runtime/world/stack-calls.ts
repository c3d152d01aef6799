import type { Stack } from '../../cloudformation/engine/index.ts';
import type { StackCall, World } from './world.ts';

/** Finds the API call that started the operation in progress on a stack or on its root. */
export function findActiveCall(
  world: World,
  { stackId, rootId = stackId }: Stack,
): StackCall | undefined {
  const id = world.engine.stacks[rootId]?.operation?.id;
  return world.stackCalls?.[rootId]?.find(({ operationId }) => operationId === id);
}

/** A deletion that AWS accepts and then cancels leaves an event, but is not an operation here. */
import { nextUuid } from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import type { StatusEvent } from '../../../deploy/documents/stack-descriptions.ts';
import type { World } from '../../../runtime/world/index.ts';

export function cancelDeletion({ nowMs, random }: World, stack: Stack, statusReason: string): void {
  const { stackId, stackName, status } = stack;
  stack.statusReason = statusReason;
  const operationId = stack.operation?.id ?? stack.operations.at(-1)?.id;
  if (operationId === undefined) return;
  const event = { atMs: nowMs, eventId: nextUuid(random), operationId, status, statusReason };
  stack.canceledDeletions = [
    ...(stack.canceledDeletions ?? []),
    { type: 'stack', stackId, stackName, ...event },
  ];
}

/** Inserts each canceled deletion after the events of the operation that preceded it. */
export function addCanceledDeletions(
  events: readonly StatusEvent[],
  { canceledDeletions = [] }: Stack,
): readonly StatusEvent[] {
  return canceledDeletions.reduce<readonly StatusEvent[]>((all, canceled) => {
    const index = all.findLastIndex(({ operationId }) => operationId === canceled.operationId);
    return all.toSpliced(index + 1, 0, canceled);
  }, events);
}

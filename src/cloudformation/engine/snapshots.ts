import type { StackId } from '../../base/common/index.ts';
import { SNAPSHOT_TYPES } from '../../input/language/index.ts';
import type { OperationScope } from './context.ts';
import type { EngineState, StackResource } from './model.ts';

/** Records the final snapshot of a resource that is about to be deleted, if its policy takes one. */
export function recordFinalSnapshot(
  { context: { state }, stack, operation }: OperationScope,
  { logicalId, physicalId, type }: StackResource,
): void {
  const isSnapshot =
    operation.phase === 'cleaning-up'
      ? stack.update?.obsolete[logicalId]?.isSnapshot
      : stack.model.resources[logicalId]?.deletionPolicy === 'Snapshot';
  const key = `${stack.stackId} ${physicalId}`;
  if (isSnapshot && SNAPSHOT_TYPES.has(type)) state.snapshots = { ...state.snapshots, [key]: true };
  else delete state.snapshots?.[key]; // An earlier resource may have had the same name.
}

export function hasFinalSnapshot(
  state: EngineState,
  stackId: StackId,
  physicalId: string,
): boolean {
  return state.snapshots?.[`${stackId} ${physicalId}`] === true;
}

import { assertDefined, type LogicalId } from '../../base/common/index.ts';
import type { StackStatus } from '../../base/events/index.ts';
import type { OperationScope } from './context.ts';
import { interruptNested, notifyParent } from './nested.ts';
import { type EventDetails, setResourceStatus, setStackStatus } from './status-events.ts';

/** Canceled resources count as failed. */
export function cancelInFlight({ context, stack, operation }: OperationScope): void {
  interruptNested(context, stack);
  for (const [logicalId, { tells: statusPrefix }] of Object.entries(operation.inFlight)) {
    const resource = assertDefined(
      stack.resources[logicalId],
      'An in-flight resource must be in its stack',
    );
    const isUpdate = statusPrefix === 'UPDATE';
    setResourceStatus(context, stack, resource, isUpdate ? 'UPDATE_FAILED' : 'CREATE_FAILED', {
      statusReason: `Resource ${isUpdate ? 'update' : 'creation'} cancelled`,
    });
    delete operation.inFlight[logicalId];
    operation.failed.push(logicalId);
  }
}

/** In recorded AWS events, a space always follows this sentence. Callers add it. */
export function formatFailedResources(
  verb: 'create' | 'update' | 'delete' | 'import',
  logicalIds: readonly LogicalId[],
): string {
  return `The following resource(s) failed to ${verb}: [${logicalIds.join(', ')}].`;
}

/** Emits the final stack event and closes the operation. */
export function endOperation(
  { context, stack, operation }: OperationScope,
  status: StackStatus,
  details: EventDetails = {},
): void {
  setStackStatus(context, stack, status, details);
  if (status === 'DELETE_COMPLETE') stack.deletedAtMs = context.nowMs;
  stack.operation = null;
  const keepsOutputs = operation.kind === 'UPDATE' || operation.kind === 'IMPORT';
  if (!keepsOutputs && stack.status !== 'CREATE_COMPLETE') {
    stack.outputs = {};
    stack.exports = {};
  }
  stack.operations.push({
    id: operation.id,
    kind: operation.kind,
    startedAtMs: operation.startedAtMs,
    finishedAtMs: context.nowMs,
  });
  const { active } = context.state;
  active.splice(active.indexOf(stack.stackId), 1);
  notifyParent(context, stack);
}

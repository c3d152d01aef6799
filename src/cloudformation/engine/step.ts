import {
  assertDefined,
  assertNever,
  type EpochMs,
  type LogicalId,
  peekDueMs,
  popDue,
} from '../../base/common/index.ts';
import type { EngineContext, OperationScope } from './context.ts';
import { retainsNewResources } from './context.ts';
import { createResource, invokeHandler, startDelete } from './handlers.ts';
import { importResource } from './imports.ts';
import type { EngineState, Operation, Stack } from './model.ts';
import { wakeParent } from './nested.ts';
import { type EngineAction, isForwardPhase, planNextActions } from './next-actions.ts';
import { createWork, finishNode, type ResourceWork, releaseWaitingServices } from './nodes.ts';
import { recordFinalSnapshot } from './snapshots.ts';
import { setResourceStatus, setStackStatus } from './status-events.ts';
import { abortOperation, failPreflight, failValidation, finishPhase } from './transitions.ts';
import { restoreResource, updateResource } from './updates.ts';
import { validateOperation } from './validation.ts';

/** A probe makes no handler due, so call this before asking what is due. */
export function releaseEarlyStarts(context: EngineContext): void {
  if (context.passesChecks === undefined) return;
  for (const stack of context.state.active.flatMap((id) => context.state.stacks[id] ?? []))
    if (stack.operation) releaseWaitingServices({ context, stack, operation: stack.operation });
}

/** Calls the handlers that are due, then advances each operation. */
export function stepEngine(context: EngineContext): void {
  for (const id of [...context.state.active]) {
    const stack = assertDefined(context.state.stacks[id], 'An active stack must exist');
    const operation = assertDefined(stack.operation, 'An active stack must have an operation');
    const { status } = stack;
    stepOperation({ context, stack, operation });
    if (stack.status !== status) wakeParent(context, stack);
  }
}

function stepOperation(scope: OperationScope): void {
  const { context, operation } = scope;
  const { needsValidation } = operation;
  delete operation.needsValidation;
  if (operation.preflightFailure !== null) {
    return failPreflight(scope, operation.preflightFailure);
  }
  const errors = needsValidation ? validateOperation(scope) : [];
  if (errors.length > 0) return failValidation(scope, errors);
  callDueHandlers(scope);
  const actions = planNextActions(operation, context.nowMs);
  // Resources that become ready after this point start in the next step.
  if (actions.some(({ type }) => type === 'start')) operation.ready.length = 0;
  for (const action of actions) performAction(scope, action);
}

/** Returns the time of the next step. */
export function getEngineDueMs(state: EngineState, nowMs: EpochMs): EpochMs | undefined {
  let due: EpochMs | undefined;
  for (const id of state.active) {
    const operation = state.stacks[id]?.operation;
    if (operation == null) continue;
    const at = getOperationDueMs(operation, nowMs);
    if (at !== undefined && (due === undefined || at < due)) due = at;
  }
  return due;
}

function getOperationDueMs(operation: Operation, nowMs: EpochMs): EpochMs | undefined {
  if (planNextActions(operation, nowMs).length > 0) return nowMs;
  const callback = peekDueMs(operation.callbacks);
  const { timeoutAtMs, phase } = operation;
  if (timeoutAtMs === null || phase !== 'creating') return callback;
  return callback === undefined || timeoutAtMs < callback ? timeoutAtMs : callback;
}

function callDueHandlers(scope: OperationScope): void {
  const { context, operation } = scope;
  for (;;) {
    const due = popDue(operation.callbacks, context.nowMs);
    if (due === undefined) return;
    const invocation = operation.inFlight[due.logicalId];
    if (invocation?.token !== due.token) continue; // Canceled since it was scheduled.
    invokeHandler(createWork(scope, due.logicalId), invocation);
  }
}

function performAction(scope: OperationScope, action: EngineAction): void {
  const { context, stack, operation } = scope;
  switch (action.type) {
    case 'start':
      return startResource(scope, action.logicalId);
    case 'abort':
      return abortOperation(scope, action.reason);
    case 'emit-configuration-complete':
      operation.unconfigured = null;
      return setStackStatus(context, stack, 'CREATE_IN_PROGRESS', {
        statusReason: 'Eventual consistency check initiated',
        detailedStatus: 'CONFIGURATION_COMPLETE',
      });
    case 'finish':
      return finishPhase(scope, action.failed);
    default:
      return assertNever(action);
  }
}

function startResource(scope: OperationScope, logicalId: LogicalId): void {
  const { stack, operation } = scope;
  if (shouldImport(stack, operation, logicalId)) return importResource(scope, logicalId);
  switch (operation.phase) {
    case 'creating':
      return createResource(scope, logicalId);
    case 'updating':
      return updateResource(scope, logicalId);
    case 'restoring':
      return restoreResource(scope, logicalId);
    default:
      return deleteResource(createWork(scope, logicalId));
  }
}

function shouldImport({ resources }: Stack, { phase, imports }: Operation, logicalId: LogicalId) {
  const isMissing = (resources[logicalId]?.physicalId ?? null) === null;
  return isForwardPhase(phase) && isMissing && imports?.[logicalId] !== undefined;
}

function deleteResource(work: ResourceWork): void {
  const { context, stack, operation, resource } = work;
  if (isRetained(work)) {
    setResourceStatus(context, stack, resource, 'DELETE_SKIPPED');
    return finishNode(operation, resource.logicalId, false);
  }
  if (resource.physicalId !== null) {
    recordFinalSnapshot(work, resource);
    return startDelete(work);
  }
  setResourceStatus(context, stack, resource, 'DELETE_COMPLETE'); // It was never created (CloudFormation rule L22).
  finishNode(operation, resource.logicalId, false);
}

/**
 * Applies RetainResources and DeletionPolicy, also on rollback (CloudFormation rules A3, A10, L46).
 */
function isRetained(work: ResourceWork): boolean {
  const { stack, operation, resource } = work;
  const { logicalId, physicalId, isImported } = resource;
  if (operation.retain.includes(logicalId)) return true;
  if (physicalId === null) return false;
  if (operation.phase === 'cleaning-up') return stack.update?.obsolete[logicalId]?.isKept === true;
  const policy = stack.model.resources[logicalId]?.deletionPolicy;
  if (policy === 'Retain' && retainsNewResources(work)) return true;
  return (
    policy?.startsWith('Retain') === true && (operation.kind === 'DELETE' || isImported === true)
  );
}

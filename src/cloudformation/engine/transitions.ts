import type { LogicalId } from '../../base/common/index.ts';
import type { StackStatus, ValidationError } from '../../base/events/index.ts';
import { beginDeleting, beginRestoring } from './begin-phase.ts';
import type { OperationScope } from './context.ts';
import { cancelInFlight, endOperation, formatFailedResources } from './end-operation.ts';
import { ENGINE_FAILURES, type EngineFailure, toEngineCause } from './failures.ts';
import { isAbandoned } from './handlers.ts';
import { endImport, rollBackImport } from './imports.ts';
import type { Operation, Stack } from './model.ts';
import { cleanUpAll } from './nested.ts';
import type { AbortReason } from './next-actions.ts';
import { resolveStackOutputs } from './outputs.ts';
import { checkStackPolicy } from './stack-policy.ts';
import { type EventDetails, setStackStatus } from './status-events.ts';
import { canRollBack, getStackUpdate } from './updates.ts';

const INTERRUPTED = 'Stack creation was interrupted.';
const UPDATE_CANCELLED = 'Stack update cancelled';
const NESTED_CANCELLED = 'Resource creation cancelled';
const RESOURCES_SKIPPED =
  'One or more resources were skipped during UpdateRollback. These resources were not rolled back and may have drifted from the template. Run drift detection (DetectStackDrift) to review their current state before your next update.';
const CLEANUP_INCOMPLETE = 'Update successful. One or more resources could not be deleted.';

/** Cancels work in flight, then rolls back or fails (CloudFormation rules L20, L27, L36, L42). */
export function abortOperation(scope: OperationScope, reason: AbortReason): void {
  const { context, stack, operation } = scope;
  if (operation.phase === 'creating') return abortCreate(scope, reason);
  if (operation.phase === 'importing') return rollBackImport(scope, reason);
  if (reason === 'interrupt') {
    const cause = { reason: UPDATE_CANCELLED, source: 'engine', limit: 'set' } as const;
    const details = operation.parentDecides ? {} : { cause }; // The parent reports its own cause.
    if (!canRollBack(stack)) {
      cancelInFlight(scope);
      return failOperation(scope, UPDATE_CANCELLED, details);
    }
    const statusReason = operation.parentDecides ? UPDATE_CANCELLED : 'User Initiated';
    setStackStatus(context, stack, 'UPDATE_ROLLBACK_IN_PROGRESS', { statusReason, ...details });
    cancelInFlight(scope);
    return beginRestoring(scope);
  }
  cancelInFlight(scope);
  const statusReason = summarizeFailures(stack, operation);
  if (operation.phase === 'updating') return beginRollback(scope, statusReason, {});
  endOperation(scope, 'UPDATE_ROLLBACK_FAILED', { statusReason });
}

function abortCreate(scope: OperationScope, reason: AbortReason) {
  const { operation } = scope;
  cancelInFlight(scope);
  if (operation.parentDecides && reason === 'interrupt') {
    return failOperation(scope, NESTED_CANCELLED, {});
  }
  const failure = {
    failure: undefined,
    timeout: ENGINE_FAILURES.stackTimeout.create(),
    interrupt: { message: INTERRUPTED },
  }[reason];
  const suffix = operation.parentDecides ? ' ' : '';
  const statusReason =
    failure?.message ?? `${formatFailedResources('create', operation.failed)}${suffix}`;
  const details: EventDetails = failure
    ? { cause: { ...toEngineCause(failure), limit: 'set' } }
    : {};
  if (reason === 'interrupt') beginRollback(scope, statusReason, details);
  else failOperation(scope, statusReason, details);
}

/** Failed creations are listed first (CloudFormation rule L36). */
function summarizeFailures(stack: Stack, { failed }: Operation): string {
  const hasStatus = (status: string) => (id: LogicalId) => stack.resources[id]?.status === status;
  const [isCreated, isImported] = [hasStatus('CREATE_FAILED'), hasStatus('IMPORT_FAILED')];
  const lists = [
    ['create', failed.filter(isCreated)],
    ['import', failed.filter(isImported)],
    ['update', failed.filter((id) => !isCreated(id) && !isImported(id))],
  ] as const;
  return lists
    .filter(([, ids]) => ids.length > 0)
    .map(([verb, ids]) => `${formatFailedResources(verb, ids)} `)
    .join('');
}

/** Rolls back unless that is disabled or the parent decides (CloudFormation rules L24, C17). */
function failOperation(scope: OperationScope, statusReason: string, details: EventDetails): void {
  const { operation } = scope;
  const isCreate = operation.kind === 'CREATE';
  const skipsRollback =
    operation.onFailure === 'DO_NOTHING' || (isCreate && operation.parentDecides);
  if (!skipsRollback) return beginRollback(scope, statusReason, details);
  const status = isCreate ? 'CREATE_FAILED' : 'UPDATE_FAILED';
  endOperation(scope, status, { statusReason, ...details });
}

function beginRollback(scope: OperationScope, statusReason: string, details: EventDetails): void {
  const { context, stack, operation } = scope;
  if (operation.kind === 'UPDATE') {
    setStackStatus(context, stack, 'UPDATE_ROLLBACK_IN_PROGRESS', { statusReason, ...details });
    return beginRestoring(scope);
  }
  const deletes = operation.onFailure === 'DELETE';
  const status = deletes ? 'DELETE_IN_PROGRESS' : 'ROLLBACK_IN_PROGRESS';
  const sentence = deletes ? 'Delete requested by user.' : 'Rollback requested by user.';
  setStackStatus(context, stack, status, {
    statusReason: `${statusReason} ${sentence}`,
    ...details,
  });
  beginDeleting(stack, operation, deletes ? 'deleting' : 'rolling-back');
}

/** Fails an accepted request before anything is provisioned (CloudFormation rule 0.4). */
export function failPreflight(scope: OperationScope, failure: string): void {
  scope.operation.preflightFailure = null;
  // An update's reason is not followed by a sentence about the rollback, so it gets no period.
  if (scope.operation.kind !== 'UPDATE') return failStack(scope, { message: failure });
  failOperation(scope, failure, { cause: toEngineCause({ message: failure }) });
}

/** Unlike other failures, this one has a FAILED event before the rollback (CloudFormation rule R40). */
export function failValidation(
  scope: OperationScope,
  validationErrors: readonly ValidationError[],
): void {
  const { context, stack, operation } = scope;
  const count = String(validationErrors.length);
  const failure = ENGINE_FAILURES.validationFailed.create({ count });
  const status = operation.kind === 'CREATE' ? 'CREATE_FAILED' : 'UPDATE_FAILED';
  const details = {
    statusReason: failure.message,
    detailedStatus: 'VALIDATION_FAILED',
    cause: toEngineCause(failure),
    validationErrors,
  } as const;
  if (operation.onFailure === 'DO_NOTHING') return endOperation(scope, status, details);
  setStackStatus(context, stack, status, details);
  beginRollback(scope, failure.message, {});
}

/** Reports a failure that no single resource caused. */
function failStack(scope: OperationScope, failure: EngineFailure): void {
  const sentence = /[.;]$/.test(failure.message) ? failure.message : `${failure.message}.`;
  failOperation(scope, sentence, { cause: toEngineCause(failure) });
}

export function finishPhase(scope: OperationScope, failed: boolean): void {
  switch (scope.operation.phase) {
    case 'creating':
    case 'updating':
      return finishForward(scope, failed);
    case 'importing':
      return endImport(scope, 'IMPORT_COMPLETE');
    case 'restoring':
      return cleanUp(scope, 'UPDATE_ROLLBACK_COMPLETE');
    case 'cleaning-up':
      return finishCleanUp(scope);
    case 'rolling-back':
      return finishDelete(scope, failed ? 'ROLLBACK_FAILED' : 'ROLLBACK_COMPLETE');
    case 'deleting':
      return finishDelete(scope, failed ? 'DELETE_FAILED' : 'DELETE_COMPLETE');
  }
}

function finishDelete(scope: OperationScope, status: StackStatus): void {
  const statusReason = `${formatFailedResources('delete', scope.operation.failed)} `;
  endOperation(scope, status, status.endsWith('_FAILED') ? { statusReason } : {});
}

function finishForward(scope: OperationScope, failed: boolean): void {
  const { context, stack, operation } = scope;
  const isUpdate = operation.kind === 'UPDATE';
  if (failed) {
    const statusReason = summarizeFailures(stack, operation);
    return endOperation(scope, isUpdate ? 'UPDATE_FAILED' : 'CREATE_FAILED', { statusReason });
  }
  const failure = (isUpdate && findDeniedRemoval(stack)) || resolveStackOutputs(context, stack);
  if (failure !== undefined) return failStack(scope, failure);
  if (isUpdate) return cleanUp(scope, 'UPDATE_COMPLETE');
  endOperation(scope, 'CREATE_COMPLETE');
}

/** A stack policy can deny the removal of a resource (CloudFormation rule C30). */
function findDeniedRemoval({
  resources,
  model,
  policy,
  operation,
}: Stack): EngineFailure | undefined {
  const removed = Object.values(resources).filter(
    ({ logicalId }) => model.resources[logicalId] === undefined,
  );
  return removed
    .map((resource) => checkStackPolicy(operation?.policy ?? policy, 'Update:Delete', resource))
    .find(Boolean);
}

/**
 * Every update has a cleanup phase, even an empty one. A nested stack waits for its parent's
 * cleanup (CloudFormation rules L4, C20).
 */
function cleanUp(
  scope: OperationScope,
  status: 'UPDATE_COMPLETE' | 'UPDATE_ROLLBACK_COMPLETE',
): void {
  const { context, stack, operation } = scope;
  const cleanupStatus = `${status}_CLEANUP_IN_PROGRESS` as const;
  if (operation.parentDecides) return endOperation(scope, cleanupStatus);
  setStackStatus(context, stack, cleanupStatus);
  cleanUpAll(scope);
}

function finishCleanUp(scope: OperationScope): void {
  const { stack, operation } = scope;
  const { obsolete } = getStackUpdate(stack);
  if (operation.kind === 'DELETE') {
    stack.update = null;
    return beginDeleting(stack, operation, 'deleting');
  }
  const isRollback = stack.status.startsWith('UPDATE_ROLLBACK');
  const details = Object.values(obsolete).some(isAbandoned)
    ? { statusReason: CLEANUP_INCOMPLETE }
    : { ...(operation.hasSkipped && { statusReason: RESOURCES_SKIPPED }) };
  endOperation(scope, isRollback ? 'UPDATE_ROLLBACK_COMPLETE' : 'UPDATE_COMPLETE', details);
  stack.update = null;
}

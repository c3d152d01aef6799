import {
  addMs,
  type Environment,
  type LogicalId,
  MINUTE_MS,
  pushDue,
} from '../../base/common/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import { beginOperation } from './begin-operation.ts';
import { beginCleaningUp, beginDeleting, beginPhase, beginRestoring } from './begin-phase.ts';
import type { EngineContext } from './context.ts';
import { buildDeletionModel } from './dependencies.ts';
import type {
  EngineState,
  OnFailure,
  Operation,
  ResourceImports,
  Stack,
  StackUpdate,
} from './model.ts';
import { addEmptyStack, type NewStackProps } from './new-stack.ts';
import { isForwardPhase } from './next-actions.ts';
import { setResourceStatus, setStackStatus } from './status-events.ts';
import { getStackUpdate } from './updates.ts';

export interface CreateRequest extends NewStackProps {
  readonly preflightFailure?: string;
  /** Skips pre-deployment validation. A nested stack always does. */
  readonly disableValidation?: true;
  readonly onFailure: OnFailure;
  readonly timeoutInMinutes?: number;
  /** Resources found by ImportExistingResources. */
  readonly imports?: ResourceImports;
}

/** Starts CreateStack. The stack exists at once, and `stepEngine` creates its resources. */
export function createStack(context: EngineContext, request: CreateRequest): Stack {
  const { model, parent, imports, timeoutInMinutes: minutes, preflightFailure = null } = request;
  const ids = Object.keys(model.resources);
  const stack = addEmptyStack(context, request);
  const operation = beginOperation(context, stack, 'CREATE', {
    onFailure: request.onFailure,
    timeoutAtMs: minutes === undefined ? null : addMs(context.nowMs, minutes * MINUTE_MS),
    preflightFailure,
    unconfigured: ids.length,
    ...(parent ? { parentDecides: true } : requestValidation(request)),
    ...(imports && { imports }),
  });
  setStackStatus(context, stack, 'CREATE_IN_PROGRESS', { statusReason: 'User Initiated' });
  if (preflightFailure === null) beginPhase(operation, 'creating', ids, model.resources);
  return stack;
}

function requestValidation({
  disableValidation,
}: Pick<CreateRequest, 'disableValidation'>): Pick<Operation, 'needsValidation'> {
  return disableValidation ? {} : { needsValidation: true };
}

/**
 * Starts DeleteStack on an idle stack.
 * @param retain - Resources to skip after an earlier deletion failed (CloudFormation rule L46).
 */
export function deleteStack(
  context: EngineContext,
  stack: Stack,
  retain: readonly LogicalId[],
  options: Pick<Operation, 'ofCleanUp'> = {},
): void {
  const settings = { onFailure: 'DO_NOTHING', retain, ...options } as const;
  const operation = beginOperation(context, stack, 'DELETE', settings);
  setStackStatus(context, stack, 'DELETE_IN_PROGRESS', { statusReason: 'User Initiated' });
  if (stack.update === null) return beginDeleting(stack, operation, 'deleting');
  stack.model = buildDeletionModel(stack);
  beginCleaningUp({ context, stack, operation });
}

export interface UpdateRequest {
  readonly tags: { readonly [key: string]: string };
  readonly model: StackModel;
  readonly preflightFailure?: string;
  /** Skips pre-deployment validation. A nested stack always does. */
  readonly disableValidation?: true;
  readonly onFailure: Exclude<OnFailure, 'DELETE'>;
  /** Set if this is part of the parent stack's update. */
  readonly parentDecides?: true;
  /** Resources found by ImportExistingResources. */
  readonly imports?: ResourceImports;
}

/** Starts UpdateStack on an idle stack in an updatable state (CloudFormation rule L6). */
export function updateStack(context: EngineContext, stack: Stack, request: UpdateRequest): void {
  const { tags, model, onFailure, preflightFailure = null, parentDecides, imports } = request;
  const { resources, outputs, exports } = stack;
  const before = { tags: stack.tags, model: stack.model, resources, outputs, exports };
  const wasComplete = stack.status !== 'CREATE_FAILED';
  if (stack.update !== null) recordAttempt(stack.update, stack.model);
  stack.update ??= { before, wasComplete, done: {}, obsolete: {} };
  stack.resources = { ...resources };
  stack.tags = tags;
  stack.model = model;
  const operation = beginOperation(context, stack, 'UPDATE', {
    onFailure,
    preflightFailure,
    ...(parentDecides ? { parentDecides } : requestValidation(request)),
    ...(imports && { imports }),
  });
  setStackStatus(context, stack, 'UPDATE_IN_PROGRESS', { statusReason: 'User Initiated' });
  if (preflightFailure !== null) return;
  beginPhase(operation, 'updating', Object.keys(model.resources), model.resources);
}

/** Remembers the definitions that a failed attempt applied. */
function recordAttempt(update: StackUpdate, { resources }: StackModel): void {
  const applied = Object.entries(update.done).flatMap(([id, step]) => {
    const model = update.madeAs?.[id] ?? resources[id];
    return step === 'kept' || model === undefined ? [] : [[id, model] as const];
  });
  update.madeAs = Object.fromEntries(applied);
}

interface RollbackRequest extends Pick<UpdateRequest, 'parentDecides'> {
  readonly skip: readonly LogicalId[];
}

/**
 * Starts ContinueUpdateRollback (from UPDATE_ROLLBACK_FAILED) or RollbackStack (from
 * UPDATE_FAILED). Resources in `skip` are marked as restored without calling a handler
 * (CloudFormation rule L39).
 */
export function rollBackUpdate(
  context: EngineContext,
  stack: Stack,
  { skip, ...options }: RollbackRequest,
): void {
  const operation = beginOperation(context, stack, 'UPDATE', { onFailure: 'ROLLBACK', ...options });
  const isRollbackStack = stack.status === 'UPDATE_FAILED' && !options.parentDecides;
  setStackStatus(context, stack, 'UPDATE_ROLLBACK_IN_PROGRESS', {
    statusReason: isRollbackStack ? 'User Initiated Rollback' : 'User Initiated',
  });
  const { done, before } = getStackUpdate(stack);
  for (const logicalId of skip) {
    const [resource, previous] = [stack.resources[logicalId], before.resources[logicalId]];
    if (resource === undefined || previous === undefined) continue;
    resource.properties = previous.properties;
    const statusReason = 'Resource skipped during UpdateRollback';
    setResourceStatus(context, stack, resource, 'UPDATE_COMPLETE', { statusReason });
    delete done[logicalId];
  }
  beginRestoring({ context, stack, operation });
}

/** Starts RollbackStack from CREATE_FAILED (CloudFormation rule L7). */
export function rollBackCreate(context: EngineContext, stack: Stack): void {
  const operation = beginOperation(context, stack, 'CREATE', { onFailure: 'ROLLBACK' });
  setStackStatus(context, stack, 'ROLLBACK_IN_PROGRESS', { statusReason: 'User Initiated' });
  beginDeleting(stack, operation, 'rolling-back');
}

/** Calls the handler of a resource in progress at once, after an event if there is a reason. */
export function wakeResource(
  context: EngineContext,
  stack: Stack,
  logicalId: LogicalId,
  statusReason?: string,
): void {
  const [resource, invocation] = [stack.resources[logicalId], stack.operation?.inFlight[logicalId]];
  if (stack.operation === null || resource === undefined || invocation === undefined) return;
  if (statusReason !== undefined) {
    setResourceStatus(context, stack, resource, resource.status, { statusReason });
  }
  pushDue(stack.operation.callbacks, context.nowMs, { logicalId, token: invocation.token });
}

/** On Ctrl-C, creates and updates roll back and deletions continue (decisions.md#interrupts). */
export function interrupt(state: EngineState): void {
  for (const id of state.active) {
    const operation = state.stacks[id]?.operation;
    if (operation != null) interruptOperation(operation);
  }
}

export function interruptOperation(operation: Operation): void {
  if (isForwardPhase(operation.phase)) operation.interrupted = true;
}

/**
 * Returns the stacks with an operation in progress, oldest first, except those whose parent has one
 * too. Also removes stale and duplicate IDs that earlier versions could leave in `active`.
 */
export function listActiveStacks({ stacks, active }: EngineState): readonly Stack[] {
  const found = [...new Set(active)].flatMap((id) => stacks[id] ?? []);
  const inProgress = found.filter(({ operation }) => operation !== null);
  active.splice(0, active.length, ...inProgress.map(({ stackId }) => stackId));
  return inProgress.filter(
    ({ parentId }) => parentId === undefined || !stacks[parentId]?.operation,
  );
}

/** Finds a stack by name or ID, ignoring deleted stacks. */
export function findStack(state: EngineState, env: Environment, name: string): Stack | undefined {
  return Object.values(state.stacks).find(
    (stack) =>
      stack.deletedAtMs === null &&
      stack.place.accountId === env.accountId &&
      stack.place.region === env.region &&
      (stack.stackName === name || stack.stackId === name),
  );
}

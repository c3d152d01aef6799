import {
  addMs,
  assertDefined,
  assertNever,
  type EpochMs,
  isContainerServiceType,
  type JsonObject,
  type LogicalId,
  MINUTE_MS,
  nextUuid,
  type Path,
  pushDue,
  SECOND_MS,
} from '../../base/common/index.ts';
import type { FailureCause } from '../../base/events/index.ts';
import type { ResourceProgress } from '../schemas/index.ts';
import { getPhysicalId, type HandlerRequest, type ProgressEvent } from '../schemas/index.ts';
import { getTypeFacts, type OperationScope } from './context.ts';
import { ENGINE_FAILURES, type EngineFailure, REJECTION_CODES, toEngineCause } from './failures.ts';
import type { HandlerInvocation, ObsoleteResource, Stack, StackResource } from './model.ts';
import { isForwardPhase } from './next-actions.ts';
import {
  configureNode,
  createResourceState,
  createWork,
  type FailedStatus,
  failResource,
  finishNode,
  type ResourceWork,
  recordRestored,
  recordStep,
  waiveFailure,
} from './nodes.ts';
import { listOutgoing } from './outgoing.ts';
import { listOwnedResources } from './owner.ts';
import {
  applyProperties,
  listResourcePlaceholders,
  type ResolvedProperties,
  resolveResourceProperties,
  resolveWithPlaceholders,
} from './resolve-properties.ts';
import { setResourceStatus } from './status-events.ts';

function startCreate(work: ResourceWork): void {
  const { context, stack, resource } = work;
  setResourceStatus(context, stack, resource, 'CREATE_IN_PROGRESS');
  const resolved = resolveResourceProperties(work);
  applyProperties(work, resolved);
  if (resolved.failure !== undefined)
    return failWithoutHandler(work, 'CREATE_FAILED', resolved.failure);
  invokeHandler(work, beginInvocation(work, 'create', 'CREATE'));
}

/** Updates a resource in place (CloudFormation rule L28). */
export function startUpdate(
  work: ResourceWork,
  resolved: ResolvedProperties,
  statusReason?: string,
): void {
  const { context, stack, resource } = work;
  const details = statusReason === undefined ? {} : { statusReason };
  setResourceStatus(context, stack, resource, 'UPDATE_IN_PROGRESS', details);
  applyProperties(work, resolved);
  invokeHandler(work, beginInvocation(work, 'update', 'UPDATE'));
}

/** Creates a new physical resource. The old one remains until cleanup (CloudFormation rule L29). */
export function startReplacement(work: ResourceWork, resolved?: ResolvedProperties): void {
  const { context, stack, resource } = work;
  recordStep(work, 'replaced');
  setResourceStatus(context, stack, resource, 'UPDATE_IN_PROGRESS', {
    statusReason:
      'Requested update requires the creation of a new physical resource; hence creating one.',
  });
  if (resolved !== undefined) applyProperties(work, resolved);
  invokeHandler(work, beginInvocation(work, 'create', 'UPDATE'));
}

export function startDelete(work: ResourceWork): void {
  const { context, stack, resource } = work;
  setResourceStatus(context, stack, resource, 'DELETE_IN_PROGRESS');
  invokeHandler(work, beginInvocation(work, 'delete', 'DELETE'));
}

/** Fails a resource for a reason that CloudFormation itself detects (CloudFormation rule 0.5). */
export function failWithoutHandler(
  work: ResourceWork,
  status: FailedStatus,
  failure: EngineFailure,
): void {
  failOrAssume(work, status, [failure.message, toEngineCause(failure)], {
    invalid: failure.detail?.path ?? [],
  });
}

/**
 * Fails a resource, unless its stack continues past failures.
 *
 * @param options - `model` is set if the resource exists, and `invalid` if its handler was not called
 */
function failOrAssume(
  work: ResourceWork,
  status: FailedStatus,
  [reason, cause]: readonly [string, FailureCause | undefined],
  { model, invalid }: { readonly model?: JsonObject | undefined; readonly invalid?: Path },
): void {
  const { context, stack, operation, resource } = work;
  const { assume } = context.getProvider(stack, resource.type);
  if (assume === undefined || !isForwardPhase(operation.phase))
    return failResource(work, status, reason, cause);
  waiveFailure(work, status, reason, cause);
  if (invalid !== undefined) applyProperties(work, resolveWithPlaceholders(work));
  const invocation =
    operation.inFlight[resource.logicalId] ??
    (status === 'CREATE_FAILED'
      ? beginInvocation(work, 'create', 'CREATE')
      : beginInvocation(work, 'update', 'UPDATE'));
  // A service that does not stabilize is nevertheless what its dependents need.
  const { progress, isAssumed } = model
    ? {
        progress: { status: 'SUCCESS', model } as const,
        isAssumed: !isContainerServiceType(resource.type),
      }
    : assume(buildRequest(work, invocation), invocation.named ? 'update' : 'create', invalid);
  if (isAssumed) resource.isAssumed = true;
  handleProgress(work, invocation, progress);
}

function beginInvocation(
  { context, operation, resource }: ResourceWork,
  handler: HandlerInvocation['handler'],
  statusPrefix: HandlerInvocation['tells'],
): HandlerInvocation {
  const minutes = context.registry.handlerTimeoutMinutes(resource.type, handler);
  const invocation: HandlerInvocation = {
    handler,
    tells: statusPrefix,
    token: nextUuid(context.random),
    startedAtMs: context.nowMs,
    deadlineMs: addMs(context.nowMs, minutes * MINUTE_MS),
    callbackContext: null,
    configurationComplete: false,
    named: handler !== 'create',
  };
  operation.inFlight[resource.logicalId] = invocation;
  return invocation;
}

export function invokeHandler(work: ResourceWork, invocation: HandlerInvocation): void {
  const { context, stack, resource } = work;
  const provider = context.getProvider(stack, resource.type);
  const handler = assertDefined(
    provider[invocation.handler],
    'The provider must have this handler',
  );
  const progress = handler(buildRequest(work, invocation));
  if (invocation.handler === 'delete') handleDeleteProgress(work, invocation, progress);
  else handleProgress(work, invocation, progress);
}

function buildRequest(
  { context, stack, operation, resource }: ResourceWork,
  invocation: HandlerInvocation,
): HandlerRequest {
  const { callbackContext, token, startedAtMs } = invocation;
  const placeholders = listResourcePlaceholders(stack, resource);
  const replacing = invocation.handler === 'create' ? resource.logicalId : undefined;
  return {
    logicalId: resource.logicalId,
    stackId: stack.stackId,
    stackName: stack.stackName,
    stackTags: stack.tags,
    clientRequestToken: token,
    desired: resource.properties,
    ...(resource.leftOut === undefined ? {} : { unknownPaths: resource.leftOut }),
    ...(placeholders.length === 0 ? {} : { placeholders }),
    previous: invocation.named ? resource.model : {}, // A replacement must not see the old model.
    ...(operation.phase === 'restoring' ? { isRollback: true } : {}),
    listPending: (typeName) => listPendingProperties(stack, typeName),
    ...(stack.update && operation.phase !== 'restoring'
      ? { listOutgoing: (typeName: string) => listOutgoing(stack, typeName, replacing) }
      : {}),
    getProgress: () => describeProgress(stack, operation.startedAtMs),
    ...(callbackContext === null ? {} : { callbackContext }),
    startedAtMs,
    nowMs: context.nowMs,
  };
}

function listPendingProperties(
  { model, resources }: Stack,
  typeName: string,
): readonly JsonObject[] {
  return Object.values(model.resources)
    .filter(({ type, logicalId }) => type === typeName && !resources[logicalId]?.physicalId)
    .map(({ properties }) => properties);
}

function describeProgress(
  { model, resources }: Stack,
  sinceMs: number,
): { readonly [logicalId: string]: ResourceProgress } {
  const getState = (resource: StackResource | undefined): ResourceProgress['state'] => {
    if (resource === undefined) return 'pending';
    if (resource.status.endsWith('_IN_PROGRESS')) return 'in-progress';
    return resource.statusSinceMs > sinceMs ? 'done' : 'unchanged';
  };
  return Object.fromEntries(
    Object.values(model.resources).map(({ logicalId, type, dependsOn }) => [
      logicalId,
      { logicalId, type, dependsOn, state: getState(resources[logicalId]) },
    ]),
  );
}

function handleProgress(
  work: ResourceWork,
  invocation: HandlerInvocation,
  progress: ProgressEvent,
): void {
  const { context, stack, operation, resource } = work;
  if (invocation.handler === 'update') {
    const isRejected = progress.status === 'FAILED' && progress.model === undefined;
    recordStep(work, isRejected ? 'kept' : 'updated');
  }
  if ('model' in progress && progress.model !== undefined) {
    if ('replaced' in progress && progress.replaced) applyProviderReplacement(work, progress.model);
    else applyModel(work, invocation, progress.model);
  }
  const isCreated = invocation.tells === 'CREATE';
  switch (progress.status) {
    case 'SUCCESS':
      delete operation.inFlight[resource.logicalId];
      if (!isCreated && invocation.configurationComplete) {
        emitConfigurationComplete(work, invocation); // CloudFormation rule L17
      }
      setResourceStatus(context, stack, resource, `${invocation.tells}_COMPLETE`);
      recordRestored(work);
      return finishNode(
        operation,
        resource.logicalId,
        isCreated && invocation.configurationComplete,
      );
    case 'IN_PROGRESS':
      if (progress.configurationComplete === true && !invocation.configurationComplete) {
        invocation.configurationComplete = true;
        if (isCreated) {
          emitConfigurationComplete(work, invocation);
          configureNode(operation, resource.logicalId);
        }
      }
      return scheduleCallback(work, invocation, progress);
    case 'FAILED':
      return handleFailure(work, invocation, progress);
    default:
      return assertNever(progress);
  }
}

function handleFailure(
  work: ResourceWork,
  invocation: HandlerInvocation,
  progress: Extract<ProgressEvent, { status: 'FAILED' }>,
): void {
  // For some properties, the handler decides whether an update needs replacement (CloudFormation
  // rule R13).
  const isFirst = invocation.handler === 'update' && invocation.callbackContext === null;
  const isReplaceable = work.operation.phase === 'updating' && !isJustImported(work);
  if (isFirst && isReplaceable && progress.errorCode === 'NotUpdatable') {
    return work.operation.onFailure === 'DO_NOTHING'
      ? failWithoutHandler(
          work,
          'UPDATE_FAILED',
          ENGINE_FAILURES.replacementWithoutRollback.create(),
        )
      : startReplacement(work);
  }
  const status = `${invocation.tells}_FAILED` as const;
  const conflict =
    progress.errorCode === 'AlreadyExists' ? findStackNameConflict(work, progress) : undefined;
  if (conflict !== undefined) return failWithoutHandler(work, status, conflict);
  failOrAssume(work, status, describeHandlerFailure(invocation, progress), progress);
}

/** Names the stack that owns the resource quoted in the error (CloudFormation rule R19). */
function findStackNameConflict(
  { context, stack, resource }: ResourceWork,
  { message }: EngineFailure,
): EngineFailure | undefined {
  const found = listOwnedResources(context.state, stack.place, resource.type).find((candidate) => {
    const isItself =
      candidate.owner === stack && candidate.resource.logicalId === resource.logicalId;
    return !isItself && message.includes(`'${candidate.resource.physicalId}'`);
  });
  if (found === undefined) return undefined;
  return ENGINE_FAILURES.nameInOtherStack.create({
    name: String(found.resource.physicalId),
    stackId: found.owner.stackId,
  });
}

/** A resource is never replaced by the operation that imports it. */
function isJustImported({ operation, resource: { logicalId, isImported } }: ResourceWork): boolean {
  return isImported === true && operation.imports?.[logicalId] !== undefined;
}

function emitConfigurationComplete(
  { context, stack, resource }: ResourceWork,
  { tells: statusPrefix }: HandlerInvocation,
): void {
  setResourceStatus(context, stack, resource, `${statusPrefix}_IN_PROGRESS`, {
    statusReason: 'Eventual consistency check initiated',
    detailedStatus: 'CONFIGURATION_COMPLETE',
  });
}

/** The first model sets the physical ID, which a rollback must delete (CloudFormation rule R6). */
function applyModel(work: ResourceWork, invocation: HandlerInvocation, model: JsonObject): void {
  const { context, stack, resource } = work;
  const facts = getTypeFacts(context.registry, resource.type);
  resource.model = model;
  if (invocation.handler === 'update') resource.physicalId = getPhysicalId(facts, model); // It may have been renamed.
  if (invocation.named) return;
  invocation.named = true;
  resource.physicalId = getPhysicalId(facts, model);
  setResourceStatus(context, stack, resource, `${invocation.tells}_IN_PROGRESS`, {
    statusReason: 'Resource creation Initiated',
  });
}

/** Cleanup deletes a resource that its handler replaced (CloudFormation rule C24). */
function applyProviderReplacement(work: ResourceWork, model: JsonObject): void {
  const { context, stack, operation, resource } = work;
  const { logicalId } = resource;
  if (operation.phase === 'restoring' && stack.update !== null) {
    const replaced = { resource: { ...resource }, dependsOn: [], isKept: false, failures: 0 };
    stack.update.obsolete[logicalId] ??= replaced;
  }
  recordStep(work, 'replaced');
  const facts = getTypeFacts(context.registry, resource.type);
  resource.model = model;
  resource.physicalId = getPhysicalId(facts, model);
  setResourceStatus(context, stack, resource, 'UPDATE_IN_PROGRESS', {
    statusReason: 'Requested update required the provider to create a new physical resource',
  });
}

function handleDeleteProgress(
  work: ResourceWork,
  invocation: HandlerInvocation,
  progress: ProgressEvent,
): void {
  const { context, stack, operation, resource } = work;
  // A resource that no longer exists counts as deleted (CloudFormation rule L47).
  const gone = progress.status === 'FAILED' && progress.errorCode === 'NotFound';
  if (progress.status === 'SUCCESS' || gone) {
    delete operation.inFlight[resource.logicalId];
    setResourceStatus(context, stack, resource, 'DELETE_COMPLETE');
    if (operation.phase === 'updating') return createResource(work, resource.logicalId);
    return finishNode(operation, resource.logicalId, false);
  }
  if (progress.status === 'IN_PROGRESS') return scheduleCallback(work, invocation, progress);
  failDelete(work, ...describeHandlerFailure(invocation, progress));
}

/** Also retries a creation that failed in an earlier operation (CloudFormation rule L40). */
export function createResource(scope: OperationScope, logicalId: LogicalId): void {
  const { context, stack } = scope;
  stack.resources[logicalId] = createResourceState(context, stack, logicalId);
  const work = createWork(scope, logicalId);
  recordStep(work, 'created');
  startCreate(work);
}

/** Cleanup abandons a resource after this many failed deletions (CloudFormation rule L35). */
const CLEANUP_ATTEMPTS = 3;

export function isAbandoned({ failures }: ObsoleteResource): boolean {
  return failures >= CLEANUP_ATTEMPTS;
}

function failDelete(
  work: ResourceWork,
  statusReason: string,
  cause: FailureCause | undefined,
): void {
  const { context, stack, operation, resource } = work;
  const { logicalId } = resource;
  const obsolete = operation.phase === 'cleaning-up' && stack.update?.obsolete[logicalId];
  if (!obsolete) return failResource(work, 'DELETE_FAILED', statusReason, cause);
  delete operation.inFlight[logicalId];
  setResourceStatus(context, stack, resource, 'DELETE_FAILED', { statusReason });
  obsolete.failures += 1;
  if (isAbandoned(obsolete)) finishNode(operation, logicalId, false);
  else startDelete(work);
}

/** Waits for the requested delay, up to the handler's timeout (CloudFormation rules R5, R18). */
function scheduleCallback(
  work: ResourceWork,
  invocation: HandlerInvocation,
  progress: Extract<ProgressEvent, { status: 'IN_PROGRESS' }>,
): void {
  const { context, operation, resource } = work;
  const { deadlineMs = invocation.deadlineMs } = progress;
  if (context.nowMs >= deadlineMs) {
    const reason = `Resource timed out waiting for completion (RequestToken: ${invocation.token})`;
    const cause = { reason, source: 'engine', limit: 'default' } as const;
    if (invocation.handler === 'delete') return failDelete(work, reason, cause);
    return failOrAssume(
      work,
      `${invocation.tells}_FAILED`,
      [reason, cause],
      invocation.named ? resource : {},
    );
  }
  invocation.callbackContext = progress.callbackContext;
  const requestedMs = addMs(context.nowMs, progress.callbackDelaySeconds * SECOND_MS);
  const at = Math.min(requestedMs, deadlineMs) as EpochMs;
  const { token } = invocation;
  pushDue(operation.callbacks, at, { logicalId: resource.logicalId, token });
}

/** Returns the event's status reason and the failure's cause (CloudFormation rule R16). */
export function describeHandlerFailure(
  { token }: Pick<HandlerInvocation, 'token'>,
  progress: Extract<ProgressEvent, { status: 'FAILED' }>,
): [string, FailureCause | undefined] {
  const { message, errorCode, cause, detail, isConsequence } = progress;
  const defaultReason = `Resource handler returned message: "${progress.handlerMessage ?? message}" (RequestToken: ${token}, HandlerErrorCode: ${errorCode})`;
  const isRejected = progress.statusReason === undefined && REJECTION_CODES.includes(errorCode);
  const failureCause = isConsequence
    ? undefined
    : {
        reason: message,
        source: 'handler' as const,
        ...cause,
        ...(detail && { detail }),
        ...(isRejected && { isRejected }),
      };
  return [progress.statusReason ?? defaultReason, failureCause];
}

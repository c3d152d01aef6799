import { assertDefined, type LogicalId, nextUuid } from '../../base/common/index.ts';
import type { FailureCause } from '../../base/events/index.ts';
import { getPhysicalId, type HandlerRequest } from '../schemas/index.ts';
import { beginOperation } from './begin-operation.ts';
import { beginPhase } from './begin-phase.ts';
import { type EngineContext, getTypeFacts, type OperationScope } from './context.ts';
import { cancelInFlight, endOperation, formatFailedResources } from './end-operation.ts';
import { describeHandlerFailure, failWithoutHandler, startUpdate } from './handlers.ts';
import type { ResourceImports, Stack } from './model.ts';
import { nestImported } from './nested.ts';
import { addEmptyStack, type NewStackProps } from './new-stack.ts';
import type { AbortReason } from './next-actions.ts';
import {
  createResourceState,
  createWork,
  failResource,
  finishNode,
  type ResourceWork,
  recordStep,
} from './nodes.ts';
import {
  applyProperties,
  type ResolvedProperties,
  resolveResourceProperties,
} from './resolve-properties.ts';
import { setResourceStatus, setStackStatus } from './status-events.ts';
import { getStackUpdate } from './updates.ts';

export interface ImportRequest extends Omit<NewStackProps, 'parent'> {
  readonly imports: ResourceImports;
}

/**
 * Executes an IMPORT change set, creating the stack if necessary. Other resources do not change
 * (CloudFormation rule C11).
 */
export function importResources(context: EngineContext, request: ImportRequest): Stack {
  const { model, imports, stackId } = request;
  const empty = { ...model, resources: {}, outputs: {} };
  const stack =
    context.state.stacks[stackId] ?? addEmptyStack(context, { ...request, model: empty });
  const { tags, resources, outputs, exports } = stack;
  const before = { tags, model: stack.model, resources, outputs, exports };
  stack.update = { before, wasComplete: true, done: {}, obsolete: {} };
  stack.resources = { ...resources };
  stack.model = model;
  const operation = beginOperation(context, stack, 'IMPORT', { onFailure: 'ROLLBACK', imports });
  setStackStatus(context, stack, 'IMPORT_IN_PROGRESS', { statusReason: 'User Initiated' });
  beginPhase(operation, 'importing', Object.keys(imports), model.resources);
  return stack;
}

/** Adopts a resource and applies all its properties, although the event mentions only tags. */
export function importResource(scope: OperationScope, logicalId: LogicalId): void {
  const { context, stack, operation } = scope;
  stack.resources[logicalId] = {
    ...createResourceState(context, stack, logicalId),
    isImported: true,
  };
  const work = createWork(scope, logicalId);
  recordStep(work, 'created');
  const { resource } = work;
  const emitProgress = (statusReason?: string) =>
    setResourceStatus(
      context,
      stack,
      resource,
      'IMPORT_IN_PROGRESS',
      statusReason ? { statusReason } : {},
    );
  emitProgress('Resource import started.');
  const resolved = resolveResourceProperties(work);
  if (resolved.failure !== undefined)
    return failWithoutHandler(work, 'IMPORT_FAILED', resolved.failure);
  const provider = context.getProvider(stack, resource.type);
  const request = buildReadRequest(work, resolved);
  const progress = provider.read(request);
  if (progress.status === 'FAILED') {
    const token = request.clientRequestToken;
    return failResource(work, 'IMPORT_FAILED', ...describeHandlerFailure({ token }, progress));
  }
  const facts = getTypeFacts(context.registry, resource.type);
  resource.model = { ...resolved.properties, ...progress.model };
  resource.physicalId = getPhysicalId(facts, resource.model);
  emitProgress();
  setResourceStatus(context, stack, resource, 'IMPORT_COMPLETE', {
    statusReason: 'Resource import completed.',
  });
  const updateReason = 'Apply stack-level tags to imported resource if applicable.';
  // An imported stack needs no update: validation has checked that it matches its template.
  const isChanged = provider.update !== undefined && provider.alwaysUpdate !== true;
  if (isChanged) return startUpdate(work, resolved, updateReason);
  applyProperties(work, resolved);
  finishNode(operation, logicalId, false);
}

function buildReadRequest(
  { context, stack, operation, resource }: ResourceWork,
  { properties }: ResolvedProperties,
): HandlerRequest {
  const { logicalId } = resource;
  const { stackId, stackName } = stack;
  return {
    logicalId,
    stackId,
    stackName,
    desired: properties,
    previous: assertDefined(
      operation.imports?.[logicalId],
      'An imported resource must have an identifier',
    ),
    clientRequestToken: nextUuid(context.random),
    startedAtMs: context.nowMs,
    nowMs: context.nowMs,
  };
}

const CANCELLED = 'Stack import cancelled';

/** Restores the stack and leaves the imported resources in the account. */
export function rollBackImport(scope: OperationScope, reason: AbortReason): void {
  const { context, stack, operation } = scope;
  cancelInFlight(scope);
  const isCancelled = reason === 'interrupt';
  const cause: FailureCause = { reason: CANCELLED, source: 'engine', limit: 'set' };
  setStackStatus(context, stack, 'IMPORT_ROLLBACK_IN_PROGRESS', {
    statusReason: isCancelled ? CANCELLED : `${formatFailedResources('import', operation.failed)} `,
    ...(isCancelled && { cause }),
  });
  Object.assign(stack, getStackUpdate(stack).before);
  endImport(scope, 'IMPORT_ROLLBACK_COMPLETE');
}

export function endImport(
  scope: OperationScope,
  status: 'IMPORT_COMPLETE' | 'IMPORT_ROLLBACK_COMPLETE',
): void {
  const { context, stack } = scope;
  endOperation(scope, status);
  stack.update = null;
  if (status === 'IMPORT_COMPLETE') nestImported(context.state, stack);
}

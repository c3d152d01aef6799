import { assertDefined, jsonEquals, type LogicalId } from '../../base/common/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';
import { findReplacementCauses } from '../change-sets/index.ts';
import { listIdentifyingProperties } from '../schemas/index.ts';
import { getTypeFacts, type OperationScope } from './context.ts';
import { ENGINE_FAILURES, type EngineFailure } from './failures.ts';
import {
  createResource,
  failWithoutHandler,
  startDelete,
  startReplacement,
  startUpdate,
} from './handlers.ts';
import type { ObsoleteResource, Operation, Stack, StackResource, StackUpdate } from './model.ts';
import { createWork, finishNode, type ResourceWork, recordStep } from './nodes.ts';
import { type ResolvedProperties, resolveResourceProperties } from './resolve-properties.ts';
import { checkStackPolicy } from './stack-policy.ts';
import { setResourceStatus } from './status-events.ts';

export function getStackUpdate({ update }: Stack): StackUpdate {
  return assertDefined(update, 'The stack must have an update in progress');
}

/** Whether the stack has a stable state to return to (CloudFormation rule L7). */
export function canRollBack({ status, update }: Stack): boolean {
  return update === null ? status !== 'CREATE_FAILED' : update.wasComplete;
}

/** During an update, this includes previous and obsolete resources. */
export function listPhysicalResources({ resources, update }: Stack): readonly StackResource[] {
  const current = Object.values(resources);
  if (update === null) return current;
  const obsolete = Object.values(update.obsolete).map(({ resource }) => resource);
  return [...current, ...Object.values(update.before.resources), ...obsolete];
}

/** Creates, updates or replaces a resource to match the new template. */
export function updateResource(scope: OperationScope, logicalId: LogicalId): void {
  const { context, stack, operation } = scope;
  const existing = stack.resources[logicalId];
  if (existing === undefined) return createResource(scope, logicalId);
  const { alwaysUpdate: isVisited = false } = context.getProvider(stack, existing.type);
  if (!isVisited && isUntouched(stack, existing)) return finishNode(operation, logicalId, false);
  stack.resources[logicalId] = { ...existing }; // Keep the original for rollback.
  const work = createWork(scope, logicalId);
  if (existing.status === 'CREATE_FAILED') return recreateResource(work);
  const resolved = resolveResourceProperties(work);
  const change = classifyChange(work, resolved);
  if (change === 'none') return finishNode(operation, logicalId, false);
  const action = change === 'replacement' ? 'Update:Replace' : 'Update:Modify';
  const failure =
    checkStackPolicy(stack.operation?.policy ?? stack.policy, action, existing) ??
    resolved.failure ??
    validateChange(change, existing, operation);
  if (failure !== undefined) {
    recordStep(work, 'kept');
    setResourceStatus(context, stack, work.resource, 'UPDATE_IN_PROGRESS');
    return failWithoutHandler(work, 'UPDATE_FAILED', failure);
  }
  if (change === 'attributes' || change === 'policy') return completeWithoutHandler(work, change);
  if (change === 'replacement') startReplacement(work, resolved);
  else startUpdate(work, resolved);
}

/** Types that can be neither updated nor replaced (CloudFormation rule L34). */
const NON_UPDATABLE_TYPES: ReadonlySet<string> = new Set(['AWS::CloudFormation::WaitCondition']);

function validateChange(
  change: ResourceUpdateKind,
  { type }: StackResource,
  { onFailure }: Operation,
): EngineFailure | undefined {
  if (change === 'attributes' || change === 'policy') return undefined;
  if (NON_UPDATABLE_TYPES.has(type))
    return { message: `Update to resource type ${type} is not supported` };
  return change === 'replacement' && onFailure === 'DO_NOTHING'
    ? ENGINE_FAILURES.replacementWithoutRollback.create()
    : undefined;
}

/** A resource that failed to create is deleted first (CloudFormation rule L40). */
function recreateResource(work: ResourceWork): void {
  const { resource } = work;
  if (resource.physicalId !== null) return startDelete(work);
  createResource(work, resource.logicalId);
}

function completeWithoutHandler(work: ResourceWork, change: 'attributes' | 'policy'): void {
  const { context, stack, operation, resource } = work;
  recordStep(work, 'kept');
  if (change === 'attributes') setResourceStatus(context, stack, resource, 'UPDATE_IN_PROGRESS');
  setResourceStatus(context, stack, resource, 'UPDATE_COMPLETE');
  finishNode(operation, resource.logicalId, false);
}

/** Whether none of the resource's inputs can have changed, so resolving it can be skipped. */
function isUntouched(stack: Stack, { logicalId, status }: StackResource): boolean {
  const { before, done } = getStackUpdate(stack);
  const [old, model] = [before.model.resources[logicalId], stack.model.resources[logicalId]];
  if (old === undefined || model === undefined || status.endsWith('_FAILED')) return false;
  return (
    ![logicalId, ...model.dependsOn].some((id) => done[id] !== undefined) &&
    jsonEquals(old.properties, model.properties) &&
    !JSON.stringify(model.properties).includes('{{resolve:') && // Its value may have changed (CloudFormation rule T42).
    hasSameAttributes(old, model) &&
    old.deletionPolicy === model.deletionPolicy &&
    jsonEquals(before.tags, stack.tags)
  );
}

type ResourceUpdateKind = 'none' | 'policy' | 'attributes' | 'in-place' | 'replacement';

/** Determines what kind of update a resource needs (CloudFormation rules T42, R2, R13, L32). */
function classifyChange(
  { context, stack, resource }: ResourceWork,
  { properties, failure }: ResolvedProperties,
): ResourceUpdateKind {
  const { logicalId, type, status } = resource;
  const { before } = getStackUpdate(stack);
  const facts = getTypeFacts(context.registry, type);
  const [old, model] = [before.model.resources[logicalId], stack.model.resources[logicalId]];
  const isSame = failure === undefined && jsonEquals(resource.properties, properties);
  const tagged = facts.tagProperty !== undefined && !jsonEquals(before.tags, stack.tags);
  const { update, alwaysUpdate } = context.getProvider(stack, type);
  if (isSame && !tagged && !alwaysUpdate && !status.endsWith('_FAILED')) {
    if (old === undefined || model === undefined) return 'none';
    if (!hasSameAttributes(old, model)) return 'attributes';
    // Changing UpdateReplacePolicy emits no event:
    // https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/2095
    return old.deletionPolicy === model.deletionPolicy ? 'none' : 'policy';
  }
  const createOnly = context.isAbsentOnAws?.(stack)
    ? listIdentifyingProperties(facts)
    : facts.createOnly;
  const replaces =
    findReplacementCauses({ createOnly }, resource.properties, properties).length > 0;
  return update === undefined || replaces ? 'replacement' : 'in-place';
}

/**
 * Changes to these attributes emit the same events as property changes (CloudFormation rule T42).
 */
function hasSameAttributes(a: ResourceModel, b: ResourceModel): boolean {
  return (
    jsonEquals(a.metadata, b.metadata) &&
    jsonEquals(a.creationPolicy, b.creationPolicy) &&
    jsonEquals(a.updatePolicy, b.updatePolicy)
  );
}

/** Rolls a resource back to its state before the update (CloudFormation rule L37). */
export function restoreResource(scope: OperationScope, logicalId: LogicalId): void {
  const { context, stack, operation } = scope;
  const { before, done } = getStackUpdate(stack);
  const previous = assertDefined(
    before.resources[logicalId],
    'A restored resource must predate the update',
  );
  if (done[logicalId] !== 'updated') {
    stack.resources[logicalId] = { ...previous };
    const work = createWork(scope, logicalId);
    setResourceStatus(context, stack, work.resource, 'UPDATE_COMPLETE');
    delete done[logicalId];
    return finishNode(operation, logicalId, false);
  }
  const { properties, leftOut = [] } = previous;
  startUpdate(createWork(scope, logicalId), { properties, leftOut });
}

export function toObsolete(
  model: ResourceModel | undefined,
  resource: StackResource,
  isKept: boolean,
  policy?: ResourceModel['deletionPolicy'],
): ObsoleteResource {
  return {
    resource: { ...resource },
    dependsOn: model?.dependsOn ?? [],
    isKept,
    ...(policy === 'Snapshot' && { isSnapshot: true }),
    failures: 0,
  };
}

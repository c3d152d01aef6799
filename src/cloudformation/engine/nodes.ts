import { assertDefined, isEcsServiceType, type LogicalId } from '../../base/common/index.ts';
import type { ChangedResource, FailureCause, ResourceStatus } from '../../base/events/index.ts';
import type { EngineContext, OperationScope } from './context.ts';
import type { Operation, Stack, StackResource, UpdateStep } from './model.ts';
import { setResourceStatus } from './status-events.ts';

/** The context for processing one resource. */
export interface ResourceWork extends OperationScope {
  readonly resource: StackResource;
}

/** During cleanup, the logical ID refers to the obsolete resource. */
export function createWork(
  { context, stack, operation }: OperationScope,
  logicalId: LogicalId,
): ResourceWork {
  const current = stack.resources[logicalId];
  const resource =
    operation.phase === 'cleaning-up' ? stack.update?.obsolete[logicalId]?.resource : current;
  return {
    context,
    stack,
    operation,
    resource: assertDefined(resource, 'The resource must exist'),
  };
}

export function createResourceState(
  context: EngineContext,
  stack: Stack,
  logicalId: LogicalId,
): StackResource {
  const model = assertDefined(
    stack.model.resources[logicalId],
    'The resource must be in the model',
  );
  return {
    logicalId,
    type: model.type,
    status: 'CREATE_IN_PROGRESS',
    statusReason: null,
    statusSinceMs: context.nowMs,
    physicalId: null,
    properties: {},
    model: {},
  };
}

const RANKS: readonly UpdateStep[] = ['kept', 'updated', 'replaced', 'created'];

/** Records the most significant change to a resource since the stack's last stable state. */
export function recordStep({ stack, operation, resource }: ResourceWork, step: UpdateStep): void {
  if (stack.update === null || operation.phase !== 'updating') return;
  const { done, madeAs } = stack.update;
  if (step !== 'kept') delete madeAs?.[resource.logicalId];
  const before = done[resource.logicalId];
  if (before === undefined || RANKS.indexOf(before) < RANKS.indexOf(step)) {
    done[resource.logicalId] = step;
  }
}

/** Lets a continued rollback skip the resource. */
export function recordRestored({ stack, operation, resource }: ResourceWork): void {
  if (operation.phase === 'restoring') delete stack.update?.done[resource.logicalId];
}

/** @param isConfigured - Whether the resource has reported CONFIGURATION_COMPLETE. */
export function finishNode(
  operation: Operation,
  logicalId: LogicalId,
  isConfigured: boolean,
): void {
  operation.unfinished -= 1;
  if (!isConfigured && operation.unconfigured !== null) operation.unconfigured -= 1;
  const { dependents, explicitDependents = [] } = getNode(operation, logicalId);
  release(operation, isConfigured ? explicitDependents : dependents);
}

/**
 * Releases the resources that only refer to this one. Those that name it in `DependsOn` wait until
 * it is complete (CloudFormation rule L16).
 */
export function configureNode(operation: Operation, logicalId: LogicalId): void {
  if (operation.unconfigured !== null) operation.unconfigured -= 1;
  const { dependents, explicitDependents = [] } = getNode(operation, logicalId);
  release(
    operation,
    dependents.filter((id) => !explicitDependents.includes(id)),
  );
}

/**
 * Lets the services that wait for a new service start before its first scheduled health check. That
 * service stays in progress, so the stack still fails if the check does.
 */
export function releaseWaitingServices({ context, stack, operation }: OperationScope): void {
  if (context.passesChecks === undefined || operation.phase !== 'creating') return;
  for (const logicalId of Object.keys(operation.inFlight)) {
    const { explicitDependents = [], ...node } = getNode(operation, logicalId);
    const services = explicitDependents.filter((id) =>
      isEcsServiceType(stack.model.resources[id]?.type ?? ''),
    );
    if (services.length === 0 || !context.passesChecks(stack, logicalId)) continue;
    const waits = (id: LogicalId): boolean => !services.includes(id);
    const remaining = {
      ...node,
      dependents: node.dependents.filter(waits),
      explicitDependents: explicitDependents.filter(waits),
    };
    operation.graph = { ...operation.graph, [logicalId]: remaining };
    release(operation, services);
  }
}

/** Marks the dependents with no other pending dependency as ready. */
function release(operation: Operation, dependents: readonly LogicalId[]): void {
  for (const dependent of dependents) {
    const node = getNode(operation, dependent);
    node.waitsFor -= 1;
    if (node.waitsFor === 0) operation.ready.push(dependent);
  }
}

function getNode(operation: Operation, logicalId: LogicalId) {
  return assertDefined(operation.graph[logicalId], 'The resource must be in the operation graph');
}

export type FailedStatus = Extract<ResourceStatus, `${string}_FAILED`>;

/** The resource's dependents are not released. */
export function failResource(
  work: ResourceWork,
  status: FailedStatus,
  statusReason: string,
  cause: FailureCause | undefined,
): void {
  const { context, stack, operation, resource } = work;
  delete operation.inFlight[resource.logicalId];
  const details = cause && !operation.ofCleanUp && { cause, ...snapshotChanges(work) };
  setResourceStatus(context, stack, resource, status, { statusReason, ...details });
  operation.failed.push(resource.logicalId);
}

/** Keeps a failure for diagnosis, outside the record and without failing the operation. */
export function waiveFailure(
  work: ResourceWork,
  status: FailedStatus,
  statusReason: string,
  cause: FailureCause | undefined,
): void {
  const { context, stack, resource } = work;
  setResourceStatus(context, stack, resource, resource.status, snapshotChanges(work));
  const event = context.record.entries.at(-1);
  if (cause === undefined || event?.type !== 'stack-resource') return;
  stack.waivedFailures = [
    ...(stack.waivedFailures ?? []),
    { ...event, status, statusReason, cause },
  ];
}

/** Diagnosis needs the requested properties, which the rollback is about to overwrite. */
function snapshotChanges({ stack, operation, resource }: ResourceWork): {
  readonly changed?: readonly ChangedResource[];
} {
  if (operation.phase !== 'updating' || stack.update === null) return {};
  const ids = new Set([...Object.keys(stack.update.done), resource.logicalId]);
  const changed = Object.values(stack.resources).filter(({ logicalId }) => ids.has(logicalId));
  return {
    changed: changed.map(({ logicalId, type, physicalId, properties }) => {
      return { logicalId, type, physicalId, properties };
    }),
  };
}

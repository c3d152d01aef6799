import {
  addMs,
  assertDefined,
  type EpochMs,
  nextUuid,
  toRfc3339,
} from '../../base/common/index.ts';
import {
  append,
  type ChangedResource,
  type DetailedStatus,
  type FailureCause,
  type ResourceStatus,
  type StackStatus,
  type ValidationError,
} from '../../base/events/index.ts';
import type { EngineContext } from './context.ts';
import type { Stack, StackResource } from './model.ts';

export interface EventDetails {
  readonly statusReason?: string;
  readonly cause?: FailureCause;
  readonly detailedStatus?: DetailedStatus;
  readonly changed?: readonly ChangedResource[]; // Resource events only.
  readonly validationErrors?: readonly ValidationError[]; // Stack events only.
}

/** Sets the status and records the event (CloudFormation rules L8 to L12). */
export function setStackStatus(
  context: EngineContext,
  stack: Stack,
  status: StackStatus,
  details: EventDetails = {},
): void {
  stack.status = status;
  stack.statusReason = details.statusReason ?? null;
  append(context.record, {
    type: 'stack',
    atMs: context.nowMs,
    eventId: nextUuid(context.random),
    ...getEventIdentifiers(stack),
    status,
    ...details,
  });
}

/**
 * Sets the status and records the event. The event ID contains a timestamp (CloudFormation rule
 * L10), which advances by a millisecond for simultaneous events to stay unique.
 */
export function setResourceStatus(
  context: EngineContext,
  stack: Stack,
  resource: StackResource,
  status: ResourceStatus,
  details: EventDetails = {},
): void {
  const changed = resource.status !== status;
  resource.status = status;
  resource.statusReason = details.statusReason ?? null;
  if (changed) resource.statusSinceMs = context.nowMs;
  resource.lastEventMs = getUniqueTimestamp(context.nowMs, resource.lastEventMs);
  append(context.record, {
    type: 'stack-resource',
    atMs: context.nowMs,
    eventId: `${resource.logicalId}-${status}-${toRfc3339(resource.lastEventMs)}`,
    ...getEventIdentifiers(stack),
    logicalId: resource.logicalId,
    resourceType: resource.type,
    physicalId: resource.physicalId ?? '',
    status,
    ...details,
  });
}

function getUniqueTimestamp(nowMs: EpochMs, lastMs: EpochMs | undefined): EpochMs {
  return lastMs === undefined || lastMs < nowMs ? nowMs : addMs(lastMs, 1);
}

function getEventIdentifiers({ stackId, stackName, operation }: Stack) {
  const operationId = assertDefined(operation, 'An event must belong to an operation').id;
  return { stackId, stackName, operationId };
}

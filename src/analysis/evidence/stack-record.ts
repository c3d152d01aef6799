import type { OperationId } from '../../base/common/index.ts';
import {
  append,
  createRecord,
  type EventRecord,
  type ResourceEvent,
  type ResourceStatus,
  type StackStatus,
} from '../../base/events/index.ts';
import { inferCauses } from './failure-causes.ts';
import { readStringField, readTimestamp } from './fields.ts';
import type { ObservedOperation } from './operation.ts';
import type { ObservedResource } from './resources.ts';
import { findValidatedEvent, toValidationError } from './validation-errors.ts';
import type { ObservedService } from './views.ts';

/**
 * Converts stack events to a record and gives each failure a cause. A service that is still in
 * progress also gets a cause if its tasks are failing.
 */
export function buildObservedRecord(
  operation: ObservedOperation,
  operationId: OperationId,
  resources: readonly ObservedResource[],
  findService: (logicalId: string) => ObservedService | undefined,
): EventRecord {
  const record = createRecord();
  const { stackId, stackName, events, validationErrors = [] } = operation;
  const own = events.filter((event) => event['PhysicalResourceId'] === stackId);
  const validated = findValidatedEvent(own, validationErrors);
  const causes = inferCauses(operation, findService);
  // The first event of an update has the physical IDs that it replaces.
  let changed: Pick<ResourceEvent, 'changed'> = { changed: resources };
  for (const event of events) {
    const logicalId = readStringField(event, 'LogicalResourceId');
    const statusReason = readStringField(event, 'ResourceStatusReason');
    const status = readStringField(event, 'ResourceStatus');
    const physicalId = readStringField(event, 'PhysicalResourceId');
    const cause = causes.get(event);
    const reported = {
      atMs: readTimestamp(event, 'Timestamp'),
      eventId: readStringField(event, 'EventId'),
      stackId,
      stackName,
      operationId,
      ...(statusReason === '' ? {} : { statusReason }),
      ...(cause && { cause }),
    };
    if (physicalId === stackId) {
      const errors = event === validated && {
        validationErrors: validationErrors.map(toValidationError),
      };
      append(record, { ...reported, ...errors, type: 'stack', status: status as StackStatus });
      continue;
    }
    const { type = '' } = resources.find((item) => item.logicalId === logicalId) ?? {};
    append(record, {
      ...reported,
      ...changed,
      type: 'stack-resource',
      logicalId,
      resourceType: readStringField(event, 'ResourceType') || type,
      physicalId: findService(logicalId)?.view.serviceArn ?? physicalId,
      status: status as ResourceStatus,
    });
    changed = {};
  }
  return record;
}

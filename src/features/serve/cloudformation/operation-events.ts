import { getMember, type JsonObject, SECOND_MS } from '../../../base/common/index.ts';
import type { ValidationError } from '../../../base/events/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { getChangeSetId, requireChangeSet } from './change-set-descriptions.ts';
import { collectEvents, describeStackEvent } from './events.ts';
import { createValidationError, getString, toPage } from './input.ts';
import {
  type CallScope,
  findReviewStack,
  lookUpStack,
  requireStack,
  toOperationType,
} from './scope.ts';

/** Lists the events of a change set, an operation or all operations of a stack, newest first. */
export function describeEvents(scope: CallScope): JsonObject {
  const { input } = scope;
  const onlyFailed = getMember(input['Filters'], 'FailedEvents') === true;
  const isFailed = ({ ValidationStatus, ResourceStatus }: JsonObject) =>
    String(ValidationStatus ?? ResourceStatus).endsWith('FAILED');
  const events = listEvents(scope).filter((event) => !onlyFailed || isFailed(event));
  const getKey = ({ OperationId, EventId }: JsonObject) => `${OperationId} ${EventId}`;
  return toPage(input, 'OperationEvents', events, (event) => event, { getKey });
}

function listEvents(scope: CallScope): readonly JsonObject[] {
  const { input } = scope;
  if (getString(input, 'ChangeSetName') !== undefined) return listChangeSetEvents(scope);
  const [name, id] = [getString(input, 'StackName'), getString(input, 'OperationId')];
  if (name === undefined && id === undefined) {
    throw createValidationError(
      'One of ChangeSetName, OperationId or StackName must be specified.',
    );
  }
  if (name !== undefined && findReviewStack(scope, name)) return [];
  const stack = name === undefined ? findOwner(scope, id) : requireStack(scope, name, 'brackets');
  const events = stack === undefined ? [] : listStackEvents(scope, stack);
  return events.filter(({ OperationId }) => id === undefined || OperationId === id);
}

function listOperations({ operations, operation }: Stack) {
  return operation === null ? operations : [...operations, operation];
}

function findOwner(scope: CallScope, operationId: string | undefined): Stack | undefined {
  const owner = Object.values(scope.world.engine.stacks).find((stack) =>
    listOperations(stack).some(({ id }) => id === operationId),
  );
  return owner && lookUpStack(scope, owner.stackId);
}

function listStackEvents(scope: CallScope, stack: Stack): readonly JsonObject[] {
  const types = new Map(listOperations(stack).map(({ id, kind }) => [id, toOperationType(kind)]));
  return collectEvents(scope, stack).flatMap((event) => {
    const OperationType = types.get(event.operationId) ?? null;
    const described: JsonObject = { ...describeStackEvent(event), OperationType };
    if (event.type === 'stack-resource') {
      const isFailed = event.status.endsWith('_FAILED');
      return [{ ...described, EventType: isFailed ? 'PROVISIONING_ERROR' : 'PROGRESS_EVENT' }];
    }
    const { stackId: StackId, operationId: OperationId, eventId, atMs } = event;
    const shared = { StackId, OperationId, OperationType, Timestamp: atMs / SECOND_MS };
    const errors = describeErrors(event.validationErrors, eventId, shared);
    return [{ ...described, EventType: 'STACK_EVENT' }, ...errors];
  });
}

/** Hooks are not simulated, so a change set has no events other than validation errors. */
function listChangeSetEvents(scope: CallScope): readonly JsonObject[] {
  const { root } = requireChangeSet(scope);
  const id = getChangeSetId(root).replace(/.*\//, '');
  return describeErrors(root.validationErrors, id, {
    StackId: root.stackId,
    OperationId: id,
    OperationType: 'CREATE_CHANGESET',
    Timestamp: (root.call?.createdAtMs ?? 0) / SECOND_MS,
  });
}

function describeErrors(
  errors: readonly ValidationError[] | undefined,
  idPrefix: string,
  shared: JsonObject,
): readonly JsonObject[] {
  return (errors ?? []).map(({ logicalId, resourceType, name, reason, path }, index) => ({
    ...shared,
    EventId: `${idPrefix}-${index + 1}`,
    EventType: 'VALIDATION_ERROR',
    LogicalResourceId: logicalId,
    ResourceType: resourceType,
    ValidationName: name,
    ValidationStatus: 'FAILED',
    ValidationFailureMode: 'FAIL',
    ValidationStatusReason: reason,
    ValidationPath: path,
  }));
}

import { type JsonObject, parsePointer } from '../../base/common/index.ts';
import { NAME_CONFLICT, type ValidationError } from '../../base/events/index.ts';
import { ENGINE_FAILURES } from '../../cloudformation/engine/index.ts';
import { readStringField, readTimestamp } from './fields.ts';

/** Whether a stack event reports that pre-deployment validation failed. */
export function isValidationFailure(event: JsonObject): boolean {
  const reason = readStringField(event, 'ResourceStatusReason');
  return ENGINE_FAILURES.validationFailed.parse(reason) !== undefined;
}

/**
 * Selects the errors of the latest failed validation from items of DescribeEvents, which can span
 * all operations of a stack. Warnings stop nothing.
 */
export function selectLatestErrors(items: readonly JsonObject[]): readonly JsonObject[] {
  const errors = items.filter((item) => item['ValidationFailureMode'] !== 'WARN');
  const getTime = (item: JsonObject) => readTimestamp(item, 'Timestamp');
  const [latest] = errors.toSorted((a, b) => getTime(b) - getTime(a));
  return errors.filter((item) => item['OperationId'] === latest?.['OperationId']);
}

/**
 * Finds the stack event that validation errors explain. A change set has no stack events, so errors
 * that follow the operation belong to its last event.
 * @param own - The events of the stack itself in its last operation, oldest first.
 */
export function findValidatedEvent(
  own: readonly JsonObject[],
  [error]: readonly JsonObject[],
): JsonObject | undefined {
  if (error === undefined) return undefined;
  const atMs = readTimestamp(error, 'Timestamp');
  const failed = own.find(isValidationFailure);
  if (failed === undefined)
    return own.every((event) => readTimestamp(event, 'Timestamp') < atMs) ? own.at(-1) : undefined;
  const ids = [error, failed].map((item) => readStringField(item, 'OperationId'));
  const isEarlier = atMs > 0 && atMs < readTimestamp(own[0] ?? failed, 'Timestamp');
  return ids[0] !== ids[1] && !ids.includes('') && isEarlier ? undefined : failed;
}

export function toValidationError(item: JsonObject): ValidationError {
  const reason = readStringField(item, 'ValidationStatusReason');
  const path = readStringField(item, 'ValidationPath');
  const [, logicalId = '', , ...steps] = parsePointer({}, path);
  const property = steps.map((step) => (/^\d+$/.test(`${step}`) ? Number(step) : step));
  const name = readStringField(item, 'ValidationName');
  const violation = name === 'PROPERTY_VALIDATION' && {
    kind: 'schema-violation',
    path: property,
    hint: `Correct ${path || 'the property'} in the template. The failed validation changed no resource.`,
  };
  const detail = violation || NAME_CONFLICT.parse(reason);
  return {
    logicalId: readStringField(item, 'LogicalResourceId') || String(logicalId),
    resourceType: readStringField(item, 'ResourceType'),
    name,
    reason,
    path,
    ...(detail && { detail }),
  };
}

/** Stands in for the stack events if the errors are all the evidence there is. */
export function toResourceEvent(item: JsonObject): JsonObject {
  const { logicalId, resourceType, reason, path } = toValidationError(item);
  return {
    LogicalResourceId: logicalId,
    ResourceType: resourceType,
    ResourceStatus: 'CREATE_FAILED',
    ResourceStatusReason: path === '' ? reason : `${reason} (at ${path})`,
    Timestamp: item['Timestamp'] ?? '',
  };
}

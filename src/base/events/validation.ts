import type { RecordedEvent, ResourceEvent, StackEvent } from './event.ts';

/**
 * Restates a failed pre-deployment validation as one failure of a resource for each error, so that
 * it is diagnosed like any other. These failures are not stack events on AWS, and are never listed.
 */
export function expandValidationErrors<T extends RecordedEvent>(
  event: T,
): readonly (T | ResourceEvent)[] {
  if (event.type !== 'stack') return [event];
  const { validationErrors, ...shared }: StackEvent = event;
  if (validationErrors === undefined) return [event];
  return validationErrors.map(({ logicalId, resourceType, reason, detail }) => ({
    ...shared,
    type: 'stack-resource',
    logicalId,
    resourceType,
    physicalId: '',
    status: shared.status.startsWith('UPDATE') ? 'UPDATE_FAILED' : 'CREATE_FAILED',
    statusReason: reason,
    cause: { reason, source: 'engine', isEarly: true, ...(detail && { detail }) },
  }));
}

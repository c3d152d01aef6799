import type { StackId } from '../../base/common/index.ts';
import {
  type EventRecord,
  listOwnPositions,
  listRecordedEvents,
  type RecordedEvent,
  type ResourceEvent,
  selectEvents,
} from '../../base/events/index.ts';
import type { Stack, StackResource } from '../../cloudformation/engine/index.ts';
import type { StackModel } from '../../input/language/index.ts';

/** Extracts some stacks' events from a shared record. Keeps global events such as assumptions. */
export function filterRecord(record: EventRecord, stackIds: ReadonlySet<StackId>): EventRecord {
  const positions = listOwnPositions(record, stackIds);
  if (positions.length === record.entries.length) return record;
  const entries = selectEvents(record, positions);
  const services = new Set<string>(
    entries.map((event) => ('service' in event && event.service) || ''),
  );
  const folds = Object.keys(record.folds).flatMap((key) => {
    // The key of a fold starts with its service.
    const fold = services.has(key.slice(0, key.indexOf(' '))) && record.folds[key];
    if (!fold) return [];
    const newest = fold.newest.map((entry) => ({
      ...entry,
      after: positions.findLastIndex((position) => position < entry.after) + 1,
    }));
    return [[key, { ...fold, newest }] as const];
  });
  return { ...record, entries, folds: Object.fromEntries(folds) };
}

/** Returns the stacks that custom resource handlers updated. */
export function listUpdatedStackIds(events: readonly RecordedEvent[]): readonly StackId[] {
  return events
    .flatMap((event) => (event.type === 'handler-effects' ? event.effects : []))
    .flatMap((effect) => (effect.kind === 'stack-updated' ? effect.stackId : []));
}

/**
 * Returns the stack as an operation saw it: with the model it tried to deploy, and with the
 * resources that a rollback has since removed.
 */
export function toReportedStack(stack: Stack, model: StackModel, record: EventRecord): Stack {
  const removed: { [logicalId: string]: StackResource } = {};
  for (const event of listRecordedEvents(record, stack.stackId)) {
    if (event.type !== 'stack-resource') continue;
    if (stack.resources[event.logicalId] === undefined)
      removed[event.logicalId] = toLastKnownResource(event);
  }
  return { ...stack, model, resources: { ...stack.resources, ...removed } };
}

function toLastKnownResource(event: ResourceEvent): StackResource {
  const { logicalId, resourceType, status, statusReason = null, atMs, physicalId } = event;
  return {
    logicalId,
    type: resourceType,
    status,
    statusReason,
    statusSinceMs: atMs,
    physicalId: physicalId === '' ? null : physicalId,
    properties: {},
    model: {},
  };
}

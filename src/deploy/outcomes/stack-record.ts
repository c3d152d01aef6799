import type { StackId } from '../../base/common/index.ts';
import {
  type EventRecord,
  listRecordedEvents,
  type RecordedEvent,
  type ResourceEvent,
} from '../../base/events/index.ts';
import type { Stack, StackResource } from '../../cloudformation/engine/index.ts';
import type { StackModel } from '../../input/language/index.ts';

/** Extracts some stacks' events from a shared record. Keeps global events such as assumptions. */
export function filterRecord(record: EventRecord, stackIds: ReadonlySet<StackId>): EventRecord {
  const others = listForeignResources(record, stackIds);
  const isOwn = (event: RecordedEvent) => {
    if ('stackId' in event) return stackIds.has(event.stackId);
    return !('service' in event) || event.service === null || !others.has(event.service);
  };
  if (record.entries.every(isOwn)) return record;
  const entries: RecordedEvent[] = [];
  const newIndexes = [0]; // By original index.
  for (const event of record.entries) {
    if (isOwn(event)) entries.push(event);
    newIndexes.push(entries.length);
  }
  const folds = Object.entries(record.folds).flatMap(([key, { count, newest }]) => {
    if (!newest.every(({ event }) => isOwn(event))) return [];
    const moved = newest.map((entry) => ({
      ...entry,
      after: newIndexes[entry.after] ?? entries.length,
    }));
    return [[key, { count, newest: moved }] as const];
  });
  return { entries, folds: Object.fromEntries(folds), appended: record.appended };
}

/** Returns the stacks that custom resource handlers updated. */
export function listUpdatedStackIds(events: readonly RecordedEvent[]): readonly StackId[] {
  return events
    .flatMap((event) => (event.type === 'handler-effects' ? event.effects : []))
    .flatMap((effect) => (effect.kind === 'stack-updated' ? effect.stackId : []));
}

function listForeignResources(
  { entries }: EventRecord,
  stackIds: ReadonlySet<StackId>,
): ReadonlySet<string> {
  const ids = entries.flatMap((event) =>
    event.type === 'stack-resource' && !stackIds.has(event.stackId) ? [event.physicalId] : [],
  );
  return new Set(ids);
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

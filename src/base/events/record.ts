import type { EpochMs, ServiceArn, StackId, TaskId } from '../common/index.ts';
import type { RecordedEvent, ServiceEvent, TaskStoppedEvent } from './event.ts';
import { hasAssumption, listRecordedEvents, listServicePositions } from './record-index.ts';

/**
 * The append-only event log of one stack operation, as plain data.
 *
 * To keep a long crash loop small, service events and stopped tasks that differ only in task IDs
 * are folded: `entries` has the first three, and `folds` has the newest three and the total count.
 */
export interface EventRecord {
  readonly entries: RecordedEvent[];
  readonly folds: { [key: string]: Fold };
  /** The number of events appended, including folded ones. */
  appended: number;
  /** When the operation began. Set only in real time, where its first event can come later. */
  startedAtMs?: number;
}

interface Fold {
  count: number;
  /** Oldest first. `after` is the position in `entries`; `order` counts all events. */
  newest: { event: Foldable; after: number; order: number }[];
}

type Foldable = ServiceEvent | TaskStoppedEvent;

const KEPT_AT_EACH_END = 3;

export function createRecord(): EventRecord {
  return { entries: [], folds: {}, appended: 0 };
}

export function append(record: EventRecord, event: RecordedEvent): void {
  if (event.type === 'assumption' && hasAssumption(record, event.text)) return;
  record.appended += 1;
  if (event.type !== 'ecs-service' && event.type !== 'ecs-task-stopped') {
    record.entries.push(event);
    return;
  }
  const key = toFoldKey(event);
  const fold = record.folds[key] ?? { count: 0, newest: [] };
  record.folds[key] = fold;
  fold.count += 1;
  if (fold.count <= KEPT_AT_EACH_END) {
    record.entries.push(event);
    return;
  }
  fold.newest.push({ event, after: record.entries.length, order: record.appended });
  if (fold.newest.length > KEPT_AT_EACH_END) fold.newest.shift();
  if (isPowerOfTwo(fold.count))
    record.entries.push(createRepeatedEvent(event, fold.count, event.atMs));
}

/** Returns a resource's physical ID at the time of its failure, which may have changed since. */
export function findFailedPhysicalId(
  record: EventRecord,
  stackId: StackId,
  logicalId: string,
): string | undefined {
  const failed = listRecordedEvents(record, stackId).find(
    (event) =>
      event.type === 'stack-resource' && event.logicalId === logicalId && event.cause !== undefined,
  );
  return failed?.type === 'stack-resource' ? failed.physicalId : undefined;
}

export function wasCreatedInOperation(
  { entries }: EventRecord,
  resourceType: string,
  physicalId: string,
): boolean {
  return entries.some(
    (event) =>
      event.type === 'stack-resource' &&
      event.status === 'CREATE_COMPLETE' &&
      event.resourceType === resourceType &&
      event.physicalId === physicalId,
  );
}

/** Returns a service's events, oldest first, with the first and last three of each fold. */
export function listServiceEvents(record: EventRecord, service: ServiceArn): FoldedServiceEvent[] {
  const ordered: { event: ServiceEvent; count: number; position: number; order: number }[] = [];
  let isFolded = false;
  for (const position of listServicePositions(record, service)) {
    const event = record.entries[position];
    if (event?.type === 'ecs-service') ordered.push({ event, count: 1, position, order: 0 });
    isFolded ||= event?.type === 'repeated';
  }
  for (const fold of isFolded ? Object.values(record.folds) : []) {
    fold.newest.forEach(({ event, after, order }, index) => {
      if (event.type !== 'ecs-service' || event.service !== service) return;
      const hidden = fold.count - KEPT_AT_EACH_END - fold.newest.length;
      ordered.push({ event, count: index === 0 ? hidden + 1 : 1, position: after - 0.5, order });
    });
  }
  ordered.sort((a, b) => a.position - b.position || a.order - b.order);
  return ordered.map(({ event, count }) => ({ event, count }));
}

function toFoldKey(event: Foldable): string {
  if (event.type === 'ecs-service') {
    return `${event.service} ${event.deployment ?? ''} ${stripTaskIds(event.message)}`;
  }
  const exit = event.essentialExit;
  return `${event.service ?? ''} ${event.deployment ?? ''} ${event.stopCode} ${exit?.container}:${exit?.exitCode} ${maskNumbers(event.stoppedReason)}`;
}

export function stripTaskIds(message: string): string {
  return message.replace(/\(task [0-9a-f]{32}\)/g, '(task)');
}

export function maskNumbers(reason: string): string {
  return reason.replace(/\d+/g, '#');
}

function isPowerOfTwo(count: number): boolean {
  return (count & (count - 1)) === 0;
}

function createRepeatedEvent(event: Foldable, count: number, atMs: EpochMs): RecordedEvent {
  const of =
    event.type === 'ecs-service'
      ? stripTaskIds(event.message)
      : `task stopped (${event.stopCode}): ${event.stoppedReason}`;
  return { type: 'repeated', atMs, service: event.service, of, count };
}

/** Returns the name of the container whose exit stopped a task. */
export function findEssentialExit(
  { entries, folds }: EventRecord,
  task: TaskId,
): string | undefined {
  const isTaskStop = (event: RecordedEvent): event is TaskStoppedEvent =>
    event.type === 'ecs-task-stopped' && event.task === task;
  const folded = Object.values(folds).flatMap(({ newest }) => newest.map(({ event }) => event));
  return (entries.find(isTaskStop) ?? folded.find(isTaskStop))?.essentialExit?.container;
}

/**
 * Whether a service is down because of a problem on this machine. If the task had started, the
 * service's reason does not quote the task's, so the two are not compared.
 */
export function isLocalProblem({ entries }: EventRecord, service: string, reason: string): boolean {
  return entries.some(
    (event) =>
      event.type === 'only-here' &&
      event.service === service &&
      (event.hasRun || reason.includes(event.reason.replace(/\.$/, ''))),
  );
}

export interface FoldedServiceEvent {
  readonly event: ServiceEvent;
  /** The number of occurrences that this entry represents, including itself. */
  readonly count: number;
}

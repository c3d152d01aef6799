import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  DeploymentId,
  EpochMs,
  OperationId,
  ServiceArn,
  StackId,
  TaskId,
} from '../../../../src/base/common/index.ts';
import {
  append,
  createRecord,
  type EventRecord,
  listServiceEvents,
  type RecordedEvent,
  type ServiceEvent,
  type TaskStoppedEvent,
} from '../../../../src/base/events/index.ts';

const WEB = 'arn:aws:ecs:us-east-1:000000000000:service/default/web' as ServiceArn;
const DEPLOYMENT = 'ecs-svc/1' as DeploymentId;

function started(at: number, more: Partial<ServiceEvent> = {}): ServiceEvent {
  const id = at.toString(16).padStart(32, '0');
  return {
    type: 'ecs-service',
    atMs: at as EpochMs,
    eventId: `e${at}`,
    service: WEB,
    kind: 'started-tasks',
    deployment: DEPLOYMENT,
    message: `(service web) has started 1 tasks: (task ${id}).`,
    ...more,
  };
}

function stopped(at: number, more: Partial<TaskStoppedEvent> = {}): TaskStoppedEvent {
  return {
    type: 'ecs-task-stopped',
    atMs: at as EpochMs,
    service: WEB,
    deployment: DEPLOYMENT,
    task: `t${at}` as TaskId,
    stopCode: 'EssentialContainerExited',
    stoppedReason: 'Essential container in task exited',
    essentialExit: { container: 'app', exitCode: 1 },
    ...more,
  };
}

function buildRecord(events: readonly RecordedEvent[]): EventRecord {
  const record = createRecord();
  for (const event of events) append(record, event);
  return record;
}

function times(count: number, event: (at: number) => RecordedEvent): readonly RecordedEvent[] {
  return Array.from({ length: count }, (_, at) => event(at + 1));
}

/** Formats each entry as its time, plus the count for a repeated event. */
function formatEntries({ entries }: EventRecord): readonly string[] {
  return entries.map((event) =>
    event.type === 'repeated' ? `${event.atMs} ×${event.count}` : `${event.atMs}`,
  );
}

function formatServiceEvents(record: EventRecord): readonly string[] {
  return listServiceEvents(record, WEB).map(({ event, count }) => `${event.atMs} ×${count}`);
}

test('keeps three identical events unfolded', () => {
  const record = buildRecord(times(3, started));
  assert.deepEqual(formatEntries(record), ['1', '2', '3']);
  assert.deepEqual(formatServiceEvents(record), ['1 ×1', '2 ×1', '3 ×1']);
});

test('lists the first and last three identical events and counts them all', () => {
  for (const count of [4, 6, 7, 100]) {
    const record = buildRecord(times(count, started));
    const shown = listServiceEvents(record, WEB);
    assert(shown.length <= 6);
    assert.equal(
      shown.reduce((sum, event) => sum + event.count, 0),
      count,
    );
  }
  const record = buildRecord(times(100, started));
  assert.deepEqual(formatServiceEvents(record), [
    '1 ×1',
    '2 ×1',
    '3 ×1',
    '98 ×95',
    '99 ×1',
    '100 ×1',
  ]);
});

test('records a repetition each time its count doubles', () => {
  const record = buildRecord(times(20, started));
  assert.deepEqual(formatEntries(record), ['1', '2', '3', '4 ×4', '8 ×8', '16 ×16']);
  const line = record.entries.find((event) => event.type === 'repeated');
  assert.equal(line?.of, '(service web) has started 1 tasks: (task).');
});

test('the record of a long crash loop stays small', () => {
  const record = buildRecord(times(100_000, (at) => (at % 2 === 0 ? started(at) : stopped(at))));
  assert(JSON.stringify(record).length < 20_000);
});

test('lists folded and unfolded service events in order', () => {
  const steady = (at: number) => started(at, { kind: 'steady-state', message: 'steady' });
  const record = buildRecord([...times(9, started), steady(10), started(11), steady(12)]);
  assert.deepEqual(formatServiceEvents(record), [
    '1 ×1',
    '2 ×1',
    '3 ×1',
    '8 ×5',
    '9 ×1',
    '10 ×1',
    '11 ×1',
    '12 ×1',
  ]);
});

test('keeps simultaneous events in insertion order', () => {
  const at = (message: string) => started(5, { kind: 'steady-state', message });
  const record = buildRecord(['a', 'b', 'b', 'b', 'c', 'b', 'd'].map(at));
  const shown = listServiceEvents(record, WEB).map(({ event }) => event.message);
  assert.deepEqual(shown, ['a', 'b', 'b', 'b', 'c', 'b', 'd']);
});

const distinctPairs: readonly {
  readonly by: string;
  readonly event: RecordedEvent;
  readonly other: RecordedEvent;
}[] = [
  {
    by: 'their text',
    event: started(1),
    other: started(2, { message: '(service web) has started 2 tasks.' }),
  },
  {
    by: 'their deployment',
    event: started(1),
    other: started(2, { deployment: 'ecs-svc/2' as DeploymentId }),
  },
  {
    by: 'their service',
    event: started(1),
    other: started(2, { service: 'arn:other' as ServiceArn }),
  },
  {
    by: 'the exit code',
    event: stopped(1),
    other: stopped(2, { essentialExit: { container: 'app', exitCode: 137 } }),
  },
  {
    by: 'the container',
    event: stopped(1),
    other: stopped(2, { essentialExit: { container: 'side', exitCode: 1 } }),
  },
  { by: 'the stop code', event: stopped(1), other: stopped(2, { stopCode: 'UserInitiated' }) },
  {
    by: 'the reason',
    event: stopped(1),
    other: stopped(2, { stoppedReason: 'Task stopped by user' }),
  },
];

for (const { by, event, other } of distinctPairs) {
  test(`events that differ in ${by} do not fold`, () => {
    const record = buildRecord([event, event, event, other, other, other]);
    assert.equal(record.entries.length, 6);
  });
}

test('stopped tasks fold although numbers in their reasons differ', () => {
  const pulls = (at: number) => stopped(at, { stoppedReason: `has been retried ${at} time(s)` });
  assert.deepEqual(formatEntries(buildRecord(times(5, pulls))), ['1', '2', '3', '4 ×4']);
});

test('records an assumption only once', () => {
  const assumed = (at: number, text: string): RecordedEvent => ({
    type: 'assumption',
    atMs: at as EpochMs,
    text,
  });
  const record = buildRecord([assumed(1, 'a'), assumed(2, 'a'), assumed(3, 'b')]);
  assert.deepEqual(formatEntries(record), ['1', '3']);
});

test('never folds stack events', () => {
  const stackEvent = (at: number): RecordedEvent => ({
    type: 'stack',
    atMs: at as EpochMs,
    eventId: 'e',
    stackId: 's' as StackId,
    stackName: 'demo',
    operationId: 'o' as OperationId,
    status: 'CREATE_IN_PROGRESS',
  });
  assert.equal(buildRecord(times(9, stackEvent)).entries.length, 9);
});

test('a record can be serialized and continued', () => {
  const events = times(20, started);
  const saved = JSON.parse(JSON.stringify(buildRecord(events.slice(0, 10)))) as EventRecord;
  for (const event of events.slice(10)) append(saved, event);
  assert.deepEqual(saved, buildRecord(events));
});

// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  ContainerTask,
  ContainerTaskEvent,
} from '../../../../src/runtime/containers/index.ts';
import { streamOutput } from '../../../../src/runtime/docker/client/output.ts';
import { withRetry } from '../../../../src/runtime/docker/client/retry.ts';
import { poll } from '../../../support/poll.ts';
import { HANG_LIMIT_MS } from '../../../support/time-limits.ts';
import type { DaemonRequest } from './container-daemon.ts';
import { createContainerState, createDriverHarness, type DriverHarness } from './driver-harness.ts';
import { errorResponse } from './fake-daemon.ts';
import { container, createTask } from './tasks.ts';

const LOCAL_IMAGES = { 'app:1': 'linux/amd64' };

const isStop = ({ path }: DaemonRequest) => path.endsWith('/stop');
const isRemoval = ({ method }: DaemonRequest) => method === 'DELETE';

/** Starts every container of a task and marks it as running. */
async function startAll(harness: DriverHarness, task: ContainerTask): Promise<void> {
  for (const { name } of task.spec.containers) harness.start(task, name);
  await harness.idle();
  for (const one of Object.values(task.containers)) one.status = 'running';
}

function listTypes(events: readonly ContainerTaskEvent[]): readonly string[] {
  return events.map(({ type }) => type);
}

test('6.22: containers stop in reverse dependency order, and independent ones stop in parallel', async (t) => {
  const needs = (...names: readonly string[]) => ({
    dependsOn: names.map((containerName) => ({ containerName, condition: 'START' as const })),
  });
  const containers = [
    container('db', { stopTimeoutSeconds: 7 }),
    container('app', needs('db')),
    container('proxy', needs('db')),
  ];
  const stopping: string[] = [];
  const harness = await createDriverHarness(t, {
    async reply(one) {
      if (!isStop(one)) return undefined;
      const name = one.path.replace(/^.*-(\w+)\/stop$/, '$1');
      stopping.push(`${name} ${one.query.get('t')}`);
      await poll(async () => stopping[1]);
      await sleep(20);
      stopping.push(`${name} stopped`);
      return undefined;
    },
  });
  const task = createTask({ networkMode: 'none', containers });
  await startAll(harness, task);
  harness.end(task);
  await harness.idle();
  assert.deepEqual(stopping.slice(0, 2), ['app 30', 'proxy 30']);
  assert.deepEqual(new Set(stopping.slice(2, 4)), new Set(['app stopped', 'proxy stopped']));
  assert.deepEqual(stopping.slice(4), ['db 7', 'db stopped']);
  assert.equal(harness.events.at(-1)?.type, 'task-gone');
});

for (const [hasFailedEarly, expected] of [
  [true, ['listening']],
  [false, ['listening', 'shutting down']],
] as const) {
  test(`the output of a ${hasFailedEarly ? 'failing task ends before' : 'healthy task includes'} its shutdown`, async (t) => {
    const harness = await createDriverHarness(t, {
      localImages: LOCAL_IMAGES,
      reply(request, { containers }) {
        for (const one of containers.values())
          if (isStop(request)) one.output = [...one.output, 'shutting down'];
        return undefined;
      },
    });
    const task = createTask({ networkMode: 'none' });
    await startAll(harness, task);
    for (const one of harness.daemon.containers.values()) one.output = ['listening'];
    harness.end(Object.assign(task, hasFailedEarly && { hasFailedEarly }));
    await harness.idle();
    const gone = harness.events.find((event) => event.type === 'task-gone');
    assert.deepEqual(gone?.stopped['app']?.logTail, expected);
  });
}

test('a stop or removal is retried after a transient daemon error', async (t) => {
  const failures = { stop: 2, remove: 1 };
  const busy = errorResponse(500, 'failed to remove root filesystem: device or resource busy');
  const harness = await createDriverHarness(t, {
    reply(one) {
      const kind = isStop(one) ? 'stop' : isRemoval(one) ? 'remove' : undefined;
      if (kind === undefined || failures[kind] === 0) return undefined;
      failures[kind] -= 1;
      return busy;
    },
  });
  const task = createTask({ networkMode: 'none' });
  await startAll(harness, task);
  harness.end(task);
  await harness.idle();
  assert.deepEqual([failures, harness.lost, harness.defects], [{ stop: 0, remove: 0 }, [], []]);
  assert.equal(harness.events.at(-1)?.type, 'task-gone');
  assert.equal(harness.daemon.containers.size, 0);
});

test("a persistent stop error reports the daemon as lost, after the task's other containers stop", async (t) => {
  const why = 'tried to kill container, but did not receive an exit event';
  const harness = await createDriverHarness(t, {
    async reply(one) {
      if (!isStop(one)) return undefined;
      if (one.path.endsWith('-app/stop')) return errorResponse(500, why);
      await sleep(3_500); // longer than the retries for `app`
      return undefined;
    },
  });
  const task = createTask({
    networkMode: 'none',
    containers: [container('app'), container('log')],
  });
  await startAll(harness, task);
  harness.end(task);
  await harness.until(() => harness.lost.length > 0);
  assert.deepEqual([harness.lost, harness.defects], [[why], []]);
  const log = [...harness.daemon.containers.values()].find(({ name }) => name.endsWith('-log'));
  assert.equal(log?.isRunning, false, 'the other container has stopped');
  assert.equal(harness.events.at(-1)?.type, 'container-started');
});

test('a failed container inspection reports the daemon as lost, not as a defect', async (t) => {
  const harness = await createDriverHarness(t, {
    reply: ({ path }) =>
      path.endsWith('-app/json') ? errorResponse(500, 'no such layer') : undefined,
  });
  const task = createTask({ networkMode: 'none' });
  await startAll(harness, task);
  harness.daemon.exit('-app', 1);
  await harness.until(() => harness.lost.length > 0);
  assert.deepEqual([harness.lost, harness.defects], [['no such layer'], []]);
});

test('closing the driver cancels a retry delay', async (t) => {
  const reply = (one: DaemonRequest) => (isRemoval(one) ? errorResponse(500, 'busy') : undefined);
  const harness = await createDriverHarness(t, { reply });
  const countRemovals = () => harness.daemon.requests.filter(isRemoval).length;
  harness.end(createTask({ networkMode: 'none' }));
  await harness.until(() => countRemovals() > 0);
  const removals = countRemovals();
  harness.driver.close();
  await harness.idle();
  assert.equal(countRemovals(), removals, 'the removal is not retried');
  assert.deepEqual([harness.lost, harness.defects, harness.events], [[], [], []]);
});

test('a retry delay ends when its signal aborts', { timeout: HANG_LIMIT_MS }, async () => {
  const closing = new AbortController();
  const fail = () => {
    setImmediate(() => closing.abort());
    return Promise.reject(new Error('busy'));
  };
  const policy = { delaysMs: [2 * HANG_LIMIT_MS], isRetryable: () => true };
  await assert.rejects(withRetry(fail, closing.signal, policy), { name: 'AbortError' });
});

test('an exit while the event stream is disconnected is reported for starting and running containers', async (t) => {
  const harness = await createDriverHarness(t, {
    reply({ path }, daemon) {
      // The driver subscribes to events again after this ping.
      if (path === '/_ping') for (const name of ['-app', '-log']) daemon.exit(name, 3);
      return undefined;
    },
  });
  const task = createTask({
    networkMode: 'none',
    containers: [container('app'), container('log')],
  });
  harness.start(task, 'app');
  harness.start(task, 'log');
  await harness.until(() => harness.events.length === 2);
  task.containers['log'] = createContainerState('running'); // `app` is still `starting`
  harness.daemon.closeEventStreams();
  await harness.until(() => harness.events.length === 4);
  const ends = harness.events.slice(2).map((event) => 'container' in event && event.container);
  assert.deepEqual(listTypes(harness.events.slice(2)), ['container-ended', 'container-ended']);
  assert.deepEqual(new Set(ends), new Set(['app', 'log']));
});

for (const [left, then] of [
  ['app', 'start-failed'],
  ['', 'container-ended'],
] as const) {
  test(`reports ${then} if ${left === '' ? 'every container' : 'only the pause container'} is removed while the event stream is disconnected`, async (t) => {
    const harness = await createDriverHarness(t, { localImages: LOCAL_IMAGES });
    const task = createTask({});
    task.phase = 'up';
    harness.prepare(task);
    await harness.idle();
    await startAll(harness, task);
    for (const name of harness.daemon.containers.keys()) {
      if (left === '' || name.endsWith('.pause')) harness.daemon.containers.delete(name);
    }
    harness.events.length = 0;
    harness.daemon.closeEventStreams();
    await harness.until(() => harness.events.length > 0);
    await harness.idle();
    assert.deepEqual(listTypes(harness.events), [then]);
  });
}

test('a container that failed to start reports no exit when the event stream reconnects', async (t) => {
  const harness = await createDriverHarness(t, {
    reply: ({ path }) => (path.endsWith('/start') ? errorResponse(500, 'no') : undefined),
  });
  harness.start(createTask({ networkMode: 'none' }), 'app');
  await harness.idle();
  const before = harness.daemon.requests.length;
  harness.daemon.closeEventStreams();
  await harness.until(() =>
    harness.daemon.requests.slice(before).some(({ path }) => path === '/events'),
  );
  await harness.idle();
  assert.deepEqual(listTypes(harness.events), ['start-failed']);
});

test('closing the driver cancels a pull and creates no container', async (t) => {
  const reply = ({ path }: DaemonRequest) => (path === '/images/create' ? 'silent' : undefined);
  const harness = await createDriverHarness(t, { reply });
  harness.prepare(createTask({}));
  await harness.until(() => harness.daemon.requests.some(({ path }) => path === '/images/create'));
  harness.driver.close();
  await harness.idle();
  await harness.until(() => harness.daemon.countOpenRequests() === 0);
  assert.deepEqual([harness.events, harness.journal, harness.pulls], [[], [], ['app:1 begun']]);
  assert.deepEqual([harness.lost, harness.defects, harness.daemon.containers.size], [[], [], 0]);
});

test('a container that is being created when the driver closes is not started', async (t) => {
  const harness = await createDriverHarness(t, {
    async reply({ path }) {
      if (path === '/containers/create') await sleep(50);
      return undefined;
    },
  });
  harness.start(createTask({ networkMode: 'none' }), 'app');
  await harness.until(() => harness.daemon.listChanges().includes('POST create'));
  harness.driver.close();
  await harness.idle();
  assert.deepEqual(
    harness.journal.map(({ type }) => type),
    ['create'],
    'the next command removes it',
  );
  assert.deepEqual(harness.daemon.listChanges(), ['POST create']);
  assert.deepEqual([harness.events, harness.lost, harness.defects], [[], [], []]);
});

test('a container that is starting when the driver closes emits no event', async (t) => {
  const harness = await createDriverHarness(t, {
    async reply({ path }) {
      if (path.endsWith('/start')) await sleep(50);
      return undefined;
    },
  });
  harness.start(createTask({ networkMode: 'none' }), 'app');
  await harness.until(() => harness.daemon.listChanges().includes('POST app/start'));
  harness.driver.close();
  await harness.idle();
  assert.deepEqual(harness.events, []);
});

test('closing the driver cancels a pending event subscription', async (t) => {
  let requestCount = 0;
  const harness = await createDriverHarness(t, {
    async reply({ path }) {
      if (path !== '/events') return undefined;
      requestCount += 1;
      if (requestCount === 2) await sleep(50);
      return undefined;
    },
  });
  harness.daemon.closeEventStreams();
  await harness.until(() => requestCount === 2);
  harness.driver.close();
  await sleep(80);
  await harness.until(() => harness.daemon.countOpenRequests() === 0);
});

test('a closed driver neither prepares nor starts a task', async (t) => {
  const harness = await createDriverHarness(t, { localImages: LOCAL_IMAGES });
  harness.driver.close();
  harness.prepare(createTask({}));
  harness.start(createTask({ networkMode: 'none' }), 'app');
  await harness.idle();
  assert.deepEqual([harness.daemon.requests, harness.journal, harness.events], [[], [], []]);
});

test('output is not streamed during or after closing', async (t) => {
  const closing = new AbortController();
  const { daemon } = await createDriverHarness(t, {
    reply({ path }) {
      if (path.endsWith('/logs')) closing.abort();
      return undefined;
    },
  });
  const onLine = () => assert.fail('no line is expected');
  const options = { fromStart: true, closing: closing.signal, onLine };
  daemon.containers.set('app', {
    id: '1',
    name: 'app',
    isRunning: true,
    exitCode: 0,
    output: ['hello'],
    body: { Image: 'app:1', Labels: {}, HostConfig: {} },
  });
  await streamOutput(daemon.connection, 'app', options);
  await sleep(20);
  const requestCount = daemon.requests.length;
  await streamOutput(daemon.connection, 'app', options);
  assert.equal(daemon.requests.length, requestCount, 'no request is sent');
});

test('a journal write error is reported as a defect, not as a lost daemon', async (t) => {
  const message = "ENOENT: no such file or directory, open '/nowhere/journal'";
  const error = Object.assign(new Error(message), { code: 'ENOENT', syscall: 'open' });
  const journal = () => {
    throw error;
  };
  const harness = await createDriverHarness(t, {}, { journal });
  harness.start(createTask({ networkMode: 'none' }), 'app');
  await harness.idle();
  assert.deepEqual([harness.lost, harness.defects], [[], [error]]);
});

test('6.87: an out-of-memory kill is detected even if Docker sets OOMKilled shortly after the exit', async (t) => {
  let inspections = 0;
  const killed = (OOMKilled: boolean) => ({
    Id: 'app',
    Image: 'app:1',
    Config: { Labels: {} },
    Mounts: [],
    NetworkSettings: { Ports: {} },
    State: { Running: false, ExitCode: 137, OOMKilled },
  });
  const harness = await createDriverHarness(t, {
    reply({ path }, daemon) {
      if (path === '/_ping') daemon.exit('-app', 137);
      if (!/-app\/json$/.test(path) || daemon.containers.values().next().value?.isRunning) return;
      inspections += 1;
      return { status: 200, body: JSON.stringify(killed(inspections > 3)) };
    },
  });
  const containers = [container('app', { memoryMebibytes: 16 })];
  const task = createTask({ networkMode: 'none', containers });
  await startAll(harness, task);
  harness.events.length = 0;
  harness.daemon.closeEventStreams();
  await harness.until(() => harness.events.length > 0);
  const [end] = harness.events;
  assert.deepEqual(end?.type === 'container-ended' && [end.exitCode, end.outOfMemory], [137, true]);
});

test('a liveness check detects an exit for which the daemon sent no event', async (t) => {
  const harness = await createDriverHarness(t, {});
  const task = createTask({ networkMode: 'none' });
  await startAll(harness, task);
  harness.checkLiveness(task);
  await harness.idle();
  assert.deepEqual(listTypes(harness.events), ['container-started', 'liveness-checked']);
  const [app] = harness.daemon.containers.values();
  Object.assign(app ?? {}, { isRunning: false, exitCode: 3 }); // without an event
  harness.checkLiveness(task);
  await harness.idle();
  assert.deepEqual(listTypes(harness.events).slice(2), ['container-ended', 'liveness-checked']);
});

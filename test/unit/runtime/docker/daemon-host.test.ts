// All tasks share the daemon's host, which can be a virtual machine.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import type { WorkloadSpec } from '../../../../src/aws/task-runtime/index.ts';
import type { TaskId } from '../../../../src/base/common/index.ts';
import { addHostNetworkTunnels } from '../../../../src/runtime/backing/load-balancers/host-network.ts';
import {
  BackingError,
  type CheckRequest,
  findLocalCause,
} from '../../../../src/runtime/containers/index.ts';
import { checkDockerAvailability } from '../../../../src/runtime/docker/index.ts';
import { findLocalStartProblem } from '../../../../src/runtime/docker/local-problems.ts';
import { createDriverHarness } from './driver-harness.ts';
import { errorResponse } from './fake-daemon.ts';
import { container, createTask } from './tasks.ts';

const localImages = { 'app:1': 'linux/amd64' };

function createPortTask(digit: string, spec: Partial<WorkloadSpec> = {}, port = 80) {
  const portMappings = [{ containerPort: port, hostPort: port, protocol: 'tcp' as const }];
  const containers = [container('app', { portMappings })];
  const task = digit.repeat(32) as TaskId;
  return createTask({ task, networkMode: 'host', sharesHostPorts: true, containers, ...spec });
}

for (const networkMode of ['host', 'bridge'] as const) {
  test(`a ${networkMode} task waits until a stopping task has released its port`, async (t) => {
    const harness = await createDriverHarness(t, { localImages });
    const create = (digit: string, port = 80) => createPortTask(digit, { networkMode }, port);
    const [old, canceled] = [create('1'), create('2')];
    harness.start(old, 'app');
    await harness.idle();
    harness.events.length = 0;
    old.phase = 'ending';
    for (const task of [canceled, create('3'), create('4', 81)]) harness.prepare(task);
    await harness.until(() => harness.events.length > 0);
    harness.end(canceled);
    await harness.until(() => harness.events.length > 1);
    harness.end(old);
    await harness.idle();
    assert.deepEqual(
      harness.events
        .map(({ task, type }) => `${task[0]} ${type}`)
        .filter((one) => !one.endsWith('ended')),
      ['4 prepared', '2 task-gone', '1 task-gone', '3 prepared'],
    );
  });
}

test('a host port is taken only for a task on the same container instance', async (t) => {
  for (const [spec, isTaken] of [
    [{}, true],
    [{ host: 'other' }, false],
  ] as const) {
    const harness = await createDriverHarness(t, { localImages });
    harness.prepare(createPortTask('1'));
    harness.prepare(createPortTask('2', spec));
    await harness.idle();
    assert.equal(
      harness.events.some((one) => one.type === 'start-failed' && one.portTaken),
      isTaken,
    );
  }
});

test('a port in the host network is a local problem if the instances are unknown', async (t) => {
  const harness = await createDriverHarness(t, { localImages });
  harness.prepare(createPortTask('1'));
  harness.prepare(createPortTask('2', { hostCount: 2 }));
  await harness.idle();
  assert.match(JSON.stringify(harness.events), /only one host/);
});

test('a port that a task of another container instance has published is a local problem', async (t) => {
  const taken = errorResponse(500, 'Bind for 127.0.0.1:80 failed: port is already allocated');
  for (const [spec, isLocal] of [
    [{}, false],
    [{ host: 'other' }, true],
    [{ hostCount: 2 }, true],
    [{ hostCount: 2, labels: { deployment: 'next' } }, true],
    [{ host: 'other', labels: { deployment: 'next' } }, false],
  ] as const) {
    const harness = await createDriverHarness(t, {
      localImages,
      reply: ({ path }) => (path.endsWith('2-app/start') ? taken : undefined),
    });
    harness.start(createPortTask('1', { networkMode: 'bridge' }), 'app');
    harness.start(createPortTask('2', { networkMode: 'bridge', ...spec }), 'app');
    await harness.idle();
    assert.equal(JSON.stringify(harness.events).includes('only one host'), isLocal);
  }
});

test('an address in use is a local problem only in host network mode', () => {
  const exit = { exitCode: 1, outOfMemory: false, logTail: ['bind: Address already in use'] };
  assert.match(findLocalCause('app', exit, createPortTask('1'))?.text ?? '', /share one host/);
  assert.equal(
    findLocalCause('app', exit, createPortTask('1', { networkMode: 'bridge' })),
    undefined,
  );
});

test('a port that Docker Desktop cannot publish is a local problem', () => {
  const message = 'Ports are not available: exposing port TCP 127.0.0.1:80: is vmnetd running?';
  assert.match(findLocalStartProblem({ status: 500, message })?.text ?? '', /cannot be published/);
});

test("a kill is a local problem if the memory limit is above the daemon's memory", async (t) => {
  const info = { status: 200, body: JSON.stringify({ NCPU: 2, MemTotal: 2 ** 31 }) };
  for (const [memoryMebibytes, code, isLocal] of [
    [4096, 137, true],
    [4096, 1, false],
    [512, 137, false],
  ] as const) {
    const harness = await createDriverHarness(t, {
      localImages,
      reply: ({ path }) => (path === '/info' ? info : undefined),
    });
    harness.start(createPortTask('1', { memoryMebibytes }), 'app');
    await harness.idle();
    harness.daemon.exit('-app', code);
    await harness.until(() => harness.events.some(({ type }) => type === 'container-ended'));
    assert.equal(JSON.stringify(harness.events).includes('has only 2048 MiB'), isLocal);
  }
});

test('a kill is a local problem if other containers hold the memory', async (t) => {
  const stats = { memory_stats: { stats: { active_anon: 1800 * 2 ** 20 } } };
  const harness = await createDriverHarness(t, {
    localImages,
    reply({ path }) {
      const body = path === '/info' ? { NCPU: 2, MemTotal: 2 ** 31 } : stats;
      return /^\/info$|\/stats$/.test(path)
        ? { status: 200, body: JSON.stringify(body) }
        : undefined;
    },
  });
  for (const id of ['1', '2']) {
    harness.start(createPortTask(id, { memoryMebibytes: 512 }), 'app');
    await harness.idle();
  }
  harness.daemon.exit('-app', 137);
  await harness.until(() => harness.events.some(({ type }) => type === 'container-ended'));
  assert.match(JSON.stringify(harness.events), /has only 248 MiB/);
});

test('a full disk is a local problem, and full shared memory is not', async (t) => {
  for (const [path, isLocal] of [
    ['/tmp/cache', true],
    ['/dev/shm/cache', false],
  ] as const) {
    const harness = await createDriverHarness(t, { localImages });
    harness.start(createPortTask('1', {}), 'app');
    await harness.idle();
    harness.daemon.exit('-app', 1, `OSError: [Errno 28] No space left on device: '${path}'`);
    await harness.until(() => harness.events.some(({ type }) => type === 'container-ended'));
    assert.equal(JSON.stringify(harness.events).includes('onlyHere'), isLocal);
  }
});

test('a daemon for Windows containers is not usable', async (t) => {
  const server = createServer((_, response) => response.setHeader('Ostype', 'windows').end('OK'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const env = { DOCKER_HOST: `tcp://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const found = await checkDockerAvailability(env, [], true);
  assert.match(found.usable ? '' : found.hint, /Linux containers/);
});

test('a check is a local problem if its tunnel does not start or has exited', async () => {
  const starts = {
    'no image': () => Promise.reject(new BackingError('no image')),
    'its container has exited': async () => ({ ports: {}, isRunning: async () => false }),
  };
  for (const [reason, ensureContainer] of Object.entries(starts)) {
    const context = { host: { ensureContainer, findGateway: async () => undefined } } as never;
    const service = addHostNetworkTunnels(context, {
      sendCheck: async () => ({ answer: { type: 'refuses' } }),
    });
    const request = { task: createPortTask('1'), check: { port: 80 } } as CheckRequest;
    assert.equal((await service.sendCheck?.(request))?.unavailable?.reason, reason);
  }
});

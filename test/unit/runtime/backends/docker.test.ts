import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type EnvironmentKey,
  SIMULATION_START_MS,
  UserError,
} from '../../../../src/base/common/index.ts';
import { doctor } from '../../../../src/features/index.ts';
import { dockerBackend } from '../../../../src/runtime/backends/docker/backend.ts';
import { refreshContainers } from '../../../../src/runtime/backends/docker/refresh.ts';
import { createContainerRuntimeState } from '../../../../src/runtime/containers/index.ts';
import { createInbox } from '../../../../src/runtime/loop/inbox.ts';
import { createContainerWorld, type World } from '../../../../src/runtime/world/index.ts';
import { setEnvironment } from '../../../support/environment.ts';
import {
  type ContainerDaemon,
  type DaemonOptions,
  startContainerDaemon,
} from '../docker/container-daemon.ts';
import { createContainerState } from '../docker/driver-harness.ts';
import { createTempFiles, errorResponse } from '../docker/fake-daemon.ts';
import { createTask, TASK } from '../docker/tasks.ts';

const ENVIRONMENT = '000000000000/us-east-1' as EnvironmentKey;

/** Starts a fake daemon and selects it with DOCKER_HOST until the test ends. */
async function useFakeDaemon(t: TestContext, options: DaemonOptions): Promise<ContainerDaemon> {
  const daemon = await startContainerDaemon(t, options);
  setEnvironment(t, { DOCKER_HOST: `unix://${daemon.socketPath}` });
  return daemon;
}

/** A world with one task that is recorded as running. */
function worldWithTask(): World {
  const world = createContainerWorld('docker', 'a1b2c3d4e5f6', SIMULATION_START_MS);
  const state = createContainerRuntimeState();
  const containers = { app: createContainerState('running') };
  state.tasks[TASK] = { ...createTask({}), phase: 'up', containers };
  world.docker[ENVIRONMENT] = state;
  return world;
}

function open(t: TestContext, save: () => void) {
  const journal = { append: () => undefined, entries: () => [], clear: () => undefined };
  return dockerBackend.open({
    world: worldWithTask(),
    worlds: [],
    stateDir: createTempFiles(t),
    journal,
    inbox: createInbox(),
    known: { hidden: {}, secrets: {} },
    progress: {},
    save,
  });
}

/** Asserts that no open request could keep the command from exiting. */
async function assertNoOpenRequests({ countOpenRequests }: ContainerDaemon): Promise<void> {
  for (let waits = 0; countOpenRequests() > 0 && waits < 6_000; waits += 1) await sleep(10);
  assert.equal(countOpenRequests(), 0, 'the stream of events is closed');
}

const faults: readonly { when: string; path: string; reply: 'ends' | 'fails' }[] = [
  {
    when: 'the connection closes while listing containers',
    path: '/containers/json',
    reply: 'ends',
  },
  { when: 'listing containers fails', path: '/containers/json', reply: 'fails' },
  { when: 'the connection closes while inspecting a container', path: '-app/json', reply: 'ends' },
  { when: 'inspecting a container fails', path: '-app/json', reply: 'fails' },
  { when: 'the connection closes while subscribing to events', path: '/events', reply: 'ends' },
];

for (const { when, path, reply } of faults) {
  test(`adopting tasks fails with EngineUnavailable and leaves no open request when ${when}`, async (t) => {
    const daemon = await useFakeDaemon(t, {
      reply: (one) =>
        one.path.endsWith(path)
          ? reply === 'ends'
            ? 'ends'
            : errorResponse(500, 'no layer')
          : undefined,
    });
    const opening = open(t, () => assert.fail('nothing is saved'));
    await assert.rejects(opening, (error) => {
      assert(error instanceof UserError);
      assert.equal(error.code, 'EngineUnavailable');
      if (reply === 'fails') assert.match(error.message, /is not responding: no layer$/);
      return true;
    });
    await assertNoOpenRequests(daemon);
  });
}

test('a missing state directory during task adoption is not reported as a daemon error', async (t) => {
  const daemon = await useFakeDaemon(t, {});
  const error = Object.assign(new Error("ENOENT: no such file or directory, open '/s'"), {
    code: 'ENOENT',
  });
  const opening = open(t, () => {
    throw error;
  });
  await assert.rejects(opening, error);
  await assertNoOpenRequests(daemon);
});

test('a daemon error while refreshing tasks keeps their saved status and adds a note', async (t) => {
  await useFakeDaemon(t, {
    reply: ({ path }) => (path.endsWith('-app/json') ? errorResponse(500, 'no layer') : undefined),
  });
  const world = worldWithTask();
  const notes: string[] = [];
  const note = (text: string) => notes.push(text);
  await refreshContainers(world, {
    stateDir: createTempFiles(t),
    withLogs: false,
    nowMs: world.nowMs,
    note,
  });
  assert.match(notes.join(), /no layer\. Showing the last saved task status$/);
  assert.equal(world.docker[ENVIRONMENT]?.tasks[TASK]?.containers['app']?.status, 'running');
});

test('doctor fails with EngineUnavailable if the daemon cannot list containers', async (t) => {
  await useFakeDaemon(t, {
    reply: ({ path }) => (path === '/containers/json' ? errorResponse(500, 'no layer') : undefined),
  });
  await assert.rejects(doctor({ stateDir: createTempFiles(t) }), { code: 'EngineUnavailable' });
});

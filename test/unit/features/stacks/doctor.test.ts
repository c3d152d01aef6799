import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { SIMULATION_START_MS, type TaskId } from '../../../../src/base/common/index.ts';
import { openFileStore } from '../../../../src/base/store/index.ts';
import type { DoctorRequest } from '../../../../src/deploy/requests/index.ts';
import { ensureEnvironment } from '../../../../src/deploy/workspace/environments.ts';
import { doctor } from '../../../../src/features/index.ts';
import { LABEL } from '../../../../src/runtime/containers/labels.ts';
import { createContainerWorld, type World } from '../../../../src/runtime/world/index.ts';
import { withEnvironment } from '../../../support/environment.ts';
import { ENV_KEY } from '../../../support/world.ts';
import {
  createTempFiles,
  INFO_RESPONSES,
  startFakeDaemon,
} from '../../runtime/docker/fake-daemon.ts';

const TASK = '0123456789abcdef0123456789abcdef' as TaskId;

/** The daemon's list entry for a task container of the state directory. */
function container(stateDir: string): object {
  const labels = {
    [LABEL.home]: 'home',
    [LABEL.folder]: resolve(stateDir),
    [LABEL.host]: hostname(),
    [LABEL.task]: TASK,
  };
  return { Id: 'c1', Names: ['/c1'], Labels: labels, State: 'running' };
}

/** A Docker world that tracks the task. */
function createWorldWithTask(): World {
  const world = createContainerWorld('docker', 'home', SIMULATION_START_MS);
  ensureEnvironment(world, ENV_KEY);
  const state = world.docker[ENV_KEY];
  if (state !== undefined) state.tasks[TASK] = { order: { task: TASK } } as never;
  return world;
}

/** Runs doctor against a daemon with one container. Calls `onListed` for each listing. */
async function checkLeftovers(
  t: TestContext,
  request: DoctorRequest & { readonly stateDir: string },
  onListed: () => void = () => undefined,
) {
  const listed = { status: 200, body: JSON.stringify([container(request.stateDir)]) };
  const { env, requests } = await startFakeDaemon(t, {
    others: {
      ...INFO_RESPONSES,
      '/containers/json': () => {
        onListed();
        return listed;
      },
      '/containers/c1': { status: 204, body: '' },
      '/volumes': { status: 200, body: '{"Volumes":null}' },
      '/networks': { status: 200, body: '[]' },
    },
  });
  const items = await withEnvironment(env, () => doctor(request));
  const removed = requests.filter((path) => path.startsWith('/containers/c1')).length;
  return { item: items.find(({ check }) => check === 'leftovers'), removed };
}

test('doctor finds an orphaned container, and --clean removes it', async (t) => {
  const stateDir = createTempFiles(t);
  const found = await checkLeftovers(t, { stateDir });
  assert.deepEqual([found.item?.ok, found.removed], [false, 0]);
  const cleaned = await checkLeftovers(t, { stateDir, clean: true });
  assert.deepEqual([cleaned.item?.ok, cleaned.removed], [true, 1]);
});

test('doctor --clean keeps the container of a first deploy that starts during the check', async (t) => {
  const stateDir = `${createTempFiles(t)}/state`;
  const saved: Promise<void>[] = [];
  const { item, removed } = await checkLeftovers(t, { stateDir, clean: true }, () => {
    // The state directory appears after doctor reads it and before the daemon responds.
    if (saved.length === 0) saved.push(save(stateDir, createWorldWithTask()));
  });
  await Promise.all(saved);
  assert.deepEqual([item?.ok, removed], [true, 0]);
});

test('doctor --clean names the lock holder and fails at the lock timeout', async (t) => {
  const stateDir = createTempFiles(t);
  const unlock = await openFileStore<World>(stateDir).lock({
    command: 'deploy web.yml',
    timeoutMs: 0,
  });
  t.after(unlock);
  const notes: string[] = [];
  const request = {
    stateDir,
    clean: true,
    lockTimeoutMs: 60,
    note: (text: string) => notes.push(text),
  };
  await assert.rejects(checkLeftovers(t, request), { code: 'StateLocked' });
  assert.match(notes[0] ?? '', /^Waiting for "deploy web\.yml" \(process \d+\) to finish$/);
  assert.equal((await checkLeftovers(t, { stateDir })).item?.ok, false, 'checking needs no lock');
});

/** Saves a world as a command does. The directory is empty, so the lock is available at once. */
async function save(stateDir: string, world: World): Promise<void> {
  const store = openFileStore<World>(stateDir);
  const unlock = await store.lock({ command: 'deploy web.yml', timeoutMs: 0 });
  store.commit('docker', world, {});
  unlock();
}

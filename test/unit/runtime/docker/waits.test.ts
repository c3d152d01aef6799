import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { reportWait, SILENT_WAIT_MS } from '../../../../src/base/common/index.ts';
import { createBackingHost } from '../../../../src/runtime/docker/backing/host.ts';
import { countRunnableThreads } from '../../../../src/runtime/docker/client/stats.ts';
import { type DaemonOptions, startContainerDaemon } from './container-daemon.ts';

const { signal } = new AbortController();
const NAME = 'overcast-a1b2c3d4-server';

/** Starts a server that saves its data. `onSignal` gets the number of each signal. */
async function startSaver(t: TestContext, onSignal: (count: number, container) => void) {
  let signals = 0;
  const reply: DaemonOptions['reply'] = ({ path }, { containers }) => {
    if (!path.endsWith('/kill')) return undefined;
    signals += 1;
    onSignal(signals, containers.get(NAME));
    return { status: 204, body: '' };
  };
  const fake = await startContainerDaemon(t, { localImages: { 'server:1': 'linux/amd64' }, reply });
  const home = { id: 'a1b2c3d4e5f6', folder: '/state' };
  const host = createBackingHost({ daemon: fake.connection, home, onPull: () => {} }, signal);
  await host.ensureContainer({
    key: 'server',
    image: 'server:1',
    revision: '1',
    saveSeconds: 300,
    usesHostNetwork: true,
  });
  return async () => host.volumes?.save('server');
}

test('a server that misses the signal to save gets another', async (t) => {
  const save = await startSaver(t, (count, container) => {
    container.isRunning = count < 2;
  });
  assert.equal(await save(), true);
});

test('a failed save is reported at once, and does not fail the next', async (t) => {
  const save = await startSaver(t, (count, container) => {
    if (count === 1) container.output.push('2027-01-01T00:00:00Z The data was not saved: no space');
    container.isRunning = count < 3;
  });
  await assert.rejects(save(), /no space$/);
  assert.equal(await save(), true);
});

test('the ps that Podman runs in an idle container is no thread that waits for a CPU', async (t) => {
  const Processes = [['1', 'Ss', 'httpd'], ['7 R ps'], ['8', 'Rl', 'node'], ['9', 'S', 'Rscript']];
  const body = JSON.stringify({ Titles: ['PID', 'STAT', 'COMMAND'], Processes });
  const reply = ({ path }) => (path.endsWith('/top') ? { status: 200, body } : undefined);
  const { connection } = await startContainerDaemon(t, { isPodman: true, reply });
  assert.equal(await countRunnableThreads(connection, 'app', signal), 1);
});

test('a slow step says what it waits for, unless a later wait does', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const notes: string[] = [];
  const progress = { note: (text: string) => notes.push(text) };
  const begin = (subject: string) => {
    const controller = new AbortController();
    const waited = reportWait(progress, subject, once(controller.signal, 'abort'));
    return () => {
      controller.abort();
      return waited;
    };
  };
  const [endOuter, endInner] = [begin('the cleanup'), begin('the save')];
  t.mock.timers.tick(SILENT_WAIT_MS);
  await endInner();
  t.mock.timers.tick(SILENT_WAIT_MS);
  await endOuter();
  t.mock.timers.tick(10 * SILENT_WAIT_MS);
  assert.deepEqual(notes, ['Waiting for the save', 'Waiting for the cleanup']);
});

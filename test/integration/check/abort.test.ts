import assert from 'node:assert/strict';
import { getEventListeners, once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { check, type Outcome } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { HANG_LIMIT_MS } from '../../support/time-limits.ts';
import { PROJECT, WEB, writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

const BROKEN = {
  'infra/web.yml': WEB.replace("Memory: '512'", "Memory: '513'"),
  'infra/other.yml': WEB,
};

function assertAborted({ result, interrupted }: Outcome): void {
  assert.deepEqual([interrupted, result.interrupted, result.verdict], [true, true, 'undetermined']);
}

const countProcessListeners = () =>
  ['SIGINT', 'SIGTERM', 'SIGHUP'].map((name) => process.listenerCount(name));

test('a signal that has already aborted ends the call before it reads anything', async () => {
  assertAborted(await check({ directory: 'missing', signal: AbortSignal.abort() }));
});

test('a signal that never aborts changes nothing, and keeps no listener', async (t) => {
  const cwd = writeFiles(createTempDir(t), { ...PROJECT, ...BROKEN });
  const { signal } = new AbortController();
  const [first, second] = await Promise.all([check({ cwd, signal }), check({ cwd })]);
  assert(first.result.diagnosis.some(({ fix }) => fix));
  assert.deepEqual({ ...first.result, wallSeconds: 0 }, { ...second.result, wallSeconds: 0 });
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
});

for (const base of [undefined, 'HEAD']) {
  test(`an abort at any point of a run with fixes and ${base ?? 'no'} base interrupts it`, async (t) => {
    const cwd = createRepository(t, PROJECT, BROKEN);
    const runUntilLook = async (limit: number) => {
      let looks = 0;
      const signal = Object.defineProperty(new AbortController().signal, 'aborted', {
        get: () => ++looks > limit,
      });
      const outcome = await check({ cwd, signal, ...(base && { base }) });
      assert.deepEqual(getEventListeners(signal, 'abort'), []);
      return { outcome, looks };
    };
    const { looks: total } = await runUntilLook(Number.POSITIVE_INFINITY);
    for (let limit = total - 1; limit > 0; limit = Math.floor(limit * 0.7)) {
      const { outcome, looks } = await runUntilLook(limit);
      assertAborted(outcome);
      assert(looks - limit < 5, `${looks - limit} steps followed the abort at step ${limit}`);
    }
  });
}

test('an abort from the event loop ends the discovery, and leaves a concurrent call alone', async (t) => {
  const templates = Array.from({ length: 200 }, (_, index) => [`web-${index}.yml`, WEB]);
  const cwd = writeFiles(createTempDir(t), Object.fromEntries(templates));
  const other = check({ cwd: writeFiles(createTempDir(t), PROJECT) });
  const controller = new AbortController();
  const { signal } = controller;
  // The abort is scheduled after the call has begun to work.
  let looks = 0;
  const watched = Object.defineProperty(new AbortController().signal, 'aborted', {
    get() {
      if (++looks === 3) setImmediate(() => controller.abort());
      return signal.aborted;
    },
  });
  const recorded = () => assert.fail('a stack was deployed');
  assertAborted(await check({ cwd, signal: watched, recorded }));
  assert.equal((await other).result.verdict, 'stable');
});

test("an abort ends the CDK app and removes its output, and the host's signals stay its own", async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const cwd = writeFiles(createTempDir(t), {
    'cdk.json': '{ "app": "node app.js" }',
    'app.js': `require('net').connect(${port}, '127.0.0.1').write(process.env.CDK_OUTDIR);`,
  });
  const before = countProcessListeners();
  const controller = new AbortController();
  t.after(() => controller.abort());
  const outcome = check({ cwd, signal: controller.signal });
  const [socket] = (await once(server, 'connection')) as [Socket];
  const [outdir] = await once(socket, 'data');
  assert(existsSync(String(outdir)));
  assert.deepEqual(countProcessListeners(), before);
  controller.abort();
  // The app also ends with its connection, so a failure leaves no process behind.
  socket.setTimeout(HANG_LIMIT_MS, () => socket.destroy(new Error('The app still runs')));
  // Windows resets the connections of a process that is ended.
  await once(socket, 'close').catch((error) => assert.equal(error.code, 'ECONNRESET', error));
  assertAborted(await outcome);
  assert(!existsSync(String(outdir)));
  assert.deepEqual(getEventListeners(controller.signal, 'abort'), []);
});

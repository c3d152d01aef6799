// @slow
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EpochMs } from '../../../../src/base/common/index.ts';
import { createMemoryStore } from '../../../../src/base/store/index.ts';
import { createWorkspace, DEFAULT_CLOCK } from '../../../../src/deploy/workspace/workspace.ts';
import { runDelete } from '../../../../src/features/stacks/delete.ts';
import { runExplain } from '../../../../src/features/stacks/explain.ts';
import { queryEvents } from '../../../../src/features/stacks/read.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import { buildServiceTemplate, openAccount, waitUntil } from './account-support.ts';

const START_MS = Date.UTC(2030, 0, 1);
const GOOD = buildServiceTemplate('good:1');
const BAD = buildServiceTemplate('bad:1');
const scenario = {
  images: {
    'bad:*': { exits: { code: 1, after: '1s' } },
    'late:*': { exits: { code: 1, after: '5m' } },
  },
};

/** The wall clock moves only in `pass`. */
async function setUp(t: TestContext, speed = 60) {
  let wallMs = START_MS;
  const store = createMemoryStore<World>();
  const counts = { locks: 0 };
  const lock: typeof store.lock = (request) => {
    counts.locks += 1;
    return store.lock(request);
  };
  const clock = { ...DEFAULT_CLOCK, now: () => wallMs as EpochMs };
  const workspace = createWorkspace({ clock, store: { ...store, lock } });
  const open = async (factor: number) => {
    const opened = await openAccount(t, workspace, { speed: factor });
    const pass = async (seconds: number) => {
      for (let count = 0; count < seconds; count += 1) {
        wallMs += 1000;
        await opened.account.write(() => undefined);
      }
    };
    const finish = async (name: string) => {
      const sinceMs = wallMs;
      while (opened.getStack(name).operation !== null && wallMs - sinceMs < 300_000) await pass(1);
      return { status: opened.getStack(name).status, seconds: (wallMs - sinceMs) / 1000 };
    };
    const start = async (name: string, template: typeof GOOD, more = {}) => {
      await opened.plan(name, template, { scenario, ...more });
      await opened.execute(name);
    };
    const listTimes = (name: string) =>
      queryEvents(workspace, {}, name).items.map(({ Timestamp }) =>
        opened.account.toWallMs(Date.parse(String(Timestamp)) as EpochMs),
      );
    return { ...opened, pass, finish, start, listTimes };
  };
  const skip = (ms: number) => {
    wallMs += ms;
  };
  const explain = async (stack: string) => (await runExplain(workspace, { stack })).result;
  const listStatuses = (name: string) =>
    queryEvents(workspace, {}, name)
      .items.filter(({ LogicalResourceId: id, DetailedStatus }) => id === name && !DetailedStatus)
      .map(({ ResourceStatus }) => ResourceStatus);
  const shared = { workspace, counts, open, skip, explain, listStatuses, now: clock.now };
  return { ...(await open(speed)), ...shared };
}

test('an operation runs as wall time passes, and saves its events and result', async (t) => {
  const live = await setUp(t, 1);
  await live.start('web', GOOD);
  await live.pass(1);
  assert.equal(live.getStack('web').status, 'CREATE_IN_PROGRESS');
  assert.equal((await live.finish('web')).status, 'CREATE_COMPLETE');
  assert.deepEqual(live.listStatuses('web'), ['CREATE_IN_PROGRESS', 'CREATE_COMPLETE']);
  const { verdict, assumptions } = await live.explain('web');
  assert.equal(verdict, 'stable');
  assert.doesNotMatch(assumptions.join(), /was not saved/);
  const times = live.listTimes('web');
  assert.equal(times[0], START_MS);
  assert(live.now() - (times.at(-1) ?? 0) <= 1000);
});

test('a crash loop ends within 30 seconds with the verdict and reason of deploy', async (t) => {
  const live = await setUp(t);
  await live.start('web', BAD);
  const { status, seconds } = await live.finish('web');
  assert.equal(status, 'ROLLBACK_COMPLETE');
  assert(seconds >= 15 && seconds <= 30, `${seconds} s`);
  const served = await live.explain('web');
  const { result } = await (await setUp(t)).deploy('web', BAD, { scenario });
  const summarize = ({ verdict, stacks, diagnosis }: typeof result) => [
    verdict,
    stacks[0]?.failure?.reason.replace(/[0-9a-f]{19,}/g, ''),
    diagnosis.map(({ code }) => code),
  ];
  assert.deepEqual(summarize(served), summarize(result));
  assert.equal(served.verdict, 'would-hang');
  assert(live.listTimes('web').every((atMs) => atMs >= START_MS && atMs <= live.now()));
});

test('overlapping operations keep their own events', async (t) => {
  const live = await setUp(t);
  await live.plan('bad', BAD, { scenario });
  await live.plan('web', GOOD);
  await live.execute('bad');
  await live.execute('web');
  await live.finish('web');
  await live.request('delete', 'web');
  assert.equal((await live.finish('web')).status, 'DELETE_COMPLETE');
  assert.equal(live.getStack('bad').status, 'CREATE_IN_PROGRESS');
  await live.finish('bad');
  assert.deepEqual(live.listStatuses('bad'), [
    'CREATE_IN_PROGRESS',
    'ROLLBACK_IN_PROGRESS',
    'ROLLBACK_COMPLETE',
  ]);
  const ids = queryEvents(live.workspace, {}, live.getStack('web').stackId).items.map(
    ({ EventId }) => EventId,
  );
  assert.equal(new Set(ids).size, ids.length);
  assert.equal((await live.explain('bad')).verdict, 'would-hang');
});

test('a hanging update can be canceled, and a hanging create deleted', async (t) => {
  const live = await setUp(t);
  await live.deploy('web', GOOD);
  await live.start('web', BAD);
  await live.pass(5);
  await live.request('cancel', 'web');
  assert.equal((await live.finish('web')).status, 'UPDATE_ROLLBACK_COMPLETE');
  await live.start('api', BAD);
  await live.pass(5);
  await live.request('delete', 'api');
  assert.equal((await live.finish('api')).status, 'DELETE_COMPLETE');
});

test('an update that failed without rollback can be rolled back', async (t) => {
  const live = await setUp(t, 600);
  await live.deploy('web', GOOD);
  await live.start('web', BAD, { disableRollback: true });
  assert.equal((await live.finish('web')).status, 'UPDATE_FAILED');
  await live.request('rollback', 'web');
  assert.equal((await live.finish('web')).status, 'UPDATE_ROLLBACK_COMPLETE');
});

test('timestamps increase, stay in the past, and survive commands and restarts', async (t) => {
  const live = await setUp(t);
  await live.start('web', GOOD);
  await live.finish('web');
  await live.deploy('web', BAD, { scenario }); // 3 hours in no time.
  await live.pass(1);
  const times = live.listTimes('web');
  assert.deepEqual(times, times.toSorted());
  assert((times.at(-1) ?? 0) <= live.now());
  await live.account.close();
  live.skip(3_600_000);
  await live.deploy('api', GOOD);
  const next = await live.open(1);
  await next.pass(1);
  assert.deepEqual(next.listTimes('web'), times);
  assert(next.listTimes('api').every((atMs) => atMs <= live.now() && atMs > live.now() - 600_000));
});

test('deploy and delete first finish what a stopped server left in progress', async (t) => {
  for (const command of ['deploy', 'delete']) {
    const live = await setUp(t, 1);
    await live.start('web', GOOD);
    await live.pass(2);
    await live.account.close();
    const { result } =
      command === 'deploy'
        ? await live.deploy('api', GOOD)
        : await runDelete(live.workspace, { stackNames: ['web'] });
    assert.equal(result.verdict, 'stable');
    const { status, stackId } = live.getStack('web');
    assert.equal(status, command === 'deploy' ? 'CREATE_COMPLETE' : 'DELETE_COMPLETE');
    assert.equal(
      queryEvents(live.workspace, {}, stackId).items[0]?.['ResourceStatusReason'],
      'User Initiated',
    );
    const next = await live.open(1);
    await next.pass(1);
    assert.equal(next.getStack('web').status, status);
  }
});

test('a write that throws changes nothing', async (t) => {
  const live = await setUp(t);
  await live.deploy('web', GOOD);
  const rejected = live.account.write((session) => {
    live.account.start(session, { type: 'delete', stack: live.getStack('web') });
    throw new Error('rejected');
  });
  await assert.rejects(rejected, /rejected/);
  await live.pass(2);
  assert.deepEqual(live.listStatuses('web'), ['CREATE_IN_PROGRESS', 'CREATE_COMPLETE']);
});

test('a steady service needs no lock and no write', async (t) => {
  const live = await setUp(t);
  await live.start('web', GOOD);
  await live.finish('web');
  await live.pass(5);
  const before = [live.counts.locks, live.workspace.store.getRevision()];
  live.skip(3_600_000);
  await sleep(600); // Longer than the polling interval.
  assert.deepEqual([live.counts.locks, live.workspace.store.getRevision()], before);
});

test('a service keeps restarting in the background, in a state of bounded size', async (t) => {
  const live = await setUp(t, 3600);
  await live.start('web', buildServiceTemplate('late:1'));
  assert.equal((await live.finish('web')).status, 'CREATE_COMPLETE');
  const measureAfter = async (hours: number) => {
    const getNowMs = () => live.account.read(({ world }) => world.nowMs);
    const untilMs = getNowMs() + hours * 3_600_000;
    while (getNowMs() < untilMs) await live.pass(1);
    return live.account.read(({ world }) => JSON.stringify(world).length);
  };
  const [first, second] = [await measureAfter(24), await measureAfter(48)];
  assert(second < first * 1.3, `${first} to ${second} bytes`); // Task queues are compacted in batches.
  const revision = live.workspace.store.getRevision();
  await waitUntil(() => {
    live.skip(1000);
    return live.workspace.store.getRevision() !== revision;
  });
});

test('while another command holds the lock, reads work and writes are unavailable', async (t) => {
  const workspace = createWorkspace();
  const live = await openAccount(t, workspace, { lockTimeoutMs: 0 });
  await live.deploy('web', GOOD);
  const unlock = await workspace.store.lock({ command: 'deploy big.yml', timeoutMs: 60_000 });
  assert.equal(live.getStack('web').status, 'CREATE_COMPLETE');
  await assert.rejects(live.request('delete', 'web'), {
    code: 'ServiceUnavailable',
    message: /deploy big\.yml/,
  });
  unlock();
  await live.request('delete', 'web');
  await waitUntil(() => live.getStack('web').status === 'DELETE_COMPLETE');
});

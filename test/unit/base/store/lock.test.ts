import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/common/index.ts';
import { type LockHolder, openFileStore } from '../../../../src/base/store/index.ts';
import { supports } from '../../../support/platform.ts';
import { HANG_LIMIT_MS } from '../../../support/time-limits.ts';
import { childScript, temporaryFolder } from './support.ts';

const REQUEST = { command: 'deploy web.yml', timeoutMs: 0 };
const hasProc = supports('linuxKernel');

/** Adds one to the world's counter, `times` times, each under the lock. */
const COUNTER = `
  const { openFileStore } = await import(STORE);
  for (let time = 0; time < 10; time += 1) {
    const store = openFileStore(DIR);
    const unlock = await store.lock({ command: 'count', timeoutMs: ${HANG_LIMIT_MS} });
    const count = store.readWorld('simulation')?.count ?? 0;
    await new Promise((done) => setTimeout(done, 1));
    store.commit('simulation', { count: count + 1 }, {});
    unlock();
  }
`;

test('two processes that contend lose no update', async (t) => {
  const dir = temporaryFolder(t);
  const children = [spawnChild(COUNTER, dir), spawnChild(COUNTER, dir)];
  for (const [code] of await Promise.all(children.map((child) => once(child, 'exit')))) {
    assert.equal(code, 0);
  }
  assert.deepEqual(openFileStore(dir).readWorld('simulation'), { count: 20 });
  assert.equal(existsSync(join(dir, 'lock')), false);
});

test('processes that find the same dead owner lose no update', async (t) => {
  const dir = temporaryFolder(t);
  for (let round = 0; round < 3; round += 1) {
    writeLock(dir, { pid: endedPid() });
    const children = [spawnChild(COUNTER, dir), spawnChild(COUNTER, dir)];
    await Promise.all(children.map((child) => once(child, 'exit')));
  }
  assert.deepEqual(openFileStore(dir).readWorld('simulation'), { count: 60 });
});

test('a waiting command reports the holder once, then acquires the lock', async (t) => {
  const dir = temporaryFolder(t);
  const unlock = await openFileStore(dir).lock({ ...REQUEST, command: 'deploy first.yml' });
  const seen: LockHolder[] = [];
  setTimeout(unlock, 150); // a few polls later
  const waiter = openFileStore(dir);
  await waiter.lock({
    ...REQUEST,
    timeoutMs: HANG_LIMIT_MS,
    onWait: (holder) => seen.push(holder),
  });
  assert.deepEqual(
    seen.map(({ command, pid, host }) => ({ command, pid, host })),
    [{ command: 'deploy first.yml', pid: process.pid, host: hostname() }],
  );
});

test('waiting for a running owner times out', async (t) => {
  const dir = temporaryFolder(t);
  await openFileStore(dir).lock({ ...REQUEST, command: 'deploy first.yml' });
  await assert.rejects(openFileStore(dir).lock({ ...REQUEST, timeoutMs: 60 }), (error) => {
    assert(error instanceof UserError);
    assert.equal(error.code, 'StateLocked');
    assert.match(error.message, new RegExp(`"deploy first.yml" \\(pid ${process.pid} on `));
    assert.match(error.hint, /--lock-timeout/);
    return true;
  });
});

test('releasing twice does not release the next owner’s lock', async (t) => {
  const dir = temporaryFolder(t);
  const unlock = await openFileStore(dir).lock(REQUEST);
  unlock();
  const second = openFileStore(dir);
  await second.lock(REQUEST);
  unlock();
  second.commit('simulation', {}, {});
  assert(existsSync(join(dir, 'lock')));
});

test('the lock of a killed process is taken over', async (t) => {
  const dir = temporaryFolder(t);
  const child = spawnChild(
    `const { openFileStore } = await import(STORE);
     await openFileStore(DIR).lock({ command: 'deploy', timeoutMs: 0 });
     process.kill(process.pid, 'SIGKILL');`,
    dir,
  );
  await once(child, 'exit');
  assert(existsSync(join(dir, 'lock')));
  await openFileStore(dir).lock(REQUEST);
});

if (hasProc) {
  test('the lock of a zombie process is taken over', async (t) => {
    // The shell executes a program that never reaps its child.
    const parent = spawn('sh', ['-c', 'true & echo $!; exec sleep 30'], { stdio: 'pipe' });
    t.after(() => parent.kill());
    const [line] = await once(parent.stdout, 'data');
    const dir = temporaryFolder(t);
    writeLock(dir, { pid: Number(String(line)) });
    await openFileStore(dir).lock({ ...REQUEST, timeoutMs: HANG_LIMIT_MS });
  });
}

const owners = [
  { when: 'no such pid', lock: () => ({ pid: endedPid() }), taken: true },
  { when: 'a pid that lives', lock: () => ({ pid: process.pid }), taken: false },
  {
    when: 'a pid that a later process took',
    lock: () => ({ pid: process.pid, startTime: '1' }),
    taken: hasProc, // other systems expose only the PID
  },
  {
    when: 'a pid of another host',
    lock: () => ({ pid: endedPid(), host: 'elsewhere.example.com' }),
    taken: false,
  },
] as const;

for (const { when, lock, taken } of owners) {
  test(`an owner with ${when} ${taken ? 'is' : 'is not'} replaced`, async (t) => {
    const dir = temporaryFolder(t);
    writeLock(dir, lock());
    const attempt = openFileStore(dir).lock(REQUEST);
    if (!taken) return assert.rejects(attempt, { code: 'StateLocked' });
    await attempt;
    assert.equal(JSON.parse(readFileSync(join(dir, 'lock'), 'utf8')).command, 'deploy web.yml');
  });
}

test('an empty lock file counts as held until it is stale', async (t) => {
  const dir = temporaryFolder(t);
  const path = join(dir, 'lock');
  writeFileSync(path, '');
  await assert.rejects(openFileStore(dir).lock(REQUEST), { code: 'StateLocked' });
  utimesSync(path, 0, 0);
  await openFileStore(dir).lock(REQUEST);
});

test('a stale claim does not prevent a takeover', async (t) => {
  const dir = temporaryFolder(t);
  writeLock(dir, { pid: endedPid() });
  writeLock(dir, { pid: endedPid() }, 'lock.claim');
  await openFileStore(dir).lock(REQUEST);
  assert.equal(existsSync(join(dir, 'lock.claim')), false);
});

function spawnChild(source: string, dir: string): ChildProcess {
  return spawn(process.execPath, childScript(source, dir), {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

function endedPid(): number {
  return spawnSync(process.execPath, ['--version']).pid;
}

function writeLock(dir: string, holder: Partial<LockHolder>, name = 'lock'): void {
  const rest = { startTime: null, host: hostname(), command: 'x', since: 'y', token: 'z' };
  writeFileSync(join(dir, name), JSON.stringify({ ...rest, ...holder }));
}

import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type JsonObject, type JsonValue, setMember } from '../../../../src/base/common/index.ts';
import { applyChanges } from '../../../../src/base/store/changes.ts';
import { formatCheckpoint, openFileStore, trackChanges } from '../../../../src/base/store/index.ts';
import { createRandom, runUntilKilled, temporaryFolder } from './support.ts';

const KEYS = ['a', 'b', 'c', 'd', '7', '12', '__proto__', 'constructor', 'line\nbreak"'];

/** Changes one object or array, which it reaches from the root. */
function mutate(root: object, random: (count: number) => number): void {
  const create = (depth: number): JsonValue => {
    const kind = random(depth > 2 ? 5 : 9);
    if (kind < 5)
      return [null, undefined, random(3), true, 'x'.repeat(random(30))][kind] as JsonValue;
    if (kind === 5) return Array.from({ length: random(3) }, () => create(depth + 1));
    return Object.fromEntries(KEYS.filter(() => random(2)).map((key) => [key, create(depth + 1)]));
  };
  let target = root as JsonObject;
  while (random(5) > 0) {
    const keys = Object.keys(target);
    const child = target[keys[random(keys.length)] ?? ''];
    if (typeof child === 'object' && child !== null) target = child as JsonObject;
  }
  if (Array.isArray(target)) {
    if (random(3) === 0) target.shift();
    else target.push(create(2));
    return;
  }
  const [key, other] = [KEYS[random(KEYS.length)] ?? '', KEYS[random(KEYS.length)] ?? ''];
  const value = (Object.hasOwn(target, key) ? target[key] : undefined) as JsonObject;
  const action = random(6);
  if (action < 3) delete target[key];
  if (action === 1) setMember(target, key, value);
  if (action === 2) setMember(target, other, value);
  if (action === 3) setMember(target, key, random(2) ? structuredClone(value) : { ...value });
  if (action > 3) setMember(target, key, create(0));
}

test('the collected changes reproduce a world after random changes, with its key order', () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const random = createRandom(seed);
    const [world, replica] = [{}, {}];
    const tracker = trackChanges(world, [0, 40, 200][seed % 3]);
    for (let round = 0; round < 60; round += 1) {
      for (let count = random(4); count > 0; count -= 1) mutate(world, random);
      assert(applyChanges(replica, JSON.parse(`[${tracker.collect().join()}]`)));
      // Reading the world in every round would count as an access to all of it.
      if (round % 20 < 19) continue;
      assert.equal(JSON.stringify(replica), JSON.stringify(world), `seed ${seed}`);
      assert.equal(formatCheckpoint(tracker.getCheckpoint()), JSON.stringify(world));
    }
  }
});

test('a change through an earlier reference is found by an exhaustive comparison', () => {
  const world = { service: { count: 1 } };
  const tracker = trackChanges(world);
  const { service } = world;
  tracker.collect();
  service.count = 2;
  assert.deepEqual(tracker.collect(), []);
  assert.deepEqual(tracker.collect({ isExhaustive: true }), ['["set",["service"],{"count":2}]']);
});

async function openLog(t: TestContext) {
  const dir = temporaryFolder(t);
  const store = openFileStore(dir);
  t.after(await store.lock({ command: 'serve', timeoutMs: 0 }));
  const world: Record<string, unknown> = { kept: 1, removed: 2 };
  const [tracker, log] = [trackChanges(world), store.openChangeLog()];
  const save = () =>
    log.commit({ changes: tracker.collect(), format: () => JSON.stringify(world) }, {});
  save();
  const read = () => openFileStore(dir).readWorld('simulation');
  const getFormat = () => JSON.parse(readFileSync(join(dir, 'world.json'), 'utf8')).formatVersion;
  return { dir, store, world, save, read, getFormat, path: join(dir, 'world.changes') };
}

test('a commit that is torn at any byte is omitted as a whole', async (t) => {
  const { world, save, read, path } = await openLog(t);
  Reflect.deleteProperty(world, 'removed');
  save();
  const { size } = statSync(path);
  Object.assign(world, { kept: 'é', added: 3 });
  save();
  const bytes = readFileSync(path);
  assert.deepEqual(read(), { kept: 'é', added: 3 });
  for (let length = size; length < bytes.length; length += 1) {
    writeFileSync(path, bytes.subarray(0, length));
    assert.deepEqual(read(), { kept: 1 });
  }
  writeFileSync(path, Buffer.from(bytes).fill(0, size, size + 9));
  assert.deepEqual(read(), { kept: 1 });
  world['later'] = 4;
  save();
  assert.deepEqual(read(), world);
});

test('a damaged line is an error', async (t) => {
  const { read, path } = await openLog(t);
  appendFileSync(path, '[["set",["missing","key"],1]]\n');
  assert.throws(read, { code: 'StateUnreadable', message: /Line 2 of .*world.changes is damaged/ });
});

test('only a world with a log has format 12, and a plain commit replaces both', async (t) => {
  const { store, world, save, read, path, getFormat } = await openLog(t);
  const revision = store.getRevision();
  world['kept'] = 5;
  save();
  assert.notEqual(store.getRevision(), revision);
  assert.equal(getFormat(), 12);
  const log = readFileSync(path);
  store.commit('simulation', { kept: 6 }, {});
  assert.deepEqual([getFormat(), existsSync(path)], [12, false]);
  writeFileSync(path, log); // As if the command was killed before it removed the log.
  assert.deepEqual(read(), { kept: 6 });
});

test('a long log is merged into the world', async (t) => {
  const { world, save, read, path } = await openLog(t);
  for (let count = 0; count < 30; count += 1) {
    world['text'] = String(count).repeat(50_000);
    save();
    assert(statSync(path).size < 1.1 * 2 ** 20);
  }
  assert.deepEqual(read(), world);
});

for (const [file, expected] of [
  ['world.json', 2],
  ['world.changes', 3],
] as const) {
  test(`a merge that is killed before it replaces ${file} loses no commit`, (t) => {
    const dir = temporaryFolder(t);
    const source = `
      import fs from 'node:fs';
      import { syncBuiltinESMExports } from 'node:module';
      const store = (await import(STORE)).openFileStore(DIR);
      await store.lock({ command: 'serve', timeoutMs: 0 });
      const save = (log, count) => log.commit(
        { changes: ['["set",["count"],' + count + ']'], format: () => JSON.stringify({ count }) }, {});
      const log = store.openChangeLog();
      save(log, 1);
      save(log, 2);
      const rename = fs.renameSync;
      fs.renameSync = (from, to) =>
        to.endsWith('${file}') ? process.kill(process.pid, 'SIGKILL') : rename(from, to);
      syncBuiltinESMExports();
      save(store.openChangeLog(), 3);`;
    runUntilKilled(source, dir);
    assert.deepEqual(openFileStore(dir).readWorld('simulation'), { count: expected });
  });
}

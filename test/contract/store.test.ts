import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { createMemoryStore, openFileStore } from '../../src/base/store/index.ts';
import { createTempDir } from '../support/command.ts';

const LOCK = { command: 'deploy', timeoutMs: 0 };

for (const [name, open] of Object.entries({
  file: openFileStore<object>,
  memory: createMemoryStore<object>,
})) {
  test(`${name} store: a commit saves a copy and prunes unreferenced operations`, async (t) => {
    const store = open(createTempDir(t));
    const world = { nowMs: 1 };
    assert.throws(() => store.commit('simulation', world, {}), /requires the lock/);
    await store.lock(LOCK);
    const [a, b, c] = [randomUUID(), randomUUID(), randomUUID()];
    store.commit('simulation', world, { [a]: 1, [b]: 2 });
    for (const id of [a, b]) store.saveResult(id, { id });
    store.commit('simulation', world, { [c]: 3 }, [b]);
    world.nowMs = 2;
    assert.deepEqual(store.readWorld('simulation'), { nowMs: 1 });
    assert.equal(store.readWorld('docker'), undefined);
    assert.deepEqual([a, b, c].map(store.readRecord), [undefined, 2, 3]);
    assert.deepEqual([a, b].map(store.readResult), [undefined, { id: b }]);
  });

  test(`${name} store: only a Docker commit clears the journal`, async (t) => {
    const store = open(createTempDir(t));
    await store.lock(LOCK);
    store.journal.append({ container: 'a' });
    store.commit('simulation', {}, {});
    assert.deepEqual(store.journal.entries(), [{ container: 'a' }]);
    store.commit('docker', {}, {});
    assert.deepEqual(store.journal.entries(), []);
  });

  test(`${name} store: a second writer waits for the first`, async (t) => {
    const store = open(createTempDir(t));
    const unlock = await store.lock(LOCK);
    await assert.rejects(store.lock(LOCK), { code: 'StateLocked' });
    const waiting = store.lock({ ...LOCK, timeoutMs: 60_000 });
    unlock();
    await waiting;
    unlock();
    await assert.rejects(store.lock(LOCK), { code: 'StateLocked' });
  });
}

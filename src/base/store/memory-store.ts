import { setTimeout as sleep } from 'node:timers/promises';
import { assert, UserError } from '../common/index.ts';
import { createMemoryObjectStore } from './object-store.ts';
import type { Store } from './store.ts';

const POLL_MS = 5;

/** Creates a store without files. Values pass through JSON, so they behave as they do on disk. */
export function createMemoryStore<W extends object>(): Store<W> {
  const worlds = new Map<string, string>();
  const records = new Map<string, string>();
  const results = new Map<string, string>();
  const journal: string[] = [];
  let commits = 0;
  let holder: { readonly command: string } | undefined;
  const read = <T>(from: Map<string, string>, key: string): T | undefined => {
    const text = from.get(key);
    return text === undefined ? undefined : JSON.parse(text);
  };
  const write = (to: Map<string, string>, key: string, value: unknown): void => {
    assert(holder !== undefined, 'a commit requires the lock');
    to.set(key, JSON.stringify(value));
  };
  const commit: Store<W>['commit'] = (name, world, newRecords, keepRecords) => {
    for (const [id, record] of Object.entries(newRecords)) write(records, id, record);
    write(worlds, name, world);
    commits += 1;
    if (name === 'docker') journal.splice(0);
    if (keepRecords === undefined) return;
    const keep = new Set([...keepRecords, ...Object.keys(newRecords)]);
    for (const entries of [records, results]) {
      for (const id of entries.keys()) if (!keep.has(id)) entries.delete(id);
    }
  };
  return {
    journal: {
      append: (entry) => journal.push(JSON.stringify(entry)),
      entries: () => journal.map((line): unknown => JSON.parse(line)),
      clear: () => journal.splice(0),
    },
    objects: createMemoryObjectStore(),
    readWorld: (name) => read<W>(worlds, name),
    getRevision: () => String(commits),
    readRecord: (id) => read(records, id),
    readResult: (id) => read(results, id),
    saveResult: (id, result) => write(results, id, result),
    commit,
    openChangeLog: () => ({
      commit: (world, ...rest) => commit('simulation', JSON.parse(world.format()), ...rest),
    }),
    async lock({ command, timeoutMs }) {
      const deadlineMs = performance.now() + timeoutMs;
      while (holder !== undefined) {
        if (performance.now() >= deadlineMs) {
          throw new UserError('StateLocked', `The workspace is in use by "${holder.command}"`, {
            hint: 'Wait for that operation to finish, or increase lockTimeoutMs.',
          });
        }
        await sleep(POLL_MS);
      }
      const lock = { command };
      holder = lock;
      return () => {
        if (holder === lock) holder = undefined;
      };
    },
  };
}

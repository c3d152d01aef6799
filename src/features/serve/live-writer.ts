import {
  type ChangeTracker,
  formatCheckpoint,
  type Store,
  trackChanges,
} from '../../base/store/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** Saves the server's world, and undoes the changes of failed requests. */
export interface WorldWriter {
  readonly commit: Store<World>['commit'];
  /** Returns a function that restores the world as it is now, and returns whether it differed. */
  mark(): () => boolean;
  /** Runs a request, which may commit and then continue to change the parts that it holds. */
  runRequest<T>(change: () => T | Promise<T>): Promise<T>;
  /** Whether the saved world depends on a change log of this writer. */
  hasLog(): boolean;
}

const EXHAUSTIVE_SHARE = 0.01;

/** A container runtime changes its world at any time, so every commit writes all of it. */
export function createFullWriter(store: Store<World>, world: World): WorldWriter {
  return {
    commit: store.commit,
    mark() {
      const before = JSON.stringify(world);
      return () => {
        if (JSON.stringify(world) === before) return false;
        restoreWorld(world, before);
        return true;
      };
    },
    runRequest: async (change) => change(),
    hasLog: () => false,
  };
}

/**
 * Commits only the changes to a simulated world. After `commit` or `mark`, code must not change the
 * world through a part that it read before, as after a reload.
 */
export function createLogWriter(
  store: Store<World>,
  world: World,
  exhaustiveShare = EXHAUSTIVE_SHARE,
): WorldWriter {
  let log = store.openChangeLog();
  /** Created by the first write, so that a server that only reads does not copy the world. */
  let tracker: ChangeTracker | undefined;
  /** Changes that were collected, but not committed. */
  let pending: readonly string[] = [];
  let commits = 0;
  let exhaustiveAtMs = 0;
  const getTracker = () => {
    tracker ??= trackChanges(world);
    return tracker;
  };
  const takeCheckpoint = () => {
    pending = pending.concat(getTracker().collect());
    return getTracker().getCheckpoint();
  };
  /** Code that wrongly keeps a part of the world between steps has its changes saved late. */
  const collect = () => {
    const startedAtMs = performance.now();
    const isExhaustive = startedAtMs >= exhaustiveAtMs;
    pending = pending.concat(getTracker().collect({ isExhaustive }));
    if (isExhaustive)
      exhaustiveAtMs = startedAtMs + (performance.now() - startedAtMs) / exhaustiveShare;
  };
  return {
    commit(name, saved, records, keepRecords) {
      if (saved !== world) return store.commit(name, saved, records, keepRecords);
      collect();
      const format = () => formatCheckpoint(getTracker().getCheckpoint());
      log.commit({ changes: pending, format }, records, keepRecords);
      pending = [];
      commits += 1;
    },
    mark() {
      const before = takeCheckpoint();
      return () => {
        if (takeCheckpoint() === before) return false;
        restoreWorld(world, formatCheckpoint(before));
        tracker = undefined; // The undone changes, which may hold secrets, must not be logged.
        log = store.openChangeLog();
        pending = [];
        return true;
      };
    },
    async runRequest(change) {
      const before = commits;
      const value = await change();
      if (commits > before) exhaustiveAtMs = 0;
      return value;
    },
    hasLog: () => commits > 0,
  };
}

/** In place, because the runtime connection refers to the world. */
function restoreWorld(world: object, saved: string): void {
  for (const key of Object.keys(world)) Reflect.deleteProperty(world, key);
  Object.assign(world, JSON.parse(saved));
}

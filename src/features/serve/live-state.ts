import type { EnvironmentKey } from '../../base/common/index.ts';
import { seedWorld } from '../../deploy/seeding/seed-world.ts';
import {
  loadWorlds,
  openTransaction,
  type Session,
  type Transaction,
} from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { RuntimeKind, World } from '../../runtime/world/index.ts';
import { createFullWriter, createLogWriter, type WorldWriter } from './live-writer.ts';
import { adoptOperations } from './operations.ts';
import { adoptSimulatedTime, markReached, restartClock } from './wall-clock.ts';

export interface StateOptions {
  readonly runtime: RuntimeKind;
  readonly scenario: Scenario | undefined;
  readonly speed: number;
  /** The share of the time in which saves compare the whole world, not only what was accessed. */
  readonly exhaustiveShare?: number;
}

/** The worlds as loaded from the store, with the server's changes since. */
export interface LoadedState {
  readonly tx: Transaction;
  readonly session: Session;
  readonly writer: WorldWriter;
  /** Set if loading assigned timestamps, which must be saved to stay the same. */
  isDirty: boolean;
}

/** Caches the state until another process changes it. */
export interface LiveState {
  /** Reloads the state if the store has changed. */
  refresh(): LoadedState;
  /** Returns the state without checking the store. */
  readonly current: LoadedState;
  /** Makes the next `refresh` drop all unsaved changes. */
  discard(): void;
  addEnvironment(key: EnvironmentKey): void;
}

export function openLiveState(workspace: Workspace, options: StateOptions): LiveState {
  const { store, clock } = workspace;
  const { runtime, scenario, speed } = options;
  const environments = new Set<EnvironmentKey>();
  /** Environments whose scenario entries are not saved yet. */
  const unsaved = new Set<EnvironmentKey>();
  let revision: string | undefined;
  const track = (world: World, save: () => void) => () => {
    markReached(world);
    save();
    unsaved.clear();
    revision = store.getRevision();
  };
  const load = (): LoadedState => {
    const before = store.getRevision();
    const worlds = loadWorlds(store);
    const commit: typeof store.commit = (...args) => writer.commit(...args);
    const base = openTransaction({ ...workspace, store: { ...store, commit } }, worlds);
    const opened = base.session(runtime);
    const { world } = opened;
    const writer: WorldWriter = isRealTime(world)
      ? createFullWriter(store, world)
      : createLogWriter(store, world, options.exhaustiveShare);
    const session = {
      ...opened,
      save: track(world, opened.save),
      commit: track(world, opened.commit),
    };
    const own = (found: Session) => (found === opened ? session : found);
    const tx: Transaction = {
      ...base,
      session: (kind) => own(base.session(kind)),
      findSession(env, stackName) {
        const found = base.findSession(env, stackName);
        return found && own(found);
      },
    };
    for (const key of environments) {
      if (unsaved.has(key) || !(key in world.accounts)) seedWorld(world, key, scenario);
    }
    adoptOperations(world, store);
    const isAdopted = !isRealTime(world) && adoptSimulatedTime(world, clock.now());
    if (!isRealTime(world)) restartClock(world, clock.now(), speed);
    revision = before;
    return { tx, session, writer, isDirty: isAdopted && worlds.includes(world) };
  };
  let current = load();
  return {
    refresh() {
      if (store.getRevision() !== revision) current = load();
      return current;
    },
    get current() {
      return current;
    },
    discard() {
      revision = undefined;
    },
    addEnvironment(key) {
      if (environments.has(key)) return;
      environments.add(key);
      unsaved.add(key);
      seedWorld(current.session.world, key, scenario);
    },
  };
}

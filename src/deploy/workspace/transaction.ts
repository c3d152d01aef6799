import { pruneInactive } from '../../aws/ecs/index.ts';
import { type Environment, type OperationId, UserError } from '../../base/common/index.ts';
import { findPackageRoot } from '../../base/data/index.ts';
import type { EventRecord } from '../../base/events/index.ts';
import type { LockRequest, Store, Unlock } from '../../base/store/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { openRegistry, type Registry } from '../../cloudformation/schemas/index.ts';
import { BACKENDS, getTraits } from '../../runtime/backends/backends.ts';
import { attachObjects, shareObjects } from '../../runtime/loop/objects.ts';
import {
  forkWorld,
  isWorld,
  listAllStacks,
  type RuntimeKind,
  resolveMoves,
  type World,
} from '../../runtime/world/index.ts';
import type { Progress } from '../requests/index.ts';
import { createWorkspace, type Workspace } from './workspace.ts';

/** One world within a transaction. */
export interface Session {
  readonly world: World;
  readonly registry: Registry;
  /** Records to save with the world. */
  readonly records: { [operation: OperationId]: EventRecord };
  /** Prunes old data and atomically saves the world and its records. */
  commit(): void;
  /** Saves a checkpoint during a command, writing only new records. */
  save(): void;
}

/** One command's working copy of the worlds in a workspace. */
export interface Transaction {
  readonly workspace: Workspace;
  session(kind: RuntimeKind): Session;
  /** Finds the session whose world contains the stack. */
  findSession(env: Environment, stackName: string): Session | undefined;
  listOtherSessions(world: World): readonly Session[];
  readonly worlds: readonly World[];
}

type LockOptions = Pick<Progress, 'note'> &
  Pick<LockRequest, 'isTask'> & { readonly lockTimeoutMs: number };

/** Runs `work` while holding the store's lock. */
export async function runTransaction<T>(
  workspace: Workspace,
  options: LockOptions,
  command: string,
  work: (tx: Transaction) => Promise<T>,
): Promise<T> {
  const { store } = workspace;
  const unlock = await lockStore(store, command, options);
  try {
    return await work(openTransaction(workspace, loadWorlds(store)));
  } finally {
    unlock();
  }
}

/** The caller must hold the lock whenever it saves a session. */
export function openTransaction(workspace: Workspace, loaded: readonly World[]): Transaction {
  const { store } = workspace;
  const worlds = [...loaded];
  return createTransaction(worlds, workspace, (world) => openSession(store, world, worlds));
}

export function lockStore(
  store: Store<World>,
  command: string,
  { lockTimeoutMs, note, isTask }: LockOptions,
): Promise<Unlock> {
  return store.lock({
    command,
    isTask,
    timeoutMs: lockTimeoutMs,
    onWait: ({ command, pid }) => note?.(`Waiting for "${command}" (process ${pid}) to finish`),
  });
}

/** @throws UserError `StateUnreadable` */
export function loadWorlds(store: Store<World>): readonly World[] {
  const worlds = BACKENDS.flatMap(({ kind }) => loadWorld(store, kind) ?? []);
  resolveMoves(worlds);
  return worlds;
}

function loadWorld(store: Store<World>, kind: RuntimeKind): World | undefined {
  const world = store.readWorld(kind);
  if (world === undefined) return undefined;
  if (isWorld(world)) return attachObjects(world, store.objects);
  throw new UserError('StateUnreadable', 'The state directory contains an invalid state file', {
    hint: 'Restore the file from a backup, or choose another directory with --state-dir.',
  });
}

/** Copies worlds into a throwaway simulation workspace, for predictions and dry runs. */
export function forkTransaction(
  { worlds }: Pick<Transaction, 'worlds'>,
  copy: (world: World) => World = forkWorld,
): Transaction {
  const copies = worlds.map((world) => shareObjects(world, copy(world)));
  return createTransaction(copies, createWorkspace(), createUnsavedSession);
}

export function createUnsavedSession(world: World): Session {
  const skip = () => undefined;
  return { world, registry: getRegistry(), records: {}, commit: skip, save: skip };
}

function createTransaction(
  worlds: World[],
  workspace: Workspace,
  open: (world: World) => Session,
): Transaction {
  const sessions = new Map<World, Session>();
  const getSession = (world: World): Session => {
    const session = sessions.get(world) ?? open(world);
    sessions.set(world, session);
    return session;
  };
  return {
    workspace,
    session(kind) {
      const world =
        worlds.find((candidate) => candidate.kind === kind) ??
        getTraits({ kind }).createWorld(workspace.clock.now());
      if (!worlds.includes(world)) worlds.push(attachObjects(world, workspace.store.objects));
      return getSession(world);
    },
    worlds,
    listOtherSessions: (own) => worlds.filter((world) => world !== own).map(getSession),
    findSession(env, stackName) {
      const hasStack = ({ engine }: World) => findStack(engine, env, stackName) !== undefined;
      const world = worlds.find(hasStack);
      return world === undefined ? undefined : getSession(world);
    },
  };
}

function openSession(store: Store<World>, world: World, worlds: readonly World[]): Session {
  const records: Session['records'] = {};
  const saved = new Set<string>();
  const unsaved = () => Object.entries(records).filter(([id]) => !saved.has(id));
  return {
    world,
    registry: getRegistry(),
    records,
    commit() {
      pruneDeleted(world);
      getTraits(world).pruneState?.(world);
      const aside = worlds.flatMap(({ movedStacks = [] }) => movedStacks);
      const stacks = [
        ...listAllStacks(worlds),
        ...aside.flatMap(({ stack, nested }) => [stack, ...nested]),
      ];
      const retained = stacks.flatMap(({ operations }) => operations.map(({ id }) => id));
      store.commit(world.kind, world, records, retained);
    },
    save() {
      const pending = unsaved();
      store.commit(world.kind, world, Object.fromEntries(pending));
      for (const [id] of pending) saved.add(id);
    },
  };
}

/** The most recent deleted stacks stay readable by ID. */
const DELETED_KEPT_MAX = 5;
const DELETED_SERVICES_KEPT_MAX = 20;

function pruneDeleted({ engine, settings, accounts, stackCalls, wallClock }: World): void {
  const deleted = Object.values(engine.stacks).filter(({ deletedAtMs }) => deletedAtMs !== null);
  for (const { stackId } of deleted.slice(0, -DELETED_KEPT_MAX)) {
    delete engine.stacks[stackId];
    delete settings[stackId];
    delete stackCalls?.[stackId];
  }
  // Clients of `serve` diagnose a service after the rollback has deleted it.
  const keptServices = wallClock === undefined ? 0 : DELETED_SERVICES_KEPT_MAX;
  for (const { ecs } of Object.values(accounts)) pruneInactive(ecs, keptServices);
}

let registry: Registry | undefined;

/** The schema pack is read-only, so one registry serves the whole process. */
export function getRegistry(): Registry {
  registry ??= openRegistry(findPackageRoot());
  return registry;
}

// `serve` runs the event loop in steps that never wait. A step takes the lock, advances the world
// to the wall clock times the speed, saves it and releases the lock. It ends early after 100 ms,
// and a world that falls 5 s behind continues from the present. Requests that change the account
// run in the same queue as the steps. Reads use a cached world, which is reloaded when the store's
// revision changes. A reload also opens a new runtime connection, which adopts the containers as a
// new command would.
//
// A simulated world is saved as a log of changes. `base/store/change-tracker.ts` finds them by
// comparing the world with a copy, so operations need not report what they change. The members of
// large objects become accessors, and a member that nothing has read since the last save is
// skipped. A save therefore costs as much as the step visited.
//
// - Do not keep a part of the world from one step or request to change it in another. A reload
//   would lose that change, and the log has it only after the next comparison of the whole world,
//   to which saves give 1% of the time.
// - Wrap a read-only visit of every stack or service in `inspect`, which does not count as a read.

import {
  type EpochMs,
  HOUR_MS,
  SECOND_MS,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import { createRecord } from '../../base/events/index.ts';
import type { Unlock } from '../../base/store/index.ts';
import type { ControllerConfig } from '../../deploy/execution/controllers.ts';
import { resolveStabilization } from '../../deploy/execution/run-operation.ts';
import type {
  CommonOptions,
  KubernetesOptions,
  Outcome,
  Progress,
} from '../../deploy/requests/index.ts';
import { resolveEnvironment } from '../../deploy/targets/targets.ts';
import { saveResults } from '../../deploy/workspace/stored-results.ts';
import { getRegistry } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { getTraits, isRealTime, requireBackend } from '../../runtime/backends/backends.ts';
import { formatCluster } from '../../runtime/backends/cluster-options.ts';
import type { SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import type { LiveAccount } from './live-account.ts';
import { type LoadedState, openLiveState, type StateOptions } from './live-state.ts';
import { finishOperation, listEndedStacks, submitOperation } from './operations.ts';
import { ApiError } from './protocol/index.ts';
import { openLink, type RuntimeLink } from './runtime-link.ts';
import { markReached, restartClock, toWallMs } from './wall-clock.ts';

export interface AccountOptions
  extends StateOptions,
    KubernetesOptions,
    Pick<CommonOptions, 'account' | 'region'>,
    Pick<Progress, 'note'> {
  readonly lockTimeoutMs: number;
  /** Receives the result of each operation once it is saved. */
  onOutcome?(outcome: Outcome): void;
  /** Receives an error that stopped the background work for good. */
  onFailure(error: unknown): void;
}

export interface RunningAccount extends LiveAccount {
  /** Leaves operations in progress for the next command, and containers running. */
  close(): Promise<void>;
}

/** The shortest pauses between steps, which limit the rate of disk writes. */
const PAUSE_MS = { operation: 50, services: 250 };
/** The time after which a step ends even if the world has not caught up. */
const STEP_BUDGET_MS = 100;
/** How often an idle server looks for changes by other commands. */
const POLL_MS = 500;
const RECONNECT_MS = 5 * SECOND_MS;
/** A world that falls further behind the wall clock, as after a suspend, does not catch up. */
const LAG_MAX_MS = 5 * SECOND_MS;
/** Deleted services and stacks stay readable for this long, or for this many operations. */
const RETENTION = { ms: HOUR_MS, operations: 100 };
/** Events outside stack operations belong to no saved record. Services keep their own. */
const IDLE_EVENTS_MAX = 200;
const REGION = /^[a-z]{2,4}(-[a-z]{1,12}){1,2}-\d{1,2}$/;

/** @throws UserError if the state or the runtime is unavailable */
export async function runAccount(
  workspace: Workspace,
  options: AccountOptions,
): Promise<RunningAccount> {
  const { store, clock } = workspace;
  const { runtime, scenario, speed, lockTimeoutMs, note } = options;
  const realTime = isRealTime({ kind: runtime });
  const known: SensitiveValues = { hidden: {}, secrets: {} };
  const learn = (hidden: SensitiveValues['hidden']) => {
    known.hidden = { ...known.hidden, ...hidden };
  };
  const stabilizing = resolveStabilization(getTraits({ kind: runtime }), {});
  const config: ControllerConfig = { registry: getRegistry(), stabilizing, learn };
  const home = resolveEnvironment(options, scenario);
  const state = openLiveState(workspace, options);
  state.addEnvironment(toEnvironmentKey(home));

  let link: RuntimeLink | undefined;
  /** A reconnection must not follow a change of the current context. */
  let clusterOptions: KubernetesOptions | undefined;
  let unlock: Unlock | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  let unpruned = { operations: 0, lastAtMs: clock.now() };

  const enqueue = <T>(work: () => Promise<T>): Promise<T> => {
    const done = queue.then(work);
    queue = done.catch(() => undefined); // The caller receives the error.
    return done;
  };
  const release = () => {
    unlock?.();
    unlock = undefined;
  };
  /** Containers are changed by one process at a time, so their work keeps the lock. */
  const keepsLock = () =>
    realTime &&
    link !== undefined &&
    link.connection.lost === undefined &&
    (link.connection.isBusy() || state.current.session.world.engine.active.length > 0);

  const lock = async (timeoutMs: number): Promise<LoadedState> => {
    unlock ??= await store.lock({ command: 'serve', timeoutMs });
    return state.refresh();
  };
  const connect = async (loaded: LoadedState): Promise<RuntimeLink> => {
    if (link?.state === loaded && link.connection.lost === undefined) return link;
    await link?.abandon();
    link = undefined;
    const { world } = loaded.session;
    const { locate } = requireBackend(workspace.backends, runtime).server ?? {};
    if (locate !== undefined) {
      world.cluster = await locate(world, clusterOptions ?? options);
      if (clusterOptions === undefined) note?.(`cluster: ${formatCluster(world.cluster)}`);
      clusterOptions = { kubeContext: world.cluster.context, namespace: world.cluster.namespace };
    }
    const onChange = () => {
      if (unlock !== undefined && loaded === state.current) loaded.session.save();
      else loaded.isDirty = true;
    };
    const progress = note ? { note } : {};
    const onEvent = () => schedule(0);
    link = await openLink(loaded, { config, speed, known, progress, onChange, onEvent });
    return link;
  };
  const runLocked = async <T>(timeoutMs: number, work: (link: RuntimeLink) => Promise<T>) => {
    try {
      return await work(await connect(await lock(timeoutMs)));
    } finally {
      if (!keepsLock()) release();
    }
  };

  const isPruneDue = () =>
    unpruned.operations >= RETENTION.operations || clock.now() - unpruned.lastAtMs > RETENTION.ms;
  const save = (loaded: LoadedState) => {
    const { session } = loaded;
    const { world } = session;
    const isIdle = Object.keys(world.served ?? {}).length === 0;
    if (isIdle && world.record.entries.length > IDLE_EVENTS_MAX) world.record = createRecord();
    if (isIdle && isPruneDue()) {
      session.commit();
      unpruned = { operations: 0, lastAtMs: clock.now() };
    } else session.save();
    for (const id of Object.keys(session.records)) Reflect.deleteProperty(session.records, id);
    loaded.isDirty = false;
  };
  /** Advances the world to the wall clock, and saves the operations that end on the way. */
  const catchUp = async ({ state: loaded, advance }: RuntimeLink, lagMaxMs: number) => {
    const { session, tx } = loaded;
    const { world } = session;
    const wallMs = clock.now();
    let stopAtMs = performance.now() + STEP_BUDGET_MS;
    for (;;) {
      const isCurrent = await advance(wallMs, stopAtMs);
      const outcomes: Outcome[] = [];
      for (const stack of listEndedStacks(world)) {
        await link?.connection.flush?.();
        outcomes.push(await finishOperation(session, stack, { tx, known }));
        unpruned = { operations: unpruned.operations + 1, lastAtMs: clock.now() };
      }
      if (outcomes.length > 0) save(loaded);
      for (const outcome of outcomes) {
        saveResults(tx, outcome);
        options.onOutcome?.(outcome);
      }
      if (isCurrent) return;
      if (outcomes.length > 0 && performance.now() < stopAtMs) continue;
      if (wallMs - toWallMs(world, world.nowMs) < lagMaxMs) return;
      restartClock(world, wallMs, speed);
      stopAtMs = Number.POSITIVE_INFINITY; // The present is now the next instant.
    }
  };

  /** Returns 0 if there is work now. */
  const getWaitMs = (): number => {
    const loaded = unlock === undefined ? state.refresh() : state.current;
    if (link?.state !== loaded || loaded.isDirty || !link.inbox.isEmpty) return 0;
    if (link.connection.lost !== undefined || (unlock !== undefined && !keepsLock())) return 0;
    const dueMs = link.getNextDueMs();
    const waitMs =
      dueMs === undefined ? POLL_MS : toWallMs(loaded.session.world, dueMs) - clock.now();
    return Math.max(0, Math.min(waitMs, link.connection.isBusy() ? PAUSE_MS.operation : POLL_MS));
  };
  /** Returns the time until the next step. */
  const step = async (): Promise<number> => {
    const waitMs = getWaitMs();
    if (waitMs > 0) return waitMs;
    const startedAtMs = performance.now();
    await runLocked(0, async (current) => {
      await catchUp(current, LAG_MAX_MS);
      save(current.state);
      const { lost } = current.connection;
      if (lost !== undefined) note?.(`The connection to the runtime was lost: ${lost}`);
    });
    const hasOperations = state.current.session.world.engine.active.length > 0;
    const pauseMs = hasOperations || realTime ? PAUSE_MS.operation : PAUSE_MS.services;
    return Math.max(pauseMs, Math.min(performance.now() - startedAtMs, POLL_MS));
  };
  const recover = (error: unknown): number => {
    const code = getErrorCode(error);
    if (code === 'StateLocked') return PAUSE_MS.services;
    if (code === 'EngineUnavailable') return RECONNECT_MS;
    isClosed = true;
    state.discard();
    options.onFailure(error);
    return 0;
  };
  let isQueued = false;
  function schedule(delayMs: number): void {
    clearTimeout(timer);
    if (isClosed || isQueued) return;
    timer = setTimeout(async () => {
      isQueued = true;
      const nextMs = await enqueue(async () => (isClosed ? 0 : step())).catch(recover);
      isQueued = false;
      schedule(nextMs);
    }, delayMs);
  }

  const write: LiveAccount['write'] = (change) =>
    enqueue(() =>
      runLocked(lockTimeoutMs, async (current) => {
        const { session, tx, writer } = current.state;
        await catchUp(current, 0);
        const restore = writer.mark();
        try {
          const value = await writer.runRequest(() => change(session, tx));
          save(current.state);
          return value;
        } catch (error) {
          const isRestored = restore();
          current.state.isDirty = true; // The world has still advanced.
          if (isRestored && !realTime) link = undefined; // Its stall detector refers to the replaced parts.
          throw error;
        } finally {
          schedule(0);
        }
      }),
    ).catch(translateOutage);

  /** Leaves the world in one file. */
  const removeLog = ({ session: { world }, writer }: LoadedState) => {
    if (!writer.hasLog()) return; // Another command has saved the world since.
    markReached(world);
    store.commit(world.kind, world, {});
    state.discard();
  };

  // A missing daemon is an error at the start. A simulation creates no files until it is used.
  if (realTime) await enqueue(() => runLocked(lockTimeoutMs, async () => undefined));
  else await connect(state.current);
  schedule(0);
  return {
    workspace,
    runtime,
    scenario,
    allowPrivileged: options.allowPrivileged === true,
    known,
    getEnvironment({ region = home.region }) {
      if (!REGION.test(region)) throw new ApiError('ValidationError', `Invalid Region: ${region}`);
      const env = { accountId: home.accountId, region };
      state.addEnvironment(toEnvironmentKey(env));
      return env;
    },
    read(view) {
      const { session, tx } = unlock === undefined ? state.refresh() : state.current;
      return view(session, tx);
    },
    write,
    start(session, operation) {
      if (operation.type === 'deploy') learn(operation.hidden ?? {});
      return submitOperation(session, config, operation);
    },
    toWallMs: (worldMs: EpochMs) => toWallMs(state.current.session.world, worldMs),
    close() {
      isClosed = true;
      clearTimeout(timer);
      return enqueue(async () => {
        try {
          const isCurrent = realTime && (await lock(0)) === link?.state;
          await (isCurrent ? link?.connection.close() : link?.abandon());
          if (state.current.writer.hasLog()) removeLog(await lock(0));
        } catch (error) {
          await link?.abandon();
          if (getErrorCode(error) !== 'StateLocked') throw error; // That command cleans up.
        } finally {
          link = undefined;
          release();
        }
      });
    },
  };
}

function getErrorCode(error: unknown): UserError['code'] | undefined {
  return error instanceof UserError ? error.code : undefined;
}

/** A busy state directory or a stopped daemon is temporary, and no defect of the server. */
function translateOutage(error: unknown): never {
  const code = getErrorCode(error);
  if (code !== 'StateLocked' && code !== 'EngineUnavailable') throw error;
  throw new ApiError('ServiceUnavailable', (error as UserError).message);
}

import { addMs, reportWait } from '../../base/common/index.ts';
import { hasWaitingTask } from '../../base/store/index.ts';
import {
  interruptOperation,
  listActiveStacks,
  type Stack,
} from '../../cloudformation/engine/index.ts';
import type {
  ConnectOptions,
  RuntimeConnection,
  RuntimeTraits,
} from '../../runtime/backends/backend.ts';
import { getTraits, isRealTime, requireBackend } from '../../runtime/backends/backends.ts';
import type { SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import { createInbox } from '../../runtime/loop/inbox.ts';
import type { World } from '../../runtime/world/index.ts';
import { setStackStopped } from '../../runtime/world/index.ts';
import { listOutdatedServices } from '../containers/outdated-services.ts';
import { findScaling } from '../containers/scaled-services.ts';
import type { ContainerRunner, StackWaiter } from '../containers/stack-waiter.ts';
import { resolveWatchAges, type WatchOptions } from '../containers/task-ages.ts';
import { createWaitNotes } from '../containers/wait-notes.ts';
import { judgesServices, watchStack } from '../containers/watch-stack.ts';
import type { DeploymentWatches } from '../containers/watcher.ts';
import type { OperationOutcome } from '../outcomes/stack-outcome.ts';
import { listStackServices } from '../outcomes/stack-services.ts';
import type { Progress } from '../requests/index.ts';
import type { WatchSession } from '../requests/operations.ts';
import {
  type FunctionFiles,
  type FunctionRunner,
  openFunctions,
} from '../seeding/run-functions.ts';
import type { StackTarget } from '../targets/targets.ts';
import type { Session, Transaction } from '../workspace/transaction.ts';
import { findClusterBlocks } from './cluster-blocks.ts';
import { type ControllerConfig, createEngineContext } from './controllers.ts';
import { createProgressReporter } from './progress.ts';
import { reportOperation } from './report-operation.ts';
import {
  getSettleDeadlineMs,
  isStackSettled,
  type RunContext,
  runWorld,
  syncTime,
} from './run-world.ts';
import { type SettleOutcome, settleServices } from './settle-services.ts';
import { type OperationRequest, type StartedOperation, startOperation } from './start-plan.ts';
import { createStackWaiter, createWorldLoop, type WorldLoop } from './world-loop.ts';

export interface RunnerOptions extends WatchOptions {
  /** The runtime that a deployment requests. With another one, it contacts no cluster to clean up. */
  readonly runtime?: string;
  readonly stabilizeTimeoutMs?: number;
  readonly failFast?: boolean;
  /** Whether progress output should name the stack. */
  readonly hasManyStacks?: boolean;
  /** The account is discarded afterward, so Ctrl-C abandons an operation that takes real time. */
  readonly ephemeral?: boolean;
  readonly watchSession?: Pick<WatchSession, 'isInPlace' | 'onObserving'>;
  /** The command removes the data that policies keep. */
  readonly volumes?: boolean;
  /** Forward container output. */
  readonly follow?: boolean;
  readonly selectStdout?: ConnectOptions['selectStdout'];
  /** If set, custom resource functions are run, using these assets. */
  readonly functionFiles?: FunctionFiles;
  /** Replays function results in a prediction. */
  readonly functions?: FunctionRunner | undefined;
}

export function resolveStabilization(
  { stabilization }: RuntimeTraits,
  { stabilizeTimeoutMs, failFast }: RunnerOptions,
): ControllerConfig['stabilizing'] {
  return {
    limitMs: stabilizeTimeoutMs ?? stabilization.timeoutMs,
    isSet: stabilizeTimeoutMs !== undefined,
    ...(failFast === false && { runsRetries: true }),
    giveUpOn: (failFast ?? stabilization.failFast) ? stabilization.hangCertainty : 'nothing',
    pollIntervalSeconds: stabilization.pollSeconds,
  };
}

const INTERRUPT_EFFECT = 'bringing the stack to a consistent state';

/** Runs the operations of one command concurrently. They share an inbox, so Ctrl-C reaches all. */
export interface OperationRunner extends ContainerRunner {
  /** Names the stacks of a deployment, which can grow once its runtime is known. */
  include(targets: readonly StackTarget[]): void;
  /** Adds a listener for Ctrl-C. */
  onInterrupt(listener: () => void): void;
  /**
   * Starts an operation and waits for it to end.
   *
   * @param onReady - Called if a deployment completes in containers and its tasks are ready, before they are watched
   */
  run(
    session: Session,
    request: OperationRequest,
    seed: number,
    onReady?: (stack: Stack) => void,
  ): Promise<OperationOutcome>;
  /** The watches of the services in containers. */
  readonly watches: DeploymentWatches;
  /** Deploys the edits of a stack without changes, and watches its services. */
  settle(session: Session, stack: Stack, seed: number): Promise<SettleOutcome>;
  /** Finishes the operations that an earlier command left in progress. */
  resume(
    session: Session,
    shouldCancel: (stack: Stack) => boolean,
    options?: { readonly skipsBlocked: boolean },
  ): Promise<readonly OperationOutcome[]>;
  /** Keeps a real-time world running until Ctrl-C. */
  follow(session: Session, effect: string): Promise<void>;
  /** @throws UserError if the world's runtime is not available */
  connect(session: Session): Promise<RuntimeConnection>;
  /** Whether an operation is left in progress because the cluster cannot run its tasks. */
  readonly isBlocked: boolean;
  /** The function results so far, for predictions to replay. */
  readonly functions: FunctionRunner | undefined;
  /** Waits briefly for external work and leaves containers running. */
  close(): Promise<void>;
}

/** An aborted command starts no further operations. */
export function isAborted({ interrupted, isBlocked, lost }: OperationRunner): boolean {
  return interrupted || isBlocked || lost !== undefined;
}

export function createRunner(
  tx: Transaction,
  options: RunnerOptions,
  known: SensitiveValues,
  progress: Progress,
): OperationRunner {
  const inbox = createInbox();
  const { functionFiles: files } = options;
  const functions = files === undefined ? options.functions : openFunctions(files, inbox);
  const { backends, clock, stateDir, store } = tx.workspace;
  const opening = new Map<World, Promise<RuntimeConnection>>();
  const connections = new Set<RuntimeConnection>();
  const findLoss = () => [...connections].find(({ lost }) => lost !== undefined)?.lost;
  let interrupted = false;
  let isBlocked = false;
  let [skippable, signals] = [0, 0];
  const listeners: (() => void)[] = [];
  const listen = (effect: string) =>
    progress.interruptible?.(() => {
      for (const listener of listeners) listener();
      signals += 1;
      const hasOperations = tx.worlds.some(({ engine }) => listActiveStacks(engine).length > 0);
      interrupted ||= skippable === 0 || hasOperations;
      inbox.write({ type: 'signal', signal: 'SIGINT' });
    }, effect);
  const defaultEffect = options.ephemeral ? 'discarding the throwaway account' : INTERRUPT_EFFECT;
  listen(defaultEffect);
  const watches: DeploymentWatches = {
    ages: resolveWatchAges(options),
    services: new Map(),
    get signals() {
      return signals;
    },
    allowSkip() {
      skippable += 1;
      listen('predicting the AWS outcome from the observations so far');
      const end = options.watchSession?.onObserving?.(() => !!stateDir && hasWaitingTask(stateDir));
      return () => {
        end?.();
        skippable -= 1;
        listen(defaultEffect);
      };
    },
    interrupt() {
      interrupted = true;
    },
  };

  const toOptions = ({ world, save }: Session): ConnectOptions => {
    const { note, output } = progress;
    return {
      world,
      worlds: tx.worlds,
      stateDir,
      ...(options.ephemeral && { isEphemeral: true }),
      ...(options.watchSession?.isInPlace && { prefersNewTasks: true }),
      ...(options.volumes && { removesVolumes: true }),
      journal: store.journal,
      inbox,
      known,
      save,
      progress: { ...(note && { note }), ...(output && options.follow && { output }) },
      selectStdout: options.selectStdout,
    };
  };
  const open = (session: Session) => {
    const backend = requireBackend(backends, session.world.kind);
    const opened = backend.open(toOptions(session));
    return backend.server ? reportWait(progress, `the ${backend.server.name}`, opened) : opened;
  };
  const createContext = async (session: Session): Promise<RunContext> => {
    const { world, registry } = session;
    const pending = opening.get(world) ?? open(session);
    opening.set(world, pending);
    const connection = await pending;
    connections.add(connection);
    const learn = (hidden: SensitiveValues['hidden']) => {
      known.hidden = { ...known.hidden, ...hidden };
    };
    const base = { registry, stabilizing: resolveStabilization(getTraits(world), options), learn };
    // A fork that reuses this configuration must not reach the stored worlds.
    const listSiblings = (own: World) => (own === world ? tx.listOtherSessions(world) : []);
    const config = { ...base, listSiblings, ...(functions && { functions }) };
    const shared = { config, connection, clock, inbox, progress, isInterrupted: () => interrupted };
    if (!isRealTime(world)) return shared;
    const onBlocked = () => {
      isBlocked = true;
    };
    return {
      ...shared,
      watches,
      known,
      onBlocked,
      abandonsOnInterrupt: options.ephemeral === true,
    };
  };
  let { hasManyStacks = false } = options;
  const loop = createWorldLoop(progress, () => hasManyStacks);
  /** Registers the work on a stack with the loop, until its outcome is known. */
  const operate = async <T>(
    session: Session,
    subject: Parameters<WorldLoop['begin']>[1],
    seed: number,
    work: (context: RunContext) => Promise<T>,
  ): Promise<T> => {
    const context = await createContext(session);
    syncTime(session.world, clock);
    const release = loop.begin(session.world, subject, seed);
    return work(context).finally(release);
  };
  return {
    include(targets) {
      hasManyStacks = targets.length > 1;
      if (files) Object.assign(files, ...targets.map((target) => target.files.assets));
    },
    get interrupted() {
      return interrupted;
    },
    get isBlocked() {
      return isBlocked;
    },
    get functions() {
      return functions?.replay();
    },
    get lost() {
      return findLoss();
    },
    watches,
    onInterrupt: (listener) => void listeners.push(listener),
    run: (session, request, seed, onReady) =>
      operate(
        session,
        request.type === 'deploy' ? request.plan : request.stack,
        seed,
        async (context) => {
          const engine = createEngineContext(session.world, context.config);
          const started = startOperation(session, engine, request);
          if (request.type !== 'delete') setStackStopped(session.world, started.stack, false);
          const watch = (waiter: StackWaiter) => watchOperation(waiter, context, onReady);
          return awaitOperation(session, context, loop, started, watch);
        },
      ),
    settle: (session, stack, seed) =>
      operate(session, stack, seed, (context) => settleServices(session, context, stack, loop)),
    async resume(session, shouldCancel, { skipsBlocked } = { skipsBlocked: false }) {
      const outcomes: OperationOutcome[] = [];
      for (const stack of listActiveStacks(session.world.engine)) {
        if (findLoss() !== undefined) break;
        progress.note?.(
          `Stack ${stack.stackName} is in ${stack.status}; resuming that operation first`,
        );
        const context = await createContext(session);
        const { operation } = stack; // Null if it finished alongside an earlier stack.
        if (operation !== null && shouldCancel(stack)) interruptOperation(operation);
        const changes = Object.keys(stack.resources).length;
        outcomes.push(await awaitOperation(session, context, loop, { stack, changes }));
      }
      if (skipsBlocked) isBlocked = false;
      return outcomes;
    },
    async follow(session, effect) {
      const context = await createContext(session);
      let isOver = false;
      progress.interruptible?.(() => {
        isOver = true;
        inbox.write({ type: 'signal', signal: 'SIGINT' });
      }, effect);
      const until = () => isOver || context.connection.lost !== undefined;
      const { entries } = session.world.record;
      await runWorld(
        session,
        context,
        until,
        createProgressReporter(progress, [], false, entries.length),
      );
    },
    connect: async (session) => (await createContext(session)).connection,
    createWaiter: async (session, stack) =>
      createStackWaiter(loop, { session, context: await createContext(session), stack }),
    async runCancelable(effect, work) {
      const cancel = new AbortController();
      progress.interruptible?.(() => {
        interrupted = true;
        cancel.abort();
      }, effect);
      try {
        return await work(cancel.signal);
      } finally {
        cancel.abort(); // Work that is left after an error must not outlive the command.
        listen(defaultEffect);
      }
    },
    async close() {
      functions?.close();
      for (const connection of connections) await connection.close();
      for (const { kind } of tx.worlds.filter(
        (world) => isRealTime(world) && !opening.has(world),
      )) {
        const { server } = requireBackend(backends, kind);
        const isRequested = (options.runtime ?? kind) === kind;
        if (isRequested || server?.probe !== undefined)
          await server?.removeUnused?.(toOptions(tx.session(kind)));
      }
    },
  };
}

async function awaitOperation(
  session: Session,
  context: RunContext,
  loop: WorldLoop,
  { stack, changes, cost }: StartedOperation,
  watch?: (waiter: StackWaiter) => Promise<void>,
): Promise<OperationOutcome> {
  const { world } = session;
  const { connection } = context;
  const { model } = stack;
  const sinceMs = addMs(world.nowMs, 1); // A canceled operation has the chance to roll back.
  const findBlocks = () =>
    stack.operation === null ? [] : findClusterBlocks(world, stack, sinceMs);
  const isOver = () =>
    connection.lost !== undefined ||
    findBlocks().length > 0 ||
    (context.abandonsOnInterrupt === true && context.isInterrupted()) ||
    isStackSettled(world, stack, context.isInterrupted());
  const wakeAtMs = () => getSettleDeadlineMs(stack);
  const waiter = createStackWaiter(loop, {
    session,
    context,
    stack,
    observe: (): void => notes?.update(),
  });
  const notes = isRealTime(world) ? createWaitNotes(waiter) : undefined;
  const observe = () => {
    cost?.observe();
    notes?.update();
  };
  await loop.until({ session, context, stack, isOver, wakeAtMs, observe });
  const blocks = findBlocks();
  if (blocks.length > 0) context.onBlocked?.();
  if (!context.isInterrupted()) await notes?.finish();
  if (/^(CREATE|UPDATE)_COMPLETE$/.test(stack.status)) await watch?.(waiter);
  if (!context.isInterrupted()) await Promise.all([connection.flush?.(), notes?.finish()]);
  const lost = stack.operation === null ? undefined : connection.lost;
  return reportOperation(session, { stack, model, changes, lost, blocks, cost });
}

/** The record of an operation includes the watch, because its prediction repeats what the tasks did. */
async function watchOperation(
  waiter: StackWaiter,
  { watches, known }: RunContext,
  onReady?: (stack: Stack) => void,
): Promise<void> {
  const { world, stack } = waiter;
  if (watches === undefined || !judgesServices(world)) return;
  const except = [
    ...(await listOutdatedServices(world, stack, known)).filter(({ canForce }) => canForce),
    ...listStackServices(world, stack).filter((one) => findScaling(world, one, known)),
  ];
  await watchStack(waiter, watches, { known, except, onReady: () => onReady?.(stack) });
}

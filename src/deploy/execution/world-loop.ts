import { setImmediate as macrotask } from 'node:timers/promises';
import type { Environment, EpochMs } from '../../base/common/index.ts';
import { addMs } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { getTraits, isRealTime } from '../../runtime/backends/backends.ts';
import { beginOperation, joinOperation, type World } from '../../runtime/world/index.ts';
import type { StackWaiter } from '../containers/stack-waiter.ts';
import type { Progress } from '../requests/index.ts';
import type { Session } from '../workspace/transaction.ts';
import { findClusterBlocks } from './cluster-blocks.ts';
import { createProgressReporter } from './progress.ts';
import { type RunContext, runWorld } from './run-world.ts';

export interface WaitCondition {
  readonly session: Session;
  readonly context: RunContext;
  readonly stack: Stack;
  isOver(): boolean;
  /** The next time at which `isOver` can change without an event. */
  wakeAtMs(): EpochMs | undefined;
  /** Called between the rounds of the event loop. */
  readonly observe?: (() => void) | undefined;
}

/**
 * Drives the concurrent operations of a command. When one finishes, time stands still until its
 * dependents have started.
 */
export interface WorldLoop {
  /** Registers an operation. Call the returned function once its outcome has been reported. */
  begin(
    world: World,
    of: { readonly place: Environment; readonly stackName: string },
    seed: number,
  ): Release;
  until(awaited: WaitCondition): Promise<void>;
}

type Release = () => void;

interface Waiter extends WaitCondition {
  resolve(): void;
  reject(error: unknown): void;
}

/** Overlapping operations in one world, which share a record and random state. */
interface OperationGroup {
  unreported: number;
  readonly stacks: Stack[];
  watch(world: World): void;
}

export function createWorldLoop(progress: Progress, hasManyStacks = () => false): WorldLoop {
  let waiting: Waiter[] = [];
  let isRunning = false;
  const groups = new Map<World, OperationGroup>();
  const getGroup = (world: World): OperationGroup => {
    const known = groups.get(world);
    if (known !== undefined) return known;
    const stacks: Stack[] = [];
    const created = {
      unreported: 0,
      stacks,
      watch: createProgressReporter(progress, stacks, hasManyStacks()),
    };
    groups.set(world, created);
    return created;
  };

  const runUntilOver = async ({ session, context }: Waiter) => {
    const waiters = waiting.filter((waiter) => waiter.session === session);
    const isOver = () => {
      for (const { observe } of waiters) observe?.();
      return waiters.some((waiter) => waiter.isOver());
    };
    const wakeAtMs = () => findEarliest(waiters.map((waiter) => waiter.wakeAtMs()));
    await runWorld(session, context, isOver, getGroup(session.world).watch, wakeAtMs);
    const finished = waiters.filter((waiter) => waiter.isOver());
    waiting = waiting.filter((waiter) => !finished.includes(waiter));
    for (const waiter of finished) waiter.resolve();
  };
  const run = async () => {
    try {
      for (;;) {
        await macrotask(); // Let every operation of this instant start first.
        const [first] = waiting;
        if (first === undefined) return;
        await runUntilOver(first);
      }
    } catch (error) {
      const all = waiting;
      waiting = [];
      for (const waiter of all) waiter.reject(error);
    } finally {
      isRunning = false;
    }
  };

  return {
    begin(world, { place, stackName }, seed) {
      const group = getGroup(world);
      if (group.unreported > 0) joinOperation(world, place, stackName);
      else {
        group.stacks.length = 0;
        beginOperation(world, place, stackName, seed);
        if (isRealTime(world)) world.record.startedAtMs = world.nowMs;
        getTraits(world).resetAssumptions(world);
      }

      group.unreported += 1;
      return () => {
        group.unreported -= 1;
      };
    },
    until(awaited) {
      const { stacks } = getGroup(awaited.session.world);
      if (!stacks.includes(awaited.stack)) stacks.push(awaited.stack);
      const finished = new Promise<void>((resolve, reject) => {
        waiting.push({ ...awaited, resolve, reject });
      });
      if (!isRunning) {
        isRunning = true;
        void run();
      }
      return finished;
    },
  };
}

/** The age of a task changes without an event. */
const POLL_MS = 250;

export function createStackWaiter(
  loop: WorldLoop,
  subject: Omit<WaitCondition, 'isOver' | 'wakeAtMs'>,
): StackWaiter {
  const { world } = subject.session;
  const { config, progress, connection, inbox, isInterrupted, onBlocked } = subject.context;
  const isCutOff = (): boolean => isInterrupted() || connection.lost !== undefined;
  const sinceMs = world.nowMs;
  return {
    world,
    stack: subject.stack,
    stabilizing: config.stabilizing,
    tasks: connection.tasks,
    isCutOff,
    listBlocks() {
      const blocks = findClusterBlocks(world, subject.stack, sinceMs);
      if (blocks.length > 0) onBlocked?.();
      return blocks;
    },
    isCurrent: () => inbox.isEmpty,
    note: (text, kind) => progress.note?.(text, kind),
    until: (isOver, pollMs = POLL_MS) =>
      loop.until({
        ...subject,
        isOver: () => isCutOff() || isOver(),
        wakeAtMs: () => addMs(world.nowMs, pollMs),
      }),
    flush: async () => connection.flush?.(),
  };
}

function findEarliest(instants: readonly (EpochMs | undefined)[]): EpochMs | undefined {
  const known = instants.filter((at) => at !== undefined);
  return known.length === 0 ? undefined : (Math.min(...known) as EpochMs);
}

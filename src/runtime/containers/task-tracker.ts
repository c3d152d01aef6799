import { setMaxListeners } from 'node:events';
import type { EnvironmentKey, TaskId } from '../../base/common/index.ts';
import type { DriverContext, TrackedTask } from './context.ts';
import type { ContainerTask, ContainerTaskEvent } from './state.ts';
import { TaskInterruptedError } from './tasks/interruptions.ts';
import { ContainerStartError } from './tasks/start-failure.ts';

/** Tracks the operations of one command by task. */
export interface TaskTracker<Context extends DriverContext = DriverContext> {
  /** Drops events after the engine is lost or the tracker closes. */
  readonly context: Context;
  readonly closing: AbortSignal;
  isOpen(): boolean;
  getOrAdd(env: EnvironmentKey, task: ContainerTask): TrackedTask;
  find(task: TaskId): TrackedTask | undefined;
  all(): readonly TrackedTask[];
  /** Marks an operation as pending and reports its failure. */
  track(tracked: TrackedTask, operation: Promise<void>): void;
  fail(error: unknown): void;
  forget(tracked: TrackedTask): void;
  close(): void;
}

const ENDINGS: readonly ContainerTaskEvent['type'][] = [
  'container-ended',
  'start-failed',
  'interrupted',
];

/** @param describeLoss - returns a reason if an error means that the engine cannot be used */
export function createTaskTracker<Context extends DriverContext>(
  baseContext: Context,
  describeLoss: (error: unknown) => string | undefined,
): TaskTracker<Context> {
  let state: 'open' | 'lost' | 'closed' = 'open';
  const tasks = new Map<TaskId, TrackedTask>();
  const closing = new AbortController();
  setMaxListeners(0, closing.signal); // Every task can have a request in flight.
  const context: Context = {
    ...baseContext,
    emit(env, event) {
      if (state !== 'open') return;
      const wasMissed = tasks.get(event.task)?.isAdopting && ENDINGS.includes(event.type);
      baseContext.emit(env, wasMissed ? { ...event, wasMissed } : event);
    },
  };
  return {
    context,
    closing: closing.signal,
    fail,
    isOpen: () => state === 'open',
    find: (task) => tasks.get(task),
    all: () => [...tasks.values()],
    getOrAdd(env, task) {
      const id = task.spec.task;
      const existing = tasks.get(id);
      if (existing !== undefined) return existing;
      const tracked: TrackedTask = {
        env,
        task,
        pending: new Set(),
        starts: new Map(),
        ending: new AbortController(),
        closing: closing.signal,
        refused: [],
        targets: new Map(),
        others: () => [...tasks.values()].filter((other) => other !== tracked),
      };
      tasks.set(id, tracked);
      return tracked;
    },
    track({ env, task, pending }, operation) {
      const promise = operation
        .catch((error: unknown) => {
          if (error instanceof ContainerStartError) {
            context.emit(env, { type: 'start-failed', task: task.spec.task, ...error.failure });
          } else if (error instanceof TaskInterruptedError) {
            context.emit(env, {
              type: 'interrupted',
              task: task.spec.task,
              problem: error.problem,
            });
          } else fail(error);
        })
        .finally(() => pending.delete(promise));
      pending.add(promise);
    },
    forget: ({ task }) => void tasks.delete(task.spec.task),
    close() {
      state = 'closed';
      closing.abort();
    },
  };

  function fail(error: unknown): void {
    if (state !== 'open') return; // canceled operations are expected to fail
    const reason = describeLoss(error);
    if (reason === undefined) return context.onDefect(error);
    state = 'lost';
    context.onLost(reason);
  }
}

import type { Interruption, TaskStopCause, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import { enqueue, MINUTE_MS } from '../../../base/common/index.ts';
import type { ContainerStepContext } from '../context.ts';
import type { ContainerTask } from '../state.ts';
import { toTaskContainerViews } from './container-views.ts';

/** Thrown by an engine that loses or cannot create a task for a reason of its own. */
export class TaskInterruptedError extends Error {
  readonly problem: Interruption;

  constructor(problem: Interruption) {
    super(problem.text);
    this.problem = problem;
  }
}

/** A problem persists if it interrupts this many generations of a service's tasks in a row. */
const PERSISTENT_ROUNDS = 5;
const STREAK_GAP_MS = MINUTE_MS;
const RETRY_MS = 2_000;

/** Returns how many generations were interrupted just before a task that starts now. */
export function countInterruptedRounds(
  { state, nowMs }: ContainerStepContext,
  { owner }: WorkloadSpec,
): number {
  const streak = owner === null ? undefined : state.interruptions?.[owner];
  return streak !== undefined && nowMs - streak.atMs < STREAK_GAP_MS ? streak.rounds : 0;
}

/** Tasks that are interrupted together, such as those of one node, count as one generation. */
export function recordInterruption(
  context: ContainerStepContext,
  { spec, interruptedRounds = 0 }: ContainerTask,
  problem: Interruption,
): TaskStopCause {
  const { state, nowMs } = context;
  const because = { kind: 'interrupted', onlyHere: problem, retryMs: RETRY_MS } as const;
  if (spec.owner === null) return because;
  // A task that is stopping is about to release its share of a quota.
  const awaitsRelease =
    problem.needsCapacity === true &&
    Object.values(state.tasks).some(({ because }) => because?.kind === 'asked-to-stop');
  const own = interruptedRounds + (awaitsRelease ? 0 : 1);
  const rounds = Math.max(own, countInterruptedRounds(context, spec));
  const judged: Interruption =
    own >= PERSISTENT_ROUNDS ? { ...problem, isPersistent: true } : problem;
  const streak = { rounds, atMs: nowMs, problem: judged };
  state.interruptions = { ...state.interruptions, [spec.owner]: streak };
  return { ...because, onlyHere: judged };
}

export function reportDelay(
  { state }: ContainerStepContext,
  task: ContainerTask,
  ms?: number,
): void {
  const containers = toTaskContainerViews(task);
  enqueue(state.seen, { type: 'delayed', task: task.spec.task, containers, ...(ms && { ms }) });
}

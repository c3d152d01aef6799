// Records the tasks of services that fail, and removes the proof of their version.

import { type EpochMs, SECOND_MS } from '../../../base/common/index.ts';
import type { ContainerExit, ContainerRuntimeState, ContainerTask, Crash } from '../state.ts';
import { getExtraTimeMs } from '../state.ts';
import { identifyVersion } from '../task-plan.ts';

/** What ended a task, or one of its essential containers. */
export type FailureCause =
  | { readonly kind: 'exit'; readonly container: string; readonly exit: ContainerExit }
  | { readonly kind: 'start'; readonly container: string; readonly reason: string }
  | { readonly kind: 'check' };

export type TaskFailure = FailureCause & {
  readonly task: ContainerTask;
  readonly attemptAtMs: EpochMs;
  readonly atMs: EpochMs;
  /** For how long the container had run, without the time that it lost to this machine. */
  readonly ranMs: number;
  /** Whether it exited with 0 after AWS would have counted it as healthy, as some workers do. */
  readonly isOnPurpose: boolean;
};

export interface FailureContext {
  readonly state: ContainerRuntimeState;
  readonly nowMs: EpochMs;
  /** Receives each failure that happens while this command runs. */
  onFailure?(failure: TaskFailure): void;
}

/** ECS counts a task without health checks as healthy at this age (ECS rule 2.10). */
const SETTLED_MS = 40 * SECOND_MS;

/** A clean exit, and those after SIGINT, SIGKILL and SIGTERM, as with `docker stop`. */
const DELIBERATE_CODES = [0, 130, 137, 143];

export function isDeliberateExit({ exitCode, outOfMemory }: ContainerExit): boolean {
  return DELIBERATE_CODES.includes(exitCode) && !outOfMemory;
}

export function recordFailure(
  { state, nowMs, onFailure }: FailureContext,
  task: ContainerTask,
  cause: FailureCause,
): void {
  if (task.spec.owner === null) return;
  const exit = cause.kind === 'exit' ? cause.exit : undefined;
  const { startedAtMs } = (cause.kind === 'exit' && task.containers[cause.container]) || {};
  const ranMs = (exit?.ranMs ?? nowMs - (startedAtMs ?? nowMs)) - getExtraTimeMs(task);
  const isOnPurpose = exit?.exitCode === 0 && ranMs >= SETTLED_MS;
  if (!isOnPurpose) removeProof(state, task);
  if (cause.kind === 'exit') recordCrash(state, task, cause.container, { ...cause.exit, ranMs });
  const { attemptAtMs = 0 as EpochMs } = task;
  if (!task.wasFoundStopped)
    onFailure?.({ ...cause, task, attemptAtMs, atMs: nowMs, ranMs, isOnPurpose });
}

/** Remembers at what age a version has crashed, so that the next watch outlasts it. */
export function recordCrash(
  state: ContainerRuntimeState,
  task: ContainerTask,
  container: string,
  exit: ContainerExit,
): void {
  const { spec, wasFoundStopped } = task;
  if (spec.owner === null || isDeliberateExit(exit) || exit.isPreStart) return;
  const { exitCode, outOfMemory, logTail, ranMs = 0 } = exit;
  const crash: Crash = {
    ...identifyVersion(task),
    container,
    exit: { exitCode, outOfMemory, logTail },
    ranMs,
    ...(wasFoundStopped && { isMissed: true }),
  };
  state.crashes = { ...state.crashes, [spec.owner]: crash };
}

export function removeProof(
  { watchResults }: ContainerRuntimeState,
  { spec }: ContainerTask,
): void {
  const result = watchResults?.[spec.owner ?? ''];
  if (result && result.proof?.deployment === spec.labels['deployment']) delete result.proof;
}

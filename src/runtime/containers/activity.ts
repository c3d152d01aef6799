/** Distinguishes a program that is still starting from one that has nothing to do, by its CPU use. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { FailureSigns } from '../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../base/common/index.ts';
import type { DriverContext, TargetHistory, TrackedTask } from './context.ts';
import type { TargetAccess } from './engine.ts';

/** Of one CPU. Answering health checks takes less, and a program that is starting takes more. */
const IDLE_CPU_SHARE = 0.05;
const SAMPLE_INTERVAL_MS = 3 * SECOND_MS;
/** CPU use is averaged over this many intervals, and over at least two. */
const WINDOW_INTERVALS = 4;
const MIN_INTERVALS = 2;
/** Early checks repeat every second until the target is healthy, unless they time out. */
const RECENT_CHECK_MS = 10 * SECOND_MS;

export interface CpuSample {
  readonly atMs: number;
  /** The task's total CPU time. Undefined if the engine does not measure it. */
  readonly cpuMs: number | undefined;
}

/** @param samples - Oldest first */
export function classifyActivity(samples: readonly CpuSample[]): FailureSigns['activity'] {
  const window = samples.slice(-WINDOW_INTERVALS - 1);
  const [first, last] = [window[0], window.at(-1)];
  if (window.length <= MIN_INTERVALS || first?.cpuMs === undefined || last?.cpuMs === undefined)
    return 'unknown';
  const usedMs = last.cpuMs - first.cpuMs;
  if (usedMs < 0) return 'unknown'; // A container has exited.
  return usedMs > IDLE_CPU_SHARE * (last.atMs - first.atMs) ? 'busy' : 'idle';
}

/** Reports a task's activity while it awaits a health check. Does nothing if that is under way. */
export async function watchActivity(
  context: DriverContext,
  access: TargetAccess,
  tracked: TrackedTask,
): Promise<void> {
  const { task, env } = tracked;
  if (tracked.isMeasured) return;
  tracked.isMeasured = true;
  const samples: CpuSample[] = [];
  for (;;) {
    await sleep(SAMPLE_INTERVAL_MS, undefined, { ref: false });
    if (tracked.ending.signal.aborted || tracked.closing.aborted) return;
    if (!awaitsHealthCheck(tracked)) break;
    samples.push({ cpuMs: await access.readCpuTimeMs(task), atMs: performance.now() });
    const activity = classifyActivity(samples);
    if (activity !== (task.activity ?? 'unknown'))
      context.emit(env, { type: 'activity', task: task.spec.task, activity });
  }
  delete tracked.isMeasured;
  if (task.activity)
    context.emit(env, { type: 'activity', task: task.spec.task, activity: 'unknown' });
}

function awaitsHealthCheck({
  task: { spec, containers, probes = {} },
  targets,
}: TrackedTask): boolean {
  const isRecent = ({ earlyCheckMs }: TargetHistory) =>
    earlyCheckMs !== undefined && performance.now() - earlyCheckMs < RECENT_CHECK_MS;
  return (
    [...targets.values()].some(isRecent) ||
    Object.values(probes).some(({ hasPassed }) => !hasPassed) ||
    spec.containers.some(
      ({ name, healthCheck }) => healthCheck && containers[name]?.healthStatus !== 'HEALTHY',
    )
  );
}

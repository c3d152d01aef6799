/** Measures the time that starting tasks lose to a busy machine or to emulation. */
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { getWatchedAgeMs, MAX_CPU_WAIT_MS } from '../../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../../base/common/index.ts';
import {
  type CpuReading,
  computeLostMs,
  FAIR_SHARE,
  type TaskTracker,
  type TrackedTask,
  toContainerName,
} from '../../containers/index.ts';
import { countRunnableThreads, readCpuTimeMs } from '../client/stats.ts';
import type { DockerContext } from '../context.ts';

interface CpuWatch {
  /** When its latest container started. */
  sinceMs: number;
  readonly readings: Map<string, CpuReading>;
  /** The latest answer about each container's threads, and the request that is under way. */
  readonly threads: Map<string, { count?: number | undefined; pending?: Promise<void> }>;
  lostMs: number;
  busyMs: number;
  isWaiting: boolean;
}

interface CpuInterval {
  readonly lostMs: number;
  readonly busyMs: number;
}

const INTERVAL_MS = SECOND_MS;
/** AWS watches a task without health checks for this long. */
const START_MS = 40 * SECOND_MS;
/** A starved task is not ready until it has had this much time, in which a faulty one would exit. */
const MIN_RUN_MS = 3 * SECOND_MS;
const CPU_UNITS = 1024;
/** Of one CPU. Without a list of threads, a container that uses more is taken to want more. */
const ACTIVE_SHARE = 0.02;

const watches = new WeakMap<TrackedTask, CpuWatch>();

/** Reports the time that each task has lost, until the tracker closes. */
export async function watchTaskCpu(tracker: TaskTracker<DockerContext>): Promise<void> {
  while (tracker.isOpen()) {
    await sleep(INTERVAL_MS, undefined, { signal: tracker.closing, ref: false });
    await Promise.all(tracker.all().map((tracked) => measureTask(tracker.context, tracked)));
  }
}

/** Makes the time before a container's first reading count. A new program wants the CPU. */
export function recordCpuStart(tracked: TrackedTask, container: string): void {
  const watch = getWatch(tracked);
  watch.sinceMs = performance.now();
  watch.readings.set(container, { atMs: watch.sinceMs, cpuMs: 0, runnable: 1 });
}

/** Resolves when a task has had the time to crash that it has on an idle machine. */
export async function waitForCpu(tracked: TrackedTask): Promise<void> {
  for (;;) {
    const watch = watches.get(tracked);
    if (!watch?.isWaiting || watch.lostMs >= MAX_CPU_WAIT_MS || !isStarting(tracked, watch)) return;
    if (performance.now() - watch.sinceMs - watch.lostMs >= MIN_RUN_MS) return;
    await sleep(INTERVAL_MS, undefined, { signal: tracked.closing });
  }
}

async function measureTask(context: DockerContext, tracked: TrackedTask): Promise<void> {
  const { env, task, isEmulated } = tracked;
  const running = Object.keys(task.containers).filter(
    (name) => task.containers[name]?.status === 'running',
  );
  if (running.length === 0) return;
  const watch = getWatch(tracked);
  if (!isStarting(tracked, watch)) watch.readings.clear();
  const measured = isStarting(tracked, watch) ? running : [];
  const intervals = await Promise.all(
    measured.map((name) => measureContainer(context, tracked, name, watch)),
  );
  const getLongest = (key: keyof CpuInterval) =>
    Math.round(Math.max(0, ...intervals.map((one) => one?.[key] ?? 0)));
  const ms = getLongest('lostMs');
  const busyMs = task.isRunning ? getLongest('busyMs') : 0;
  if (ms === 0 && busyMs === 0 && !watch.isWaiting && !task.cpuWait?.isBusy) return;
  watch.lostMs += ms;
  watch.busyMs += busyMs;
  watch.isWaiting = ms > 0;
  const wait = { lostMs: watch.lostMs, busyMs: watch.busyMs, isWaiting: watch.isWaiting };
  context.emit(env, {
    type: 'cpu-wait',
    task: task.spec.task,
    wait: { ...wait, isBusy: busyMs > 0, ...(isEmulated && { isEmulated }) },
  });
}

function getWatch(tracked: TrackedTask): CpuWatch {
  const { lostMs = 0, busyMs = 0, isWaiting = false } = tracked.task.cpuWait ?? {};
  const watch = watches.get(tracked) ?? {
    sinceMs: performance.now(),
    readings: new Map(),
    threads: new Map(),
    lostMs,
    busyMs,
    isWaiting,
  };
  watches.set(tracked, watch);
  return watch;
}

/** Returns undefined unless the container has two readings. */
async function measureContainer(
  context: DockerContext,
  tracked: TrackedTask,
  container: string,
  watch: CpuWatch,
): Promise<CpuInterval | undefined> {
  const to = await readContainer(context, tracked, container, watch);
  const from = watch.readings.get(container);
  if (to === undefined) return undefined;
  watch.readings.set(container, to);
  if (from === undefined) return undefined;
  const share = getShare(tracked);
  const elapsedMs = to.atMs - from.atMs;
  const lostMs = computeLostMs(from, to, share, tracked.isEmulated === true);
  watch.readings.set(container, { ...to, slowdown: elapsedMs / Math.max(1, elapsedMs - lostMs) });
  // Most programs start on one thread.
  const usesShare = to.cpuMs - from.cpuMs >= FAIR_SHARE * Math.min(share, 1) * elapsedMs;
  return { lostMs, busyMs: lostMs > 0 || usesShare ? elapsedMs : 0 };
}

/** Lists threads only if the container used some, but not all, of its share. */
async function readContainer(
  { daemon, home }: DockerContext,
  tracked: TrackedTask,
  container: string,
  watch: CpuWatch,
): Promise<CpuReading | undefined> {
  const before = watch.readings.get(container);
  const name = toContainerName(home, tracked.task.spec.task, container);
  const cpuMs = await readCpuTimeMs(daemon, [name]);
  if (cpuMs === undefined) return undefined;
  const atMs = performance.now();
  const used = before && (cpuMs - before.cpuMs) / (atMs - before.atMs);
  // A starved container can get no CPU time at all.
  if (used === 0 && !watch.isWaiting) return { atMs, cpuMs, runnable: 0 };
  if (used !== undefined && used >= FAIR_SHARE * getShare(tracked) && !tracked.isEmulated)
    return { atMs, cpuMs, runnable: 1 };
  const runnable = await readThreadCount(daemon, name, watch, tracked.closing);
  if (runnable !== undefined) return { atMs, cpuMs, runnable };
  // Windows has no load average, so only emulation counts there.
  const isSlow = tracked.isEmulated || (loadavg()[0] ?? 0) > availableParallelism();
  return { atMs, cpuMs, runnable: isSlow && (used ?? 0) > ACTIVE_SHARE ? 1 : 0 };
}

/** Uses an earlier answer while the daemon is slow, as it is during an exec in a starved container. */
async function readThreadCount(
  daemon: DockerContext['daemon'],
  name: string,
  { threads }: CpuWatch,
  closing: AbortSignal,
): Promise<number | undefined> {
  const known = threads.get(name) ?? {};
  threads.set(name, known);
  known.pending ??= countRunnableThreads(daemon, name, closing).then((count) => {
    known.count = count;
    delete known.pending;
  });
  await Promise.race([known.pending, sleep(INTERVAL_MS, undefined, { ref: false })]);
  return known.count;
}

/** A task without a size can use a whole CPU of its instance. */
function getShare({ task }: TrackedTask): number {
  return (task.spec.cpuUnits || CPU_UNITS) / CPU_UNITS;
}

/** Whether the task is new, or anything waits for one of its containers. */
function isStarting(
  { task: { spec, containers, isRunning }, targets, ending }: TrackedTask,
  { sinceMs, lostMs, busyMs }: CpuWatch,
): boolean {
  if (ending.signal.aborted) return false;
  return (
    !isRunning ||
    performance.now() - sinceMs < getWatchedAgeMs(START_MS, lostMs, busyMs) ||
    [...targets.values()].some(({ isFailing }) => isFailing) ||
    spec.containers.some(
      ({ name, healthCheck }) => healthCheck && containers[name]?.healthStatus !== 'HEALTHY',
    )
  );
}

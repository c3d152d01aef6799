/** Measures the time that starting tasks lose to a busy machine or to emulation. */
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_MS } from '../../../base/common/index.ts';
import {
  type CpuReading,
  computeLostMs,
  FAIR_SHARE,
  MAX_CPU_WAIT_MS,
  type TaskTracker,
  type TrackedTask,
  toContainerName,
} from '../../containers/index.ts';
import { countRunnableThreads, readCpuTimeMs } from '../client/stats.ts';
import type { DockerContext } from '../context.ts';

interface CpuWatch {
  readonly sinceMs: number;
  readings: ReadonlyMap<string, CpuReading>;
  /** The latest answer about each container's threads, and the request that is under way. */
  readonly threads: Map<string, { count?: number | undefined; pending?: Promise<void> }>;
  lostMs: number;
  isWaiting: boolean;
}

const INTERVAL_MS = SECOND_MS;
/** A task without health checks is measured for as long as AWS watches it. */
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
  const watch = watches.get(tracked) ?? {
    sinceMs: performance.now(),
    readings: new Map(),
    threads: new Map(),
    lostMs: task.cpuWait?.lostMs ?? 0,
    isWaiting: task.cpuWait?.isWaiting ?? false,
  };
  watches.set(tracked, watch);
  const before = watch.readings;
  const measured = isStarting(tracked, watch) ? running : [];
  const entries = await Promise.all(
    measured.map(async (name) => {
      const reading = await readContainer(context, tracked, name, watch);
      return reading === undefined ? [] : [[name, reading] as const];
    }),
  );
  watch.readings = new Map(entries.flat());
  const losses = [...watch.readings].map(([name, reading]) =>
    computeLostMs(before.get(name) ?? reading, reading, getShare(tracked), isEmulated === true),
  );
  const ms = Math.round(Math.max(0, ...losses));
  if (ms === 0 && !watch.isWaiting) return;
  watch.lostMs += ms;
  watch.isWaiting = ms > 0;
  const wait = { lostMs: watch.lostMs, isWaiting: ms > 0, ...(isEmulated && { isEmulated }) };
  context.emit(env, { type: 'cpu-wait', task: task.spec.task, wait });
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
  if (used === 0) return { atMs, cpuMs, runnable: 0 };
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
  { sinceMs, lostMs }: CpuWatch,
): boolean {
  if (ending.signal.aborted) return false;
  return (
    !isRunning ||
    performance.now() - sinceMs - lostMs < START_MS ||
    [...targets.values()].some(({ isFailing }) => isFailing) ||
    spec.containers.some(
      ({ name, healthCheck }) => healthCheck && containers[name]?.healthStatus !== 'HEALTHY',
    )
  );
}

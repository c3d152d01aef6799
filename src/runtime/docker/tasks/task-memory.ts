import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerDefinition, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../../base/common/index.ts';
import {
  type ContainerExit,
  type ContainerTask,
  getContainerDefinition,
  type TaskTracker,
  type TrackedTask,
  toContainerName,
} from '../../containers/index.ts';
import { inspectContainer, killContainer } from '../client/containers.ts';
import { readHeldBytes } from '../client/stats.ts';
import type { DockerContext } from '../context.ts';
import { MEBIBYTE } from '../settings.ts';

/** MiB by container name. */
type MemoryUse = NonNullable<ContainerExit['taskMemoryUse']>;

interface MemoryWatch {
  /** Checks run one at a time, so that one shortage kills one container. */
  queue: Promise<unknown>;
  /** The latest totals, oldest first. */
  readonly samples: { readonly atMs: number; readonly mebibytes: number }[];
  /** The task's memory use when each container was killed. */
  readonly kills: Map<string, MemoryUse>;
  isUnmeasured?: true;
}

const INTERVAL_MS = 500;
/** Growth is measured across this many samples, because a throttled process grows in bursts. */
const SAMPLES_KEPT = 4;
/** How long a task that is heading for its limit is kept from becoming ready. */
const GROWTH_WAIT_MS = 15 * SECOND_MS;

const watches = new WeakMap<ContainerTask, MemoryWatch>();

/** Whether the containers can exceed the task's memory without any exceeding its own limit. */
function canExceedTaskMemory({ containers, memoryMebibytes: limit }: WorkloadSpec): boolean {
  if (!limit) return false;
  return containers.reduce((sum, one) => sum + (one.memoryMebibytes ?? limit), 0) > limit;
}

/**
 * Enforces each task's memory limit across its containers until the tracker closes. The Docker API
 * cannot put a limit on a shared control group, so this does the work of the kernel.
 */
export async function watchTaskMemory(tracker: TaskTracker<DockerContext>): Promise<void> {
  while (tracker.isOpen()) {
    await sleep(INTERVAL_MS, undefined, { signal: tracker.closing, ref: false });
    await Promise.all(tracker.all().map((tracked) => checkTaskMemory(tracker.context, tracked)));
  }
}

/** Checks a task, and keeps checking while its memory use grows fast enough to reach the limit. */
export async function waitForSteadyMemory(
  context: DockerContext,
  tracked: TrackedTask,
): Promise<void> {
  const endsAtMs = Date.now() + GROWTH_WAIT_MS;
  while ((await checkTaskMemory(context, tracked)) && Date.now() < endsAtMs)
    await sleep(INTERVAL_MS, undefined, { signal: tracked.closing });
}

/** Returns the task's memory use if that is why the container was killed. */
export function findMemoryKill(task: ContainerTask, container: string): MemoryUse | undefined {
  return watches.get(task)?.kills.get(container);
}

/** Call before a container restarts. */
export function forgetMemoryKill(task: ContainerTask, container: string): void {
  watches.get(task)?.kills.delete(container);
}

/** Resolves to whether the task is heading for its limit. */
async function checkTaskMemory(context: DockerContext, tracked: TrackedTask): Promise<boolean> {
  if (!canExceedTaskMemory(tracked.task.spec)) return false;
  const watch = watches.get(tracked.task) ?? {
    queue: Promise.resolve(),
    samples: [],
    kills: new Map(),
  };
  watches.set(tracked.task, watch);
  const check = watch.queue.then(() => enforceLimit(context, tracked, watch));
  watch.queue = Promise.allSettled([check]); // The caller gets the error.
  return check;
}

async function enforceLimit(
  context: DockerContext,
  tracked: TrackedTask,
  watch: MemoryWatch,
): Promise<boolean> {
  const { samples, kills } = watch;
  const { task, memoryMebibytes: limit = 0 } = tracked.task.spec;
  const read = () => readMemoryUse(context, tracked, watch);
  let use = await read();
  // Containers are not read at the same instant, so memory that one has just freed can count twice.
  if (sumUse(use) > limit) use = await read();
  const mebibytes = sumUse(use);
  const victim = selectVictim(tracked.task.spec, use);
  if (victim === undefined || tracked.ending.signal.aborted || tracked.closing.aborted)
    return false;
  if (mebibytes > limit) {
    kills.set(victim, use);
    samples.length = 0;
    if (!getContainerDefinition(tracked.task, victim).essential) {
      const text = `Tasks work without container ${victim}, which was killed because the containers together exceeded the task's memory of ${limit} MiB`;
      context.emit(tracked.env, { type: 'assumed', task, text });
    }
    const name = toContainerName(context.home, task, victim);
    await killContainer(context.daemon, name, tracked.closing);
    return false;
  }
  const atMs = Date.now();
  samples.push({ atMs, mebibytes });
  if (samples.length > SAMPLES_KEPT) samples.shift();
  const [oldest = { atMs, mebibytes }] = samples;
  const perMs = (mebibytes - oldest.mebibytes) / Math.max(INTERVAL_MS, atMs - oldest.atMs);
  return mebibytes + perMs * GROWTH_WAIT_MS > limit;
}

/** Returns nothing unless several containers run, because the daemon limits a single one. */
async function readMemoryUse(
  context: DockerContext,
  { env, task, ending }: TrackedTask,
  watch: MemoryWatch,
): Promise<MemoryUse> {
  const { task: id, memoryMebibytes: limit } = task.spec;
  const running = Object.keys(task.containers).filter(
    (name) => task.containers[name]?.status === 'running' && !watch.kills.has(name),
  );
  if (running.length < 2 || watch.isUnmeasured || ending.signal.aborted) return {};
  const { daemon, home } = context;
  const names = running.map((name) => toContainerName(home, id, name));
  const sizes = await Promise.all(names.map((name) => readHeldBytes(daemon, name)));
  const isUnmeasured =
    sizes.every((size) => size === undefined) &&
    (await inspectContainer(daemon, names[0] ?? ''))?.isRunning === true;
  if (isUnmeasured) {
    watch.isUnmeasured = true;
    const text = `The containers of a task together use at most ${limit} MiB (the Docker daemon does not report their memory use)`;
    context.emit(env, { type: 'assumed', task: id, text });
  }
  return Object.fromEntries(
    running.map((name, index) => [name, Math.floor((sizes[index] ?? 0) / MEBIBYTE)]),
  );
}

/**
 * The kernel kills the largest process. If that ends the task anyway, the first essential container
 * of a similar size is chosen, so that every task fails in the same way.
 */
function selectVictim({ containers }: WorkloadSpec, use: MemoryUse): string | undefined {
  const getSize = ({ name }: ContainerDefinition) => use[name] ?? 0;
  const running = containers.filter(({ name }) => Object.hasOwn(use, name));
  const [largest] = running.toSorted((one, other) => getSize(other) - getSize(one));
  if (!largest?.essential) return largest?.name;
  return running.find((one) => one.essential && getSize(one) >= getSize(largest) / 2)?.name;
}

function sumUse(use: MemoryUse): number {
  return Object.values(use).reduce((sum, mebibytes) => sum + mebibytes, 0);
}

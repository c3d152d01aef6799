/** Recognizes an exit for which this machine's memory or disk is to blame. */
import { freemem, totalmem } from 'node:os';
import { type LocalProblem, SIGKILL_EXIT_CODE } from '../../../aws/task-runtime/index.ts';
import {
  type ContainerExit,
  type ContainerTask,
  getContainerDefinition,
} from '../../containers/index.ts';
import { listContainers } from '../client/containers.ts';
import { readHeldBytes } from '../client/stats.ts';
import type { ContainerScope } from '../context.ts';
import { MEBIBYTE } from '../settings.ts';

const MEMORY_HINT =
  "Give Docker's virtual machine or host more memory, or use --runtime simulation, which does not run the container.";
const DISK_FULL = /no space left on device/i;

/**
 * The daemon does not say whose limit a kill enforced. A container that reached its own has just
 * freed that much, so less free memory means that the machine ran out first.
 */
export async function findMemoryShortage(
  context: ContainerScope,
  task: ContainerTask,
  container: string,
  { exitCode, outOfMemory }: ContainerExit,
): Promise<LocalProblem | undefined> {
  if (!outOfMemory && exitCode !== SIGKILL_EXIT_CODE) return undefined;
  const { memoryMebibytes: limit = task.spec.memoryMebibytes } = getContainerDefinition(
    task,
    container,
  );
  if (limit === undefined) {
    const text = `Container ${container} has no memory limit, and was killed because this machine ran out of memory`;
    return outOfMemory ? { text, hint: MEMORY_HINT } : undefined;
  }
  const available = Math.floor((await readFreeBytes(context)) / MEBIBYTE);
  if (limit <= available) return undefined;
  return {
    text: `Container ${container} was killed. It may use ${limit} MiB, but the Docker daemon has only ${available} MiB`,
    hint: MEMORY_HINT,
  };
}

/** In a virtual machine, only the use of our own containers is known. */
async function readFreeBytes({ daemon }: ContainerScope): Promise<number> {
  const { memoryBytes } = daemon.info;
  if (memoryBytes === undefined) return Infinity;
  if (memoryBytes === totalmem()) return freemem();
  const running = (await listContainers(daemon)).filter(({ isRunning }) => isRunning);
  const sizes = await Promise.all(running.map(({ name }) => readHeldBytes(daemon, name)));
  return sizes.reduce<number>((free, size = 0) => free - size, memoryBytes);
}

/** Shared memory and a `tmpfs` are as small on AWS. */
export function findDiskShortage(
  task: ContainerTask,
  container: string,
  { logTail }: ContainerExit,
): LocalProblem | undefined {
  const line = logTail.findLast((text) => DISK_FULL.test(text));
  const { tmpfs = [] } = getContainerDefinition(task, container).settings?.linuxParameters ?? {};
  const own = ['/dev/shm', 'shared memory', ...tmpfs.map(({ containerPath }) => containerPath)];
  if (line === undefined || own.some((place) => line.includes(place))) return undefined;
  return {
    text: `Container ${container} found the disk of the Docker daemon full`,
    hint: 'Free up disk space. "docker system df" shows what Docker uses.',
  };
}

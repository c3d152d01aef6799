import type { DockerDaemon } from './daemon.ts';
import { parseDaemonError } from './errors.ts';

const NANOSECONDS_PER_MS = 1e6;

/** Returns the total CPU time of containers, or undefined if the daemon does not measure it. */
export async function readCpuTimeMs(
  { docker }: DockerDaemon,
  names: readonly string[],
): Promise<number | undefined> {
  const read = async (name: string) => {
    try {
      const stats = await docker.getContainer(name).stats({ stream: false, 'one-shot': true });
      return stats?.cpu_stats?.cpu_usage?.total_usage ?? 0;
    } catch (error) {
      if (parseDaemonError(error).status === undefined) throw error;
      return 0; // The container does not exist yet, or the daemon has no control groups.
    }
  };
  const total = (await Promise.all(names.map(read))).reduce((sum, value) => sum + value, 0);
  return total === 0 ? undefined : total / NANOSECONDS_PER_MS;
}

/**
 * Counts the threads of a container that run or wait for a CPU. The daemon lists them, so this needs
 * no program in the image, and no access to the daemon's host.
 *
 * @returns undefined if the daemon cannot list them
 */
export async function countRunnableThreads(
  { docker }: DockerDaemon,
  name: string,
  abortSignal: AbortSignal,
): Promise<number | undefined> {
  try {
    const listed: {
      readonly Titles?: readonly string[];
      readonly Processes?: readonly string[][];
    } = await docker.getContainer(name).top({ ps_args: '-eL -o pid,stat,comm', abortSignal });
    if (!listed.Titles?.join(' ').includes('STAT')) return undefined;
    // Podman can return a whole line as one column, and lists the `ps` that it runs in the container.
    const rows = (listed.Processes ?? []).map((row) => row.join(' ').trim().split(/\s+/));
    return rows.filter(([, state, command]) => state?.startsWith('R') && command !== 'ps').length;
  } catch (error) {
    if (parseDaemonError(error).status === undefined) throw error;
    return undefined;
  }
}

/** Control groups v1 have the totals, and v2 the others. */
type MemoryCounters = { readonly [Name in `${'total_' | ''}${'in' | ''}active_anon`]?: number };

/**
 * Returns the memory that a container holds and that the kernel cannot reclaim without swap: its
 * anonymous and shared memory, but not its page cache.
 *
 * @returns undefined if the container has exited, or the daemon does not measure it
 */
export async function readHeldBytes(
  { docker }: DockerDaemon,
  name: string,
): Promise<number | undefined> {
  try {
    const stats = await docker.getContainer(name).stats({ stream: false, 'one-shot': true });
    const counters: MemoryCounters = stats?.memory_stats?.stats ?? {};
    const active = counters.total_active_anon ?? counters.active_anon;
    if (active === undefined) return undefined;
    return active + (counters.total_inactive_anon ?? counters.inactive_anon ?? 0);
  } catch (error) {
    if (parseDaemonError(error).status === undefined) throw error;
    return undefined;
  }
}

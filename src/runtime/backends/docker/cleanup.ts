import { resolve } from 'node:path';
import { removeAbandonedDirectories } from '../../../base/store/index.ts';
import {
  connectToDaemon,
  createDaemonUnavailableError,
  type DockerDaemon,
  findAbandonedObjects,
  findOrphans,
  isDaemonUnusable,
  type OrphanedContainer,
  parseDaemonError,
  removeOrphans,
  removeOwnedObjects,
} from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { CleanupOptions } from '../backend.ts';
import { listContainerTasks, toStateIdentity } from '../containers/connection.ts';
import type { Progress } from '../progress.ts';
import { readHome } from './copies.ts';

export async function removeWorldObjects(world: World): Promise<void> {
  const daemon = await connectToDaemon(process.env);
  try {
    await removeOwnedObjects(daemon, toStateIdentity(world, '').id);
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
}

/** Removes what killed checks have left. A leftover that cannot be removed must not fail this command. */
export async function removeAbandonedRuns(
  daemon: DockerDaemon,
  { note }: Pick<Progress, 'note'>,
): Promise<void> {
  try {
    const abandoned = await findAbandonedObjects(daemon);
    if (abandoned.length > 0)
      note?.('Removing the containers, volumes and networks of a killed run');
    await removeOrphans(daemon, abandoned);
    removeAbandonedDirectories();
  } catch (error) {
    note?.(`What a killed run left was not removed: ${parseDaemonError(error).message}`);
  }
}

export async function cleanUpContainers({
  stateDir,
  remove,
  removesData,
  readWorld,
}: CleanupOptions): Promise<readonly OrphanedContainer[]> {
  const daemon = await connectToDaemon(process.env);
  const scan = async () => {
    const world = readWorld();
    const home = world && (await readHome(daemon, world, stateDir));
    const tasks = world === undefined ? new Set<never>() : listContainerTasks(world);
    return findOrphans(daemon, { home, folder: resolve(stateDir), tasks });
  };
  try {
    const candidates = await scan();
    if (candidates.length === 0) return [];
    // A command saves a task before it creates the container, so the second scan knows about any
    // container that was created during the first.
    const confirmed = new Set((await scan()).map(({ name }) => name));
    const leftovers = candidates.filter(({ name }) => confirmed.has(name));
    if (remove)
      await removeOrphans(
        daemon,
        leftovers.filter(({ removeCommand }) => removesData || !removeCommand),
      );
    return leftovers;
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
}

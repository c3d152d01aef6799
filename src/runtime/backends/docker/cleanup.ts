import { resolve } from 'node:path';
import {
  connectToDaemon,
  createDaemonUnavailableError,
  findOrphans,
  isDaemonUnusable,
  type OrphanedContainer,
  removeOrphans,
  removeOwnedObjects,
} from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { CleanupOptions } from '../backend.ts';
import { listContainerTasks, toStateIdentity } from '../containers/connection.ts';

export async function removeWorldObjects(world: World): Promise<void> {
  const daemon = await connectToDaemon(process.env);
  try {
    await removeOwnedObjects(daemon, toStateIdentity(world, '').id);
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
}

export async function cleanUpContainers({
  stateDir,
  remove,
  readWorld,
}: CleanupOptions): Promise<readonly OrphanedContainer[]> {
  const daemon = await connectToDaemon(process.env);
  const scan = () => {
    const world = readWorld();
    const home = world && toStateIdentity(world, stateDir);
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
    if (remove) await removeOrphans(daemon, leftovers);
    return leftovers;
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
}

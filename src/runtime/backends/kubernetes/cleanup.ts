import {
  type Cluster,
  isOrphan,
  listOwnedObjects,
  removeAtOnce,
  toClusterUserError,
} from '../../kubernetes/index.ts';
import type { World } from '../../world/index.ts';
import type { CleanupOptions } from '../backend.ts';
import { listContainerTasks } from '../containers/connection.ts';
import { connectToWorld } from './location.ts';

export function removeWorldObjects(world: World): Promise<void> {
  return withCluster(world, async (cluster) => {
    await removeAtOnce(cluster, await listOwnedObjects(cluster));
    // The server may still complete requests that were canceled just before.
    await removeAtOnce(cluster, await listOwnedObjects(cluster));
  });
}

/** Ignores the objects of other state directories, even deleted ones: the namespace may be shared. */
export async function cleanUpObjects({
  stateDir,
  remove,
  readWorld,
}: CleanupOptions): Promise<readonly { name: string; why: string }[]> {
  const world = readWorld();
  if (world === undefined) return [];
  return withCluster(world, async (cluster) => {
    const objects = await listOwnedObjects(cluster);
    // A command saves a task before it creates the pod, so the state is read after the list.
    const tasks = listContainerTasks(readWorld() ?? world);
    const orphans = objects.filter((object) => isOrphan(object, tasks));
    if (remove) await removeAtOnce(cluster, orphans);
    return orphans.map(({ kind, object }) => ({
      name: `${kind}/${object.metadata?.name}`,
      why: `its task is not tracked in ${stateDir}`,
    }));
  });
}

export async function withCluster<T>(
  world: World,
  action: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  const cluster = await connectToWorld(world, '');
  try {
    return await action(cluster);
  } catch (error) {
    throw toClusterUserError(error);
  } finally {
    cluster.close();
  }
}

import type { TaskId } from '../../base/common/index.ts';
import { LABEL } from '../containers/index.ts';
import type { Cluster, Kind, Objects } from './client/cluster.ts';
import { readLabel } from './names.ts';

const KINDS: readonly Kind[] = ['pods', 'services', 'secrets', 'persistentvolumeclaims'];

export interface OwnedObject {
  readonly kind: Kind;
  readonly object: Objects[Kind];
}

/** Lists everything that the state directory has in the namespace. */
export async function listOwnedObjects(cluster: Cluster): Promise<readonly OwnedObject[]> {
  const lists = KINDS.map(async (kind) =>
    (await cluster.list(kind)).map((object) => ({ kind, object })),
  );
  return (await Promise.all(lists)).flat();
}

/** Every command that changes a stack removes the backing objects that are no longer needed. */
export function isOrphan({ object }: OwnedObject, tasks: ReadonlySet<TaskId>): boolean {
  const task = readLabel(object, LABEL.task);
  return task !== undefined && !tasks.has(task as TaskId) && !object.metadata?.deletionTimestamp;
}

/** Gives containers no time to stop, and does not wait for their nodes. */
export async function removeAtOnce(
  cluster: Cluster,
  objects: readonly OwnedObject[],
): Promise<void> {
  await Promise.all(objects.map(({ kind, object }) => cluster.remove(kind, object, 0)));
}

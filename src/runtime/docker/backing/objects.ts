import { LABEL, type Labels, type NeededObjects } from '../../containers/index.ts';
import { listContainers, removeContainers } from '../client/containers.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { parseDaemonError } from '../client/errors.ts';
import { isEmptyNetwork, listNetworkIds, removeNetwork } from '../client/networks.ts';
import type { ContainerScope } from '../context.ts';

/** The key of the network that all tasks and backing containers of a state directory share. */
export const SHARED_NETWORK = 'network';
/** The key of the empty volume whose labels name a state directory that has moved. */
export const OWNER_MARKER = 'owner';

export interface BackingObject {
  readonly type: 'container' | 'volume' | 'network';
  readonly name: string;
  readonly labels: Labels;
}

/** Lists the backing objects of all state directories, or of one. */
export async function listBackingObjects(
  daemon: DockerDaemon,
  home?: string,
): Promise<readonly BackingObject[]> {
  const filters = { label: [home === undefined ? LABEL.home : `${LABEL.home}=${home}`] };
  const [containers, { Volumes: volumes }, networks] = await Promise.all([
    listContainers(daemon, home),
    daemon.docker.listVolumes({ filters }),
    daemon.docker.listNetworks({ filters }),
  ]);
  const all: BackingObject[] = [
    ...containers.map(({ name, labels }) => ({ type: 'container' as const, name, labels })),
    ...(volumes ?? []).map((item) => toBackingObject('volume', item)), // null if there are none
    ...networks.map((item) => toBackingObject('network', item)),
  ];
  return all.filter(({ labels }) => LABEL.backing in labels);
}

function toBackingObject(
  type: BackingObject['type'],
  item: { readonly Name: string; readonly Labels?: Labels | undefined },
): BackingObject {
  return { type, name: item.Name, labels: item.Labels ?? {} };
}

/** Missing, or in use by a container of another tool. */
const NOT_REMOVABLE = [404, 409];

/**
 * Removes containers first, because they hold the volumes and networks.
 *
 * @returns a message for each network that remains although nothing uses it
 */
export async function removeBackingObjects(
  daemon: DockerDaemon,
  objects: readonly Pick<BackingObject, 'type' | 'name'>[],
): Promise<readonly string[]> {
  const { signal } = new AbortController(); // cleanup is never canceled
  const containers = objects.filter(({ type }) => type === 'container');
  await removeContainers(
    daemon,
    containers.map(({ name }) => name),
    signal,
  );
  const problems: string[] = [];
  for (const { type, name } of objects) {
    if (type === 'network') problems.push(...(await removeNetworks(daemon, name)));
    try {
      if (type === 'volume') await daemon.docker.getVolume(name).remove();
    } catch (error) {
      if (!NOT_REMOVABLE.includes(parseDaemonError(error).status ?? 0)) throw error;
    }
  }
  return problems;
}

async function removeNetworks(daemon: DockerDaemon, name: string): Promise<readonly string[]> {
  let isStuck = false;
  for (const id of await listNetworkIds(daemon, name)) {
    if ((await removeNetwork(daemon, id)) || !(await isEmptyNetwork(daemon, id))) continue;
    // The last container may have left between the two requests.
    if (!(await removeNetwork(daemon, id))) isStuck = true;
  }
  return isStuck
    ? [
        `Docker refuses to remove the empty network ${name}, as versions before 28.1 sometimes do until Docker is restarted`,
      ]
    : [];
}

/** Keeps the network while anything uses it. */
export async function removeUnneededObjects(
  context: ContainerScope,
  { keys, volumes, deleted = [], hasTasks }: NeededObjects,
): Promise<readonly string[]> {
  const needed = new Set([...keys, OWNER_MARKER]);
  const objects = await listBackingObjects(context.daemon, context.home.id);
  const isNeeded = (key = '') => needed.has(key);
  const hasContainers = objects.some(
    ({ type, labels }) => type === 'container' && isNeeded(labels[LABEL.backing]),
  );
  if (hasTasks || hasContainers) needed.add(SHARED_NETWORK);
  const isKept = (key: string): boolean =>
    volumes.includes(key) || (key.startsWith('data-') && !deleted.includes(key));
  const unneeded = objects.filter(
    ({ type, labels: { [LABEL.backing]: key = '' } }) =>
      !isNeeded(key) && !(type === 'volume' && isKept(key)),
  );
  const problems = await removeBackingObjects(context.daemon, unneeded);
  if (objects.some(isOwnerMarker)) await removeUnusedMarker(context);
  return problems;
}

export function isOwnerMarker({ labels }: Pick<BackingObject, 'labels'>): boolean {
  return labels[LABEL.backing] === OWNER_MARKER;
}

export async function removeUnusedMarker({ daemon, home }: ContainerScope): Promise<void> {
  const objects = await listBackingObjects(daemon, home.id);
  if (objects.every(isOwnerMarker)) await removeBackingObjects(daemon, objects);
}

// A copy of a state directory has the ID of its original. The labels in the daemon say which of them
// the objects with that ID belong to. Labels cannot change, so a marker volume records a move.

import { existsSync, realpathSync, statSync } from 'node:fs';
import { UserError } from '../../base/common/index.ts';
import { openFileStore } from '../../base/store/index.ts';
import { createBackingLabels, LABEL, toBackingName } from '../containers/index.ts';
import {
  isOwnerMarker,
  listBackingObjects,
  OWNER_MARKER,
  removeBackingObjects,
} from './backing/objects.ts';
import { listContainers } from './client/containers.ts';
import type { ContainerScope } from './context.ts';

export type Ownership =
  | { readonly type: 'owner' }
  /** The objects name another path, which is gone, is only a link, or that has another ID by now. */
  | { readonly type: 'moved' }
  | { readonly type: 'copy'; readonly original: string };

export async function findOwnership({ daemon, home }: ContainerScope): Promise<Ownership> {
  const [backing, containers] = await Promise.all([
    listBackingObjects(daemon, home.id),
    listContainers(daemon, home.id),
  ]);
  const markers = backing.filter(isOwnerMarker);
  // Earlier releases let both directories create objects. The data belongs to the one that came first.
  const volumes = backing.filter(({ type }) => type === 'volume');
  const folders = new Set(
    [...markers, ...volumes, ...backing, ...containers].flatMap(
      ({ labels }) => labels[LABEL.folder] ?? [],
    ),
  );
  const owner = [...folders].find((one) => isSameFolder(one, home.folder) || hasId(one, home.id));
  if (owner !== undefined && !isSameFolder(owner, home.folder))
    return { type: 'copy', original: owner };
  const claims = markers.length > 0 ? [...folders].slice(0, 1) : [...folders];
  // A link at the former path can later make way for a copy.
  const own = [home.folder, ...(existsSync(home.folder) ? [realpathSync(home.folder)] : [])];
  return { type: claims.every((one) => own.includes(one)) ? 'owner' : 'moved' };
}

export async function recordMove({ daemon, home }: ContainerScope): Promise<void> {
  const name = toBackingName(home, OWNER_MARKER);
  await removeBackingObjects(daemon, [{ type: 'volume', name }]);
  await daemon.docker.createVolume({ Name: name, Labels: createBackingLabels(home, OWNER_MARKER) });
}

/** A link, a mount or another case of its letters gives a directory a second path. */
function isSameFolder(a: string, b: string): boolean {
  const identify = (path: string): string | undefined => {
    const stats = inspectFolder(path);
    return typeof stats === 'object' && stats.ino !== 0n ? `${stats.dev} ${stats.ino}` : undefined;
  };
  return a === b || (identify(a) !== undefined && identify(a) === identify(b));
}

function inspectFolder(path: string): { dev: bigint; ino: bigint } | 'missing' | 'inaccessible' {
  try {
    return statSync(path, { bigint: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? 'missing' : 'inaccessible';
  }
}

/** A directory that cannot be read, such as another user's, keeps its objects. */
function hasId(folder: string, id: string): boolean {
  if (inspectFolder(folder) === 'missing') return false;
  try {
    return openFileStore<{ readonly home?: unknown }>(folder).readWorld('docker')?.home === id;
  } catch (error) {
    if (error instanceof UserError) return true;
    throw error;
  }
}

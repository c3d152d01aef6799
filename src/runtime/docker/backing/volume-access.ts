// Reaches the files of a volume that no running container has mounted.

import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { createBackingLabels, toBackingName } from '../../containers/index.ts';
import { createContainer, removeContainer } from '../client/containers.ts';
import { ensurePauseImage } from '../client/images.ts';
import type { ContainerScope } from '../context.ts';
import { PAUSE_COMMAND, PAUSE_IMAGE } from '../pause-image.ts';

export const MOUNT_PATH = '/volume';

/** Passes the name of a container that has the volume at `MOUNT_PATH`. It never starts. */
export async function accessVolume<T>(
  { daemon, home }: ContainerScope,
  { key, volume }: { readonly key: string; readonly volume: string },
  closing: AbortSignal,
  action: (container: string) => Promise<T>,
): Promise<T> {
  const [name, Source] = [toBackingName(home, key), toBackingName(home, volume)];
  await ensurePauseImage(daemon);
  await removeContainer(daemon, name, closing);
  await createContainer(daemon, {
    name,
    Image: PAUSE_IMAGE,
    Cmd: [PAUSE_COMMAND],
    Labels: createBackingLabels(home, key),
    HostConfig: { NetworkMode: 'none', Mounts: [{ Type: 'volume', Source, Target: MOUNT_PATH }] },
  });
  try {
    return await action(name);
  } finally {
    await removeContainer(daemon, name, closing);
  }
}

/** Streams a file between a backing container and the root of a volume, where it has the same name. */
export function copyVolumeFile(
  scope: ContainerScope,
  { container, path, volume }: Readonly<Record<'container' | 'path' | 'volume', string>>,
  direction: 'to-volume' | 'from-volume',
  closing: AbortSignal,
): Promise<void> {
  const { docker } = scope.daemon;
  return accessVolume(scope, { key: `copy-${volume}`, volume }, closing, async (helper) => {
    const inContainer = { name: toBackingName(scope.home, container), folder: posix.dirname(path) };
    const inVolume = { name: helper, folder: MOUNT_PATH };
    const [from, to] =
      direction === 'to-volume' ? [inContainer, inVolume] : [inVolume, inContainer];
    const archive = (await docker
      .getContainer(from.name)
      .getArchive({ path: posix.join(from.folder, posix.basename(path)) })) as Readable;
    try {
      await docker.getContainer(to.name).putArchive(archive, { path: to.folder });
    } finally {
      archive.destroy(); // The daemon locks the container while it sends the archive.
    }
  });
}

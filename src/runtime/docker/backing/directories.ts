import {
  createBackingLabels,
  toBackingName,
  type VolumeDirectory,
} from '../../containers/index.ts';
import { hasContainerFile, writeContainerFiles } from '../client/exec.ts';
import type { ContainerScope } from '../context.ts';
import { accessVolume, MOUNT_PATH } from './volume-access.ts';

/**
 * Creates the directory unless it exists, and returns `<volume>/<path>`. Before Docker 26, it returns
 * a second volume that is bound to the directory, whose path Docker Desktop can rewrite.
 */
export async function createDirectoryVolume(
  scope: ContainerScope,
  { key, parent, path, ...attributes }: VolumeDirectory,
  closing: AbortSignal,
): Promise<string> {
  const { daemon, home } = scope;
  const [name, Source] = [toBackingName(home, key), toBackingName(home, parent)];
  const Labels = createBackingLabels(home, key);
  await accessVolume(scope, { key, volume: parent }, closing, async (container) => {
    const directory = { path: `${MOUNT_PATH}${path}`, content: null, ...attributes };
    const isMissing = !(await hasContainerFile(daemon, container, directory.path));
    if (isMissing || path === '/') await writeContainerFiles(daemon, container, [directory]);
  });
  if (path === '/') return Source;
  if (daemon.info.hasSubpaths) return `${Source}${path}`;
  const { Mountpoint } = await daemon.docker.getVolume(Source).inspect();
  const DriverOpts = { type: 'none', o: 'bind', device: `${Mountpoint}${path}` };
  await daemon.docker.createVolume({ Name: name, Labels, DriverOpts });
  return name;
}

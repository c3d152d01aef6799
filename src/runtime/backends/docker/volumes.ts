import { listDockerVolumes, removeDockerVolume } from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { StoredVolume } from '../backend.ts';
import { toStateIdentity } from '../containers/connection.ts';
import { withDaemon } from './with-daemon.ts';

export async function listVolumes(world: World): Promise<readonly StoredVolume[]> {
  const volumes = await withDaemon((daemon) =>
    listDockerVolumes(daemon, toStateIdentity(world, '')),
  );
  return volumes.map((volume) => ({
    ...volume,
    removeCommand: `docker volume rm ${volume.name}`,
    remove: () => withDaemon((daemon) => removeDockerVolume(daemon, volume.name)),
  }));
}

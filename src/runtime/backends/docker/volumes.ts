import { listDockerVolumes, removeDockerVolume, removeUnusedMarker } from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { StoredVolume } from '../backend.ts';
import { readHome } from './copies.ts';
import { withDaemon } from './with-daemon.ts';

export async function listVolumes(
  world: World,
  stateDir: string,
): Promise<readonly StoredVolume[]> {
  const { home, volumes } = await withDaemon(async (daemon) => {
    const home = await readHome(daemon, world, stateDir);
    return { home, volumes: await listDockerVolumes(daemon, home) };
  });
  return volumes.map((volume) => ({
    ...volume,
    removeCommand: `docker volume rm ${volume.name}`,
    remove: () =>
      withDaemon(async (daemon) => {
        const isRemoved = await removeDockerVolume(daemon, volume.name);
        await removeUnusedMarker({ daemon, home });
        return isRemoved;
      }),
  }));
}

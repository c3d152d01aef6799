import type { VolumeInspectInfo } from 'dockerode';
import { LABEL, type StateIdentity } from '../containers/index.ts';
import type { DockerDaemon } from './client/daemon.ts';
import { parseDaemonError } from './client/errors.ts';

/** The daemon measures all of its images, containers and volumes. */
const MEASURE_TIMEOUT_MS = 10_000;

/** Lists the volumes of a state directory. A size is null if the daemon does not report it in time. */
export async function listDockerVolumes({ docker }: DockerDaemon, home: StateIdentity) {
  const filters = { label: [`${LABEL.home}=${home.id}`] };
  const [{ Volumes: volumes }, measured] = await Promise.all([
    docker.listVolumes({ filters }),
    measureVolumes(docker),
  ]);
  return (volumes ?? []).map(({ Name: name, Labels }) => {
    const { Size = -1 } = measured.find(({ Name }) => Name === name)?.UsageData ?? {};
    return {
      key: Labels[LABEL.backing] ?? '',
      name,
      sizeBytes: Size < 0 ? null : Size,
    };
  });
}

/** The dockerode types omit the abort signal. */
interface MeasuringClient {
  df(options: { abortSignal: AbortSignal }): Promise<{ Volumes: VolumeInspectInfo[] | null }>;
}

async function measureVolumes(docker: DockerDaemon['docker']): Promise<VolumeInspectInfo[]> {
  const abortSignal = AbortSignal.timeout(MEASURE_TIMEOUT_MS);
  try {
    return (await (docker as unknown as MeasuringClient).df({ abortSignal })).Volumes ?? [];
  } catch (error) {
    // It refuses while it measures for another client.
    if (abortSignal.aborted || parseDaemonError(error).status !== undefined) return [];
    throw error;
  }
}

/** Returns false if a container uses the volume. */
export async function removeDockerVolume({ docker }: DockerDaemon, name: string): Promise<boolean> {
  try {
    await docker.getVolume(name).remove();
    return true;
  } catch (error) {
    const { status } = parseDaemonError(error);
    if (status !== 404 && status !== 409) throw error;
    return status === 404;
  }
}

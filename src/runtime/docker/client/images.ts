import { Readable } from 'node:stream';
import { type BuildDifferences, readDifferences } from '../build/differences.ts';
import { buildPauseArchive, PAUSE_COMMAND, PAUSE_IMAGE } from '../pause-image.ts';
import type { RegistryLogin } from './credentials.ts';
import type { DockerDaemon } from './daemon.ts';
import { parseDaemonError } from './errors.ts';
import { type RetryPolicy, withRetry } from './retry.ts';

export interface LocalImage {
  readonly id: string;
  readonly platform: string;
  /**
   * Whether it may have been pulled or pushed. The registry may then have it for other platforms
   * too. With the containerd image store, this is true of every image.
   */
  readonly isFromRegistry: boolean;
  /** Omitted if the image has no `USER`. */
  readonly user?: string;
  readonly differences?: BuildDifferences;
}

/** Returns undefined if the image is not available locally. */
export async function findImagePlatform(
  daemon: DockerDaemon,
  image: string,
): Promise<string | undefined> {
  return (await findLocalImage(daemon, image))?.platform;
}

export async function findLocalImage(
  { docker }: DockerDaemon,
  image: string,
): Promise<LocalImage | undefined> {
  try {
    const { Id, Os, Architecture, RepoDigests, Config } = await docker.getImage(image).inspect();
    const differences = readDifferences(Config?.Labels);
    return {
      ...(differences && { differences }),
      id: Id,
      platform: `${Os}/${Architecture}`,
      isFromRegistry: RepoDigests?.length > 0,
      ...(Config?.User && { user: Config.User }),
    };
  } catch (error) {
    if (parseDaemonError(error).status === 404) return undefined;
    throw error;
  }
}

/** Lists the tags and digests of all images. */
export async function listLocalImages({ docker }: DockerDaemon): Promise<readonly string[]> {
  const images = await docker.listImages();
  return images.flatMap(({ RepoTags, RepoDigests }) => [
    ...(RepoTags ?? []),
    ...(RepoDigests ?? []),
  ]);
}

/** Lists the paths that an image declares with `VOLUME`. */
export async function listImageVolumes({ docker }: DockerDaemon, image: string): Promise<string[]> {
  const { Config } = await docker.getImage(image).inspect();
  return Object.keys({ ...Config.Volumes }); // null if there are none
}

/** Sizes are in bytes. `total` grows as layers are discovered. */
export interface PullProgress {
  readonly received: number;
  readonly total: number;
}

interface PullOptions {
  readonly login: RegistryLogin | undefined;
  /** Without it, the daemon prefers its own, but accepts an image that has only another. */
  readonly platform: string | undefined;
  onProgress(progress: PullProgress): void;
  /** Aborted when no task needs the image anymore. */
  readonly signal: AbortSignal;
}

/** @throws the daemon or registry error, including one that occurs mid-stream */
export async function pullImage(
  { docker }: DockerDaemon,
  image: string,
  { login, platform, onProgress, signal }: PullOptions,
): Promise<void> {
  signal.throwIfAborted();
  const reference = /[:@][^/]*$/.test(image) ? image : `${image}:latest`; // avoids pulling all tags
  const stream = await docker.pull(reference, {
    ...(login === undefined ? {} : { authconfig: login }),
    ...(platform === undefined ? {} : { platform }),
    abortSignal: signal,
  });
  const cancel = () => (stream as Readable).destroy(new Error('The image pull was canceled'));
  if (signal.aborted) cancel();
  signal.addEventListener('abort', cancel, { once: true });
  const layers = new Map<string, { current: number; total: number }>();
  await new Promise<void>((resolve, reject) => {
    docker.modem.followProgress(
      stream,
      (error, items: readonly PullItem[] | null) => {
        // A pull that fails midway reports an error item, but the stream ends normally.
        const failed = items?.find((item) => (item.error ?? item.errorDetail) !== undefined);
        if (error !== null && error !== undefined) reject(error);
        else if (failed === undefined) resolve();
        else reject(new Error(failed.error ?? failed.errorDetail?.message ?? 'unknown error'));
      },
      (item: PullItem) => {
        const { current, total } = item.progressDetail ?? {};
        if (item.id === undefined || current === undefined || total === undefined) return;
        layers.set(item.id, { current, total });
        const sizes = [...layers.values()];
        onProgress({
          received: sizes.reduce((sum, layer) => sum + layer.current, 0),
          total: sizes.reduce((sum, layer) => sum + layer.total, 0),
        });
      },
    );
  });
}

interface PullItem {
  readonly id?: string;
  readonly error?: string; // deprecated
  readonly errorDetail?: { readonly message?: string };
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
}

const pauseImports = new WeakMap<DockerDaemon, Promise<void>>();

/** Another command is importing the same image, so the next attempt usually finds it. */
const IMPORT_CONFLICT_POLICY: RetryPolicy = {
  delaysMs: [300, 600, 1_200],
  isRetryable: (error) => /already exists/.test(parseDaemonError(error).message),
};

/**
 * Imports the pause image if it is missing. Concurrent callers share one import, because the
 * containerd image store rejects concurrent imports of one tag.
 *
 * @throws Error if the import fails or the daemon's architecture is unsupported
 */
export function ensurePauseImage(daemon: DockerDaemon): Promise<void> {
  const pending =
    pauseImports.get(daemon) ??
    withRetry(() => importMissingPauseImage(daemon), undefined, IMPORT_CONFLICT_POLICY).finally(
      () => pauseImports.delete(daemon),
    );
  pauseImports.set(daemon, pending);
  return pending;
}

async function importMissingPauseImage(daemon: DockerDaemon): Promise<void> {
  if ((await findImagePlatform(daemon, PAUSE_IMAGE)) !== undefined) return;
  const { architecture } = daemon.info;
  if (architecture !== 'amd64' && architecture !== 'arm64') {
    throw new Error(`the pause container is not available for ${architecture}`);
  }
  const [repo = '', tag = ''] = PAUSE_IMAGE.split(':');
  const stream = await daemon.docker.importImage(Readable.from([buildPauseArchive(architecture)]), {
    repo,
    tag,
    platform: `linux/${architecture}`,
    changes: [`CMD ["${PAUSE_COMMAND}"]`, 'LABEL overcast-cfn.image=pause'],
  });
  for await (const _ of stream) {
    // The import completes only after the response is consumed.
  }
}

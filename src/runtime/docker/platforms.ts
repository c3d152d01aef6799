import { scaleTimeout } from '../../base/common/index.ts';
import { type ContainerTask, getTaskPlatform } from '../containers/index.ts';
import { findRegistryLogin } from './client/credentials.ts';
import type { DockerDaemon } from './client/daemon.ts';
import { isConnectionLost } from './client/errors.ts';
import type { LocalImage } from './client/images.ts';
import { inspectForLocalPull } from './registry/inspect-image.ts';

/** Whether the image that ECS would pull supports the task's platform. */
export type PlatformSupport = 'supported' | 'unsupported' | 'unknown';

type Platforms = readonly string[] | undefined;
type Modem = DockerDaemon['docker']['modem'];

interface OciPlatform {
  readonly os: string;
  readonly architecture: string;
}

const MANIFEST_TIMEOUT_MS = 5_000;
const manifests = new WeakMap<DockerDaemon, Map<string, Promise<Platforms>>>();

/** A pulled image is only one entry of its manifest, so its own platform proves nothing. */
export async function checkPlatform(
  daemon: DockerDaemon,
  { spec, owner }: ContainerTask,
  image: string,
  local: LocalImage,
): Promise<PlatformSupport> {
  const wanted = getTaskPlatform({ spec, owner });
  if ((local.differences?.platform ?? local.platform) === wanted) return 'supported';
  if (!local.isFromRegistry || Object.values(owner.built ?? {}).includes(image))
    return 'unsupported';
  const stored = await readStoredIndex(daemon, image);
  if (stored?.platforms.includes(wanted)) return 'supported';
  if (stored?.isLocalBuild) return 'unsupported';
  const known = manifests.get(daemon) ?? new Map<string, Promise<Platforms>>();
  const pending = known.get(image) ?? fetchPlatforms(daemon, image, wanted);
  manifests.set(daemon, known.set(image, pending));
  const platforms = await pending;
  if (platforms === undefined || platforms.length === 0)
    return stored === undefined ? 'unknown' : 'unsupported';
  return platforms.includes(wanted) ? 'supported' : 'unsupported';
}

interface StoredImage {
  readonly Manifests?: readonly {
    readonly Kind: string;
    readonly ImageData?: { readonly Platform: OciPlatform };
  }[];
  /** `Pull` also lists the repositories that the image was pushed to. */
  readonly Identity?: { readonly Pull?: readonly object[]; readonly Build?: readonly object[] };
}

/**
 * Reads what the containerd image store knows: every platform of an image's index, including those
 * that were not pulled, and from Docker 29, its origin. Returns undefined with any other store.
 */
async function readStoredIndex({ docker, info }: DockerDaemon, image: string) {
  if (info.isPodman) return undefined;
  // The API version that the client selects predates both fields.
  const modem: Modem = Object.create(docker.modem, { version: { value: undefined } });
  const request = {
    path: `/images/${image}/json?`,
    options: { manifests: 1 },
    method: 'GET',
    statusCodes: { 200: true },
  };
  try {
    const { Manifests = [], Identity } = await dial<StoredImage>(modem, request);
    const platforms = Manifests.flatMap(({ Kind, ImageData }) =>
      Kind === 'image' && ImageData ? formatPlatform(ImageData.Platform) : [],
    );
    if (platforms.length === 0) return undefined;
    return { platforms, isLocalBuild: Boolean(Identity?.Build?.length && !Identity.Pull?.length) };
  } catch (error) {
    if (isConnectionLost(error)) throw error;
    return undefined; // The registry is asked instead.
  }
}

function dial<T>(modem: Modem, request: Parameters<Modem['dial']>[0]): Promise<T> {
  return new Promise((resolve, reject) => {
    modem.dial(request, (error, body) => (error ? reject(error) : resolve(body as T)));
  });
}

function formatPlatform({ os, architecture }: OciPlatform): string {
  return `${os}/${architecture}`;
}

interface Distribution {
  readonly Platforms: readonly OciPlatform[] | null;
}

/** Prefers the daemon, which knows the mirrors, proxies and certificates of this machine. */
async function fetchPlatforms(
  { docker, info }: DockerDaemon,
  image: string,
  platform: string,
): Promise<Platforms> {
  if (info.isPodman) {
    const query = { image, platform };
    return (await inspectForLocalPull(query, process.env, scaleTimeout(MANIFEST_TIMEOUT_MS)))
      .profile?.platforms;
  }
  const authconfig = await findRegistryLogin(image, process.env);
  const abortSignal = AbortSignal.timeout(scaleTimeout(MANIFEST_TIMEOUT_MS));
  try {
    // The client's own method for this endpoint cannot time out.
    const request = {
      path: `/distribution/${image}/json`,
      method: 'GET',
      statusCodes: { 200: true },
      abortSignal,
      ...(authconfig && { authconfig }),
    };
    return (await dial<Distribution>(docker.modem, request)).Platforms?.map(formatPlatform);
  } catch (error) {
    if (isConnectionLost(error) && !abortSignal.aborted) throw error;
    return undefined; // The caller reports an assumption.
  }
}

const PRIVATE_ECR = /^\d{12}\.dkr[.-]ecr(-fips)?\.[a-z0-9-]+\.[a-z0-9.-]+\//;
const NO_SUCH_IMAGE = /manifest unknown|manifest for .* not found|name unknown|not found/i;
/** The manifest has no entry for the requested platform. The second message is Podman's. */
export const NO_SUCH_PLATFORM =
  /no match(ing manifest)? for |no image found in (image index|manifest list)/i;
export const UNREACHABLE_REGISTRY =
  /\bdial tcp\b|connect: |proxyconnect|proxy authentication required/i;
/** Image storage is full, read-only or corrupt. The spaces keep image names from matching. */
const STORAGE_ERROR =
  /no space left on device|permission denied|failed to (register|extract) layer|snapshot \S+ does not exist|content digest sha256:/i;
const ACCESS_DENIED =
  /access (to the resource is )?denied|requested access|(^|: )denied(:|$)|unauthorized|authentication required|no basic auth credentials/i;

type PullErrorCause =
  'private-ecr' | 'storage' | 'unreachable' | 'platform' | 'denied' | 'not-found' | 'other';

/** Classifies the pull error of Docker, Podman, containerd or CRI-O. */
export function classifyPullError(image: string, message: string): PullErrorCause {
  if (PRIVATE_ECR.test(image)) return 'private-ecr';
  if (STORAGE_ERROR.test(message)) return 'storage';
  if (UNREACHABLE_REGISTRY.test(message)) return 'unreachable';
  if (NO_SUCH_PLATFORM.test(message)) return 'platform';
  if (ACCESS_DENIED.test(message)) return 'denied';
  return NO_SUCH_IMAGE.test(message) ? 'not-found' : 'other';
}

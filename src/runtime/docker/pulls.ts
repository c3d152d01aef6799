import { NO_SUCH_PLATFORM } from '../containers/index.ts';
import { lookUpLogin } from './client/credentials.ts';
import type { DockerDaemon } from './client/daemon.ts';
import { parseDaemonError } from './client/errors.ts';
import { type PullProgress, pullImage } from './client/images.ts';
import type { DockerContext } from './context.ts';

type PullContext = Pick<DockerContext, 'daemon' | 'onPull'>;

/** Canceled when the last waiting task gives up. */
interface SharedPull {
  readonly done: Promise<void>;
  readonly cancel: AbortController;
  waiting: number;
}

/** `shown` is the image reference without secret values. */
export interface ImageToPull {
  readonly image: string;
  readonly shown: string;
  /** The task's platform. */
  readonly platform?: string;
}

/** `cause` is the daemon or registry error. */
export class ImagePullError extends Error {
  /** Whether this machine has no credentials for the registry. */
  readonly isAnonymous: boolean;
  /** The task's platform, if the manifest has no entry for it. */
  readonly missingPlatform: string | undefined;

  constructor(cause: unknown, isAnonymous: boolean, missingPlatform?: string) {
    super('The image pull failed', { cause });
    this.isAnonymous = isAnonymous;
    this.missingPlatform = missingPlatform;
  }
}

/** Tasks that need the same image share one pull. */
const activePulls = new WeakMap<DockerDaemon, Map<string, SharedPull>>();

/**
 * @returns false if `signal` aborted before the pull finished
 * @throws ImagePullError
 */
export async function waitForImage(
  context: PullContext,
  request: ImageToPull,
  signal: AbortSignal,
): Promise<boolean> {
  if (signal.aborted) return false;
  const pull = getOrStartPull(context, request);
  pull.waiting += 1;
  const aborted = new Promise<false>((resolve) => {
    signal.addEventListener('abort', () => resolve(false), { once: true });
  });
  try {
    return await Promise.race([pull.done.then(() => true), aborted]);
  } finally {
    pull.waiting -= 1;
    if (pull.waiting === 0) pull.cancel.abort();
  }
}

function getOrStartPull(context: PullContext, request: ImageToPull): SharedPull {
  const pulls = activePulls.get(context.daemon) ?? new Map<string, SharedPull>();
  activePulls.set(context.daemon, pulls);
  const { image } = request;
  const existing = pulls.get(image);
  if (existing !== undefined && !existing.cancel.signal.aborted) return existing;
  const cancel = new AbortController();
  const done = runPull(context, request, cancel.signal).finally(() => {
    if (pulls.get(image)?.cancel === cancel) pulls.delete(image);
  });
  const pull = { done, cancel, waiting: 0 };
  pulls.set(image, pull);
  return pull;
}

/** Prefers the daemon's own platform, which runs without emulation, and then tries the task's. */
async function runPull(
  { daemon, onPull }: PullContext,
  { image, shown, platform: wanted }: ImageToPull,
  signal: AbortSignal,
): Promise<void> {
  onPull(shown, 'begun');
  const { login, problem } = await lookUpLogin(image, process.env);
  if (problem !== undefined) onPull(shown, { loginProblem: problem });
  const onProgress = (progress: PullProgress) => onPull(shown, progress);
  const pull = (platform?: string) =>
    pullImage(daemon, image, { login, platform, onProgress, signal });
  const lacksPlatform = (error: unknown) => NO_SUCH_PLATFORM.test(parseDaemonError(error).message);
  const native = `linux/${daemon.info.architecture}`;
  try {
    await pull().catch((error: unknown) => {
      if (wanted === undefined || wanted === native || !lacksPlatform(error)) throw error;
      return pull(wanted);
    });
  } catch (error) {
    if (!signal.aborted) onPull(shown, 'failed');
    const isAnonymous = login === undefined && problem === undefined;
    throw new ImagePullError(error, isAnonymous, lacksPlatform(error) ? wanted : undefined);
  }
  onPull(shown, 'done');
}

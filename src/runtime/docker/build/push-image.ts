import type { ImagePushOptions } from 'dockerode';
import { findRegistryLogin } from '../client/credentials.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { parseDaemonError } from '../client/errors.ts';
import { type RetryPolicy, withRetry } from '../client/retry.ts';

interface PushOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  onStart(): void;
}

const TAG_LENGTH = 24;

/**
 * The file system storage of Distribution 2.8 empties the link to a layer before it rewrites it.
 * A concurrent push of that layer then gets an unknown blob or HTTP 500.
 */
const TRANSIENT_ERROR = /blob unknown|blob upload invalid|unexpected (HTTP )?status\b.*: 5\d\d /i;

/** Has few retries, because the daemon itself repeats a failed layer upload. */
const RETRY_POLICY: RetryPolicy = { delaysMs: [300, 1_000], isRetryable: isTransientPushError };

/**
 * Pushes a local image unless the repository has it, and returns its name with the digest.
 *
 * @throws the daemon or registry error
 */
export async function pushImage(
  { docker }: DockerDaemon,
  image: string,
  repository: string,
  { env, signal, onStart }: PushOptions,
): Promise<string> {
  const login = await findRegistryLogin(`${repository}:latest`, env);
  const access = { authconfig: login ?? {}, abortSignal: signal };
  const { Id, RepoDigests } = await docker.getImage(image).inspect();
  // The daemon abbreviates the names of Docker Hub.
  const prefix = `${repository.replace(/^(index\.)?docker\.io\//, '')}@`;
  const earlier = RepoDigests?.find((name) => name.startsWith(prefix))?.slice(prefix.length);
  if (earlier !== undefined) {
    try {
      await docker.getImage(`${repository}@${earlier}`).distribution(access);
      return `${repository}@${earlier}`;
    } catch (error) {
      // The registry has deleted it, or has a problem that the push reports.
      if (signal.aborted) throw error;
    }
  }
  onStart();
  const tag = Id.replace('sha256:', '').slice(0, TAG_LENGTH);
  await docker.getImage(Id).tag({ repo: repository, tag });
  const push = (): Promise<string> => pushTag(docker, repository, { ...access, tag });
  return withRetry(push, signal, RETRY_POLICY);
}

/** Whether the registry failed to store a push that it permits, which can succeed when repeated. */
export function isTransientPushError(error: unknown): boolean {
  return TRANSIENT_ERROR.test(parseDaemonError(error).message);
}

async function pushTag(
  docker: DockerDaemon['docker'],
  repository: string,
  options: ImagePushOptions,
): Promise<string> {
  const stream = await docker.getImage(repository).push(options);
  const items = await new Promise<readonly PushItem[]>((resolve, reject) =>
    docker.modem.followProgress(stream, (error, all) => (error ? reject(error) : resolve(all))),
  );
  // A push that fails midway reports an error item, but the stream ends normally.
  const failure = items.find(({ errorDetail }) => errorDetail)?.errorDetail?.message;
  const digest = items
    .map(({ status = '' }) => /digest: (sha256:\w+)/.exec(status)?.[1])
    .findLast(Boolean);
  if (failure === undefined && digest !== undefined) return `${repository}@${digest}`;
  throw new Error(failure ?? 'the daemon reported no digest');
}

interface PushItem {
  readonly status?: string;
  readonly errorDetail?: { readonly message?: string };
}

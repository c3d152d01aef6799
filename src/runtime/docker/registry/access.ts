/** Decides what a registry's answers to this machine prove about a pull by ECS. */
import { filterObjects } from '../../../base/common/index.ts';
import type { RegistryLogin } from '../client/credentials.ts';
import { RegistryError, type RegistryResponse, type RequestLimits } from './http.ts';
import type { ImageReference } from './reference.ts';
import { createRepositoryClient, type RepositoryClient } from './repository.ts';

/**
 * The credentials with which the image is pulled.
 *
 * - `none`: a Fargate task without `RepositoryCredentials`, outside private ECR.
 * - `unknown`: the agent of a container instance may have some.
 * - `task`: `RepositoryCredentials`, or a role for private ECR.
 * - `user`: those of `docker login`, for a pull on this machine.
 */
export type PullLogin = 'none' | 'unknown' | 'task' | 'user';

interface Answer {
  readonly client: RepositoryClient;
  readonly response: RegistryResponse;
}

export interface ManifestAccess extends Answer {
  /** The image does not exist for the client that pulls it. */
  readonly isMissing?: boolean;
  /** The pull is anonymous, and the registry refuses that. */
  readonly isDenied?: boolean;
}

/** A response without one of these codes may come from a proxy, a firewall or a web server. */
const NOT_FOUND_CODES = ['MANIFEST_UNKNOWN', 'NAME_UNKNOWN', 'NOT_FOUND'];
const DENIED_CODES = ['UNAUTHORIZED', 'DENIED'];

/**
 * Asks anonymously if ECS may do so. The user's login then only adds what the image contains.
 *
 * @throws RegistryError if there is no answer, or a "not found" that proves nothing
 */
export async function requestManifest(
  reference: ImageReference,
  login: PullLogin,
  findLogin: () => Promise<RegistryLogin | undefined>,
  connection: Omit<RequestLimits, 'allowsLoopback'>,
): Promise<ManifestAccess> {
  const ask = async (find: typeof findLogin): Promise<Answer> => {
    const client = createRepositoryClient(reference, find, connection);
    return { client, response: await client.get(`manifests/${reference.version}`) };
  };
  if (login === 'task' || login === 'user') return judgeAbsence(await ask(findLogin), login);
  const anonymous = await ask(async () => undefined);
  const { client, response } = anonymous;
  const isRefused = [401, 403, 404].includes(response.status);
  const saved = isRefused && client.wasChallenged() ? await findLogin() : undefined;
  const own = saved && (await ask(async () => saved).catch(toUndefined));
  const isVisible = own?.response.status === 200;
  if (login === 'unknown') {
    return judgeAbsence(own && (isVisible || isNotFound(own)) ? own : anonymous, login);
  }
  // A 403 can be due to this machine's address, unless a login from the same address succeeds.
  if (own && isVisible) return { ...own, isDenied: true };
  if (response.status === 401 && client.isOwn(response) && hasCode(anonymous, DENIED_CODES)) {
    return { ...anonymous, isDenied: true };
  }
  if (response.status === 401 || response.status === 403) {
    throw new RegistryError(
      `access denied (HTTP ${response.status}), possibly only from this network; if the image is private, the task needs RepositoryCredentials`,
    );
  }
  return judgeAbsence(anonymous, login);
}

/** The anonymous answer stands if the attempt with a login gets none. */
function toUndefined(error: unknown): undefined {
  if (!(error instanceof RegistryError)) throw error;
  return undefined;
}

function judgeAbsence(answer: Answer, login: PullLogin): ManifestAccess {
  if (!isNotFound(answer)) return answer;
  const { client, response } = answer;
  const missing = { ...answer, isMissing: true };
  if (login === 'none' || login === 'user') return missing;
  if (login === 'task' && !client.isLoggedIn()) {
    throw new RegistryError('it may hide the image from anonymous users; run "docker login"');
  }
  // Private ECR denies access to a repository instead of hiding it.
  const mayHide = client.wasChallenged() && !/^\d{12}\.dkr[.-]ecr/.test(response.url.host);
  if (!mayHide || !hasCode(answer, ['NAME_UNKNOWN'])) return missing;
  throw new RegistryError('it shows no such repository, but may show it to the login that ECS has');
}

function isNotFound(answer: Answer): boolean {
  return answer.response.status === 404 && hasCode(answer, NOT_FOUND_CODES);
}

function hasCode({ response }: Answer, codes: readonly unknown[]): boolean {
  const errors = filterObjects(response.json?.['errors']);
  return errors.some(({ code }) => codes.includes(code));
}

import { isLoopback } from '../../../base/http/index.ts';
import type { RegistryLogin } from '../client/credentials.ts';
import {
  RegistryError,
  type RegistryRequest,
  type RegistryResponse,
  type RequestLimits,
  sendRequest,
} from './http.ts';
import type { ImageReference } from './reference.ts';

/** Reads from one repository of a registry. */
export interface RepositoryClient {
  /** @param path - such as `manifests/latest` */
  get(path: string): Promise<RegistryResponse>;
  /** Whether the user's credentials were sent. */
  isLoggedIn(): boolean;
  /** Whether the registry asked for credentials, so that it may show more to another client. */
  wasChallenged(): boolean;
  /** Whether a response is from the registry or its token service, not from a redirect's target. */
  isOwn(response: RegistryResponse): boolean;
}

const ACCEPT = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
  '*/*',
].join(', ');

/** @param findLogin - called only if the registry asks for credentials */
export function createRepositoryClient(
  { host, repository }: ImageReference,
  findLogin: () => Promise<RegistryLogin | undefined>,
  connection: Omit<RequestLimits, 'allowsLoopback'>,
): RepositoryClient {
  let base = new URL(`https://${host}/v2/${repository}/`);
  const limits: RequestLimits = { ...connection, allowsLoopback: isLoopback(base) };
  let mayUseHttp = limits.allowsLoopback;
  let authorization: string | undefined;
  let login: RegistryLogin | undefined;
  let wasChallenged = false;
  let tokenResponse: RegistryResponse | undefined;

  async function send(path: string): Promise<RegistryResponse> {
    const headers = { accept: ACCEPT, ...(authorization !== undefined && { authorization }) };
    const canRetry = mayUseHttp;
    mayUseHttp = false;
    try {
      return await sendRequest({ url: new URL(path, base), headers }, limits);
    } catch (error) {
      if (!(error instanceof RegistryError) || !canRetry) throw error;
      // As in Docker, a registry on this machine does not need TLS.
      base = new URL(`http://${host}/v2/${repository}/`);
      return send(path);
    }
  }

  return {
    async get(path) {
      const response = await send(path);
      // The target of a redirect must not be able to ask for the registry's credentials.
      const isChallenge = response.status === 401 && response.url.origin === base.origin;
      if (!isChallenge || authorization !== undefined) return response;
      wasChallenged = true;
      login = await findLogin();
      const challenge = response.headers['www-authenticate'] ?? '';
      if (/^bearer /i.test(challenge)) {
        tokenResponse = await sendRequest(buildTokenRequest(challenge, repository, login), limits);
        if ([401, 403].includes(tokenResponse.status)) return tokenResponse;
        authorization = toBearerAuthorization(tokenResponse);
      } else {
        authorization = toBasicAuthorization(login);
      }
      return authorization === undefined ? response : send(path);
    },
    isLoggedIn: () => login !== undefined,
    wasChallenged: () => wasChallenged,
    isOwn: (response) => response === tokenResponse || response.url.origin === base.origin,
  };
}

function toBasicAuthorization(login: RegistryLogin | undefined): string | undefined {
  if (login === undefined || !('username' in login)) return undefined;
  return `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`;
}

/** Asks for pull access only. See https://distribution.github.io/distribution/spec/auth/oauth. */
function buildTokenRequest(
  challenge: string,
  repository: string,
  login: RegistryLogin | undefined,
): RegistryRequest {
  const read = (name: string): string | undefined =>
    new RegExp(`\\b${name}="?([^",]*)`, 'i').exec(challenge)?.[1];
  const [realm = '', service] = [read('realm'), read('service')];
  if (!URL.canParse(realm)) throw new RegistryError('it names no valid token service');
  const url = new URL(realm);
  const query = { ...(service && { service }), scope: `repository:${repository}:pull` };
  if (login !== undefined && 'identitytoken' in login) {
    const grant = { grant_type: 'refresh_token', refresh_token: login.identitytoken };
    const form = new URLSearchParams({ ...query, ...grant, client_id: 'overcast-cfn' });
    return { url, headers: {}, form };
  }
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  const authorization = toBasicAuthorization(login);
  return { url, headers: authorization === undefined ? {} : { authorization } };
}

function toBearerAuthorization({ status, json }: RegistryResponse): string {
  const token = json?.['token'] ?? json?.['access_token'];
  if (status === 200 && typeof token === 'string') return `Bearer ${token}`;
  throw new RegistryError(`its token service returned no token (HTTP ${status})`);
}

import { createHash } from 'node:crypto';
import {
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  toStrings,
  UserError,
} from '../../../base/common/index.ts';
import { type CaBundle, createRouter, findCaBundle } from '../../../base/http/index.ts';
import { type ImageProfile, toStoredValue } from '../../../input/images/index.ts';
import { lookUpLogin } from '../client/credentials.ts';
import { type PullLogin, requestManifest } from './access.ts';
import { RegistryError, type RegistryResponse } from './http.ts';
import { parseImageReference } from './reference.ts';
import type { RepositoryClient } from './repository.ts';

export interface ImageQuery {
  readonly image: string;
  /** Selects the configuration of a multi-platform image, such as `linux/arm64`. */
  readonly platform: string;
  readonly login: PullLogin;
  /** Trusted in addition to the default authorities. @default - `AWS_CA_BUNDLE` */
  readonly bundle?: CaBundle | undefined;
}

/** What the registry reported, and why the rest is unknown. */
export interface ImageInspection {
  readonly profile?: ImageProfile;
  readonly problem?: string;
  /** The registry showed the image to the user's login, which ECS does not have. */
  readonly usedLogin?: true;
}

/** For all requests about one image. */
export const TIMEOUT_MS = 15_000;
const SOURCE = { source: 'registry', origin: 'the registry' } as const;

/**
 * Reads an image's manifest and configuration from its registry. Never downloads a layer.
 *
 * @throws UserError if the proxy URL or the certificate bundle is invalid
 */
export async function inspectImage(
  { image, platform, login, bundle }: ImageQuery,
  env: NodeJS.ProcessEnv,
  timeoutMs = TIMEOUT_MS,
): Promise<ImageInspection> {
  const reference = parseImageReference(image);
  if (reference === undefined) return { problem: 'its name is not a valid image reference' };
  let loginNote = '';
  const findLogin = async () => {
    const lookup = await lookUpLogin(image, env);
    if (lookup.problem !== undefined) loginNote = ` (${lookup.problem})`;
    return lookup.login;
  };
  const router = createRouter({
    env,
    bundle: bundle ?? findCaBundle(env),
    keepsDefaultTrust: true,
  });
  const connection = { router, signal: AbortSignal.timeout(timeoutMs) };
  let known: ImageInspection = {};
  try {
    const access = await requestManifest(reference, login, findLogin, connection);
    const { client, response, isDenied } = access;
    const source = { ...SOURCE, ...(isDenied && { deniesAnonymous: true as const }) };
    if (access.isMissing) return { profile: { ...SOURCE, exists: false } };
    if (isDenied) known = { profile: source };
    if (isDenied && response.status !== 200) return known;
    const root = readDocument(response, reference.version);
    if (root['schemaVersion'] === undefined) throw new RegistryError('it sent no image manifest');
    const entries = filterObjects(root['manifests']);
    const listed = readPlatforms(entries.map((item) => item['platform']));
    const profile = { ...source, exists: true, ...listed };
    known = { profile, ...(client.isLoggedIn() && { usedLogin: true }) };
    const entry = selectEntry(entries, platform);
    const manifest = entry === undefined ? root : await fetchContent(client, 'manifests', entry);
    const config = await fetchContent(client, 'blobs', manifest['config']);
    const platforms = entries.length === 0 && readPlatforms([config]);
    return { ...known, profile: { ...profile, ...platforms, ...readConfig(config['config']) } };
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    return { ...known, problem: `registry ${reference.host}: ${error.message}${loginNote}` };
  } finally {
    router.close();
  }
}

/** The daemon has its own network settings, so invalid ones here do not end the command. */
export async function inspectForLocalPull(
  query: Pick<ImageQuery, 'image' | 'platform'>,
  env: NodeJS.ProcessEnv,
  timeoutMs: number,
): Promise<ImageInspection> {
  try {
    return await inspectImage({ ...query, login: 'user' }, env, timeoutMs);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { problem: error.message };
  }
}

async function fetchContent(
  client: RepositoryClient,
  kind: 'manifests' | 'blobs',
  descriptor: JsonValue | undefined,
): Promise<JsonObject> {
  const digest = getMember(descriptor, 'digest');
  if (typeof digest !== 'string' || !/^sha256:[\da-f]{64}$/.test(digest)) {
    throw new RegistryError('the manifest has an unsupported format');
  }
  return readDocument(await client.get(`${kind}/${digest}`), digest);
}

export function readDocument(
  { status, bytes, json }: RegistryResponse,
  version: string,
): JsonObject {
  if (status === 401 || status === 403) {
    throw new RegistryError(
      `access denied (HTTP ${status}); check the name, or run "docker login"`,
    );
  }
  if (status === 429) throw new RegistryError('it limits requests from this machine (HTTP 429)');
  if (status !== 200) throw new RegistryError(`it returned HTTP ${status}`);
  if (json === undefined) throw new RegistryError('its response is not JSON');
  const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  if (version.includes(':') && version !== digest) {
    throw new RegistryError('its response does not match the digest');
  }
  return json;
}

/** Attestations in an index have the platform `unknown/unknown`. */
const ATTESTATION = 'unknown/unknown';

/** Omits the variant. An x86-64 host also runs 32-bit images. */
export function formatPlatform(platform: JsonValue | undefined): string | undefined {
  const { os, architecture } = isObject(platform) ? platform : {};
  const text =
    typeof os === 'string' && typeof architecture === 'string' ? `${os}/${architecture}` : '';
  if (!/^\w+\/\w+$/.test(text)) return undefined;
  return text.replace(/\/(386|x86_64)$/, '/amd64').replace(/\/aarch64$/, '/arm64');
}

/** An entry without a platform may run anywhere. */
function readPlatforms(all: readonly (JsonValue | undefined)[]): Pick<ImageProfile, 'platforms'> {
  const names = [...new Set(all.map(formatPlatform))].filter((name) => name !== ATTESTATION);
  const platforms = names.filter((name) => name !== undefined);
  return platforms.length > 0 && platforms.length === names.length ? { platforms } : {};
}

function selectEntry(entries: readonly JsonObject[], wanted: string): JsonObject | undefined {
  const images = entries.filter(({ platform }) => formatPlatform(platform) !== ATTESTATION);
  return images.find(({ platform }) => formatPlatform(platform) === wanted) ?? images[0];
}

function readConfig(config: JsonValue | undefined): Partial<ImageProfile> {
  if (!isObject(config)) return {};
  const { Entrypoint, Cmd, Env, ExposedPorts } = config;
  const ports = Object.keys(isObject(ExposedPorts) ? ExposedPorts : {})
    .filter((port) => /^\d+(\/tcp)?$/.test(port))
    .map((port) => Number.parseInt(port, 10));
  const env = Object.fromEntries(toStrings(Env).map(readVariable));
  return { entrypoint: toStrings(Entrypoint), cmd: toStrings(Cmd), env, ports };
}

function readVariable(variable: string): readonly [string, string | null] {
  const [name = '', ...value] = variable.split('=');
  return [name, toStoredValue(name, value.join('='))];
}

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type IncomingMessage, type RequestOptions, request } from 'node:http';
import { text } from 'node:stream/consumers';

/** File contents by absolute path. All files are executable. */
export interface ImageFiles {
  readonly [path: string]: string | Buffer;
}

export interface ImageConfig {
  readonly cmd?: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly user?: string;
  readonly env?: readonly string[];
  readonly volumes?: readonly string[];
}

/** `json` is undefined unless the text is a single JSON document. */
export interface DaemonResponse {
  readonly status: number;
  readonly text: string;
  readonly json: unknown;
}

/** A file (`content`), a symbolic link (`target`), or a directory, whose path ends in `/`. */
interface TarEntry {
  readonly path: string;
  readonly mode: number;
  readonly content?: Buffer;
  readonly target?: string;
}

const APPLETS =
  'cat date dd echo env false head httpd id kill ls mkdir nc pwd sh sleep tail test touch tr true wget';
const PASSWD = 'root:x:0:0:root:/root:/bin/sh\napp:x:1000:1000:app:/tmp:/bin/sh\n';

/** Builds an image offline from static BusyBox, the users `root` and `app` (1000), and `files`. */
export async function buildImage(
  reference: string,
  files: ImageFiles = {},
  config: ImageConfig = {},
): Promise<void> {
  const { repository, tag } = splitReference(reference);
  const query = new URLSearchParams({ fromSrc: '-', repo: repository, tag });
  for (const change of toInstructions(config)) query.append('changes', change);
  const content = tar([...baseEntries(), ...fileEntries(files)]);
  await requestOrThrow('POST', `/images/create?${query}`, content);
}

/** Loads an image of only `files`, for any architecture. An import always gets the daemon's. */
export async function loadImage(
  reference: string,
  files: ImageFiles,
  { cmd, architecture }: { readonly cmd: readonly string[]; readonly architecture: string },
): Promise<void> {
  const layer = tar(fileEntries(files));
  const digest = createHash('sha256').update(layer).digest('hex');
  const config = {
    architecture,
    os: 'linux',
    config: { Cmd: cmd },
    rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
  };
  const manifest = [{ Config: 'config.json', RepoTags: [reference], Layers: ['layer.tar'] }];
  const json = (value: object) => Buffer.from(JSON.stringify(value));
  const archive = tar([
    { path: 'config.json', mode: 0o644, content: json(config) },
    { path: 'layer.tar', mode: 0o644, content: layer },
    { path: 'manifest.json', mode: 0o644, content: json(manifest) },
  ]);
  await requestOrThrow('POST', '/images/load?quiet=1', archive);
}

/** The reference must start with the address of the test registry. */
export async function pushImage(reference: string): Promise<void> {
  const registry = requireEnv('OVERCAST_TEST_REGISTRY');
  if (!reference.startsWith(`${registry}/`)) {
    throw new Error(`${reference} is not in the test registry, ${registry}`);
  }
  const { repository, tag } = splitReference(reference);
  await requestOrThrow('POST', `/images/${repository}/push?${new URLSearchParams({ tag })}`);
}

export async function tagImage(source: string, reference: string): Promise<void> {
  const { repository, tag } = splitReference(reference);
  const query = new URLSearchParams({ repo: repository, tag });
  await requestOrThrow('POST', `/images/${source}/tag?${query}`);
}

/** Removes an image, even if a stopped container uses it. */
export async function removeImage(reference: string): Promise<void> {
  await requestOrThrow('DELETE', `/images/${reference}?force=1`);
}

/** Sends a Buffer as a tar archive and any other body as JSON. Does not throw on error statuses. */
export async function callDaemon(
  method: string,
  path: string,
  body?: Buffer | object,
): Promise<DaemonResponse> {
  const response = await send(
    { ...getDaemonAddress(), method, path, headers: headersFor(body) },
    body,
  );
  const content = await text(response);
  return { status: response.statusCode ?? 0, text: content, json: tryParseJson(content) };
}

function send(options: RequestOptions, body: Buffer | object | undefined) {
  return new Promise<IncomingMessage>((resolve, reject) => {
    const outgoing = request(options, resolve).on('error', reject);
    outgoing.end(body === undefined || Buffer.isBuffer(body) ? body : JSON.stringify(body));
  });
}

function getDaemonAddress(): RequestOptions {
  const host = requireEnv('DOCKER_HOST');
  if (host.startsWith('unix://')) return { socketPath: host.slice('unix://'.length) };
  const { hostname, port } = new URL(host);
  return { hostname, port };
}

function headersFor(body: Buffer | object | undefined) {
  // The daemon requires credentials for every push, even if they are empty.
  const auth = { 'X-Registry-Auth': Buffer.from('{}').toString('base64') };
  if (body === undefined) return auth;
  const type = Buffer.isBuffer(body) ? 'application/x-tar' : 'application/json';
  return { ...auth, 'Content-Type': type };
}

async function requestOrThrow(method: string, path: string, body?: Buffer): Promise<void> {
  const { status, text: content, json } = await callDaemon(method, path, body);
  const message =
    status < 400 ? findStreamError(content) : (getMessage(json) ?? `status ${status}`);
  if (message !== undefined) throw new Error(`${method} ${path.split('?')[0]}: ${message}`);
}

/** A streaming operation reports its failure in a progress line, with status 200. */
function findStreamError(content: string): string | undefined {
  for (const line of content.split('\n')) {
    const progress = tryParseJson(line);
    if (isObject(progress) && 'error' in progress) return String(progress['error']);
  }
  return undefined;
}

function getMessage(json: unknown): string | undefined {
  return isObject(json) && 'message' in json ? String(json['message']) : undefined;
}

function isObject(value: unknown): value is { readonly [key: string]: unknown } {
  return typeof value === 'object' && value !== null;
}

function tryParseJson(content: string): unknown {
  try {
    return JSON.parse(content);
  } catch {
    return undefined;
  }
}

/** Splits at the last colon, unless it belongs to the port of the registry. */
function splitReference(reference: string): { repository: string; tag: string } {
  const [, repository = reference, tag = 'latest'] = /^(.+):([^:/]+)$/.exec(reference) ?? [];
  return { repository, tag };
}

/** An import takes its configuration as Dockerfile instructions. */
function toInstructions(config: ImageConfig): readonly string[] {
  const { cmd, entrypoint, user, env = [], volumes = [] } = config;
  return [
    ...(cmd === undefined ? [] : [`CMD ${JSON.stringify(cmd)}`]),
    ...(entrypoint === undefined ? [] : [`ENTRYPOINT ${JSON.stringify(entrypoint)}`]),
    ...(user === undefined ? [] : [`USER ${user}`]),
    ...env.map(envInstruction),
    ...volumes.map((path) => `VOLUME ${JSON.stringify([path])}`),
  ];
}

function envInstruction(variable: string): string {
  const [name, ...value] = variable.split('=');
  return `ENV ${name}="${value.join('=').replace(/["\\$]/g, '\\$&')}"`;
}

function baseEntries(): readonly TarEntry[] {
  return [
    { path: 'bin/', mode: 0o755 },
    {
      path: 'bin/busybox',
      mode: 0o755,
      content: readFileSync(requireEnv('OVERCAST_TEST_BUSYBOX')),
    },
    ...APPLETS.split(' ').map((name) => ({ path: `bin/${name}`, mode: 0o777, target: 'busybox' })),
    { path: 'etc/', mode: 0o755 },
    { path: 'etc/passwd', mode: 0o644, content: Buffer.from(PASSWD) },
    { path: 'root/', mode: 0o700 },
    { path: 'tmp/', mode: 0o1777 },
  ];
}

function fileEntries(files: ImageFiles): readonly TarEntry[] {
  return Object.entries(files).flatMap(([path, content]) => {
    const name = path.replace(/^\//, '');
    return [
      ...listMissingParents(name).map((parent) => ({ path: parent, mode: 0o755 })),
      { path: name, mode: 0o755, content: Buffer.from(content) },
    ];
  });
}

/** The daemon would create missing directories with access only for root. */
function listMissingParents(name: string): readonly string[] {
  const own = new Set(baseEntries().map(({ path }) => path));
  const parts = name.split('/').slice(0, -1);
  const parents = parts.map((_, index) => `${parts.slice(0, index + 1).join('/')}/`);
  return parents.filter((parent) => !own.has(parent));
}

function requireEnv(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set: run scripts/with-docker.sh`);
  return value;
}

const BLOCK = 512;

function tar(entries: readonly TarEntry[]): Buffer {
  const blocks = entries.flatMap((entry) => {
    const { length } = entry.content ?? '';
    const padding = Buffer.alloc((BLOCK - (length % BLOCK)) % BLOCK);
    return [tarHeader(entry), entry.content ?? padding, padding];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]);
}

function tarHeader({ path, mode, content, target }: TarEntry): Buffer {
  if (Buffer.byteLength(path) > 100) throw new Error(`${path} is too long for a tar`);
  const header = Buffer.alloc(BLOCK);
  const octal = (value: number, at: number, size: number) =>
    header.write(value.toString(8).padStart(size - 1, '0'), at);
  header.write(path);
  octal(mode, 100, 8);
  octal(0, 108, 8); // owner: root
  octal(0, 116, 8);
  octal(content?.length ?? 0, 124, 12);
  octal(0, 136, 12); // a fixed time makes layers reproducible
  header.write(content !== undefined ? '0' : target !== undefined ? '2' : '5', 156);
  header.write(target ?? '', 157);
  header.write('ustar\x0000', 257);
  header.fill(' ', 148, 156); // the checksum counts its own field as blanks
  octal(
    header.reduce((sum, byte) => sum + byte, 0),
    148,
    7,
  );
  return header;
}

import { randomUUID } from 'node:crypto';
import { maskOutput } from '../../../base/common/index.ts';
import {
  AUTHORITY_HASH_NAME,
  AUTHORITY_PATH,
  type Authority,
  type BackingContainer,
  BackingError,
  type BackingHost,
  type Certificate,
  type ContainerFile,
  issueCertificate,
  PUBLIC_HASH_NAME,
  PUBLIC_TRUST_PATH,
  TRUST_PATH,
  TRUST_VOLUME,
  toBackingKey,
} from '../../containers/index.ts';
import type { DataServer } from './data-server.ts';
import {
  CONFIG_PATH,
  type Credentials,
  DATA_PATH,
  READY_MARKER,
  REJECTED,
  SERVER_CERTIFICATE,
  SERVER_KEY,
  SERVER_PAIR,
  VOLUME_PATH,
} from './engines/engine.ts';
import { ENGINES } from './engines/index.ts';

export interface ServerLaunch {
  /** Of both the container and its volume. */
  readonly key: string;
  readonly server: DataServer;
  /** After `--image` has been applied. */
  readonly image: string;
  /** Without them, the server only starts, and gets no settings. */
  readonly credentials?: Credentials;
  /** The names in the network and in the certificate, including those of members and proxies. */
  readonly names: readonly string[];
  /** Undefined if the server has no TLS. */
  readonly authority: Authority | undefined;
  /** Signs its certificate instead, if that is publicly trusted on AWS. */
  readonly publicAuthority?: Authority;
}

export interface StartedServer extends BackingContainer {
  /** The parameters that the server has not accepted. */
  readonly rejected: readonly string[];
}

/** Arguments: the server's possible users, then the command for the image's own entry point. */
function formatStartScript(dataPath: string): string {
  return `set -e
[ -e ${READY_MARKER} ] || rm -rf ${dataPath}
mkdir -p ${dataPath} ${CONFIG_PATH}
chmod 755 ${VOLUME_PATH}
for owner in $1 root; do id "$owner" > /dev/null 2>&1 && break; done
chown -R "$owner" ${dataPath} ${CONFIG_PATH}
shift
cd ${dataPath}
exec docker-entrypoint.sh "$@"`;
}

const READY_TIMEOUT_SECONDS = 240;
/** The exit code of a command whose container exits. */
const KILLED = 137;

/**
 * Starts a server unless it is running, waits for it, and applies the template's settings.
 *
 * @throws BackingError
 */
export async function startServer(host: BackingHost, launch: ServerLaunch): Promise<StartedServer> {
  const { key, server, image, credentials, authority, publicAuthority } = launch;
  const engine = ENGINES[server.engine];
  const { command, environment, files } = engine.describeStart(server, randomUUID());
  const trust =
    authority === undefined || host.cluster ? [] : listTrustFiles(authority, publicAuthority);
  const container = await host.ensureContainer({
    key,
    image,
    revision: JSON.stringify([
      server.port,
      server.tls !== 'off',
      server.isClusterMode,
      ...(publicAuthority ? ['public'] : []),
      // A new pod can lose the data.
      ...(authority && !host.cluster ? [authority, publicAuthority].map(identifyAuthority) : []),
    ]),
    entryPoint: [
      'sh',
      '-c',
      formatStartScript(engine.dataPath ?? DATA_PATH),
      'sh',
      engine.users.join(' '),
    ],
    command,
    environment,
    aliases: launch.names,
    listens: [server.port],
    volumes: { [VOLUME_PATH]: key, ...(trust.length > 0 && { [TRUST_PATH]: TRUST_VOLUME }) },
    files: [
      ...Object.entries(files).map(([path, content]) => ({
        path,
        content,
        ...(engine.fileMode && { mode: engine.fileMode }),
      })),
      ...(authority === undefined
        ? []
        : await createTlsFiles(publicAuthority ?? authority, launch.names)),
      ...trust,
    ],
  });
  if (credentials === undefined) return { ...container, rejected: [] };
  const { script, variables } = engine.configure(server, credentials, container.address);
  const steps = `set -e
deadline=$(($(date +%s) + ${READY_TIMEOUT_SECONDS}))
until ${engine.readyCommand}; do
  [ "$(date +%s)" -lt $deadline ] || { echo 'No answer within ${READY_TIMEOUT_SECONDS} seconds'; exit 1; }
  sleep 0.2
done
touch ${READY_MARKER}
${script}`;
  const values = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  const { exitCode, lines } = await container
    .run(['sh', '-c', steps], { environment: values, isSetup: true })
    .catch(async (error) => {
      if (!(error instanceof BackingError) || (await container.isRunning())) throw error;
      return { exitCode: KILLED, lines: [] };
    });
  const rejected = lines.flatMap((text) => text.split(REJECTED)[1]?.trim() ?? []);
  if (exitCode === 0) return { ...container, rejected };
  const output = exitCode === KILLED ? await container.readLog(20) : lines;
  const line = output.find((text) => /\b(error|fatal|failed)\b/i.test(text)) ?? output.at(-1);
  // A server quotes the statement after these words.
  const [reason = ''] = (line ?? `exit code ${exitCode}`).split(/ (?:at or )?near /);
  const { password } = credentials;
  throw new BackingError(
    `${image} did not start: ${maskOutput(reason, password ? [password] : [])}`,
  );
}

/** A server needs a new certificate if its authority was replaced. */
export function identifyAuthority(authority: Certificate | undefined): string {
  return toBackingKey('authority', authority?.certificate ?? '');
}

export async function createTlsFiles(
  authority: Authority,
  names: readonly string[],
): Promise<readonly ContainerFile[]> {
  const { certificate, key } = await issueCertificate(authority, names);
  return [
    { path: SERVER_CERTIFICATE, content: `${certificate}${authority.chain}` },
    { path: SERVER_KEY, content: key, mode: 0o600 },
    { path: SERVER_PAIR, content: `${certificate}${authority.chain}${key}`, mode: 0o600 },
  ];
}

export function listTrustFiles(root: Certificate, other?: Certificate): readonly ContainerFile[] {
  const toFiles = ({ certificate: content }: Certificate, ...paths: string[]): ContainerFile[] =>
    paths.map((path) => ({ path, content }));
  return [
    ...toFiles(root, AUTHORITY_PATH, `${TRUST_PATH}/${AUTHORITY_HASH_NAME}`),
    ...(other
      ? toFiles(other, `${PUBLIC_TRUST_PATH}/ca.pem`, `${PUBLIC_TRUST_PATH}/${PUBLIC_HASH_NAME}`)
      : []),
  ];
}

import { createHash } from 'node:crypto';
import {
  type BackingContainer,
  type BackingContainerSpec,
  BackingError,
  type BackingHost,
  type ContainerFile,
} from './host.ts';

export const HAPROXY_IMAGE = 'haproxy:3.2-alpine';
/** The directory of the configuration, and a good place for other files. */
export const HAPROXY_DIRECTORY = '/usr/local/etc/haproxy';

export interface HaproxySpec
  extends Pick<BackingContainerSpec, 'key' | 'aliases' | 'listens' | 'ports'> {
  /** Image overrides from `--image`. */
  readonly images: { readonly [from: string]: string };
  /** Must be valid for HAProxy 2.6 and later. Needs no `global` section. */
  readonly config: string;
  /** Files that the configuration refers to. HAProxy does not run as root. */
  readonly files?: readonly ContainerFile[];
}

export interface HaproxyRunner {
  /**
   * Starts the container or reloads it, and resolves when new connections get the configuration.
   * Open connections survive a reload. Other aliases, ports or images replace the container.
   * Calls for one key run in order, and repeating the last specification costs nothing.
   *
   * @throws BackingError if the image is unavailable or HAProxy rejects the configuration
   */
  apply(spec: HaproxySpec): Promise<BackingContainer>;
}

const CONFIG_PATH = `${HAPROXY_DIRECTORY}/haproxy.cfg`;
const BASE_PATH = `${HAPROXY_DIRECTORY}/base.cfg`;
const CONFIG_ARGUMENTS = ['-f', BASE_PATH, '-f', CONFIG_PATH];
const MARKER = 'overcast-revision-';

/**
 * Each worker listens on an abstract socket that is named after its revision, so a reload is
 * complete when only the new socket remains. The master ignores the signal while it is still
 * loading, so the script repeats it. Arguments: the revision, and the first attempt that signals.
 */
const RELOAD_SCRIPT = `
attempt=0
while [ $attempt -lt 1000 ]; do
  sockets=$(grep -ao '${MARKER}[0-9a-f]*' /proc/net/unix)
  case $sockets in
    ${MARKER}$1) exit 0 ;;
    *$1*) ;;
    *) if [ $((attempt % 25)) = $2 ]; then
         haproxy -c ${CONFIG_ARGUMENTS.join(' ')} && kill -USR2 1 || exit 1
       fi ;;
  esac
  attempt=$((attempt + 1))
  sleep 0.02
done
echo 'The reload timed out.'
exit 1`;

export function createHaproxyRunner(host: BackingHost): HaproxyRunner {
  const latest = new Map<string, { digest: string; result: Promise<BackingContainer> }>();
  return {
    apply(spec) {
      const digest = createDigest(spec);
      const previous = latest.get(spec.key);
      if (previous?.digest === digest) return previous.result;
      const result = Promise.allSettled([previous?.result]).then(() => applySpec(host, spec));
      latest.set(spec.key, { digest, result });
      return result;
    },
  };
}

async function applySpec(host: BackingHost, spec: HaproxySpec): Promise<BackingContainer> {
  const { key, images, config, files: extraFiles = [], aliases = [], ports = [] } = spec;
  const revision = createDigest([config, extraFiles]);
  const files = [
    ...extraFiles,
    { path: CONFIG_PATH, content: `${config}\n` },
    { path: BASE_PATH, content: formatBaseConfig(revision) },
  ];
  const image = images[HAPROXY_IMAGE] ?? HAPROXY_IMAGE;
  const container = await host.ensureContainer({
    key,
    image,
    revision: createDigest([aliases, ports]),
    entryPoint: ['haproxy'],
    command: ['-W', '-db', ...CONFIG_ARGUMENTS],
    aliases,
    listens: spec.listens ?? ports.map(({ port }) => port),
    ports,
    files,
  });
  if (!container.isNew) await container.write(files);
  const firstSignal = container.isNew ? '24' : '0';
  const script = ['sh', '-c', RELOAD_SCRIPT, 'sh', revision, firstSignal];
  const { exitCode, lines } = await container.run(script);
  if (exitCode === 0) return container;
  const output = (await container.isRunning()) ? lines : await container.readLog(10);
  const reason = output.find((line) => line.includes('[ALERT]')) ?? output.at(-1);
  throw new BackingError(`${image} did not load its configuration: ${reason}`);
}

/** Without `maxconn`, HAProxy allocates memory for the daemon's limit of open files. */
function formatBaseConfig(revision: string): string {
  return `global
  maxconn 4000
  nbthread 1
  no strict-limits

frontend ${MARKER}marker
  bind abns@${MARKER}${revision}
  timeout client 1s
`;
}

function createDigest(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);
}

import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { computeDigest, getAtPath, isObject, type JsonValue } from '../../../base/common/index.ts';

export type DaemonAddress =
  { readonly socketPath: string } | { readonly host: string; readonly port: number };

export interface DockerUnavailable {
  readonly why: string;
  readonly hint: string;
}

type DaemonLookup = DaemonAddress | DockerUnavailable;

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[?::1\]?)$/;
const NAMED_PIPE = /^[/\\]{2}[.?][/\\]pipe[/\\]/;
const INSTALL_HINT =
  'Install or start Docker, or set DOCKER_HOST to its socket. To simulate the tasks instead, use --runtime simulation.';

/**
 * Finds the daemon that the Docker CLI would use: `DOCKER_HOST`, the current context, or a default
 * socket. Reads at most two small files and opens no connection.
 */
export function findDaemon(env: NodeJS.ProcessEnv): DaemonLookup {
  const dockerHost = env['DOCKER_HOST'];
  if (dockerHost !== undefined && dockerHost !== '')
    return parseAddress(dockerHost, 'DOCKER_HOST', env);
  const context = findCurrentContext(env);
  if (context !== undefined) return readContextAddress(context, env);
  const socketPath = listDefaultSockets(env).find((path) => existsSync(path));
  if (socketPath !== undefined) return { socketPath };
  return { why: 'No Docker daemon found on this machine', hint: INSTALL_HINT };
}

export function isDaemonAddress(found: DaemonLookup): found is DaemonAddress {
  return !('why' in found);
}

export function formatDaemonAddress(address: DaemonAddress): string {
  return 'socketPath' in address
    ? `${NAMED_PIPE.test(address.socketPath) ? 'npipe' : 'unix'}://${address.socketPath}`
    : `tcp://${address.host}:${address.port}`;
}

/** Rejects remote daemons, because published ports must be reachable on this machine. */
function parseAddress(text: string, source: string, env: NodeJS.ProcessEnv): DaemonLookup {
  const [, scheme = '', rest = ''] = /^(\w+):\/\/(.*)$/.exec(text) ?? [];
  if (scheme === 'unix' && rest !== '') return { socketPath: rest };
  if (scheme === 'npipe') return { socketPath: rest };
  const [, host = '', port] = /^(\[[^\]]+\]|[^:/]+)(?::(\d+))?\/?$/.exec(rest) ?? [];
  if ((scheme === 'tcp' || scheme === 'http') && LOOPBACK.test(host)) {
    if (env['DOCKER_TLS_VERIFY']) return rejectTls(source);
    return { host: host.replace(/[[\]]/g, ''), port: Number(port ?? 2375) };
  }
  if (scheme === 'tcp' || scheme === 'http' || scheme === 'https' || scheme === 'ssh') {
    return {
      why: `${source} points to a remote Docker daemon (${text})`,
      hint: 'Containers must run on this machine. Set DOCKER_HOST to a local socket.',
    };
  }
  return {
    why: `${source} is not a valid Docker daemon address (${text})`,
    hint: 'Use the format unix:///path/to/docker.sock (npipe:////./pipe/name on Windows), or unset it.',
  };
}

function rejectTls(source: string): DockerUnavailable {
  return {
    why: `${source} uses TLS for a local Docker daemon, which is not supported`,
    hint: "Set DOCKER_HOST to the daemon's socket and unset DOCKER_TLS_VERIFY.",
  };
}

function listDefaultSockets(env: NodeJS.ProcessEnv): readonly string[] {
  if (process.platform === 'win32') return ['//./pipe/docker_engine'];
  const runtime = env['XDG_RUNTIME_DIR'];
  return [
    '/var/run/docker.sock',
    ...(runtime === undefined ? [] : [join(runtime, 'docker.sock')]),
    join(homedir(), '.docker/run/docker.sock'),
    ...(runtime === undefined ? [] : [join(runtime, 'podman/podman.sock')]),
    '/run/podman/podman.sock',
    join(homedir(), '.local/share/containers/podman/machine/podman.sock'),
  ];
}

export function getDockerConfigDir(env: NodeJS.ProcessEnv): string {
  return env['DOCKER_CONFIG'] || join(homedir(), '.docker');
}

/** Returns undefined if the JSON file is missing, invalid or unreadable. */
export function readDockerConfig(path: string): JsonValue | undefined {
  if (!existsSync(path)) return undefined;
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as JsonValue;
  } catch (error) {
    // The Docker CLI ignores these errors too. `sudo docker login` leaves a file owned by root.
    const { code = '' } = error as NodeJS.ErrnoException;
    if (error instanceof SyntaxError || ['EACCES', 'EPERM', 'EISDIR'].includes(code))
      return undefined;
    throw error;
  }
}

/** Returns undefined for the default context, which uses the default sockets. */
function findCurrentContext(env: NodeJS.ProcessEnv): string | undefined {
  const config = readDockerConfig(join(getDockerConfigDir(env), 'config.json'));
  const name = env['DOCKER_CONTEXT'] || (isObject(config) ? config['currentContext'] : undefined);
  return typeof name === 'string' && name !== '' && name !== 'default' ? name : undefined;
}

function readContextAddress(name: string, env: NodeJS.ProcessEnv): DaemonLookup {
  const id = computeDigest('sha256', name);
  const meta = readDockerConfig(join(getDockerConfigDir(env), 'contexts/meta', id, 'meta.json'));
  const host = getAtPath(meta, ['Endpoints', 'docker', 'Host']);
  if (typeof host === 'string' && host !== '')
    return parseAddress(host, `Docker context ${name}`, env);
  return {
    why: `The current Docker context ${name} does not exist`,
    hint: 'Select a context from "docker context ls" with "docker context use", or unset DOCKER_CONTEXT.',
  };
}

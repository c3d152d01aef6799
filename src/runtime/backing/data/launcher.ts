// Starts the servers of one command.

import { memoizeWeakly, SERVERS } from '../../../base/common/index.ts';
import {
  type Authority,
  BackingError,
  type BackingHost,
  loadAuthority,
  loadPublicAuthority,
  type StateIdentity,
} from '../../containers/index.ts';
import type { BackingContext } from '../context.ts';
import type { DataServer } from './data-server.ts';
import { ENGINES } from './engines/index.ts';
import { withLocalPort } from './local-port.ts';
import { type ServerLaunch, type StartedServer, startServer } from './start-server.ts';

type AuthorityContext = Pick<BackingContext, 'home' | 'isEphemeral'>;

const getAuthorities = memoizeWeakly(
  (_: StateIdentity): { root?: Promise<Authority>; public?: Promise<Authority> } => ({}),
);

export function getAuthority({ home, isEphemeral = false }: AuthorityContext): Promise<Authority> {
  const loaded = getAuthorities(home);
  loaded.root ??= loadAuthority({ stateDir: home.folder, isEphemeral });
  return loaded.root;
}

export function getPublicAuthority(context: AuthorityContext): Promise<Authority> {
  const { home, isEphemeral = false } = context;
  const loaded = getAuthorities(home);
  loaded.public ??= getAuthority(context).then((root) =>
    loadPublicAuthority({ stateDir: home.folder, isEphemeral }, root),
  );
  return loaded.public;
}

/** A cluster has no emulator with TLS, and a new pod can lose the data, so the root signs its caches too. */
export function hasPublicAuthority({ cluster }: BackingHost, { engine }: DataServer): boolean {
  return cluster === undefined && SERVERS[engine].kind === 'cache';
}

export function createClusterError(image: string): BackingError {
  return new BackingError(`${image} does not run on Kubernetes`, {
    hint: 'Deploy with --runtime docker.',
  });
}

/** Starts each server once per command, and again if its settings change or it has stopped. */
export function createServerLauncher(context: BackingContext) {
  const { progress } = context;
  const host = withLocalPort(context);
  const latest = new Map<string, { settings: string; result: Promise<StartedServer> }>();
  const early = new Set<string>();
  const start = async (
    request: Omit<ServerLaunch, 'authority'>,
    name: string,
    isRunning = false,
  ) => {
    if (host.cluster && ENGINES[request.server.engine].needsDocker)
      throw createClusterError(request.image);
    // A server that runs only gets other settings.
    if (!early.delete(request.key) && !isRunning)
      progress.note?.(`Preparing ${request.image} for ${name}`, 'wait');
    if (request.credentials === undefined) early.add(request.key);
    await removeDisplaced(context, request);
    if (request.server.tls === 'off')
      return startServer(host, { ...request, authority: undefined });
    const isPublic = hasPublicAuthority(host, request.server);
    return startServer(host, {
      ...request,
      authority: await getAuthority(context),
      ...(isPublic && { publicAuthority: await getPublicAuthority(context) }),
    });
  };
  return (
    request: Omit<ServerLaunch, 'authority'>,
    name: string,
    isRunning = false,
  ): Promise<StartedServer> => {
    const previous = latest.get(request.key);
    const settings = JSON.stringify([request.server, request.image, request.credentials]);
    const result =
      previous?.settings === settings
        ? previous.result.then(async (one) =>
            (await one.isRunning()) ? one : start(request, name),
          )
        : Promise.allSettled([previous?.result]).then(() => start(request, name, isRunning));
    latest.set(request.key, { settings, result });
    return result;
  };
}

/** A host name has one server. After `restore-data`, the previous one would get half of the connections. */
async function removeDisplaced(
  { host, world }: BackingContext,
  { key, names }: Pick<ServerLaunch, 'key' | 'names'>,
): Promise<void> {
  const volumes = Object.values(world.docker).flatMap((one) =>
    Object.entries(one.dataVolumes ?? {}),
  );
  for (const [other, { assignedTo, server }] of volumes) {
    const hasName = server?.hostnames.some((name) => names.includes(name));
    if (other !== key && assignedTo === null && hasName) await host.removeContainer?.(other);
  }
}

/** Stops waiting, but not the work, which other tasks may be waiting for. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

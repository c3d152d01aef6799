import { type EcsContext, indexEndpoints } from '../../../aws/ecs/index.ts';
import type { EnvironmentKey, ServiceArn } from '../../../base/common/index.ts';
import {
  type BackingContainer,
  BackingError,
  type BackingService,
  type Certificate,
  type ContainerTask,
  loadAuthority,
  mergeTaskAdditions,
  type TaskAdditions,
} from '../../containers/index.ts';
import { listAllStacks } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { mergeAccounts } from './account.ts';
import { describeAccess, describeUnavailable } from './additions.ts';
import type { Credentials } from './engines.ts';
import { withLocalPort } from './local-port.ts';
import { type DataReference, listDataReferences } from './references.ts';
import { type DataServer, describeServer } from './servers.ts';
import { listMissingSetup } from './setup.ts';
import { listTrustFiles, type ServerLaunch, startServer, TRUST_VOLUME } from './start-server.ts';
import { claimVolume, toDataKey } from './volumes.ts';

/** Runs a server for each database and cache that a task refers to. */
export function createDatabaseService(context: BackingContext): BackingService {
  const { home, host } = context;
  let authority: Promise<Certificate> | undefined;
  const getAuthority = () => {
    authority ??= loadAuthority(home.folder);
    return authority;
  };
  const launch = createLauncher(context, getAuthority);
  const ensureTrust = async () =>
    host.cluster?.shareFiles(TRUST_VOLUME, listTrustFiles(await getAuthority())) ??
    host.ensureVolume(TRUST_VOLUME);

  const provide = async (
    task: ContainerTask,
    env: EnvironmentKey,
    ecs: EcsContext,
    reference: DataReference,
  ): Promise<TaskAdditions> => {
    const store = ecs.account.other;
    const server = describeServer(store, reference.endpoint.resource);
    if (typeof server === 'string') return describeUnavailable(reference, server);
    const key = toDataKey(store, server.resource);
    const volume = claimVolume(context, env, key, server.resource);
    const credentials = resolveCredentials(context, task, server);
    const isCache = reference.endpoint.kind === 'cache';
    const needsPassword = !isCache || server.password !== undefined;
    if (needsPassword && credentials.password === undefined && volume.image === undefined) {
      const hint =
        'Pass an external secret with --secrets-file. For a NoEcho parameter, deploy its stack in the same command.';
      return describeUnavailable(reference, `the password of ${volume.name} is unknown`, hint);
    }
    // The files of a database can be read only by the major version that wrote them.
    const official = isCache ? server.image : (volume.image ?? server.image);
    const image = task.owner.images[official] ?? official;
    volume.hosts = [...new Set([...(volume.hosts ?? []), reference.endpoint.host])];
    const names = listNames(ecs, server);
    try {
      const request = { key, server: { ...server, image: official }, image, credentials, names };
      const { address, whyTransient } = await launch(request, volume.name);
      volume.image = official;
      const trust = server.tls === 'off' ? undefined : await ensureTrust();
      const local = { name: volume.name, image, official, address, trust, whyTransient };
      const setup = listMissingSetup(listAllStacks(context.worlds), server);
      return describeAccess(task, reference, server, local, setup);
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      const hint = `Pull ${image}, or replace it with --image ${official}=<image>.`;
      return describeUnavailable(reference, error.message, error.hint ?? hint);
    }
  };

  return {
    async prepareTask(task, env, signal) {
      const ecs = mergeAccounts(context, env);
      const all = listDataReferences(context.world, ecs, task).map((one) =>
        provide(task, env, ecs, one),
      );
      return all.length === 0
        ? {}
        : mergeTaskAdditions(await untilAborted(Promise.all(all), signal));
    },
    // A server runs while a task uses it. A task that is still being prepared may use any.
    listNeeded: () =>
      Object.values(context.world.docker).flatMap(({ tasks, dataVolumes = {} }) =>
        Object.entries(dataVolumes).flatMap(([key, { hosts = [] }]) => {
          const isUsed = Object.values(tasks).some(({ dependencies }) =>
            hosts.some((host) => dependencies?.provided.includes(host) ?? true),
          );
          return isUsed ? [key, TRUST_VOLUME] : [];
        }),
      ),
  };
}

/** Starts each server once per command, and again if its settings change or it has stopped. */
function createLauncher(context: BackingContext, getAuthority: () => Promise<Certificate>) {
  const { progress } = context;
  const host = withLocalPort(context);
  const latest = new Map<string, { settings: string; result: Promise<BackingContainer> }>();
  const start = async (request: Omit<ServerLaunch, 'authority'>, name: string) => {
    progress.note?.(`Preparing ${request.image} for ${name}`);
    const authority = request.server.tls === 'off' ? undefined : await getAuthority();
    return startServer(host, { ...request, authority });
  };
  return (request: Omit<ServerLaunch, 'authority'>, name: string): Promise<BackingContainer> => {
    const previous = latest.get(request.key);
    const settings = JSON.stringify([request.server, request.image, request.credentials]);
    const result =
      previous?.settings === settings
        ? previous.result.then(async (one) =>
            (await one.isRunning()) ? one : start(request, name),
          )
        : Promise.allSettled([previous?.result]).then(() => start(request, name));
    latest.set(request.key, { settings, result });
    return result;
  };
}

/** A value is undefined if it is unknown, such as a NoEcho parameter of an earlier command. */
function resolveCredentials(
  { values }: BackingContext,
  { spec }: ContainerTask,
  { user, password, database }: DataServer,
): Credentials {
  // The owner only selects the account, which a task definition's ARN does as well.
  const owner = spec.owner ?? (spec.taskDefinition as string as ServiceArn);
  const reveal = (text: string | undefined) => {
    const value = text === undefined ? undefined : values.reveal(owner, text);
    return typeof value === 'string' ? value : undefined;
  };
  return { user: reveal(user), password: reveal(password), database: reveal(database) };
}

/** Lists the names that a server has on AWS. Its certificate does not cover DNS records for them. */
function listNames(ecs: EcsContext, { resource, hosts }: DataServer): readonly string[] {
  const all = [...indexEndpoints(ecs).values()]
    .flat()
    .flatMap(({ kind, host, resource: named }) => {
      const isOwn = (kind === 'database' || kind === 'cache') && host.includes('.amazonaws.');
      const server = isOwn ? describeServer(ecs.account.other, named) : '';
      return typeof server !== 'string' && server.resource.id === resource.id ? [host] : [];
    });
  return [...new Set([...hosts, ...all])];
}

/** Stops waiting, but not the work, which other tasks may be waiting for. */
function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

import { type EcsContext, indexEndpoints } from '../../../aws/ecs/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { assertDefined, SERVERS } from '../../../base/common/index.ts';
import {
  BackingError,
  type ContainerTask,
  type DataVolume,
  mergeTaskAdditions,
  type TaskAdditions,
  TRUST_VOLUME,
  toBackingKey,
} from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import { listAllStacks } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import type { WarmingService, WarmUp } from '../rehearsal.ts';
import { listRehearsedStackIds, listRehearsedTasks } from '../rehearsal.ts';
import { createAccountRevealer, createRevealer } from '../workloads.ts';
import { mergeAccounts } from './account.ts';
import {
  describeAccess,
  describeOmittedParameters,
  describeUnavailable,
  isProxy,
} from './additions.ts';
import type { DataServer } from './data-server.ts';
import type { Credentials } from './engines/engine.ts';
import { ENGINES } from './engines/index.ts';
import {
  createServerLauncher,
  getAuthority,
  hasPublicAuthority,
  untilAborted,
} from './launcher.ts';
import { createPortChooser } from './local-port.ts';
import { listLoginDatabases } from './login-databases.ts';
import { type DataReference, listDataReferences } from './references.ts';
import { createLoginWatch } from './refused-logins.ts';
import { describeFailedStart, findConfiguredImage } from './server-images.ts';
import { describeServer } from './servers.ts';
import { listMissingSetup } from './setup.ts';
import { listTrustFiles } from './start-server.ts';
import { claimVolume, findOwner, findVolumeKey, listVolumes, toDataKey } from './volumes.ts';

/** The latest Redis OSS of ElastiCache, 7.1, is compatible with Redis 7.0, whereas `redis:7` is 7.4. */
const RELEASES: ReadonlyMap<string, string> = new Map([['redis:7', 'redis:7.0']]);

/** Runs a server for each database and cache that a task refers to. */
export function createDatabaseService(context: BackingContext): WarmingService {
  const { host } = context;
  const launch = createServerLauncher(context);
  const logins = createLoginWatch(context);
  const ensureTrust = async () =>
    host.cluster?.shareFiles(TRUST_VOLUME, listTrustFiles(await getAuthority(context))) ??
    host.ensureVolume(TRUST_VOLUME);

  const provide = async (
    task: ContainerTask,
    env: EnvironmentKey,
    ecs: EcsContext,
    reference: DataReference,
  ): Promise<TaskAdditions> => {
    const store = ecs.account.other;
    const reveal = createRevealer(context.values, task.spec);
    const server = describeServer(store, reference.endpoint.resource, reveal);
    if (typeof server === 'string') return describeUnavailable(reference, server);
    if (host.cluster && ENGINES[server.engine].needsDocker)
      return describeUnavailable(reference, `${server.resource.type} has no local server`);
    const key = findVolumeKey(context, env, server.resource);
    const volume = claimVolume(context, env, key, server.resource);
    const credentials = {
      ...resolveCredentials(server, reveal),
      ...(server.engine === 'mongo' && {
        loginDatabases: listLoginDatabases(context.values, task),
      }),
    };
    const isCache = reference.endpoint.kind === 'cache';
    if (!hasLogin(server, credentials) && volume.image === undefined) {
      const hint =
        'Deploy again with its NoEcho parameters, or pass an external secret with --secrets-file. For a NoEcho parameter of another stack, pass the same value to a NoEcho parameter of this one.';
      const part = credentials.password === undefined ? 'password' : 'user';
      const reason = `the ${part} of ${volume.name} is unknown`;
      context.progress.note?.(
        `${volume.name} does not start, because ${reason}. ${hint}`,
        'setting',
      );
      return describeUnavailable(reference, reason, { hint, awaitsLogin: server.resource });
    }
    const official = selectImage(reference.endpoint, server, volume);
    const configured = findConfiguredImage(context, official, volume);
    const image = task.owner.images[official] ?? configured ?? selectRelease(official, volume);
    volume.hosts = [...new Set([...(volume.hosts ?? []), reference.endpoint.host])];
    const names = listNames(ecs, server);
    try {
      const request = { key, server: { ...server, image: official }, image, credentials, names };
      const started = await launch(request, volume.name);
      const { address, whyTransient, rejected } = started;
      if (!isCache) await logins.add(volume.name, started, task);
      volume.image = official;
      if (RELEASES.get(official) === image) volume.release = image;
      else delete volume.release;
      recordSettings(volume, server, credentials);
      if (image === configured && !isCache) volume.configuredImage = configured;
      const trust = server.tls === 'off' ? undefined : await ensureTrust();
      const isPublic = hasPublicAuthority(host, server);
      const local = {
        name: volume.name,
        image,
        official,
        address,
        trust,
        isPublic,
        whyTransient,
        rejected,
      };
      const setup = listMissingSetup(listAllStacks(context.worlds), server);
      const access = describeAccess(task, reference, server, local, setup);
      if (trust === undefined || isCache) return access;
      const { certificate } = await getAuthority(context);
      return {
        ...access,
        ...(isProxy(reference)
          ? { authorities: [certificate] }
          : { databaseAuthority: certificate }),
      };
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      const failure = describeFailedStart(context, { stock: official, image }, error, volume);
      return describeUnavailable(reference, failure.reason, failure);
    }
  };

  /** Starts the server of a stopped stack as it was, because the build can still fail. */
  const resumeEarly = async (
    env: EnvironmentKey,
    key: string,
    volume: DataVolume,
    images: WarmUp['images'],
  ): Promise<void> => {
    const ecs = mergeAccounts(context, env);
    const endpoints = [...indexEndpoints(ecs).values()].flat();
    const endpoint = endpoints.find(({ host }) => volume.hosts?.includes(host));
    if (endpoint === undefined || volume.image === undefined) return;
    const server = describeServer(ecs.account.other, endpoint.resource);
    if (typeof server === 'string' || (await host.isRunning?.(key)) !== false) return;
    const official = selectImage(endpoint, server, volume);
    // The deployment can still fail, and would then have changed the image.
    const image = images[official] ?? volume.configuredImage ?? selectRelease(official, volume);
    const names = listNames(ecs, server);
    await launch({ key, server: { ...server, image: official }, image, names }, volume.name);
  };

  /** The record of a new volume has no stack yet, so the volume is deleted unless a task claims it. */
  const startEarly = async (
    later: World,
    env: EnvironmentKey,
    { endpoint }: DataReference,
    images: WarmUp['images'],
  ): Promise<void> => {
    const ecs = mergeAccounts({ world: later, worlds: [] }, env);
    const server = describeServer(ecs.account.other, endpoint.resource);
    if (typeof server === 'string') return;
    const key = toDataKey(ecs.account.other, server.resource);
    if ((await host.hasVolume?.(key)) !== false) return;
    const state = assertDefined(context.world.docker[env], 'the environment has runtime state');
    if (
      state.dataVolumes?.[key] ||
      findVolumeKey({ ...context, worlds: [later] }, env, server.resource) !== key
    )
      return;
    const { resource } = server;
    const owner = findOwner({ world: later, worlds: [] }, env, resource);
    const volume: DataVolume = { resource, name: owner?.name ?? resource.id, stackId: null };
    state.dataVolumes = { ...state.dataVolumes, [key]: volume };
    context.save();
    const image =
      images[server.image] ??
      findConfiguredImage(context, server.image) ??
      selectRelease(server.image, volume);
    const names = listNames(ecs, server);
    // The port follows from the stack, whether or not the server starts early.
    const hostPort = await createPortChooser(context, owner ?? volume)();
    volume.server = { image, hostnames: names, port: server.port, hostPort };
    await launch({ key, server, image, names }, volume.name);
  };

  /** A change of a parameter group or a password starts no task. */
  const updateSettings = async (
    env: EnvironmentKey,
    key: string,
    volume: DataVolume,
  ): Promise<void> => {
    const { server: running, image: official, name, resource } = volume;
    if (!running || !official) return;
    const server = describeServer(mergeAccounts(context, env).account.other, resource);
    if (typeof server === 'string') return;
    const credentials =
      volume.passwordDigest === digestPassword(server)
        ? { user: undefined, password: undefined, database: undefined }
        : resolveCredentials(server, createAccountRevealer(context.values, env));
    const hasParameters = server.parameters && volume.parametersDigest !== digestParameters(server);
    const hasPassword = credentials.password !== undefined;
    if (!(hasParameters || hasPassword) || !(await host.isRunning?.(key))) return;
    const same = { ...server, image: official, port: running.port };
    const request = {
      key,
      server: same,
      image: running.image,
      credentials,
      names: running.hostnames,
    };
    try {
      const { rejected } = await launch(request, name, true);
      recordSettings(volume, server, credentials);
      for (const text of hasParameters ? describeOmittedParameters(name, server, rejected) : [])
        context.progress.note?.(text);
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      context.progress.note?.(`${name} keeps its earlier settings: ${error.message}`);
    }
  };

  return {
    drainTask: logins.observe,
    async observe() {
      await logins.observe();
      for (const { env, key, volume, status } of listVolumes(context))
        if (status === 'in-stack') await updateSettings(env, key, volume);
    },
    async warmUp({ images, rehearsal }) {
      if (rehearsal === undefined) return;
      const { world: later } = rehearsal;
      const starts = listRehearsedTasks(rehearsal).flatMap(({ env, spec }) =>
        listDataReferences(later, mergeAccounts({ world: later, worlds: [] }, env), { spec }).map(
          (reference) => startEarly(later, env, reference, images),
        ),
      );
      const stackIds = listRehearsedStackIds(rehearsal);
      const resumptions = listVolumes(context)
        .filter(({ status, volume }) => status === 'in-stack' && stackIds.has(volume.stackId))
        .map(({ env, key, volume }) => resumeEarly(env, key, volume, images));
      await Promise.all([...starts, ...resumptions]);
    },
    async prepareTask(task, env, signal) {
      const ecs = mergeAccounts(context, env);
      // The trust of the last one wins, and that of a proxy covers caches too.
      const all = listDataReferences(context.world, ecs, task, context.values)
        .toSorted((a, b) => Number(isProxy(a)) - Number(isProxy(b)))
        .map((one) => provide(task, env, ecs, one));
      return all.length === 0
        ? {}
        : mergeTaskAdditions(await untilAborted(Promise.all(all), signal));
    },
    finish() {
      for (const { env, volume, status } of listVolumes(context)) {
        if (status !== 'in-stack' || volume.passwordDigest === undefined) continue;
        const server = describeServer(mergeAccounts(context, env).account.other, volume.resource);
        if (typeof server === 'object' && volume.passwordDigest !== digestPassword(server))
          context.progress.note?.(
            `${volume.name} does not have the password of its stack yet. Pass that password to the next deploy`,
          );
      }
    },
    // A server runs while a task uses it. A task that is still being prepared may use any.
    listNeeded: () =>
      Object.values(context.world.docker).flatMap(({ tasks, dataVolumes = {} }) =>
        Object.entries(dataVolumes).flatMap(([key, { hosts = [] }]) => {
          const isUsed = Object.values(tasks).some(
            ({ dependencies, displacedVolumes }) =>
              displacedVolumes?.includes(key) ||
              hosts.some((host) => dependencies?.provided.includes(host) ?? true),
          );
          return isUsed ? [key, TRUST_VOLUME] : [];
        }),
      ),
  };
}

/** Whether a task has started without a server whose login this command has. */
export function lacksDatabase(
  context: Pick<BackingContext, 'world' | 'worlds' | 'values'>,
  env: EnvironmentKey,
  { spec, dependencies }: ContainerTask,
): boolean {
  return (dependencies?.unavailable ?? []).some(({ awaitsLogin }) => {
    const server =
      awaitsLogin && describeServer(mergeAccounts(context, env).account.other, awaitsLogin);
    if (typeof server !== 'object') return false;
    return hasLogin(server, resolveCredentials(server, createRevealer(context.values, spec)));
  });
}

/** A cache needs none unless it has an auth token. */
function hasLogin(server: DataServer, { user, password }: Credentials): boolean {
  const needsPassword = SERVERS[server.engine].kind !== 'cache' || server.password !== undefined;
  return (!needsPassword || password !== undefined) && (!server.user || user !== undefined);
}

/** The files of a database can be read only by the major version that wrote them. */
function selectImage(
  endpoint: DataReference['endpoint'],
  server: DataServer,
  volume: DataVolume,
): string {
  return endpoint.kind === 'cache' ? server.image : (volume.image ?? server.image);
}

/** A release cannot read the files of a later one, so data that another image has written stays with the latest. */
function selectRelease(official: string, { image, release }: DataVolume): string {
  return (image === official ? release : RELEASES.get(official)) ?? official;
}

function digestParameters({ parameters, omittedParameters, tls }: DataServer): string {
  return toBackingKey('parameters', JSON.stringify([parameters, omittedParameters, tls]));
}

/** The text is a reference or a NoEcho token, or else it is saved with the template. */
function digestPassword({ password = '' }: DataServer): string {
  return toBackingKey('password', password);
}

function recordSettings(volume: DataVolume, server: DataServer, { password }: Credentials): void {
  volume.parametersDigest = digestParameters(server);
  if (password !== undefined) volume.passwordDigest = digestPassword(server);
}

function resolveCredentials(
  { user, password, database }: DataServer,
  reveal: (text: string) => string | undefined,
): Credentials {
  const read = (text: string | undefined) => text && reveal(text);
  return { user: read(user), password: read(password), database: read(database) };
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

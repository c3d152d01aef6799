// Runs the user pools of an account while a task, a page or a test can need one of them.

import { createAccount } from '../../../aws/account/index.ts';
import { parseEnvironmentKey } from '../../../base/common/index.ts';
import {
  BackingError,
  type BackingService,
  type ContainerTask,
  createContainerRuntimeState,
  type TaskAdditions,
  TRUST_PATH,
  TRUST_VOLUME,
  type UnavailableDependency,
} from '../../containers/index.ts';
import {
  type EmulatorState,
  getContainerSettings,
  isUndeleted,
  type LocalUserPool,
  listAllStacks,
  type World,
} from '../../world/index.ts';
import { listLocalOrigins } from '../aws/bucket-access.ts';
import { type EmulatorAddress, sendRequest } from '../aws/client.ts';
import { toEmulatorKey } from '../aws/emulator.ts';
import { MOTO_IMAGE, saveMoto } from '../aws/moto.ts';
import { listEmulatedResources } from '../aws/resources.ts';
import { type AwsService, findEndpoint, isInUse } from '../aws/service.ts';
import { findAwsUsage } from '../aws/usage.ts';
import type { BackingContext } from '../context.ts';
import { createClusterError, untilAborted } from '../data/launcher.ts';
import { claimVolume, findVolumeKey, listVolumes } from '../data/volumes.ts';
import { listUserPools, namesPool, POOL_TYPE, type UserPool } from './pools.ts';
import {
  applyPools,
  COGNITO_IMAGE,
  COGNITO_PORT,
  listMissingCalls,
  toCognitoKey,
} from './server.ts';
import { COGNITO, describePool, findPoolUsage, listOutsideVariables } from './usage.ts';

interface Outcome {
  /** Set if the emulator relays requests, whether or not the server answers them. */
  readonly relay?: EmulatorAddress;
  /** Set if the server has not started. */
  readonly hasFailed?: true;
  findProblem(pool: UserPool): BackingError | undefined;
}

const RELAY_PATH = '/moto-api/overcast-cfn/cognito';
const RECENT_MS = 15_000;
/** A crash that shows none of this has another cause. */
const SYMPTOM =
  'cognito|user.?pool|jwk|signing.?key|issuer|openid|oidc|oauth|URLError|127\\.0\\.0\\.1:443|\\b503\\b';

export function createSignInService(context: BackingContext, aws: AwsService): BackingService {
  const { world, host } = context;
  const latest = new Map<
    string,
    { digest: string; image: string | undefined; outcome: Promise<Outcome> }
  >();
  const pending = new Set<string>();
  /** Applies each state of the pools once for each command. */
  const update = (accountId: string): Promise<Outcome> => {
    const pools = listUserPools([...context.worlds, world], accountId);
    const digest = JSON.stringify([pools, listLocalOrigins([world])]);
    const images = listImages(world, accountId);
    const previous = latest.get(accountId);
    const isSameImage = previous?.image === images[COGNITO_IMAGE];
    if (isSameImage && previous?.digest === digest) return previous.outcome;
    const outcome = Promise.resolve(previous?.outcome).then((last) => {
      if (isSameImage && last?.hasFailed) return last; // Later tasks do not wait for it again.
      pending.add(accountId);
      return runPools(context, aws, accountId, images).finally(() => pending.delete(accountId));
    });
    latest.set(accountId, { digest, image: images[COGNITO_IMAGE], outcome });
    return outcome;
  };
  const listRunning = (): readonly EmulatorState[] =>
    Object.values(world.emulators ?? {}).filter((one) => one.signIn && isInUse(world, one));
  return {
    async prepareTask(task, env, signal) {
      if (findEndpoint(world, env, task) !== undefined) return {};
      const { accountId } = parseEnvironmentKey(env);
      const resources = listEmulatedResources([...context.worlds, world], accountId);
      const readable = findAwsUsage(world, env, task.spec, resources).used;
      const usage = findPoolUsage(context, env, task.spec, readable);
      const assumed = listOutsideVariables(task.spec, usage).map(
        (name) =>
          `The user pool in ${name} works (it is outside the stacks, and does not run here)`,
      );
      if (usage.used.length === 0) return { assumed };
      const outcome: Outcome = host.cluster
        ? { findProblem: () => createClusterError(COGNITO_IMAGE) }
        : await untilAborted(update(accountId), signal);
      const additions = await describeAccess(context, usage.used, usage.named, outcome);
      // The task that this one replaces can have failed on such a call without quoting the answer.
      const missing = await listMissingCalls(
        context,
        world.emulators?.[toEmulatorKey(accountId)],
        RECENT_MS,
      );
      return {
        ...additions,
        unavailable: [...(additions.unavailable ?? []), ...missing.map(toMissingDependency)],
        assumed: [...assumed, ...(additions.assumed ?? [])],
      };
    },
    async sync() {
      // Waiting for a pull would delay the other backing services.
      for (const { accountId, signIn } of listRunning())
        if (signIn?.pools[0] && !pending.has(accountId)) await update(accountId);
    },
    async observe() {
      if (host.cluster || world.holdsServices) return;
      const running = listRunning().map(({ accountId }) => accountId);
      for (const accountId of new Set([...running, ...listOfferedAccounts(context)]))
        await update(accountId);
      for (const state of listRunning()) {
        const missingCalls = await listMissingCalls(context, state);
        if (state.signIn && missingCalls.length > 0)
          state.signIn = { ...state.signIn, missingCalls };
      }
    },
    listNeeded() {
      const running = listRunning();
      // A container would hold the volume of a pool that has been deleted.
      const deleted = (running[0] ? listVolumes(context) : [])
        .filter(({ status }) => status === 'deleted')
        .map(({ volume }) => volume.resource.id);
      return running.flatMap(({ accountId, signIn }) =>
        signIn?.pools[0] && signIn.pools.every(({ id }) => !deleted.includes(id))
          ? toCognitoKey(accountId)
          : [],
      );
    },
  };
}

function toMissingDependency(call: string): UnavailableDependency {
  return {
    name: `Cognito's ${call}`,
    reason: 'the local user pool lacks it',
    hint: 'If a variable turns the call off, give it a test value.',
  };
}

/** Lists the accounts with a running task, and with pages or an output that can need a pool. */
function listOfferedAccounts({ world, worlds }: BackingContext): readonly string[] {
  const outputs = JSON.stringify(listAllStacks([world]).map((stack) => stack.outputs));
  return listUserPools([...worlds, world]).flatMap((pool) => {
    const { tasks = {}, sites = [] } = world.docker[pool.env] ?? {};
    const isRunning = Object.values(tasks).some(
      (one) => one.phase === 'up' && findEndpoint(world, pool.env, one) === undefined,
    );
    return isRunning && (sites.some(({ frontEnd }) => frontEnd) || namesPool(outputs, pool))
      ? parseEnvironmentKey(pool.env).accountId
      : [];
  });
}

/** A later `--image` applies although the tasks keep running. */
function listImages(world: World, accountId: string): EmulatorState['images'] {
  const stacks = listAllStacks([world]).filter(
    (one) => isUndeleted(one) && one.place.accountId === accountId,
  );
  return Object.assign({}, ...stacks.map((one) => getContainerSettings(world, one).images));
}

async function runPools(
  context: BackingContext,
  aws: AwsService,
  accountId: string,
  images: EmulatorState['images'],
): Promise<Outcome> {
  const { world, worlds, host } = context;
  const pools = listUserPools([...worlds, world], accountId);
  const findState = (): EmulatorState | undefined => world.emulators?.[toEmulatorKey(accountId)];
  let relay: EmulatorAddress | undefined;
  let outcome: Outcome = { findProblem: () => undefined };
  let hostPort = findState()?.signIn?.hostPort;
  try {
    relay = pools[0] && (await startRelay(context, aws, accountId, images, pools));
    const state = findState();
    if (relay && state) {
      const started = await applyPools(context, state, {
        pools: pools.map((pool) => ({ ...pool, volume: claimPoolVolume(context, pool) })),
        origins: listLocalOrigins([world]),
      });
      hostPort = started.hostPort;
      const findProblem = ({ id }: UserPool): BackingError | undefined =>
        started.failures[id]
          ? new BackingError(String(started.failures[id]), {
              hint: 'Use an emulator that has the pool with --aws-endpoint.',
            })
          : undefined;
      outcome = { relay, findProblem };
    }
  } catch (error) {
    if (!(error instanceof BackingError)) throw error;
    outcome = { ...(relay && { relay }), hasFailed: true, findProblem: () => error };
  }
  const state = findState();
  if (state && !host.closing.aborted) {
    state.signIn = {
      ...(hostPort && { hostPort }),
      pools: pools.map((p) => toLocalPool(p, outcome)),
    };
    const working = pools.filter((pool) => !outcome.findProblem(pool));
    for (const task of listTasks(world)) forgetProblems(task, working);
    context.save();
  }
  return outcome;
}

/** The emulator has the certificate for the host names of AWS, and records the calls of each task. */
async function startRelay(
  context: BackingContext,
  aws: AwsService,
  accountId: string,
  images: EmulatorState['images'],
  pools: readonly UserPool[],
  isReplaced = false,
): Promise<EmulatorAddress> {
  const status = await aws.startEmulator(accountId, images);
  const hint = `Pull ${MOTO_IMAGE}, or replace it with --image.`;
  if ('unavailable' in status) throw new BackingError(status.unavailable, { hint });
  const { address } = status;
  if (!address.isObserved) throw new BackingError('the AWS mock is not moto', { hint });
  const body = JSON.stringify({
    server: `${toCognitoKey(accountId)}:${COGNITO_PORT}`,
    hosts: pools.flatMap(({ hosts }) => hosts),
  });
  const url = `${address.local}${RELAY_PATH}`;
  if ((await sendRequest(url, context.host.closing, { method: 'PUT', body })).status === 202)
    return address;
  // An earlier release has started the emulator.
  if (!isReplaced && (await saveMoto(context, toEmulatorKey(accountId))))
    return startRelay(context, aws, accountId, images, pools, true);
  throw new BackingError('an earlier release started the AWS mock, which cannot save its data', {
    hint: 'Use another state directory.',
  });
}

function claimPoolVolume(context: BackingContext, { env, id }: UserPool): string {
  // A simulated stack can be in a Region that has no containers.
  context.world.accounts[env] ??= createAccount();
  context.world.docker[env] ??= createContainerRuntimeState();
  const resource = { type: POOL_TYPE, id };
  const key = findVolumeKey(context, env, resource);
  claimVolume(context, env, key, resource);
  return key;
}

function toLocalPool(pool: UserPool, { findProblem }: Outcome): LocalUserPool {
  const { id, issuer, hosts, omitted, clients, groups, login } = pool;
  const error = findProblem(pool)?.message;
  return {
    id,
    issuer,
    hosts,
    omitted,
    clientIds: clients.map(({ ClientId }) => String(ClientId)),
    groups: groups.map(({ GroupName }) => String(GroupName)),
    username: login.username,
    password: login.password,
    ...(error && { error }),
  };
}

function listTasks({ docker }: World): readonly ContainerTask[] {
  return Object.values(docker).flatMap(({ tasks }) => Object.values(tasks));
}

/** A task that reaches the relay gets a pool that starts later without a restart. */
function forgetProblems(task: ContainerTask, working: readonly UserPool[]): void {
  if (!task.dependencies?.emulated.includes(COGNITO)) return;
  const names = working.map(describePool);
  const unavailable = task.dependencies.unavailable.filter(({ name }) => !names.includes(name));
  task.dependencies = { ...task.dependencies, unavailable };
}

/** Without a relay, the names of a pool lead nowhere, unless the task may use another one. */
async function describeAccess(
  { host }: BackingContext,
  used: readonly UserPool[],
  named: readonly UserPool[],
  { relay, findProblem }: Outcome,
): Promise<TaskAdditions> {
  const names = (relay ? used : named).flatMap(({ issuer, hosts }) => [
    new URL(issuer).hostname,
    ...hosts,
  ]);
  const address = (relay?.authority && relay.address) || '127.0.0.1';
  const hosts = names.map((hostname) => ({ hostname, address }));
  const unavailable = used.flatMap((pool): UnavailableDependency | [] => {
    const problem = findProblem(pool);
    if (problem === undefined) return [];
    const hint = problem.hint ?? `Pull ${COGNITO_IMAGE}, or replace it with --image.`;
    const name = describePool(pool);
    return { name, reason: problem.message, hint, symptom: SYMPTOM, isUnstarted: true };
  });
  if (relay === undefined)
    return {
      hosts,
      unavailable,
      assumed: unavailable.map(({ reason }) => `Signing in with Cognito works (${reason})`),
    };
  return {
    hosts,
    unavailable,
    provided: names,
    emulated: [COGNITO],
    assumed: ['Tasks have a route to Cognito (only the permissions of their calls are checked)'],
    ...(relay.authority && {
      authorities: [relay.authority],
      mounts: { [TRUST_PATH]: await host.ensureVolume(TRUST_VOLUME) },
    }),
  };
}

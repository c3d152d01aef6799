import { getStoreRevision } from '../../../aws/resources/index.ts';
import {
  type EnvironmentKey,
  parseEnvironmentKey,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import type { ContainerTask, TaskAdditions } from '../../containers/index.ts';
import { BackingError, TRUST_PATH, TRUST_VOLUME } from '../../containers/index.ts';
import type { EmulatedResourceId } from '../../world/index.ts';
import {
  type EmulatorState,
  getStackSettings,
  isStackStopped,
  isUndeleted,
  type World,
} from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { untilAborted } from '../data/launcher.ts';
import type { WarmingService } from '../rehearsal.ts';
import { listRehearsedTasks } from '../rehearsal.ts';
import { COGNITO, describePool, findPoolUsage } from '../sign-in/usage.ts';
import { describeCoverage, describeEmulatedResource } from './coverage.ts';
import { createEmulator, type Emulator, type EmulatorStatus, toEmulatorKey } from './emulator.ts';
import { listAssumedResources, listGivenResources } from './given-values.ts';
import { describeMoto, MOTO_IMAGE, saveMoto } from './moto.ts';
import { listEmulatedResources, omitSameNames } from './resources.ts';
import { needsExport } from './store-transfers.ts';
import { adoptStores, hasStoreVolumes, isCurrent, listStores } from './store-volumes.ts';
import { findAwsUsage } from './usage.ts';
import { buildAwsSettings, canCallAws, NO_EMULATOR } from './variables.ts';

export interface AwsService extends WarmingService {
  /** Starts the local emulator of an account, which no task need use. */
  startEmulator(accountId: string, images: EmulatorState['images']): Promise<EmulatorStatus>;
}

/** Gives containers credentials, and an emulator with the deployment's queues, buckets and so on. */
export function createAwsService(context: BackingContext): AwsService {
  const { world, host, values } = context;
  const emulators = new Map<string, Emulator>();
  const getEmulator = (key: string, state: EmulatorState) => {
    const emulator = emulators.get(key) ?? createEmulator(context, state);
    emulators.set(key, emulator);
    return emulator;
  };
  const startEmulator = (
    accountId: string,
    endpoint: string | undefined,
    images: EmulatorState['images'],
    given: readonly EmulatedResourceId[] = [],
    isComplete = false,
  ) => {
    const key = toEmulatorKey(accountId, endpoint);
    world.emulators ??= {};
    const initial = { accountId, ...(endpoint && { endpoint }), images: {}, created: {} };
    const state: EmulatorState = world.emulators[key] ?? initial;
    state.images = { ...state.images, ...images };
    if (given.length > 0) state.given = [...omitSameNames(state.given ?? [], given), ...given];
    world.emulators[key] = state;
    return getEmulator(key, state).update(isComplete);
  };
  const inspectTask = (task: ContainerTask, key: EnvironmentKey) => {
    const env = parseEnvironmentKey(key);
    const resources = listEmulatedResources([...context.worlds, world], env.accountId);
    const usage = findAwsUsage(world, key, task.spec, resources);
    const endpoint = findEndpoint(world, key, task);
    // The values of the file do not leave this machine.
    const isLocal =
      !host.cluster && /^(\w+:\/\/(localhost|127\.0\.0\.1|\[::1\])([:/]|$)|$)/.test(endpoint ?? '');
    const given = listGivenResources(isLocal ? (values.givenKeys ?? []) : [], env, usage.external);
    const isNeeded =
      usage.used.length > 0 ||
      usage.mayUseChosenName ||
      endpoint !== undefined ||
      (!host.cluster && findPoolUsage(context, key, task.spec, usage.used).used.length > 0) ||
      (isLocal && (usage.readsValues ?? given.length > 0));
    // Placeholders go only to our own emulator, because nobody has asked for them.
    const assumed = isLocal && !endpoint ? listAssumedResources(values, env, usage.external) : [];
    const all = [
      ...omitSameNames(
        assumed.map(({ resource }) => resource),
        given,
      ),
      ...given,
    ];
    const start = () => startEmulator(env.accountId, endpoint, task.owner.images, all);
    return { resources, usage, endpoint, start: isNeeded ? start : undefined };
  };
  let awaitsValues = Boolean(values.givenKeys?.length);
  const synced = new Map<string, string>();
  const listStates = () => Object.entries(world.emulators ?? {});
  for (const [, state] of listStates()) adoptStores(context, state);
  return {
    startEmulator: (accountId, images) => startEmulator(accountId, undefined, images),
    async prepareTask(task, key, signal): Promise<TaskAdditions> {
      const { spec } = task;
      const env = parseEnvironmentKey(key);
      if (!spec.containers.some((container) => canCallAws(spec, container)))
        return buildAwsSettings(spec, env, NO_EMULATOR, []);
      const { resources, usage, endpoint, start } = inspectTask(task, key);
      const status = start && (await untilAborted(start(), signal));
      const destination =
        status !== undefined && 'address' in status ? status.address : NO_EMULATOR;
      return {
        ...buildAwsSettings(spec, env, destination, resources),
        ...describeCoverage(usage, status, endpoint),
        ...(destination.authority && {
          authorities: [destination.authority],
          mounts: { [TRUST_PATH]: await host.ensureVolume(TRUST_VOLUME) },
        }),
      };
    },
    async warmUp({ images, rehearsal }) {
      if (rehearsal === undefined) return;
      const { world: later } = rehearsal;
      if (listStackEndpoints(later).some(({ endpoint }) => endpoint)) return;
      for (const { env, spec } of listRehearsedTasks(rehearsal)) {
        const { accountId } = parseEnvironmentKey(env);
        const { used } = findAwsUsage(later, env, spec, listEmulatedResources([later], accountId));
        const key = toEmulatorKey(accountId);
        const state = world.emulators?.[key] ?? { accountId, images, savesData: true };
        // Only a server that saves its data reports later that it has started.
        if (used.length > 0 && state.savesData && !state.images[MOTO_IMAGE])
          await host.ensureContainer(describeMoto(host, key, state).observed);
      }
    },
    async drainTask(task) {
      for (const emulator of emulators.values()) await emulator.collectCalls(task);
    },
    async sync() {
      // Tasks that already run get the values of this command too.
      for (const [key, { tasks }] of awaitsValues ? Object.entries(world.docker) : [])
        for (const task of Object.values(tasks))
          if (task.dependencies?.emulated.length)
            await inspectTask(task, key as EnvironmentKey).start?.();
      awaitsValues = false;
      for (const [key, state] of listStates()) {
        const emulator = getEmulator(key, state);
        const users = listUsers(world, state);
        const isUsed = users.length > 0;
        if (isUsed && users.every(({ stack }) => stack.status === 'DELETE_IN_PROGRESS')) continue;
        const revisions = Object.values(world.accounts).map(({ other }) => getStoreRevision(other));
        const revision = `${isUsed} ${isPaused(world, state)} ${revisions}`;
        // Waiting for a pull would delay the other backing services.
        if (synced.get(key) === revision || emulator.isStarting()) continue;
        synced.set(key, revision);
        if (isUsed && !isPaused(world, state)) await emulator.update();
        else if (hasDataToMove(context, state)) await emulator.release(!isUsed);
        else if (!isUsed) await emulator.cleanUp();
        const isEmpty = state.endpoint === undefined || Object.keys(state.created).length === 0;
        if (!isUsed && isEmpty && !hasDataToMove(context, state)) {
          noteEnd(context, state);
          // A stack that the same command creates must not find what the deleted one had.
          if (!state.endpoint && !context.isEphemeral && !host.closing.aborted) {
            await host.removeContainer?.(key);
            await host.volumes?.remove(key);
          }
          delete world.emulators?.[key];
          emulators.delete(key);
        }
        if (!context.host.closing.aborted) context.save();
      }
    },
    async observe() {
      for (const [accountId, images] of listBrowserAccounts(context))
        await startEmulator(accountId, undefined, images, [], true);
      for (const emulator of emulators.values()) await emulator.collectCalls();
    },
    async saveData() {
      const problems: string[] = [];
      for (const [key, state] of listStates()) {
        delete state.saveFailure;
        if (!holdsIdleData(context, state) || state.endpoint || state.savesData === false) continue;
        state.saveFailure = 'Docker stopped responding';
        try {
          if (!(await saveMoto(context, key))) state.savesData = false;
          delete state.saveFailure;
        } catch (error) {
          if (!(error instanceof BackingError)) throw error;
          state.saveFailure = error.message;
          problems.push(`The AWS mock stays, because it did not save its data: ${error.message}`);
        }
      }
      return problems;
    },
    listNeeded: () =>
      listStates().flatMap(([key, state]) => {
        const isUnsaved = state.saveFailure !== undefined || state.savesData === false;
        const isNeeded = holdsIdleData(context, state)
          ? isUnsaved && !state.endpoint
          : listUsers(world, state).length > 0;
        return isNeeded ? [key, ...(state.certified ? [TRUST_VOLUME] : [])] : [];
      }),
    listNeededVolumes: () =>
      listStates().flatMap(([key, state]) => (holdsIdleData(context, state) ? key : [])),
  };
}

/** Whether no task needs the emulator, but somebody can still want its data. */
function holdsIdleData(context: BackingContext, state: EmulatorState): boolean {
  const { world } = context;
  return isPaused(world, state) || (!listUsers(world, state)[0] && hasDataToMove(context, state));
}

/** Whether a bucket or table must leave the emulator, or be written to its volume. */
function hasDataToMove(context: BackingContext, state: EmulatorState): boolean {
  if (!hasStoreVolumes(context, state)) return false;
  const isEnding = listUsers(context.world, state).length === 0;
  return listStores(context, state).some((store) =>
    isEnding
      ? needsExport(store, true)
      : !isCurrent(store) || (needsExport(store, false) && !store.volume?.record.isKept),
  );
}

/** No result follows that could name what the emulator has lost of the retained data. */
function noteEnd(context: BackingContext, state: EmulatorState): void {
  const { progress, isEphemeral, removesVolumes } = context;
  if (isEphemeral || removesVolumes || state.endpoint !== undefined) return;
  const unsaved = state.savesData ? [] : listStores(context, state).filter(isCurrent);
  for (const { entry } of unsaved)
    progress.note?.(
      `The contents of ${entry.kind} ${entry.name} are not kept, because this AWS mock cannot save its data`,
    );
  if (state.lost?.length) progress.note?.(`The AWS mock had lost ${state.lost.join('; ')}`);
}

/** Whether a stack that uses the emulator is neither stopped nor being deleted. */
export function isInUse(world: World, state: EmulatorState): boolean {
  return listUsers(world, state).some(
    ({ stack }) => stack.status !== 'DELETE_IN_PROGRESS' && !isStackStopped(world, stack),
  );
}

/** Whether `stop` has halted every stack that uses the emulator. */
function isPaused(world: World, state: EmulatorState): boolean {
  const users = listUsers(world, state);
  return users.length > 0 && users.every(({ stack }) => isStackStopped(world, stack));
}

/** Whether a task started without the emulator or a user pool, and uses a resource that runs by now. */
export function lacksEmulator(world: World, key: EnvironmentKey, task: ContainerTask): boolean {
  const { spec, dependencies } = task;
  if (dependencies === undefined || dependencies.emulated.includes(COGNITO)) return false;
  const resources = listEmulatedResources([world], parseEnvironmentKey(key).accountId);
  const { used } = findAwsUsage(world, key, spec, resources);
  const lacksPool = findPoolUsage({ world, worlds: [] }, key, spec, used).used.some((pool) =>
    dependencies.unavailable.every(({ name }) => name !== describePool(pool)),
  );
  if (lacksPool && findEndpoint(world, key, task) === undefined) return true;
  if (dependencies.emulated.length > 0) return false;
  if (!spec.containers.some((container) => canCallAws(spec, container))) return false;
  const wasTried = used.some((resource) =>
    dependencies.unavailable.some(({ name }) => name === describeEmulatedResource(resource)),
  );
  return used.length > 0 && !wasTried;
}

/** Lists the accounts with buckets that a browser uses, which no task need do, with the images of `--image`. */
function listBrowserAccounts({
  world,
  worlds,
  known,
}: BackingContext): ReadonlyMap<string, EmulatorState['images']> {
  const running = listStackEndpoints(world).filter(
    ({ stack, endpoint }) =>
      !endpoint && !isStackStopped(world, stack) && !/^(DELETE|ROLLBACK)_/.test(stack.status),
  );
  const accounts = new Map<string, EmulatorState['images']>();
  for (const { stack } of running) {
    const { accountId } = stack.place;
    const isServed = world.docker[toEnvironmentKey(stack.place)]?.sites?.some(
      ({ buckets }) => buckets,
    );
    // The rules name the local ports of the sites, which can have changed.
    const hasRules = (): boolean =>
      listEmulatedResources([...worlds, world], accountId).some(
        ({ properties }) => properties['cors'],
      );
    const isRunning = world.emulators?.[toEmulatorKey(accountId)]?.urls !== undefined;
    if (isServed || (isRunning && (known?.local?.buckets || hasRules())))
      accounts.set(accountId, {
        ...accounts.get(accountId),
        ...getStackSettings(world, stack)?.containers?.images,
      });
  }
  return accounts;
}

export function listStackEndpoints(world: World) {
  return Object.values(world.engine.stacks)
    .filter(isUndeleted)
    .map((stack) => ({ stack, endpoint: getStackSettings(world, stack)?.containers?.awsEndpoint }));
}

/** A standalone task has no stack, and uses the endpoint of any stack in its environment. */
export function findEndpoint(
  world: World,
  key: EnvironmentKey,
  { owner }: ContainerTask,
): string | undefined {
  const { accountId, region } = parseEnvironmentKey(key);
  return listStackEndpoints(world).find(
    ({ stack }) =>
      stack.place.accountId === accountId &&
      stack.place.region === region &&
      ['', stack.stackName].includes(owner.stackName),
  )?.endpoint;
}

/** Lists stacks rather than tasks, because the emulator keeps its data while no task runs. */
function listUsers(world: World, state: EmulatorState) {
  return listStackEndpoints(world).filter(
    ({ stack, endpoint }) =>
      stack.place.accountId === state.accountId && endpoint === state.endpoint,
  );
}

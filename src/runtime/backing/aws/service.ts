import { getStoreRevision } from '../../../aws/resources/index.ts';
import { type EnvironmentKey, parseEnvironmentKey } from '../../../base/common/index.ts';
import type { BackingService, ContainerTask, TaskAdditions } from '../../containers/index.ts';
import {
  type EmulatorState,
  getStackSettings,
  isUndeleted,
  type World,
} from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { untilAborted } from '../data/launcher.ts';
import { describeCoverage } from './coverage.ts';
import { createEmulator, type Emulator, toEmulatorKey } from './emulator.ts';
import { listEmulatedResources } from './resources.ts';
import { findAwsUsage } from './usage.ts';
import { buildAwsSettings, canCallAws, NO_EMULATOR } from './variables.ts';

/** Gives containers credentials, and an emulator with the deployment's queues, buckets and so on. */
export function createAwsService(context: BackingContext): BackingService {
  const { world } = context;
  const emulators = new Map<string, Emulator>();
  const getEmulator = (key: string, state: EmulatorState) => {
    const emulator = emulators.get(key) ?? createEmulator(context, state);
    emulators.set(key, emulator);
    return emulator;
  };
  const startEmulator = (accountId: string, endpoint: string | undefined, task: ContainerTask) => {
    const key = toEmulatorKey(accountId, endpoint);
    world.emulators ??= {};
    const initial = { accountId, ...(endpoint && { endpoint }), images: {}, created: {} };
    const state = world.emulators[key] ?? initial;
    state.images = { ...state.images, ...task.owner.images };
    world.emulators[key] = state;
    return getEmulator(key, state).update();
  };
  const synced = new Map<string, string>();
  return {
    async prepareTask(task, key, signal): Promise<TaskAdditions> {
      const { spec } = task;
      const env = parseEnvironmentKey(key);
      if (!spec.containers.some((container) => canCallAws(spec, container)))
        return buildAwsSettings(spec, env, NO_EMULATOR, []);
      const resources = listEmulatedResources([...context.worlds, world], env.accountId);
      const usage = findAwsUsage(world, key, spec, resources);
      const endpoint = findEndpoint(world, key, task);
      const status =
        usage.used.length > 0 || usage.mayUseChosenName || endpoint !== undefined
          ? await untilAborted(startEmulator(env.accountId, endpoint, task), signal)
          : undefined;
      const destination =
        status !== undefined && 'address' in status ? status.address : NO_EMULATOR;
      return {
        ...buildAwsSettings(spec, env, destination, resources),
        ...describeCoverage(usage, status, endpoint),
      };
    },
    async sync() {
      for (const [key, state] of Object.entries(world.emulators ?? {})) {
        const emulator = getEmulator(key, state);
        const users = listUsers(world, state);
        const isUsed = users.length > 0;
        if (isUsed && users.every(({ stack }) => stack.status === 'DELETE_IN_PROGRESS')) continue;
        const revisions = Object.values(world.accounts).map(({ other }) => getStoreRevision(other));
        const revision = `${isUsed} ${revisions}`;
        // Waiting for a pull would delay the other backing services.
        if (synced.get(key) === revision || emulator.isStarting()) continue;
        synced.set(key, revision);
        await (isUsed ? emulator.update() : emulator.cleanUp());
        const isEmpty = state.endpoint === undefined || Object.keys(state.created).length === 0;
        if (!isUsed && isEmpty) {
          delete world.emulators?.[key];
          emulators.delete(key);
        }
        if (!context.host.closing.aborted) context.save();
      }
    },
    async observe() {
      for (const emulator of emulators.values()) await emulator.collectCalls();
    },
    listNeeded: () =>
      Object.entries(world.emulators ?? {}).flatMap(([key, state]) =>
        listUsers(world, state).length > 0 ? [key] : [],
      ),
  };
}

function listStackEndpoints(world: World) {
  return Object.values(world.engine.stacks)
    .filter(isUndeleted)
    .map((stack) => ({ stack, endpoint: getStackSettings(world, stack)?.containers?.awsEndpoint }));
}

/** A standalone task has no stack, and uses the endpoint of any stack in its environment. */
function findEndpoint(world: World, key: EnvironmentKey, { owner }: ContainerTask) {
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

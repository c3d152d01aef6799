import {
  applyInstanceObservation,
  createAppRunnerContext,
  takeInstanceObservations,
} from '../../../aws/apprunner/index.ts';
import { observeTasks, PRESETS } from '../../../aws/ecs/index.ts';
import { type EnvironmentKey, type EpochMs, type TaskId, UserError } from '../../../base/index.ts';
import type { ContainerView } from '../../../events/index.ts';
import {
  type ContainerTask,
  type ContainerTaskEvent,
  createContainerProbe,
  createContainerRuntime,
  type StateIdentity,
  stepContainerRuntime,
  toContainerName,
} from '../../../runtime/containers/index.ts';
import {
  connectToDaemon,
  createDaemonUnavailableError,
  createExitEvent,
  type DockerDaemon,
  inspectContainer,
  isDaemonUnusable,
  readLogTail,
} from '../../../runtime/docker/index.ts';
import type { World } from '../../../world/index.ts';
import {
  createEcsContext,
  createLoadBalancerContext,
  createTargetHealth,
  getAccount,
} from '../../core/contexts.ts';
import type { RefreshOptions } from '../backend.ts';
import {
  createStepContext,
  listContainerTasks,
  toStateIdentity,
} from '../containers/connection.ts';

/** Applies to running containers. Stopped ones show their stored log tail. */
const LOG_LINES_SHOWN = 1_000;

/** Marks tasks whose containers have exited as STOPPED. Starts, stops and saves nothing. */
export async function refreshContainers(world: World, options: RefreshOptions): Promise<void> {
  if (listContainerTasks(world).size === 0) return;
  const home = toStateIdentity(world, options.stateDir);
  let address: string | undefined;
  try {
    const daemon = await connectToDaemon(process.env);
    address = daemon.address;
    world.nowMs = Math.max(world.nowMs, options.nowMs) as EpochMs;
    for (const key of Object.keys(world.docker) as EnvironmentKey[]) {
      const tasks = Object.entries(world.docker[key]?.tasks ?? {});
      const exits = tasks.map(([id, task]) => findMissedExits(daemon, home, id as TaskId, task));
      applyEvents(world, key, (await Promise.all(exits)).flat());
      if (options.withLogs) await fetchLogs(world, key, daemon, home);
    }
  } catch (cause) {
    const error =
      address && isDaemonUnusable(cause) ? createDaemonUnavailableError(address, cause) : cause;
    if (!(error instanceof UserError)) throw error;
    options.note?.(`${error.message}. Showing the last saved task status`);
  }
}

async function findMissedExits(
  daemon: DockerDaemon,
  home: StateIdentity,
  id: TaskId,
  task: ContainerTask,
): Promise<ContainerTaskEvent[]> {
  const running = Object.entries(task.containers).filter(([, { status }]) => status === 'running');
  const events = await Promise.all(
    running.map(async ([container]): Promise<ContainerTaskEvent[]> => {
      const name = toContainerName(home, id, container);
      if ((await inspectContainer(daemon, name))?.isRunning === true) return [];
      return [await createExitEvent({ daemon, home }, task, container)];
    }),
  );
  return events.flat();
}

function applyEvents(
  world: World,
  key: EnvironmentKey,
  events: readonly ContainerTaskEvent[],
): void {
  const finished = new Set<TaskId>();
  const context = createStepContext(world, key, (effect) => {
    if (effect.type === 'end') finished.add(effect.task);
  });
  stepContainerRuntime(context, events);
  const gone = [...finished].map((task) => ({ type: 'task-gone' as const, task, stopped: {} }));
  stepContainerRuntime(context, gone);
  const ecs = createEcsContext(world, key);
  const account = getAccount(world, key);
  const shared = createContainerRuntime(context);
  const observations = () => takeInstanceObservations(account.apprunner, shared.observations());
  const runtime = { ...shared, observations };
  const probe = createContainerProbe(context);
  const targets = createTargetHealth(createLoadBalancerContext(world, key, { probe }));
  observeTasks({ ...ecs, runtime, targets, getRules: ({ timing }) => PRESETS[timing] });
  for (const observation of account.apprunner?.observations.splice(0) ?? [])
    applyInstanceObservation(
      { ...createAppRunnerContext(account, ecs), runtime, probe },
      observation,
    );
}

async function fetchLogs(
  world: World,
  key: EnvironmentKey,
  daemon: DockerDaemon,
  home: StateIdentity,
) {
  const { ecs, apprunner } = getAccount(world, key);
  const withLogs = async (task: TaskId, container: ContainerView) => {
    if (container.lastStatus !== 'RUNNING') return container;
    const name = toContainerName(home, task, container.name);
    return { ...container, logTail: await readLogTail(daemon, name, LOG_LINES_SHOWN) };
  };
  const instances = Object.values(apprunner?.services ?? {}).flatMap((one) => one.instances);
  await Promise.all([
    ...Object.values(ecs.tasks).map(async (task) => {
      task.containers = await Promise.all(task.containers.map((one) => withLogs(task.id, one)));
    }),
    ...instances.map(async (instance) => {
      instance.container &&= await withLogs(instance.id, instance.container);
    }),
  ]);
}

import {
  applyInstanceObservation,
  createAppRunnerContext,
  takeInstanceObservations,
} from '../../../aws/apprunner/index.ts';
import { observeTasks, PRESETS } from '../../../aws/ecs/index.ts';
import {
  type EnvironmentKey,
  type EpochMs,
  type TaskId,
  UserError,
} from '../../../base/common/index.ts';
import type { ContainerView } from '../../../base/events/index.ts';
import {
  type ContainerTask,
  type ContainerTaskEvent,
  createContainerProbe,
  createContainerRuntime,
  stepContainerRuntime,
} from '../../containers/index.ts';
import {
  createEcsContext,
  createLoadBalancerContext,
  createTargetHealth,
  getAccount,
  type World,
} from '../../world/index.ts';
import type { RefreshOptions } from '../backend.ts';
import { createStepContext, listContainerTasks } from './connection.ts';

/** Applies to running containers. Stopped ones show their stored log tail. */
const LOG_LINES_SHOWN = 1_000;

/** Read-only access to an engine's containers. */
export interface ContainerReader {
  /** @param running - the containers that were running when the state was saved */
  findExits(task: ContainerTask, running: readonly string[]): Promise<ContainerTaskEvent[]>;
  readLog(task: TaskId, container: string, lines: number): Promise<readonly string[]>;
  /** Converts the error of an unavailable engine to a `UserError`, and returns others as is. */
  toUserError(error: unknown): unknown;
  close?(): void;
}

/** Marks tasks whose containers have exited as STOPPED. Starts, stops and saves nothing. */
export async function refreshTasks(
  world: World,
  options: RefreshOptions,
  connect: () => Promise<ContainerReader>,
): Promise<void> {
  if (listContainerTasks(world).size === 0) return;
  let reader: ContainerReader | undefined;
  try {
    reader = await connect();
    world.nowMs = Math.max(world.nowMs, options.nowMs) as EpochMs;
    for (const key of Object.keys(world.docker) as EnvironmentKey[]) {
      const tasks = Object.values(world.docker[key]?.tasks ?? {});
      applyEvents(world, key, await findMissedExits(reader, tasks));
      if (options.withLogs) await fetchLogs(world, key, reader);
    }
  } catch (cause) {
    const error = reader?.toUserError(cause) ?? cause;
    if (!(error instanceof UserError)) throw error;
    options.note?.(`${error.message}. Showing the last saved task status`);
  } finally {
    reader?.close?.();
  }
}

async function findMissedExits(
  reader: ContainerReader,
  tasks: readonly ContainerTask[],
): Promise<ContainerTaskEvent[]> {
  const events = tasks.map(async (task) => {
    const { containers } = task;
    const running = Object.keys(containers).filter(
      (name) => containers[name]?.status === 'running',
    );
    return running.length === 0 ? [] : reader.findExits(task, running);
  });
  return (await Promise.all(events)).flat();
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

async function fetchLogs(world: World, key: EnvironmentKey, reader: ContainerReader) {
  const { ecs, apprunner } = getAccount(world, key);
  const withLogs = async (task: TaskId, container: ContainerView) => {
    if (container.lastStatus !== 'RUNNING') return container;
    return { ...container, logTail: await reader.readLog(task, container.name, LOG_LINES_SHOWN) };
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

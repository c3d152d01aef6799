import {
  addMs,
  asText,
  extractName,
  formatArn,
  HOUR_MS,
  type JsonObject,
  type TaskId,
} from '../../../base/common/index.ts';
import type { ContainerView } from '../../../base/events/index.ts';
import type { ContainerDefinition } from '../../task-runtime/index.ts';
import { getReadableClusterName } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { invalidParameter } from '../exception.ts';
import type { StoppedTask, TaskState } from '../model.ts';
import { asStringList } from '../requests/request-values.ts';
import { requireService } from '../services.ts';
import { toTagsResponse } from '../tags.ts';
import { type DescribeOptions, describePlatformFamily } from './describe-services.ts';
import {
  describeEach,
  type EcsReadContext,
  formatClusterArn,
  isIncluded,
  omitNullish,
  paginate,
  parseNameInCluster,
  toEpochSeconds,
} from './responses.ts';
import { formatTaskArn } from './snapshots.ts';
import { addTaskNetwork } from './task-network.ts';

const MAX_BATCH_SIZE = 100;
const RETENTION_MS = HOUR_MS; // ECS rule 6.5

/** Stopped tasks can be described for an hour. */
export function describeTasks(reader: EcsContext, request: JsonObject): JsonObject {
  const cluster = getReadableClusterName(reader, request);
  const withTags = isIncluded(request, 'TAGS');
  const names = asStringList(request['tasks']);
  if (names.length === 0) throw invalidParameter('Tasks cannot be empty.');
  if (names.length > MAX_BATCH_SIZE) {
    throw invalidParameter(`taskIds can have at most ${MAX_BATCH_SIZE} items.`);
  }
  // The failure for an unknown ID has an ARN without the cluster.
  const arns = names.map((name) =>
    parseNameInCluster(cluster, name) === name
      ? formatArn('ecs', reader.env, `task/${name}`)
      : name,
  );
  return describeEach('tasks', arns, (arn) => {
    const task = findTaskInCluster(reader, cluster, extractName(arn) as TaskId);
    return task && describeApiTask(reader, task, { withTags });
  });
}

export function findTaskInCluster(
  reader: EcsReadContext,
  cluster: string,
  id: TaskId,
): TaskState | undefined {
  const { tasks, stoppedTasks } = reader.state;
  const stopped = stoppedTasks[id];
  const task =
    tasks[id] ?? (stopped !== undefined && isRetained(reader, stopped) ? stopped : undefined);
  return task?.cluster === cluster ? task : undefined;
}

function isRetained({ nowMs }: EcsReadContext, { stoppedAtMs }: StoppedTask): boolean {
  return addMs(stoppedAtMs, RETENTION_MS) >= nowMs;
}

export function listTasks(reader: EcsReadContext, request: JsonObject): JsonObject {
  const cluster = getReadableClusterName(reader, request);
  const { state, env } = reader;
  const service =
    request['serviceName'] === undefined
      ? undefined
      : requireService(reader, { service: request['serviceName'], cluster }).arn;
  const wanted = asText(request['desiredStatus']) ?? 'RUNNING';
  const stopped = Object.values(state.stoppedTasks).filter((task) => isRetained(reader, task));
  const arns = [...Object.values(state.tasks), ...stopped]
    .filter((task) => task.cluster === cluster && getDesiredStatus(task) === wanted)
    .filter((task) => service === undefined || task.service === service)
    .filter((task) => matchesFilters(task, request))
    .map(({ id }) => formatTaskArn(cluster, id, env));
  return paginate(arns, request, { field: 'taskArns' });
}

function matchesFilters(task: TaskState, request: JsonObject): boolean {
  const { family, startedBy, launchType, containerInstance, daemonName } = request;
  return (
    (daemonName === undefined || task.group === `daemon:${daemonName}`) &&
    (family === undefined || getFamily(task) === family) &&
    (startedBy === undefined || getStartedBy(task) === startedBy) &&
    (launchType === undefined || task.launchType === launchType) &&
    (containerInstance === undefined ||
      task.placement.instance === extractName(asText(containerInstance) ?? ''))
  );
}

/** Extracts `web` from `…:task-definition/web:3`. */
function getFamily({ taskDefinition }: TaskState): string {
  return taskDefinition.split('/').at(-1)?.split(':')[0] ?? '';
}

function getStartedBy({ deployment, standalone }: TaskState): string | null {
  return deployment ?? standalone?.startedBy ?? null; // ECS rule 2.3
}

/** Becomes STOPPED as soon as the task is asked to stop (ECS rule 6.3). */
function getDesiredStatus(task: TaskState | StoppedTask): 'RUNNING' | 'STOPPED' {
  return task.phase === 'stopping' || 'stoppedAtMs' in task ? 'STOPPED' : 'RUNNING';
}

/** Includes simulated addresses, which the CLI omits because nothing answers there. */
export function describeApiTask(
  context: EcsContext,
  task: TaskState,
  options?: DescribeOptions,
): JsonObject {
  return addTaskNetwork(context, task, describeTask(context, task, options));
}

export function describeTask(
  reader: EcsReadContext,
  task: TaskState | StoppedTask,
  { withTags = false, time = toEpochSeconds }: DescribeOptions = {},
): JsonObject {
  const { env, state } = reader;
  const arn = formatTaskArn(task.cluster, task.id, env);
  const definition = state.taskDefinitions[task.taskDefinition];
  const { standalone, startedAtMs, stoppingAtMs } = task;
  const { instance, capacityProvider } = task.placement;
  const overrides = standalone?.overrides ?? {};
  const stoppedAtMs = 'stoppedAtMs' in task ? task.stoppedAtMs : null;
  const formatTime = (at: typeof stoppingAtMs) => (at === null ? undefined : time(at));
  return omitNullish({
    taskArn: arn,
    clusterArn: formatClusterArn(reader, task.cluster),
    taskDefinitionArn: task.taskDefinition,
    containerInstanceArn:
      instance && formatArn('ecs', env, `container-instance/${task.cluster}/${instance}`),
    lastStatus: task.lastStatus,
    desiredStatus: getDesiredStatus(task),
    launchType: task.launchType,
    capacityProviderName: capacityProvider,
    ...describePlatformFamily(task.launchType, definition),
    ephemeralStorage: overrides['ephemeralStorage'] ?? definition?.request['ephemeralStorage'],
    group: task.group,
    startedBy: getStartedBy(task),
    healthStatus: task.health?.containers ?? 'UNKNOWN', // ECS rules 6.33, 6.34
    cpu: asText(overrides['cpu']) ?? definition?.cpu,
    memory: asText(overrides['memory']) ?? definition?.memory,
    overrides,
    createdAt: time(task.createdAtMs),
    startedAt: formatTime(startedAtMs),
    stoppingAt: formatTime(stoppingAtMs),
    stoppedAt: formatTime(stoppedAtMs),
    ...describeStop(task),
    attachments: [],
    containers: getContainers(task, definition?.containerDefinitions ?? []).map((container) => ({
      containerArn: formatArn('ecs', env, `container/${task.cluster}/${task.id}/${container.name}`),
      taskArn: arn,
      ...describeContainer(container),
    })),
    tags: withTags ? toTagsResponse(task.tags ?? []) : undefined,
  });
}

/** An unhealthy task already has a stop reason, which is hidden until it is asked to stop. */
function describeStop(task: TaskState): JsonObject {
  if (getDesiredStatus(task) === 'RUNNING' || task.stop === null) return {};
  return { stopCode: task.stop.code, stoppedReason: task.stop.reason };
}

/** Falls back to the task definition until the runtime reports the containers. */
function getContainers(
  { containers }: TaskState,
  definitions: readonly ContainerDefinition[],
): readonly ContainerView[] {
  if (containers.length > 0) return containers;
  return definitions.map(({ name, image }) => ({
    name,
    image,
    lastStatus: 'PENDING',
    exitCode: null,
    reason: null,
    logTail: [],
  }));
}

export function describeContainer(container: ContainerView): JsonObject {
  const { name, image, lastStatus, exitCode, reason } = container;
  const healthStatus = container.healthStatus ?? 'UNKNOWN'; // ECS rule 6.33
  const networkBindings = (container.networkBindings ?? []).map((binding) => ({ ...binding }));
  const { privateIpv4Address } = container;
  return {
    ...omitNullish({ name, image, lastStatus, exitCode, reason, healthStatus, networkBindings }),
    ...(privateIpv4Address && { networkInterfaces: [{ privateIpv4Address }] }),
  };
}

import {
  type Environment,
  extractName,
  type JsonObject,
  toRfc3339,
} from '../../../base/common/index.ts';
import type { TaskView } from '../../../base/events/index.ts';
import type { EcsState, ServiceState } from '../model.ts';
import { describeService } from './describe-services.ts';
import { describeContainer, describeTask } from './describe-tasks.ts';
import { toServiceView, toTaskView } from './snapshots.ts';

export interface AccountReader {
  readonly state: EcsState;
  readonly place: Environment;
}

const AS_DATES = { time: toRfc3339 };

/** Like DescribeServices for every service that is not INACTIVE, with RFC 3339 timestamps. */
export function describeAllServices({ state, place: env }: AccountReader): JsonObject[] {
  return Object.values(state.services)
    .filter(({ status }) => status !== 'INACTIVE')
    .map((service) => {
      const reader = { state, env, nowMs: service.createdAtMs };
      return describeService(reader, service, AS_DATES);
    });
}

/**
 * Like DescribeTasks for a service name or ARN, with RFC 3339 timestamps. Includes sampled stopped
 * tasks of any age.
 */
export function describeServiceTasks(
  reader: AccountReader,
  service: string,
): JsonObject[] | undefined {
  const { state, place: env } = reader;
  const found = findServiceByName(state, service);
  if (found === undefined) return undefined;
  const { tasks } = toServiceView(state, found, env, found.createdAtMs);
  const context = { state, env, nowMs: found.createdAtMs };
  return tasks.map((view) => {
    const task = state.tasks[view.taskId] ?? state.stoppedTasks[view.taskId];
    const described = task === undefined ? {} : describeTask(context, task, AS_DATES);
    if (described['healthStatus'] === 'UNKNOWN') delete described['healthStatus'];
    return { ...described, ...describeTaskView(view) };
  });
}

/** Describes a snapshot of a task. These fields are present even when null. */
export function describeTaskView(task: TaskView): JsonObject {
  return {
    taskArn: task.taskArn,
    startedBy: task.deployment,
    lastStatus: task.lastStatus,
    stopCode: task.stopCode,
    stoppedReason: task.stoppedReason,
    createdAt: toRfc3339(task.createdAtMs),
    startedAt: task.startedAtMs === null ? null : toRfc3339(task.startedAtMs),
    stoppedAt: task.stoppedAtMs === null ? null : toRfc3339(task.stoppedAtMs),
    containers: task.containers.map((container) => {
      const { exitCode, reason } = container;
      return { ...describeContainer(container), exitCode, reason };
    }),
  };
}

/** Returns the tasks of a service, oldest first, or the tasks whose ID starts with `target`. */
export function findTaskViews(
  { state, place: env }: AccountReader,
  target: string,
): { readonly tasks: readonly TaskView[]; readonly isService: boolean } | undefined {
  const service = findServiceByName(state, target);
  if (service !== undefined) return { tasks: listTaskViews(state, service, env), isService: true };
  const tasks = findTasksById(state, target, env);
  return tasks.length === 0 ? undefined : { tasks, isService: false };
}

function listTaskViews(
  state: EcsState,
  service: ServiceState,
  env: Environment,
): readonly TaskView[] {
  return [...toServiceView(state, service, env, service.createdAtMs).tasks].reverse();
}

function findTasksById(state: EcsState, target: string, env: Environment): TaskView[] {
  const id = extractName(target);
  const standalone = [...Object.values(state.tasks), ...Object.values(state.stoppedTasks)]
    .filter((task) => task.standalone !== undefined)
    .map((task) => toTaskView(task, env));
  return Object.values(state.services)
    .flatMap((service) => listTaskViews(state, service, env))
    .concat(standalone)
    .filter((task) => task.taskId === id || (id.length >= 8 && task.taskId.startsWith(id)));
}

function findServiceByName(state: EcsState, name: string): ServiceState | undefined {
  return Object.values(state.services).find(
    (service) => service.status !== 'INACTIVE' && (service.name === name || service.arn === name),
  );
}

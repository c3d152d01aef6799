import { extractName, type TaskId } from '../../base/common/index.ts';
import type { ContainerView, TaskView } from '../../base/events/index.ts';
import type { AppRunnerService, AppRunnerState } from './model.ts';

/** An instance, as the commands that read or attach to containers see a task. */
export type InstanceTask = Pick<TaskView, 'taskId' | 'taskArn' | 'lastStatus' | 'containers'>;

/** Returns the instances of a service, oldest first, or those whose ID starts with `target`. */
export function findInstanceTasks(
  state: AppRunnerState | undefined,
  target: string,
): { readonly tasks: readonly InstanceTask[]; readonly isService: boolean } | undefined {
  const services = Object.values(state?.services ?? {});
  const service = services.findLast(({ name, arn }) => name === target || arn === target);
  if (service !== undefined) return { tasks: listInstanceTasks(service), isService: true };
  const id = extractName(target);
  const tasks = services
    .flatMap(listInstanceTasks)
    .filter(({ taskId }) => id.length >= 8 && taskId.startsWith(id));
  return tasks.length === 0 ? undefined : { tasks, isService: false };
}

/** Of the instances that have stopped, only the newest failed ones are known. */
function listInstanceTasks({ arn, instances, failures, active }: AppRunnerService): InstanceTask[] {
  const toTask = (
    taskId: TaskId,
    lastStatus: InstanceTask['lastStatus'],
    container: ContainerView | null,
  ) => ({
    taskId,
    taskArn: `${arn}/${taskId}`,
    lastStatus,
    containers: container ? [container] : [],
  });
  return [
    ...failures
      .filter(({ instance }) => !instances.some(({ id }) => id === instance))
      .map(({ instance, container }) => toTask(instance, 'STOPPED', container)),
    ...instances.map(({ id, status, revision, container }) => {
      const isServing = status === 'healthy' && revision.id === active.id;
      return toTask(id, isServing ? 'RUNNING' : 'ACTIVATING', container);
    }),
  ];
}

import type {
  AppRunnerServiceView,
  EventRecord,
  ResourceEvent,
} from '../../../base/events/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import type { StateReader } from '../../../deploy/workspace/reader.ts';
import type { StoredResult } from '../../../deploy/workspace/stored-results.ts';
import type { ListedTask } from './subject.ts';

/** A service as the record of an operation shows it. */
export interface SavedService {
  readonly arn: string;
  readonly name: string;
  readonly event: ResourceEvent;
  readonly constructPath: string | undefined;
  /** Oldest first. */
  readonly tasks: readonly ListedTask[];
}

/** Lists the services of a root stack's last operation if it rolled back, which may have deleted them. */
export function listSavedServices({ store }: StateReader, stack: Stack): readonly SavedService[] {
  const operation = stack.operations.at(-1);
  if (operation === undefined || !stack.status.includes('ROLLBACK')) return [];
  const { entries = [] } = (store.readRecord(operation.id) as EventRecord | undefined) ?? {};
  const { result } = (store.readResult(operation.id) as StoredResult | undefined) ?? {};
  const resources = result?.stacks.flatMap((one) => one.resources) ?? [];
  const services = new Map<string, { name: string; tasks: readonly ListedTask[] }>();
  for (const event of entries) {
    if (event.type !== 'ecs-service-ended' && event.type !== 'apprunner-service-ended') continue;
    const tasks =
      event.type === 'ecs-service-ended'
        ? event.view.tasks.toReversed()
        : listInstances(event.view);
    const earlier = services.get(event.service)?.tasks ?? [];
    const merged = new Map([...earlier, ...tasks].map((task) => [task.taskId, task]));
    services.set(event.service, { name: event.view.serviceName, tasks: [...merged.values()] });
  }
  return [...services].flatMap(([arn, { name, tasks }]) => {
    const event = entries.findLast(
      (one): one is ResourceEvent => one.type === 'stack-resource' && one.physicalId === arn,
    );
    if (event === undefined) return [];
    const constructPath =
      resources.find((one) => one.physicalId === arn)?.constructPath ?? undefined;
    return [{ arn, name, event, constructPath, tasks: tasks.map(markStopped) }];
  });
}

function listInstances({ serviceArn, failures }: AppRunnerServiceView): readonly ListedTask[] {
  return failures.map(({ instance, container, failedAtMs }) => ({
    taskId: instance,
    taskArn: `${serviceArn}/${instance}`,
    lastStatus: 'STOPPED',
    stoppedAtMs: failedAtMs,
    containers: container === null ? [] : [container],
  }));
}

/** A snapshot can show a task as running, but none outlives its service. */
function markStopped(task: ListedTask): ListedTask {
  const containers = task.containers.map((one) => ({ ...one, lastStatus: 'STOPPED' as const }));
  return { ...task, lastStatus: 'STOPPED', containers };
}

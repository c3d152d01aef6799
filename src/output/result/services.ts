import {
  type EpochMs,
  isEcsServiceType,
  type LogicalId,
  toRfc3339,
} from '../../base/common/index.ts';
import {
  type AppRunnerServiceView,
  type EventRecord,
  findFailedPhysicalId,
  getEventShape,
  isFailedTask,
  listFailedContainers,
  listServiceEntries,
  listServiceEvents,
  omitEarlierTasks,
  type ServiceView,
} from '../../base/events/index.ts';
import type { OperationKind, Stack } from '../../cloudformation/engine/index.ts';
import { toAppRunnerResult } from './apprunner-services.ts';
import type {
  AppRunnerServiceResult,
  ServiceResult,
  StackResult,
  TaskResult,
  WatchResult,
} from './document.ts';

interface ServiceResultInput {
  readonly stack: Stack;
  readonly kind: OperationKind;
  readonly record: EventRecord;
  /** The current state, used for services whose handler never finished. */
  readonly currentServices: readonly ServiceView[];
}

/** Reports each service as it was when its handler finished, before any rollback. */
export function buildServiceResults({
  stack,
  kind,
  record,
  currentServices,
}: ServiceResultInput): readonly ServiceResult[] {
  const finalViews = new Map<string, ServiceView>();
  for (const event of record.entries) {
    if (event.type !== 'ecs-service-ended') continue;
    // After a create or update, later events belong to the rollback. For a delete, use the last.
    if (kind === 'DELETE' || !finalViews.has(event.service))
      finalViews.set(event.service, event.view);
  }
  // Skip the resources that an update removes.
  const resources = Object.values(stack.resources).filter(
    ({ logicalId }) => kind === 'DELETE' || stack.model.resources[logicalId] !== undefined,
  );
  return resources.flatMap(({ logicalId, type, ...resource }) => {
    if (!isEcsServiceType(type)) return [];
    const physicalId =
      findFailedPhysicalId(record, stack.stackId, logicalId) ?? resource.physicalId;
    if (physicalId === null) return [];
    const now = currentServices.find(({ serviceArn }) => serviceArn === physicalId);
    const ended = finalViews.get(physicalId);
    // A scalable target can change the count after the handler of the service has ended.
    const isScaled =
      /^(CREATE|UPDATE)_COMPLETE$/.test(stack.status) && now?.desiredCount !== ended?.desiredCount;
    const view = (isScaled && ended?.desiredCount === 0 ? now : undefined) ?? ended ?? now;
    if (view === undefined) return [];
    const constructPath = stack.model.resources[logicalId]?.constructPath;
    return { ...toServiceResult(logicalId, view, record), ...(constructPath && { constructPath }) };
  });
}

/** A service in containers at the end of a command. */
export interface ServiceState extends WatchResult {
  readonly arn: string;
  readonly record: EventRecord;
  readonly tasks?: ServiceView;
  readonly instances?: AppRunnerServiceView;
}

/** Replaces the snapshots of the services' handlers, but keeps their events. */
export function addServiceStates(
  result: StackResult,
  states: readonly ServiceState[],
): StackResult {
  const find = (serviceArn: string) => states.find(({ arn }) => arn === serviceArn);
  const services = result.services.map((old): ServiceResult => {
    const {
      judgment,
      workingCount = 0,
      isPreviousVersion,
      tasks,
      record,
    } = find(old.serviceArn) ?? {};
    if (!judgment || !tasks || !record) return old;
    // The tasks of a failed edit explain the failure.
    const { events, ...now } = toServiceResult(old.logicalId, tasks, record);
    const { runningCount, pendingCount } = now;
    const current = result.failure === null ? now : { runningCount, pendingCount };
    return {
      ...old,
      ...current,
      judgment,
      workingCount,
      ...(isPreviousVersion && { isPreviousVersion }),
    };
  });
  const appRunnerServices = result.appRunnerServices?.map((old): AppRunnerServiceResult => {
    const { judgment, workingCount = 0, isPreviousVersion, instances } = find(old.serviceArn) ?? {};
    if (!judgment || !instances) return old;
    const now = result.failure === null && toAppRunnerResult(old.logicalId as LogicalId, instances);
    return {
      ...old,
      ...now,
      judgment,
      workingCount,
      ...(isPreviousVersion && { isPreviousVersion }),
    };
  });
  return { ...result, services, ...(appRunnerServices && { appRunnerServices }) };
}

function toServiceResult(
  logicalId: string | null,
  view: ServiceView,
  record: EventRecord,
): ServiceResult {
  const skippedRetries = listSkippedRetries(view, record);
  return {
    logicalId,
    serviceArn: view.serviceArn,
    at: toRfc3339(view.atMs),
    desiredCount: view.desiredCount,
    runningCount: view.runningCount,
    pendingCount: view.pendingCount,
    deployments: view.deployments.map(({ createdAtMs: _, ...deployment }) => deployment),
    events: listServiceEvents(record, view.serviceArn).map(({ event, count }) => ({
      id: event.eventId,
      at: toRfc3339(event.atMs),
      message: event.message,
      shape: getEventShape(event.kind),
      count,
    })),
    tasks: omitEarlierTasks(view, record).tasks.map(toTaskResult),
    tasksOmitted: view.tasksOmitted,
    ...(skippedRetries.length > 0 && { skippedRetries }),
  };
}

/** Joins adjacent periods, and omits those after the snapshot. */
function listSkippedRetries({ serviceArn, atMs }: ServiceView, record: EventRecord) {
  const periods: { from: string; to: string }[] = [];
  for (const event of listServiceEntries(record, serviceArn)) {
    if (event.type !== 'retries-skipped' || event.atMs >= atMs) continue;
    const [from, to] = [toRfc3339(event.atMs), toRfc3339(event.untilMs)];
    const last = periods.at(-1);
    if (last?.to === from) last.to = to;
    else periods.push({ from, to });
  }
  return periods;
}

function toTaskResult(task: ServiceView['tasks'][number]): TaskResult {
  const toTimestamp = (ms: EpochMs | null) => (ms === null ? null : toRfc3339(ms));
  return {
    taskArn: task.taskArn,
    deployment: task.deployment,
    lastStatus: task.lastStatus,
    stopCode: task.stopCode,
    stoppedReason: task.stoppedReason,
    alike: task.alike,
    createdAt: toRfc3339(task.createdAtMs),
    startedAt: toTimestamp(task.startedAtMs),
    stoppingAt: toTimestamp(task.stoppingAtMs),
    stoppedAt: toTimestamp(task.stoppedAtMs),
    ...(task.awaitsHealth && { awaitsHealth: task.awaitsHealth }),
    ...(task.containers.length > 1 &&
      isFailedTask(task) && {
        failedContainers: listFailedContainers(task).map(({ name }) => name),
      }),
    containers: task.containers.map(
      ({
        image,
        privateIpv4Address,
        rejectedHost,
        portsWithoutLoopback,
        openPorts,
        silentPort,
        protocolMismatch,
        ...container
      }) => container,
    ),
  };
}

/** Whether an edit of the service has failed, and its previous version works. */
export function hasReturned({ isPreviousVersion, workingCount = 0 }: WatchResult): boolean {
  return isPreviousVersion === true && workingCount > 0;
}

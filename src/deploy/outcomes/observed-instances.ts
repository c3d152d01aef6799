/** Describes App Runner instances as tasks, so that a simulation can repeat what they did. */
import {
  type AppRunnerService,
  apprunnerFailures,
  getAwsDeployMs,
  toServiceView,
} from '../../aws/apprunner/index.ts';
import {
  type EpochMs,
  type TaskDefinitionArn,
  type TaskId,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type {
  AppRunnerEndedEvent,
  AppRunnerServiceView,
  ContainerView,
  InstanceFailure,
  TaskView,
} from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { NEVER_MS, type ObservedServiceDeployment } from './observed-images.ts';

/** Observes each service as of the end of its first wait in the record, or else as of now. */
export function observeAppRunnerServices(
  { record, accounts, nowMs }: World,
  stack: Stack,
  arns: readonly (string | null)[],
): readonly ObservedServiceDeployment[] {
  const services = accounts[toEnvironmentKey(stack.place)]?.apprunner?.services ?? {};
  return Object.values(services).flatMap((service) => {
    if (!arns.includes(service.arn)) return [];
    const ended = record.entries.find(
      (event): event is AppRunnerEndedEvent =>
        event.type === 'apprunner-service-ended' && event.service === service.arn,
    );
    const waited = ended?.view ?? toServiceView(service, nowMs);
    const isDeployed = waited.operations[0]?.status === 'SUCCEEDED';
    const late = isDeployed && ended ? listLateFailures(service, ended.atMs, nowMs) : [];
    const view = isDeployed ? { ...waited, failures: late } : waited;
    const isLocal = ({ message }: InstanceFailure) =>
      record.entries.some(
        (event) =>
          event.type === 'only-here' && event.service === service.arn && event.reason === message,
      );
    return [...waited.failures, ...late].some(isLocal) ? [] : observeService(view);
  });
}

/**
 * Lists the failures since the local deployment that would have failed it on AWS, unless a
 * replacement has outlived them.
 */
function listLateFailures(
  service: AppRunnerService,
  sinceMs: EpochMs,
  nowMs: EpochMs,
): readonly InstanceFailure[] {
  return service.failures.filter(({ startedAtMs, failedAtMs }) => {
    const uptimeMs = failedAtMs - (startedAtMs ?? failedAtMs);
    const isOutlived = service.instances.some(
      ({ status, startedAtMs: atMs }) =>
        status === 'healthy' && atMs !== null && atMs >= failedAtMs && nowMs - atMs > uptimeMs,
    );
    return failedAtMs > sinceMs && uptimeMs < getAwsDeployMs(service) && !isOutlived;
  });
}

function observeService(view: AppRunnerServiceView): ObservedServiceDeployment | [] {
  const { serviceArn, container, operations, instances, healthCheck } = view;
  const [operation] = operations;
  if (container === null || operation === undefined) return [];
  const failures = view.failures.toReversed();
  const running = instances.filter(({ status }) => status === 'healthy');
  const [newest] = failures;
  const isUnhealthy = newest?.detail.kind === apprunnerFailures.unhealthy.kind;
  const code = Number(newest?.detail.values?.['response']);
  const responses = Number.isNaN(code)
    ? { listens: { port: container.ports[0] ?? 0, afterMs: NEVER_MS } }
    : { paths: { [healthCheck.path]: code } };
  return {
    service: serviceArn,
    definition: `${serviceArn}/${operation.id}` as TaskDefinitionArn,
    sinceMs: operation.startedAtMs,
    containers: [container],
    tasks:
      newest === undefined
        ? running.map(({ id, container: own }) => toRunningTask(view, id, own))
        : failures.map((failure) => toStoppedTask(view, failure)),
    findEssentialExit: () => container.name,
    healthCheck: isUnhealthy ? { container: container.name, responses } : undefined,
  };
}

function toRunningTask(
  { atMs }: AppRunnerServiceView,
  id: TaskId,
  container: ContainerView | null,
): TaskView {
  return {
    taskId: id,
    taskArn: id,
    deployment: null,
    lastStatus: 'RUNNING',
    stopCode: null,
    stoppedReason: null,
    alike: 1,
    createdAtMs: atMs,
    startedAtMs: atMs,
    stoppingAtMs: null,
    stoppedAtMs: null,
    containers: container === null ? [] : [container],
  };
}

function toStoppedTask(view: AppRunnerServiceView, failure: InstanceFailure): TaskView {
  const { instance, container, detail, message, startedAtMs, failedAtMs } = failure;
  const stopCodes: { readonly [kind: string]: TaskView['stopCode'] } = {
    [apprunnerFailures.exited.kind]: 'EssentialContainerExited',
    [apprunnerFailures.startFailed.kind]: 'TaskFailedToStart',
  };
  return {
    ...toRunningTask(view, instance, container),
    lastStatus: 'STOPPED',
    stopCode: stopCodes[detail.kind] ?? 'ServiceSchedulerInitiated',
    stoppedReason: message,
    startedAtMs,
    stoppingAtMs: failedAtMs,
    stoppedAtMs: failedAtMs,
  };
}

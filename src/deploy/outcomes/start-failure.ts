// Describes a failed start as data, so that those of two versions can be compared.

import { apprunnerFailures, CONTAINER_NAME } from '../../aws/apprunner/index.ts';
import {
  getUptimeMs,
  hasFailedChecks,
  type InstanceFailure,
  listFailedContainers,
  type TaskView,
} from '../../base/events/index.ts';
import type { StartFailure } from '../requests/index.ts';

/** @param reason - The service's reason, for a task that ECS has not stopped */
export function describeTaskFailure(task: TaskView, reason: string): StartFailure {
  const { stopCode, stoppedReason, containers } = task;
  const failed = listFailedContainers(task);
  const [first] = failed;
  const common = {
    container: first?.name ?? null,
    reason: stoppedReason ?? reason,
    output: failed.flatMap(({ logTail }) => logTail),
  };
  const exitCode = first?.exitCode ?? undefined;
  if (stopCode === 'EssentialContainerExited')
    return {
      ...common,
      kind: 'exit',
      uptimeMs: getUptimeMs(task),
      ...(exitCode !== undefined && { exitCode }),
    };
  if (task.startedAtMs === null && !hasFailedChecks(task)) return { ...common, kind: 'start' };
  const unhealthy = containers.find(({ healthStatus }) => healthStatus === 'UNHEALTHY');
  if (unhealthy === undefined) return { ...common, kind: 'target-health' };
  const { name, logTail, healthOutput } = unhealthy;
  const output = healthOutput ? [...logTail, healthOutput] : logTail;
  return { ...common, kind: 'health-check', container: name, output };
}

export function describeInstanceFailure({
  message,
  detail,
  container,
  startedAtMs,
  failedAtMs,
}: InstanceFailure): StartFailure {
  const common = { container: CONTAINER_NAME, reason: message, output: container?.logTail ?? [] };
  if (detail.kind === apprunnerFailures.exited.kind)
    return {
      ...common,
      kind: 'exit',
      uptimeMs: failedAtMs - (startedAtMs ?? failedAtMs),
      exitCode: Number(detail.values?.['exitCode']),
    };
  const isUnhealthy = detail.kind === apprunnerFailures.unhealthy.kind;
  return { ...common, kind: isUnhealthy ? 'target-health' : 'start' };
}

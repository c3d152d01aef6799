import { type LogicalId, toRfc3339 } from '../../base/common/index.ts';
import type { AppRunnerServiceView } from '../../base/events/index.ts';
import type { AppRunnerServiceResult } from './document.ts';

export function toAppRunnerResult(
  logicalId: LogicalId,
  view: AppRunnerServiceView,
): AppRunnerServiceResult {
  const { serviceArn, serviceUrl, status } = view;
  return {
    logicalId,
    serviceArn,
    serviceUrl,
    at: toRfc3339(view.atMs),
    status,
    image: view.activeImage,
    healthyInstances: view.instances.filter((instance) => instance.status === 'healthy').length,
    operations: view.operations.map(({ startedAtMs, endedAtMs, ...operation }) => ({
      ...operation,
      startedAt: toRfc3339(startedAtMs),
      endedAt: endedAtMs === null ? null : toRfc3339(endedAtMs),
    })),
    failures: view.failures.map(({ failedAtMs, message, container }) => ({
      at: toRfc3339(failedAtMs),
      message,
      logTail: container?.logTail ?? [],
    })),
  };
}

// Reports the failures of containers during the watch that follows a completed operation.

import { PRESETS } from '../../aws/ecs/index.ts';
import type { EpochMs } from '../../base/common/index.ts';
import {
  getUptimeMs,
  hasFailedChecks,
  isFailedTask,
  type ServiceView,
} from '../../base/events/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { diagnoseStableServices } from './findings.ts';
import { isStillFailing } from './observed-images.ts';

/**
 * Returns warnings, which an error of the prediction replaces. The prediction alone is not enough,
 * because AWS completes the operation if a task passes its health checks before it fails.
 */
export function diagnoseWatchedService(
  world: World,
  stack: Stack,
  view: ServiceView,
  sinceMs: EpochMs,
): readonly Finding[] {
  const findings = diagnoseStableServices(stack, world, [view], sinceMs);
  if (!keepsFailing(view, sinceMs)) return findings;
  const endangered = Object.values(stack.resources)
    .filter(({ physicalId }) => physicalId === view.serviceArn)
    .map(({ logicalId }) => ({ stackName: stack.stackName, logicalId }));
  return findings.map((one) => ({
    ...one,
    stopsTasks: 'running',
    keepsFailing: true,
    facts: { ...one.facts, endangered },
  }));
}

/** Whether the replacements of a failed task have failed too, and none has stayed up. */
export function keepsFailing(view: ServiceView, sinceMs: EpochMs): boolean {
  const [newest] = view.deployments;
  const [latest, ...earlier] = view.tasks.filter(
    (task) => task.deployment === newest?.id && task.createdAtMs > sinceMs && isFailedTask(task),
  );
  if (latest === undefined) return false;
  // A task that ran for longer can be a worker that exits on purpose.
  if (!hasFailedChecks(latest))
    return isStillFailing(view) && getUptimeMs(latest) < PRESETS.aws.settleMs;
  // A sound replacement need not outlive a grace period, so each task must have failed three times.
  // The latest task may still be stopping, and is then not counted with the others.
  return earlier.some((task) => hasFailedChecks(task) && task.alike > 2 * view.desiredCount);
}

/** Describes tasks that fail their health checks before ECS acts on that. */
import { SECOND_MS, type TaskId } from '../../../base/common/index.ts';
import type { FailureReason } from '../deployments/failure-reason.ts';
import type { EcsState, ServiceState, TaskState } from '../model.ts';
import { getGraceMs } from './task-health.ts';

/** Adds the state of the health checks to a reason that has only task counts. */
export function addPendingChecks(
  { tasks }: EcsState,
  service: ServiceState | undefined,
  failure: FailureReason,
): FailureReason {
  if (service === undefined || failure.source !== 'handler') return failure;
  const [check] = (Object.keys(service.taskIds) as TaskId[])
    .flatMap((id) => tasks[id] ?? [])
    .filter(({ phase }) => phase === 'running')
    .flatMap((task) => describeFailedCheck(task) ?? describePendingCheck(task) ?? []);
  if (check === undefined) return failure;
  const seconds = getGraceMs(service) / SECOND_MS;
  const grace = seconds > 0 ? ` ECS ignores failed checks for the first ${seconds} s.` : '';
  const hint = `The wait ended before a task was healthy.${grace} If the application needs more time to start, raise --stabilize-timeout. Otherwise, correct the health check or the application.`;
  const reason = `${failure.reason}; a task ${check}`;
  return { ...failure, reason, detail: { kind: 'pending-health-check', hint } };
}

function describePendingCheck({ health }: TaskState): string | undefined {
  if (health?.containers === 'UNKNOWN') return 'has not passed its container health check yet';
  const target = Object.values(health?.targets ?? {}).find(({ status }) => status === 'UNKNOWN');
  return target && `has not passed the health check on port ${target.port} yet`;
}

/** Returns a verb phrase, or undefined unless the task or one of its targets is unhealthy. */
function describeFailedCheck({ health }: TaskState): string | undefined {
  if (health?.containers === 'UNHEALTHY') return 'fails its container health check';
  const target = Object.values(health?.targets ?? {}).find(({ status }) => status === 'UNHEALTHY');
  return target && `is unhealthy on port ${target.port} (${target.reason})`;
}

/** A real container gets back the time that it waited for CPU, before its health checks count. */
import type { TaskState } from '../model.ts';
import type { SchedulerContext } from '../scheduler-context.ts';

/** Call this whenever a check fails. Only the first call after a passing one has an effect. */
export function recordUnhealthyAge({ runtime, nowMs }: SchedulerContext, task: TaskState): void {
  if (task.startedAtMs !== null && runtime.describeFailure?.(task.id) !== undefined)
    task.unhealthyAfterMs ??= nowMs - task.startedAtMs;
}

/** Whether ECS would not have stopped an unhealthy task yet, had it run at the speed of AWS. */
export function hasTimeLeft(
  { runtime, targets, nowMs }: SchedulerContext,
  { id, health, startedAtMs, unhealthyAfterMs, lateStart }: TaskState,
  graceMs: number,
): boolean {
  const { lostMs = 0 } = runtime.describeFailure?.(id) ?? {};
  if (lostMs === 0 || startedAtMs === null || unhealthyAfterMs === undefined || lateStart)
    return false;
  const startMs = startedAtMs + lostMs;
  if (nowMs - startMs < Math.max(unhealthyAfterMs, graceMs)) return true;
  // Such a target would never have become unhealthy, so it may take its time to recover.
  const passesInTime = (group: string) =>
    (targets.describeNewTarget?.(id, group)?.passingSinceMs ?? Infinity) - startMs <
    unhealthyAfterMs;
  return (
    health?.containers !== 'UNHEALTHY' &&
    Object.entries(health?.targets ?? {}).every(
      ([group, { status }]) => status !== 'UNHEALTHY' || passesInTime(group),
    )
  );
}

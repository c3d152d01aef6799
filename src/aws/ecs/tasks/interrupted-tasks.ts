/** What the cluster that runs the tasks does to them is no failure, and does not use up a timeout. */
import { addMs, type EpochMs, SECOND_MS } from '../../../base/common/index.ts';
import type { TaskObservation, TaskStopCause } from '../../task-runtime/index.ts';
import type { DeploymentState, ServiceState, TaskState } from '../model.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { findOwningService, scheduleVisit } from '../state.ts';

export function replaceInterruptedTask(
  context: SchedulerContext,
  service: ServiceState,
  deployment: DeploymentState,
  task: TaskState,
  { onlyHere: { isPersistent }, retryMs }: Extract<TaskStopCause, { kind: 'interrupted' }>,
): void {
  const untilMs = addMs(context.nowMs, retryMs);
  deployment.blockedUntilMs = Math.max(deployment.blockedUntilMs ?? 0, untilMs) as EpochMs;
  scheduleVisit(context, service, retryMs);
  addDelay(service, task.hasCounted ? context.nowMs : task.createdAtMs, untilMs, isPersistent);
}

/** Adds the time that a task has just waited. Any other observation ends an open delay. */
export function updateDelay(
  context: SchedulerContext,
  task: TaskState,
  seen: TaskObservation,
): void {
  const isWaiting = seen.type === 'delayed';
  const ms = (isWaiting && seen.ms) || SECOND_MS;
  if (isWaiting && seen.ms !== undefined && task.startedAtMs !== null)
    task.lostMs = Math.min((task.lostMs ?? 0) + seen.ms, context.nowMs - task.startedAtMs);
  const service = findOwningService(context.state, task);
  if (service !== undefined && (isWaiting || service.delay?.isOpen))
    addDelay(service, addMs(context.nowMs, -ms), context.nowMs);
}

/** Overlapping delays count once. */
function addDelay(service: ServiceState, fromMs: EpochMs, toMs: EpochMs, isOpen?: true): void {
  const { totalMs = 0, untilMs = fromMs, isOpen: wasOpen } = service.delay ?? {};
  const startMs = wasOpen ? untilMs : Math.max(fromMs, untilMs);
  service.delay = {
    totalMs: totalMs + Math.max(0, toMs - startMs),
    untilMs: Math.max(toMs, untilMs) as EpochMs,
    ...(isOpen && { isOpen }),
  };
}

/** Returns the time that the cluster has cost a service since its last steady state. */
export function getDelayMs(delay: ServiceState['delay'], nowMs: EpochMs): number {
  if (delay === undefined) return 0;
  return delay.totalMs + (delay.isOpen ? Math.max(0, nowMs - delay.untilMs) : 0);
}

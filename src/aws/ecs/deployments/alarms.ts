import { addMs, type EpochMs } from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import type { AlarmState, DeploymentState, EcsState, ServiceState } from '../model.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { markDirty, scheduleVisit } from '../state.ts';
import { isCleaningUp } from './lifecycle.ts';

/** Updates an alarm and wakes the services that list it. */
export function recordAlarmState(
  { state }: EcsContext,
  name: string,
  alarmState: AlarmState,
): void {
  if (alarmState === 'OK') delete state.alarms[name];
  else state.alarms[name] = alarmState;
  for (const service of Object.values(state.services)) {
    if (service.configuration.alarms.alarmNames.includes(name)) markDirty(state, service);
  }
}

/** A deployment ignores alarms if this is already true when it starts (ECS rule 4.41). */
export function hasFiringAlarm(
  state: EcsState,
  { configuration }: Pick<ServiceState, 'configuration'>,
): boolean {
  const { enable, alarmNames } = configuration.alarms;
  return enable && alarmNames.some((name) => state.alarms[name] === 'ALARM');
}

/** Whether an alarm can still fail the deployment (ECS rules 4.40, 4.41). */
export function isMonitoringAlarms(
  { configuration }: ServiceState,
  deployment: DeploymentState,
): boolean {
  const { rolloutState, ignoresAlarms, resurrected } = deployment;
  const { enable, alarmNames } = configuration.alarms;
  const isWatched = enable && alarmNames.length > 0 && !ignoresAlarms && !resurrected;
  return isWatched && rolloutState === 'IN_PROGRESS' && !isCleaningUp(deployment);
}

/** Once all tasks are healthy, the deployment bakes before it completes (ECS rule 4.42). */
export function beginBaking(
  context: SchedulerContext,
  service: ServiceState,
  primary: DeploymentState,
): void {
  const { bakeMs } = context.getRules(service);
  primary.bakesUntilMs = addMs(context.nowMs, bakeMs);
  scheduleVisit(context, service, bakeMs);
}

export function getBakeStatus(
  service: ServiceState,
  primary: DeploymentState,
  nowMs: EpochMs,
): 'none' | 'to-begin' | 'under-way' {
  if (!isMonitoringAlarms(service, primary)) return 'none';
  if (primary.bakesUntilMs === null) return 'to-begin';
  return primary.bakesUntilMs > nowMs ? 'under-way' : 'none';
}

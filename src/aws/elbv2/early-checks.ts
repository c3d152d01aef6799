import { addMs, type EpochMs, listDefiniteCodes, SECOND_MS } from '../../base/common/index.ts';
import type { TargetHealthCheck } from './health-check.ts';
import type { EarlyChecks, TargetState } from './state.ts';
import type { TargetCheck } from './target-probe.ts';

/**
 * In real time, a new target also gets early checks between the scheduled ones. They never make it
 * unhealthy, so a slow start has as much time as on AWS.
 */
export const EARLY_INTERVAL_MS = SECOND_MS;
/** Early checks must pass for the settle window, because a program can listen and then crash. */
const PASSING_MS = 3 * SECOND_MS;

/** What is known about a target that its scheduled checks have not made healthy yet. */
export interface NewTargetProgress
  extends Pick<TargetHealthCheck, 'intervalMs' | 'healthyThreshold'> {
  readonly passingSinceMs: EpochMs | null;
  /** Whether the latest scheduled check failed. */
  readonly hasFailedCheck: boolean;
  /** When the scheduled checks make it healthy, if they pass from now on. */
  readonly healthyAtMs: EpochMs;
}

export function describeEarlyCheck({ request }: TargetHealthCheck): TargetCheck['early'] {
  return {
    definiteCodes: listDefiniteCodes(request.codes),
  };
}

/** Whether the scheduled checks would make the target healthy in time, if they passed from now on. */
export function passesEarly(
  target: TargetState,
  early: EarlyChecks,
  settings: TargetHealthCheck,
  atMs: EpochMs,
): boolean {
  const { passingSinceMs, registeredAtMs, graceMs } = early;
  if (passingSinceMs === null || atMs - passingSinceMs < PASSING_MS) return false;
  if (target.standing.state !== 'unhealthy') return true;
  return describeProgress(target, early, settings, atMs).healthyAtMs < registeredAtMs + graceMs;
}

export function describeProgress(
  { standing, nextCheckMs }: TargetState,
  { passingSinceMs, scheduled = standing }: EarlyChecks,
  { intervalMs, healthyThreshold }: TargetHealthCheck,
  nowMs: EpochMs,
): NewTargetProgress {
  const passed = scheduled.passes ? scheduled.inARow : 0;
  const remaining = scheduled.state === 'unhealthy' ? healthyThreshold - passed : 1;
  return {
    intervalMs,
    healthyThreshold,
    passingSinceMs,
    hasFailedCheck: !scheduled.passes,
    healthyAtMs: addMs(nextCheckMs ?? nowMs, (remaining - 1) * intervalMs),
  };
}

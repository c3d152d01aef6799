import { addMs, type EpochMs } from '../../base/common/index.ts';
import type { TargetHealthCheck } from './health-check.ts';

export interface TargetHealthState {
  readonly state: 'initial' | 'healthy' | 'unhealthy';
  /** The latest result, which has occurred `inARow` consecutive times. */
  readonly passes: boolean;
  readonly inARow: number;
}

export const UNCHECKED: TargetHealthState = { state: 'initial', passes: true, inARow: 0 };

/** A check result and the time until which it repeats; null means indefinitely. */
interface HealthCheckOutcome {
  readonly passes: boolean;
  readonly untilMs: EpochMs | null;
}

/**
 * Applies a result and returns the time of the next check that can change anything, if there is
 * one. Checks with a predictable result are counted without being run.
 */
export function applyHealthCheck(
  before: TargetHealthState,
  { passes, untilMs }: HealthCheckOutcome,
  check: Pick<TargetHealthCheck, 'intervalMs' | 'healthyThreshold' | 'unhealthyThreshold'>,
  atMs: EpochMs,
): { readonly standing: TargetHealthState; readonly nextMs: EpochMs | undefined } {
  const { intervalMs } = check;
  const inARow = passes === before.passes ? before.inARow + 1 : 1;
  // A new target needs one success. The healthy threshold applies only to recovery.
  const successes = before.state === 'initial' ? 1 : check.healthyThreshold;
  const threshold = passes ? successes : check.unhealthyThreshold;
  const goal = passes ? 'healthy' : 'unhealthy';
  const state = inARow >= threshold ? goal : before.state;
  const toGoal = state === goal ? Number.POSITIVE_INFINITY : threshold - inARow;
  const identicalChecks =
    untilMs === null
      ? Number.POSITIVE_INFINITY
      : Math.max(1, Math.ceil((untilMs - atMs) / intervalMs));
  const checks = Math.min(toGoal, identicalChecks);
  if (checks === Number.POSITIVE_INFINITY) {
    return { standing: { state, passes, inARow }, nextMs: undefined };
  }
  return {
    standing: { state, passes, inARow: inARow + checks - 1 },
    nextMs: addMs(atMs, checks * intervalMs),
  };
}

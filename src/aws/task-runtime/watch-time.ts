// Says how long a real task without health checks is watched.

import { MINUTE_MS } from '../../base/common/index.ts';

/** A task gets this much lost time back. If it loses more, its failure is a local problem. */
export const MAX_CPU_WAIT_MS = 5 * MINUTE_MS;
/** A task has finished starting when it has not been busy for this part of the watch. */
const REST_SHARE = 0.25;
/** A task that never rests is watched this many times as long as others. */
const MAX_WATCH_FACTOR = 3;

/**
 * Returns the age up to which a task without health checks is watched. One that uses all its CPU
 * time may still be starting, so the watch goes on until it has rested, up to a limit.
 *
 * @param settleMs - The age for a task that is neither starved nor busy
 */
export function getWatchedAgeMs(settleMs: number, lostMs: number, busyMs: number): number {
  const restedMs = Math.min(getRestedAgeMs(settleMs, busyMs), MAX_WATCH_FACTOR * settleMs + lostMs);
  return Math.max(settleMs + lostMs, restedMs);
}

/** Returns the age at which a task has finished starting, if it rests from now on. */
export function getRestedAgeMs(settleMs: number, busyMs: number): number {
  return busyMs + REST_SHARE * settleMs;
}

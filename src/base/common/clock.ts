import type { EpochMs } from './time.ts';

/** Wakes a clock when an external event arrives. */
export interface WakeSource {
  /** Resolves when an event arrives or the system time reaches `untilMs`. */
  written(untilMs?: EpochMs): Promise<void>;
}

export interface ClockWait {
  readonly nowMs: EpochMs;
  /** Undefined if nothing is scheduled, so that only an external event ends the wait. */
  readonly dueMs: EpochMs | undefined;
  readonly hasExternalWork: boolean;
  readonly inbox: WakeSource;
}

/** Controls how time passes. Clocks are stateless: the world stores the current time. */
export interface Clock {
  /** Waits until `dueMs` or the next external event, and returns the new time. */
  advance(wait: ClockWait): Promise<EpochMs>;
}

/** Waits in real time and never moves backward. */
export const systemClock: Clock = {
  async advance({ nowMs, dueMs, inbox }) {
    await inbox.written(dueMs);
    return Math.max(nowMs, Date.now()) as EpochMs;
  },
};

/** Skips ahead to the due time, but pauses while work outside the process is pending. */
export const virtualClock: Clock = {
  async advance({ nowMs, dueMs, hasExternalWork, inbox }) {
    if (dueMs !== undefined && !hasExternalWork) return dueMs;
    await inbox.written();
    return nowMs;
  },
};

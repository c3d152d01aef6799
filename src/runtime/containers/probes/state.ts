// What the probes of a task have shown.

import type { EpochMs } from '../../../base/common/index.ts';

export interface ProbeFailure {
  /** A clause without output of the container, such as `port 80 returns 404`. */
  readonly summary: string;
  /** A clause with the likely cause. */
  readonly cause?: string;
  /** Whether it is a wrong answer, as opposed to what a slow start looks like. */
  readonly isDefinite: boolean;
}

export interface ProbeState {
  /** Undefined if the latest probe passed. */
  readonly failure?: ProbeFailure | undefined;
  /** When the probes began to have this result. */
  readonly sinceMs: EpochMs;
  readonly hasPassed: boolean;
  readonly passedAtMs?: EpochMs;
}

export interface RetryLoop {
  readonly container: string;
  /** What it waits for. */
  readonly name: string;
  readonly output: readonly string[];
}

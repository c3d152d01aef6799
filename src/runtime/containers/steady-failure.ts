import type { ProbeResponse } from '../../aws/elbv2/index.ts';
import { SECOND_MS } from '../../base/index.ts';

/** How long the first task must fail in the same way, without doing any work. */
export const STEADY_FAILURE_MS = 12 * SECOND_MS;
/** A server that has no routes yet also returns 404, so this is nearly as long as AWS waits. */
export const UNCONFIRMED_404_MS = 55 * SECOND_MS;
/** Of one CPU. Answering health checks takes less, and a program that is starting takes more. */
const IDLE_CPU_SHARE = 0.05;
/** CPU use is averaged over at least this time. */
const CPU_SAMPLE_MS = 3 * SECOND_MS;

/** A failure that has repeated since `sinceMs`. */
export interface FailureStreak {
  readonly evidence: string;
  readonly sinceMs: number;
  readonly sample: CpuSample;
}

export interface CpuSample {
  readonly atMs: number;
  /** The task's total CPU time. Undefined if the daemon does not measure it. */
  readonly cpuMs: number | undefined;
}

/**
 * Identifies a failed check that shows a configuration error. Returns undefined if the response is
 * what a slow start looks like.
 */
export function findFailureEvidence(
  answer: ProbeResponse,
  definiteCodes: readonly number[],
  isLoopbackOnly: boolean,
): string | undefined {
  if (answer.type === 'refuses') return isLoopbackOnly ? 'loopback' : undefined;
  const isDefinite = answer.type === 'code' && definiteCodes.includes(answer.code);
  return isDefinite ? String(answer.code) : undefined;
}

/** Another failure starts a new streak, and so does a task that is not known to be idle. */
export function extendFailureStreak(
  before: FailureStreak | undefined,
  evidence: string,
  sample: CpuSample,
): FailureStreak {
  const restarted = { evidence, sinceMs: sample.atMs, sample };
  if (before?.evidence !== evidence) return restarted;
  const elapsedMs = sample.atMs - before.sample.atMs;
  if (elapsedMs < CPU_SAMPLE_MS) return before;
  const usedMs = (sample.cpuMs ?? Number.POSITIVE_INFINITY) - (before.sample.cpuMs ?? 0);
  return usedMs > IDLE_CPU_SHARE * elapsedMs ? restarted : { ...before, sample };
}

export function isSteadyFailure({ sinceMs }: FailureStreak, nowMs: number): boolean {
  return nowMs - sinceMs >= STEADY_FAILURE_MS;
}

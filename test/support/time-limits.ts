import assert from 'node:assert/strict';

/** Ends a test that hangs. It is far longer than any wait on a busy machine. */
export const HANG_LIMIT_MS = 15 * 60_000;

/** Asserts that work scales with its input. Other processes do not add to the CPU time. */
export function assertCpuTimeBelow(limitMs: number, work: () => void): void {
  const before = process.cpuUsage();
  work();
  const usedMs = process.cpuUsage(before).user / 1000;
  assert(usedMs < limitMs, `The work grows faster than its input: it took ${usedMs} ms`);
}

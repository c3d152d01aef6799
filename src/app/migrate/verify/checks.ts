import { toReadBlocker } from '../account.ts';
import type { StepBlocker } from './step.ts';

/** Runs independent checks, so that a failed read does not hide the other blockers. */
export async function runChecks(
  ...checks: readonly Promise<readonly StepBlocker[]>[]
): Promise<StepBlocker[]> {
  const results = await Promise.all(
    checks.map((check) => check.catch((error) => [toReadBlocker(error)])),
  );
  return [...new Map(results.flat().map((blocker) => [blocker.message, blocker])).values()];
}

import type { EpochMs } from '../../base/common/index.ts';
import type { ContainerDefinition } from './container-definition.ts';

export const SIGTERM_EXIT_CODE = 143;
export const SIGKILL_EXIT_CODE = 137;

/** The reason of a container that exceeded its memory limit (ECS rule 6.87). */
export const OUT_OF_MEMORY = 'OutOfMemoryError: Container killed due to memory usage';

/** A restart policy restarts a container at most once per attempt period (ECS rule 6.41). */
export function shouldRestart(
  { restartPolicy }: ContainerDefinition,
  exitCode: number,
  startedAtMs: EpochMs | null,
  nowMs: EpochMs,
): boolean {
  if (restartPolicy === undefined || startedAtMs === null) return false;
  const { ignoredExitCodes, attemptPeriodMs } = restartPolicy;
  return !ignoredExitCodes.includes(exitCode) && nowMs - startedAtMs >= attemptPeriodMs;
}

export function formatPortInUseError(container: string, port: number): string {
  return `CannotStartContainerError: Error response from daemon: driver failed programming external connectivity on endpoint ${container}: Bind for 0.0.0.0:${port} failed: port is already allocated`;
}

import { truncateOutput } from '../../../base/common/index.ts';
import { hasListeningSocket } from '../listeners.ts';
import { omitProbeLines } from '../probe-lines.ts';
import type { ContainerTask } from '../state.ts';
import { getContainerDefinition } from './container-views.ts';

const LOG_TAIL_LINES = 25;
/** Reaches the exception above the longest stack traces. Java prints up to 1,024 frames. */
const SEARCHED_LINES = 2_000;

export const EXEC_FORMAT = /exec format error/i;
const REFUSED = /refused|(can|could)(n't| ?not) connect/i;

/** Returns a container's last lines, and the errors that precede them, without health checks. */
export async function readExitLog(
  readLog: (lines: number) => Promise<readonly string[]>,
  task: Parameters<typeof omitProbeLines>[1] = {},
): Promise<readonly string[]> {
  return truncateOutput(omitProbeLines(await readLog(SEARCHED_LINES), task), LOG_TAIL_LINES);
}

export function hasMemoryLimit(task: ContainerTask, container: string): boolean {
  const { memoryMebibytes = task.spec.memoryMebibytes } = getContainerDefinition(task, container);
  return memoryMebibytes !== undefined;
}

export function isRefusal(healthOutput: string): boolean {
  return REFUSED.test(healthOutput);
}

/** If a listening container refuses its health check, the port is wrong, on AWS too. */
export async function isCheckedOnWrongPort(
  task: ContainerTask,
  healthOutput: string,
  readSocketTable: () => Promise<string>,
): Promise<boolean> {
  return (
    isRefusal(healthOutput) &&
    task.spec.containers.length === 1 &&
    hasListeningSocket(await readSocketTable())
  );
}

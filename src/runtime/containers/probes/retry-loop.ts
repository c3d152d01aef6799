// Recognizes a container that only waits for something that it lacks here.

import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { isFailedRequest } from '../../../base/messages/index.ts';
import { listUsedStandIns } from '../blame.ts';
import { toStandIns } from '../stand-ins.ts';
import type { ContainerTask } from '../state.ts';
import type { RetryLoop } from './state.ts';

/** A worker that waits for work has started. */
const WAITS_FOR_WORK =
  /waiting for (?!.{0,20}(db|database|postgres|mysql|maria|redis|mongo|rabbit|broker))/i;

/** A loop prints a failed request, and from then on nothing new. */
export function findRetryLoop(
  { dependencies }: Pick<ContainerTask, 'dependencies'>,
  definition: ContainerDefinition,
  output: readonly string[],
): RetryLoop | undefined {
  const lines = output.filter((line) => line.trim() !== '');
  const last = lines.findLastIndex((line) => isFailedRequest(line) && !WAITS_FOR_WORK.test(line));
  const failed = lines[last];
  if (failed === undefined) return undefined;
  const shapes = lines.map((line) => line.replace(/\d+/g, '0'));
  const repeats = shapes.slice(last).every((shape) => shapes.indexOf(shape) < last);
  const announcesWait = /retry|trying again|waiting|sleeping/i.test(lines.at(-1) ?? '');
  if (!repeats && !(announcesWait && last === lines.length - 1)) return undefined;
  const [used] = listUsedStandIns(
    [failed],
    toStandIns(dependencies?.unavailable ?? [], definition),
  );
  return used && { container: definition.name, name: used.name, output: lines.slice(0, last + 1) };
}

import { isDeepStrictEqual } from 'node:util';
import { getContext, type ReadLog, runInContext } from './context.ts';

/** The answer for a file that changed between two reads. No later read equals it. */
const CHANGED = Symbol('changed');

/** Runs an action, and lists the files, directories and missing paths that it read. */
export async function recordReads<T>(
  action: () => Promise<T>,
): Promise<{ readonly value: T; readonly reads: ReadLog }> {
  const reads: ReadLog = new Map();
  const logs = [...(getContext().logs ?? []), reads];
  return { value: await runInContext({ logs }, action), reads };
}

/** Repeats the reads with the overlays and the confinement of the current call. */
export function areReadsCurrent(reads: ReadLog): boolean {
  return [...reads.values()].every(({ answer, repeat }) => isDeepStrictEqual(repeat(), answer));
}

/**
 * Performs a read, and adds it to the logs of the call.
 *
 * @param summarize - Selects the part of the answer on which a result can depend
 */
export function logRead<T>(
  key: string,
  read: () => T,
  summarize: (value: T) => unknown = (value) => value,
): T {
  const { logs } = getContext();
  if (logs === undefined) return read();
  const attempt = () => {
    try {
      const value = read();
      return { value, summary: summarize(value) };
    } catch (error) {
      return { error, summary: { code: (error as NodeJS.ErrnoException).code } };
    }
  };
  const answer = attempt();
  const repeat = () => attempt().summary;
  for (const log of logs) {
    const earlier = log.get(key);
    const isSame = earlier === undefined || isDeepStrictEqual(earlier.answer, answer.summary);
    log.set(key, { answer: isSame ? answer.summary : CHANGED, repeat });
  }
  if ('error' in answer) throw answer.error;
  return answer.value;
}

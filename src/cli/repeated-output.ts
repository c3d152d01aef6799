// Keeps what a container prints for each failed health check from burying the results of a watch.

const TIMES_SHOWN = 3;
const LINES_KEPT = 5000;
/** The lines of a trace, of an error and of a health check. The others can be the user's own requests. */
const REPEATABLE = /^\s|error|exception|traceback|health/i;

/** Returns the line to print in place of one, if any. Lines that differ only in their numbers are the same. */
export function createRepeatLimit(): (source: string, line: string) => string | undefined {
  const counts = new Map<string, number>();
  const folded = new Set<string>();
  return (source, line) => {
    if (!REPEATABLE.test(line)) return line;
    if (counts.size > LINES_KEPT) counts.clear();
    const key = `${source} ${line.replace(/\d+/g, '0')}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    if (count <= TIMES_SHOWN) return line;
    if (folded.has(source)) return undefined;
    folded.add(source);
    return `(a repeated error is shown only ${TIMES_SHOWN} times; --verbose shows all)`;
  };
}

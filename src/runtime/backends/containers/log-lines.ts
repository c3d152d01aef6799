import type { TimedLine } from '../backend.ts';

const TIMESTAMP = /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d) /;

/** Splits off the time that the engine put before a line. Docker repeats it inside a long line. */
export function parseTimedLine(line: string): TimedLine {
  const [stamp] = TIMESTAMP.exec(line) ?? [];
  if (stamp === undefined) return { text: line };
  return { atMs: Date.parse(stamp.trim()), text: line.replaceAll(stamp, '') };
}

// Leaves out what one task prints just as another task of the same edit did, such as a trace.

import type { LogLine } from '../../features/index.ts';

const LINES_KEPT = 300;

interface TaskOutput {
  /** The service, the container and the edit. */
  readonly group: string;
  /** Its first lines, without their numbers. */
  readonly lines: string[];
  hasDiverged: boolean;
}

/** Returns a function that gives the text to print for a line, if any. */
export function createRepeatFilter(getEdit: () => number): (line: LogLine) => string | undefined {
  const outputs = new Map<string, TaskOutput>();
  return ({ taskArn, service, container, text }) => {
    const [key, group] = [`${taskArn} ${container}`, `${service} ${container} ${getEdit()}`];
    const own = outputs.get(key) ?? { group, lines: [], hasDiverged: false };
    // The lines of earlier edits are of no further use.
    for (const other of outputs.values())
      if (!other.group.endsWith(` ${getEdit()}`))
        Object.assign(other, { lines: [], hasDiverged: true });
    outputs.set(key, own);
    const at = own.lines.length;
    if (at < LINES_KEPT) own.lines.push(text.replace(/\d+/g, '0'));
    own.hasDiverged ||=
      at >= LINES_KEPT ||
      // A request is news, even if another task had the same one.
      /\b(GET|POST|PUT|PATCH|DELETE)\b/.test(text) ||
      ![...outputs.values()].some(
        (one) => one !== own && one.group === own.group && one.lines[at] === own.lines[at],
      );
    if (own.hasDiverged) return text;
    return at === 0 ? '(lines that another task has printed are left out)' : undefined;
  };
}

import { omitDiffHeaders } from '../result/index.ts';
import { sanitizeText } from './text.ts';

const CONTEXT_SHOWN = 2;

/** Returns the lines of a diff for a reader, who needs no file headers and little context. */
export function renderDiff(diff: string): string[] {
  const hunks = sanitizeText(omitDiffHeaders(diff)).replace('\uFEFF', '').replace(/\n$/, '');
  return hunks === '' ? [] : hunks.split(/\n(?=@@ )/).flatMap(shortenHunk);
}

function shortenHunk(hunk: string): string[] {
  const [header = '', ...lines] = hunk.split('\n');
  const isChange = (line: string) => /^[-+]/.test(line);
  const first = Math.max(0, lines.findIndex(isChange) - CONTEXT_SHOWN);
  const end = lines.findLastIndex(isChange) + 1 + CONTEXT_SHOWN;
  const shown = lines.slice(first, lines[end]?.startsWith('\\') ? end + 1 : end);
  const count = (signs: RegExp) => shown.filter((line) => signs.test(line)).length;
  const [, oldStart, newStart] = /-(\d+)\S* \+(\d+)/.exec(header) ?? [];
  const ranges = `-${Number(oldStart) + first},${count(/^[- ]/)} +${Number(newStart) + first},${count(/^[+ ]/)}`;
  return [shown.length === lines.length ? header : `@@ ${ranges} @@`, ...shown];
}

/** Keeps the changed lines of a rendered diff. Each run of them says where it starts. */
export function omitDiffContext(lines: readonly string[]): string[] {
  let [next, end] = [0, 0];
  let isInRun = false;
  return lines.flatMap((line) => {
    const [, start, count = '1'] = /^@@ -(\d+)(?:,(\d+))?/.exec(line) ?? [];
    if (start !== undefined) {
      [next, end, isInRun] = [Number(start), Number(start) + Number(count), false];
      return [];
    }
    const isChange = /^[+-]/.test(line);
    // Parameter overrides can follow the last hunk.
    if (!isChange && (next >= end || line.startsWith('\\'))) return [line];
    const heading = isChange && !isInRun ? [`@@ line ${next} @@`] : [];
    isInRun = isChange;
    if (!line.startsWith('+')) next++;
    return isChange ? [...heading, line] : [];
  });
}

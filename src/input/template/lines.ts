import type { SourceSpan } from '../../base/common/index.ts';
import { measureEntry } from './entry-end.ts';

/** Limits `SourceSpan.lineText`, so that a span never contains an entire minified file. */
export const LINE_TEXT_MAX = 240;

/** Characters to keep around a position beyond `LINE_TEXT_MAX`. */
export const CUT_BEFORE = 60;
const CUT_AFTER = 120;

/** Limits the end of a span, so that it never covers a large part of a minified file. */
const ENTRY_LENGTH_MAX = 240;

export interface LineIndex {
  /** @param offset - in UTF-16 code units, clamped to the text */
  spanAt(offset: number): SourceSpan;
  /** Like `spanAt`, with the end of the member or list item that starts at the offset. */
  spanEntry(offset: number, isInFlow: boolean): SourceSpan;
}

export function createLineIndex(text: string, file: string): LineIndex {
  const starts = findLineStarts(text);
  const spanAt = (offset: number): SourceSpan => {
    const at = Math.max(0, Math.min(offset, text.length));
    const index = findLine(starts, at);
    const start = starts[index] ?? 0;
    const end = findLineEnd(text, start, starts[index + 1]);
    return {
      file,
      line: index + 1,
      column: at - start + 1,
      lineText: truncateLine(text, start, end, at),
    };
  };
  return {
    spanAt,
    spanEntry(offset, isInFlow) {
      const { line, column, lineText } = spanAt(offset);
      const end = Math.min(starts[line] ?? text.length, offset + ENTRY_LENGTH_MAX);
      const endColumn = column + measureEntry(text.slice(offset, end), isInFlow);
      return { file, line, column, endLine: line, endColumn, lineText };
    },
  };
}

function findLineStarts(text: string): readonly number[] {
  const starts = [0];
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) starts.push(at + 1);
  return starts;
}

function findLine(starts: readonly number[], offset: number): number {
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((starts[middle] ?? 0) <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Excludes the line break (LF or CRLF). */
function findLineEnd(text: string, start: number, next: number | undefined): number {
  if (next === undefined) return text.length;
  return next - 2 >= start && text[next - 2] === '\r' ? next - 2 : next - 1;
}

/**
 * If the position is beyond `LINE_TEXT_MAX`, keeps a window that starts with `…` and `CUT_BEFORE`
 * characters. `formatExcerpt` relies on this layout.
 */
function truncateLine(text: string, start: number, end: number, at: number): string {
  if (end - start <= LINE_TEXT_MAX) return text.slice(start, end);
  if (at - start < LINE_TEXT_MAX) return `${text.slice(start, start + LINE_TEXT_MAX)}…`;
  return `…${text.slice(at - CUT_BEFORE, Math.min(at + CUT_AFTER, end))}`;
}

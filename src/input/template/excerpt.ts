import type { SourceSpan } from '../../base/common/index.ts';
import { CUT_BEFORE, LINE_TEXT_MAX } from './lines.ts';

/** Formats a numbered source line with a caret below the column. */
export function formatExcerpt(span: SourceSpan): string {
  const number = String(span.line).padStart(4);
  const caretAt = span.column > LINE_TEXT_MAX ? CUT_BEFORE + 1 : span.column - 1;
  const before = span.lineText.slice(0, caretAt).padEnd(caretAt);
  // Preserve tabs so that the caret aligns at any tab width.
  const indent = before.replace(/[^\t]/g, ' ');
  const text = `${number} | ${replaceControlCharacters(span.lineText)}`;
  return `${text}\n${' '.repeat(number.length)} | ${indent}^`;
}

/** A file's control characters must not reach the terminal. */
function replaceControlCharacters(text: string): string {
  return text.replace(/[\p{Cc}]/gu, (character) => (character === '\t' ? '\t' : '·'));
}

import type { SourceSpan } from '../../base/common/index.ts';
import type { FindingResult, Position } from '../result/index.ts';
import type { Paint } from './paint.ts';
import { sanitizeText } from './text.ts';

const LINE_WIDTH_MAX = 100;
/** The share of a clipped line that precedes the caret. */
const BEFORE_CARET = 0.6;

export function formatSourceLocation({ file, line, column }: Omit<SourceSpan, 'lineText'>): string {
  return `${file}:${line}:${column}`;
}

/** Renders the source line and a caret. A long line is clipped around the caret. */
export function renderSourceLine(
  span: SourceSpan,
  indent: number,
  paint: Paint,
  width: number | undefined,
): string[] {
  const margin = ' '.repeat(indent);
  const number = String(span.line);
  const room = width && width - `${margin}${number} | ……`.length;
  const { text, caretAt } = clipLine(
    span,
    Math.max(20, Math.min(room ?? LINE_WIDTH_MAX, LINE_WIDTH_MAX)),
  );
  const noNumber = ' '.repeat(number.length);
  return [
    `${margin}${paint.faint(`${number} |`)} ${text}`,
    `${margin}${paint.faint(`${noNumber} |`)} ${' '.repeat(caretAt)}${paint.bad('^')}`,
  ];
}

function clipLine(
  { lineText, column }: SourceSpan,
  width: number,
): { text: string; caretAt: number } {
  // One space per tab keeps the caret aligned.
  const whole = sanitizeText(lineText.replace(/\t/g, ' ')).trimEnd();
  const from = column > width - 10 ? Math.max(0, column - 1 - Math.round(width * BEFORE_CARET)) : 0;
  const shown = whole.slice(from, from + width);
  const head = from > 0 ? '…' : '';
  const tail = whole.length > from + width ? '…' : '';
  return { text: `${head}${shown}${tail}`, caretAt: column - 1 - from + head.length };
}

/** Names the changed lines that cause a finding, unless the location shown is the only one. */
export function formatCause(
  { causedBy = [], where }: FindingResult,
  shown: Position | null = where,
): string | undefined {
  if (causedBy.every(({ file, line }) => file === shown?.file && line === shown.line))
    return undefined;
  const places = causedBy.map(({ file, line, status }) =>
    status ? `${file} (${status})` : `${file}:${line}`,
  );
  return `Caused by the change at ${places.join(', ')}`;
}

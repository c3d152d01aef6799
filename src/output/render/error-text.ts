import type { SourceSpan } from '../../base/common/index.ts';
import { type ColorLevel, createPaint } from './paint.ts';
import { formatSourceLocation, renderSourceLine } from './source-text.ts';
import { wrapText } from './text.ts';

/** The fields of `UserError` that are printed. */
export interface PrintableError {
  readonly message: string;
  readonly hint: string;
  readonly span?: SourceSpan;
}

/** The output ends with a newline. */
export function renderError({ message, hint, span }: PrintableError, color: ColorLevel): string {
  const paint = createPaint(color);
  const [first = '', ...more] = wrapText(message, 0, undefined);
  const lines = [
    `${paint.bad('error:')} ${first}`,
    ...more.map((line) => `       ${line}`),
    ...(span === undefined
      ? []
      : [`  ${formatSourceLocation(span)}`, ...renderSourceLine(span, 2, paint, undefined)]),
    ...(hint === '' ? [] : [`${paint.faint(' hint:')} ${hint}`]),
  ];
  return `${lines.join('\n')}\n`;
}

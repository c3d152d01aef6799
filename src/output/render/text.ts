import { stripVTControlCharacters } from 'node:util';
import { extractName } from '../../base/common/index.ts';

/** The color is applied after padding. */
export interface TableCell {
  readonly text: string;
  readonly color?: ((text: string) => string) | undefined;
  readonly alignRight?: boolean;
}

/**
 * Strips escape sequences and control characters, so that foreign text cannot move the cursor or
 * change colors. Turns line separators into newlines and tabs into two spaces.
 */
export function sanitizeText(text: string): string {
  return (
    stripVTControlCharacters(text)
      .replace(/\r\n?|[\u0085\u2028\u2029]/g, '\n')
      .replace(/\t/g, '  ')
      // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what has to go
      .replace(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/g, '')
  );
}

type PortBinding = {
  readonly [Member in 'bindIP' | 'hostPort' | 'containerPort' | 'protocol']?: unknown;
};

/** For example, `127.0.0.1:32781->80` or `127.0.0.1:32768->53/udp`. */
export function formatPortBinding({
  bindIP,
  hostPort,
  containerPort,
  protocol,
}: PortBinding): string {
  const host = String(bindIP);
  const suffix = protocol === 'udp' ? '/udp' : '';
  return `${host.includes(':') ? `[${host}]` : host}:${hostPort}->${containerPort}${suffix}`;
}

/** CDK image assets share one repository and are tagged with a hash. */
const IMAGE_ASSET =
  /\b\d{12}\.dkr\.ecr\.[\w.-]+\/(?:cdk-[\w-]+-container-assets-[\w-]+|aws-cdk\/assets):([\da-f]{12})[\da-f]{52}\b/g;

export function abbreviateAssets(text: string): string {
  return text.replace(IMAGE_ASSET, 'asset $1');
}

export function alignColumns(rows: readonly (readonly TableCell[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, column) => {
      widths[column] = Math.max(widths[column] ?? 0, cell.text.length);
    });
  }
  return rows.map((row) =>
    row.map((cell, column) => padCell(cell, column, row, widths)).join('  '),
  );
}

/**
 * Returns the lines of each row. If the table is wider than `width`, its rows are not aligned, and
 * continue on indented lines.
 */
export function fitColumns(
  rows: readonly (readonly TableCell[])[],
  width: number | undefined,
): string[][] {
  const aligned = alignColumns(rows).map((line) => line.trimEnd());
  if (aligned.every((line) => fitsWidth(line, width))) return aligned.map((line) => [line]);
  return rows.map((row) => {
    const parts = row
      .filter(({ text }) => text !== '')
      .flatMap(({ text, color = String }) =>
        wrapLine(text, Math.max(20, (width ?? 0) - 2)).map((part) => color(part)),
      );
    return joinToWidth(parts, width);
  });
}

function padCell(
  cell: TableCell,
  column: number,
  row: readonly TableCell[],
  widths: readonly number[],
): string {
  const width = widths[column] ?? 0;
  const isLast = column === row.length - 1;
  const left = cell.alignRight ? cell.text.padStart(width) : cell.text;
  const text = isLast ? left : left.padEnd(width);
  return cell.color === undefined ? text : cell.color(text);
}

/**
 * Wraps text at spaces, and abbreviates the names of CDK image assets.
 *
 * @param width - undefined disables wrapping, for files and pipes
 * @param hang - extra indentation for continuation lines
 */
export function wrapText(
  text: string,
  indent: number,
  width: number | undefined,
  hang = 0,
): string[] {
  const maxWidth = width === undefined ? Number.POSITIVE_INFINITY : width - indent - hang;
  return abbreviateAssets(sanitizeText(text))
    .split('\n')
    .flatMap((line) => wrapLine(line, Math.max(20, maxWidth)))
    .map((line, index) => `${' '.repeat(index === 0 ? indent : indent + hang)}${line}`.trimEnd());
}

function wrapLine(line: string, maxWidth: number): string[] {
  // A break would make an indented setting invalid when it is pasted.
  if (/^( {4,}\S+:( |$)| {2}\w+: \S+$)/.test(line)) return [line];
  const lines: string[] = [];
  let rest = line;
  while (rest.length > maxWidth) {
    const space = rest.lastIndexOf(' ', maxWidth);
    // Keep long words such as ARNs and URLs intact so that they can be copied.
    const end = space > 0 ? space : rest.indexOf(' ', maxWidth);
    if (end < 0) break;
    lines.push(rest.slice(0, end));
    rest = rest.slice(end + 1);
  }
  return [...lines, rest];
}

/** Joins parts without breaking one. A part that does not fit starts an indented line. */
export function joinToWidth(
  parts: readonly string[],
  width: number | undefined,
  gap = '  ',
): string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const joined = `${lines.at(-1)}${gap}${part}`;
    if (lines.length === 0) lines.push(part);
    else if (fitsWidth(joined, width)) lines[lines.length - 1] = joined;
    else lines.push(`  ${part}`);
  }
  return lines;
}

export function fitsWidth(line: string, width: number | undefined): boolean {
  return width === undefined || stripVTControlCharacters(line).length <= width;
}

export function truncateText(text: string, width: number): string {
  const points = [...text];
  return points.length <= width ? text : `${points.slice(0, Math.max(0, width - 1)).join('')}…`;
}

/** For example, `api, web and 3 more`. */
export function joinFirst(names: readonly string[], count: number): string {
  const more = names.length > count ? ` and ${names.length - count} more` : '';
  return `${names.slice(0, count).join(', ')}${more}`;
}

export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function shortenTaskId(idOrArn: string): string {
  return extractName(idOrArn).slice(0, 8);
}

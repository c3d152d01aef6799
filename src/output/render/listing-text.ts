import { stripVTControlCharacters } from 'node:util';
import { isObject, isScalar, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import type { Column } from './columns.ts';
import { type ColorLevel, createPaint, getStatusColor, type Paint } from './paint.ts';
import {
  alignColumns,
  fitColumns,
  fitsWidth,
  sanitizeText,
  type TableCell,
  wrapText,
} from './text.ts';

/** Renders items as a table, omitting empty columns. A narrow terminal loses the optional columns first. */
export function renderListing(
  items: readonly JsonObject[],
  columns: readonly Column[],
  color: ColorLevel,
  width?: number,
): string {
  if (items.length === 0) return '';
  const paint = createPaint(color);
  const texts = items.map((item) => columns.map(({ value }) => toSingleLine(value(item))));
  const filled = columns.map((_, index) => texts.some((row) => (row[index] ?? '') !== ''));
  const heading = columns.map(({ title, alignRight }) => ({
    text: title,
    alignRight: alignRight === true,
    color: paint.faint,
  }));
  const rows = texts.map((row) => row.map((text, index) => toCell(text, columns[index], paint)));
  const isShown = [...filled];
  const optional = columns.flatMap(({ ifNarrow }, index) => (ifNarrow ? index : []));
  const rank = (index: number): number => Number(columns[index]?.ifNarrow === 'omit');
  const removable = optional.sort((a, b) => rank(a) - rank(b) || b - a);
  for (;;) {
    const table = alignColumns(
      [heading, ...rows].map((row) => row.filter((_, index) => isShown[index])),
    ).map((line) => line.trimEnd());
    // A long reason that the previous row has too is not repeated.
    const listBelow = (row: number): string[] =>
      columns.flatMap(({ ifNarrow, needsLabel, title }, index) => {
        const text = ifNarrow === 'below' && !isShown[index] ? texts[row]?.[index] : '';
        const label = needsLabel ? `${title}: ` : '';
        return text
          ? wrapText(
              text === texts[row - 1]?.[index] && !fitsWidth(text, width)
                ? '(the same reason)'
                : label + text,
              2,
              width,
            )
          : [];
      });
    if (table.every((line) => fitsWidth(line, width)))
      return `${table.flatMap((line, row) => [line, ...listBelow(row - 1)]).join('\n')}\n`;
    const next = removable.shift();
    if (next === undefined) break;
    isShown[next] = false;
  }
  const labeled = rows.map((row) => row.map((cell, index) => addLabel(cell, columns[index])));
  return `${fitColumns(labeled, width).flat().join('\n')}\n`;
}

function addLabel(cell: TableCell, column: Column | undefined): TableCell {
  return column?.needsLabel && cell.text !== ''
    ? { ...cell, text: `${column.title}: ${cell.text}` }
    : cell;
}

function toCell(text: string, column: Column | undefined, paint: Paint): TableCell {
  return {
    text,
    alignRight: column?.alignRight === true,
    color: column?.isStatus === true && text !== '' ? getStatusColor(text, paint) : undefined,
  };
}

function toSingleLine(text: string): string {
  return sanitizeText(text).replace(/\n/g, ' ');
}

/** Renders every field of an item on its own line. */
export function renderDetails(item: JsonObject): string {
  return `${renderObject(item).join('\n')}\n`;
}

function renderObject(object: JsonObject): string[] {
  const fields = Object.entries(object).filter(([, value]) => !isEmpty(value));
  const width = Math.max(
    0,
    ...fields.filter(([, value]) => isScalar(value)).map(([k]) => k.length),
  );
  return fields.flatMap(([key, value]) =>
    isScalar(value)
      ? [`${key.padEnd(width)}  ${toSingleLine(String(value))}`]
      : [key, ...renderNested(value).map((line) => `  ${line}`)],
  );
}

function renderNested(value: JsonValue): string[] {
  if (isObject(value)) return renderObject(value);
  if (!Array.isArray(value)) return [toSingleLine(String(value))];
  return value.flatMap((item) => {
    const [first = '', ...more] = renderNested(item);
    return [`- ${first}`, ...more.map((line) => `  ${line}`)];
  });
}

function isEmpty(value: JsonValue): boolean {
  if (value === null || value === '') return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}

/** Prefixes each line with its source if there are several containers, or a stack is selected. */
export function renderLogs(items: readonly JsonObject[], color: ColorLevel): string {
  const paint = createPaint(color);
  const sources = [...new Set(items.map(formatLogSource))];
  const isStack = items.some(({ service }) => service !== undefined);
  const width = isStack ? Math.max(...sources.map(({ length }) => length)) : 0;
  return items
    .flatMap((item) => {
      const lines = stripVTControlCharacters(String(item['text'] ?? ''))
        .replace(/\n$/, '')
        .split('\n');
      const source = paint.faint(`${formatLogSource(item).padEnd(width)} |`);
      return lines.map((line) =>
        isStack || sources.length > 1 ? `${source} ${line}\n` : `${line}\n`,
      );
    })
    .join('');
}

/** A followed line always names its source, because more tasks can start later. */
export function renderLogLine(item: JsonObject, color: ColorLevel): string {
  return `${createPaint(color).faint(`${formatLogSource(item)} |`)} ${stripVTControlCharacters(String(item['text']))}\n`;
}

/** The server of a database has no task. */
function formatLogSource({ service, taskArn, container }: JsonObject): string {
  if (taskArn === null) return String(container);
  const id = String(taskArn ?? '');
  const source = `${id.slice(id.lastIndexOf('/') + 1).slice(0, 8)} ${String(container ?? '')}`;
  return service === undefined ? source : `${String(service)} ${source}`;
}

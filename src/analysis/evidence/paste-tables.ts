/** Restores the rows of tables whose cells wrap, such as the stopped tasks of `copilot svc status`. */

/** A heading with a reason, a rule under each of its columns, and the rows up to an empty line. */
const TABLE =
  /^.{0,200}\bReason\b.{0,200}\n( {0,16}-{2,80}(?: {2,200}-{2,80}){1,12}) *\n((?:.{1,400}(?:\n|$)){1,500})/gm;
const COLUMN_GAP = 2;

/** Puts each row on one line, with tabs between its cells. */
export function unwrapTables(text: string): string {
  if (!/-- {2,}--/.test(text)) return text;
  return text.replaceAll('\r\n', '\n').replace(TABLE, (_, rule: string, body: string) => {
    const starts = [...rule.matchAll(/-+/g)].map(({ index }) => index);
    const rows: string[][] = [];
    const lines = body.split('\n');
    const end = lines.findIndex((line) => !fitsColumns(line, starts));
    for (const line of end < 0 ? lines : lines.slice(0, end)) {
      const cells = starts.map((start, at) =>
        line.slice(start, (starts[at + 1] ?? Infinity) - COLUMN_GAP),
      );
      const isContinued = cells.slice(0, -1).some((cell) => cell.trim() === '');
      const above = isContinued ? rows.pop() : undefined;
      rows.push(cells.map((cell, at) => (above?.[at] ?? '') + cell.padEnd(getWidth(starts, at))));
    }
    const joined = rows.map((cells) => cells.map((cell) => cell.replace(/ +/g, ' ').trim()));
    const rest = end < 0 ? [] : lines.slice(end);
    return [...joined.map((cells) => `${cells.join('\t')}\n`), ...rest].join('\n');
  });
}

function getWidth(starts: readonly number[], column: number): number {
  return (starts[column + 1] ?? 0) - (starts[column] ?? 0) - COLUMN_GAP;
}

function fitsColumns(line: string, starts: readonly number[]): boolean {
  return line.trim() !== '' && starts.every((start) => line.charAt(start - 1).trim() === '');
}

/** The heading of a table of events, or a first row with a status. */
const CSV_START =
  /^\ufeff?\s*(?=.{0,200}(?:Time|Date|(?:Start|Creat)ed ?At|\d:\d\d))(?:"[^"\n]*"|[^",;\t\n]*)(?:([,;])(?:"[^"\n]*"|[^",;\t\n]*)){0,8}?([,;])"?(?:(?:Resource ?)?Status|Message|[A-Z]+_[A-Z_]+)"?(?:[,;]|\r?\n)/i;

/** Gives a table that was saved as CSV the form in which the console's is copied. */
export function convertCsv(text: string): string {
  const separator = CSV_START.exec(text.slice(0, 2_000))?.[2];
  if (separator === undefined) return text;
  const cell = new RegExp(
    `(?<=^|${separator})"((?:[^"]|"")*)"(?=${separator}|$)|${separator}`,
    'gm',
  );
  return text
    .replace(/^\ufeff/, '')
    .replace(cell, (_, quoted?: string) =>
      quoted === undefined ? '\t' : quoted.replaceAll('""', '"').replace(/\s+/g, ' '),
    );
}

import { type PrintedEvent, STATUS } from './printed-events.ts';

const COLUMNS = ['ResourceStatus', 'ResourceType', 'LogicalResourceId', 'ResourceStatusReason'];
const HEADER = new RegExp(`^ *${COLUMNS.join(' +')}$`);
/** The space between the longest text of a column and the next column. */
const GAP = 3;

/** The lines of each cell. */
type Row = readonly string[][];

/** Returns the events in the tables of `sam deploy`, oldest first. */
export function parseSamTables(lines: readonly string[]): readonly PrintedEvent[] {
  return lines.flatMap((header, index) => {
    if (!HEADER.test(header)) return [];
    const starts = COLUMNS.map((name) => header.indexOf(name));
    const [first = 0, second = 0] = starts;
    const rows: Row[] = [];
    // One rule follows the header, and another ends the table.
    for (let at = index + 2; at < lines.length; at += 1) {
      const line = lines[at] ?? '';
      if (/^ *-{20}/.test(line) || HEADER.test(line)) break;
      const cells = starts.map((start, column) => line.slice(start, starts[column + 1]).trim());
      const [status = ''] = cells;
      // Other output of the job can appear between the rows.
      if (!/^[A-Z_ -]*$/.test(status)) continue;
      if (startsRow(status, rows.at(-1))) rows.push(COLUMNS.map(() => []));
      for (const [column, cell] of cells.entries()) if (cell) rows.at(-1)?.[column]?.push(cell);
    }
    return rows.flatMap((row) => toEvent(row, second - first - GAP));
  });
}

/** A long status continues on the next line, where no word of it begins. */
function startsRow(status: string, previous: Row | undefined): boolean {
  return previous === undefined || /^(CREATE|UPDATE|DELETE|IMPORT|REVIEW|ROLLBACK)_/.test(status);
}

function toEvent(row: Row, width: number): PrintedEvent | [] {
  const [statuses = '', type = '', logicalId = ''] = row.map((cell) => cell.join(''));
  // The detailed status follows a hyphen.
  const status = statuses.split('-')[0]?.trim() ?? '';
  const reason = joinWrappedLines(row[3] ?? [], width);
  if (!STATUS.test(status) || logicalId === '') return [];
  return { stackName: '', logicalId, type, status, reason: reason === '-' ? '' : reason };
}

/** A line breaks at a space, after a hyphen, or inside a word that is longer than the column. */
function joinWrappedLines(lines: readonly string[], width: number): string {
  return lines
    .map((line, index) => {
      const next = lines[index + 1]?.split(' ')[0];
      const word = line.split(' ').at(-1) ?? '';
      const isLong = word.length + (next?.length ?? 0) > width && !/[,"]$/.test(word);
      const isCut = line.length >= width && isLong;
      return next === undefined || isCut || /\w-$/.test(line) ? line : `${line} `;
    })
    .join('');
}

import { STACK_TYPE } from '../../base/common/index.ts';
import { type PrintedEvent, RESOURCE_TYPE, STATUS } from './printed-events.ts';

/** A row in any layout of the CDK CLI. Its status may be cut short. */
interface CdkRow extends PrintedEvent {
  /** As printed in the user's locale. Empty in the errors-only layout. */
  readonly time: string;
  /** Whether the row has a count of finished resources. Other rows can repeat an event. */
  readonly isCounted: boolean;
}

/** The width of the status column is 23, and was 20 in earlier versions. */
const MIN_CUT_LENGTH = 20;
const ROLLED_BACK = 'UPDATE_ROLLBACK_COMPLETE';
const CLEANUP = '_CLEANUP_IN_PROGRESS';
const LONG_STATUSES = [
  `UPDATE_COMPLETE${CLEANUP}`,
  ...['UPDATE', 'IMPORT'].flatMap((kind) =>
    ['IN_PROGRESS', 'COMPLETE', 'FAILED'].map((state) => `${kind}_ROLLBACK_${state}`),
  ),
];
/** `2:10:05 pm`, `14.10.05`, `14 h 10 min 05 s` or `下午2:10:05`, in any digits. */
const LOCALE_TIME = /^.{0,12}\p{Nd}(?:[:.]| h )\p{Nd}{2}.{0,16}$/u;
const COUNT = /(?:^| )\d+(?:\/\d+)?$/;
/**
 * A construct path can contain spaces and colons, as in `Db/from Api:5432`. The logical ID that follows
 * it then ends with a hash. Below the progress bar, the path stands alone.
 */
const NAMES = [
  /^\S+ \((\w+)\)(?: |$)/,
  /^(?:[^"(:]|:(?! )){1,500} \((\w+[\dA-F]{8})\)(?: |$)/,
  /^([^\s"|]+\/(?:from|to) [^\s"|]+:[^"|]{1,40})$/,
  /^(\S+)/,
] as const;

/**
 * Parses a row of one of these layouts:
 *
 * - `Web | 3/7 | 10:01:02 AM | CREATE_FAILED | AWS::ECS::Service | Api/Service (ApiService1A2B) reason`
 * - the same without the count, in the summary of failures, and also without the time, in errors-only mode
 * - `10:01:02 AM | CREATE_FAILED | AWS::ECS::Service | Api/Service`, below the progress bar
 */
export function parseCdkRow(line: string): CdkRow | undefined {
  if (!line.includes('|')) return undefined;
  const parts = line.split('|');
  const cells = parts.map((cell) => cell.trim());
  const at = cells.findIndex(
    (cell, index) => toStatus(cell) !== undefined && RESOURCE_TYPE.test(cells[index + 1] ?? ''),
  );
  const subject = parts
    .slice(at + 2)
    .join('|')
    .trim();
  const name = NAMES.map((pattern) => pattern.exec(subject)).find((match) => match !== null);
  if (at < 1 || cells[0] === '' || !name) return undefined;
  const before = cells.slice(0, at);
  const time = LOCALE_TIME.test(before.at(-1) ?? '') ? before.pop() : '';
  const isCounted = COUNT.test(before.at(-1) ?? '');
  // An unknown prefix of a CI system may precede the name.
  const stackName = /(?:^|\s)((?!UTC-\d)[A-Za-z][\w-]*)$/.exec(
    before.at(isCounted ? -2 : -1) ?? '',
  )?.[1];
  return {
    stackName: stackName ?? '',
    logicalId: name[1] ?? '',
    type: cells[at + 1] ?? '',
    status: toStatus(cells[at] ?? '') ?? '',
    reason: subject.slice(name[0].length).replace(/^[ |]+/, ''),
    time: time ?? '',
    isCounted,
  };
}

/** Accepts a status that is cut short, and returns it unchanged. */
function toStatus(cell: string): string | undefined {
  const status = cell.replace(/ \(skipped\)$/, '');
  return STATUS.test(status) || completeStatus(status) !== undefined ? status : undefined;
}

function completeStatus(start: string): string | undefined {
  if (start.length < MIN_CUT_LENGTH) return undefined;
  return LONG_STATUSES.find((status) => status.startsWith(start));
}

/** Returns the events in the output of `cdk deploy`, oldest first. */
export function parseCdkRows(lines: readonly string[]): readonly PrintedEvent[] {
  const parsed = lines.map(parseCdkRow);
  const rows: CdkRow[] = [];
  const positions = new Map<string, number>();
  for (const [index, found] of parsed.entries()) {
    if (found === undefined) continue;
    const hasFailed = (completeStatus(found.status) ?? found.status).endsWith('_FAILED');
    // Below the progress bar, the reason for a failure is on the next line.
    const next = hasFailed && !parsed[index + 1] ? lines[index + 1] : '';
    const row = { ...found, reason: found.reason || (next ?? '').trim() };
    // A failure is printed again at the end, under its logical ID instead of its path.
    const key = [row.time, row.status, row.type, hasFailed ? row.reason : row.logicalId].join('|');
    const position = row.isCounted || row.time === '' ? undefined : positions.get(key);
    const earlier = rows[position ?? -1];
    if (position === undefined || earlier === undefined) positions.set(key, rows.push(row) - 1);
    else if (!earlier.isCounted) rows[position] = row;
  }
  // A table of the console, pasted as Markdown, has the same columns. It has a zone, and the newest row first.
  const isFromConsole = lines.some((line, index) => parsed[index] && /UTC[+-]\d{4} +\|/.test(line));
  return restoreStatuses(nameRootStack(isFromConsole ? rows.toReversed() : rows));
}

/**
 * Rows below the progress bar do not name their stack. The root stack has been in progress the
 * longest, so its row comes first. A nested stack has a construct path or a generated name.
 */
function nameRootStack(rows: readonly CdkRow[]): readonly CdkRow[] {
  const [first] = rows;
  const isRoot =
    first?.stackName === '' &&
    first.type === STACK_TYPE &&
    !first.status.endsWith('_FAILED') &&
    !/\/|NestedStack/.test(first.logicalId);
  if (!isRoot) return rows;
  return rows.map((row) => ({ ...row, stackName: row.stackName || first.logicalId }));
}

/**
 * The end of an update's rollback and the start of its cleanup look the same once they are cut. The
 * cleanup comes first.
 */
function restoreStatuses(rows: readonly CdkRow[]): readonly PrintedEvent[] {
  const latest = new Map<string, string>();
  return rows.map(({ time, isCounted, ...event }) => {
    const key = `${event.stackName}|${event.logicalId}`;
    const whole = completeStatus(event.status) ?? event.status;
    const isCut = whole === ROLLED_BACK && whole !== event.status;
    const isCleanup = isCut && latest.get(key) === 'UPDATE_ROLLBACK_IN_PROGRESS';
    const status = isCleanup ? `${whole}${CLEANUP}` : whole;
    latest.set(key, status);
    return { ...event, status };
  });
}

import type { JsonObject } from '../../base/common/index.ts';
import { parseStopCode } from '../../base/messages/index.ts';
import { parseDeployOutput } from './deploy-output.ts';
import { parseTimestamp } from './fields.ts';
import { RESOURCE_TYPE, STATUS } from './printed-events.ts';
import { splitLines } from './text-lines.ts';

const LOGICAL_ID = /^[A-Za-z0-9][A-Za-z0-9-]*$/;
const EVENT_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$|^\w+-[A-Z_]+-\d{4}-/;
const STACK_ARN = /^arn:[\w-]+:cloudformation:/;
/** Includes the formats that do not say whether the day or the month comes first. */
const LEADING_TIME =
  /^(?:\d{4}-\d\d-\d\d|\p{L}+ \d\d?, \d{4}|\d\d? \p{L}+ \d{4}|\d\d?[/.]\d\d?[/.]\d{4})(?:T|,? (?:at )?)\d\d?:\d\d(?::\d\d)?(?:[.,]\d+)?(?: [AaPp][Mm])?(?:Z| ?\(?(?:UTC|GMT)(?:[+-][\d:]+)?\)?| ?[+-]\d\d:?\d\d)?/u;

/**
 * Reads text that was copied from a console or printed by the AWS, CDK or SAM CLI, and returns
 * the items of describe calls that it shows. Headings and other unrecognized lines are skipped.
 */
export function parseTextRows(text: string): readonly JsonObject[] {
  const { items, rest } = parseDeployOutput(splitLines(text));
  const rows = joinCells(rest.flatMap((line) => line.trim() || []));
  const parsed = rows.map(parseRow);
  return [
    ...items,
    ...parsed.flatMap<JsonObject>((row, index) =>
      row === undefined ? [] : addReason(row, parsed[index + 1] ? '' : (rows[index + 1] ?? '')),
    ),
  ];
}

/** A prompt, a variable and a heading are no reason. */
const SENTENCE = /^(?!export |[A-Z][A-Z\d_]+(?:=|: \S+$)|Timestamp\s)[\w"'[(#]\S* \S.*(?<!:)$/;

/** A ticket or a narrow terminal has the reason for a failure on the line below its event. */
function addReason(row: JsonObject, below: string): JsonObject {
  const isOpen =
    row['ResourceStatusReason'] === '' &&
    /_FAILED$|ROLLBACK_IN_PROGRESS$/.test(String(row['ResourceStatus']));
  const reason = below.replace(/^(?:Status )?reason:\s*/i, '');
  const fits =
    String(row['ResourceStatus']).endsWith('_FAILED') || reason.startsWith('The following');
  return isOpen && fits && SENTENCE.test(reason) ? { ...row, ResourceStatusReason: reason } : row;
}

const MAX_ROW_LENGTH = 16_384;

/** Browsers may copy each cell of a table on its own line. Each row then starts with its time. */
function joinCells(lines: readonly string[]): readonly string[] {
  const rows: string[] = [];
  let isOpen = false;
  for (const line of lines) {
    const time = LEADING_TIME.exec(line)?.[0];
    if (time === undefined && isOpen && (rows.at(-1) ?? '').length < MAX_ROW_LENGTH) {
      rows.push(`${rows.pop()}\t${line}`);
      continue;
    }
    rows.push(line);
    isOpen = time !== undefined && /^(\t[\w-]+)?$/.test(line.slice(time.length));
  }
  return rows;
}

function parseRow(line: string): JsonObject | undefined {
  const leading = LEADING_TIME.exec(line)?.[0] ?? '';
  const rest = line.slice(leading.length).replace(/^\s/, '');
  const all = rest.split(/\t| {2,}/).map((cell) => cell.trim());
  const isTime = (cell: string) => !/^\d{1,9}$/.test(cell) && parseTimestamp(cell) !== undefined;
  const time = leading || (all.find(isTime) ?? '');
  const cells = all.filter((cell) => cell !== time && !['', '-', 'None'].includes(cell));
  const message = cells.find((cell) => parseServiceName(cell) !== undefined);
  const stream = /^([^\s/]\S*\/[\w-]+\/[\da-f-]{32,36})\s(.*)$/.exec(rest);
  if (stream) return { timestamp: time, logStreamName: stream[1] ?? '', message: stream[2] ?? '' };
  if (message !== undefined) return { createdAt: time, message };
  // Email and chat programs replace tabs with single spaces.
  const words = /^(\S+) ([A-Z_]+) (?:- )?(.*)$/.exec(`${cells.join(' ')} `)?.slice(1) ?? [];
  const row = parseStackEvent(cells, time) ?? parseStackEvent(words, time) ?? parseTask(cells);
  return row ?? (leading === '' ? undefined : { timestamp: time, message: rest });
}

/** Returns the service that the text of a service event names. */
export function parseServiceName(message: string): string | undefined {
  return /^\(service ([\w-]+)[,)]|^service ([\w-]+),? (?:\(|has|is|was|failed|deployment|rolling|(?:de)?registered|port|task|instance)/
    .exec(message)
    ?.slice(1)
    .join('');
}

/** Recognizes the cells by their content, because their order depends on the source. */
function parseStackEvent(all: readonly string[], time: string): JsonObject | undefined {
  const status = all.find((cell) => STATUS.test(cell));
  const cells = all.filter(
    (cell) =>
      !/^(STACKEVENTS|CONFIGURATION_COMPLETE|VALIDATION_FAILED|Likely root cause|\{.*)$/.test(cell),
  );
  // In `--output text`, a request token may precede the event ID.
  const eventId = cells.slice(0, 2).findLastIndex(isEventId);
  const names = cells.slice(all[0] === 'STACKEVENTS' ? Math.max(0, eventId) + 1 : 0);
  const logicalId = names.find((cell) => LOGICAL_ID.test(cell) && !isEventId(cell));
  if (status === undefined || logicalId === undefined) return undefined;
  const [physicalId = ''] = names.slice(names.indexOf(logicalId) + 1, names.indexOf(status));
  return {
    Timestamp: time,
    StackId: all[0] === 'STACKEVENTS' ? (cells.findLast((cell) => STACK_ARN.test(cell)) ?? '') : '',
    LogicalResourceId: logicalId,
    PhysicalResourceId: RESOURCE_TYPE.test(physicalId) ? '' : physicalId,
    ResourceType: cells.find((cell) => RESOURCE_TYPE.test(cell)) ?? '',
    ResourceStatus: status,
    ResourceStatusReason: cells.find((cell) => cell.includes(' '))?.trim() ?? '',
  };
}

function isEventId(cell: string): boolean {
  return EVENT_ID.test(cell);
}

function parseTask(cells: readonly string[]): JsonObject | undefined {
  const texts = cells.map((cell) => cell.replace(/^Stopped reason:? /i, ''));
  const stoppedReason = texts.find((text) => parseStopCode(text) !== undefined);
  if (stoppedReason === undefined) return undefined;
  const taskArn = cells.find((cell) => /^arn:\S+:task\//.test(cell));
  return { stoppedReason, ...(taskArn && { taskArn }) };
}

/** Finds what a pasted text states outside the events, stop reasons and status reasons of AWS. */

import {
  findErrorLines,
  findFinalError,
  maskOutput,
  type Symptom,
} from '../../base/common/index.ts';
import {
  type CauseMessage,
  DEPLOYMENT_ERRORS,
  findLastSentence,
  findOutputCause,
  findRepeatedRequest,
  listListenAddresses,
  omitSurvivedLines,
  PLACEMENT_REFUSALS,
  parseEventKind,
  STARTS,
  selectFinalLines,
  TOOL_ERRORS,
} from '../../base/messages/index.ts';
import type { RestoredLine } from './paste-wraps.ts';

export interface StatedCause extends Required<Pick<CauseMessage, 'code' | 'title' | 'hint'>> {
  /** The words of the text, with secrets masked. */
  readonly quote: string;
  readonly symptom?: Symptom | undefined;
  /** Set if it is also read as an event or a task, so that later ones can show a recovery. */
  readonly isRecorded?: boolean;
}

const AWS_MESSAGE = new RegExp(`(?<![\\w.])(?:${Object.values(STARTS).join('|')})`);
const SERVICE_EVENT = new RegExp(STARTS.event);
const TASK_MESSAGE = new RegExp(`${STARTS.event}|${STARTS.stop}|${STARTS.apprunner}`);
const MAX_QUOTE_LENGTH = 400;

const FAILED_CALL =
  /\(Service: [\w ]+[;,] Status Code: [45]\d\d|An error occurred \([\w.]+\) when calling the |operation error [\w ]+: \w+, |status code: [45]\d\d, request id: |HandlerErrorCode: \w/;
/** A program that answers a request has survived its earlier errors. */
const SERVED = /\b(?:GET|HEAD|POST) \/.{0,200}\b2\d\d\b/;
const LOG_TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?/;
const FRAME = /^(?:at |File "|from \S+:\d|raise |throw |\.\.\. \d)/;
/** A command, a heading or the name of a stream that introduces the log of a container. */
const LOG_START =
  /\b(?:aws|docker|svc|job) logs\b|^.{0,60}\blogs?(?: from .*| output)?:$|\/[\da-f]{32} /i;
const STEP_START = /^(?:##\[group\]|Run \S|[$+] \S|Post job)|Running command /;
/** Yarn prints this, and then its script in the form of a step, also in a container. */
const YARN_START = /^yarn run v\d/;
const TEST_SUMMARY = /\b\d+ (?:passed|passing)\b|^Tests run: |^Ran \d+ tests|^PASS /;
const CRASH =
  /^Traceback|^panic: |^thread '.*' panicked at |Exception in thread|Unhandled exception|^Node\.js v\d|^exec \S+: /;

/**
 * Returns the output of containers: what follows a message of AWS or the start of a log, up to the next
 * step of a job. Earlier lines count if they stand apart or show a crash, or if the text is about tasks.
 */
export function selectOutput(
  lines: readonly RestoredLine[],
  hasResponses = false,
): readonly string[] {
  const output: string[] = [];
  let section: RestoredLine[] = [];
  let source: 'unknown' | 'step' | 'log' = 'unknown';
  const isAboutTasks = lines.some(({ text }) => TASK_MESSAGE.test(text));
  const hasDeployment = hasResponses || lines.some(isAwsMessage);
  const close = (isShown: boolean): void => {
    const own = source === 'log' || (source === 'unknown' && isShown) ? section : [];
    for (const line of toOldestFirst(own))
      if (!FRAME.test(line.text) && !/#\d+ /.test(line.prefix)) output.push(restoreLevel(line));
    section = [];
  };
  for (const [index, line] of lines.entries()) {
    const whole = line.prefix + line.text;
    const isScript = YARN_START.test(lines[index - 1]?.text ?? '');
    if (AWS_MESSAGE.test(line.text.replace('AccessDeniedException', ''))) {
      close(
        isAboutTasks ||
          section.some(({ prefix, text }) => prefix + text === '' || CRASH.test(text)),
      );
      source = 'log';
    } else if (LOG_START.test(whole)) {
      close(true);
      [source, section] = ['log', [line]];
    } else if (STEP_START.test(line.text) && hasDeployment && !isScript) {
      close(false);
      source = 'step';
    } else if (TEST_SUMMARY.test(whole)) [source, section] = ['step', []];
    else section.push(line);
  }
  close(true);
  return output;
}

/** The console lists the newest line first. */
function toOldestFirst(lines: readonly RestoredLine[]): readonly RestoredLine[] {
  const times = lines.flatMap(({ prefix, text }) => LOG_TIME.exec(prefix) ?? (text ? '' : []));
  // A line without a time continues an event, whose own lines are in order.
  const isDescending =
    !times.includes('') &&
    (times[0] ?? '') > (times.at(-1) ?? '') &&
    times.every((time, index) => time <= (times[index - 1] ?? time));
  return isDescending ? lines.toReversed() : lines;
}

function isAwsMessage({ text }: RestoredLine): boolean {
  return AWS_MESSAGE.test(text);
}

/** Returns what the catalog knows as a cause, among the messages of AWS and of deployment tools. */
export function findStatedCause(
  lines: readonly RestoredLine[],
  hasResponses = false,
): StatedCause | undefined {
  const marked = lines.filter(({ sources }) => sources.has('deployment'));
  return (
    findKnownCause(DEPLOYMENT_ERRORS, marked, 'DEPLOYMENT-FAILED') ??
    (hasResponses ? undefined : findToolError(lines)) ??
    findKnownCause(PLACEMENT_REFUSALS, lines, 'NO-ROOM')
  );
}

/** An error of a tool did not stop a deployment that reached its tasks. */
export function findToolError(lines: readonly RestoredLine[]): StatedCause | undefined {
  const hasTasks = lines.some(
    ({ text }) => TASK_MESSAGE.test(text) || /Circuit Breaker|stabilize/i.test(text),
  );
  return findKnownCause(
    TOOL_ERRORS.filter(({ code }) => code !== 'APP-NOT-SYNTHESIZED' || !lines.some(isAwsMessage)),
    hasTasks ? [] : lines,
    'DEPLOYMENT-FAILED',
  );
}

export function findPrintedCause(output: readonly string[]): StatedCause | undefined {
  const recent = omitEarlierStarts(output);
  const found = findOutputCause(selectFinalLines(recent));
  if (found === undefined) return undefined;
  const { code = 'CONTAINER-EXITED', title, hint, line, pattern } = found;
  return { code, title, hint, quote: toQuote(line, pattern) };
}

/** A server that has started and then lacks a route got past the errors before its start. */
function omitEarlierStarts(output: readonly string[]): readonly string[] {
  const start = output.findLastIndex((line) => listListenAddresses([line]).length > 0);
  const recent = output.slice(Math.max(start, 0));
  return findRepeatedRequest(recent)?.status === '404' ? recent : output;
}

/** Whether a runtime reports that it ends its program. */
export function showsCrash(output: readonly string[]): boolean {
  return omitEarlierStarts(output).some((line) => CRASH.test(line));
}

/** Quotes the error that ends the output of a container, whether or not the catalog knows it. */
export function quoteFinalError(output: readonly string[]): readonly string[] {
  const lines = omitSurvivedLines(
    output
      .slice(output.findLastIndex((line) => SERVED.test(line)) + 1)
      .filter((line) => !line.includes('Process completed with exit code')),
  );
  return findFinalError(lines).map((line) => toQuote(line, /fatal|error/i));
}

/** The rows and fields of a console or a deployment tool, which can follow a message of AWS. */
const NO_OUTPUT =
  /^\W*$|\b[A-Z]+_(?:FAILED|COMPLETE|IN_PROGRESS)|^(?:Exit code|Stop(?:ped)? (?:reason|code|at)|Last status|Reason)\b|^(?:❌|✘|##\[)|Process completed with exit code/i;
const SETTING = /^(?:export )?["']?[\w.-]+["']? ?[=:] ?\S+$/;
const TOKEN = /(?=[\w+/=-]*\d)(?=[\w+/=-]*[A-Za-z])(?<![\w+/=-])[\w+/=-]{20,}|^[\w+/]+=+$/g;
const LAST_LINES = 3;

/** @param isAnyText - Nothing shows that the text is a log, so it can be a file with secrets */
export function quoteLastLines(output: readonly string[], isAnyText: boolean): readonly string[] {
  const recent = output
    .filter((line) => !NO_OUTPUT.test(line) && !LOG_START.test(line.replace(/\/[\da-f]{32} /, '')))
    .slice(-2 * LAST_LINES);
  // A secret that a line break cuts is recognized only in the joined lines.
  const joined = ['', ' '].map((gap) => maskOutput(recent.join(gap)));
  return recent
    .slice(-LAST_LINES)
    .map((line) => (joined.every((text) => text.includes(maskOutput(line))) ? line : '****'))
    .map((line) => toQuote(line, /^/))
    .map((line) =>
      (isAnyText || line.includes('=')) && SETTING.test(line) && !line.endsWith('=')
        ? line.replace(/([=:] ?).*/, '$1****')
        : line.replace(TOKEN, (token) => (isAnyText && !token.startsWith('/') ? '****' : token)),
    );
}

/** Quotes the last error of an AWS API, by the form in which the SDKs and the AWS CLI print it. */
export function quoteFailedCall(lines: readonly RestoredLine[]): string | undefined {
  const line = omitSurvivedLines(lines.map(restoreLevel)).findLast((text) =>
    FAILED_CALL.test(text),
  );
  return line && toQuote(line, /^/);
}

/** Lists the lines that are neither a message of AWS nor a stack frame. */
export function listOtherLines(lines: readonly RestoredLine[]): readonly string[] {
  return lines.filter((line) => !isAwsMessage(line) && !FRAME.test(line.text)).map(restoreLevel);
}

/** Quotes the last error, unless a container's output has a known one. */
export function quoteContext(lines: readonly string[], output = lines): string | undefined {
  const texts = findPrintedCause(output) ? [] : omitSurvivedLines(lines);
  const line =
    texts[findErrorLines(texts).at(-1) ?? -1] ??
    texts.findLast((text) => /^✘ |[Rr]eason: \S/.test(text));
  return line && toQuote(line, /error/i);
}

/** The prefix of a line can include its log level. */
function restoreLevel({ prefix, text }: RestoredLine): string {
  return (/\[?\b(?:warn|info|debug|notice|error|fatal|emerg).*/i.exec(prefix)?.[0] ?? '') + text;
}

function findKnownCause(
  table: readonly CauseMessage[],
  lines: readonly RestoredLine[],
  usual: StatedCause['code'],
): StatedCause | undefined {
  for (const { pattern, code = usual, title, hint } of table) {
    const line = lines.find(
      ({ prefix, text }) => pattern.test(text) || pattern.test(prefix + text),
    );
    if (line === undefined) continue;
    const isRecorded =
      SERVICE_EVENT.test(line.prefix + line.text) && parseEventKind(line.text) !== undefined;
    return { code, title, hint, quote: toQuote(line.text, pattern), isRecorded };
  }
  return undefined;
}

/** Masks first, because a secret that is cut could not be recognized. */
function toQuote(line: string, pattern: RegExp): string {
  const text = maskOutput(line);
  const start =
    text.length > MAX_QUOTE_LENGTH ? Math.max(0, text.search(pattern) - MAX_QUOTE_LENGTH / 2) : 0;
  const quote = text.slice(start, start + MAX_QUOTE_LENGTH);
  const last = findLastSentence(text) ?? '';
  return quote.includes(last) || last.length > MAX_QUOTE_LENGTH ? quote : `${quote} …. ${last}`;
}

const SUCCESS =
  /Deployed (?:service|job) |^✅ +[\w/-]+(?: \(.*\))?$|Successfully created\/updated stack|Deployment with ID ?: ?\w+ completed successfully/;
const STACK_SUCCESS = /for stack \S+ +\[(?:create|update) complete\]/;
const FAILURE = /_FAILED|ROLLBACK|failed\]|\[rollback|❌|^✘ (?!Latest)/;

/** Returns the line in which a tool reports success, unless the text also has a failure or goes on. */
export function findCompletion(lines: readonly RestoredLine[]): string | undefined {
  const texts = lines.map(({ text }) => text);
  if (lines.some(({ prefix, text }) => FAILURE.test(prefix + text))) return undefined;
  const end = texts.findLastIndex((text) => SUCCESS.test(text));
  const later = lines.slice(end + 1);
  if (findStatedCause(later) ?? findPrintedCause(selectOutput(later))) return undefined;
  if (end >= 0) return later.some(({ text }) => AWS_MESSAGE.test(text)) ? undefined : texts[end];
  return texts.some((text) => text.includes('in progress]'))
    ? undefined
    : texts.find((text) => STACK_SUCCESS.test(text));
}

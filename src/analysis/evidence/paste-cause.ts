/** Finds what a pasted text states outside the events, stop reasons and status reasons of AWS. */
import { findErrorLines, maskOutput } from '../../base/common/index.ts';
import {
  type CauseMessage,
  countSurvivedLines,
  DEPLOYMENT_ERRORS,
  findLastSentence,
  findMessage,
  findOutputCause,
  isHarmlessLine,
  isWholeCause,
  PLACEMENT_REFUSALS,
  PULL_ERRORS,
  parseEventKind,
  STARTS,
  STATUS_REASONS,
  SYMPTOM,
} from '../../base/messages/index.ts';
import { parseFailure } from './failure-details.ts';
import type { RestoredLine } from './paste-wraps.ts';

export interface StatedCause extends Required<Pick<CauseMessage, 'code' | 'title' | 'hint'>> {
  /** The words of the text, with secrets masked. */
  readonly quote: string;
  /** Whether a container is taken to have printed it. */
  readonly isOutput: boolean;
  /** Set if it is also read as an event or a task, so that later ones can show a recovery. */
  readonly isRecorded?: boolean;
}

const AWS_MESSAGE = new RegExp(`(?<![\\w.])(?:${Object.values(STARTS).join('|')})`);
/** A message of AWS that goes on with a reason in unknown words. */
const AWS_REASON =
  /(?:Reason:|operation:|Exception:|ValidationError:|\((?:reason|error)) (?!Stack:arn|The following|Resource \w+ (?:cancel|Initiated)|User Init)\S+ \S/;
const SERVICE_EVENT = new RegExp(STARTS.event);
const STOP_REASON = new RegExp(STARTS.stop);
const START_ERROR = /\b(?:ResourceInitialization|Cannot\w{1,12}(?:Container|Volume))Error: [^\t]+/;
const GENERAL_HINT = 'Correct what the message names, and deploy again.';
/** In the log of a CI job, earlier lines belong to other steps. */
const LINES_BEFORE_DEPLOYMENT = 40;
const MAX_QUOTE_LENGTH = 400;
const FRAME = /^(?:at |File "|from \S+:\d|raise |throw |\.\.\. \d)/;
/** A step of an image build and a CDK app can print the same errors as a container. */
const BUILD_FAILURE =
  /failed to solve|did not complete successfully: exit|returned a non-zero code|#\d{1,3} \d{1,4}\.\d{1,3} exec |Failed to build asset|docker build .* exited/;
const APP_FAILURE = /Subprocess exited with error|node_modules.aws-cdk-lib|jsii\.errors/;
const REASON =
  /\b[Rr]eason"? ?[:=] ?\S|\((?:reason|error) |^[✘❌]|(?:rolled back|failed|stopped) (?:because|due to) |An error occurred/;
const COMPLAINT =
  /\b(?:cannot|can't|could not|unable to|failed to|invalid|denied|not found|not supported|must (?:be|have)|does not exist|segmentation fault)\b/i;
/** A rejection of an API is often quoted alone, without the name of its exception. */
const BARE_MESSAGE_LINES = 3;
const API_TERM =
  /property|parameter|task|container|service|volume|fargate|network|launch|capacity|placement|deployment|target|load ?balancer|log (?:driver|conf)|port\b/i;
const OBJECTION =
  /\b(?:but|not|must|should|requires?|required|only|missing|duplicate|unsupported|incompatible|inconsistent|exceeds?|at (?:least|most))\b/i;
/** Says only that something failed, or is the prose around a log. */
const OUTCOME =
  /exit(?:ed with)? (?:code|status|error)|Latest \d* ?(?:failure|stopped)|(?:[Dd]eployment|Command|update) failed\W*$|^\S*(?: \S+)?$|[?:]$|\] Error \d+$|^npm |ELIFECYCLE|\b(?:I|[Ww]e|[Mm]y) [a-z]/;

/** Prefers a known message, and otherwise quotes the error or the reason. */
export function findStatedCause(all: readonly RestoredLine[]): StatedCause | undefined {
  const marked = all.filter(({ sources }) => sources.has('deployment'));
  const known = findKnownCause(DEPLOYMENT_ERRORS, marked, 'DEPLOYMENT-FAILED');
  if (known !== undefined) return known;
  const has = (pattern: RegExp) => all.some(({ prefix, text }) => pattern.test(prefix + text));
  const first = all.findIndex(({ text }) => AWS_MESSAGE.test(text));
  const lines = all
    .slice(Math.max(0, first - LINES_BEFORE_DEPLOYMENT))
    .filter(({ text }) => !FRAME.test(text));
  const tool = has(BUILD_FAILURE)
    ? 'IMAGE-BUILD-FAILED'
    : first < 0 && has(APP_FAILURE)
      ? 'APP-NOT-SYNTHESIZED'
      : undefined;
  const survived = countSurvivedLines(lines.map(({ prefix, text }) => prefix + text));
  const own = lines
    .slice(survived)
    .filter(
      ({ prefix, text }) =>
        !AWS_MESSAGE.test(text.replace('AccessDeniedException', '')) &&
        (tool || !/#\d+ /.test(prefix)),
    );
  const output = findOutputCause(
    own.filter(({ sources }) => sources.has('output')).map(restoreLevel),
  );
  if (output !== undefined && tool !== 'APP-NOT-SYNTHESIZED') {
    const { code = 'CONTAINER-EXITED', title, hint, line, pattern } = output;
    if (tool !== undefined) return quoteReason(line, tool);
    return { code, title, hint, quote: toQuote(line, pattern), isOutput: true };
  }
  const refusal = findKnownCause(PLACEMENT_REFUSALS, lines, 'NO-ROOM') ?? quoteStartError(lines);
  if (refusal !== undefined) return refusal;
  const isCrash = has(
    /Essential container|^Traceback|^panic: |Exception in thread|Unhandled exception/,
  );
  const isTelling = (text: string) => !OUTCOME.test(text) && !SYMPTOM.test(text);
  const texts = own.map(restoreLevel).filter((text) => isTelling(text) && !isHarmlessLine(text));
  const [index = -1] = findErrorLines(texts).slice(-1);
  const reasons = lines
    .map(({ text }) => text)
    .filter(
      (text) =>
        AWS_REASON.test(text) &&
        isTelling(text) &&
        !parseEventKind(text) &&
        !STOP_REASON.test(text),
    );
  const line =
    texts[index] ??
    texts.findLast((text) => REASON.test(text)) ??
    reasons.at(-1) ??
    // A program that printed more went on after its complaint.
    texts
      .slice(isCrash ? -1 : 0)
      .findLast((text) => (first < 0 || isCrash) && COMPLAINT.test(text)) ??
    texts.find(
      (text) =>
        first < 0 &&
        all.length <= BARE_MESSAGE_LINES &&
        API_TERM.test(text) &&
        OBJECTION.test(text),
    );
  return line === undefined
    ? undefined
    : quoteReason(line, tool ?? (isCrash ? 'CONTAINER-EXITED' : 'DEPLOYMENT-FAILED'));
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
    const line = lines.find(({ text }) => pattern.test(text));
    if (line === undefined) continue;
    const isRecorded =
      SERVICE_EVENT.test(line.prefix + line.text) && parseEventKind(line.text) !== undefined;
    return { code, title, hint, quote: toQuote(line.text, pattern), isOutput: false, isRecorded };
  }
  return undefined;
}

/** A start error names its steps first and its reason last, unless it is cut short. */
function quoteStartError(lines: readonly RestoredLine[]): StatedCause | undefined {
  // The list of tasks in the console shows only the first words, in parentheses.
  const [error = ''] = lines
    .filter(({ text }) => !text.includes('STOPPED ('))
    .flatMap(({ text }) => START_ERROR.exec(text)?.[0] ?? []);
  const quote = maskOutput(error).replace(/: unknown\W*$/, '');
  const clauses = quote.split(': ').slice(1);
  if (!isWholeCause(clauses.at(-1) ?? '')) return undefined;
  const code = error.startsWith('CannotPull') ? 'IMAGE-NOT-PULLED' : 'SERVICE-NOT-STABLE';
  const title = `A task cannot start: ${clauses.slice(-2).join(': ')}`;
  return { code, title, hint: GENERAL_HINT, quote, isOutput: false, isRecorded: true };
}

function quoteReason(line: string, code: StatedCause['code']): StatedCause {
  const quote = toQuote(line, /error|reason/i);
  const table = /\bpull\b|manifest for/.test(line)
    ? PULL_ERRORS.filter(({ when }) => when?.test(line) ?? true)
    : STATUS_REASONS;
  const known =
    code === 'DEPLOYMENT-FAILED' ? (parseFailure(line) ?? findMessage(table, line)) : undefined;
  const hint = known?.hint ?? GENERAL_HINT;
  return { code, title: quote, hint, quote, isOutput: code === 'CONTAINER-EXITED' };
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
  if (findStatedCause(later) !== undefined) return undefined;
  if (end >= 0) return later.some(({ text }) => AWS_MESSAGE.test(text)) ? undefined : texts[end];
  return texts.some((text) => text.includes('in progress]'))
    ? undefined
    : texts.find((text) => STACK_SUCCESS.test(text));
}

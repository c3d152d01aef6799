/** Recognizes a known message of which a text quotes only a part. */
import { SERVICE_EVENT_FAILURES } from '../../base/events/index.ts';
import {
  DEPLOYMENT_ERRORS,
  GAPS,
  listWordings,
  PLACEMENT_REFUSALS,
  STATUS_REASONS,
} from '../../base/messages/index.ts';
import { listFailures } from './failure-details.ts';

interface KnownMessage {
  /** Equal for the wordings of one cause. */
  readonly cause: unknown;
  /** The fixed words, between which the values stand. */
  readonly literals: readonly string[];
  /** What the completed message must match. */
  readonly pattern?: RegExp;
}

/** Fewer fixed words also occur in sentences that report no failure. */
const MIN_WORDS = 5;
const MIN_LENGTH = 30;
const MAX_TEXT_LENGTH = 2_000;
const UNKNOWN_VALUE = '<name>';
const FRAME = /^(?:(?:[Ee]rror|[Rr]eason): |\.{3}|[\s"'`…])+|[\s"'`….,]{1,20}$/g;
const QUOTED = /"[^"\n]+"|`[^`\n]+`/g;

/**
 * Returns the whole message, if the text, one of its lines or one of its quotations is a part of the
 * message of exactly one cause. A value that the part lacks becomes a placeholder.
 */
export function completeMessage(lines: readonly string[]): string | undefined {
  const text = lines.join(' ');
  if (text.length > MAX_TEXT_LENGTH) return undefined;
  const parts = [text, ...lines, ...(text.match(QUOTED) ?? [])]
    .map((part) => part.replace(/\s+/g, ' ').replace(FRAME, ''))
    .filter(isTelling);
  if (parts.length === 0) return undefined;
  // A pattern often repeats the telling words of a message that the simulation also produces.
  for (const messages of [listProducedMessages(), listRecognizedMessages()])
    for (const part of new Set(parts)) {
      const fits = messages.flatMap(({ cause, literals, pattern }) => {
        const whole = fitPart(part, literals);
        return whole !== undefined && pattern?.test(whole) !== false ? { cause, whole } : [];
      });
      if (fits.length === 0) continue;
      const isWhole = fits.some(({ whole }) => whole.replace(FRAME, '') === part);
      const isDistinct = fits.every(({ cause }) => cause === fits[0]?.cause);
      return isDistinct && !isWhole ? fits[0]?.whole : undefined;
    }
  return undefined;
}

function listProducedMessages(): readonly KnownMessage[] {
  const events = SERVICE_EVENT_FAILURES.map(({ kind, template }) => ({
    kind,
    template: template.replace(/^(?!\(service )/, '(service {service}) '),
  }));
  return [...listFailures(), ...events].flatMap(({ kind, template }) =>
    listLiterals(template).map((literals) => ({ cause: kind, literals })),
  );
}

function listRecognizedMessages(): readonly KnownMessage[] {
  return [...DEPLOYMENT_ERRORS, ...PLACEMENT_REFUSALS, ...STATUS_REASONS].flatMap(({ pattern }) =>
    listLiterals(pattern).map((literals) => ({ cause: pattern, literals, pattern })),
  );
}

function listLiterals(message: RegExp | string): readonly (readonly string[])[] {
  return listWordings(message).map((wording) =>
    wording.split(GAPS).filter((_, index) => index % 2 === 0),
  );
}

function isTelling(fixed: string): boolean {
  return fixed.length >= MIN_LENGTH && (fixed.match(/[A-Za-z]\S*/g)?.length ?? 0) >= MIN_WORDS;
}

/** Returns the message with the values of the part. Each value of a part is one word. */
function fitPart(part: string, literals: readonly string[]): string | undefined {
  const firstWord = part.slice(0, part.indexOf(' '));
  for (const [index, literal] of literals.entries()) {
    const starts = listWordStarts(literal, firstWord).map((offset) => [offset, 0]);
    // The part can also start in the value before the fixed words.
    const after = index === 0 ? -1 : part.indexOf(literal.slice(0, part.length - firstWord.length));
    if (after > 0 && after <= firstWord.length) starts.push([0, after]);
    for (const [offset = 0, at = 0] of starts) {
      const values = readValues(part.slice(at), [
        literal.slice(offset),
        ...literals.slice(index + 1),
      ]);
      if (values === undefined) continue;
      return literals
        .map((text, position) => {
          const value = position === index ? part.slice(0, at) : values[position - index - 1];
          return position === 0 ? text : (value || UNKNOWN_VALUE) + text;
        })
        .join('');
    }
  }
  return undefined;
}

/** Lists the offsets of the words that start like the given one, or with which it starts. */
function listWordStarts(literal: string, word: string): readonly number[] {
  return [...literal.matchAll(/(?<![A-Za-z\d])\S/g)]
    .map(({ index }) => index)
    .filter((index) => word.startsWith(literal.slice(index, index + word.length)));
}

/** Returns undefined unless the part follows the literals up to its end, and enough of it is fixed. */
function readValues(part: string, literals: readonly string[]): readonly string[] | undefined {
  const values: string[] = [];
  let [rest, fixed] = [part, ''];
  for (const [index, literal] of literals.entries()) {
    if (index > 0) {
      const [word = ''] = rest.split(' ', 1);
      const end = [...word].findIndex((_, at) => at > 0 && overlaps(rest.slice(at), literal));
      values.push(end < 0 ? word : word.slice(0, end));
      rest = rest.slice(end < 0 ? word.length : end);
    }
    if (literal !== '' && !overlaps(rest, literal)) return undefined;
    fixed += rest.slice(0, literal.length);
    rest = rest.slice(literal.length);
    if (rest === '') return isTelling(fixed) ? values : undefined;
  }
  return undefined;
}

function overlaps(text: string, literal: string): boolean {
  return literal !== '' && (text.startsWith(literal) || literal.startsWith(text));
}

/**
 * Generates a string for a pattern of literals, classes, groups, alternatives and quantifiers.
 * Lookarounds and backreferences are not supported, so the caller must verify the match.
 *
 * @param repeats - the preferred repetition count, clamped to each quantifier's range
 */
export function generatePatternSample(source: string, repeats: number): string {
  const reader: Reader = { source: source.replace(/^\(\?i\)/, ''), at: 0, repeats };
  return sampleAlternatives(reader);
}

interface Reader {
  readonly source: string;
  readonly repeats: number;
  at: number;
}

function peek(reader: Reader): string {
  return reader.source.charAt(reader.at);
}

function take(reader: Reader): string {
  const character = peek(reader);
  reader.at += 1;
  return character;
}

/** Returns the first non-empty alternative. */
function sampleAlternatives(reader: Reader): string {
  const found = [sampleSequence(reader)];
  while (peek(reader) === '|') {
    reader.at += 1;
    found.push(sampleSequence(reader));
  }
  return found.find((text) => text !== '') ?? '';
}

function sampleSequence(reader: Reader): string {
  let text = '';
  while (reader.at < reader.source.length && peek(reader) !== '|' && peek(reader) !== ')') {
    const start = reader.at;
    const piece = sampleAtom(reader);
    const end = reader.at;
    const count = readQuantifier(reader);
    if (count === 0) continue;
    text += piece;
    for (let index = 1; index < count && text.length < MAX_LENGTH; index += 1) {
      text += repeatAtom(reader, start, end);
    }
  }
  return text;
}

function repeatAtom(reader: Reader, start: number, end: number): string {
  return sampleAtom({ source: reader.source.slice(0, end), repeats: reader.repeats, at: start });
}

function sampleAtom(reader: Reader): string {
  const character = take(reader);
  switch (character) {
    case '(':
      return sampleGroup(reader);
    case '[':
      return pickCharacter(readCharacterClass(reader));
    case '.':
      return 'a';
    case '^':
    case '$':
      return '';
    case '\\':
      return pickCharacter(expandEscape(take(reader)));
    default:
      return character;
  }
}

function sampleGroup(reader: Reader): string {
  const isLookAround = /^\?[=!]/.test(reader.source.slice(reader.at));
  if (peek(reader) === '?') reader.at += 2;
  const text = sampleAlternatives(reader);
  reader.at += 1;
  return isLookAround ? '' : text;
}

/** Returns the printable characters that a class matches. */
function readCharacterClass(reader: Reader): string {
  const negated = peek(reader) === '^';
  if (negated) reader.at += 1;
  let members = '';
  let isFirst = true;
  while (reader.at < reader.source.length && (isFirst || peek(reader) !== ']')) {
    isFirst = false;
    const from = take(reader);
    if (from === '\\') {
      members += expandEscape(take(reader));
    } else if (peek(reader) === '-' && reader.source.charAt(reader.at + 1) !== ']') {
      reader.at += 1;
      members += expandRange(from, take(reader));
    } else {
      members += from;
    }
  }
  reader.at += 1;
  return negated ? [...PRINTABLE].filter((item) => !members.includes(item)).join('') : members;
}

function expandRange(from: string, to: string): string {
  return [...PRINTABLE].filter((item) => item >= from && item <= to).join('');
}

const LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const WORD = `${LETTERS}${LETTERS.toUpperCase()}0123456789_`;
const PRINTABLE = `${WORD}-./:@+=,#!%^&*()[]{}<>?;'"|~\`$\\ `;

function expandEscape(character: string): string {
  if (character === 'd') return '1234567890';
  if (character === 'w') return WORD;
  if (character === 's') return ' ';
  if (character === 'D' || character === 'S') return LETTERS;
  if (character === 'W') return '-';
  return 'bBAzZ'.includes(character) ? '' : character;
}

/** Prefers a letter, because many names cannot start with a digit or symbol. */
function pickCharacter(characters: string): string {
  return /[a-zA-Z]/.exec(characters)?.[0] ?? characters.charAt(0);
}

function readQuantifier(reader: Reader): number {
  const rest = reader.source.slice(reader.at);
  const counted = /^\{(\d+)(,(\d*))?\}/.exec(rest);
  const operator = /^[*+?]/.exec(rest)?.[0];
  const length = counted?.[0].length ?? operator?.length ?? 0;
  reader.at += length;
  if (length > 0 && (peek(reader) === '?' || peek(reader) === '+')) reader.at += 1;
  if (counted !== null) {
    const min = Number(counted[1]);
    const max = counted[2] === undefined ? min : Number(counted[3] || Number.MAX_SAFE_INTEGER);
    return Math.min(Math.max(min, reader.repeats), max, MAX_REPEATS);
  }
  if (operator === undefined) return 1;
  if (operator === '?') return Math.min(1, reader.repeats);
  return Math.min(Math.max(operator === '+' ? 1 : 0, reader.repeats), MAX_REPEATS);
}

const MAX_REPEATS = 256;
/** Bounds nested repetition. Useful samples are much shorter. */
const MAX_LENGTH = 512;

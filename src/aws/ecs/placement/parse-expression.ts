import { suggestName } from '../../../base/common/index.ts';
import {
  OPERATOR_TOKENS,
  OPERATORS,
  type QueryExpression,
  type QueryField,
  type QueryOperator,
  type QuerySubject,
} from './expression.ts';

/** An expression, or a syntax error and its 1-based position. */
export type ParsedExpression =
  { readonly expression: QueryExpression } | { readonly error: string; readonly at: number };

/**
 * Parses the cluster query language (ECS rule 7.6). Precedence is parentheses, `not`, `and`, `or`.
 * Arguments with spaces, parentheses or brackets must be quoted. AWS's error messages have not been
 * observed.
 *
 * Source: developer guide, "Create expressions to define container instances".
 */
export function parseExpression(text: string): ParsedExpression {
  const reader = { text, at: 0 };
  try {
    const expression = readOr(reader);
    if (reader.at < text.length)
      fail(reader, `“and”, “or” or the end of the expression, not “${peekWord(reader)}”`);
    return { expression };
  } catch (error) {
    if (error instanceof ExpressionSyntaxError) return { error: error.message, at: error.at };
    throw error;
  }
}

interface Reader {
  readonly text: string;
  at: number;
}

class ExpressionSyntaxError extends Error {
  readonly at: number;

  constructor(message: string, at: number) {
    super(message);
    this.at = at;
  }
}

function fail(reader: Reader, expected: string): never {
  throw new ExpressionSyntaxError(`expected ${expected}`, reader.at + 1);
}

function readOr(reader: Reader): QueryExpression {
  return readChain(reader, 'or', /(?:\|\||or(?![\w:.-]))/iy, readAnd);
}

function readAnd(reader: Reader): QueryExpression {
  return readChain(reader, 'and', /(?:&&|and(?![\w:.-]))/iy, readNot);
}

function readChain(
  reader: Reader,
  type: 'and' | 'or',
  token: RegExp,
  readItem: (reader: Reader) => QueryExpression,
): QueryExpression {
  const first = readItem(reader);
  const of = [first];
  while (consume(reader, token) !== undefined) of.push(readItem(reader));
  return of.length === 1 ? first : { type, of };
}

function readNot(reader: Reader): QueryExpression {
  if (consume(reader, /(?:!|not(?![\w:.-]))/iy) !== undefined) {
    return { type: 'not', of: readNot(reader) };
  }
  if (consume(reader, /\(/y) === undefined) return readComparison(reader);
  const inner = readOr(reader);
  if (consume(reader, /\)/y) === undefined) fail(reader, `“)”, not ${describeNextToken(reader)}`);
  return inner;
}

function readComparison(reader: Reader): QueryExpression {
  const subject = readSubject(reader);
  const operator = readOperator(reader, subject);
  switch (operator) {
    case 'exists':
    case 'not_exists':
      return { type: 'comparison', subject, operator, values: [] };
    case 'in':
    case 'not_in':
      return { type: 'comparison', subject, operator, values: readList(reader) };
    case 'matches':
    case 'not_matches':
      return { type: 'comparison', subject, operator, values: [], pattern: readPattern(reader) };
    default:
      return { type: 'comparison', subject, operator, values: [readValue(reader, subject)] };
  }
}

function readSubject(reader: Reader): QuerySubject {
  skipSpace(reader);
  const start = reader.at;
  const word = consume(reader, /[\w:./\\-]+/y);
  if (word === undefined) fail(reader, `an attribute or a field, not ${describeNextToken(reader)}`);
  const [, name] = /^attribute:(.+)$/s.exec(word) ?? [];
  if (name !== undefined) return { type: 'attribute', name };
  const fields = Object.keys(OPERATORS).filter((type): type is QueryField => type !== 'attribute');
  const type = fields.find((field) => field === word);
  if (type !== undefined) return { type };
  reader.at = start;
  const suggestion = suggestName(word, fields) ?? `attribute:${word}`;
  return fail(reader, `an attribute or a field, not “${word}”; did you mean “${suggestion}”?`);
}

function readOperator(reader: Reader, subject: QuerySubject): QueryOperator {
  skipSpace(reader);
  const subjectName = formatSubject(subject);
  const token = OPERATOR_TOKENS.find(([text]) => isAtToken(reader, text));
  if (token === undefined)
    fail(reader, `an operator after ${subjectName}, not ${describeNextToken(reader)}`);
  const [text, operator] = token;
  const allowed = OPERATORS[subject.type];
  if (!allowed.includes(operator)) {
    fail(reader, `one of ${allowed.join(', ')} after ${subjectName}, not “${text}”`);
  }
  reader.at += text.length;
  return operator;
}

/** Requires a word boundary, so that `in` does not match `instance`. */
function isAtToken({ text, at }: Reader, token: string): boolean {
  if (text.slice(at, at + token.length).toLowerCase() !== token) return false;
  return !/\w$/.test(token) || !/^[\w:.-]/.test(text.slice(at + token.length));
}

function readList(reader: Reader): readonly string[] {
  if (consume(reader, /\[/y) === undefined) {
    fail(reader, `a list such as [a, b], not ${describeNextToken(reader)}`);
  }
  const values = [readLiteral(reader)];
  while (consume(reader, /,/y) !== undefined) values.push(readLiteral(reader));
  if (consume(reader, /\]/y) === undefined)
    fail(reader, `“,” or “]”, not ${describeNextToken(reader)}`);
  return values;
}

/** Reads a literal and checks it against the subject's type. */
function readValue(reader: Reader, { type }: QuerySubject): string {
  skipSpace(reader);
  const start = reader.at;
  const value = readLiteral(reader);
  const kind = type === 'attribute' ? undefined : VALUE_KINDS[type];
  if (kind === undefined || kind.pattern.test(value)) return value;
  reader.at = start;
  return fail(reader, `${kind.name}, not “${value}”`);
}

const VALUE_KINDS: {
  readonly [Name in QueryField]?: { readonly name: string; readonly pattern: RegExp };
} = {
  agentConnected: { name: 'true or false', pattern: /^(true|false)$/i },
  agentVersion: { name: 'a version such as 1.14.5', pattern: /^\d+(\.\d+)*$/ },
  runningTasksCount: { name: 'a whole number', pattern: /^\d+$/ },
  registeredAt: {
    name: 'a date such as 2018-06-18 or 2018-06-18T22:28:28Z',
    pattern: /^\d{4}-\d\d-\d\d(T\d\d:\d\d:\d\d(Z|[+-]\d\d:\d\d)?)?$/,
  },
};

function readLiteral(reader: Reader): string {
  const value = consumeQuoted(reader) ?? consume(reader, /[^\s()[\],'"&|]+/y);
  return value ?? fail(reader, `a value, not ${describeNextToken(reader)}`);
}

/**
 * A pattern must match the whole value, as in the guide's example `g2.*`. AWS uses Java syntax.
 * Constructs that JavaScript lacks are rejected, except for a leading `(?i)`.
 */
function readPattern(reader: Reader): RegExp {
  skipSpace(reader);
  const start = reader.at;
  const source = consumeQuoted(reader) ?? consume(reader, /[^\s()'"]+/y);
  if (source === undefined) fail(reader, `a regular expression, not ${describeNextToken(reader)}`);
  const ignoresCase = source.startsWith('(?i)');
  const body = ignoresCase ? source.slice(4) : source;
  try {
    new RegExp(body); // Validate it unwrapped: `a)(b` would be valid inside the group below.
    return new RegExp(`^(?:${body})$`, ignoresCase ? 'i' : '');
  } catch {
    reader.at = start;
    return fail(reader, `a regular expression, not “${source}”`);
  }
}

function consumeQuoted(reader: Reader): string | undefined {
  return consume(reader, /'[^']*'|"[^"]*"/y)?.slice(1, -1);
}

/** Consumes a match of a sticky pattern and the whitespace around it. */
function consume(reader: Reader, pattern: RegExp): string | undefined {
  skipSpace(reader);
  pattern.lastIndex = reader.at;
  const match = pattern.exec(reader.text)?.[0];
  if (match === undefined) return undefined;
  reader.at += match.length;
  skipSpace(reader);
  return match;
}

function skipSpace(reader: Reader): void {
  while (/\s/.test(reader.text[reader.at] ?? '')) reader.at += 1;
}

function formatSubject(subject: QuerySubject): string {
  return subject.type === 'attribute' ? `attribute:${subject.name}` : subject.type;
}

function describeNextToken(reader: Reader): string {
  return reader.at < reader.text.length ? `“${peekWord(reader)}”` : 'the end of the expression';
}

/** Returns the next word, truncated for use in a message. */
function peekWord({ text, at }: Reader): string {
  const word = /^\S+/.exec(text.slice(at))?.[0] ?? '';
  return word.length > 30 ? `${word.slice(0, 30)}…` : word;
}

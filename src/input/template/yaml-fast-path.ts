import {
  COLLECTION_STYLE,
  EVENT_ID,
  type Event,
  getScalarValue,
  type MappingEvent,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  type SequenceEvent,
  YAMLException,
} from 'js-yaml';
import { toLongForm } from './short-forms.ts';
import type { YamlMember, YamlNode, YamlPosition, YamlTree, YamlWarning } from './yaml-node.ts';
import { detectImplicitConversion, parsePlainScalar } from './yaml-scalars.ts';

/**
 * Parses typical templates about six times faster than `yaml-parser.ts`.
 *
 * @returns undefined for invalid YAML and for rare syntax on which the parsers might disagree. The
 * caller then falls back to `yaml-parser.ts`, which also produces the error messages.
 */
export function tryParseYamlFast(text: string): YamlTree | undefined {
  if (hasAmbiguousSyntax(text)) return undefined;
  try {
    const state: ParserState = { text, events: parseEvents(text, {}), next: 0, warnings: [] };
    const document = readEvent(state);
    if (document.type !== EVENT_ID.DOCUMENT || document.directives.length > 0) return undefined;
    const root = readNode(state, ABSENT);
    if (root.type !== 'map' || state.next !== state.events.length - 1) return undefined;
    return { root, targets: new Set(), warnings: state.warnings };
  } catch (error) {
    const isUnsupported = error instanceof UnsupportedSyntax || error instanceof YAMLException;
    if (isUnsupported || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** The parsers disagree on an indented first line, tabs and the document end marker. */
function hasAmbiguousSyntax(text: string): boolean {
  return /^\s/.test(text) || text.includes('\t') || text.includes('\n...');
}

/** Aborts the fast path. */
class UnsupportedSyntax extends Error {}

interface ParserState {
  readonly text: string;
  readonly events: readonly Event[];
  /** Index of the next event. */
  next: number;
  readonly warnings: YamlWarning[];
}

/** The offset that js-yaml reports for a missing tag, anchor or value. */
const ABSENT = -1;

function readEvent(state: ParserState): Event {
  const event = state.events[state.next];
  if (event === undefined) throw new UnsupportedSyntax();
  state.next += 1;
  return event;
}

/** @param emptyOffset - the position to use for an empty value, if known */
function readNode(state: ParserState, emptyOffset: number): YamlNode {
  const event = readEvent(state);
  if (event.type === EVENT_ID.SCALAR) return readScalar(event, state, emptyOffset);
  if (event.type === EVENT_ID.SEQUENCE) {
    const position = getPosition(event, getCollectionStart(event, '[', state), state);
    return { type: 'list', ...position, items: readChildren(state, readItem) };
  }
  if (event.type === EVENT_ID.MAPPING) {
    const position = getPosition(event, getCollectionStart(event, '{', state), state);
    return { type: 'map', ...position, members: readChildren(state, readMember) };
  }
  throw new UnsupportedSyntax(); // an alias
}

function readChildren<Child>(
  state: ParserState,
  readChild: (state: ParserState) => Child,
): readonly Child[] {
  const children: Child[] = [];
  while (state.events[state.next]?.type !== EVENT_ID.POP) children.push(readChild(state));
  state.next += 1;
  return children;
}

function readItem(state: ParserState): YamlNode {
  return readNode(state, ABSENT);
}

/** YAML limits the length of implicit keys. */
const MAX_KEY_LENGTH = 1_000;

function readMember(state: ParserState): YamlMember {
  const { text } = state;
  const event = readEvent(state);
  if (event.type !== EVENT_ID.SCALAR || event.tagStart !== ABSENT) throw new UnsupportedSyntax();
  const offset = getScalarStart(event, text);
  const colon = skipSpaces(text, event.valueEnd + (isQuoted(event) ? 1 : 0));
  const isShort = event.fast && colon - offset < MAX_KEY_LENGTH && event.anchorStart === ABSENT;
  if (!isShort || text.charCodeAt(colon) !== COLON) throw new UnsupportedSyntax();
  const key = getScalarValue(text, event);
  if (key === '<<') throw new UnsupportedSyntax();
  return { key, offset, value: readNode(state, skipSpaces(text, colon + 1)), merge: false };
}

const COLON = 0x3a;
const SPACE = 0x20;

function skipSpaces(text: string, offset: number): number {
  let at = offset;
  while (text.charCodeAt(at) === SPACE) at += 1;
  return at;
}

/** The implicit map in `[a: b]` has no opening bracket. */
function getCollectionStart(
  { start, style }: SequenceEvent | MappingEvent,
  bracket: '[' | '{',
  { text }: ParserState,
): number {
  if (style === COLLECTION_STYLE.FLOW && text[start] !== bracket) throw new UnsupportedSyntax();
  return start;
}

function readScalar(event: ScalarEvent, state: ParserState, emptyOffset: number): YamlNode {
  const { text, warnings } = state;
  const isTagged = event.tagStart !== ABSENT;
  const fallbackOffset = isTagged ? skipSpaces(text, event.tagEnd) : emptyOffset;
  const offset = event.valueStart === ABSENT ? fallbackOffset : getScalarStart(event, text);
  if (offset === ABSENT) throw new UnsupportedSyntax();
  const position = getPosition(event, offset, state);
  const source = getScalarValue(text, event);
  if (isTagged || event.style !== SCALAR_STYLE.PLAIN) {
    return { type: 'scalar', ...position, value: source };
  }
  const value = parsePlainScalar(source);
  const kind = detectImplicitConversion(source, value);
  if (kind !== undefined) warnings.push({ kind, offset });
  return { type: 'scalar', ...position, value };
}

function isQuoted({ style }: ScalarEvent): boolean {
  return style === SCALAR_STYLE.SINGLE_QUOTED || style === SCALAR_STYLE.DOUBLE_QUOTED;
}

/** The range from js-yaml excludes the opening quote or block indicator. */
function getScalarStart(event: ScalarEvent, text: string): number {
  const { valueStart, style } = event;
  if (style === SCALAR_STYLE.PLAIN) return valueStart;
  if (isQuoted(event)) return valueStart - 1;
  const indicator = text.lastIndexOf(
    style === SCALAR_STYLE.LITERAL_BLOCK ? '|' : '>',
    valueStart - 1,
  );
  const line = text.slice(text.lastIndexOf('\n', indicator) + 1, valueStart);
  if (line.includes('#')) throw new UnsupportedSyntax(); // the match may be in a comment
  return indicator;
}

function getPosition(
  { anchorStart, tagStart, tagEnd }: ScalarEvent | SequenceEvent | MappingEvent,
  offset: number,
  { text }: ParserState,
): YamlPosition {
  if (anchorStart !== ABSENT) throw new UnsupportedSyntax();
  if (tagStart === ABSENT) return { start: offset, fn: undefined, offset };
  const fn = toLongForm(text.slice(tagStart, tagEnd));
  if (fn === undefined || text.slice(tagEnd, offset).trim() !== '') throw new UnsupportedSyntax();
  return { start: tagStart, fn, offset };
}

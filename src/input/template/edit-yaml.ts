import {
  isCollection,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  stringify,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { isObject, type JsonValue, type Path } from '../../base/common/index.ts';
import { parseLenientDocument } from './yaml-indentation.ts';

/** A text range and its replacement. */
interface Splice {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** Sets one value, matching the surrounding style. */
export function setInYaml(text: string, path: Path, value: JsonValue): string | undefined {
  const { contents } = parseLenientDocument(text, { version: '1.1', logLevel: 'silent' });
  const step = detectIndent(text);
  const splice = contents && spliceAt({ text, step }, contents as Node, path, value);
  if (!splice) return undefined;
  const added = text.includes('\r\n') ? splice.text.replace(/\r?\n/g, '\r\n') : splice.text;
  return `${text.slice(0, splice.from)}${added}${text.slice(splice.to)}`;
}

interface Source {
  readonly text: string;
  /** Spaces per indentation level. */
  readonly step: number;
}

function spliceAt(source: Source, at: Node, path: Path, value: JsonValue): Splice | undefined {
  if (!at.tag?.startsWith('!') || at.tag.startsWith('!!')) return spliceIn(source, at, path, value);
  // The path includes the function name, but a tagged node contains only the arguments.
  const [step, ...rest] = path;
  return step === `Fn::${at.tag.slice(1)}` ? spliceIn(source, at, rest, value) : undefined;
}

function spliceIn(source: Source, at: Node, path: Path, value: JsonValue): Splice | undefined {
  const [step, ...rest] = path;
  if (step === undefined) return undefined;
  if (isSeq(at)) return spliceInList(source, at, path, value);
  if (!isMap(at)) return undefined;
  const member = at.items.find((pair) => isPair(pair) && getKey(pair) === String(step));
  if (member === undefined) return addMember(source, at, String(step), nestValue(rest, value));
  if (rest.length > 0 && isCollection(member.value)) {
    return spliceAt(source, member.value as Node, rest, value);
  }
  if (rest.length === 0) return replaceMember(source, at, member, value);
  const isWhole = getScalarFunction(member.value) === rest.join('/');
  return isWhole ? replaceMember(source, at, member, nestValue(rest, value)) : undefined;
}

/** Returns `Fn::Sub` for `!Sub text`. */
function getScalarFunction(value: unknown): string | undefined {
  return isScalar(value) && value.tag?.startsWith('!') && !value.tag.startsWith('!!')
    ? `Fn::${value.tag.slice(1)}`
    : undefined;
}

function spliceInList(
  source: Source,
  list: YAMLSeq,
  [step, ...rest]: Path,
  value: JsonValue,
): Splice | undefined {
  if (step === '-') return addItem(source, list, nestValue(rest, value));
  const item = list.items[Number(step)] as Node | undefined;
  if (item === undefined) return undefined;
  if (rest.length > 0) return spliceAt(source, item, rest, value);
  if (isCollection(item) || item.range == null) return undefined;
  const from = getTagStart(source.text, item.range[0]);
  return { from, to: item.range[1], text: formatInline(value) };
}

function getKey({ key }: Pair): string | undefined {
  return isScalar(key) ? String(key.source ?? key.value) : undefined;
}

/** Wraps a value in the missing parent containers. */
function nestValue(path: Path, value: JsonValue): JsonValue {
  return path.reduceRight<JsonValue>(
    (inner, step) => (step === '-' ? [inner] : { [step]: inner }),
    value,
  );
}

function addMember(
  { text, step }: Source,
  map: YAMLMap,
  key: string,
  value: JsonValue,
): Splice | undefined {
  const [first] = map.items;
  const last = map.items.at(-1);
  if (map.range == null) return undefined;
  const name = formatInline(key);
  if (last === undefined || first === undefined) {
    const [from, to] = map.range;
    return text.slice(from, to) === '{}'
      ? { from, to, text: `{ ${name}: ${formatInline(value)} }` }
      : undefined;
  }
  if (map.flow === true) {
    const at = getEnd(last);
    return { from: at, to: at, text: `, ${name}: ${formatInline(value)}` };
  }
  const column = getColumn(text, getStart(first));
  return insertLineAfter(
    text,
    getEnd(last),
    `${' '.repeat(column)}${name}:${formatMemberValue(value, column, step)}`,
  );
}

function addItem({ text, step }: Source, list: YAMLSeq, value: JsonValue): Splice | undefined {
  const last = list.items.at(-1) as Node | undefined;
  if (last === undefined && list.range != null) {
    const inside = list.range[0] + 1;
    return { from: inside, to: inside, text: formatInline(value) };
  }
  if (last?.range == null) return undefined;
  const at = getEnd(last);
  if (list.flow === true) return { from: at, to: at, text: `, ${formatInline(value)}` };
  const column = getColumn(text, text.lastIndexOf('-', last.range[0] - 1));
  const item = formatMemberValue(value, column + 2 - step, step).trimStart();
  return insertLineAfter(text, at, `${' '.repeat(column)}- ${item}`);
}

function replaceMember(
  { text, step }: Source,
  map: YAMLMap,
  member: Pair,
  value: JsonValue,
): Splice | undefined {
  const colon = text.indexOf(':', getEnd(member.key as Node));
  const to = Math.max(colon + 1, getEnd(member));
  const old = member.value as Node | null;
  if (typeof value === 'string' && isScalar(old) && old.type === 'QUOTE_DOUBLE' && old.range) {
    return { from: old.range[0], to: old.range[1], text: JSON.stringify(value) };
  }
  if (map.flow === true) return { from: colon + 1, to, text: ` ${formatInline(value)}` };
  const column = getColumn(text, getStart(member));
  const isBlock = text[to - 1] === '\n'; // a block scalar includes its final line break
  return {
    from: colon + 1,
    to,
    text: `${formatMemberValue(value, column, step)}${isBlock ? '\n' : ''}`,
  };
}

/** Inserts after the line that contains `offset`, leaving any trailing comment in place. */
function insertLineAfter(text: string, offset: number, line: string): Splice {
  if (text[offset - 1] === '\n') return { from: offset, to: offset, text: `${line}\n` };
  const end = text.indexOf('\n', offset);
  const at = end < 0 ? text.length : end;
  const before = text[at - 1] === '\r' ? at - 1 : at;
  return { from: before, to: before, text: `\n${line}` };
}

function getStart({ key }: Pair): number {
  return (key as Node).range?.[0] ?? 0;
}

/** Returns the end offset of a node, excluding trailing lines. */
function getEnd(node: unknown): number {
  if (isPair(node)) {
    const value = node.value as Node | null;
    return value?.range == null || value.range[1] === value.range[0]
      ? getEnd(node.key)
      : getEnd(value);
  }
  if (isCollection(node) && node.flow !== true && node.items.length > 0)
    return getEnd(node.items.at(-1));
  return (node as Node).range?.[1] ?? 0;
}

/** A short-form tag precedes the range of its node. */
function getTagStart(text: string, offset: number): number {
  const tag = /![^\s!]+\s+$/.exec(text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset));
  return tag === null ? offset : offset - tag[0].length;
}

function getColumn(text: string, offset: number): number {
  return offset - (text.lastIndexOf('\n', offset - 1) + 1);
}

function detectIndent(text: string): number {
  return /^\S.*:[ \t]*(?:#.*)?\r?\n( +)\S/m.exec(text)?.[1]?.length ?? 2;
}

/** Formats the text after a key's colon, either inline or as an indented block. */
function formatMemberValue(value: JsonValue, column: number, step: number): string {
  const block = formatBlockScalar(value, ' '.repeat(column + step));
  if (block !== undefined) return ` ${block}`;
  const isPlain = !isObject(value) && !Array.isArray(value);
  if (isPlain || formatShortForm(value) !== undefined || Object.keys(value).length === 0) {
    return ` ${formatInline(value)}`;
  }
  const inner = column + step;
  const indent = ' '.repeat(inner);
  const lines = Array.isArray(value)
    ? value.map(
        (item) => `${indent}- ${formatMemberValue(item, inner + 2 - step, step).trimStart()}`,
      )
    : Object.entries(value).map(
        ([key, item]) => `${indent}${formatInline(key)}:${formatMemberValue(item, inner, step)}`,
      );
  return `\n${lines.join('\n')}`;
}

/** Formats a multiline string, or a function of one, as a literal block. */
function formatBlockScalar(value: JsonValue, indent: string): string | undefined {
  const members = isObject(value) ? Object.entries(value) : [['Fn::', value] as const];
  const [[name, text] = ['', null], ...others] = members;
  const isBlock = typeof text === 'string' && /^\S.*\n[\s\S]*\S\n?$/.test(text);
  if (!isBlock || others.length > 0 || !name.startsWith('Fn::')) return undefined;
  const tag = name === 'Fn::' ? '' : `!${name.slice(4)} `;
  const lines = text.replace(/\n$/, '').split('\n');
  const indented = lines.map((line) => (line === '' ? '' : `${indent}${line}`));
  return [`${tag}|${text.endsWith('\n') ? '' : '-'}`, ...indented].join('\n');
}

function formatInline(value: JsonValue): string {
  if (typeof value === 'string' && value.includes('\n')) return JSON.stringify(value);
  const short = formatShortForm(value);
  if (short !== undefined) return short;
  if (Array.isArray(value)) return `[${value.map(formatInline).join(', ')}]`;
  if (isObject(value)) {
    const members = Object.entries(value).map(
      ([key, item]) => `${formatInline(key)}: ${formatInline(item)}`,
    );
    return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`;
  }
  const needsQuotes = typeof value === 'string' && /[[\]{},]/.test(value); // flow indicators
  const style = needsQuotes ? ({ defaultStringType: 'QUOTE_SINGLE' } as const) : {};
  return stringify(value, { ...style, version: '1.1', lineWidth: 0, singleQuote: true }).trimEnd();
}

/** Formats a function with a string argument as a tag, such as `!Ref Name`. */
function formatShortForm(value: JsonValue): string | undefined {
  if (!isObject(value)) return undefined;
  const [[name, argument] = [], ...others] = Object.entries(value);
  if (others.length > 0 || name === undefined) return undefined;
  if (name === 'Fn::GetAtt' && Array.isArray(argument)) return `!GetAtt ${argument.join('.')}`;
  if (typeof argument !== 'string') return undefined;
  if (name === 'Ref') return `!Ref ${formatInline(argument)}`;
  return name.startsWith('Fn::') ? `!${name.slice(4)} ${formatInline(argument)}` : undefined;
}

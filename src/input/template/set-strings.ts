import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type YAMLMap,
} from 'yaml';
import {
  getAtPath,
  type JsonObject,
  jsonEquals,
  type Path,
  UserError,
} from '../../base/common/index.ts';
import { parseTemplate, type Template } from './template.ts';
import { parseLenientDocument } from './yaml-indentation.ts';

/** String members to set in the map at a path. */
export interface StringMembers {
  readonly path: Path;
  readonly members: { readonly [key: string]: string };
}

type Splice = readonly [from: number, to: number, text: string];
type Entries = readonly (readonly [key: string, value: string])[];

interface Source {
  /** The text, in which a line feed replaces each lone carriage return. */
  readonly text: string;
  readonly newline: string;
  readonly isJson: boolean;
}

/**
 * Sets members in many maps at once and leaves all other text unchanged. Unlike `editTemplate`, it
 * does not parse the template again for each edit.
 *
 * @returns undefined unless the new text parses to the template with exactly these changes
 */
export function setStrings(
  template: Template,
  edits: readonly StringMembers[],
): string | undefined {
  const expected: JsonObject = JSON.parse(JSON.stringify(template.body));
  for (const { path, members } of edits) Object.assign(getAtPath(expected, path) ?? {}, members);
  let current = template;
  // An alias usually follows its anchor's edit. Only the others are extended, in a second pass.
  for (const extendsAliases of [false, true]) {
    if (jsonEquals(current.body, expected)) break;
    try {
      current = parseTemplate(applyEdits(current, edits, extendsAliases), template.file);
    } catch (error) {
      if (error instanceof UserError) return undefined;
      throw error;
    }
  }
  return jsonEquals(current.body, expected) ? current.text : undefined;
}

function applyEdits(
  { text: original, format, body }: Template,
  edits: readonly StringMembers[],
  extendsAliases: boolean,
): string {
  const text = original.replace(/\r(?!\n)/g, '\n');
  const newline = /\r\n?|\n/.exec(original)?.[0] ?? '\n';
  const source = { text, newline, isJson: format === 'json' };
  // JSON is also YAML, so one parser locates both.
  const { contents } = parseLenientDocument(text, { logLevel: 'silent', uniqueKeys: false });
  const splices = edits.flatMap(({ path, members }): Splice[] => {
    const entries = Object.entries(members).filter(
      ([key, value]) => getAtPath(body, [...path, key]) !== value,
    );
    const node = path.reduce<unknown>(findChild, contents);
    if (entries.length === 0) return [];
    if (isMap(node)) return editMap(source, node, entries);
    if (!isAlias(node) || !extendsAliases) return [];
    const added = entries.map((entry) => formatMember(source, entry)).join(', ');
    return [[getStart(node), getEnd(node), `{ <<: *${node.source}, ${added} }`]];
  });
  let position = 0;
  const parts = splices
    .sort(([a], [b]) => a - b)
    .map(([from, to, added]) => {
      const kept = original.slice(position, from);
      position = to;
      return kept + added;
    });
  return parts.join('') + original.slice(position);
}

function findChild(node: unknown, step: string | number): unknown {
  if (isSeq(node)) return node.items[Number(step)];
  return isMap(node) ? findPair(node, String(step))?.value : undefined;
}

/** The last of duplicate keys takes effect. */
function findPair({ items }: YAMLMap, name: string): Pair | undefined {
  return items.findLast(({ key }) => isScalar(key) && (key.source ?? key.value) === name);
}

function editMap(source: Source, map: YAMLMap, entries: Entries): Splice[] {
  const added = entries.filter(([key]) => findPair(map, key) === undefined);
  const replaced = entries.flatMap(([key, value]) => {
    const pair = findPair(map, key);
    return pair === undefined ? [] : [replaceValue(source, pair, value)];
  });
  return added.length === 0 ? replaced : [addMembers(source, map, added), ...replaced];
}

/** Adds the members after `Type` if possible, where people expect a resource's attributes. */
function addMembers(source: Source, map: YAMLMap, entries: Entries): Splice {
  const { text, newline } = source;
  const type = findPair(map, 'Type');
  const next = (map.flow && type && map.items[map.items.indexOf(type) + 1]) || map.items[0];
  const keyStart = next === undefined ? getStart(map) + 1 : getStart(next.key);
  const lineStart = text.lastIndexOf('\n', keyStart - 1) + 1;
  const prefix = text.slice(lineStart, keyStart);
  const indent = /^[ \t]*/.exec(prefix)?.[0] ?? '';
  const members = entries.map((entry) => formatMember(source, entry));
  if (map.flow) {
    const separator = prefix === indent ? `,${newline}${indent}` : ', ';
    return [keyStart, keyStart, members.map((member) => member + separator).join('')];
  }
  const typeEnd = type === undefined ? undefined : getEnd(type);
  if (typeEnd === undefined || text[typeEnd - 1] === '\n') {
    return [lineStart, lineStart, members.map((member) => indent + member + newline).join('')];
  }
  const lineEnd = typeEnd + text.slice(typeEnd).search(/\r?\n|$/);
  return [lineEnd, lineEnd, members.map((member) => newline + indent + member).join('')];
}

function replaceValue(source: Source, pair: Pair, value: string): Splice {
  const { text, newline } = source;
  const old = pair.value;
  const end = getEnd(pair);
  const formatted = formatScalar(source, value);
  if (isScalar(old) && old.tag === undefined && old.source && !old.type?.startsWith('BLOCK')) {
    const quote = /^["']/.exec(text.charAt(getStart(old)))?.[0] ?? '';
    return [getStart(old), end, formatted === value ? quote + value + quote : formatted];
  }
  const from = text.indexOf(':', getEnd(pair.key)) + 1;
  const anchor = isNode(old) && old.anchor ? ` &${old.anchor}` : '';
  // A block scalar includes its final line break.
  const suffix = text[end - 1] === '\n' ? newline : '';
  return [from, Math.max(from, end), `${anchor} ${formatted}${suffix}`];
}

function formatMember(source: Source, [key, value]: Entries[number]): string {
  return `${formatScalar(source, key)}: ${formatScalar(source, value)}`;
}

function formatScalar({ isJson }: Source, value: string): string {
  return isJson || !/^[A-Za-z]+$/.test(value) ? JSON.stringify(value) : value;
}

function getStart(node: unknown): number {
  return (node as Node).range?.[0] ?? 0;
}

/** Returns the end of a node or pair, without trailing comments and lines. */
function getEnd(item: unknown): number {
  if (isCollection(item) && !item.flow) return getEnd(item.items.at(-1));
  if (isNode(item)) return item.range?.[1] ?? 0;
  const { key, value } = item as Pair;
  return getEnd(isNode(value) && value.range?.[0] !== value.range?.[1] ? value : key);
}

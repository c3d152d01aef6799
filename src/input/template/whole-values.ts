// Keeps the edits between two versions of a file from dividing a value.

import { isObject, type JsonValue, jsonEquals } from '../../base/common/index.ts';
import type { TextEdit } from './text-edits.ts';

/** An edit that leaves no value half changed. */
export interface WholeEdit extends TextEdit {
  /** The number of edits that it combines. */
  readonly parts: number;
}

type Span = readonly [start: number, end: number];

const DATA_FILE = /\.(ya?ml|json|template)$/i;
const TEMPLATE = /^\s*Resources:|"Resources"\s*:/m;
/** The branches of a condition and the body of a loop hold separate values. */
const FUNCTION = /^(!|Fn::)(?!If$|ForEach|Transform$)\w/;
/** Outside a template, such a string holds the values of several parameters. */
const OVERRIDES = /parameter[-_]overrides|--parameters\b/i;
const WORD = /#.*|(?:[^\s"'\\,]|\\.|"(?:[^"\\\n]|\\.)*"|'[^'\n]*')+/g;
const SHELL_WORD = /#.*|(?:[^\s"'\\]|\\.|"(?:[^"\\]|\\[\s\S])*"|'[^']*')+/g;

/** Combines the edits that change one value of either version. They must be in order. */
export async function joinEditsOfValues(
  edits: readonly TextEdit[],
  [before, after]: readonly [string, string],
  file: string,
): Promise<readonly WholeEdit[]> {
  const [old = [], next = []] =
    edits.length < 2 ? [] : [await listValues(before, file), await listValues(after, file)];
  const joined: WholeEdit[] = [];
  let shift = 0;
  let reach = [-1, -1] as readonly [number, number];
  for (const edit of edits) {
    const [from, to] = [locateChange(edit, 'before', 0), locateChange(edit, 'after', shift)];
    const last = from[0] < reach[0] || to[0] < reach[1] ? joined.pop() : undefined;
    joined.push(last ? combine(last, edit, before) : { ...edit, parts: 1 });
    reach = [Math.max(reach[0], findReach(old, from)), Math.max(reach[1], findReach(next, to))];
    shift += edit.after.length - edit.before.length;
  }
  return joined;
}

function combine(first: WholeEdit, second: TextEdit, text: string): WholeEdit {
  const between = text.slice(first.offset + first.before.length, second.offset);
  return {
    offset: first.offset,
    before: first.before + between + second.before,
    after: first.after + between + second.after,
    parts: first.parts + 1,
  };
}

/** Omits the separator and any other start that both sides of an edit share. */
function locateChange(edit: TextEdit, side: 'before' | 'after', shift: number): Span {
  const { offset, before, after } = edit;
  let shared = 0;
  while (shared < before.length && before[shared] === after[shared]) shared++;
  return [offset + shift + shared, offset + shift + edit[side].length];
}

/** Returns the position before which another change is in the same value as this one. */
function findReach(values: readonly Span[], [start, end]: Span): number {
  const touched = values.findLast((value) => value[0] < end && start <= value[1]);
  return touched ? touched[1] + 1 : -1;
}

async function listValues(text: string, file: string): Promise<readonly Span[]> {
  const isTemplate = TEMPLATE.test(text);
  if (!isTemplate && !DATA_FILE.test(file))
    return listWords(text, /\.(ba)?sh$/.test(file) || text.startsWith('#!') ? SHELL_WORD : WORD, 0);
  // The CLI's bundle has only the default export of a CommonJS package.
  const { isCollection, isMap, isScalar, isSeq, parseDocument, visit } = (await import('yaml'))
    .default;
  const spans: Span[] = [];
  visit(parseDocument(text, { uniqueKeys: false }), {
    Node(role, node) {
      const [start = 0, end = 0] = node.range ?? [];
      const source = text.slice(start, end);
      const keys = isMap(node) ? node.items.map(({ key }) => String(key)) : [];
      const isWhole =
        !isCollection(node) ||
        FUNCTION.test(node.tag ?? '') ||
        isIndivisible(keys) ||
        (isTemplate && isSeq(node) && node.tag === undefined && node.items.every(isScalar));
      if (!isWhole || role === 'key') return undefined;
      const line = () => text.slice(text.lastIndexOf('\n', start) + 1, end);
      if (!isTemplate && isScalar(node) && /\s/.test(source) && OVERRIDES.test(line()))
        spans.push(...listWords(source.replace(/^["']/, ' '), WORD, start));
      else spans.push([start, start + source.trimEnd().length]);
      return visit.SKIP;
    },
  });
  return spans;
}

function listWords(text: string, pattern: RegExp, offset: number): readonly Span[] {
  return [...text.matchAll(pattern)]
    .filter(([word]) => !word.startsWith('#'))
    .map(({ 0: word, index }) => [offset + index, offset + index + word.length]);
}

/** A function is one value, and so is a name with its value, such as a variable or a tag. */
function isIndivisible(keys: readonly string[]): boolean {
  const has = (pattern: RegExp): boolean => keys.some((key) => pattern.test(key));
  if (keys.length === 1) return has(FUNCTION);
  return keys.length === 2 && has(/^(Name|(Parameter)?Key)$/i) && has(/^(Parameter)?Value/i);
}

/** Whether each value in a document equals that of the change (`a`) or of its base (`b`). */
export function hasWholeValues(
  value: JsonValue | undefined,
  [a, b]: readonly (JsonValue | undefined)[],
  isTemplate: boolean,
): boolean {
  if (jsonEquals(value, a) || jsonEquals(value, b)) return true;
  if (isObject(value) && isObject(a) && isObject(b)) {
    // The undo of a rename keeps the value, as for a resource that gets its logical ID back.
    const renamed = Object.keys(a).filter((key) => !(key in b || key in value));
    const isRenamed = (key: string): boolean =>
      key in b && !(key in a) && renamed.some((other) => jsonEquals(a[other], value[key]));
    return (
      !isIndivisible(Object.keys(value)) &&
      Object.keys({ ...a, ...b, ...value }).every(
        (key) => isRenamed(key) || hasWholeValues(value[key], [a[key], b[key]], isTemplate),
      )
    );
  }
  if (Array.isArray(value) && Array.isArray(a) && Array.isArray(b)) {
    const count = (items: readonly JsonValue[], item: JsonValue): number =>
      items.filter((other) => jsonEquals(item, other)).length;
    // Half of a move loses an item or repeats it.
    return [...value, ...a].every((item) => {
      const [now, ...known] = [count(value, item), count(a, item), count(b, item)] as const;
      if (known.some(Boolean)) return now >= Math.min(...known) && now <= Math.max(...known);
      return a.some((x) => b.some((y) => hasWholeValues(item, [x, y], isTemplate)));
    });
  }
  // A command sets several parameters in one string.
  return !isTemplate && typeof value === 'string' && value.includes('=');
}

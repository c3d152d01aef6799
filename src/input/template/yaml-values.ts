import {
  assert,
  isObject,
  type JsonObject,
  type JsonValue,
  setMember,
} from '../../base/common/index.ts';
import { MAX_DOCUMENT_DEPTH, MAX_DOCUMENT_VALUES } from './position.ts';
import {
  type YamlAlias,
  type YamlMap,
  type YamlNode,
  YamlSyntaxError,
  type YamlTree,
} from './yaml-node.ts';

export interface YamlValues {
  readonly body: JsonValue;
  /** Duplicate keys, with the offset of the later occurrence, which takes precedence. */
  readonly duplicates: readonly { readonly key: string; readonly offset: number }[];
}

interface ConversionState {
  readonly duplicates: YamlValues['duplicates'][number][];
  readonly targets: ReadonlySet<YamlNode>;
  /** Converted alias targets, so that each is converted only once. */
  readonly read: Map<YamlNode, JsonValue>;
  readonly extents: Map<YamlNode, Extent>;
  /** Number of values so far, counting expanded aliases. */
  values: number;
}

/** The size of a subtree after alias expansion. */
interface Extent {
  readonly values: number;
  readonly height: number;
}

/**
 * Converts a tree to plain data, expanding short forms, aliases and merge keys.
 *
 * @throws YamlSyntaxError if the result is too large or too deeply nested
 */
export function convertYamlTree({ root, targets }: YamlTree): YamlValues {
  const duplicates: ConversionState['duplicates'] = [];
  const state: ConversionState = {
    duplicates,
    targets,
    read: new Map(),
    extents: new Map(),
    values: 0,
  };
  return { body: root === undefined ? null : convertNode(root, 0, state), duplicates };
}

function convertNode(node: YamlNode, depth: number, state: ConversionState): JsonValue {
  if (node.type === 'alias') return expandAlias(node, depth, state);
  state.values += 1;
  if (depth > MAX_DOCUMENT_DEPTH) throw createDepthError(node.offset);
  if (state.values > MAX_DOCUMENT_VALUES) throw createSizeError(node.offset);
  const { fn } = node;
  const value =
    fn === undefined
      ? convertContent(node, depth, state)
      : { [fn]: normalizeArgument(fn, convertContent(node, depth + 1, state)) };
  if (state.targets.has(node)) state.read.set(node, value);
  return value;
}

function convertContent(
  node: Exclude<YamlNode, YamlAlias>,
  depth: number,
  state: ConversionState,
): JsonValue {
  if (node.type === 'scalar') return node.value;
  if (node.type === 'map') return convertMap(node, depth, state);
  return node.items.map((item) => convertNode(item, depth + 1, state));
}

/** Reuses the converted target, but counts it toward the limits again. */
function expandAlias(
  { target, offset }: YamlAlias,
  depth: number,
  state: ConversionState,
): JsonValue {
  const { values, height } = measureNode(target, state.extents);
  state.values += values;
  if (depth + height > MAX_DOCUMENT_DEPTH) throw createDepthError(offset);
  if (state.values > MAX_DOCUMENT_VALUES) throw createSizeError(offset);
  const value = state.read.get(target); // null for an anchor without a value
  assert(value !== undefined, 'An anchor must precede its aliases');
  return value;
}

function measureNode(node: YamlNode, cache: Map<YamlNode, Extent>): Extent {
  if (node.type === 'alias') return measureNode(node.target, cache);
  if (node.type === 'scalar') return node.fn === undefined ? LEAF : CALL;
  const cached = cache.get(node);
  if (cached !== undefined) return cached;
  const children = node.type === 'map' ? node.members.map(({ value }) => value) : node.items;
  let values = 1;
  let height = 0;
  for (const child of children) {
    const extent = measureNode(child, cache);
    values += extent.values;
    height = Math.max(height, extent.height + 1);
  }
  const extent = { values, height: height + (node.fn === undefined ? 0 : 1) };
  cache.set(node, extent);
  return extent;
}

const LEAF: Extent = { values: 1, height: 0 };
const CALL: Extent = { values: 1, height: 1 };

function convertMap({ members }: YamlMap, depth: number, state: ConversionState): JsonObject {
  const map: JsonObject = {};
  const merged: JsonObject[] = [];
  for (const { key, offset, value: node, merge } of members) {
    const value = convertNode(node, depth + 1, state);
    if (merge) {
      merged.push(...toMergeSources(value, offset));
      continue;
    }
    if (Object.hasOwn(map, key)) state.duplicates.push({ key, offset });
    setMember(map, key, value);
  }
  // Explicit keys override merged keys, and earlier merges override later ones.
  for (const [key, value] of merged.flatMap((source) => Object.entries(source))) {
    if (!Object.hasOwn(map, key)) setMember(map, key, value);
  }
  return map;
}

function toMergeSources(value: JsonValue, offset: number): JsonObject[] {
  const sources = Array.isArray(value) ? value : [value];
  if (sources.every(isObject)) return sources;
  throw new YamlSyntaxError('The merge key << only accepts maps.', offset);
}

/** Splits `!GetAtt A.B.C` at the first dot (CloudFormation rule F32). */
function normalizeArgument(fn: string, value: JsonValue): JsonValue {
  if (fn !== 'Fn::GetAtt' || typeof value !== 'string') return value;
  const dot = value.indexOf('.');
  return dot === -1 ? [value] : [value.slice(0, dot), value.slice(dot + 1)];
}

function createDepthError(offset: number): YamlSyntaxError {
  return new YamlSyntaxError(
    `The document has more than ${MAX_DOCUMENT_DEPTH} levels of nesting.`,
    offset,
  );
}

function createSizeError(offset: number): YamlSyntaxError {
  return new YamlSyntaxError(
    `The document has more than ${MAX_DOCUMENT_VALUES} values after aliases are expanded.`,
    offset,
  );
}

import { type JsonObject, type JsonValue, setMember } from '../../../base/common/index.ts';
import type { Schema } from './model.ts';
import { createViolation, MAX_DEPTH, parseScalar } from './values.ts';

const MAX_LIST_INDEX = 10_000;
const MAX_KEYS = 20_000;

/** The keys of a form, split at their dots. */
interface KeyNode {
  text?: string;
  readonly children: Map<string, KeyNode>;
  /** EC2 capitalizes its keys and has no `member` step in lists. */
  readonly isEc2: boolean;
}

/**
 * Reads the form of a Query request. The SDK has only the serializer.
 *
 * @throws InputError
 */
export function readQuery(schema: Schema, form: URLSearchParams, isEc2 = false): JsonValue {
  if (form.size > MAX_KEYS) throw createViolation([], `have at most ${MAX_KEYS} values`);
  const root: KeyNode = { children: new Map(), isEc2 };
  for (const [key, text] of form) {
    let node = root;
    for (const step of key.split('.', MAX_DEPTH)) {
      const child = node.children.get(step) ?? { children: new Map(), isEc2 };
      node.children.set(step, child);
      node = child;
    }
    node.text = text;
  }
  return readStructure(schema, root, []);
}

function readNode(schema: Schema, node: KeyNode, path: readonly string[]): JsonValue {
  if (!schema.isStructSchema() && !schema.isListSchema() && !schema.isMapSchema()) {
    return node.text === undefined ? {} : parseScalar(schema, node.text);
  }
  // An empty list arrives as an empty value. Validation rejects any other value.
  if (node.text) return node.text;
  if (schema.isStructSchema()) return readStructure(schema, node, path);
  if (schema.isMapSchema()) return readMap(schema, node, path);
  const member = schema.getValueSchema();
  return listItems(schema, node, getKey(member, 'member'), path).map((item, index) =>
    readNode(member, item, [...path, `${index + 1}`]),
  );
}

function readStructure(schema: Schema, node: KeyNode, path: readonly string[]): JsonObject {
  const structure: JsonObject = {};
  for (const [name, member] of schema.structIterator()) {
    const child = node.children.get(node.isEc2 ? getEc2Key(member, name) : getKey(member, name));
    if (child !== undefined) structure[name] = readNode(member, child, [...path, name]);
  }
  return structure;
}

function readMap(schema: Schema, node: KeyNode, path: readonly string[]): JsonObject {
  const member = schema.getValueSchema();
  const map: JsonObject = {};
  for (const { children } of listItems(schema, node, 'entry', path)) {
    const key = children.get(getKey(schema.getKeySchema(), 'key'))?.text;
    const value = children.get(getKey(member, 'value'));
    if (key === undefined) throw createViolation(path, 'have a key in each entry');
    if (value !== undefined) setMember(map, key, readNode(member, value, [...path, key]));
  }
  return map;
}

/** Returns the items in the order of their indexes, which need not be consecutive. */
function listItems(schema: Schema, node: KeyNode, wrapper: string, path: readonly string[]) {
  const isFlat = node.isEc2 || Boolean(schema.getMergedTraits().xmlFlattened);
  if (!isFlat && [...node.children.keys()].some((key) => key !== wrapper)) {
    throw createViolation(path, `have keys of the form ${wrapper}.1`);
  }
  const items = [...((isFlat ? node : node.children.get(wrapper))?.children ?? [])];
  if (items.some(([index]) => !/^[1-9]\d*$/.test(index) || Number(index) > MAX_LIST_INDEX)) {
    throw createViolation(path, `have indexes from 1 to ${MAX_LIST_INDEX}`);
  }
  return items.sort(([a], [b]) => Number(a) - Number(b)).map(([, item]) => item);
}

function getKey(schema: Schema, name: string): string {
  return schema.getMergedTraits().xmlName ?? name;
}

function getEc2Key(schema: Schema, name: string): string {
  const key = String(schema.getMergedTraits().ec2QueryName ?? getKey(schema, name));
  return key.charAt(0).toUpperCase() + key.slice(1);
}

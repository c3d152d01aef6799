import { assert, isObject, type JsonObject, type JsonValue, setMember } from '../common/index.ts';

/** The keys that lead from a world to one of its members. */
export type Path = readonly string[];

/** A change to a world, as it is saved. A new member becomes the last of its object. */
type Change =
  | readonly [type: 'set', path: Path, value: JsonValue]
  | readonly [type: 'append', path: Path, items: readonly JsonValue[]]
  | readonly [type: 'delete', path: Path];

/** @param json - The value or the items, already serialized */
export function formatChange(type: Change[0], path: Path, json?: string): string {
  return `["${type}",${JSON.stringify(path)}${json === undefined ? '' : `,${json}`}]`;
}

/** Returns false if the value is not a list of changes that fit the world. */
export function applyChanges(world: JsonObject, changes: unknown): boolean {
  return (
    Array.isArray(changes) &&
    changes.every((change) => isChange(change) && applyChange(world, change))
  );
}

function isChange(value: unknown): value is Change {
  if (!Array.isArray(value) || !Array.isArray(value[1]) || value[1].length === 0) return false;
  if (value[0] === 'append') return Array.isArray(value[2]);
  return value[0] === 'delete' || (value[0] === 'set' && value.length === 3);
}

function applyChange(world: JsonObject, [type, path, value]: Change): boolean {
  const parent = findMember(world, path.slice(0, -1));
  const key = path.at(-1);
  assert(key !== undefined, 'a change has a path');
  if (!isObject(parent)) return false;
  if (type === 'delete') return Reflect.deleteProperty(parent, key);
  if (type === 'set') {
    setMember(parent, key, value);
    return true;
  }
  const items = findMember(parent, [key]);
  if (!Array.isArray(items)) return false;
  for (const item of value) items.push(item);
  return true;
}

function findMember(root: JsonObject, path: Path): JsonValue | undefined {
  return path.reduce<JsonValue | undefined>(
    (value, key) => (isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined),
    root,
  );
}

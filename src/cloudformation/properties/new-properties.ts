import {
  getMember,
  isObject,
  type JsonValue,
  type Path,
  suggestName,
} from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { findPropertySchemas } from './property-schemas.ts';

/** Keys of a resource that do not belong in its `Properties`. */
export const RESOURCE_ATTRIBUTES: ReadonlySet<string> = new Set([
  'Condition',
  'CreationPolicy',
  'DeletionPolicy',
  'DependsOn',
  'Metadata',
  'UpdatePolicy',
  'UpdateReplacePolicy',
]);
const TEMPLATE_KEYS: ReadonlySet<string> = new Set(['Properties', 'Ref', 'Type']);
const PROPERTY_NAME = /^[A-Z][A-Za-z0-9]+$/;

const namesByType = new WeakMap<TypeFacts, ReadonlySet<string>>();

/**
 * Whether an unknown key may be a property that is newer than the schema. It is not if it is
 * misplaced, or a misspelled or shortened name of a property at its position.
 */
export function isPossiblyNew(facts: TypeFacts, path: Path): boolean {
  const key = String(path.at(-1));
  if (!isNewName(facts, key)) return false;
  const siblings = findPropertySchemas(facts, path.slice(0, -1)).flatMap(({ properties }) =>
    isObject(properties) ? Object.keys(properties) : [],
  );
  return suggestName(key, siblings) === undefined && !siblings.some((name) => name.includes(key));
}

/** A quick test that spares most resources a second validation. */
export function containsNewName(facts: TypeFacts, value: JsonValue): boolean {
  if (Array.isArray(value)) return value.some((item) => containsNewName(facts, item));
  return (
    isObject(value) &&
    Object.entries(value).some(
      ([key, item]) => isNewName(facts, key) || containsNewName(facts, item),
    )
  );
}

function isNewName(facts: TypeFacts, key: string): boolean {
  if (facts.schemaDate === undefined) return false;
  const names = namesByType.get(facts) ?? collectPropertyNames(facts.schema);
  namesByType.set(facts, names);
  const isKnown = names.has(key) || RESOURCE_ATTRIBUTES.has(key) || TEMPLATE_KEYS.has(key);
  return !isKnown && PROPERTY_NAME.test(key);
}

/** Includes nested properties. */
function collectPropertyNames(schema: JsonValue, names = new Set<string>()): Set<string> {
  if (typeof schema !== 'object' || schema === null) return names;
  const own = getMember(schema, 'properties');
  if (isObject(own)) for (const name in own) names.add(name);
  for (const child of Object.values(schema)) collectPropertyNames(child, names);
  return names;
}

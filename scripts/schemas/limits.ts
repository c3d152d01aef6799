import { isObject, type JsonObject, type JsonValue } from '../../src/base/common/index.ts';
import { toStrings } from './groups.ts';

/** A subschema with the definitions of its resource type. */
export interface RegistryNode {
  readonly schema: JsonObject;
  readonly definitions: JsonObject;
}

export function toRegistryNode(schema: JsonObject): RegistryNode {
  const { definitions } = schema;
  return { schema, definitions: isObject(definitions) ? definitions : {} };
}

export function getPropertyNode(
  owner: RegistryNode | undefined,
  name: string,
): RegistryNode | undefined {
  const properties = owner?.schema['properties'];
  return owner && isObject(properties)
    ? resolveRef(properties[name], owner.definitions)
    : undefined;
}

/** Returns the schema of a list's items or a map's values. */
export function getElementNode(owner: RegistryNode | undefined): RegistryNode | undefined {
  if (owner === undefined) return undefined;
  const { items, pattern_properties: values } = owner.schema;
  const [valueSchema] = isObject(values) ? Object.values(values) : [];
  return resolveRef(items ?? valueSchema, owner.definitions);
}

function resolveRef(
  value: JsonValue | undefined,
  definitions: JsonObject,
): RegistryNode | undefined {
  if (!isObject(value)) return undefined;
  const { ref_name: name, ...siblings } = value;
  if (typeof name !== 'string') return { schema: value, definitions };
  const target = resolveRef(definitions[name], definitions);
  return target && { schema: { ...target.schema, ...siblings }, definitions };
}

/** Maps registry keywords to draft-07 keywords, by value type. */
const LIMITS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  string: { pattern: 'pattern', min_length: 'minLength', max_length: 'maxLength' },
  array: { min_items: 'minItems', max_items: 'maxItems', unique_items: 'uniqueItems' },
  number: { minimum: 'minimum', maximum: 'maximum' },
  integer: { minimum: 'minimum', maximum: 'maximum' },
};

/**
 * Adds the registry's constraints to a schema. Omits non-portable patterns, constraints declared
 * for a different type, and case-insensitive enums. A map becomes free-form if the registry also
 * accepts it as a JSON string.
 */
export function applyLimits(schema: JsonObject, registry: RegistryNode | undefined): JsonObject {
  const type = String(schema['type']);
  if (isMap(schema) && toStrings(registry?.schema['type']).includes('string')) return {};
  if (registry === undefined || !isSameType(type, registry.schema['type'])) return schema;
  const merged: JsonObject = { ...schema };
  for (const [theirs, keyword] of Object.entries(LIMITS[type] ?? {})) {
    const given = registry.schema[theirs];
    const limit = keyword === 'pattern' && given !== undefined ? convertPatternValue(given) : given;
    const isUnconstrained =
      limit === undefined || (limit === 0 && /^min(Length|Items)$/.test(keyword));
    if (!isUnconstrained) merged[keyword] = limit;
  }
  if (registry.schema['enum_case_insensitive'] !== undefined) delete merged['enum'];
  return mergeEnums(merged, registry.schema['enum']);
}

function isMap({ type, properties }: JsonObject): boolean {
  return type === 'object' && properties === undefined;
}

function isSameType(ours: string, theirs: JsonValue | undefined): boolean {
  const isNumeric = (type: unknown) => type === 'integer' || type === 'number';
  return theirs === undefined || theirs === ours || (isNumeric(ours) && isNumeric(theirs));
}

/**
 * Combines the enums of both sources. An enum that only the registry declares is ignored, because
 * services accept values that it lacks.
 */
function mergeEnums(schema: JsonObject, theirs: JsonValue | undefined): JsonObject {
  const ours = schema['enum'];
  if (!Array.isArray(ours) || !Array.isArray(theirs)) return schema;
  return { ...schema, enum: [...new Set([...ours, ...theirs])] };
}

function convertPatternValue(pattern: JsonValue): string | undefined {
  return typeof pattern === 'string' ? convertJavaPattern(pattern) : undefined;
}

/**
 * Converts a Java pattern for JavaScript's `u` flag, or returns undefined if the meaning may
 * differ. Dropping a constraint is safer than rejecting a value that AWS accepts.
 */
export function convertJavaPattern(java: string): string | undefined {
  const pattern = java
    .replace(/\\[Zz]/g, '$')
    .replace(/\\A/g, '^')
    // Remove escapes that Java ignores and the `u` flag forbids. Keep `\-`, which matters in a
    // class.
    .replace(/\\([^A-Za-z0-9\s^$\\.*+?()[\]{}|/-])/g, '$1');
  // Class intersection (`&&`), escapes such as `\h` and `\R`, and inline flags are Java-only.
  if (/&&|\\[hHRGQE]|\(\?[a-z]/.test(pattern)) return undefined;
  try {
    return new RegExp(pattern, 'u') && pattern;
  } catch {
    return undefined; // Not valid in JavaScript.
  }
}

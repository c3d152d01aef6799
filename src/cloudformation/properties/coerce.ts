import { isObject, type JsonObject, type JsonValue, setMember } from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { getPropertySchema, getSchemaDefinitions, resolveSchemaRef } from './schema-navigation.ts';
import { isUnresolvedValue } from './unresolved.ts';

/**
 * Coerces properties as CloudFormation does for a handler: between strings and other scalars as the
 * schema requires, and from JSON strings for free-form properties (CloudFormation rule F29). A
 * single value is never wrapped in a list. Invalid values and unresolved functions are unchanged.
 */
export function coerceProperties({ schema }: TypeFacts, properties: JsonObject): JsonObject {
  return coerceMembers(properties, schema, getSchemaDefinitions(schema));
}

function coerce(value: JsonValue, schema: JsonObject, definitions: JsonObject): JsonValue {
  if (isUnresolvedValue(value)) return value;
  const target = resolveSchemaRef(schema, definitions);
  // Next to `properties`, alternatives constrain which keys are present, not their types.
  const alternatives = target['properties'] === undefined ? target['anyOf'] : undefined;
  if (Array.isArray(alternatives)) {
    return coerceToAny(value, alternatives.filter(isObject), definitions);
  }
  if (Object.keys(target).length === 0) return parseIfJson(value);
  if (Array.isArray(value)) {
    const items = isObject(target['items']) ? target['items'] : undefined;
    return items === undefined ? value : value.map((item) => coerce(item, items, definitions));
  }
  return isObject(value)
    ? coerceMembers(value, target, definitions)
    : coerceScalar(value, target['type']);
}

function coerceMembers(value: JsonObject, schema: JsonObject, definitions: JsonObject): JsonObject {
  const coerced: JsonObject = {};
  for (const name of Object.keys(value)) {
    const member = value[name] ?? null;
    const described = getPropertySchema(schema, name);
    const result = isObject(described) ? coerce(member, described, definitions) : member;
    setMember(coerced, name, result);
  }
  return coerced;
}

/** Prefers an alternative of the value's own type, then the first one it can be coerced to. */
function coerceToAny(
  value: JsonValue,
  alternatives: readonly JsonObject[],
  definitions: JsonObject,
): JsonValue {
  const resolved = alternatives.map((alternative) => resolveSchemaRef(alternative, definitions));
  const matching = resolved.find((schema) => matchesType(value, schema));
  if (matching !== undefined) return coerce(value, matching, definitions);
  for (const schema of resolved) {
    const coerced = coerce(value, schema, definitions);
    if (coerced !== value) return coerced;
  }
  return value;
}

function matchesType(value: JsonValue, schema: JsonObject): boolean {
  const { type, properties } = schema;
  if (Array.isArray(value)) return type === 'array';
  if (isObject(value)) {
    if (type !== 'object' || !isObject(properties)) return type === 'object';
    return Object.keys(value).every((key) => Object.hasOwn(properties, key));
  }
  if (type === 'integer') return Number.isInteger(value);
  return type === typeof value;
}

const DECIMAL = /^\s*[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?\s*$/;

function coerceScalar(
  value: string | number | boolean | null,
  type: JsonValue | undefined,
): JsonValue {
  if (value === null) return value;
  const text = String(value);
  if (type === 'string') return text;
  if (typeof value !== 'string') return value;
  if (type === 'boolean' && /^(true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  if ((type !== 'integer' && type !== 'number') || !DECIMAL.test(text)) return value;
  const number = Number(text);
  // `1.0` and `1e3` are integers too, as they would be without quotes.
  return type === 'integer' && !Number.isInteger(number) ? value : number;
}

function parseIfJson(value: JsonValue): JsonValue {
  if (typeof value !== 'string' || !/^\s*[[{]/.test(value)) return value;
  try {
    const parsed: JsonValue = JSON.parse(value);
    return parsed;
  } catch {
    return value; // Malformed JSON is rejected by the service, not by CloudFormation.
  }
}

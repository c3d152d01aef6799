/** Explains schema violations in plain words. AWS's own messages are in `violation.ts`. */

import {
  askAboutName,
  type FailureDetail,
  formatChoices,
  type Hint,
  isMisspelling,
  isObject,
  type JsonObject,
  type JsonValue,
  joinHelp,
  type Path,
  suggestName,
  toHelp,
} from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { findOtherName, findOwningType, RESOURCE_ATTRIBUTES } from './new-properties.ts';
import { findPropertySchemas } from './property-schemas.ts';
import { isIgnoredViolation } from './reason.ts';
import { getOwnValue } from './unresolved.ts';
import type { SchemaViolation } from './violation.ts';

/** JSON Schema keywords that constrain a single value, as opposed to a combination of properties. */
export const VALUE_KEYWORDS: ReadonlySet<string> = new Set([
  'enum',
  'const',
  'pattern',
  'format',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'uniqueItems',
  'minimum',
  'maximum',
  'exclusiveMinimum',
  'exclusiveMaximum',
  'multipleOf',
]);
const MAX_LISTED = 12;
const PLACES_SEARCHED_MAX = 500;

/** For these keywords, AWS's message names only the keyword. */
const VALUE_PROBLEMS: { readonly [keyword: string]: string } = {
  enum: 'not an allowed value',
  const: 'not the allowed value',
  pattern: 'the value does not match the required pattern',
  format: 'the value does not have the required format',
  minimum: 'the value is too small',
  exclusiveMinimum: 'the value is too small',
  maximum: 'the value is too large',
  exclusiveMaximum: 'the value is too large',
  multipleOf: 'the value is not an allowed multiple',
  minProperties: 'too few properties are specified',
  maxProperties: 'too many properties are specified',
  not: 'this value or combination of properties is not allowed',
};

const LIMIT_HINTS: { readonly [keyword: string]: (limit: string | number) => string } = {
  const: (limit) => `Use ${limit}.`,
  pattern: (limit) => `Use a string that matches the pattern "${limit}".`,
  format: (limit) => `Use a string in the format ${limit}.`,
  minLength: (limit) => `Use a string whose length is at least ${limit}.`,
  maxLength: (limit) => `Use a string whose length is at most ${limit}.`,
  minItems: (limit) => `Add items until there are at least ${limit}.`,
  maxItems: (limit) => `Remove items until there are at most ${limit}.`,
  minProperties: (limit) => `Specify at least ${limit} of its properties.`,
  maxProperties: (limit) => `Specify at most ${limit} of its properties.`,
  minimum: (limit) => `Use ${limit} or more.`,
  maximum: (limit) => `Use ${limit} or less.`,
  exclusiveMinimum: (limit) => `Use more than ${limit}.`,
  exclusiveMaximum: (limit) => `Use less than ${limit}.`,
  multipleOf: (limit) => `Use a multiple of ${limit}.`,
};

/** Says what is wrong, if AWS's message does not. */
export function summarizeViolation({ summary, keyword }: SchemaViolation): string | undefined {
  return summary ?? VALUE_PROBLEMS[keyword];
}

/** Returns the schemas of the invalid value or, for an unknown key, of its parent. */
export function findViolatedSchemas(
  facts: TypeFacts,
  violation: SchemaViolation,
): readonly JsonObject[] {
  const isUnknownKey = violation.keyword === 'additionalProperties';
  const path = isUnknownKey ? violation.path.slice(0, -1) : violation.path;
  const itemSchemas = findPropertySchemas(facts, [...path, 0]).map((items) => ({ items }));
  return [...findPropertySchemas(facts, path), ...itemSchemas];
}

/** Locates and explains the first violation that fails a resource. */
export function describeViolations(
  facts: TypeFacts,
  violations: readonly SchemaViolation[],
  properties: JsonObject,
): FailureDetail {
  const kind = 'schema-violation';
  const first = violations.find((violation) => !isIgnoredViolation(facts, violation));
  if (first === undefined) return { kind };
  const { path } = first;
  const problem = summarizeViolation(first);
  return {
    kind,
    path,
    ...toHelp(suggestCorrection(first, findViolatedSchemas(facts, first), properties, facts)),
    ...(problem && { summary: `${path.join('/') || 'Properties'}: ${problem}` }),
  };
}

/** Reads the name from AWS's `required key [Key] not found` or `The property {/Key} is required`. */
export function parseMissingKey({ message }: SchemaViolation): string | undefined {
  return /\[(.+)\]|\{.*\/(\w+)\}/.exec(message)?.slice(1).find(Boolean);
}

/** @param properties - only to order the choices. The value may be secret and is never quoted. */
export function suggestCorrection(
  violation: SchemaViolation,
  schemas: readonly JsonObject[],
  properties: JsonObject,
  facts?: TypeFacts,
): Hint {
  const { keyword, path, newerThan } = violation;
  if (newerThan !== undefined) {
    return `The property was not checked or simulated. Remove it unless the documentation of the resource type lists it, because AWS rejects most unknown properties.`;
  }
  const parent = path.length === 0 ? 'Properties' : path.join('/');
  switch (keyword) {
    case 'excluded':
      return 'Remove one of the two properties.';
    case 'required':
      return `Add ${parseMissingKey(violation) ?? 'the missing property'} to ${parent}.`;
    case 'additionalProperties':
      return path.length === 1 && RESOURCE_ATTRIBUTES.has(String(path[0]))
        ? `${path[0]} is a resource attribute, not a property. Move it to the same level as Properties.`
        : suggestKey(path, schemas, facts);
    case 'type':
      return suggestConversion(violation, schemas);
    case 'enum': {
      const value = getOwnValue(path, properties);
      const [given, allowed] = [
        typeof value === 'string' ? value : '',
        listValues(schemas, 'enum'),
      ];
      const [meant, other] = new Set(
        allowed.map(String).filter((one) => isMisspelling(given, one)),
      );
      const choices = `Use ${formatValues(given, allowed)}.`;
      return meant && !other ? joinHelp(choices, askAboutName(meant)) : choices;
    }
    case 'members':
      return suggestAlternatives(schemas) ?? suggestConstraint(keyword, schemas);
    default:
      return suggestConstraint(keyword, schemas);
  }
}

function suggestAlternatives(schemas: readonly JsonObject[]): string | undefined {
  const listRequired = (keyword: string) =>
    listValues(schemas, keyword).flatMap((schema) =>
      isObject(schema) && Array.isArray(schema['required'])
        ? schema['required'].join(' with ')
        : [],
    );
  const [exclusive, any] = [listRequired('oneOf'), listRequired('anyOf')];
  if (exclusive.length > 1) return `Specify exactly one of ${exclusive.join(', ')}.`;
  return any.length > 1 ? `Specify at least one of ${any.join(', ')}.` : undefined;
}

function suggestKey(
  path: Path,
  schemas: readonly JsonObject[],
  facts: TypeFacts | undefined,
): Hint {
  const key = String(path.at(-1));
  const known = schemas.flatMap(listPropertyNames);
  const closest = suggestName(key, known) ?? (facts && findOtherName(facts, key, known));
  if (closest !== undefined) return askAboutName(closest);
  const places = facts ? listOtherPlaces(facts, path) : [];
  if (places.length > 0)
    return `${key} belongs under ${places.join(' or ')}. Move it there, or remove it.`;
  const owner = facts && findOwningType(facts, path);
  if (owner !== undefined) return `${key} belongs to ${owner}. Move it there, or remove it.`;
  if (known.length === 0) return `No properties are allowed here. Remove ${key}.`;
  return `Remove ${key}, or use ${formatValues(key, known)}.`;
}

/** Lists the places nearest to an unknown property at which the type has one of that name. */
function listOtherPlaces(facts: TypeFacts, path: Path): readonly string[] {
  const own = path.slice(0, -1).filter((step) => typeof step === 'string');
  const found: { readonly name: string; readonly distance: number }[] = [];
  const queue: Path[] = [[]];
  for (const at of queue) {
    const inner = findPropertySchemas(facts, [...at, 0]).length > 0 ? [...at, 0] : at;
    const names = new Set(findPropertySchemas(facts, inner).flatMap(listPropertyNames));
    const steps = at.filter((step) => typeof step === 'string');
    const shared = [...steps, ''].findIndex((step, index) => step !== own[index]);
    if (names.has(String(path.at(-1))))
      found.push({
        name: steps.join('/') || 'Properties',
        distance: steps.length + own.length - 2 * shared,
      });
    // Some schemas are recursive.
    if (queue.length < PLACES_SEARCHED_MAX)
      queue.push(...[...names].map((name) => [...inner, name]));
  }
  const least = Math.min(...found.map(({ distance }) => distance));
  const nearest = found.filter(({ distance }) => distance === least);
  return least > 0 && nearest.length <= 2 ? nearest.map(({ name }) => name) : [];
}

function suggestConversion(
  { message, path }: SchemaViolation,
  schemas: readonly JsonObject[],
): string {
  if (message.includes('expected type: String, found: JSONObject')) {
    return 'Use a string, and quote it if it contains a colon followed by a space.';
  }
  const isList = /expected type: String, found: JSONArray|must be of type String/.test(message);
  if (!isList) return suggestType(schemas);
  return typeof path.at(-1) === 'number'
    ? 'The value is already a list. Remove the surrounding brackets or the leading hyphen.'
    : `${suggestType(schemas)} To convert a list, use !Join [",", …].`;
}

const TYPE_HINTS: { readonly [type: string]: string } = {
  string: 'Use a string.',
  integer: 'Use an integer.',
  number: 'Use a number.',
  boolean: 'Use true or false.',
  array: 'Use a list, even for a single item. In YAML, start each item with a hyphen and a space.',
  object: 'Use a map of properties.',
};

function suggestType(schemas: readonly JsonObject[]): string {
  const type = schemas.map((schema) => schema['type']).find((name) => typeof name === 'string');
  const keys = schemas.flatMap(({ items }) => (isObject(items) ? listPropertyNames(items) : []));
  // Name-value pairs, such as tags and environment variables, are often written as a single map.
  if (type === 'array' && keys.length === 2 && keys.includes('Value')) {
    return `Use a list of maps, each with ${keys.toSorted().join(' and ')}.`;
  }
  return TYPE_HINTS[type ?? ''] ?? 'Use a value of the expected type.';
}

function suggestConstraint(keyword: string, schemas: readonly JsonObject[]): string {
  if (keyword === 'uniqueItems') return 'Remove the duplicate items.';
  const [limit] = schemas.flatMap((schema) => schema[keyword] ?? []);
  const isScalar = typeof limit === 'string' || typeof limit === 'number';
  const hint = isScalar ? LIMIT_HINTS[keyword]?.(limit) : undefined;
  if (hint !== undefined) return hint;
  const forms = keyword === 'anyOf' || keyword === 'oneOf' ? schemas.flatMap(describeForm) : [];
  if (forms.length > 1) return `Use ${[...new Set(forms)].slice(0, MAX_LISTED).join(', or ')}.`;
  // Such a constraint is conditional, so the schema of the property does not have it.
  return VALUE_KEYWORDS.has(keyword)
    ? 'The allowed values depend on other properties of the resource. Use one that its documentation lists for them.'
    : 'See the documentation of the resource type for valid combinations of properties.';
}

/** Describes one alternative of an `anyOf` or `oneOf`. */
function describeForm(schema: JsonObject): readonly string[] {
  const { type, pattern, enum: values, anyOf, oneOf } = schema;
  if (anyOf !== undefined || oneOf !== undefined) return [];
  if (Array.isArray(values)) return [formatValues('', values)];
  if (typeof pattern === 'string') return [`a string that matches "${pattern}"`];
  const keys = listPropertyNames(schema);
  if (keys.length > 0) return [`a map with keys from ${formatChoices('', keys)}`];
  return typeof type === 'string' ? [`a value of type ${type}`] : [];
}

function listPropertyNames({ properties }: JsonObject): readonly string[] {
  return isObject(properties) ? Object.keys(properties) : [];
}

function listValues(schemas: readonly JsonObject[], keyword: string): readonly JsonValue[] {
  return schemas.flatMap((schema) => {
    const values = schema[keyword];
    return Array.isArray(values) ? values : [];
  });
}

function formatValues(given: string, values: readonly JsonValue[]): string {
  const choices = [...new Set(values.map(String))];
  if (choices.length <= 1) return choices[0] ?? 'a value that the type allows';
  return `one of ${formatChoices(given, choices, MAX_LISTED)}`;
}

import {
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  parsePointer,
  toPointer,
} from '../../base/common/index.ts';
import type { SchemaError, TypeFacts } from '../schemas/index.ts';
import { areKeyAlternatives, EXCLUDED, findFailedAlternatives } from './alternatives.ts';
import { isAllowedByApi } from './api-limits.ts';
import { describeCombination, isUnconfirmed } from './combinations.ts';
import { isForeignKey, isPossiblyNew } from './new-properties.ts';
import { findSchema } from './schema-navigation.ts';
import { getOwnValue } from './unresolved.ts';

export interface SchemaViolation {
  /** The invalid value, the forbidden key, or the parent of a missing key. */
  readonly path: Path;
  /**
   * The violated JSON Schema keyword; or `members` if too many or too few of a set of keys are
   * present; or `excluded` for a key that another key rules out.
   */
  readonly keyword: string;
  /** For example, `#/Tags/0: required key [Key] not found` (CloudFormation rule R21). */
  readonly message: string;
  /** For an unknown key that may be newer than the schema: the date of the schema. */
  readonly newerThan?: string;
  /** The key belongs to another type, so even a lenient type rejects it. */
  readonly isMisplaced?: true;
  /** The key differs from a known one only in case, and the type's handler still reads it. */
  readonly differsInCase?: true;
  /** For a combination of properties: what is wrong, in plain words. */
  readonly summary?: string;
  /** The service is not known to enforce the constraint, so it causes only a warning. */
  readonly isUnconfirmed?: true;
  /** It is unconfirmed because the service's API model allows the value. */
  readonly isAllowedByApi?: true;
  /** The constraint applies only because of another property. */
  readonly isConditional?: true;
}

interface ErrorDetails {
  readonly keyword: string;
  readonly path: Path;
  /** The key that is missing or not permitted. */
  readonly key: string;
  readonly type: string;
  readonly isStringList: boolean;
  readonly limit: string;
  readonly value: JsonValue | undefined;
  readonly alternatives: readonly JsonObject[];
  readonly matchCount: number;
}

export function toViolation(
  error: SchemaError,
  properties: JsonObject,
  facts: TypeFacts,
  isSynthesized: boolean,
): SchemaViolation {
  const { schema, refusal, schemaDate } = facts;
  const details = extractDetails(error, properties, schema);
  const { keyword, path, key, alternatives } = details;
  const category = areKeyAlternatives(alternatives) ? 'members' : keyword;
  const isNew =
    error.keyword === 'additionalProperties' && isPossiblyNew(facts, [...path, key], isSynthesized);
  const summary = describeCombination(error, alternatives, details.value);
  return {
    ...(summary !== undefined && { summary }),
    ...(isUnconfirmed(error, findSchema(path, schema)) && { isUnconfirmed: true }),
    ...(/\/(then|else|dependencies)\//.test(error.schemaPath) && { isConditional: true }),
    ...(isAllowedByApi(facts, keyword, path, details.value) && {
      isUnconfirmed: true,
      isAllowedByApi: true,
    }),
    ...(isNew && schemaDate !== undefined && { newerThan: schemaDate }),
    ...(error.keyword === 'additionalProperties' &&
      !isSynthesized &&
      isForeignKey(facts, [...path, key]) && { isMisplaced: true }),
    path: keyword === 'additionalProperties' ? [...path, key] : path,
    keyword: error.keyword === EXCLUDED ? 'excluded' : category,
    message: SPECIAL_FORMATS[refusal ?? '']?.(details) ?? formatLine(details),
  };
}

function extractDetails(
  error: SchemaError,
  properties: JsonObject,
  schema: JsonObject,
): ErrorDetails {
  const { instancePath, params } = error;
  const at = parsePointer(properties, instancePath);
  const isExcluded = error.keyword === EXCLUDED;
  const path = isExcluded ? at.slice(0, -1) : at;
  const key = isExcluded ? at.at(-1) : (params['additionalProperty'] ?? params['missingProperty']);
  return {
    keyword: isExcluded ? 'additionalProperties' : error.keyword,
    path,
    key: String(key),
    type: String(params['type']),
    isStringList: isStringList(findSchema(path, schema)),
    limit: String(params['limit']),
    value: getOwnValue(path, properties),
    alternatives: findFailedAlternatives(error, properties, schema),
    matchCount: Array.isArray(params['passingSchemas']) ? params['passingSchemas'].length : 0,
  };
}

function formatLine(details: ErrorDetails): string {
  return `#${toPointer(details.path)}: ${describeKeyword(details)}`;
}

/**
 * Reproduces AWS's validator (CloudFormation rule R21). If a message would include the value, which
 * may be secret, only the keyword is named.
 */
function describeKeyword({
  keyword,
  key,
  type,
  limit,
  value,
  alternatives,
  matchCount,
}: ErrorDetails) {
  const size = getLength(value);
  switch (keyword) {
    case 'required':
      return `required key [${key}] not found`;
    case 'additionalProperties':
      return `extraneous key [${key}] is not permitted`;
    case 'type':
      return `expected type: ${formatExpectedType(type)}, found: ${formatActualType(value)}`;
    case 'minLength':
      return `expected minLength: ${limit}, actual: ${size}`;
    case 'maxLength':
      return `expected maxLength: ${limit}, actual: ${size}`;
    case 'minItems':
      return `expected minimum item count: ${limit}, found: ${size}`;
    case 'maxItems':
      return `expected maximum item count: ${limit}, found: ${size}`;
    case 'uniqueItems':
      return 'array items are not unique';
    case 'anyOf':
      return `#: no subschema matched out of the total ${alternatives.length} subschemas`;
    case 'oneOf':
      return `${matchCount} subschemas matched instead of one`;
    default:
      return `failed validation constraint for keyword [${keyword}]`;
  }
}

/** Type-specific formats; undefined selects the default (CloudFormation rules R24, R25). */
const SPECIAL_FORMATS: Readonly<Record<string, (details: ErrorDetails) => string | undefined>> = {
  listed({ keyword, path, key, type }) {
    const formatPath = (steps: Path) => `{${toPointer(steps) || '/'}}`;
    if (keyword === 'required') return `The property ${formatPath([...path, key])} is required`;
    if (keyword === 'type') {
      return `Value of property ${formatPath(path)} does not match type {${formatExpectedType(type)}}`;
    }
    if (keyword !== 'additionalProperties') return undefined;
    return `Encountered unsupported properties in ${formatPath(path)}: [${key}]`;
  },
  plain({ keyword, path, key, type, isStringList }) {
    if (keyword === 'additionalProperties') return `Encountered unsupported property ${key}`;
    if (keyword !== 'type') return undefined;
    const name = path.findLast((step) => typeof step === 'string') ?? '';
    if (type === 'object') return `Value of property ${name} must be an object`;
    const list = isStringList ? 'List of String' : 'List';
    return `Value of property ${name} must be of type ${type === 'array' ? list : formatExpectedType(type)}`;
  },
};

function isStringList({ items }: JsonObject): boolean {
  return isObject(items) && items['type'] === 'string';
}

function getLength(value: JsonValue | undefined): number {
  if (typeof value === 'string') return [...value].length; // JSON Schema counts code points.
  return Array.isArray(value) ? value.length : 0;
}

function formatExpectedType(type: string): string {
  const names: Readonly<Record<string, string>> = {
    string: 'String',
    integer: 'Integer',
    number: 'Number',
    boolean: 'Boolean',
    object: 'JSONObject',
    array: 'JSONArray',
  };
  return names[type] ?? type;
}

function formatActualType(value: JsonValue | undefined): string {
  if (value === null || value === undefined) return 'Null';
  if (Array.isArray(value)) return 'JSONArray';
  if (isObject(value)) return 'JSONObject';
  if (typeof value === 'number') return Number.isInteger(value) ? 'Integer' : 'Number';
  return typeof value === 'boolean' ? 'Boolean' : 'String';
}

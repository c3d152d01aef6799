import {
  isObject,
  type JsonObject,
  type JsonValue,
  setMember,
} from '../../../base/common/index.ts';
import { getMembers, listRequiredMembers, type Schema } from './model.ts';

/** Input that does not match the operation's schema. Each protocol has its own code for it. */
export class InputError extends Error {}

/** Limits recursive structures, which would otherwise exhaust the stack. */
export const MAX_DEPTH = 32;

/** Converts text from a form, URI or header. Invalid text is left for `checkInput` to reject. */
export function parseScalar(schema: Schema, text: string): JsonValue {
  if (schema.isBooleanSchema()) return /^(true|false)$/i.test(text) ? /^t/i.test(text) : text;
  const isNumber = schema.isNumericSchema() || schema.isTimestampSchema();
  return isNumber && /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(text) ? Number(text) : text;
}

/**
 * Returns the members that the schema defines, with timestamps in epoch seconds.
 *
 * @throws InputError, which never quotes a value because it may be a secret
 */
export function checkInput(
  schema: Schema,
  value: JsonValue,
  path: readonly string[] = [],
): JsonObject {
  if (!isObject(value)) throw createViolation(path, 'be a structure');
  const required = listRequiredMembers(schema);
  const input: JsonObject = {};
  for (const [name, member] of schema.structIterator()) {
    const item = value[name] ?? null;
    if (item !== null) input[name] = checkValue(member, item, [...path, name]);
    else if (required.includes(name)) throw createViolation([...path, name], 'not be null');
  }
  return input;
}

function checkValue(schema: Schema, value: JsonValue, path: readonly string[]): JsonValue {
  if (path.length > MAX_DEPTH) throw createViolation(path, 'not be nested this deeply');
  if (schema.isDocumentSchema()) return value;
  if (schema.isStructSchema() || schema.isUnitSchema()) return checkInput(schema, value, path);
  if (schema.isListSchema()) {
    if (!Array.isArray(value)) throw createViolation(path, 'be a list');
    const member = schema.getValueSchema();
    return value.map((item, index) => checkValue(member, item, [...path, `${index + 1}`]));
  }
  if (schema.isMapSchema()) {
    if (!isObject(value)) throw createViolation(path, 'be a map');
    const map: JsonObject = {};
    for (const [key, item] of Object.entries(value)) {
      if (item === null) continue;
      setMember(map, key, checkValue(schema.getValueSchema(), item, [...path, key]));
    }
    return map;
  }
  return checkScalar(schema, value, path);
}

function checkScalar(schema: Schema, value: JsonValue, path: readonly string[]): JsonValue {
  if (schema.isTimestampSchema()) {
    const seconds = typeof value === 'string' ? Date.parse(value) / 1000 : value;
    if (!Number.isFinite(seconds)) throw createViolation(path, 'be a timestamp');
    return seconds;
  }
  if (schema.isNumericSchema()) {
    if (!Number.isFinite(value)) throw createViolation(path, 'be a number');
    return value;
  }
  const type = schema.isBooleanSchema() ? 'boolean' : 'string';
  if (typeof value !== type) throw createViolation(path, `be a ${type}`);
  return value;
}

export function createViolation(path: readonly string[], constraint: string): InputError {
  const location = path.map((step) => step.charAt(0).toLowerCase() + step.slice(1)).join('.');
  return new InputError(
    `1 validation error detected: Value at '${location}' failed to satisfy constraint: Member must ${constraint}`,
  );
}

/** Converts a handler's output to the types that the SDK's serializers expect. */
export function toSdkValue(schema: Schema, value: JsonValue | undefined): unknown {
  if (value === undefined || value === null) return undefined;
  if (typeof value === 'string' && schema.isStringSchema()) return value;
  if (schema.isDocumentSchema()) return value;
  if (Array.isArray(value)) {
    const member = schema.getValueSchema();
    return value.map((item) => toSdkValue(member, item));
  }
  if (isObject(value)) return toSdkObject(schema, value);
  if (schema.isTimestampSchema()) {
    return new Date(typeof value === 'number' ? Math.round(value * 1000) : String(value));
  }
  if (schema.isBlobSchema()) return Buffer.from(String(value), 'base64');
  // The account keeps values as templates give them, such as a port as a string.
  return schema.isStringSchema() ? String(value) : parseScalar(schema, String(value));
}

function toSdkObject(schema: Schema, value: JsonObject): object {
  if (schema.isMapSchema()) {
    const member = schema.getValueSchema();
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, toSdkValue(member, item)]),
    );
  }
  const members = getMembers(schema);
  const structure: { [name: string]: unknown } = {};
  for (const name of Object.keys(value)) {
    const member = members.get(name);
    const item = member && toSdkValue(member, value[name]);
    if (item !== undefined) structure[name] = item;
  }
  return structure;
}

import { isError, type JsonObject, UserError } from '../base/common/index.ts';

export type Members = { readonly [name: string | symbol]: unknown };

export function hasMembers(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Accepts object literals from any VM context, but no instances of classes. */
export function isPlainObject(value: unknown): value is Members {
  return hasMembers(value) && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}

/** Names the type of a wrong argument. Its content might be secret. */
export function describeType(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (value === '') return 'an empty string';
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (Array.isArray(value)) return 'an array';
  return isPlainObject(value) ? 'an object' : `an instance of ${value.constructor?.name}`;
}

/** Copies the JSON data of an argument, so that later changes to it have no effect. */
export function copyAsJson(value: unknown, name: string): JsonObject {
  try {
    return JSON.parse(JSON.stringify(value));
  } catch (cause) {
    if (!isError(cause) || cause.name !== 'TypeError') throw cause;
    throw new UserError('InvalidOption', `simulate(): ${name} cannot be converted to JSON`, {
      hint: 'Remove constructs, circular references and BigInt values from it.',
      cause,
    });
  }
}

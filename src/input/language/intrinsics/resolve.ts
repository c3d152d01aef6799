import {
  isObject,
  type JsonObject,
  type JsonValue,
  parseSub,
  parseSubArgument,
  UserError,
} from '../../../base/common/index.ts';
import { formatSubVariableError, MESSAGES } from '../messages.ts';
import type { ReferenceResolver } from '../model.ts';
import { CIDR_COUNT_MAX } from './cidr.ts';
import {
  type IntrinsicCall,
  parseGetAtt,
  parseIntrinsic,
  scalarToString,
  splitAtDot,
} from './functions.ts';
import { PURE_FUNCTIONS } from './pure-functions.ts';

/**
 * Evaluates the functions that `compile` deferred, once the referenced resources exist.
 *
 * @throws UserError (ValidationError) if a function fails, such as an out-of-range Fn::Select
 */
export function resolve(value: JsonValue, resolver: ReferenceResolver): JsonValue {
  if (Array.isArray(value)) return value.map((item) => resolve(item, resolver));
  if (!isObject(value)) return value;
  const call = parseIntrinsic(value);
  if (call !== undefined) return resolveCall(call, resolver);
  const members = Object.entries(value).map(([key, member]) => [key, resolve(member, resolver)]);
  return Object.fromEntries(members);
}

export function hasLateReference(value: JsonValue): boolean {
  if (Array.isArray(value)) return value.some(hasLateReference);
  if (!isObject(value)) return false;
  return parseIntrinsic(value) !== undefined || Object.values(value).some(hasLateReference);
}

function resolveCall({ name, argument }: IntrinsicCall, resolver: ReferenceResolver): JsonValue {
  if (name === 'Ref') return resolver.ref(String(argument));
  if (name === 'Fn::Sub') return resolveSub(argument, resolver);
  if (name === 'Fn::GetAtt') {
    const parts = parseGetAtt(argument);
    if (parts === undefined) throw createError(MESSAGES.getAtt);
    return resolver.getAtt(String(parts.resource), String(parts.attribute));
  }
  const apply = PURE_FUNCTIONS[name];
  if (apply === undefined) throw new Error(`Assertion failed: compile never defers ${name}`);
  const resolved = resolve(argument, resolver);
  const applied = apply(resolved);
  if (!('problem' in applied)) return applied.value;
  const [block, list] = Array.isArray(resolved) ? resolved : [];
  // AWS has resolved a dynamic reference by the time that a resource returns it as an attribute.
  const isReturned = Array.isArray(argument) && isObject(argument[0]);
  if (name === 'Fn::Cidr' && isReturned && String(block).startsWith('{{resolve:'))
    return Array.from({ length: Math.min(Number(list) || 1, CIDR_COUNT_MAX) }, () => String(block));
  const takesList = name === 'Fn::Select' || name === 'Fn::Join';
  if (!takesList || !usesPlaceholder(argument, resolver)) throw createError(applied.problem);
  // The real value behind a placeholder could be a list of any length.
  if (typeof list === 'string') return list;
  if (name === 'Fn::Join' || !Array.isArray(list)) throw createError(applied.problem);
  return list.at(-1) ?? '';
}

function usesPlaceholder(value: JsonValue, resolver: ReferenceResolver): boolean {
  if (Array.isArray(value)) return value.some((item) => usesPlaceholder(item, resolver));
  if (!isObject(value)) return false;
  const call = parseIntrinsic(value);
  if (call?.name === 'Ref') return resolver.isPlaceholder(String(call.argument));
  const parts = call?.name === 'Fn::GetAtt' ? parseGetAtt(call.argument) : undefined;
  if (parts === undefined)
    return Object.values(value).some((item) => usesPlaceholder(item, resolver));
  return resolver.isPlaceholder(String(parts.resource), String(parts.attribute));
}

function resolveSub(argument: JsonValue, resolver: ReferenceResolver): string {
  const parts = parseSubArgument(argument);
  if (parts === undefined) throw createError(MESSAGES.sub);
  const segments = parseSub(parts.text).pieces.map((piece) => {
    if (piece.type === 'text') return piece.text;
    const text = scalarToString(resolveVariable(piece.name, parts.variables, resolver));
    if (text === undefined) throw createError(formatSubVariableError(piece.name));
    return text;
  });
  return segments.join('');
}

function resolveVariable(name: string, locals: JsonObject, resolver: ReferenceResolver): JsonValue {
  const local = Object.hasOwn(locals, name) ? locals[name] : undefined;
  if (local !== undefined) return resolve(local, resolver);
  const [resource = '', attribute] = splitAtDot(name);
  return attribute === undefined ? resolver.ref(resource) : resolver.getAtt(resource, attribute);
}

function createError(message: string): UserError {
  return new UserError('ValidationError', message, {
    hint: 'Check the values that the function receives from other resources: their type, and for Fn::Select, that the list is long enough for the index.',
  });
}

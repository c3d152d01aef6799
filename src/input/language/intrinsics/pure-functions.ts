import type { JsonValue } from '../../../base/common/index.ts';
import { formatSelectIndexError, MESSAGES } from '../messages.ts';
import { findToken, markTokensDerived, splitOutsideTokens } from '../parameters/no-echo.ts';
import { CIDR_COUNT_MAX, describeCidrShortage, splitCidrBlock } from './cidr.ts';
import { scalarToString } from './functions.ts';

/** A function's value, or CloudFormation's error message. */
type FunctionResult =
  { readonly value: JsonValue } | { readonly problem: string; readonly hint?: string };

/** Functions that depend only on their arguments. */
export const PURE_FUNCTIONS: Readonly<Record<string, (argument: JsonValue) => FunctionResult>> = {
  'Fn::Base64': applyBase64,
  'Fn::Cidr': applyCidr,
  'Fn::Join': applyJoin,
  'Fn::Select': applySelect,
  'Fn::Split': applySplit,
};

function applyBase64(argument: JsonValue): FunctionResult {
  const text = scalarToString(argument);
  if (text === undefined) return { problem: MESSAGES.base64 };
  // Encoding would make the token unrecognizable, so mark it as derived instead.
  if (findToken(text) !== undefined) return { value: markTokensDerived(text) };
  return { value: Buffer.from(text, 'utf8').toString('base64') };
}

function applyJoin(argument: JsonValue): FunctionResult {
  if (!Array.isArray(argument)) return { problem: MESSAGES.join };
  const [delimiter, list] = argument;
  if (typeof delimiter !== 'string' || !Array.isArray(list)) return { problem: MESSAGES.join };
  const strings: string[] = [];
  for (const item of list) {
    const text = scalarToString(item);
    if (text === undefined) return { problem: MESSAGES.join };
    strings.push(text);
  }
  return { value: strings.join(delimiter) };
}

/**
 * The list may contain late references. If it contains a token, an out-of-range index returns a
 * derived token: the list may come from splitting a hidden value with any number of delimiters.
 */
function applySelect(argument: JsonValue): FunctionResult {
  const selected = applyFixedSelect(argument);
  if ('value' in selected || !Array.isArray(argument)) return selected;
  const [index, list] = argument;
  const isPastEnd = Array.isArray(list) && parseListIndex(index ?? null) !== undefined;
  const token = isPastEnd ? findToken(list) : undefined;
  return token === undefined ? selected : { value: markTokensDerived(token) };
}

/** Selects from a list of known length. An index that is a token returns a derived token. */
export function applyFixedSelect(argument: JsonValue): FunctionResult {
  if (!Array.isArray(argument)) return { problem: MESSAGES.select };
  const [indexValue, list] = argument;
  if (!Array.isArray(list)) return { problem: MESSAGES.select };
  const token = findToken(indexValue);
  if (token !== undefined) return { value: markTokensDerived(token) };
  const index = parseListIndex(indexValue ?? null);
  if (index === undefined) return { problem: MESSAGES.select };
  const value = list[index];
  return value === undefined ? { problem: formatSelectIndexError(String(index)) } : { value };
}

/** Accepts a non-negative integer as a number or string (CloudFormation rule F16). */
export function parseListIndex(value: JsonValue): number | undefined {
  const text = scalarToString(value);
  return text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

/** Assumes that hidden values do not contain the delimiter. */
function applySplit(argument: JsonValue): FunctionResult {
  if (!Array.isArray(argument)) return { problem: MESSAGES.split };
  const [delimiter, source] = argument;
  const text = scalarToString(source ?? null);
  if (typeof delimiter !== 'string' || text === undefined) return { problem: MESSAGES.split };
  return { value: splitOutsideTokens(text, delimiter).map(markTokensDerived) };
}

function applyCidr(argument: JsonValue): FunctionResult {
  if (!Array.isArray(argument)) return { problem: MESSAGES.cidr };
  const [block, count = null, bits = DEFAULT_HOST_BITS] = argument;
  const token = findToken(argument);
  if (token !== undefined) {
    const length = Math.min(parseListIndex(count) ?? 1, CIDR_COUNT_MAX);
    return { value: Array.from({ length }, () => markTokensDerived(token)) };
  }
  const numbers = [parseListIndex(count), parseListIndex(bits)] as const;
  if (typeof block !== 'string' || numbers[0] === undefined || numbers[1] === undefined) {
    return { problem: MESSAGES.cidr };
  }
  const value = splitCidrBlock(block, numbers[0], numbers[1]);
  if (value !== undefined) return { value };
  const shortage = describeCidrShortage(block, numbers[0], numbers[1]);
  if (shortage === undefined) return { problem: MESSAGES.cidr };
  const hint = 'Use a larger address block, a lower count or fewer subnet bits.';
  return { problem: `Template error: in Fn::Cidr, ${shortage}`, hint };
}

const DEFAULT_HOST_BITS = 8;

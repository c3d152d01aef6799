import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';
import { type EvaluatedValue, NO_VALUE } from '../intrinsics/no-value.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { findToken, markTokensDerived } from '../parameters/no-echo.ts';
import { createExtensionError, type ExtensionContext } from './extension-context.ts';

/** A JSON fragment, or a function whose result is later inserted between quotes. */
type Piece = string | { readonly late: JsonValue };

/**
 * Serializes a map or list as compact JSON. Returns an Fn::Sub if any part depends on a resource
 * (CloudFormation rule F40).
 *
 * @param value - must already have its language extension functions expanded
 */
export function evaluateToJsonString(
  value: JsonValue,
  at: LinkedPath,
  context: ExtensionContext,
): JsonValue {
  const pieces = serializeValue(value, at, context);
  const isJson = pieces !== undefined && typeof pieces[0] === 'string' && /^[[{]/.test(pieces[0]);
  if (!isJson) {
    const message = 'Fn::ToJsonString resolve value type mismatch';
    throw createExtensionError(context, message, at, 'Pass a map or a list to Fn::ToJsonString.');
  }
  const text = toStringOrSub(mergeLiterals(pieces));
  context.addSize(typeof text === 'string' ? text.length : 1, at);
  return text;
}

/** Returns undefined for AWS::NoValue, which removes its key or item. */
function serializeValue(
  value: JsonValue,
  at: LinkedPath,
  context: ExtensionContext,
): readonly Piece[] | undefined {
  if (Array.isArray(value)) {
    const items = value.flatMap((item, index) => {
      const pieces = serializeValue(item, descend(at, index), context);
      return pieces === undefined ? [] : [pieces];
    });
    return ['[', ...joinWithCommas(items), ']'];
  }
  if (!isObject(value)) return [JSON.stringify(value)];
  return parseIntrinsic(value) === undefined
    ? serializeMap(value, at, context)
    : serializeCall(value, at, context);
}

function serializeMap(
  map: JsonObject,
  at: LinkedPath,
  context: ExtensionContext,
): readonly Piece[] {
  const members = Object.entries(map).flatMap(([key, member]) => {
    const pieces = serializeValue(member, descend(at, key), context);
    return pieces === undefined ? [] : [[`${JSON.stringify(key)}:`, ...pieces]];
  });
  return ['{', ...joinWithCommas(members), '}'];
}

function joinWithCommas(parts: readonly (readonly Piece[])[]): readonly Piece[] {
  return parts.flatMap((part, index) => (index === 0 ? part : [',', ...part]));
}

function serializeCall(
  call: JsonObject,
  at: LinkedPath,
  context: ExtensionContext,
): readonly Piece[] | undefined {
  const branch = selectBranch(call, context);
  if (branch !== undefined)
    return serializeValue(branch.value, descend(at, 'Fn::If', branch.index), context);
  const result = context.evaluator.evaluate(call, at);
  if (result === undefined) return ['"', { late: call }, '"'];
  if (result === NO_VALUE) return undefined;
  const hasToken = findToken(result) !== undefined;
  return [
    JSON.stringify(
      hasToken ? markEscapedTokens(result, context.evaluator.evaluate(call, at, 'reveal')) : result,
    ),
  ];
}

/** Unwraps Fn::If, because a branch may be a map that contains late references. */
function selectBranch(call: JsonObject, { evaluator }: ExtensionContext) {
  const argument = call['Fn::If'];
  const condition = Array.isArray(argument) ? evaluator.condition(String(argument[0])) : undefined;
  if (!Array.isArray(argument) || condition === undefined) return undefined;
  const index = condition ? 1 : 2;
  return { index, value: argument[index] ?? null };
}

/** A NoEcho value that needs JSON escaping cannot be substituted verbatim later. */
function markEscapedTokens(result: JsonValue, real: EvaluatedValue | undefined): JsonValue {
  if (Array.isArray(result)) {
    return result.map((item, index) =>
      markEscapedTokens(item, Array.isArray(real) ? real[index] : ''),
    );
  }
  const isPlain = typeof real === 'string' && JSON.stringify(real) === `"${real}"`;
  return isPlain || typeof result !== 'string' ? result : markTokensDerived(result);
}

function mergeLiterals(pieces: readonly Piece[]): readonly Piece[] {
  const result: Piece[] = [];
  let text = '';
  for (const piece of pieces) {
    if (typeof piece === 'string') {
      text += piece;
      continue;
    }
    result.push(text, piece);
    text = '';
  }
  return [...result, text];
}

function toStringOrSub(pieces: readonly Piece[]): JsonValue {
  const [only] = pieces;
  if (pieces.length === 1 && typeof only === 'string') return only;
  const variables = new Map<string, JsonValue>();
  const segments = pieces.map((piece) => {
    // Pass literals that contain `${` as variables, so that Fn::Sub does not interpret them.
    if (typeof piece === 'string' && !piece.includes('${')) return piece;
    const name = `Part${variables.size + 1}`;
    variables.set(name, typeof piece === 'string' ? piece : piece.late);
    return `\${${name}}`;
  });
  return { 'Fn::Sub': [segments.join(''), Object.fromEntries(variables)] };
}

// Evaluates as much of a template as is known before parameters are chosen.

import {
  getMember,
  getOwnMember,
  isScalar,
  type JsonObject,
  type JsonValue,
  toArray,
} from '../../../base/common/index.ts';
import { parseIntrinsic, parseSub, parseSubArgument } from '../../language/index.ts';
import { listVariables, type Pattern, toPattern } from './patterns.ts';

type Value = JsonValue | undefined;

/** Both functions return undefined if the result is unknown. */
export interface Evaluator {
  toName(value: Value): Pattern | undefined;
  /** Uses the defaults of parameters. */
  testCondition(name: Value): boolean | undefined;
}

const MAX_NAME_LENGTH = 2_048;

export function createEvaluator(
  body: JsonObject,
  getReference: (name: string) => Pattern | undefined,
  applyDefaults: (pattern: Pattern) => Pattern,
): Evaluator {
  const conditions = new Map<string, boolean | undefined>();

  function toName(value: Value): Pattern | undefined {
    if (value === undefined || value === null) return undefined;
    if (isScalar(value)) return toPattern(String(value));
    const { name, argument = null } = parseIntrinsic(value) ?? {};
    const [first, second, third] = toArray(argument);
    switch (name) {
      case 'Ref':
        return typeof argument === 'string' ? getReference(argument) : undefined;
      case 'Fn::Sub':
        return expandSub(argument);
      case 'Fn::Join':
        return Array.isArray(second) ? join(second.map(toName), toName(first)) : undefined;
      case 'Fn::If': {
        const isTrue = testCondition(first);
        return isTrue === undefined ? undefined : toName(isTrue ? second : third);
      }
      case 'Fn::FindInMap':
        return toName(findInMap([first, second, third]));
      default:
        return undefined;
    }
  }

  function expandSub(argument: JsonValue): Pattern | undefined {
    const sub = parseSubArgument(argument);
    if (sub === undefined) return undefined;
    const parts = parseSub(sub.text).pieces.map((piece) =>
      piece.type === 'text'
        ? toPattern(piece.text)
        : toName(getOwnMember(sub.variables, piece.name) ?? { Ref: piece.name }),
    );
    return join(parts, '');
  }

  function findInMap(keys: readonly Value[]): Value {
    const found = keys.reduce<Value>(
      (map, key) => getOwnMember(map, toText(key) ?? ''),
      body['Mappings'],
    );
    return found !== undefined && isScalar(found) ? found : undefined;
  }

  function toText(value: Value): string | undefined {
    const name = toName(value);
    const text = name && applyDefaults(name);
    return text !== undefined && listVariables(text).length === 0 ? text : undefined;
  }

  function testCondition(name: Value): boolean | undefined {
    if (typeof name !== 'string') return undefined;
    if (!conditions.has(name)) {
      conditions.set(name, undefined); // Ends a circular definition.
      conditions.set(name, test(getOwnMember(body['Conditions'], name)));
    }
    return conditions.get(name);
  }

  function test(value: Value): boolean | undefined {
    const { name, argument } = parseIntrinsic(value ?? null) ?? {};
    if (name === undefined) return testCondition(getMember(value, 'Condition'));
    if (name === 'Fn::Equals') {
      const [left, right] = toArray(argument).map(toText);
      return left === undefined || right === undefined ? undefined : left === right;
    }
    const results = toArray(argument).map(test);
    if (name === 'Fn::Not') return results[0] === undefined ? undefined : !results[0];
    if (name !== 'Fn::And' && name !== 'Fn::Or') return undefined;
    const decisive = name === 'Fn::Or';
    if (results.includes(decisive)) return decisive;
    return results.includes(undefined) ? undefined : !decisive;
  }

  return { toName, testCondition };
}

function join(parts: readonly (Pattern | undefined)[], delimiter: Pattern | undefined) {
  if (delimiter === undefined || parts.includes(undefined)) return undefined;
  const joined = parts.join(delimiter);
  return joined.length > MAX_NAME_LENGTH ? undefined : joined;
}

import { containsPlaceholder, isObject, type JsonValue } from '../../base/common/index.ts';
import {
  matchAll,
  matchAny,
  matchPolicyPattern,
  negateMatch,
  type PolicyMatch,
} from './patterns.ts';

export interface ConditionKeys {
  /**
   * Returns the value of a lowercase key, in which `*` and `?` mark unknown characters. Null means
   * that the request does not have the key, and undefined that this is unknown.
   */
  get(key: string): string | null | undefined;
  /** Strings that stand for unknown values, in the request or in a policy. */
  readonly placeholders?: readonly string[];
}

export function toConditionKeys(values: { readonly [key: string]: string }): ConditionKeys {
  return new Map(Object.entries(values).map(([key, value]) => [key.toLowerCase(), value]));
}

type Comparison = (expected: string, actual: string) => PolicyMatch;

const COMPARISONS: { readonly [operator: string]: Comparison } = {
  StringEquals: matchExactly,
  StringEqualsIgnoreCase: (expected, actual) =>
    matchExactly(expected.toLowerCase(), actual.toLowerCase()),
  StringLike: matchPolicyPattern,
  ArnEquals: matchPolicyPattern,
  ArnLike: matchPolicyPattern,
  Bool: (expected, actual) => matchExactly(expected.toLowerCase(), actual.toLowerCase()),
};

/**
 * Every key of every operator must match one of its values. An unknown key or an unsupported
 * operator evaluates to `maybe`.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html
 */
export function evaluatePolicyCondition(
  condition: JsonValue | undefined,
  context: ConditionKeys,
): PolicyMatch {
  if (condition === undefined) return 'yes';
  if (!isObject(condition)) return 'maybe';
  return matchAll(listClauses(condition).map((clause) => evaluateClause(clause, context)));
}

interface ConditionClause {
  readonly operator: string;
  readonly key: string;
  readonly expected: readonly string[];
}

function listClauses(condition: JsonValue | undefined): readonly ConditionClause[] {
  return Object.entries(isObject(condition) ? condition : {}).flatMap(([operator, keys]) =>
    Object.entries(isObject(keys) ? keys : {}).map(([key, values]) => ({
      operator,
      key,
      expected: toPolicyValues(values),
    })),
  );
}

/** Returns the key of the first clause that is not met, and a description of the mismatch. */
export function findUnmetClause(
  condition: JsonValue | undefined,
  context: ConditionKeys,
): { readonly key: string; readonly text: string } | undefined {
  const clause = listClauses(condition).find((item) => evaluateClause(item, context) === 'no');
  if (clause === undefined) return undefined;
  const { operator, key, expected } = clause;
  const actual = context.get(key.toLowerCase());
  const found = actual === null ? 'the key is not set' : `the value is ${actual}`;
  return { key, text: `${key} ${operator} ${expected.join(' or ')}, and ${found}` };
}

/** Keys have a single value, so `ForAnyValue` and `ForAllValues` differ only for an absent key. */
function evaluateClause(
  { operator: qualified, key, expected }: ConditionClause,
  context: ConditionKeys,
): PolicyMatch {
  const { placeholders = [] } = context;
  const operator = qualified.replace(/^For(AnyValue|AllValues):/, '').replace(/IfExists$/, '');
  const actual = context.get(key.toLowerCase());
  if (actual === undefined || containsPlaceholder(key, placeholders)) return 'maybe';
  if (operator === 'Null') return expected.includes(String(actual === null)) ? 'yes' : 'no';
  if (actual === null) return matchesAbsentKey(qualified) ? 'yes' : 'no';
  const comparison = COMPARISONS[operator.replace('Not', '')];
  if (comparison === undefined) return 'maybe';
  const answer = matchAny(
    expected.map((written) => {
      const value = substituteTags(written, context);
      if (value === null) return 'no';
      const isUnknown = [value, actual].some((text) => containsPlaceholder(text, placeholders));
      return isUnknown && value !== actual ? 'maybe' : comparison(value, actual);
    }),
  );
  return operator.includes('Not') ? negateMatch(answer) : answer;
}

function matchesAbsentKey(operator: string): boolean {
  if (operator.endsWith('IfExists') || operator.startsWith('ForAllValues:')) return true;
  return operator.includes('Not') && !operator.startsWith('ForAnyValue:');
}

/**
 * Replaces variables such as `${aws:PrincipalTag/team}` whose value is known. Returns null if a tag
 * is not set, because the text then matches nothing.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_variables.html
 */
export function substituteTags(text: string, context: ConditionKeys): string | null {
  let isAbsent = false;
  const result = text.replace(/\$\{(\w+:\w+Tag\/[^,}]+)\}/gi, (variable, key: string) => {
    const value = context.get(key.toLowerCase());
    isAbsent ||= value === null;
    return value == null || containsPlaceholder(value, context.placeholders ?? [])
      ? variable
      : value;
  });
  return isAbsent ? null : result;
}

/** Wildcards are literal here, and no ARN or name contains one. */
function matchExactly(expected: string, actual: string): PolicyMatch {
  return /[*?]/.test(expected) && !expected.includes('${')
    ? 'no'
    : matchPolicyPattern(expected, actual);
}

/** Policy elements are a single value or a list. */
export function toPolicyValues(value: JsonValue | undefined): readonly string[] {
  if (value === undefined) return [];
  return (Array.isArray(value) ? value : [value]).map(String);
}

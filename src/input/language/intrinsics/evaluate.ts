import {
  formatChoices,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  MASK,
  setMember,
} from '../../../base/common/index.ts';
import { toTemplateError, toUnsupportedError } from '../errors.ts';
import { descend, flattenPath, type LinkedPath } from '../linked-path.ts';
import { formatSelectIndexError, MESSAGES } from '../messages.ts';
import { findToken } from '../parameters/no-echo.ts';
import { isDeferred, type Scope } from '../scope.ts';
import { evaluateSub } from './evaluate-sub.ts';
import {
  getMapDefault,
  type IntrinsicCall,
  parseGetAtt,
  parseIntrinsic,
  scalarToString,
} from './functions.ts';
import { createUnknownMappingError } from './inspect.ts';
import { evaluateGetAZs, evaluateImport } from './lookup-functions.ts';
import { type EvaluatedValue, KNOWN_AFTER_APPLY, NO_VALUE } from './no-value.ts';
import { applyFixedSelect, PURE_FUNCTIONS } from './pure-functions.ts';
import { deferGetAtt, evaluateRef } from './references.ts';
import { evaluateStackOutput } from './stack-output.ts';

/**
 * Evaluates a value that has passed `inspectTemplate`. Functions that depend on a resource remain
 * in place with evaluated arguments. Members and items that evaluate to AWS::NoValue are removed
 * (CloudFormation rule F27).
 */
export function evaluate(value: JsonValue, at: LinkedPath, scope: Scope): EvaluatedValue {
  if (Array.isArray(value)) return evaluateList(value, at, scope);
  if (!isObject(value)) return value;
  const call = parseIntrinsic(value);
  if (call === undefined) return evaluateMap(value, at, scope);
  return evaluateCall(call, descend(at, call.name), scope);
}

function evaluateList(list: readonly JsonValue[], at: LinkedPath, scope: Scope): JsonValue[] {
  const items: JsonValue[] = [];
  list.forEach((item, index) => {
    const result = typeof item === 'object' ? evaluate(item, descend(at, index), scope) : item;
    if (result !== NO_VALUE) items.push(result);
  });
  if (items.some((item) => isDeferred(item, scope))) scope.late.add(items);
  return items;
}

function evaluateMap(map: JsonObject, at: LinkedPath, scope: Scope): JsonObject {
  const members: JsonObject = {};
  for (const key of Object.keys(map)) {
    const member = map[key] ?? null;
    const result = typeof member === 'object' ? evaluate(member, descend(at, key), scope) : member;
    if (result === NO_VALUE) continue;
    setMember(members, key, result);
    if (isDeferred(result, scope)) scope.late.add(members);
  }
  return members;
}

function evaluateCall(
  { name, argument }: IntrinsicCall,
  at: LinkedPath,
  scope: Scope,
): EvaluatedValue {
  switch (name) {
    case 'Ref':
      return coerceNoValue(evaluateRef(String(argument), at, scope), at, scope);
    case 'Fn::GetAtt':
      return evaluateGetAtt(argument, at, scope);
    case 'Fn::If':
      return evaluateIf(argument, at, scope);
    case 'Fn::Sub':
      return evaluateSub(argument, at, { scope, evaluate });
    case 'Fn::FindInMap':
      return evaluateFindInMap(argument, at, scope);
    case 'Fn::ImportValue':
      return evaluateImport(evaluate(argument, at, hideNoEcho(scope)), at, scope);
    case 'Fn::GetStackOutput':
      return evaluateStackOutput(evaluate(argument, at, hideNoEcho(scope)), at, scope);
    case 'Fn::GetAZs':
      return evaluateGetAZs(evaluate(argument, at, scope), at, scope);
    default:
      return applyFunction(name, argument, at, scope);
  }
}

function evaluateIf(argument: JsonValue, at: LinkedPath, scope: Scope): EvaluatedValue {
  const [name, whenTrue = null, whenFalse = null] = Array.isArray(argument) ? argument : [];
  const chosen = scope.condition(String(name));
  scope.report.otherUses.push({ input: 'condition', name: String(name), at });
  return chosen
    ? evaluate(whenTrue, descend(at, 1), scope)
    : evaluate(whenFalse, descend(at, 2), scope);
}

function evaluateGetAtt(argument: JsonValue, at: LinkedPath, scope: Scope): JsonValue {
  const parts = parseGetAtt(argument);
  const attribute = parts && evaluate(parts.attribute, descend(at, 1), scope);
  if (parts === undefined || typeof attribute !== 'string') {
    throw toTemplateError(
      scope.template,
      MESSAGES.getAtt,
      at,
      'Specify the attribute name as a string.',
    );
  }
  if (findToken(attribute) !== undefined) {
    const message = 'Fn::GetAtt with an attribute name from a NoEcho parameter is not supported';
    const hint = 'Attribute names are not secret. Remove NoEcho from the parameter.';
    throw toUnsupportedError(scope.template, message, at, hint);
  }
  return deferGetAtt(String(parts.resource), attribute, at, scope);
}

/** The CLI flags that set these pseudo parameters. */
const ENVIRONMENT_FLAGS: ReadonlyMap<JsonValue | undefined, string> = new Map([
  ['AWS::AccountId', '--account'],
  ['AWS::Region', '--region'],
]);

/** The lookup uses real NoEcho values, but error messages do not. */
function evaluateFindInMap(argument: JsonValue, at: LinkedPath, scope: Scope): EvaluatedValue {
  const { template, sections } = scope;
  const [map, key, attribute] = evaluateMapKeys(argument, at, { ...scope, revealNoEcho: true });
  if (map === undefined || key === undefined || attribute === undefined) {
    throw toTemplateError(
      template,
      MESSAGES.findInMap,
      at,
      'Specify the mapping name and both keys.',
    );
  }
  const mapping = sections.mappings.get(map);
  if (mapping === undefined) {
    const [displayName = ''] = evaluateMapKeys(argument, at, hideNoEcho(scope));
    throw createUnknownMappingError(template, displayName, at, sections.mappings.keys());
  }
  const entry = getOwnMember(mapping, key);
  const value = getOwnMember(entry, attribute);
  if (value !== undefined) return Array.isArray(value) ? [...value] : value;
  const fallback = getMapDefault(argument);
  if (fallback !== undefined) return evaluate(fallback, descend(at, 3, 'DefaultValue'), scope);
  const keys = evaluateMapKeys(argument, at, hideNoEcho(scope));
  const message = `Template error: Unable to get mapping for ${keys.join('::')}`;
  const level = entry === undefined ? 0 : 1; // the level of the missing key
  const container = level === 0 ? mapping : entry;
  const known = `Available keys in ${keys[level]}: ${formatChoices(keys[level + 1] ?? '', Object.keys(isObject(container) ? container : {}))}.`;
  const keyExpression = Array.isArray(argument) ? argument[level + 1] : undefined;
  const option = ENVIRONMENT_FLAGS.get(parseIntrinsic(keyExpression ?? null)?.argument);
  const instruction =
    typeof keyExpression === 'string' && sections.parameters.has(keyExpression)
      ? ` Use !Ref ${keyExpression} to look up the parameter's value.`
      : option && ` Use ${option} to select the target environment.`;
  throw toTemplateError(template, message, at, `${known}${instruction ?? ''}`);
}

function evaluateMapKeys(
  argument: JsonValue,
  at: LinkedPath,
  scope: Scope,
): readonly (string | undefined)[] {
  const evaluated = evaluate(Array.isArray(argument) ? argument.slice(0, 3) : argument, at, scope);
  return Array.isArray(evaluated) ? evaluated.map(scalarToString) : [];
}

function hideNoEcho(scope: Scope): Scope {
  return { ...scope, revealNoEcho: false };
}

function applyFunction(name: string, argument: JsonValue, at: LinkedPath, scope: Scope): JsonValue {
  const isFixed = name === 'Fn::Select' && isFixedList(argument, scope);
  const apply = isFixed ? applyFixedSelect : PURE_FUNCTIONS[name];
  const evaluated = evaluate(argument, at, scope);
  const known = evaluated === NO_VALUE ? null : evaluated;
  if (isDeferred(known, scope) && !(name === 'Fn::Select' && canSelectEarly(known, scope))) {
    const call = { [name]: known };
    scope.late.add(call);
    return call;
  }
  const applied = apply?.(known) ?? { problem: `Template error: ${name} is unknown` };
  if ('value' in applied) return applied.value;
  // Report the missing export rather than the errors that follow from it.
  if (JSON.stringify(known).includes(KNOWN_AFTER_APPLY)) return KNOWN_AFTER_APPLY;
  const displayed = scope.revealNoEcho ? evaluate(argument, at, hideNoEcho(scope)) : known;
  const problem = name === 'Fn::Select' ? redactIndex(applied.problem, displayed) : applied.problem;
  const hint = `The arguments evaluate to ${formatArguments(displayed)}.`;
  throw toTemplateError(
    scope.template,
    problem,
    at,
    applied.hint ? `${hint} ${applied.hint}` : hint,
  );
}

/**
 * Whether each token in Fn::Select's list is one item: the list is a literal or the template's own
 * NoEcho parameter. A token from a split string or from the parent stack can stand for several.
 */
function isFixedList(argument: JsonValue, { parameters }: Scope): boolean {
  const list = Array.isArray(argument) ? argument[1] : undefined;
  const name = getOwnMember(list, 'Ref');
  return Array.isArray(list) || parameters.get(String(name))?.tokenName !== undefined;
}

/** The index of Fn::Select is the only argument that appears in CloudFormation's messages. */
function redactIndex(problem: string, argument: EvaluatedValue): string {
  const index = Array.isArray(argument) ? argument[0] : undefined;
  const isSecret = problem !== MESSAGES.select && findToken(index) !== undefined;
  return isSecret ? formatSelectIndexError(MASK) : problem;
}

/** Fn::Select needs the index and the list, but the items may be unresolved. */
function canSelectEarly(argument: JsonValue, scope: Scope): boolean {
  if (!Array.isArray(argument)) return false;
  const [index, list] = argument;
  return !isDeferred(index, scope) && Array.isArray(list);
}

function formatArguments(value: EvaluatedValue): string {
  const text = JSON.stringify(value === NO_VALUE ? null : value);
  return text.length > 100 ? `${text.slice(0, 100)}…` : text;
}

/**
 * AWS treats a parameter whose value is the string `AWS::NoValue` as no value, as observed for a
 * log group name (CloudFormation rule F27).
 */
function coerceNoValue(
  value: EvaluatedValue,
  at: LinkedPath,
  { revealNoEcho }: Scope,
): EvaluatedValue {
  const isInResource = !revealNoEcho && flattenPath(at)[0] === 'Resources';
  return isInResource && value === 'AWS::NoValue' ? NO_VALUE : value;
}

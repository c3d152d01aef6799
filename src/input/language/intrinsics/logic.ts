import { assert, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { toTemplateError } from '../errors.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { MESSAGES } from '../messages.ts';
import { parseIntrinsic, scalarToString } from './functions.ts';
import { JOIN_HINT, parseConditionReference } from './inspect-logic.ts';
import { type EvaluatedValue, NO_VALUE } from './no-value.ts';

export interface LogicContext {
  readonly template: Template;
  condition(name: string): boolean;
  /** Evaluates an operand of Fn::Equals. */
  operand(value: JsonValue, at: LinkedPath): EvaluatedValue;
  /** Returns undefined if only AWS can evaluate the function (CloudFormation rule P20). */
  ruleFunction?(name: string, argument: JsonValue, at: LinkedPath): boolean | undefined;
}

/**
 * Evaluates a boolean expression that has passed `inspectLogic`.
 *
 * @returns undefined if only AWS can evaluate it (`Fn::ValueOf` in rules)
 */
export function evaluateLogic(
  value: JsonValue,
  at: LinkedPath,
  context: LogicContext,
): boolean | undefined {
  const condition = parseConditionReference(value);
  if (condition !== undefined) return context.condition(condition);
  const call = parseIntrinsic(value);
  assert(call !== undefined, 'A condition must be a function call');
  const childPath = descend(at, call.name);
  const items = Array.isArray(call.argument) ? call.argument : [];
  const evaluateItems = () =>
    items.map((item, index) => evaluateLogic(item, descend(childPath, index), context));
  switch (call.name) {
    case 'Fn::And':
      return negate(evaluateOr(evaluateItems().map(negate)));
    case 'Fn::Or':
      return evaluateOr(evaluateItems());
    case 'Fn::Not':
      return negate(evaluateItems()[0]);
    case 'Fn::Equals':
      return areEqual(items, childPath, context);
    default:
      return context.ruleFunction?.(call.name, call.argument, childPath);
  }
}

function negate(value: boolean | undefined): boolean | undefined {
  return value === undefined ? undefined : !value;
}

function evaluateOr(values: readonly (boolean | undefined)[]): boolean | undefined {
  if (values.includes(true)) return true;
  return values.includes(undefined) ? undefined : false;
}

/** Compares operands as case-sensitive strings (CloudFormation rule F23). */
function areEqual(
  items: readonly JsonValue[],
  at: LinkedPath,
  context: LogicContext,
): boolean | undefined {
  const [left, right] = items.map((item, index) => {
    const call = parseIntrinsic(item);
    if (call?.name === 'Fn::ValueOf') return undefined;
    return toOperandString(context.operand(item, descend(at, index)), at, context.template);
  });
  return left === undefined || right === undefined ? undefined : left === right;
}

function toOperandString(value: EvaluatedValue, at: LinkedPath, template: Template): string {
  const text = value === NO_VALUE ? '' : scalarToString(value);
  if (text !== undefined) return text;
  throw toTemplateError(template, MESSAGES.equals, at, JOIN_HINT);
}

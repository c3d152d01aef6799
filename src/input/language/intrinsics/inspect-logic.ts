import { isObject, type JsonValue } from '../../../base/common/index.ts';
import { tryOrCollect } from '../collect-errors.ts';
import { didYouMean, toTemplateError } from '../errors.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { MESSAGES } from '../messages.ts';
import {
  CONDITION_FUNCTIONS,
  formatUnsupportedFunction,
  OPERAND_FUNCTIONS,
  parseIntrinsic,
  RULE_FUNCTIONS,
  scalarToString,
  VALUE_FUNCTIONS,
} from './functions.ts';
import { type Inspection, inspectValue } from './inspect.ts';
import { validateArgumentShape } from './shapes.ts';

/** Conditions and Rules each allow their own set of functions (CloudFormation rule F4). */
export interface LogicInspection extends Inspection {
  readonly section: 'Conditions' | 'Rules';
  /** Undeclared conditions, with the path of a reference to each. */
  readonly unresolvedConditions: Map<string, LinkedPath>;
}

/** Returns the name in `{ Condition: name }`. */
export function parseConditionReference(value: JsonValue): string | undefined {
  if (!isObject(value) || Object.keys(value).length !== 1) return undefined;
  const name = value['Condition'];
  return typeof name === 'string' ? name : undefined;
}

/** Validates a boolean expression: And, Or, Not, Equals, Condition or a rule function. */
export function inspectLogic(value: JsonValue, at: LinkedPath, inspection: LogicInspection): void {
  tryOrCollect(inspection.errors, () => inspectExpression(value, at, inspection));
}

function inspectExpression(value: JsonValue, at: LinkedPath, inspection: LogicInspection): void {
  const { template, sections, section } = inspection;
  const condition = parseConditionReference(value);
  if (condition !== undefined) {
    const isKnown = sections.conditions.has(condition);
    if (!isKnown) inspection.unresolvedConditions.set(condition, descend(at, 'Condition'));
    return;
  }
  const call = parseIntrinsic(value);
  if (call === undefined) throw toTemplateError(template, MESSAGES.condition, at, LOGIC_HINT);
  const childPath = descend(at, call.name);
  if (section === 'Rules' && RULE_FUNCTIONS.has(call.name)) {
    inspectRuleFunction(call.name, call.argument, childPath, inspection);
  } else if (CONDITION_FUNCTIONS.has(call.name)) {
    inspectOperation(call.name, call.argument, childPath, inspection);
  } else {
    throw createMisplacedError(call.name, childPath, inspection);
  }
}

const LOGIC_HINT = 'Use Fn::And, Fn::Or, Fn::Not, Fn::Equals or Condition.';

function inspectOperation(
  name: string,
  argument: JsonValue,
  at: LinkedPath,
  inspection: LogicInspection,
): void {
  // The argument must be a list, so `Fn::Not: { Condition: X }` is rejected.
  const problem = validateArgumentShape(name, argument);
  if (problem !== undefined) {
    throw toTemplateError(
      inspection.template,
      problem,
      at,
      'Check the number and types of the arguments.',
    );
  }
  const items = Array.isArray(argument) ? argument : [];
  items.forEach((item, index) => {
    const childPath = descend(at, index);
    if (name === 'Fn::Equals') inspectOperand(item, childPath, inspection);
    else inspectLogic(item, childPath, inspection);
  });
}

export const JOIN_HINT = 'Convert the list to a string with Fn::Join.';

/** An operand is a string, or a function of parameters that returns one. */
function inspectOperand(value: JsonValue, at: LinkedPath, inspection: LogicInspection): void {
  if (scalarToString(value) !== undefined) return;
  const { name = '', argument } = parseIntrinsic(value) ?? {};
  if (inspection.section === 'Rules' && RULE_FUNCTIONS.has(name)) return;
  if (!OPERAND_FUNCTIONS.has(name)) throw createMisplacedError(name, descend(at, name), inspection);
  const { template, sections } = inspection;
  if (name === 'Ref' && sections.parameters.get(String(argument))?.kind.list === true) {
    throw toTemplateError(template, MESSAGES.equals, at, JOIN_HINT);
  }
  inspectValue(value, at, inspection);
}

function createMisplacedError(
  name: string,
  at: LinkedPath,
  { template, section }: LogicInspection,
): Error {
  const isKnown = VALUE_FUNCTIONS.has(name) || CONDITION_FUNCTIONS.has(name);
  if (isKnown) {
    return toTemplateError(
      template,
      `Template error: Cannot use ${name} in ${section}.`,
      at,
      LOGIC_HINT,
    );
  }
  const needsTransform = name === 'Fn::Length' || name === 'Fn::ToJsonString';
  const hint = needsTransform
    ? `${name} requires the AWS::LanguageExtensions transform. Add it to the Transform section.`
    : didYouMean(name, [...CONDITION_FUNCTIONS, ...OPERAND_FUNCTIONS], LOGIC_HINT);
  return toTemplateError(template, formatUnsupportedFunction(name), at, hint);
}

const RULE_ARGUMENTS: Readonly<Record<string, number>> = {
  'Fn::Contains': 2,
  'Fn::EachMemberEquals': 2,
  'Fn::EachMemberIn': 2,
  'Fn::ValueOf': 2,
  'Fn::ValueOfAll': 2,
};

function inspectRuleFunction(
  name: string,
  argument: JsonValue,
  at: LinkedPath,
  inspection: LogicInspection,
): void {
  const count = RULE_ARGUMENTS[name];
  const isValid =
    count === undefined
      ? typeof argument === 'string'
      : Array.isArray(argument) && argument.length === count;
  if (!isValid) {
    const message = `Template error: every ${name} object requires ${count === undefined ? 'a string' : `a list of ${count} parameters`}.`;
    throw toTemplateError(inspection.template, message, at, "Check the function's arguments.");
  }
  if (!Array.isArray(argument)) return;
  argument.forEach((item, index) => {
    const childPath = descend(at, index);
    const call = parseIntrinsic(item);
    if (call !== undefined && RULE_FUNCTIONS.has(call.name)) {
      inspectRuleFunction(call.name, call.argument, descend(childPath, call.name), inspection);
    } else {
      inspectValue(item, childPath, inspection);
    }
  });
}

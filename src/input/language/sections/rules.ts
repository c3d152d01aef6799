import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import { runValidation } from '../collect-errors.ts';
import { toTemplateError } from '../errors.ts';
import { parseIntrinsic, scalarToString } from '../intrinsics/functions.ts';
import { inspectLogic, type LogicInspection } from '../intrinsics/inspect-logic.ts';
import { evaluateLogic, type LogicContext } from '../intrinsics/logic.ts';
import { NO_VALUE } from '../intrinsics/no-value.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { findBootstrapCommand } from '../parameters/ssm-parameters.ts';
import type { Scope } from '../scope.ts';

/** Validates the structure and functions of a rule. */
export function inspectRule(name: string, rule: JsonObject, inspection: LogicInspection): void {
  const at = descend(undefined, 'Rules', name);
  const { template } = inspection;
  const condition = rule['RuleCondition'];
  if (condition !== undefined) inspectLogic(condition, descend(at, 'RuleCondition'), inspection);
  const assertions = rule['Assertions'];
  if (!Array.isArray(assertions) || assertions.length === 0) {
    const message = `Template format error: Rule ${name} must have a list of Assertions`;
    const hint = 'Add an Assertions list in which each item has an Assert.';
    throw toTemplateError(template, message, at, hint);
  }
  assertions.forEach((assertion, index) => {
    const childPath = descend(at, 'Assertions', index);
    const assert = isObject(assertion) ? assertion['Assert'] : undefined;
    if (assert === undefined) {
      const message = `Template format error: Every Assertions member of rule ${name} must have an Assert`;
      throw toTemplateError(template, message, childPath, 'Add an Assert to this item.');
    }
    inspectLogic(assert, descend(childPath, 'Assert'), inspection);
  });
}

export interface TemplateRuleContext extends LogicContext {
  /** Returns the expression that defines a condition. */
  getCondition(name: string): JsonValue;
}

export function createRuleContext(scope: Scope, context: LogicContext): TemplateRuleContext {
  return {
    ...context,
    ruleFunction: (name, argument, at) =>
      evaluateRuleFunction(name, argument, { at, scope, context }),
    getCondition: (name) => scope.sections.conditions.get(name) ?? null,
  };
}

interface Assertion {
  readonly rule: string;
  readonly at: LinkedPath;
  readonly assert: JsonValue;
  readonly description?: JsonValue;
  /** Undefined if only AWS can evaluate the assertion. */
  readonly result: boolean | undefined;
}

/** Evaluates the rules whose RuleCondition is true or unknown (CloudFormation rule P20). */
export function evaluateAssertions(
  { sections }: Scope,
  context: TemplateRuleContext,
): readonly Assertion[] {
  return [...sections.rules].flatMap(
    ([rule, { RuleCondition: condition, Assertions: assertions }]) => {
      const at = descend(undefined, 'Rules', rule);
      const applies =
        condition === undefined || evaluateLogic(condition, descend(at, 'RuleCondition'), context);
      if (applies === false || !Array.isArray(assertions)) return [];
      return assertions.filter(isObject).map((assertion, index): Assertion => {
        const { Assert: assert = null, AssertDescription: description } = assertion;
        const path = descend(at, 'Assertions', index);
        const result = evaluateLogic(assert, descend(path, 'Assert'), context);
        const described = description === undefined ? {} : { description };
        return { rule, at: path, assert, result, ...described };
      });
    },
  );
}

/** Throws for false assertions and assumes that unknown ones pass (CloudFormation rule P20). */
export function enforceAssertions(
  { template, report, sections }: Scope,
  assertions: readonly Assertion[],
): void {
  runValidation((errors) => {
    for (const { rule, at, result, description } of assertions) {
      if (result === undefined) {
        report.assumptions.push(`Rule ${rule} passes (only AWS can evaluate it)`);
      }
      if (result !== false) continue;
      const described = scalarToString(description ?? null) ?? 'an assertion is not met';
      const parameter = sections.parameters.get('BootstrapVersion')?.defaultValue ?? '';
      const command = rule === 'CheckBootstrapVersion' && findBootstrapCommand(parameter);
      const hint = command
        ? `The bootstrap stack of the account is too old. Run \`${command}\` with a recent CDK CLI.`
        : `Provide parameter values that satisfy the assertion of rule ${rule}.`;
      const message = `Parameter validation failed: assertion error: ${described}`;
      errors.push(toTemplateError(template, message, at, hint));
    }
  });
}

interface RuleCall {
  readonly at: LinkedPath;
  readonly scope: Scope;
  readonly context: LogicContext;
}

function evaluateRuleFunction(
  name: string,
  argument: JsonValue,
  call: RuleCall,
): boolean | undefined {
  const [first = null, second = null] = Array.isArray(argument) ? argument : [];
  const left = evaluateStrings(first, call);
  const right = evaluateStrings(second, call);
  if (left === undefined || right === undefined) return undefined;
  switch (name) {
    case 'Fn::Contains':
      return right.every((item) => left.includes(item));
    case 'Fn::EachMemberEquals':
    case 'Fn::EachMemberIn':
      return left.every((item) => right.includes(item));
    default:
      return undefined;
  }
}

/** Returns undefined if only AWS can evaluate the argument. */
function evaluateStrings(
  value: JsonValue,
  { at, scope, context }: RuleCall,
): readonly string[] | undefined {
  const call = parseIntrinsic(value);
  if (call?.name === 'Fn::RefAll') return getValuesByType(String(call.argument), scope);
  if (call?.name === 'Fn::ValueOf' || call?.name === 'Fn::ValueOfAll') return undefined;
  const evaluated = context.operand(value, at);
  if (evaluated === NO_VALUE) return [];
  const items = Array.isArray(evaluated) ? evaluated : [evaluated];
  return items.map((item) => scalarToString(item) ?? JSON.stringify(item));
}

function getValuesByType(type: string, { parameters }: Scope): readonly string[] {
  return [...parameters.values()]
    .filter(({ model }) => model.type === type)
    .flatMap(({ value }) => value);
}

import { assertDefined, type JsonValue } from '../../../base/common/index.ts';
import { toTemplateError } from '../errors.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';
import { parseConditionReference } from '../intrinsics/inspect-logic.ts';
import { evaluateLogic, type LogicContext } from '../intrinsics/logic.ts';
import { descend } from '../linked-path.ts';
import type { TemplateSections } from './sections.ts';

interface PendingCondition {
  readonly name: string;
  readonly value: JsonValue;
  readonly needs: Iterator<string, undefined>;
}

/**
 * Returns a lazy, memoized evaluator that rejects circular conditions (CloudFormation rule F24). It
 * runs iteratively because chains of conditions can be long.
 */
export function createConditionEvaluator(
  { conditions }: TemplateSections,
  context: Omit<LogicContext, 'condition' | 'ruleFunction'>,
): (name: string) => boolean {
  const results = new Map<string, boolean>();
  const condition = (name: string) =>
    assertDefined(results.get(name), 'a condition is evaluated after its dependencies');
  const createPending = (name: string): PendingCondition => {
    const value = assertDefined(conditions.get(name), 'a referenced condition is declared');
    return { name, value, needs: findReferencedConditions(value) };
  };
  const evaluatePending = ({ name, value }: PendingCondition) => {
    const result = evaluateLogic(value, getConditionPath(name), { ...context, condition });
    results.set(name, assertDefined(result, 'conditions are decidable'));
  };
  return (requested) => {
    const chain = results.has(requested) ? [] : [createPending(requested)];
    const visiting = new Set(chain.map(({ name }) => name));
    for (let last = chain.at(-1); last !== undefined; last = chain.at(-1)) {
      const next = last.needs.next();
      if (next.done === true) {
        evaluatePending(last);
        chain.pop();
        visiting.delete(last.name);
      } else if (visiting.has(next.value)) {
        throw createCycleError(context, [...visiting], next.value);
      } else if (!results.has(next.value)) {
        chain.push(createPending(next.value));
        visiting.add(next.value);
      }
    }
    return condition(requested);
  };
}

export function* findReferencedConditions(value: JsonValue): Generator<string, undefined> {
  const name = parseConditionReference(value);
  if (name !== undefined) yield name;
  const argument = parseIntrinsic(value)?.argument;
  if (Array.isArray(argument)) for (const item of argument) yield* findReferencedConditions(item);
}

function createCycleError(
  { template }: Pick<LogicContext, 'template'>,
  visiting: readonly string[],
  name: string,
): Error {
  const names = visiting.slice(visiting.indexOf(name)).join(', ');
  const message = `Template format error: Circular dependency between conditions: [${names}]`;
  const hint = 'A condition cannot depend on itself. Remove one of the references.';
  return toTemplateError(template, message, getConditionPath(name), hint);
}

function getConditionPath(name: string) {
  return descend(undefined, 'Conditions', name);
}

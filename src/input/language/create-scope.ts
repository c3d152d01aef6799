import { evaluate } from './intrinsics/evaluate.ts';
import type { Scope } from './scope.ts';
import { createConditionEvaluator } from './sections/conditions.ts';

/** Creates a scope that hides NoEcho values and evaluates conditions lazily. */
export function createScope(
  base: Pick<Scope, 'template' | 'sections' | 'inputs' | 'lookups' | 'parameters' | 'report'>,
): Scope {
  const scope: Scope = {
    ...base,
    revealNoEcho: false,
    late: new WeakSet(),
    dependencies: new Map(),
    absent: new Map(),
    condition: createConditionEvaluator(base.sections, {
      template: base.template,
      operand: (value, at) => evaluate(value, at, { ...scope, revealNoEcho: true }),
    }),
  };
  return scope;
}

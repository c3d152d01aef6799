// Whether a changed default reaches a deployed stack depends on the command that updates it.

import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import { getDeclarations, getDefault } from '../../../../deploy/workspace/stored-parameters.ts';
import { type GroupChange, narrowChange, type Trial } from './trial.ts';

const EXPLANATION =
  '"aws cloudformation deploy" keeps the previous value, but "update-stack" and a new stack use the default.';

/** Updates the stacks with their new defaults, where the main run keeps those of the base. */
export function planNewDefaults(change: GroupChange): readonly Trial[] {
  const { group, base } = change;
  const edited = change.head.filter((stack) => listChangedDefaults(stack, base).length > 0);
  if (edited.length === 0) return [];
  const narrow = (stacks: readonly StackTarget[]) =>
    narrowChange(
      change,
      stacks.map(({ stackName }) => stackName),
    ).head;
  const head = narrow(edited).map((stack) => {
    const changed = listChangedDefaults(stack, base);
    const { previousParameters: all = Object.keys(getDeclarations(stack)) } = stack;
    return { ...stack, previousParameters: all.filter((name) => !changed.includes(name)) };
  });
  const reaches = edited.map((stack) => ({ stack, reached: narrow([stack]) }));
  const conditions = head.map(({ stackName }) => {
    const names = reaches
      .filter(({ reached }) => reached.some((one) => one.stackName === stackName))
      .flatMap(({ stack }) => listChangedDefaults(stack, base));
    return [stackName, `With the new default of ${[...new Set(names)].join(', ')}`] as const;
  });
  return [
    {
      variation: { kind: 'update', group, head },
      conditions: new Map(conditions),
      explanation: EXPLANATION,
    },
  ];
}

/** Omits the parameters that have a value, or that the deploy command certainly leaves as they are. */
function listChangedDefaults(stack: StackTarget, base: readonly StackTarget[]): readonly string[] {
  const old = base.find(({ stackName }) => stackName === stack.stackName);
  if (old === undefined) return [];
  return (stack.openParameters ?? []).filter((name) => {
    if (Object.hasOwn(stack.parameters, name)) return false;
    const before = old.parameters[name] ?? getDefault(getDeclarations(old), name);
    const after = getDefault(getDeclarations(stack), name);
    return before !== undefined && after !== undefined && before !== after;
  });
}

// If no file says which allowed value is deployed, one that works does not clear the others.

import { getAtPath, toArray } from '../../../../base/common/index.ts';
import { listRelatedNames } from '../../../../deploy/checks/update-cost/stack-edits.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { ResultDocument } from '../../../../output/result/index.ts';
import { type GroupChange, narrowChange, type Trial } from './trial.ts';

/** For one group (`docs/reference/pull-request-check.md`). */
const TRIALS_MAX = 12;

/** Updates a stack with each value that its base allows for a parameter near the change. */
export function planAllowedValues(
  change: GroupChange,
  inventions: ResultDocument['inventions'],
): readonly Trial[] {
  const cases = change.head.flatMap((stack) => {
    const old = change.base.find(({ stackName }) => stackName === stack.stackName);
    const open = inventions.filter(
      ({ kind, name }) =>
        kind === 'parameter' && listAllowed(old, name)[1] && !Object.hasOwn(stack.parameters, name),
    );
    const related = old && open[0] ? listRelatedNames(old, stack) : new Set();
    return [...new Set(open.map(({ name }) => name))]
      .filter((name) => related.has(name))
      .flatMap((name) => {
        // A removed value comes first, and then the ends of the list, which often ascends.
        const [all, kept] = [listAllowed(old, name), listAllowed(stack, name)];
        const rank = (value: string, at: number): number =>
          kept[0] && !kept.includes(value) ? -1 : Math.min(at, all.length - 1 - at);
        return all.map((value, at) => ({ stack, name, value, rank: rank(value, at) }));
      });
  });
  return cases
    .sort((a, b) => a.rank - b.rank)
    .slice(0, TRIALS_MAX)
    .map(({ stack, name, value }) => {
      const state = (one: StackTarget): StackTarget =>
        one.stackName === stack.stackName
          ? { ...one, parameters: { ...one.parameters, [name]: value } }
          : one;
      const narrowed = narrowChange(change, [stack.stackName]);
      const head = narrowed.head.map(state);
      return {
        variation: { kind: 'update', group: change.group, head },
        control: narrowed.base.map(state),
        conditions: new Map(head.map(({ stackName }) => [stackName, `If ${name} is ${value}`])),
        explanation: `No file says which allowed value is deployed. To state it, add to overcast-cfn.yml:  stacks: { ${stack.stackName}: { parameters: { ${name}: <value> } } }`,
      };
    });
}

function listAllowed(stack: StackTarget | undefined, name: string): readonly string[] {
  const allowed = stack && getAtPath(stack.template.body, ['Parameters', name, 'AllowedValues']);
  return toArray(allowed).map(String);
}

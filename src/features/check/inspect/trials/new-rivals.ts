// Linked templates that claim the same name get separate accounts, because they can be alternatives.

import { listNeeded } from '../../../../deploy/project/stack-order.ts';
import type { BaseRevision } from '../../load/base-revision.ts';
import type { Comparison } from '../../simulate/check-environment.ts';
import type { Trial } from './trial.ts';

/** Updates the stacks that the change makes rivals in one account. */
export function planNewRivals({ loaded, base }: Comparison): readonly Trial[] {
  const byName = new Map(base.head.stacks.map((stack) => [stack.name, stack]));
  return listNewRivals(base).map((names) => {
    const stacks = listNeeded(names, byName).map((stack) => ({ ...stack, group: names.join() }));
    const joined = { ...base, head: { ...base.head, stacks, apps: [], unused: [] } };
    const condition = `If ${names.join(' and ')} are both deployed`;
    return {
      variation: { kind: 'project', base: joined, head: loaded },
      conditions: new Map(stacks.map(({ name }) => [name, condition])),
      isRelevant: ({ severity }) => severity === 'error',
      replacement: {
        code: 'MAY-BE-REJECTED',
        hint: 'Give each stack its own name, port or priority. If only one of them is deployed, suppress this warning.',
      },
    };
  });
}

/** Lists the pairs in which a stack of the base gets its first rival. */
function listNewRivals({ head, project }: BaseRevision): readonly (readonly string[])[] {
  const wasAlone = (name: string): boolean =>
    project.stacks.some((old) => old.name === name && old.rivals === undefined);
  return head.stacks
    .flatMap(({ name, rivals = [] }) =>
      rivals.filter((rival) => name < rival).map((rival) => [name, rival]),
    )
    .filter((names) => names.some(wasAlone));
}

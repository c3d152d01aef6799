// Opens a base for a check against the facts of an account.

import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { isSameStack } from '../../../deploy/targets/base-targets.ts';
import {
  getDeployedParameters,
  preferDeployedValues,
} from '../../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import { type OpenedBase, openBaseStacks } from './open-base.ts';

/** Omits the stacks that only the base has, because the account says whether they exist. */
export async function openAccountBase(
  base: BaseRevision,
  groups: readonly StackGroup[],
  request: CheckRequest,
  facts: Scenario,
): Promise<OpenedBase> {
  const opened = await openBaseStacks(base, groups, request, facts);
  const bases = [...opened.groups].map(([group, own]) => {
    const stacks = own.stacks
      .filter((old) => group.stacks.some((next) => isSameStack(old, next)))
      .map((old) => preferDeployedValues(old, facts.world));
    return [group, { ...own, stacks }] as const;
  });
  return { ...opened, groups: new Map(bases) };
}

/** The base's version of a given image is made up, and the account has the real one. */
export function preferDeployedImages(stack: StackTarget, { world }: Scenario): StackTarget {
  const values = Object.entries(getDeployedParameters(world, stack.stackName)).filter(([name]) =>
    stack.earlierImageParameters?.includes(name),
  );
  return { ...stack, parameters: { ...stack.parameters, ...Object.fromEntries(values) } };
}

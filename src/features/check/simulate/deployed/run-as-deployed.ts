// Runs a group as it is deployed, and lets its guesses excuse what rests on them.

import type { StackGroup } from '../../../../deploy/project/stack-groups.ts';
import type { OpenedEnvironment } from '../../open/open-environment.ts';
import type { Route } from '../select-route.ts';
import type { GroupRun, Stacks } from './group-run.ts';
import { runWithGuesses } from './guessed-links.ts';

/** @param stacks - Those of the group that are simulated */
export async function runAsDeployed(
  group: StackGroup,
  stacks: Stacks,
  { deploy, updater }: Route,
  opened: OpenedEnvironment,
): Promise<GroupRun> {
  const before = opened.command.base && updater?.getBaseStacks(group);
  // A CDK app states its stacks and their order.
  if (group.app || stacks.length < 2)
    return runWithGuesses(stacks, { deploy, before }, opened.project);
  const { decideDeployedGroup } = await import('./deployed-group.ts');
  const { runWithExcuses } = await import('./excuses.ts');
  return runWithExcuses(decideDeployedGroup(stacks, before, opened), deploy);
}

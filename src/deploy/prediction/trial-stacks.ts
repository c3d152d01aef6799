import { findStack } from '../../cloudformation/engine/index.ts';
import type { StackResult } from '../../output/result/index.ts';
import { selectAcrossVersions, selectAffectedStacks } from '../planning/affected-stacks.ts';
import type { StackTarget } from '../targets/targets.ts';
import type { Transaction } from '../workspace/transaction.ts';

/** The deployment that a trial repeats. */
export interface TrialBaseline {
  /** The state before the deployment. */
  readonly before: Transaction;
  readonly targets: readonly StackTarget[];
  readonly results: readonly StackResult[];
}

/**
 * Selects the stacks of a trial. An omitted stack keeps its old resources, so every update is repeated
 * unless the deployed templates show that it does not matter.
 *
 * @param subjects - The names of the stacks that the trial is about
 * @param stacks - All stacks, as the trial deploys them
 */
export function selectTrialStacks(
  { before, targets, results }: TrialBaseline,
  subjects: readonly string[],
  stacks: readonly StackTarget[] = targets,
): ReturnType<typeof selectAffectedStacks> {
  const unchanged = results.filter(({ events, failure }) => events.length === 0 && !failure);
  const updated = stacks.filter(({ place, stackName }) =>
    before.worlds
      .flatMap(({ engine }) => findStack(engine, place, stackName) ?? [])
      .some(({ stackId }) => !unchanged.some((result) => result.stackId === stackId)),
  );
  if (updated.length > 0 && updated.every(({ deployedAs }) => deployedAs)) {
    const deployed = targets.flatMap(({ deployedAs }) => deployedAs ?? []);
    return selectAcrossVersions(stacks, subjects, [targets, deployed]);
  }
  const names = [...subjects, ...updated.map(({ stackName }) => stackName)];
  return selectAffectedStacks(stacks, names, targets);
}

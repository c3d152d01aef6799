import { toEnvironmentKey } from '../../base/common/index.ts';
import { listStackTree } from '../../cloudformation/engine/index.ts';
import { getLiveStack, isDeployed, type StackOutcome } from '../outcomes/stack-outcome.ts';

export const NO_DRIFT =
  'The deployed resources still exist and have not been changed outside CloudFormation (no drift)';

const LINKED_ROLE =
  "The account has the service-linked role AWSServiceRoleForECS (without it, the account's first cluster fails if it lists capacity providers)";

/** States the facts about the account that a successful operation relies on and no template shows. */
export function addAccountAssumptions(outcome: StackOutcome): StackOutcome {
  const { world, result, ended, assumptions } = outcome;
  const root = ended && isDeployed(result) ? getLiveStack(outcome) : undefined;
  if (root === undefined) return outcome;
  if (result.status === 'UPDATE_COMPLETE')
    return { ...outcome, assumptions: [...assumptions, NO_DRIFT] };
  const needsRole =
    world.accounts[toEnvironmentKey(root.place)]?.ecs.hasLinkedRole === undefined &&
    listStackTree(world.engine, root)
      .flatMap(({ resources }) => Object.values(resources))
      .some(
        ({ type, properties: { CapacityProviders: providers } }) =>
          type === 'AWS::ECS::Cluster' && Array.isArray(providers) && providers.length > 0,
      );
  return needsRole ? { ...outcome, assumptions: [...assumptions, LINKED_ROLE] } : outcome;
}

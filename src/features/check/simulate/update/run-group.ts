import { assertDefined } from '../../../../base/common/index.ts';
import { describesAccount } from '../../../../deploy/pipeline/unread-facts.ts';
import { reportUnusable } from '../../../../deploy/project/open-templates.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../../deploy/workspace/workspace.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import {
  deployEachStack,
  deployEphemeral,
  deployOnce,
  deployOnFacts,
  type OpenedInputs,
} from '../../../stacks/index.ts';
import {
  isReusable,
  type ReusingRequest,
  reuseOutcomes,
  type SimulationInputs,
} from '../reuse/reuse-outcomes.ts';

/**
 * Deploys stacks in a new throwaway account.
 *
 * @param isExcused - Selects the errors that are no reason to read the history
 */
export type GroupDeployer = (
  stacks: readonly StackTarget[],
  isExcused?: (error: FindingResult) => boolean,
) => Promise<Outcome>;

export function createGroupDeployer(
  workspace: Workspace,
  shared: ReusingRequest,
  { scenario, runtimeReason }: Required<Pick<OpenedInputs, 'scenario' | 'runtimeReason'>>,
  local?: OpenedInputs['local'],
): GroupDeployer {
  return async (stacks) => {
    const names = stacks.map(({ stackName }) => stackName);
    const request = { ...shared, stacks: names, stackName: names[0] ?? '' };
    const inputs = { request, scenario, runtimeReason, versions: [stacks] };
    const deploy = createStacks.bind(undefined, workspace, local);
    const [outcome] =
      request.reusesStacks &&
      stacks.length > 1 &&
      isReusable(request) &&
      !describesAccount(scenario)
        ? await (await import('../reuse/reuse-stacks.ts')).reuseStacks(inputs, deploy)
        : await reuseOutcomes(inputs, async (watched) => [await deploy(watched)]);
    return assertDefined(outcome, 'the stacks were deployed');
  };
}

function createStacks(
  workspace: Workspace,
  local: OpenedInputs['local'],
  { request, versions: [stacks = []], ...others }: SimulationInputs,
  reused?: OpenedInputs['reused'],
): Promise<Outcome> {
  const inputs = { ...others, stacks, notes: [], reused, local };
  const { scenario } = inputs;
  if (scenario !== undefined && describesAccount(scenario))
    return deployOnFacts(workspace, request, { ...inputs, scenario }, deployOnce);
  return deployEphemeral(workspace, request, (account, resolved) =>
    deployOnce(account, resolved, inputs),
  );
}

/** Gives every stack a result, even if one has an input that cannot be used. */
export function runGroup(
  stacks: readonly StackTarget[],
  deploy: GroupDeployer,
): Promise<readonly Outcome[]> {
  return deployEachStack(stacks, (rest) =>
    deploy(rest).catch((error: unknown) => ({
      result: reportUnusable(error, rest[0]?.stackName ?? ''),
      interrupted: false,
    })),
  );
}

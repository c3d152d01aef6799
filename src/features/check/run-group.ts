import { assertDefined } from '../../base/common/index.ts';
import { receiveAbort } from '../../base/host/index.ts';
import { describesAccount } from '../../deploy/pipeline/unread-facts.ts';
import type { Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { ResultDocument, StackResult } from '../../output/result/index.ts';
import { deployEphemeral, deployOnce, deployOnFacts, type OpenedInputs } from '../stacks/index.ts';
import { omitStacks } from './borrowed-stacks.ts';
import { type DeploymentInputs, reuseOutcomes } from './reuse-outcomes.ts';
import { reportUnusable } from './unchecked.ts';

/** Deploys stacks in a new throwaway account. */
export type GroupDeployer = (stacks: readonly StackTarget[]) => Promise<Outcome>;

export function createGroupDeployer(
  workspace: Workspace,
  shared: ResolvedDeploy,
  { scenario, runtimeReason }: Required<Pick<OpenedInputs, 'scenario' | 'runtimeReason'>>,
): GroupDeployer {
  return async (stacks) => {
    const names = stacks.map(({ stackName }) => stackName);
    const request = { ...shared, stacks: names, stackName: names[0] ?? '' };
    const [outcome] = await reuseOutcomes(
      { request, scenario, runtimeReason, versions: [stacks] },
      async (inputs) => [await createStacks(workspace, inputs)],
    );
    return assertDefined(outcome, 'the stacks were deployed');
  };
}

function createStacks(
  workspace: Workspace,
  { request, versions: [stacks = []], ...others }: DeploymentInputs,
): Promise<Outcome> {
  const inputs = { ...others, stacks, notes: [] };
  const { scenario } = inputs;
  if (scenario !== undefined && describesAccount(scenario))
    return deployOnFacts(workspace, request, { ...inputs, scenario }, deployOnce);
  return deployEphemeral(workspace, request, (account, resolved) =>
    deployOnce(account, resolved, inputs),
  );
}

/**
 * A rejected stack stops the others, and a failed one those that depend on it, so they are deployed
 * again without it. Its exports and outputs then get placeholders.
 *
 * @returns an outcome for each set of such stacks, and one for the rest
 */
export async function runGroup(
  stacks: readonly StackTarget[],
  deploy: GroupDeployer,
): Promise<readonly Outcome[]> {
  const [first] = stacks;
  if (first === undefined) return [];
  await receiveAbort();
  const outcome = await deploy(stacks).catch((error: unknown) => ({
    result: reportUnusable(error, first.stackName),
    interrupted: false,
  }));
  const { result, interrupted } = outcome;
  const blockers = result.stacks.filter((stack) => isRejected(stack) || isBlocking(stack, result));
  const rest = stacks.filter(({ stackName }) =>
    blockers.every((stack) => stack.stackName !== stackName),
  );
  const isComplete = rest.every(({ stackName }) =>
    result.stacks.some((stack) => stack.stackName === stackName),
  );
  if (interrupted || isComplete || rest.length === stacks.length || lacksRuntime(result))
    return [outcome];
  const { skippedStacks, ...document } = result;
  const others = result.stacks.filter((stack) => !stack.parent && !blockers.includes(stack));
  const hasRun = !blockers.every(isRejected);
  const blocked: ResultDocument = {
    ...omitStacks(document, others),
    assumptions: [
      ...(hasRun ? result.assumptions : []),
      ...blockers.map(
        ({ stackName }) => `Stack ${stackName} provides what other stacks need from it`,
      ),
    ],
    inventions: hasRun ? result.inventions : [],
  };
  return [{ result: blocked, interrupted }, ...(await runGroup(rest, deploy))];
}

function isBlocking({ parent, stackName }: StackResult, result: ResultDocument): boolean {
  const { skippedStacks = [] } = result;
  return parent === null && skippedStacks.some(({ blockedBy }) => blockedBy === stackName);
}

function isRejected({ parent, operation, failure }: StackResult): boolean {
  return parent === null && operation === null && failure !== null;
}

/** No other stack would fare better. */
export function lacksRuntime({ stacks }: ResultDocument): boolean {
  return stacks.some(({ failure }) => failure?.code === 'EngineUnavailable');
}

// Deploys stacks past their faults and without tasks, so that their services exist.

import { isErrorFinding } from '../../base/findings/index.ts';
import type { StackReport } from '../../deploy/documents/result-document.ts';
import { deployStacks } from '../../deploy/execution/deploy-stacks.ts';
import { createRunner, type OperationRunner } from '../../deploy/execution/run-operation.ts';
import type { StackOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import type { DeployContext, DeployPlan } from '../../deploy/planning/plan-stacks.ts';
import { omitProgress, type ResolvedDeploy } from '../../deploy/requests/index.ts';
import { toBasePurpose } from '../../deploy/requests/purpose.ts';
import { omitBaseParameters } from '../../deploy/targets/base-targets.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { locateTargets } from '../../deploy/workspace/locate-stack.ts';
import { forkTransaction } from '../../deploy/workspace/transaction.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { planWithPlaceholders } from './deploy-placeholders.ts';
import { seedAndPlan } from './seed-and-plan.ts';

export interface ContinuedStacks {
  readonly targets: readonly StackTarget[];
  readonly plan: DeployPlan;
  readonly done: readonly StackOutcome[];
  readonly rejections: readonly StackReport[];
}

/**
 * Takes a resource that fails as created, and omits the parts of a template that are rejected. A
 * stack that is rejected as a whole is left out.
 */
export async function deployContinued(
  outer: DeployContext,
  requested: readonly StackTarget[],
  runner: OperationRunner,
  rejections: readonly StackReport[] = [],
): Promise<ContinuedStacks> {
  const quiet = omitProgress(outer.request, 'interruptible');
  const request = toBasePurpose(quiet, 'deployed-base');
  const context = { ...outer, request, inspectsOnlyFailures: true };
  const targets = await choosePlaceholders(context, requested);
  const session = context.tx.session(context.defaultRuntime);
  const stackNames = targets.map(({ stackName }) => stackName);
  session.world.holdsServices = true;
  session.world.continuation = { stackNames, rejections: new Map() };
  const plan = seedAndPlan(context, targets);
  if ('rejection' in plan) {
    const { stackName } = plan.rejection.result;
    const valid = requested.filter((target) => target.stackName !== stackName);
    const rest = valid.length < requested.length ? valid : [];
    return deployContinued(outer, rest, runner, [...rejections, plan.rejection]);
  }
  // An unavailable engine is no fault of the first stack.
  await runner.connect(session);
  const done = await deployStacks(context, targets, plan.all, runner);
  return { targets, plan, done, rejections };
}

/** Searches in the simulation, as for any deployment, and then behind the faults that remain. */
async function choosePlaceholders(
  context: DeployContext,
  requested: readonly StackTarget[],
): Promise<readonly StackTarget[]> {
  const worlds = context.tx.worlds.filter(({ kind }) => kind === 'simulation');
  const search = (targets: readonly StackTarget[], continues: boolean) => {
    const tx = forkTransaction({ worlds });
    const { world } = tx.session('simulation');
    if (continues) world.continuation = { rejections: new Map() };
    else delete world.continuation;
    const simulated = { ...context, tx, defaultRuntime: 'simulation' } as const;
    return planWithPlaceholders(simulated, targets, (stacks) => seedAndPlan(simulated, stacks));
  };
  const { targets, findings } = await search(requested, false);
  return findings.some(isErrorFinding) ? (await search(targets, true)).targets : targets;
}

/** Deploys versions of some stacks after one another in the simulation, and describes each. */
export async function simulateContinued<T>(
  input: ResolvedDeploy,
  versions: readonly (readonly StackTarget[])[],
  scenario: Scenario | undefined,
  describe: (world: World, stacks: ContinuedStacks) => T,
): Promise<readonly T[]> {
  const { timeoutInMinutes, stabilizeTimeoutMs, ...options } = omitProgress(input);
  const request = { ...options, runtime: 'simulation', runFunctions: false } as const;
  const tx = forkTransaction({ worlds: [] });
  const known = { hidden: {}, secrets: {} };
  const context = { tx, request, scenario, known, defaultRuntime: 'simulation' } as const;
  const runner = createRunner(tx, { ...request, predict: false }, known, {});
  const described: T[] = [];
  for (const [index, stacks] of versions.entries()) {
    const next = stacks.map((stack) => omitBaseParameters(stack, versions[index - 1] ?? []));
    const done = await deployContinued(context, locateTargets(next, tx.worlds, request), runner);
    described.push(describe(tx.session('simulation').world, done));
  }
  return described;
}

// Runs the trials of one deployment, and creates the stacks that they share only once.

import type { Timing } from '../../aws/ecs/index.ts';
import { isDeployed } from '../outcomes/stack-outcome.ts';
import type { StackPlan } from '../planning/plan-deploy.ts';
import { type DeployContext, planAll } from '../planning/plan-stacks.ts';
import { computeDeployOrder } from '../planning/stack-order.ts';
import type { StackTarget } from '../targets/targets.ts';
import { forkTransaction, getRegistry, type Transaction } from '../workspace/transaction.ts';
import { deployInFork, type PredictedRun, predictDeploy, toPredictedRun } from './predict.ts';

/** Like `predictDeploy`, from the state that the runner was created with. */
export type TrialRunner = (
  targets: readonly StackTarget[],
  timing: Timing,
  planned?: readonly StackPlan[],
) => Promise<PredictedRun>;

/** The state after some stacks, from which the others can be deployed. */
interface Checkpoint {
  readonly targets: readonly StackTarget[];
  readonly timing: Timing;
  readonly tx: Transaction;
  readonly run: PredictedRun;
}

/** @param originals - The stacks as they are without any edit */
export function createTrialRunner(
  context: DeployContext,
  before: Transaction,
  originals: readonly StackTarget[],
): TrialRunner {
  const checkpoints: Checkpoint[] = [];
  const reach = async (
    plans: readonly StackPlan[],
    targets: readonly StackTarget[],
    timing: Timing,
  ): Promise<Checkpoint> => {
    const known = checkpoints.find(
      (one) =>
        one.timing === timing &&
        one.targets.length === targets.length &&
        one.targets.every((target, at) => target === targets[at]),
    );
    if (known) return known;
    const { tx, done } = await deployInFork(context, before, targets, timing, plans);
    const checkpoint = { targets, timing, tx, run: toPredictedRun(tx, done) };
    checkpoints.push(checkpoint);
    return checkpoint;
  };
  return async (targets, timing, given) => {
    // The results of functions are replayed in the order of their calls.
    if (targets.length < 2 || context.functions)
      return predictDeploy(context, before, targets, timing, given);
    const plans = given ?? planInFork(context, before, targets);
    const shared = selectShared(plans, (at) => originals.some((one) => one === targets[at]));
    const select = <Item>(all: readonly Item[], isShared: boolean): readonly Item[] =>
      all.filter((_, at) => shared.includes(at) === isShared);
    const start =
      shared.length > 0 && (await reach(select(given ?? [], true), select(targets, true), timing));
    const roots = start ? start.run.results.filter(({ parent }) => parent === null) : [];
    if (!start || roots.length < shared.length || !roots.every(isDeployed))
      return predictDeploy(context, before, targets, timing, given);
    return joinRuns(
      start.run,
      await predictDeploy(context, start.tx, select(targets, false), timing),
    );
  };
}

/** Returns no plan if a stack is rejected. The deployment reports that. */
function planInFork(
  context: DeployContext,
  before: Transaction,
  targets: readonly StackTarget[],
): readonly StackPlan[] {
  const plan = planAll(
    { ...context, tx: forkTransaction(before), known: { ...context.known } },
    targets,
  );
  return 'rejection' in plan ? [] : plan.all;
}

/**
 * Selects unedited stacks for which every other stack waits. A deployment that stops after them and
 * then goes on is therefore the same as a whole one.
 */
function selectShared(
  plans: readonly StackPlan[],
  isOriginal: (index: number) => boolean,
): readonly number[] {
  const awaited: Set<number>[] = [];
  for (const direct of computeDeployOrder(plans, getRegistry()))
    awaited.push(new Set(direct.flatMap((at) => [at, ...(awaited[at] ?? [])])));
  // The checks of an update compare the account before it with that after all stacks.
  const isFixed = (at: number): boolean =>
    isOriginal(at) && (plans[at]?.existing === undefined || plans[at].step === 'nothing');
  let shared = [...plans.keys()].filter(
    (at) => awaited.some((all) => all.has(at)) && [at, ...(awaited[at] ?? [])].every(isFixed),
  );
  for (let count = -1; count !== shared.length;) {
    count = shared.length;
    const others = awaited.filter((_, at) => !shared.includes(at));
    shared = shared.filter((at) => others.every((all) => all.has(at)));
  }
  return shared.some((at) => plans[at]?.step !== 'nothing') ? shared : [];
}

function joinRuns(first: PredictedRun, second: PredictedRun): PredictedRun {
  return {
    ...second,
    results: [...first.results, ...second.results],
    schedules: new Map([...(first.schedules ?? []), ...(second.schedules ?? [])]),
    findings: [...first.findings, ...second.findings],
  };
}

import { receiveAbort, reuseWork } from '../../base/host/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { lintPlannedStack } from '../../deploy/planning/check-request.ts';
import {
  applyChoices,
  type PlaceholderAttempt,
} from '../../deploy/planning/placeholder-retries.ts';
import {
  type FinishedSearch,
  searchPlaceholders,
} from '../../deploy/planning/placeholder-search.ts';
import {
  createSurveyor,
  findRootName,
  type Survey,
} from '../../deploy/planning/placeholder-survey.ts';
import { sharePlaceholders } from '../../deploy/planning/placeholder-table.ts';
import {
  type DeployContext,
  getSession,
  type planAll,
  toPlanArguments,
} from '../../deploy/planning/plan-stacks.ts';
import { type PredictedRun, predictDeploy } from '../../deploy/prediction/predict.ts';
import type { TrialRunner } from '../../deploy/prediction/trial-runner.ts';
import type { TrialBaseline } from '../../deploy/prediction/trial-stacks.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import {
  forkTransaction,
  runTransaction,
  type Transaction,
} from '../../deploy/workspace/transaction.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { identifySimulation } from './reuse-key.ts';

type Plan = ReturnType<typeof planAll>;

interface PlannedAttempt extends PlaceholderAttempt {
  readonly plan: Plan;
  /** The AWS prediction for a simulation of the plan, which then need not be made again. */
  readonly prediction?: PredictedRun;
}

/**
 * Plans the stacks with placeholders that work, if it finds any. Each attempt is the AWS prediction,
 * which runs in a copy, so the deployment itself happens once.
 */
export async function planWithPlaceholders(
  context: DeployContext,
  requested: readonly StackTarget[],
  planStacks: (targets: readonly StackTarget[]) => Plan,
): Promise<PlannedAttempt> {
  const { invent, predict, execute, runFunctions } = context.request;
  const survey = createSurveyor((target) => toPlanArguments(context, target));
  const inherited = requested.map((target) => inheritChoices(context, target));
  const separate = planStacks(inherited);
  const differs = 'all' in separate && separate.hasDifferentValues;
  const initial = differs ? sharePlaceholders(survey(inherited)) : inherited;
  const needsPrediction = predict && execute && !runFunctions;
  const plan = initial.every((one) => inherited.includes(one)) ? separate : planStacks(initial);
  await receiveAbort();
  if (!invent || (!needsPrediction && !mayHaveChoices(survey(initial))))
    return { targets: initial, plan, findings: [] };
  // A copy of a stack that has containers cannot run before they have been observed.
  const hasContainers = initial.some((target) => isRealTime(getSession(context, target).world));
  const request = { ...context.request, runFunctions: false };
  const trial = { ...context, request, inspectsOnlyFailures: true };
  const tx = needsPrediction || hasContainers ? context.tx : omitWaivers(context.tx);
  let runTrial: TrialRunner | undefined;
  const judge = async (
    targets: readonly StackTarget[],
    plan: Plan,
    earlier?: PredictedRun,
  ): Promise<PlannedAttempt> => {
    if ('rejection' in plan) return { targets, plan, findings: plan.rejection.findings };
    if (hasContainers) return { targets, plan, findings: plan.all.flatMap(lintPlannedStack) };
    const predict = async (stacks: readonly StackTarget[]): Promise<PredictedRun> => {
      const plans = plan.all.filter((_, at) => stacks.some((one) => one === targets[at]));
      // An attempt with all stacks can become the prediction, whose findings involve each of them.
      if (targets.length === initial.length) return predictDeploy(trial, tx, stacks, 'aws', plans);
      const { createTrialRunner } = await import('../../deploy/prediction/trial-runner.ts');
      runTrial ??= createTrialRunner(trial, tx, initial);
      return runTrial(stacks, 'aws', plans);
    };
    const prediction =
      earlier && targets.length === initial.length
        ? await revisePrediction({ ...earlier, before: tx, targets: initial }, targets, predict)
        : await predict(targets);
    return { targets, plan, findings: prediction.findings, ...(!runFunctions && { prediction }) };
  };
  const first = await judge(initial, plan);
  const run = (targets: readonly StackTarget[]) =>
    judge(targets, planStacks(targets), first.prediction);
  return searchPlaceholders(first, { survey, run, finished: shareSearches(context) });
}

function mayHaveChoices(surveys: readonly Survey[]): boolean {
  return (
    surveys.some((one) => one.unknowns[0]) || surveys.some((one) => one.listChoices().choices[0])
  );
}

/** The revisions of a check mostly repeat the errors of a stack, and so its search. */
function shareSearches({
  tx,
  request,
  scenario,
}: DeployContext): Map<string, FinishedSearch> | undefined {
  if (tx.worlds.some(({ engine }) => Object.keys(engine.stacks).length > 0)) return undefined;
  const { purpose, ...options } = request;
  const key = identifySimulation({ ...options, stacks: [], stackName: '', predict: true }, [], {
    scenario,
  });
  return reuseWork(`searches ${key}`, () => new Map<string, FinishedSearch>());
}

/** Keeps the predictions of the stacks that the new values do not affect. */
async function revisePrediction(
  earlier: TrialBaseline & PredictedRun,
  targets: readonly StackTarget[],
  predict: (stacks: readonly StackTarget[]) => Promise<PredictedRun>,
): Promise<PredictedRun> {
  // Most runs need no retry.
  const { selectTrialStacks } = await import('../../deploy/prediction/trial-stacks.ts');
  const changed = targets.flatMap((one) => (earlier.targets.includes(one) ? [] : one.stackName));
  const { affected, simulated } = selectTrialStacks(earlier, changed, targets);
  const run = await predict(simulated);
  if (simulated.length === targets.length) return run;
  const isAffected = ({ stackName }: { readonly stackName: string }): boolean =>
    affected.has(findRootName(stackName, targets) ?? '');
  return {
    ...run,
    results: [
      ...earlier.results.filter((one) => !isAffected(one)),
      ...run.results.filter(isAffected),
    ],
    findings: [
      ...earlier.findings.filter((one) => !isAffected(one)),
      ...run.findings.filter(isAffected),
    ],
  };
}

/** An update starts with the placeholders of its base, because others would be a change. */
function inheritChoices(context: DeployContext, target: StackTarget): StackTarget {
  const { base, engine, settings } = getSession(context, target).world;
  const stack = base && findStack(engine, target.place, target.stackName);
  const choices = stack && settings[stack.stackId]?.substitutions?.choices;
  return choices ? applyChoices(target, choices) : target;
}

/** A base is deployed despite its faults, which would hide that a placeholder does not work. */
function omitWaivers(tx: Transaction): Transaction {
  if (!tx.worlds.some(({ base }) => base?.isDeploying)) return tx;
  const fork = forkTransaction(tx);
  for (const world of fork.worlds) delete world.base;
  return fork;
}

/** Gives two revisions the placeholders that suit both. A stack that already has them is the same object. */
export async function fitRevisions(
  workspace: Workspace,
  context: Pick<DeployContext, 'request' | 'scenario'>,
  base: readonly StackTarget[],
  head: readonly StackTarget[],
): Promise<Record<'base' | 'head', readonly StackTarget[]>> {
  const fitted = sharePlaceholders(
    (await surveyRevisions(workspace, context, [base, head])).flat(),
  );
  return { base: fitted.slice(0, base.length), head: fitted.slice(base.length) };
}

/** Surveys each revision in an empty account. */
export function surveyRevisions(
  { clock }: Workspace,
  { request, scenario }: Pick<DeployContext, 'request' | 'scenario'>,
  revisions: readonly (readonly StackTarget[])[],
): Promise<readonly (readonly Survey[])[]> {
  return runTransaction(createWorkspace({ clock }), request, 'deploy', async (tx) => {
    const context = {
      tx,
      request,
      scenario,
      known: { hidden: {}, secrets: {} },
      defaultRuntime: 'simulation',
    } as const;
    return revisions.map(createSurveyor((target) => toPlanArguments(context, target)));
  });
}

import { receiveAbort } from '../../base/host/index.ts';
import { lintPlannedStack } from '../../deploy/planning/check-request.ts';
import {
  type PlaceholderAttempt,
  searchPlaceholders,
  surveyPlaceholders,
} from '../../deploy/planning/placeholder-search.ts';
import {
  type DeployContext,
  getSession,
  type planAll,
  toPlanArguments,
} from '../../deploy/planning/plan-stacks.ts';
import { type PredictedRun, predictDeploy } from '../../deploy/prediction/predict.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';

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
  initial: readonly StackTarget[],
  planStacks: (targets: readonly StackTarget[]) => Plan,
): Promise<PlannedAttempt> {
  const { invent, predict, execute, runFunctions } = context.request;
  const survey = (target: StackTarget) => surveyPlaceholders(...toPlanArguments(context, target));
  const needsPrediction = predict && execute && !runFunctions;
  const plan = planStacks(initial);
  await receiveAbort();
  if (!invent || (!needsPrediction && initial.every((one) => survey(one).choices.length === 0)))
    return { targets: initial, plan, findings: [] };
  // A copy of a stack that has containers cannot run before they have been observed.
  const hasContainers = initial.some((target) => isRealTime(getSession(context, target).world));
  const judge = async (targets: readonly StackTarget[], plan: Plan): Promise<PlannedAttempt> => {
    await receiveAbort();
    if ('rejection' in plan) return { targets, plan, findings: plan.rejection.findings };
    if (hasContainers) return { targets, plan, findings: plan.all.flatMap(lintPlannedStack) };
    const request = { ...context.request, runFunctions: false };
    const trial = { ...context, request, inspectsOnlyFailures: true };
    const prediction = await predictDeploy(trial, context.tx, targets, 'aws', plan.all);
    return { targets, plan, findings: prediction.findings, ...(needsPrediction && { prediction }) };
  };
  const run = (targets: readonly StackTarget[]) => judge(targets, planStacks(targets));
  return searchPlaceholders(await judge(initial, plan), { survey, run });
}

// Plans the stacks of a deployment, and chooses their runtime from that plan.

import type { StackReport } from '../../deploy/documents/result-document.ts';
import type { OperationRunner } from '../../deploy/execution/run-operation.ts';
import type { RuntimeChoice } from '../../deploy/planning/choose-runtime.ts';
import type {
  DeployContext,
  DeployPlan,
  PlaceholderMemory,
} from '../../deploy/planning/plan-stacks.ts';
import { collectNoEchoValues } from '../../deploy/planning/plan-stacks.ts';
import type { PredictedRun } from '../../deploy/prediction/predict.ts';
import type { Outcome } from '../../deploy/requests/index.ts';
import { runsStage } from '../../deploy/requests/purpose.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { isRealTime, selectContainerRuntime } from '../../runtime/backends/backends.ts';
import { planWithPlaceholders } from './deploy-placeholders.ts';
import {
  inferRuntimeFromImports,
  placeWorld,
  selectRuntime,
  validateRuntime,
} from './deploy-runtime.ts';
import {
  buildDeployResult,
  continuePastFailures,
  resumePending,
  savesAwsStates,
} from './run-plans.ts';
import { seedAndPlan } from './seed-and-plan.ts';

export interface PlannedDeployment {
  /** The stacks, with their placeholders. */
  readonly targets: readonly StackTarget[];
  readonly plan: DeployPlan;
  readonly prediction: PredictedRun | undefined;
  readonly choice: RuntimeChoice;
  /** Whether nothing but the images ties the stacks to the chosen runtime. */
  readonly isFreeChoice: boolean;
}

/** The run with which a search has ended is the prediction of a later creation too. */
const predictions = new WeakMap<PlaceholderMemory, PredictedRun>();

/** Returns an outcome if a stack is rejected, or if an earlier operation cannot be finished. */
export async function planDeployment(
  context: DeployContext,
  requested: readonly StackTarget[],
  runner: OperationRunner,
): Promise<PlannedDeployment | Outcome> {
  const { tx, request } = context;
  for (const target of requested) validateRuntime(context, target);
  runner.include(requested);
  const sessions = requested.flatMap(
    ({ place, stackName }) => tx.findSession(place, stackName) ?? [],
  );
  // Only `serve` leaves a simulated operation in progress. Its events share the world's record.
  const served = tx.worlds.filter((world) => !isRealTime(world) && world.engine.active.length > 0);
  const live = sessions.filter(({ world }) => isRealTime(world));
  const liveKind = selectContainerRuntime(live.map(({ world }) => world.kind));
  // An operation must not resume if the options name another cluster.
  if (live.some(({ world }) => world.engine.active.length > 0)) await placeWorld(context, liveKind);
  for (const session of new Set([...live, ...served.map(({ kind }) => tx.session(kind))])) {
    collectNoEchoValues(context, requested);
    const aborted = await resumePending(context, session, runner);
    if (aborted !== undefined) return aborted;
  }
  await reviseAwsVersions(context, requested);
  const importRuntime = inferRuntimeFromImports(context, requested);
  const planning = { ...context, defaultRuntime: importRuntime ?? context.defaultRuntime };

  const { search = {} } = context;
  const { targets, plan, prediction } = search.targets
    ? {
        targets: search.targets,
        plan: seedAndPlan(planning, search.targets),
        prediction: predictions.get(search),
      }
    : await planWithPlaceholders(planning, requested, (stacks) => seedAndPlan(planning, stacks));
  search.targets = targets;
  // Only a deployed base continues past its errors.
  if (prediction && !targets.some((one) => one.continuesPastErrors))
    predictions.set(search, prediction);
  if ('rejection' in plan) return reportRejection(context, targets, plan, runner);
  const isMoving = targets.some((one) => one.formerOutputs);
  // The plan of a move lacks the outputs from which Docker was chosen.
  const choice: RuntimeChoice =
    isMoving && request.runtime === 'auto'
      ? { kind: 'docker', why: 'all images are available' }
      : await selectRuntime(context, targets, plan, importRuntime);

  const isTied = choice.movesStacks ? live.length > 0 : sessions.length > 0;
  const isFreeChoice = request.runtime === 'auto' && !importRuntime && !isTied && !isMoving;
  return { targets, plan, prediction, choice, isFreeChoice };
}

export async function reviseAwsVersions(
  context: DeployContext,
  targets: readonly StackTarget[],
): Promise<void> {
  const { predict, execute, assumeExisting } = context.request;
  const hasSkipped = context.tx.worlds.some(({ settings }) =>
    Object.values(settings).some(({ onAws }) => onAws?.isSkipped),
  );
  const predicts = hasSkipped && predict && execute;
  if (!savesAwsStates(context) || !(predicts || assumeExisting === false)) return;
  const versions = await import('./unearned-versions.ts');
  if (assumeExisting === false) versions.withdrawAssumptions(context, targets);
  if (predicts) await versions.runSkippedPredictions(context);
}

export async function reportRejection(
  context: DeployContext,
  targets: readonly StackTarget[],
  { rejection, seed }: { readonly rejection: StackReport; readonly seed: number },
  { interrupted }: OperationRunner,
): Promise<Outcome> {
  const { predict, execute } = context.request;
  const fixes =
    predict && execute && runsStage(context.request, 'validation-fixes')
      ? await import('../../deploy/fixes/validation-fixes.ts')
      : undefined;
  const report = (await fixes?.addValidationFix(context, targets, rejection)) ?? rejection;
  const run = { worlds: [], settings: { seed, timing: 'local' } } as const;
  const all = await continuePastFailures(context, targets, [report]);
  return { result: await buildDeployResult(context, all.targets, all.reports, run), interrupted };
}

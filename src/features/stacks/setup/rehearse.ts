// Shows in a simulated copy what a deployment in Docker would create.

import type { Stack } from '../../../cloudformation/engine/index.ts';
import { findStack } from '../../../cloudformation/engine/index.ts';
import type { StackOutcome } from '../../../deploy/outcomes/stack-outcome.ts';
import { getLiveStack } from '../../../deploy/outcomes/stack-outcome.ts';
import type { LinkedTarget } from '../../../deploy/planning/parameter-sources.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import {
  deployInFork,
  type PredictedRun,
  predictDeploy,
} from '../../../deploy/prediction/predict.ts';
import { forkAsSimulation } from '../../../deploy/prediction/to-simulation.ts';
import { omitProgress, type ResolvedDeploy } from '../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { needsRecreation } from '../../../deploy/workspace/stored-parameters.ts';
import { findOwningStack } from '../../../output/result/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import { assumeImagesWork, isCreationError, returnToAws } from '../aws-versions.ts';
import { seedAndPlan } from '../seed-and-plan.ts';

export interface Rehearsal {
  readonly world: World;
  /** The root stacks that Docker would have. */
  readonly stacks: readonly Stack[];
  readonly done: readonly StackOutcome[];
}

/** Returns undefined if a stack is rejected. */
export async function rehearse(
  context: DeployContext,
  targets: readonly StackTarget[],
  options: Partial<ResolvedDeploy> = {},
): Promise<Rehearsal | undefined> {
  const { tx, request } = context;
  const { home } = tx.session('docker').world;
  const forked = forkContext(context, options);
  // With the same ID, it generates the same host names.
  Object.assign(forked.tx.session('simulation').world, { home });
  const plan = seedAndPlan(forked, targets);
  if ('rejection' in plan) return undefined;
  const all = await deployInFork(forked, forked.tx, targets, request.timing ?? 'local', plan.all);
  const done = all.done.filter(({ world }) => world.home === home);
  const stacks = done.flatMap((outcome) => getLiveStack(outcome) ?? []);
  return done[0] && { world: done[0].world, stacks, done };
}

/** Predicts the outcome on AWS if every image works. Undefined if a stack is rejected. */
export async function predictWithoutContainers(
  context: DeployContext,
  requested: readonly StackTarget[],
): Promise<PredictedRun | undefined> {
  const copy = forkContext(context, {});
  const { tx, targets } = await returnToAws(copy, copy.tx, requested);
  assumeImagesWork(tx, targets);
  const forked = { ...copy, tx };
  const plan = seedAndPlan(forked, targets);
  return 'rejection' in plan ? undefined : predictDeploy(forked, tx, targets, 'aws', plan.all);
}

function forkContext(context: DeployContext, options: Partial<ResolvedDeploy>): DeployContext {
  const { tx, request, defaultRuntime } = context;
  const kind = defaultRuntime === 'simulation' ? undefined : defaultRuntime;
  return {
    ...context,
    tx: forkAsSimulation(tx, tx, [], kind),
    request: { ...omitProgress(request), ...options },
    defaultRuntime: 'simulation',
    inspectsOnlyFailures: true,
  };
}

/** Lets the new stacks run that have a fault of a first creation, and those that a failure keeps AWS from reaching. */
export async function waiveFirstCreations(
  context: DeployContext,
  targets: readonly StackTarget[],
): Promise<readonly StackTarget[]> {
  const { engine } = context.tx.session('docker').world;
  const created = targets.filter(({ place, stackName }) => {
    const stack = findStack(engine, place, stackName);
    return stack === undefined || needsRecreation(stack);
  });
  const { invent, runtime, assumeExisting } = context.request;
  const mayMark = invent && runtime === 'docker' && !assumeExisting;
  const isAddition = ({ isAttached, isAdded }: LinkedTarget): boolean =>
    Boolean(isAttached && isAdded);
  if (!created.some((one) => mayMark || isAddition(one))) return targets;
  const predicted = await predictWithoutContainers(context, targets);
  if (predicted === undefined) return targets;
  const roots = predicted.results.filter(({ parent }) => parent === null);
  const faulty = predicted.findings
    .filter(isCreationError)
    .map((one) => findOwningStack(one, roots));
  const broken = created.find(
    (one) =>
      isAddition(one) &&
      predicted.findings.some(
        (found) => found.severity === 'error' && findOwningStack(found, roots) === one.stackName,
      ),
  );
  if (broken) {
    context.request.note?.(
      `Stack ${broken.stackName} adds to what a service uses, but it has an error and is left out`,
    );
    return waiveFirstCreations(
      context,
      targets.filter((one) => one !== broken),
    );
  }
  if (!mayMark) return targets;
  const isStopped = ({ stackName }: StackTarget): boolean =>
    faulty.includes(stackName) || roots.every((one) => one.stackName !== stackName);
  return targets.map((one) =>
    created.includes(one) && isStopped(one) ? { ...one, onAws: { waived: {} } } : one,
  );
}

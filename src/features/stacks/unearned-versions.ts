// A deployment starts only from what AWS is known to have: it runs the predictions that were skipped, and withdraws assumptions.

import { findStack, type Stack } from '../../cloudformation/engine/index.ts';
import { type DeployContext, getSession } from '../../deploy/planning/plan-stacks.ts';
import { predictDeploy } from '../../deploy/prediction/predict.ts';
import { forkAsSimulation } from '../../deploy/prediction/to-simulation.ts';
import { DEFAULTS } from '../../deploy/requests/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { needsRecreation } from '../../deploy/workspace/stored-parameters.ts';
import { forkTransaction } from '../../deploy/workspace/transaction.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { isCreationAssumed, listRootStacks, type World } from '../../runtime/world/index.ts';
import {
  isCompleted,
  readAwsState,
  readRunningVersion,
  returnToAws,
  toVersionTarget,
  withAwsState,
} from './aws-versions.ts';

/** Implements `--no-assume-existing`. A stack whose creation was only assumed keeps running, but AWS does not have it. */
export function withdrawAssumptions(context: DeployContext, targets: readonly StackTarget[]): void {
  for (const target of targets) {
    const { world } = getSession(context, target);
    const stack = findStack(world.engine, target.place, target.stackName);
    const saved = stack && !needsRecreation(stack) && world.settings[stack.stackId];
    if (!saved || !isCreationAssumed(saved)) continue;
    const { existing: waived = {}, isCreationAssumed: _, ...others } = saved;
    world.settings[stack.stackId] = withAwsState(others, { waived });
  }
}

/** Predicts the operation from the last version that AWS is known to have to the one that runs here. */
export async function runSkippedPredictions(context: DeployContext): Promise<void> {
  // A stack comes after those whose outputs it could use when it was created.
  for (const world of context.tx.worlds)
    for (const stack of listRootStacks(world)) {
      const settings = world.settings[stack.stackId];
      if (!settings?.onAws?.isSkipped || stack.operation !== null) continue;
      const running = toVersionTarget(world, stack, readRunningVersion(world, stack));
      const { builds, profiles } = settings;
      const target = running && {
        ...running,
        ...(builds && { builds }),
        ...(profiles && { profiles }),
      };
      world.settings[stack.stackId] = withAwsState(settings, readAwsState(world, stack));
      if (
        !target ||
        needsRecreation(stack) ||
        (await completesOnAws(context, world, stack, target))
      )
        world.settings[stack.stackId] = withAwsState(settings, undefined);
    }
}

/** The options of this command are not those of the stack, which has saved its own. */
async function completesOnAws(
  { tx, known }: DeployContext,
  world: World,
  stack: Stack,
  target: StackTarget,
): Promise<boolean> {
  const copy = isRealTime(world)
    ? forkAsSimulation(tx, tx, [{ stack, record: world.record }], world.kind)
    : forkTransaction(tx);
  const context: DeployContext = {
    tx: copy,
    request: { ...DEFAULTS.deploy, target: stack.stackName },
    scenario: undefined,
    known: { ...known },
    defaultRuntime: 'simulation',
    inspectsOnlyFailures: true,
  };
  const start = await returnToAws(context, copy, [target]);
  const { results } = await predictDeploy(context, start.tx, start.targets, 'aws');
  return isCompleted(results.find(({ parent }) => parent === null));
}

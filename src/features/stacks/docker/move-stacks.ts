// Creates simulated stacks again in Docker. They are deleted from the simulation only after that has succeeded.

import { findStack, listStackTree, type Stack } from '../../../cloudformation/engine/index.ts';
import { createRunner, isAborted } from '../../../deploy/execution/run-operation.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import type { Outcome } from '../../../deploy/requests/outcomes.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import {
  applyPreviousValues,
  getDeclarations,
  getDefault,
  getDigestSalt,
} from '../../../deploy/workspace/stored-parameters.ts';
import {
  forkTransaction,
  type Session,
  type Transaction,
} from '../../../deploy/workspace/transaction.ts';
import { listInventedValues } from '../../../input/language/index.ts';
import {
  bringStackBack,
  getStackSettings,
  listAllStacks,
  listRootStacks,
  resolveMoves,
  type StackProtection,
  setStackAside,
  type World,
} from '../../../runtime/world/index.ts';
import { isUpdateRefusal } from '../update-refusals.ts';
import { listTreeModels, usesStacks } from './needed-stacks.ts';

/** Gives a target what the simulated stack of the same name would keep in an update. */
export function inheritSettings(
  target: StackTarget,
  world: World,
  stack: Stack,
  protection: StackProtection = {},
): StackTarget {
  const { enableTerminationProtection, policy, model, outputs } = stack;
  const { parameters, tags } = applyPreviousValues(target, stack, undefined);
  const isSet = ([name, value]: readonly [string, string]): boolean =>
    Object.hasOwn(target.parameters, name) || value !== getDefault(getDeclarations(target), name);
  const { substitutions, existing } = getStackSettings(world, stack) ?? {};
  return {
    ...target,
    tags,
    parameters: Object.fromEntries(Object.entries(parameters).filter(isSet)),
    files: { ...(substitutions && { substitutions }), ...target.files },
    protection: {
      terminationProtection: enableTerminationProtection,
      ...(policy && { policy }),
      ...protection,
    },
    formerOutputs: outputs,
    digestSalt: getDigestSalt(stack),
    ...(existing && { existsOnAws: true }),
    ...(listInventedValues(model).length > 0 && { invents: true }),
  };
}

/**
 * Sets the simulated stacks aside. Call the returned function after the deployment. If one of them is
 * not complete in Docker then, or AWS would refuse its update, the stacks that the deployment has created are deleted, and all return.
 */
export function beginMove(
  context: DeployContext,
  moving: readonly Stack[],
): ((outcome: Outcome) => Promise<void>) | undefined {
  const { tx, request } = context;
  if (moving.length === 0) return undefined;
  const names = moving.map(({ stackName }) => stackName).join(', ');
  const earlier = new Set(listAllStacks(tx.worlds));
  request.note?.(`Moving ${names} from the simulation to Docker`);
  for (const stack of moving) setStackAside(tx.session('simulation').world, stack);
  return async ({ interrupted, result }) => {
    // Docker could not return to the version that AWS keeps.
    const isRefused = result.stacks.some(
      ({ stackName, onAws }) =>
        onAws?.status?.startsWith('UPDATE_ROLLBACK') &&
        moving.some((one) => one.stackName === stackName) &&
        result.diagnosis.some(isUpdateRefusal),
    );
    if (!interrupted && !isRefused && moving.every((stack) => isInDocker(tx, stack)))
      return completeMoves(context);
    const docker = tx.worlds.find(({ kind }) => kind === 'docker');
    const created = docker ? listRootStacks(docker).filter((one) => !earlier.has(one)) : [];
    if (created.length > 0 && !result.diagnosis.some(({ code }) => code === 'ENGINE-LOST'))
      await deleteAll(context, tx.session('docker'), created.toReversed());
    resolveMoves(tx.worlds);
    const isUndone = created.every(({ deletedAtMs }) => deletedAtMs !== null);
    request.note?.(
      `The move to Docker did not finish. ${isUndone ? `The simulation still has ${names}` : 'Run the command again to continue it'}`,
    );
  };
}

/** A stack whose rollback is disabled stays in Docker to be examined. */
function isInDocker(tx: Transaction, { place, stackName }: Stack): boolean {
  const world = tx.findSession(place, stackName)?.world;
  return (
    world?.kind === 'docker' &&
    /^(CREATE_(COMPLETE|FAILED)|UPDATE_)/.test(
      findStack(world.engine, place, stackName)?.status ?? '',
    )
  );
}

/** Deletes the resources of the stacks that have moved, as soon as no simulated stack uses them. */
export async function completeMoves(context: DeployContext): Promise<void> {
  const { tx } = context;
  const session = tx.session('simulation');
  const { world } = session;
  for (const moved of (world.movedStacks ?? []).toReversed()) {
    const { stack, nested } = moved;
    if (isInDocker(tx, stack)) moved.isReplaced = true;
    if (!moved.isReplaced || world.engine.active.length > 0) continue;
    const changeSets = world.changeSets.filter(({ stackId }) => stackId !== stack.stackId);
    world.changeSets.splice(0, world.changeSets.length, ...changeSets);
    const users = [
      ...listRootStacks(world).flatMap((one) => listTreeModels(world, one)),
      ...(world.movedStacks ?? [])
        .filter((one) => one !== moved)
        .flatMap((one) => [one.stack, ...one.nested].map(({ model }) => model)),
    ];
    if (usesStacks(users, [stack, ...nested])) continue;
    bringStackBack(world, moved);
    // The handlers of the deletion must not reach the stacks in Docker.
    const alone = forkTransaction({ worlds: [world] }, (same) => same);
    await deleteAll({ ...context, tx: alone }, alone.session('simulation'), [stack]);
    for (const { stackId } of [stack, ...nested]) {
      delete world.engine.stacks[stackId];
      delete world.settings[stackId];
    }
  }
  session.commit();
}

/** Leaves a stack that an earlier one has begun to use. */
async function deleteAll(
  { tx, known }: DeployContext,
  session: Session,
  stacks: readonly Stack[],
): Promise<void> {
  const { world } = session;
  const runner = createRunner(tx, {}, known, {});
  try {
    await runner.resume(session, (active) => stacks.includes(active));
    const others = listRootStacks(world)
      .filter((one) => !stacks.includes(one))
      .flatMap((one) => listTreeModels(world, one));
    for (const stack of stacks) {
      if (isAborted(runner) || usesStacks(others, listStackTree(world.engine, stack))) break;
      if (stack.deletedAtMs === null) await runner.run(session, { type: 'delete', stack }, 0);
    }
    session.commit();
  } finally {
    await runner.close();
  }
}

import {
  type Environment,
  type EnvironmentKey,
  type JsonObject,
  parseEnvironmentKey,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import {
  buildPrediction,
  buildUndeployedResult,
  type StackResult,
} from '../../output/result/index.ts';
import { type ChangeSet, isChangeSetCurrent, type World } from '../../runtime/world/index.ts';
import type { Transaction } from './transaction.ts';

/** Returns the newest change set of each stack that does not exist yet. */
export function listCreateChangeSets(world: World, env: Environment): readonly ChangeSet[] {
  const all = world.changeSets.filter(
    (changeSet) =>
      toEnvironmentKey(changeSet.place) === toEnvironmentKey(env) &&
      isChangeSetCurrent(world, changeSet) &&
      findStack(world.engine, env, changeSet.stackName) === undefined,
  );
  return [...new Map(all.map((changeSet) => [changeSet.stackName, changeSet])).values()];
}

/**
 * Describes stacks that exist only as change sets. They have no parameters or tags until execution
 * (CloudFormation rule C10).
 */
export function describeReviewStacks(
  worlds: readonly World[],
  keys: readonly EnvironmentKey[],
): readonly JsonObject[] {
  return keys
    .flatMap((key) =>
      worlds.flatMap((world) => listCreateChangeSets(world, parseEnvironmentKey(key))),
    )
    .map(describeReviewStack);
}

export function describeReviewStack({ stackName, stackId }: ChangeSet): JsonObject {
  return {
    StackName: stackName,
    StackId: stackId,
    StackStatus: 'REVIEW_IN_PROGRESS',
    StackStatusReason: 'User Initiated',
    Parameters: [],
    EnableTerminationProtection: false,
    Outputs: [],
    Tags: [],
  };
}

/**
 * Deletes the change sets of a REVIEW_IN_PROGRESS stack, if there is one (CloudFormation rule C10).
 */
export function deleteReviewStack(
  tx: Transaction,
  env: Environment,
  stackName: string,
): StackResult | undefined {
  const matches = (changeSet: ChangeSet) =>
    changeSet.stackName === stackName &&
    toEnvironmentKey(changeSet.place) === toEnvironmentKey(env);
  const [reviewed] = tx.worlds
    .flatMap((world) => listCreateChangeSets(world, env))
    .filter((changeSet) => changeSet.stackName === stackName);
  for (const { kind, changeSets } of tx.worlds.filter((world) => world.changeSets.some(matches))) {
    changeSets.splice(
      0,
      changeSets.length,
      ...changeSets.filter((changeSet) => !matches(changeSet)),
    );
    tx.session(kind).commit();
  }
  if (reviewed === undefined) return undefined;
  const { stackId } = reviewed;
  const deleted = { operation: 'DELETE', status: 'DELETE_COMPLETE' } as const;
  const result = { ...buildUndeployedResult(stackName, null), stackId, ...deleted };
  return { ...result, onAws: buildPrediction(result) };
}

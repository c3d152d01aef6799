import { type JsonObject, toStrings } from '../../../base/common/index.ts';
import type { Stack, StackResource } from '../../../cloudformation/engine/index.ts';
import { createStatusError } from '../../../deploy/planning/plan-deploy.ts';
import {
  chooseRollback,
  validateContinueRollback,
} from '../../../deploy/planning/rollback-guards.ts';
import {
  createProtectionError,
  findExportInUse,
  validateDeletable,
  validateRetainedResources,
} from '../../../deploy/planning/stack-guards.ts';
import { deleteReviewStack } from '../../../deploy/workspace/review-stacks.ts';
import { needsRecreation } from '../../../deploy/workspace/stored-parameters.ts';
import { ApiError } from '../protocol/index.ts';
import { findRepeatedCall, startCall } from './calls.ts';
import { cancelDeletion } from './canceled-deletions.ts';
import { describeRollback, isRollbackDisabled } from './express-mode.ts';
import { createValidationError, getEnum, requireString } from './input.ts';
import { pickStackOptions, planRequest } from './plan-request.ts';
import { readPolicy } from './protection.ts';
import { type CallScope, findReviewStack, lookUpStack, requireStack } from './scope.ts';

export const FAILURE_ACTIONS = ['DO_NOTHING', 'ROLLBACK', 'DELETE'] as const;

export function createStack(scope: CallScope): JsonObject {
  const { input } = scope;
  const name = requireString(input, 'StackName');
  const existing = lookUpStack(scope, name);
  const repeated = findRepeatedCall(scope, existing);
  if (repeated !== undefined) return repeated;
  if (existing !== undefined || findReviewStack(scope, name)) {
    throw new ApiError('AlreadyExistsException', `Stack [${name}] already exists`);
  }
  const chosen = getEnum(input, 'OnFailure', FAILURE_ACTIONS);
  if (chosen !== undefined && input['DisableRollback'] === true) {
    throw createValidationError('Exactly one of DisableRollback and OnFailure can be specified');
  }
  const { TimeoutInMinutes: minutes } = input;
  const onFailure = chosen ?? (isRollbackDisabled(input) ? 'DO_NOTHING' : 'ROLLBACK');
  const timeout = typeof minutes === 'number' && { timeoutInMinutes: minutes };
  const { changeSet } = planRequest(scope, name, undefined, { onFailure, ...timeout });
  const terminationProtection = input['EnableTerminationProtection'] === true;
  const plan = { ...changeSet, protection: { terminationProtection, ...readPolicy(scope) } };
  const options = {
    ...pickStackOptions(input),
    ...describeRollback(input, onFailure === 'DO_NOTHING'),
  };
  return startCall(scope, { type: 'deploy', plan }, { options });
}

/** Unlike the CLI, the API neither recreates a stack nor waits for it (CloudFormation rule T43). */
export function validateUpdatable(stack: Stack): void {
  if (stack.operation !== null || stack.deletedAtMs !== null || needsRecreation(stack)) {
    throw createStatusError(stack);
  }
  rejectNested(stack);
}

function rejectNested({ stackName, parentId, rootId }: Stack): void {
  if (parentId === undefined) return;
  throw createValidationError(
    `overcast-cfn does not simulate changing the nested stack ${stackName} by itself. Change its root stack ${rootId}.`,
  );
}

export function updateStack(scope: CallScope): JsonObject {
  const { input } = scope;
  const name = requireString(input, 'StackName');
  const review = findReviewStack(scope, name);
  if (review !== undefined) throw createStatusError({ ...review, status: 'REVIEW_IN_PROGRESS' });
  const stack = requireStack(scope, name, 'brackets');
  const repeated = findRepeatedCall(scope, stack);
  if (repeated !== undefined) return repeated;
  validateUpdatable(stack);
  const onFailure = isRollbackDisabled(input) ? 'DO_NOTHING' : 'ROLLBACK';
  const { planned, changeSet } = planRequest(scope, stack.stackName, stack, { onFailure });
  if (planned.step === 'nothing') throw createValidationError('No updates are to be performed.');
  const plan = { ...changeSet, protection: readPolicy(scope) };
  const options = {
    ...pickStackOptions(input),
    ...describeRollback(input, onFailure === 'DO_NOTHING'),
  };
  const override = readPolicy(scope, 'StackPolicyDuringUpdate');
  return startCall(scope, { type: 'deploy', plan }, { options, ...override });
}

/** Deleting an unknown stack succeeds (CloudFormation rules T41, T45, L43, L46). */
export function deleteStack(scope: CallScope): JsonObject {
  const { input, tx, env } = scope;
  const name = requireString(input, 'StackName');
  const review = findReviewStack(scope, name);
  if (review !== undefined) deleteReviewStack(tx, env, review.stackName);
  const stack = lookUpStack(scope, name);
  if (stack === undefined || findRepeatedCall(scope, stack)) return {};
  if (stack.deletedAtMs !== null || stack.status === 'DELETE_IN_PROGRESS') return {};
  if (stack.operation !== null && stack.status !== 'CREATE_IN_PROGRESS') {
    throw createValidationError(
      `Stack [${stack.stackId}] cannot be deleted while in status ${stack.status}`,
    );
  }
  const parent = stack.parentId && scope.world.engine.stacks[stack.parentId];
  if (parent && parent.deletedAtMs === null) rejectNested(stack);
  const retain = [...toStrings(input['RetainResources']), ...listForcedResources(input, stack)];
  if (stack.enableTerminationProtection) throw createProtectionError(name);
  const inUse = findExportInUse(tx.worlds, stack);
  if (inUse !== undefined) {
    // AWS accepts the request and then cancels the deletion (CloudFormation rule C12).
    cancelDeletion(scope.world, stack, inUse.message);
    return {};
  }
  validateDeletable(tx.worlds, stack, [], retain);
  validateRetainedResources([stack], retain);
  return startCall(scope, { type: 'delete', stack, retain });
}

function listFailedResources({ resources }: Stack, status: StackResource['status']): string[] {
  return Object.keys(resources).filter((logicalId) => resources[logicalId]?.status === status);
}

/** Lists the resources that FORCE_DELETE_STACK leaves behind. */
function listForcedResources(input: JsonObject, stack: Stack): readonly string[] {
  const mode = getEnum(input, 'DeletionMode', ['STANDARD', 'FORCE_DELETE_STACK']);
  if (mode !== 'FORCE_DELETE_STACK') return [];
  if (stack.status === 'DELETE_FAILED') return listFailedResources(stack, 'DELETE_FAILED');
  throw createValidationError(
    `Invalid operation on stack [${stack.stackId}]. You can activate DeletionMode FORCE_DELETE_STACK in a delete stack operation only when the stack is in the DELETE_FAILED state.`,
  );
}

/** Looks up the stack of a request that takes no template, unless the request is a retry. */
function withStack(
  start: (scope: CallScope, stack: Stack) => JsonObject,
  wording: 'brackets' | 'colon' = 'brackets',
) {
  return (scope: CallScope): JsonObject => {
    const stack = requireStack(scope, requireString(scope.input, 'StackName'), wording);
    rejectNested(stack);
    return findRepeatedCall(scope, stack) ?? start(scope, stack);
  };
}

export const cancelUpdateStack = withStack((scope, stack) => {
  if (stack.status === 'UPDATE_IN_PROGRESS') return startCall(scope, { type: 'cancel', stack });
  throw createValidationError('CancelUpdateStack cannot be called from current stack status');
});

export const continueUpdateRollback = withStack((scope, stack) => {
  const { ForceRollback, ResourcesToSkip } = scope.input;
  const skip =
    ForceRollback === true
      ? listFailedResources(stack, 'UPDATE_FAILED')
      : toStrings(ResourcesToSkip);
  validateContinueRollback(scope.world, stack, skip);
  return startCall(scope, { type: 'rollback', stack, skip });
}, 'colon');

export const rollbackStack = withStack((scope, stack) =>
  startCall(scope, { type: chooseRollback(stack), stack }),
);

import { randomUUID } from 'node:crypto';
import {
  filterObjects,
  formatArn,
  type JsonObject,
  pickMembers,
  toStrings,
} from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { validateFailedStack } from '../../../deploy/planning/plan-deploy.ts';
import { ImportLookupError } from '../../../deploy/planning/plan-import.ts';
import { storeChangeSet } from '../../../deploy/planning/store-change-set.ts';
import { formatChangeSetFailure, validatePlan } from '../../../deploy/planning/validate-plan.ts';
import type { ChangeSet } from '../../../runtime/world/index.ts';
import { ApiError } from '../protocol/index.ts';
import { findRepeatedCall, startCall } from './calls.ts';
import {
  findChangeSet,
  getChangeSetId,
  getExecutionStatus,
  listChangeSets,
  requireChangeSet,
  toDeleted,
} from './change-set-descriptions.ts';
import { describeRollback, isRollbackDisabled } from './express-mode.ts';
import {
  createConstraintError,
  createValidationError,
  getEnum,
  getString,
  requireString,
} from './input.ts';
import { planNestedChangeSets } from './nested-change-sets.ts';
import { FAILURE_ACTIONS, validateUpdatable } from './operations.ts';
import { AUTO_EXPAND, type PlannedRequest, pickStackOptions, planRequest } from './plan-request.ts';
import { type CallScope, findReviewStack, lookUpStack } from './scope.ts';

const NAME_PATTERN = '[a-zA-Z][-a-zA-Z0-9]*';
const NAME = /^[a-zA-Z][-a-zA-Z0-9]{0,127}$/;
const STACK_ID = /^arn:[^/]+:stack\/([^/]+)\//;
const DESCRIBED = [
  'Description',
  'IncludeNestedStacks',
  'ImportExistingResources',
  'OnStackFailure',
];

/** Planning is quick, so a change set is never seen in CREATE_IN_PROGRESS. */
export function createChangeSet(scope: CallScope): JsonObject {
  const { input, env, world, account } = scope;
  const name = requireString(input, 'ChangeSetName');
  if (!NAME.test(name)) {
    const rule = `satisfy regular expression pattern: ${NAME_PATTERN}`;
    throw createConstraintError('ChangeSetName', name, rule);
  }
  const given = requireString(input, 'StackName');
  const [stack, review] = [lookUpStack(scope, given), findReviewStack(scope, given)];
  // A client may still use the ID of a stack in review that it deleted.
  const { stackName = STACK_ID.exec(given)?.[1] ?? given, stackId } = stack ?? review ?? {};
  const token = getString(input, 'ClientToken');
  const same = listChangeSets(scope).find((one) => one.stackId === stackId && one.name === name);
  if (same !== undefined && token !== undefined && same.call?.token === token) return toIds(same);
  validateType(input, given, stack);
  if (same !== undefined && /^(UN)?AVAILABLE$/.test(getExecutionStatus(scope, same))) {
    const body = getString(input, 'TemplateBody');
    const attribute =
      body === undefined || body === same.model.body?.original ? 'ClientToken' : 'Template';
    const message = `ChangeSet ${name} cannot be created due to a mismatch with existing attribute ${attribute}`;
    throw new ApiError('AlreadyExistsException', message);
  }
  const onFailure =
    getEnum(input, 'OnStackFailure', FAILURE_ACTIONS) ??
    (isRollbackDisabled(input) ? 'DO_NOTHING' : 'ROLLBACK');
  if (onFailure === 'DELETE' && input['ChangeSetType'] !== 'CREATE') {
    throw createValidationError(
      'OnStackFailure parameter can only be specified to DELETE when ChangeSetType is CREATE.',
    );
  }
  const options = { changeSet: name, execute: false, onFailure };
  const { request, importFailure } = planImports(scope, (own) =>
    planRequest(own, stackName, stack, options),
  );
  const createId = (own: string) =>
    formatArn('cloudformation', env, `changeSet/${own}/${randomUUID()}`);
  const id = createId(name);
  const validationErrors =
    request.changeSet.disableValidation || importFailure
      ? []
      : validatePlan(world, scope.session.registry, request.planned);
  const failure = importFailure ?? findFailure(request) ?? formatChangeSetFailure(validationErrors);
  const isNested = input['IncludeNestedStacks'] === true && failure === undefined;
  const call = {
    id,
    createdAtMs: account.toWallMs(world.nowMs),
    ...(token !== undefined && { token }),
    options: {
      ...pickStackOptions(input),
      ...pickMembers(input, DESCRIBED),
      ...(input['DeploymentConfig'] !== undefined &&
        pickMembers(describeRollback(input, isRollbackDisabled(input)), ['DeploymentConfig'])),
    },
    nested: isNested ? planNestedChangeSets(request.context, request.planned, id, createId) : [],
  };
  const protection = review?.protection ?? {};
  const changeSet = {
    ...request.changeSet,
    protection,
    call,
    ...(failure && { failure, validationErrors }),
  };
  return toIds(storeChangeSet(world, changeSet));
}

/** A change set whose import fails is still created, so it is planned without its imports. */
function planImports(scope: CallScope, plan: (scope: CallScope) => PlannedRequest) {
  try {
    return { request: plan(scope) };
  } catch (error) {
    if (!(error instanceof ImportLookupError)) throw error;
    const input = { ...scope.input, ResourcesToImport: [], ImportExistingResources: false };
    return { request: plan({ ...scope, input }), importFailure: error.message };
  }
}

function toIds(changeSet: ChangeSet): JsonObject {
  return { Id: getChangeSetId(changeSet), StackId: changeSet.stackId };
}

/** The type must fit the stack's state (CloudFormation rules C1, C10). */
function validateType(input: JsonObject, name: string, stack: Stack | undefined): void {
  const type = getEnum(input, 'ChangeSetType', ['CREATE', 'UPDATE', 'IMPORT']) ?? 'UPDATE';
  if ((type === 'IMPORT') !== filterObjects(input['ResourcesToImport']).length > 0) {
    throw createValidationError(
      'ResourcesToImport and the change set type IMPORT require each other',
    );
  }
  if (stack === undefined) {
    if (type === 'UPDATE') throw createValidationError(`Stack [${name}] does not exist`);
    return;
  }
  if (type === 'CREATE') {
    throw createValidationError(
      `Stack [${name}] already exists and cannot be created again with the changeSet [${input['ChangeSetName']}].`,
    );
  }
  validateUpdatable(stack);
}

/** A transform runs when the change set is created (CloudFormation rule C2). */
function findFailure({ planned: { step, compiled } }: PlannedRequest): string | undefined {
  if (compiled.preflightError !== undefined) return compiled.preflightError.message;
  if (step !== 'nothing') return undefined;
  return compiled.model.body?.processed === undefined
    ? "The submitted information didn't contain changes. Submit different information to create a change set."
    : 'No updates are to be performed.';
}

function createStatusError(message: string): ApiError {
  return new ApiError('InvalidChangeSetStatusException', message);
}

export function executeChangeSet(scope: CallScope): JsonObject {
  const { input, world } = scope;
  const { root, nested } = requireChangeSet(scope);
  if (nested !== undefined) {
    throw createStatusError(`ChangeSet [${nested.id}] is nested. Execute its root change set.`);
  }
  if (findRepeatedCall(scope, root)) return {};
  const changeSetId = getChangeSetId(root);
  const status = getExecutionStatus(scope, root);
  if (status !== 'AVAILABLE') {
    const state = root.failure ? 'status of [FAILED]' : `execution status of [${status}]`;
    throw createStatusError(
      `ChangeSet [${changeSetId}] cannot be executed in its current ${state}`,
    );
  }
  const created = root.call?.options ?? {};
  if (input['DisableRollback'] === true && created['OnStackFailure'] !== undefined) {
    throw createValidationError(
      'Either DisableRollback or OnStackFailure can be specified, but not both. Validation error as OnStackFailure parameter was specified during CreateChangeSet.',
    );
  }
  const onFailure = input['DisableRollback'] === true ? 'DO_NOTHING' : root.onFailure;
  const DisableRollback = onFailure === 'DO_NOTHING';
  const stack = lookUpStack(scope, root.stackName);
  if (stack !== undefined) {
    validateUpdatable(stack);
    validateFailedStack(stack, DisableRollback);
  }
  const options = { ...pickStackOptions(created), ...describeRollback(created, DisableRollback) };
  const nestedCheck = root.call && {
    capabilities: [...toStrings(created['Capabilities']), AUTO_EXPAND],
  };
  const plan = { ...root, onFailure, disableValidation: true } as const; // Its creation validated it.
  startCall(scope, { type: 'deploy', plan }, { changeSetId, options, ...nestedCheck });
  removeChangeSets(world.changeSets, (one) => one !== root && one.stackId === root.stackId);
  return {};
}

/** Deleting an unknown change set of an existing stack succeeds. */
export function deleteChangeSet(scope: CallScope): JsonObject {
  const { root, nested } = findChangeSet(scope) ?? {};
  if (root === undefined) return {};
  if (nested !== undefined) {
    throw createStatusError(`ChangeSet [${nested.id}] is nested. Delete its root change set.`);
  }
  const status = getExecutionStatus(scope, root);
  if (status === 'EXECUTE_IN_PROGRESS' || (status === 'EXECUTE_COMPLETE' && isNamedByArn(scope))) {
    throw createStatusError(`Cannot delete ChangeSet in execution status ${status}`);
  }
  const { world } = scope;
  removeChangeSets(world.changeSets, (one) => one === root);
  if (status === 'EXECUTE_COMPLETE' && root.call !== undefined) {
    world.changeSets.push({ ...root, call: { ...root.call, isUnlisted: true } });
  }
  const isLast = !lookUpStack(scope, root.stackId) && !findReviewStack(scope, root.stackId);
  if (isLast) storeChangeSet(world, toDeleted(root));
  return {};
}

/** Deleting an executed change set by name succeeds, but only removes the name. */
function isNamedByArn({ input }: CallScope): boolean {
  return String(input['ChangeSetName']).startsWith('arn:');
}

function removeChangeSets(all: ChangeSet[], matches: (changeSet: ChangeSet) => boolean): void {
  all.splice(0, all.length, ...all.filter((changeSet) => !matches(changeSet)));
}

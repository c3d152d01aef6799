import { type JsonObject, toEnvironmentKey } from '../../../base/common/index.ts';
import type { ResourceChange } from '../../../cloudformation/change-sets/index.ts';
import { findStack } from '../../../cloudformation/engine/index.ts';
import { describeParameters, describeTags } from '../../../deploy/documents/stack-descriptions.ts';
import {
  type ChangeSet,
  isChangeSetCurrent,
  type NestedChangeSet,
} from '../../../runtime/world/index.ts';
import { ApiError } from '../protocol/index.ts';
import { createValidationError, getString, requireString, toPage } from './input.ts';
import { type CallScope, findReviewStack, requireStack } from './scope.ts';
import { getCreationTime } from './stacks.ts';

interface FoundChangeSet {
  readonly root: ChangeSet;
  /** Set if the request names the change set of a nested stack. */
  readonly nested?: NestedChangeSet;
}

/** A change set that the CLI created derives its ARN from its stack's. */
export function getChangeSetId({ call, stackId, name }: ChangeSet): string {
  return call?.id ?? stackId.replace(/:stack\/[^/]+/, () => `:changeSet/${name}`);
}

/** A stack in review exists only as its change sets, so a deleted one stays behind without a name. */
export function toDeleted(changeSet: ChangeSet): ChangeSet {
  return { ...changeSet, name: '', failure: 'The change set was deleted.' };
}

function isDeleted({ name }: ChangeSet): boolean {
  return name === '';
}

/** Executing a change set deletes the stack's others (CloudFormation rule C4). */
export function listChangeSets(scope: CallScope): ChangeSet[] {
  const { world, env } = scope;
  return world.changeSets.filter(
    (changeSet) =>
      !isDeleted(changeSet) &&
      toEnvironmentKey(changeSet.place) === toEnvironmentKey(env) &&
      (isChangeSetCurrent(world, changeSet) ||
        findStack(world.engine, env, changeSet.stackId) !== undefined),
  );
}

export function getExecutionStatus({ world }: CallScope, changeSet: ChangeSet): string {
  if (changeSet.failure !== undefined) return 'UNAVAILABLE';
  if (isChangeSetCurrent(world, changeSet)) return 'AVAILABLE';
  const stack = world.engine.stacks[changeSet.stackId];
  const call = world.stackCalls?.[changeSet.stackId]?.find(
    ({ changeSetId }) => changeSetId === getChangeSetId(changeSet),
  );
  if (stack === undefined || call === undefined) return 'OBSOLETE';
  if (stack.operation?.id === call.operationId) return 'EXECUTE_IN_PROGRESS';
  if (stack.operation !== null || stack.operations.at(-1)?.id !== call.operationId) {
    return 'OBSOLETE';
  }
  const hasSucceeded = /^(CREATE|UPDATE|IMPORT)_COMPLETE$/.test(stack.status);
  return hasSucceeded ? 'EXECUTE_COMPLETE' : 'EXECUTE_FAILED';
}

function requireStackId(scope: CallScope, name: string): string {
  return (findReviewStack(scope, name) ?? requireStack(scope, name, 'brackets')).stackId;
}

/** Finds a change set by ARN, or by its name and stack (CloudFormation rule C10). */
export function findChangeSet(scope: CallScope): FoundChangeSet | undefined {
  const name = requireString(scope.input, 'ChangeSetName');
  const all = listChangeSets(scope);
  if (name.startsWith('arn:')) {
    for (const root of all) {
      if (getChangeSetId(root) === name) return { root };
      const nested = root.call?.nested.find(({ id }) => id === name);
      if (nested !== undefined) return { root, nested };
    }
    return undefined;
  }
  const stackName = getString(scope.input, 'StackName');
  if (stackName === undefined) {
    throw createValidationError(
      'StackName must be specified if ChangeSetName is not specified as an ARN.',
    );
  }
  const stackId = requireStackId(scope, stackName);
  const root = all.find((candidate) => candidate.name === name && candidate.stackId === stackId);
  const isHidden = root?.call?.isUnlisted && scope.action !== 'ExecuteChangeSet';
  return root === undefined || isHidden ? undefined : { root };
}

export function requireChangeSet(scope: CallScope): FoundChangeSet {
  const found = findChangeSet(scope);
  if (found !== undefined) return found;
  const message = `ChangeSet [${scope.input['ChangeSetName']}] does not exist`;
  throw new ApiError('ChangeSetNotFoundException', message);
}

function summarize(scope: CallScope, changeSet: ChangeSet): JsonObject {
  const { failure } = changeSet;
  return {
    IncludeNestedStacks: false,
    ...changeSet.call?.options,
    ChangeSetId: getChangeSetId(changeSet),
    ChangeSetName: changeSet.name,
    StackId: changeSet.stackId,
    StackName: changeSet.stackName,
    CreationTime: getCreationTime(scope, changeSet),
    Status: failure === undefined ? 'CREATE_COMPLETE' : 'FAILED',
    StatusReason: failure ?? null,
    ExecutionStatus: getExecutionStatus(scope, changeSet),
  };
}

export function listChangeSetSummaries(scope: CallScope): JsonObject {
  const stackId = requireStackId(scope, requireString(scope.input, 'StackName'));
  const summaries = listChangeSets(scope)
    .filter((changeSet) => changeSet.stackId === stackId)
    .map((changeSet) => summarize(scope, changeSet))
    .filter(({ ExecutionStatus }) => ExecutionStatus !== 'EXECUTE_COMPLETE');
  return toPage(scope.input, 'Summaries', summaries, (summary) => summary);
}

export function describeChangeSet(scope: CallScope): JsonObject {
  const { root, nested } = requireChangeSet(scope);
  const own = nested ?? root;
  const id = nested?.id ?? getChangeSetId(root);
  const children = root.call?.nested.filter(({ parentId }) => parentId === id) ?? [];
  const withValues = scope.input['IncludePropertyValues'] === true;
  return {
    ...summarize(scope, root),
    ...(nested && {
      ChangeSetId: id,
      ChangeSetName: id.split('/')[1] ?? id,
      StackId: nested.stackId,
      StackName: nested.stackName,
      ParentChangeSetId: nested.parentId,
      RootChangeSetId: getChangeSetId(root),
      ExecutionStatus: 'UNAVAILABLE',
      StatusReason: root.failure ?? 'Only executable from the root change set.',
    }),
    Parameters: describeParameters(own.model),
    Tags: describeTags(own),
    ...toPage(scope.input, 'Changes', root.failure ? [] : own.changeSet, (change) => {
      const child = children.find(({ logicalId }) => logicalId === change.LogicalResourceId);
      const described = withValues ? toJson(change) : omitValues(change);
      return { Type: 'Resource', ResourceChange: { ...described, ChangeSetId: child?.id ?? null } };
    }),
  };
}

function toJson(change: object): JsonObject {
  return change as JsonObject;
}

/** Without values, the changes within one property are one detail (CloudFormation rule C9). */
function omitValues({ BeforeContext, AfterContext, Details, ...change }: ResourceChange) {
  const details = Details.map(
    ({ Target: { Attribute, Name, RequiresRecreation, Path }, ...detail }) => ({
      ...detail,
      ...(Attribute === 'Tags' && Path === undefined && { ChangeSource: null }), // Stack tags
      Target: { Attribute, Name: Name ?? null, RequiresRecreation },
    }),
  );
  const unique = new Map(details.map((detail) => [JSON.stringify(detail), detail]));
  return toJson({ ...change, Details: [...unique.values()] });
}

import { type JsonObject, SECOND_MS, toStrings } from '../../../base/common/index.ts';
import type { Stack, StackResource } from '../../../cloudformation/engine/index.ts';
import { describeResource, describeStack } from '../../../deploy/documents/stack-descriptions.ts';
import { listImporters } from '../../../deploy/planning/stack-guards.ts';
import {
  describeReviewStack,
  listCreateChangeSets,
} from '../../../deploy/workspace/review-stacks.ts';
import { type ChangeSet, getLatestOperation } from '../../../runtime/world/index.ts';
import { isExpressMode, toExpressReason } from './express-mode.ts';
import {
  createConstraintError,
  createValidationError,
  getString,
  requireString,
  toAscii,
  toPage,
} from './input.ts';
import {
  type CallScope,
  findReviewStack,
  listStacks,
  requireStack,
  toOperationType,
} from './scope.ts';

const NAME_OR_ID = '[a-zA-Z][-a-zA-Z0-9]*|arn:[-a-zA-Z0-9:/._+]*';
const NOT_CHECKED = { StackDriftStatus: 'NOT_CHECKED' };

function describe({ world, formatTime }: CallScope, stack: Stack): JsonObject {
  const calls = world.stackCalls?.[stack.rootId ?? stack.stackId] ?? [];
  const latest = getLatestOperation(stack);
  const changeSetId = calls.find(({ operationId }) => operationId === latest?.id)?.changeSetId;
  // The operation in progress counts, and so does any change set (CloudFormation rule L52).
  const isUpdate = latest?.kind === 'UPDATE' || changeSetId !== undefined;
  const { Outputs: outputs, Parameters: parameters, ...own } = describeStack(stack, formatTime);
  const options: JsonObject = Object.assign({}, ...calls.map((call) => call.options));
  return {
    DisableRollback: false,
    NotificationARNs: [],
    RollbackConfiguration: {},
    DriftInformation: NOT_CHECKED,
    ...options,
    ...own,
    Tags: Object.entries(stack.tags).map(([Key, value]) => ({ Key, Value: toAscii(value) })),
    ...(isExpressMode(options) && { StackStatusReason: toExpressReason(stack) }),
    ...(Object.keys(stack.outputs).length > 0 && { Outputs: outputs }),
    ...(Object.keys(stack.model.parameters).length > 0 && { Parameters: parameters }),
    ...(changeSetId !== undefined && { ChangeSetId: changeSetId }),
    ...(latest && {
      LastOperations: [{ OperationType: toOperationType(latest.kind), OperationId: latest.id }],
    }),
    ...(latest && isUpdate && { LastUpdatedTime: formatTime(latest.startedAtMs) }),
    ...(latest?.kind === 'DELETE' && { DeletionTime: formatTime(latest.startedAtMs) }),
  };
}

/** The CLI stores no time with its change sets. */
export function getCreationTime({ world, formatTime }: CallScope, { call }: ChangeSet) {
  return call === undefined ? formatTime(world.nowMs) : call.createdAtMs / SECOND_MS;
}

function describeReview(scope: CallScope, changeSet: ChangeSet): JsonObject {
  const { Outputs, Parameters, ...own } = describeReviewStack(changeSet);
  return { ...own, CreationTime: getCreationTime(scope, changeSet), DisableRollback: false };
}

/** Returns the stacks with the newest first. */
function describeAll(scope: CallScope): JsonObject[] {
  return [
    ...listStacks(scope).map((stack) => describe(scope, stack)),
    ...listCreateChangeSets(scope.world, scope.env).map((one) => describeReview(scope, one)),
  ].reverse();
}

export function describeStacks(scope: CallScope): JsonObject {
  const name = getString(scope.input, 'StackName');
  if (name === undefined) {
    const live = describeAll(scope).filter(({ StackStatus }) => StackStatus !== 'DELETE_COMPLETE');
    return toPage(scope.input, 'Stacks', live, (stack) => stack);
  }
  if (!new RegExp(`^(${NAME_OR_ID})$`).test(name)) {
    throw createConstraintError(
      'StackName',
      name,
      `satisfy regular expression pattern: ${NAME_OR_ID}`,
    );
  }
  const review = findReviewStack(scope, name);
  return {
    Stacks: [
      review ? describeReview(scope, review) : describe(scope, requireStack(scope, name, 'id')),
    ],
  };
}

export function listStackSummaries(scope: CallScope): JsonObject {
  const statuses = toStrings(scope.input['StackStatusFilter']);
  const stacks = describeAll(scope).filter(
    ({ StackStatus }) => statuses.length === 0 || statuses.includes(String(StackStatus)),
  );
  return toPage(scope.input, 'StackSummaries', stacks, ({ Description, ...stack }) => ({
    ...stack,
    TemplateDescription: Description ?? null,
  }));
}

function listResources({ resources }: Stack): StackResource[] {
  return Object.values(resources).sort((a, b) => (a.logicalId < b.logicalId ? -1 : 1));
}

function describeMember({ formatTime }: CallScope, stack: Stack, resource: StackResource) {
  return {
    ...describeResource(stack, resource, formatTime),
    StackId: stack.stackId,
    LastUpdatedTimestamp: formatTime(resource.statusSinceMs),
    DriftInformation: { StackResourceDriftStatus: 'NOT_CHECKED' },
  };
}

export function listStackResources(scope: CallScope): JsonObject {
  const name = requireString(scope.input, 'StackName');
  if (findReviewStack(scope, name)) return { StackResourceSummaries: [] };
  const stack = requireStack(scope, name, 'id');
  return toPage(scope.input, 'StackResourceSummaries', listResources(stack), (resource) =>
    describeMember(scope, stack, resource),
  );
}

/** DescribeStackResources has no pages and returns only the first resources. */
const DESCRIBED_RESOURCES_MAX = 100;

export function describeStackResources(scope: CallScope): JsonObject {
  const name = getString(scope.input, 'StackName');
  const logicalId = getString(scope.input, 'LogicalResourceId');
  if (name !== undefined && findReviewStack(scope, name)) return { StackResources: [] };
  const stack = name === undefined ? requireOwner(scope) : requireStack(scope, name, 'id');
  return {
    StackResources: listResources(stack)
      .filter((resource) => logicalId === undefined || resource.logicalId === logicalId)
      .slice(0, DESCRIBED_RESOURCES_MAX)
      .map((resource) => describeMember(scope, stack, resource)),
  };
}

function requireOwner(scope: CallScope): Stack {
  const id = getString(scope.input, 'PhysicalResourceId');
  if (id === undefined) {
    throw createValidationError('Either StackName or PhysicalResourceId must be specified');
  }
  const owner = listStacks(scope).findLast((stack) =>
    listResources(stack).some(({ physicalId }) => physicalId === id),
  );
  if (owner === undefined) throw createValidationError(`Stack for ${id} does not exist`);
  return owner;
}

export function describeStackResource(scope: CallScope): JsonObject {
  const name = requireString(scope.input, 'StackName');
  const id = requireString(scope.input, 'LogicalResourceId');
  const stack = requireStack(scope, name, 'quotes');
  const resource = listResources(stack).find(({ logicalId }) => logicalId === id);
  if (resource === undefined) {
    throw createValidationError(`Resource ${id} does not exist for stack ${name}`);
  }
  const Metadata = JSON.stringify(stack.model.resources[resource.logicalId]?.metadata ?? {});
  return { StackResourceDetail: { ...describeMember(scope, stack, resource), Metadata } };
}

function collectExports(scope: CallScope) {
  return listStacks(scope)
    .filter(({ deletedAtMs }) => deletedAtMs === null)
    .flatMap((stack) =>
      Object.entries(stack.exports).map(([name, value]) => ({ stack, name, value })),
    );
}

export function listExports(scope: CallScope): JsonObject {
  return toPage(scope.input, 'Exports', collectExports(scope), ({ stack, name, value }) => ({
    ExportingStackId: stack.stackId,
    Name: name,
    Value: value,
  }));
}

export function listImports(scope: CallScope): JsonObject {
  const exportName = requireString(scope.input, 'ExportName');
  const found = collectExports(scope).find(({ name }) => name === exportName);
  if (found === undefined) throw createValidationError(`Export '${exportName}' does not exist.`);
  const importers = listImporters([scope.world], found.stack, exportName);
  if (importers.length === 0) {
    throw createValidationError(`Export '${exportName}' is not imported by any stack.`);
  }
  return toPage(scope.input, 'Imports', importers, (name) => name);
}

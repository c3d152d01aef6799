import {
  jsonEquals,
  type LogicalId,
  STACK_TYPE,
  type StackId,
  UserError,
} from '../../base/common/index.ts';
import type { StackStatus } from '../../base/events/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import {
  computeChanges,
  countChanges,
  hasSameImports,
  hasSameOutputs,
  isDefiniteChange,
  type ResourceChange,
} from '../../cloudformation/change-sets/index.ts';
import {
  type CreateRequest,
  findStack,
  isAwaitingParentCleanup,
  type ResourceImports,
  type Stack,
  type StackResource,
  toDeployedStack,
  type UpdateRequest,
} from '../../cloudformation/engine/index.ts';
import { toNestedStackRequest } from '../../cloudformation/resources/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import type { StackProtection, World } from '../../runtime/world/index.ts';
import type { DeployRequest } from '../requests/index.ts';
import { openNestedTarget } from '../targets/nested-template.ts';
import type { StackTarget } from '../targets/targets.ts';
import { needsRecreation } from '../workspace/stored-parameters.ts';
import { validateBlueGreenHooks } from './blue-green.ts';
import type { FormerResource } from './cdk-skip.ts';
import { describeSkippedStack, isSkippedByCdk, listFormerResources } from './cdk-skip.ts';
import { type CheckedStack, checkRequest, type PlanOptions } from './check-request.ts';
import { type EarlierState, readEarlierState } from './earlier-state.ts';
import { listLeftovers } from './leftovers.ts';
import { createPendingOutputs, type PendingOutputs } from './pending-outputs.ts';
import {
  type ImportChanges,
  importExisting,
  importUnowned,
  listImportAssumptions,
  planImport,
  toImports,
} from './plan-import.ts';

export interface StackPlan extends CheckedStack {
  readonly step: 'create' | 'create-anew' | 'update' | 'import' | 'nothing';
  readonly changeSet: readonly ResourceChange[];
  readonly imports?: ResourceImports;
  /** The number of resources that are certain to be added, modified or removed. */
  readonly changes: number;
  readonly existing: Stack | undefined;
  /** Set for a stored plan, whose protection does not come from the command's options. */
  readonly protection?: StackProtection;
  /** Lint findings that were stored with the plan. */
  readonly lintFindings?: readonly Finding[];
  /** Earlier releases stored the warnings of the plan rules with those about the request. */
  readonly hasAllWarnings?: true;
  readonly earlier?: EarlierState;
  /** Set if `cdk deploy` skips the stack, although its references have other values now. */
  readonly isSkipped?: true;
  /** What the stack and its nested stacks had before an update that follows `cdk deploy`. */
  readonly former?: readonly FormerResource[];
}

/** Maps a step to its ChangeSetType (CloudFormation rule C1). */
export function toChangeSetType(step: StackPlan['step']): 'CREATE' | 'UPDATE' | 'IMPORT' {
  if (step === 'import') return 'IMPORT';
  return step === 'create' || step === 'create-anew' ? 'CREATE' : 'UPDATE';
}

/**
 * Compiles a stack and compares it with the deployed one.
 *
 * @throws UserError if CloudFormation would reject the request
 */
export function planDeploy(
  world: World,
  registry: Registry,
  target: StackTarget,
  options: PlanOptions,
  pending: PendingOutputs = createPendingOutputs(),
): StackPlan {
  const existing = findStack(world.engine, target.place, target.stackName);
  const checked = checkRequest(world, registry, target, options, pending);
  const desired = { ...checked.compiled, tags: target.tags };
  if (target.resourcesToImport !== undefined) {
    if (existing !== undefined && !UPDATABLE.has(existing.status))
      throw createStatusError(existing);
    const deployed = existing && toDeployedStack(existing, registry);
    const { tags } = existing ?? target; // Tag changes are rejected separately.
    const all = computeChanges(deployed, { ...desired, tags }, registry);
    const input = { target, compiled: checked.compiled, existing, changes: all };
    const changeSet = planImport(world, registry, target.resourcesToImport, input);
    const importAssumptions = listImportAssumptions(target.resourcesToImport);
    return {
      ...checked,
      existing,
      step: 'import',
      changeSet,
      changes: changeSet.length,
      imports: toImports(target.resourcesToImport),
      assumptions: [...checked.assumptions, ...importAssumptions],
    };
  }
  const withImports = (
    changes: readonly ResourceChange[],
  ): Partial<ImportChanges> & Pick<ImportChanges, 'changeSet'> =>
    options.importsExisting
      ? importExisting(world, registry, { target, compiled: checked.compiled, changes })
      : { changeSet: changes };
  if (existing === undefined || needsRecreation(existing)) {
    const changes = computeChanges(undefined, desired, registry);
    const isAdopted = options.existsOnAws && !options.importsExisting;
    const leftovers = isAdopted ? listLeftovers(world, registry, target, desired.model) : [];
    const found = {
      ...withImports(changes),
      ...importUnowned(world, registry, leftovers, { target, changes }),
    };
    const step = existing === undefined ? 'create' : 'create-anew';
    return { ...checked, ...found, existing, step, changes: found.changeSet.length };
  }
  validateUpdate(existing, desired.model, options);
  // The resources of such a template are unknown, and the update fails before it changes any.
  if (desired.preflightError !== undefined)
    return { ...checked, existing, step: 'update', changeSet: [], changes: 0 };
  const found = withImports(computeChanges(toDeployedStack(existing, registry), desired, registry));
  const { changeSet } = found;
  validateBlueGreenHooks(checked.compiled, changeSet);
  const certain = changeSet.filter(isDefiniteChange).map(({ LogicalResourceId: id }) => id);
  const nested = listChangedNested(world, registry, target, options, existing);
  const changes =
    countChanges(changeSet, desired.model) + nested.filter((id) => !certain.includes(id)).length;
  const step = isUnchanged(existing, desired.model, target, changes) ? 'nothing' : 'update';
  const earlier = readEarlierState(world, existing);
  if (step === 'update' && isSkippedByCdk(world, existing, target, desired.model)) {
    const assumptions = [...checked.assumptions, describeSkippedStack(target.stackName)];
    const nothing = { step: 'nothing', changeSet: [], changes: 0, isSkipped: true } as const;
    return { ...checked, ...nothing, existing, assumptions, earlier };
  }
  const former = listFormerResources(world, existing, target);
  return { ...checked, ...found, existing, step, changes, earlier, ...(former && { former }) };
}

/** A nested template can change while its URL stays the same (CloudFormation rule C16). */
function listChangedNested(
  world: World,
  registry: Registry,
  { files, place, tags }: StackTarget,
  options: PlanOptions,
  { resources, model }: Stack,
): readonly LogicalId[] {
  const isChanged = ({ logicalId, physicalId, properties }: StackResource): boolean => {
    const nested = world.engine.stacks[physicalId as StackId];
    if (nested === undefined) return false;
    try {
      const request = toNestedStackRequest(logicalId, properties);
      const target = openNestedTarget({ place, tags, model }, files, nested.stackName, request);
      return (
        target !== undefined && planDeploy(world, registry, target, options).step !== 'nothing'
      );
    } catch (error) {
      if (error instanceof UserError) return true; // The update reports the error.
      throw error;
    }
  };
  return Object.values(resources)
    .filter((resource) => resource.type === STACK_TYPE && isChanged(resource))
    .map(({ logicalId }) => logicalId);
}

/** Statuses that allow an update (CloudFormation rule L6). */
const UPDATABLE = new Set([
  'CREATE_COMPLETE',
  'UPDATE_COMPLETE',
  'UPDATE_ROLLBACK_COMPLETE',
  'IMPORT_COMPLETE',
  'IMPORT_ROLLBACK_COMPLETE',
]);
const FAILED = new Set(['CREATE_FAILED', 'UPDATE_FAILED']);

/**
 * A stack that failed with rollback disabled can only be updated with rollback disabled. A change
 * set can still be created, but not executed (CloudFormation rule L6).
 */
export function validateFailedStack({ status, stackName }: Stack, rollbackDisabled: boolean): void {
  if (!FAILED.has(status) || rollbackDisabled) return;
  throw new UserError(
    'ValidationError',
    `This stack is currently in a non-terminal [${status}] state. To update the stack from this state, please use the disable-rollback parameter with update-stack API. To rollback to the last known good state, use the rollback-stack API`,
    { hint: `Use --disable-rollback, or run "overcast-cfn rollback ${stackName}" first.` },
  );
}

function validateUpdate(
  stack: Stack,
  { resources }: StackModel,
  { rollbackDisabled }: PlanOptions,
): void {
  const { status, model: before } = stack;
  validateFailedStack(stack, rollbackDisabled === true);
  const canResume = stack.parentId !== undefined && isAwaitingParentCleanup(stack); // It resumes with its failed parent.
  if (!FAILED.has(status) && !UPDATABLE.has(status) && !canResume) throw createStatusError(stack);
  const retyped = Object.values(resources).filter(
    ({ logicalId, type }) => (before.resources[logicalId]?.type ?? type) !== type,
  );
  if (retyped.length === 0) return;
  const ids = retyped.map(({ logicalId }) => logicalId).join(', ');
  throw new UserError(
    'ValidationError',
    `Update of resource type is not permitted. The new template modifies resource type of the following resources: [${ids}]`,
    { hint: 'Use a new logical ID when you change the type of a resource.' },
  );
}

/** CloudFormation's error for a stack that cannot be updated (rule T43). */
export function createStatusError({
  stackId,
  stackName,
  status,
  resources = {},
}: Pick<Stack, 'stackId' | 'stackName' | 'status'> & Partial<Pick<Stack, 'resources'>>): UserError {
  const undeleted = Object.values(resources)
    .flatMap((one) => (status === 'DELETE_FAILED' && one.status === status ? one.logicalId : []))
    .join(' ');
  const otherwise =
    undeleted &&
    ` If that fails again, run "overcast-cfn delete ${stackName} --retain-resources ${undeleted}".`;
  return new UserError(
    'ValidationError',
    `Stack:${stackId} is in ${status} state and can not be updated.`,
    { hint: `${suggestRecovery(stackName, status)}${otherwise}` },
  );
}

function suggestRecovery(stackName: string, status: StackStatus): string {
  if (status.endsWith('_IN_PROGRESS'))
    return `Wait for the operation to end. "overcast-cfn events ${stackName}" shows its progress.`;
  if (FAILED.has(status)) return `Run "overcast-cfn rollback ${stackName}" first.`;
  return status === 'UPDATE_ROLLBACK_FAILED'
    ? `Finish the rollback first with "overcast-cfn continue-rollback ${stackName}". If a resource cannot roll back, use "overcast-cfn continue-rollback ${stackName} --resources-to-skip <logical ID>".`
    : `Run "overcast-cfn delete ${stackName}" first.`;
}

/** Ignores changes to the values behind dynamic references (CloudFormation rule T42). */
function isUnchanged(
  existing: Stack,
  model: StackModel,
  { tags }: StackTarget,
  changes: number,
): boolean {
  const isSame = changes === 0 && jsonEquals({ ...existing.tags }, { ...tags });
  const hasSameInterface =
    hasSameOutputs(existing.model, model) && hasSameImports(existing.model, model);
  return isSame && !FAILED.has(existing.status) && hasSameInterface;
}

type FailureOptions = Pick<DeployRequest, 'onFailure' | 'disableRollback' | 'timeoutInMinutes'>;

export function toCreateRequest(
  { stackId, target, compiled: { model, preflightFailure }, imports }: StackPlan,
  { onFailure, disableRollback, timeoutInMinutes }: FailureOptions,
): CreateRequest {
  return {
    stackId,
    stackName: target.stackName,
    place: target.place,
    tags: target.tags,
    model,
    onFailure: onFailure ?? (disableRollback ? 'DO_NOTHING' : 'ROLLBACK'),
    ...(preflightFailure !== undefined && { preflightFailure }),
    ...(timeoutInMinutes !== undefined && { timeoutInMinutes }),
    ...(imports && { imports }),
  };
}

export function toUpdateRequest(plan: StackPlan, options: FailureOptions): UpdateRequest {
  const isDisabled = options.disableRollback || options.onFailure === 'DO_NOTHING';
  return { ...toCreateRequest(plan, {}), onFailure: isDisabled ? 'DO_NOTHING' : 'ROLLBACK' };
}

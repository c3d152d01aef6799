import { pushDue, type StackId } from '../../base/common/index.ts';
import { beginOperation } from './begin-operation.ts';
import { beginCleaningUp } from './begin-phase.ts';
import type { EngineContext, OperationScope } from './context.ts';
import type { EngineState, Stack, StackResource } from './model.ts';
import { isForwardPhase } from './next-actions.ts';
import { createWork } from './nodes.ts';
import { setResourceStatus } from './status-events.ts';
import { getStackUpdate } from './updates.ts';

/** Returns directly nested stacks in creation order, including deleted ones. */
function listChildren({ stacks }: EngineState, { stackId }: Stack): readonly Stack[] {
  return Object.values(stacks).filter(({ parentId }) => parentId === stackId);
}

/** Returns a stack and all its descendants, parents first. */
export function listStackTree(state: EngineState, stack: Stack): readonly Stack[] {
  const children = new Map<StackId, Stack[]>();
  for (const nested of Object.values(state.stacks)) {
    if (nested.parentId === undefined) continue;
    const siblings = children.get(nested.parentId) ?? [];
    children.set(nested.parentId, siblings);
    siblings.push(nested);
  }
  const tree: Stack[] = [];
  const visit = (member: Stack): void => {
    tree.push(member);
    children.get(member.stackId)?.forEach(visit);
  };
  visit(stack);
  return tree;
}

/** Links imported stacks to their new parent (CloudFormation rule C11). */
export function nestImported({ stacks }: EngineState, stack: Stack): void {
  const { stackId: parentId, rootId = parentId } = stack;
  for (const { physicalId } of Object.values(stack.resources)) {
    const nested = stacks[physicalId as StackId];
    if (nested !== undefined) Object.assign(nested, { parentId, rootId } satisfies Partial<Stack>);
  }
}

/** Schedules an immediate callback for the parent's handler after a nested stack changes status. */
export function wakeParent(context: EngineContext, { parentId, stackId }: Stack): void {
  const parent = parentId === undefined ? undefined : context.state.stacks[parentId];
  if (parent?.operation == null) return;
  const { operation } = parent;
  for (const [logicalId, { token }] of Object.entries(operation.inFlight)) {
    const { resource } = createWork({ context, stack: parent, operation }, logicalId);
    if (resource.physicalId !== stackId) continue;
    pushDue(operation.callbacks, context.nowMs, { logicalId, token });
  }
}

export function interruptNested({ state }: EngineContext, stack: Stack): void {
  for (const { operation } of listChildren(state, stack)) {
    if (operation?.parentDecides && isForwardPhase(operation.phase)) operation.interrupted = true;
  }
}

/** A nested stack's cleanup starts only with its parent's (CloudFormation rule C20). */
export function isAwaitingParentCleanup({ status, operation }: Stack): boolean {
  return operation === null && status.endsWith('_COMPLETE_CLEANUP_IN_PROGRESS');
}

/**
 * Starts cleanup in a stack and its nested stacks. Each preexisting nested stack emits
 * UPDATE_COMPLETE again, even if it is unchanged.
 */
export function cleanUpAll(scope: OperationScope): void {
  const { context, stack, operation } = scope;
  beginCleaningUp(scope);
  const awaiting = listChildren(context.state, stack).filter(isAwaitingParentCleanup);
  for (const resource of listExistingNestedStacks(context, stack)) {
    const needsCleanup = awaiting.some(({ stackId }) => stackId === resource.physicalId);
    if (!needsCleanup) setResourceStatus(context, stack, resource, 'UPDATE_COMPLETE');
  }
  if (awaiting.length === 0) return;
  operation.waitsFor = awaiting.map(({ stackId }) => stackId);
  for (const nested of awaiting) {
    const cleanup = beginOperation(context, nested, 'UPDATE', { onFailure: 'ROLLBACK' });
    cleanUpAll({ context, stack: nested, operation: cleanup });
  }
}

/** Returns the nested stacks that existed before the update and still do, in reverse order. */
function listExistingNestedStacks(context: EngineContext, stack: Stack): readonly StackResource[] {
  const { resources } = getStackUpdate(stack).before;
  return Object.values(stack.resources)
    .filter(({ logicalId, physicalId, type }) => {
      const isSame = physicalId !== null && resources[logicalId]?.physicalId === physicalId;
      return isSame && context.getProvider(stack, type).alwaysUpdate === true;
    })
    .reverse();
}

/** Releases a parent operation that was waiting for this stack's cleanup. */
export function notifyParent(context: EngineContext, { parentId, stackId }: Stack): void {
  const parent = parentId === undefined ? undefined : context.state.stacks[parentId];
  const waitsFor = parent?.operation?.waitsFor;
  if (!parent?.operation || !waitsFor?.includes(stackId)) return;
  parent.operation.waitsFor = waitsFor.filter((id: StackId) => id !== stackId);
  const resource = listExistingNestedStacks(context, parent).find(
    ({ physicalId }) => physicalId === stackId,
  );
  if (resource !== undefined) setResourceStatus(context, parent, resource, 'UPDATE_COMPLETE');
}

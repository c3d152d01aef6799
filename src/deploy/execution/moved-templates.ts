import { findStack, listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import { getLiveStack, isDeployed, type StackOutcome } from '../outcomes/stack-outcome.ts';
import { createPendingOutputs } from '../planning/pending-outputs.ts';
import { type DeployContext, listPlannedTree } from '../planning/plan-stacks.ts';

/** A stack that an update leaves as it is would otherwise locate its findings in the files of the base. */
export function followMovedTemplates(context: DeployContext, outcome: StackOutcome): void {
  const { plan, world, result } = outcome;
  const root = getLiveStack(outcome);
  if (!world.base || !plan?.existing || root === undefined || !isDeployed(result)) return;
  const hasNested = listStackTree(world.engine, root).length > 1;
  const tree = hasNested ? listPlannedTree(context, plan, createPendingOutputs()) : [plan];
  for (const { target, compiled } of tree) {
    const stack = findStack(world.engine, target.place, target.stackName);
    if (stack !== undefined && stack.model !== compiled.model) copySources(compiled.model, stack);
  }
}

function copySources(from: StackModel, stack: Stack): void {
  const resources = Object.entries(stack.model.resources).map(([id, resource]) => [
    id,
    { ...resource, source: from.resources[id]?.source ?? resource.source },
  ]);
  stack.model = { ...stack.model, resources: Object.fromEntries(resources) };
}

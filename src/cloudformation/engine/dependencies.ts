import type { LogicalId } from '../../base/common/index.ts';
import type { ResourceModel, StackModel } from '../../input/language/index.ts';
import type { Stack } from './model.ts';
import { getStackUpdate } from './updates.ts';

/**
 * Builds the model for deleting a partially updated stack. It includes resources that the new
 * template removed, and each resource keeps the dependencies it was deployed with (CloudFormation
 * rule L44).
 */
export function buildDeletionModel(stack: Stack): StackModel {
  const { model, resources } = stack;
  const { before, done, madeAs = {} } = getStackUpdate(stack);
  const graph = new Map<LogicalId, readonly LogicalId[]>();
  const remaining = Object.keys(resources).flatMap((id): [LogicalId, ResourceModel][] => {
    const [current, previous] = [model.resources[id], before.model.resources[id]];
    const isChanged = done[id] !== undefined && done[id] !== 'kept';
    const attempted = madeAs[id];
    const applied = attempted ?? (isChanged ? (current ?? previous) : (previous ?? current));
    const content = current ?? attempted ?? previous;
    if (applied === undefined || content === undefined) return [];
    // The two templates may have opposite dependencies, and a cycle would block deletion.
    const dependsOn = applied.dependsOn.filter((other) => !dependsTransitively(graph, other, id));
    graph.set(id, dependsOn);
    return [[id, { ...content, dependsOn }]];
  });
  return { ...model, resources: { ...model.resources, ...Object.fromEntries(remaining) } };
}

function dependsTransitively(
  graph: ReadonlyMap<LogicalId, readonly LogicalId[]>,
  from: LogicalId,
  to: LogicalId,
): boolean {
  const seen = new Set([from]);
  for (const id of seen) for (const next of graph.get(id) ?? []) seen.add(next);
  return seen.has(to);
}

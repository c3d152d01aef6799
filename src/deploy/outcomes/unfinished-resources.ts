import type { UnfinishedResource } from '../../analysis/diagnosis/index.ts';
import type { EpochMs, LogicalId } from '../../base/common/index.ts';
import type { EventRecord } from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';

/** Lists the resources that an operation had yet to create, except those that wait for `subject`. */
export function listUnfinishedResources(
  { stackId, model, resources }: Stack,
  { entries }: EventRecord,
  subject: LogicalId,
  atMs: EpochMs,
): readonly UnfinishedResource[] {
  const isCreated = new Map<string, boolean>();
  for (const event of entries) {
    if (event.type !== 'stack-resource' || event.stackId !== stackId) continue;
    if (event.status === 'CREATE_IN_PROGRESS') isCreated.set(event.logicalId, false);
    if (event.status === 'CREATE_COMPLETE') isCreated.set(event.logicalId, event.atMs <= atMs);
  }
  const waiting = listDependents(model, subject);
  return Object.values(model.resources).filter(
    ({ logicalId }) =>
      !waiting.has(logicalId) && !(isCreated.get(logicalId) ?? logicalId in resources),
  );
}

/** Returns a resource and all that depend on it, directly or not. */
export function listDependents({ resources }: Stack['model'], subject: LogicalId): Set<LogicalId> {
  const all = Object.values(resources);
  const waiting = new Set([subject]);
  for (const id of waiting) {
    for (const { logicalId, dependsOn } of all) if (dependsOn.includes(id)) waiting.add(logicalId);
  }
  return waiting;
}

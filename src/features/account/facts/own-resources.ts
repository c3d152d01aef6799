// Relates the resources of the deployed stacks to their templates.

import { type JsonObject, toObject, toStrings } from '../../../base/common/index.ts';
import { findLateReferences, type ResourceModel } from '../../../input/language/index.ts';
import type { CompiledStack } from './compile-stacks.ts';
import type { DeployedResource, Facts } from './facts.ts';

export function findModel(
  stacks: readonly CompiledStack[],
  { stackName, logicalId }: DeployedResource,
): ResourceModel | undefined {
  const stack = stacks.find(({ target }) => target.stackName === stackName);
  return stack?.compiled.model.resources[logicalId];
}

/** Returns a literal property of the deployed template, or the physical ID that it refers to. */
export function resolveDeployed(
  facts: Facts,
  resource: DeployedResource,
  property: string,
): string | undefined {
  const value = findModel(facts.templates.base, resource)?.properties[property] ?? null;
  if (typeof value === 'string') return value;
  const [reference] = findLateReferences(value);
  return facts.deployed.find(
    ({ stackName, logicalId }) =>
      stackName === resource.stackName && logicalId === reference?.logicalId,
  )?.physicalId;
}

/** Lists the deployed resources of a type that the new services and task definitions refer to. */
export function listUsedByTasks(facts: Facts, type: string): readonly DeployedResource[] {
  const users = facts.templates.head.flatMap(({ target, compiled }) =>
    Object.values(compiled.model.resources)
      .filter((one) => /^AWS::ECS::(Service|TaskDefinition)$/.test(one.type))
      .map(({ properties }) => ({
        stackName: target.stackName,
        text: JSON.stringify(properties),
        ids: findLateReferences(properties).map(({ logicalId }) => logicalId),
      })),
  );
  const isUsed = ({ stackName, logicalId, physicalId }: DeployedResource) =>
    users.some(
      ({ text, ids, ...user }) =>
        (user.stackName === stackName && ids.includes(logicalId)) ||
        text.includes(`${physicalId}"`),
    ) || isOutput(facts, stackName, logicalId);
  return facts.deployed.filter((one) => one.type === type && users.length > 0 && isUsed(one));
}

/** A service of another stack can get the resource through an output. */
function isOutput({ templates }: Facts, stackName: string, id: string): boolean {
  const stack = templates.head.find(({ target }) => target.stackName === stackName);
  return Object.values(stack?.compiled.model.outputs ?? {}).some(({ value }) =>
    findLateReferences(value).some(({ logicalId }) => logicalId === id),
  );
}

/** Adds to what a section of its stack's facts says about a resource. */
export function recordResourceFacts(
  facts: Facts,
  { root, path }: DeployedResource,
  section: 'services' | 'attached',
  members: JsonObject,
): void {
  updateEntry(facts, root, (entry) => {
    const all = toObject(entry[section]);
    return { [section]: sortMembers({ ...all, [path]: { ...toObject(all[path]), ...members } }) };
  });
}

export function recordDeleted(facts: Facts, { root, path }: DeployedResource): void {
  updateEntry(facts, root, ({ deleted }) => ({
    deleted: [...new Set([path, ...toStrings(deleted)])].sort(),
  }));
}

/** A stack that was read only in part has no entry. */
function updateEntry({ stacks }: Facts, root: string, change: (entry: JsonObject) => JsonObject) {
  const entry = stacks.get(root);
  if (entry !== undefined) stacks.set(root, sortMembers({ ...entry, ...change(entry) }));
}

/** Reads end in any order, which must not change the saved file. */
function sortMembers(object: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(object).sort(([a], [b]) => a.localeCompare(b)));
}

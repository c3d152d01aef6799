// What a scenario says about the resources of deployed stacks. A resource's path is its logical ID,
// after those of its nested stacks: `Backend/Service`.

import {
  getMember,
  getOwnMember,
  type JsonObject,
  type JsonValue,
  toObject,
  toStringMap,
  toStrings,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { recordAssumptionOnce } from '../../runtime/loop/assumptions.ts';
import { getStackSettings, type World } from '../../runtime/world/index.ts';

/** @param stackName - A root stack, or a nested stack under its provisional name */
export function findPhysicalId(
  world: JsonObject,
  stackName: string,
  logicalId: string,
): string | undefined {
  for (const [root, entry] of Object.entries(toObject(world['stacks']))) {
    for (const [path, id] of Object.entries(toStringMap(getMember(entry, 'resources')))) {
      const steps = path.split('/');
      if (steps.pop() === logicalId && [root, ...steps].join('-') === stackName) return id;
    }
  }
  return undefined;
}

/**
 * Selects sections of each entry of `world.stacks`, for the scenario of a simulation. Each prediction
 * copies that scenario, and needs no templates.
 */
export function pickStackFacts(world: JsonObject, sections: readonly string[]): JsonObject {
  return Object.fromEntries(
    Object.entries(toObject(world['stacks'])).map(([name, entry]) => [
      name,
      Object.fromEntries(Object.entries(toObject(entry)).filter(([key]) => sections.includes(key))),
    ]),
  );
}

/** The facts about a simulated stack's tree, and the start of the paths of its own resources. */
interface StackFacts {
  readonly entry: JsonValue;
  readonly prefix: string;
}

/** @param all - The result of `pickStackFacts` */
export function findStackFacts(
  { engine }: World,
  { stackName, rootId }: Stack,
  all: JsonValue | undefined,
): StackFacts | undefined {
  const root = rootId === undefined ? stackName : engine.stacks[rootId]?.stackName;
  const entry = root === undefined ? undefined : getOwnMember(all, root);
  if (entry === undefined) return undefined;
  if (rootId === undefined) return { entry, prefix: '' };
  // A recreated nested stack has its real name.
  const ids = Object.entries(toStringMap(getMember(entry, 'resources')));
  const [path] = ids.find(([, id]) => id.includes(`:stack/${stackName}/`)) ?? [];
  return path === undefined ? undefined : { entry, prefix: `${path}/` };
}

/** Returns the facts about a stack that is being updated. */
export function findUpdateFacts(world: World, stack: Stack): StackFacts | undefined {
  return findStackFacts(world, stack, getStackSettings(world, stack)?.scenario?.world['deployed']);
}

/** Lists the paths of the resources of a stack's tree that were deleted outside CloudFormation. */
export function listDeleted(world: World, stack: Stack): readonly string[] {
  return toStrings(getMember(findUpdateFacts(world, stack)?.entry, 'deleted'));
}

/** Returns the real IDs by logical ID while a deployed stack is recreated. */
export function createDeployedIdLookup(world: World, stack: Stack) {
  const all = getStackSettings(world, stack)?.scenario?.world['recreated'];
  const facts = stack.operation?.kind === 'CREATE' ? findStackFacts(world, stack, all) : undefined;
  if (facts === undefined) return undefined;
  const ids = toStringMap(getMember(facts.entry, 'resources'));
  return (logicalId: string) =>
    Object.hasOwn(ids, facts.prefix + logicalId) ? ids[facts.prefix + logicalId] : undefined;
}

/** States that the importers of a deployed stack's export are unknown, unless the scenario has them. */
export function assumeNoImporters(world: World, stack: Stack, exportName: string): void {
  const importers = getStackSettings(world, stack)?.scenario?.world['importers'];
  if (findUpdateFacts(world, stack) && getOwnMember(importers, exportName) === undefined)
    recordAssumptionOnce(world, `No other stack imports export ${exportName}, which changes`);
}

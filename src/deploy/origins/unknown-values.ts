// Only a deployment shows which values stay unknown, so evaluation cannot record them.

import { indexOrigins, type Origin, type Path, toInputKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import {
  findLateReferences,
  isCustomType,
  replaceDynamicReferences,
  type StackModels,
  type TracedModel,
} from '../../input/language/index.ts';
import { listAllStacks, type World } from '../../runtime/world/index.ts';
import { resolveStackReference } from '../seeding/dynamic-references.ts';

interface UnknownValue {
  readonly origin: Origin;
  readonly path: Path;
}

/** Records as guesses the attributes of custom resources without response data, and the assumed SSM parameters. */
export function recordUnknownValues(models: StackModels, worlds: readonly World[]): StackModels {
  const stacks = worlds.flatMap((world) =>
    listAllStacks([world]).map((stack) => ({ world, stack })),
  );
  return new Map(
    [...models].map(([name, model]) => {
      const deployed = stacks.findLast(({ stack }) => stack.stackName === name);
      const unknown = [
        ...listUnknownAttributes(model, deployed?.stack),
        ...(deployed ? listAssumedParameters(model, deployed.world, deployed.stack) : []),
      ];
      if (unknown.length === 0) return [name, model];
      const { origins } = model;
      const inputs = { ...indexOrigins(unknown.map(({ origin }) => origin)), ...origins?.inputs };
      const reads = unknown.map(({ origin, path }) => ({ input: toInputKey(origin), path }));
      return [
        name,
        { ...model, origins: { ...origins, inputs, reads: [...(origins?.reads ?? []), ...reads] } },
      ];
    }),
  );
}

function listUnknownAttributes(
  { resources, outputs = {} }: TracedModel,
  deployed: Stack | undefined,
): readonly UnknownValue[] {
  const unknown = Object.values(resources)
    .filter(
      ({ type, logicalId }) => isCustomType(type) && !deployed?.resources[logicalId]?.model['Data'],
    )
    .map(({ logicalId }) => logicalId);
  if (unknown.length === 0) return [];
  return findLateReferences([
    ...Object.values(resources).map(({ properties }) => properties),
    ...Object.values(outputs).map(({ value }) => value),
  ])
    .filter(({ logicalId }) => unknown.includes(logicalId))
    .map(({ logicalId, attribute = 'Ref' }) => ({
      origin: { kind: 'invented', input: 'attribute', name: `${logicalId}.${attribute}` },
      // A trace follows an attribute to the property of the same name.
      path: ['Resources', logicalId, 'Properties', attribute],
    }));
}

/** A reference that AWS refuses is no guess, because no value cures it. */
function listAssumedParameters(
  { resources }: TracedModel,
  world: World,
  stack: Stack,
): readonly UnknownValue[] {
  const found: UnknownValue[] = [];
  for (const { logicalId, properties } of Object.values(resources))
    replaceDynamicReferences(properties, (reference, _source, path) => {
      if (
        reference.service === 'ssm' &&
        resolveStackReference(world, stack, reference).type === 'assumed'
      )
        found.push({
          origin: { kind: 'assumed', input: 'ssm', name: reference.name },
          path: ['Resources', logicalId, 'Properties', ...path],
        });
      return undefined;
    });
  return found;
}

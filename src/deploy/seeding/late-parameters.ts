// A base can read an SSM parameter before another of its stacks creates it. On AWS, the deployed
// base has read the real value, so an update that reads the same value changes nothing.

import { getParameter } from '../../aws/ssm/index.ts';
import { type JsonObject, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { type DynamicReference, replaceDynamicReferences } from '../../input/language/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import { resolveStackReference } from './dynamic-references.ts';

/** Gives the stacks of a deployed base the values that its SSM parameters have at its end. */
export function fillLateParameters(world: World): void {
  for (const stack of Object.values(world.engine.stacks)) {
    const fill = <Holder extends { readonly properties: JsonObject }>(
      holders: Readonly<Record<string, Holder>>,
    ): Record<string, Holder> =>
      Object.fromEntries(
        Object.entries(holders).map(([id, holder]) => {
          const properties = replaceDynamicReferences(holder.properties, (reference) =>
            findValue(world, stack, reference),
          );
          return [id, properties === holder.properties ? holder : { ...holder, properties }];
        }),
      );
    const { model, resources } = stack;
    const { origins } = model;
    const late = Object.entries(origins?.inputs ?? {}).flatMap(([key, { input, name, source }]) => {
      const isPlaceholder = input === 'ssm' && source === undefined;
      const value = isPlaceholder ? findValue(world, stack, { service: 'ssm', name }) : undefined;
      return value === undefined ? [] : [[key, value] as const];
    });
    stack.resources = fill(resources);
    stack.model = {
      ...model,
      resources: fill(model.resources),
      ...(origins && late[0] && { origins: { ...origins, lateValues: Object.fromEntries(late) } }),
    };
  }
}

function findValue(world: World, stack: Stack, reference: DynamicReference): string | undefined {
  if (reference.service !== 'ssm') return undefined;
  const { ssm, other } = getAccount(world, toEnvironmentKey(stack.place));
  if (getParameter(ssm, other, reference.name) === undefined) return undefined;
  const result = resolveStackReference(world, stack, reference);
  return result.type === 'value' ? result.value : undefined;
}

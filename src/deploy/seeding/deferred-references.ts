// A dynamic reference beside a reference to a resource is resolved only when its resource is deployed,
// so the compilation of a base cannot give it the value that the base has stored later.

import { getParameter } from '../../aws/ssm/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import { type DynamicReference, replaceDynamicReferences } from '../../input/language/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import { resolveStackReference } from './dynamic-references.ts';

/** Gives the resources of a deployed base the values that its SSM parameters have at its end. */
export function fillDeferredReferences(world: World): void {
  for (const stack of Object.values(world.engine.stacks)) {
    const { ssm, other } = getAccount(world, toEnvironmentKey(stack.place));
    const findValue = (reference: DynamicReference): string | undefined => {
      if (reference.service !== 'ssm' || !getParameter(ssm, other, reference.name))
        return undefined;
      const result = resolveStackReference(world, stack, reference);
      return result.type === 'value' ? result.value : undefined;
    };
    stack.resources = Object.fromEntries(
      Object.entries(stack.resources).map(([id, resource]) => {
        const properties = replaceDynamicReferences(resource.properties, findValue);
        return [id, properties === resource.properties ? resource : { ...resource, properties }];
      }),
    ) as typeof stack.resources;
  }
}

import { findResource } from '../../aws/resources/index.ts';
import { ECS_DAEMON, EXPRESS_SERVICE, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { NESTED_STACK, NOT_SIMULATED } from '../../cloudformation/resources/index.ts';
import {
  describeUnlistedType,
  isExtensionType,
  type TypeFacts,
} from '../../cloudformation/schemas/index.ts';
import { isModuleType, type ResourceModel } from '../../input/language/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { runsAppRunnerImage } from './apprunner-services.ts';
import { describeUnavailableTemplate, type UnsimulatedBehavior } from './unavailable-templates.ts';

type UnsimulatedResource = ResourceModel & UnsimulatedBehavior;

export function findUnsimulatedResources(
  world: World,
  stack: Stack,
): readonly UnsimulatedResource[] {
  return Object.values(stack.model.resources).flatMap((resource): UnsimulatedResource[] => {
    const facts = getRegistry().facts(resource.type);
    if (isStoredService(world, stack, resource)) {
      const what = `an earlier release created this ${resource.type === ECS_DAEMON ? 'daemon' : 'Express service'} without tasks; delete the stack and deploy it again to run them`;
      return [{ ...resource, what, isTrusted: false }];
    }
    if (facts?.unlisted && isExtensionType(resource.type)) return [toExtension(resource, facts)];
    if (resource.type === NESTED_STACK) {
      const behavior = describeUnavailableTemplate(world, stack, resource.logicalId);
      return behavior === undefined ? [] : [{ ...resource, ...behavior }];
    }
    const what = facts?.unlisted ? describeUnlistedType(facts) : NOT_SIMULATED[resource.type];
    if (what === undefined || runsAppRunnerImage(world, stack, resource.logicalId)) return [];
    return [{ ...resource, what, isTrusted: false }];
  });
}

/** A registered type is trusted like a custom resource. A module may contain services. */
function toExtension(resource: ResourceModel, facts: TypeFacts): UnsimulatedResource {
  const what = describeUnlistedType(facts);
  if (!isModuleType(resource.type)) return { ...resource, what, isTrusted: true };
  return resource.isAssumed
    ? { ...resource, what: `${what}, and are assumed to deploy`, isTrusted: true }
    : { ...resource, what: `${what}; --invent assumes that they deploy`, isTrusted: false };
}

function isStoredService(world: World, stack: Stack, { logicalId, type }: ResourceModel): boolean {
  if (type !== EXPRESS_SERVICE && type !== ECS_DAEMON) return false;
  const store = world.accounts[toEnvironmentKey(stack.place)]?.other;
  const id = stack.resources[logicalId]?.physicalId ?? '';
  return store !== undefined && findResource(store, type, id) !== undefined;
}

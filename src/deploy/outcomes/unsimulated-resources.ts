import { findResource } from '../../aws/resources/index.ts';
import {
  ECS_DAEMON,
  EXPRESS_SERVICE,
  isContainerServiceType,
  STACK_TYPE,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { NOT_SIMULATED } from '../../cloudformation/resources/index.ts';
import {
  describeUnlistedType,
  isExtensionType,
  type TypeFacts,
} from '../../cloudformation/schemas/index.ts';
import { isModuleType, type ResourceModel } from '../../input/language/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { runsAppRunnerImage } from './apprunner-services.ts';
import { hasDependentService } from './dependent-services.ts';
import { describeUnavailableTemplate, type UnsimulatedBehavior } from './unavailable-templates.ts';

type UnsimulatedResource = ResourceModel & UnsimulatedBehavior;

export function findUnsimulatedResources(
  world: World,
  stack: Stack,
): readonly UnsimulatedResource[] {
  return Object.values(stack.model.resources).flatMap((resource): UnsimulatedResource[] => {
    const facts = getRegistry().facts(resource.type);
    if (isStoredService(world, stack, resource)) {
      const what = `an earlier release created this ${resource.type === ECS_DAEMON ? 'daemon' : 'Express service'} without tasks; deploy --ephemeral runs them`;
      return [{ ...resource, what, isTrusted: false }];
    }
    if (facts?.unlisted && isExtensionType(resource.type)) return [toExtension(resource, facts)];
    if (resource.type === STACK_TYPE) {
      const behavior = describeUnavailableTemplate(world, stack, resource.logicalId);
      return behavior === undefined ? [] : [{ ...resource, ...behavior }];
    }
    // If the type does not exist, AWS rejects the whole template.
    if (facts?.unlisted)
      return [{ ...resource, what: describeUnlistedType(facts), isTrusted: false }];
    const what = NOT_SIMULATED[resource.type];
    if (what === undefined || runsAppRunnerImage(world, stack, resource.logicalId)) return [];
    if (runsService(resource) || hasDependentService(world, stack, resource.logicalId))
      return [{ ...resource, what, isTrusted: false }];
    return [{ ...resource, what: `${what}; it is assumed to deploy`, isTrusted: true }];
  });
}

/** Whether a resource is a container service, or has one in an inline template. */
function runsService({ type, properties }: ResourceModel): boolean {
  const inlineTypes =
    JSON.stringify(properties['TemplateBody'] ?? '').match(/AWS::\w+::\w+/g) ?? [];
  return (
    type === 'AWS::Lightsail::Container' || [type, ...inlineTypes].some(isContainerServiceType)
  );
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

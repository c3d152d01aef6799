// Repeats in a recreated account what was changed in the real one outside CloudFormation.

import { addForeignRules, getNetworkTopology } from '../../aws/ec2/index.ts';
import { createEcs, type EcsState } from '../../aws/ecs/index.ts';
import { markMissing, removeResource } from '../../aws/resources/index.ts';
import {
  type EnvironmentKey,
  filterObjects,
  getMember,
  getOwnMember,
  type JsonValue,
  type ServiceArn,
  toEnvironmentKey,
  toStrings,
} from '../../base/common/index.ts';
import type { StackResource } from '../../cloudformation/engine/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';
import { findStackFacts } from '../targets/deployed-resources.ts';

/** Call this once, between the base and its update. */
export function applyDrift(world: World, scenario: Scenario | undefined): void {
  for (const stack of Object.values(world.engine.stacks)) {
    const facts = findStackFacts(world, stack, scenario?.world['deployed']);
    if (facts === undefined) continue;
    const key = toEnvironmentKey(stack.place);
    const { other, ec2, ecs } = getAccount(world, key);
    const deleted = toStrings(getMember(facts.entry, 'deleted'));
    for (const resource of Object.values(stack.resources)) {
      const path = facts.prefix + resource.logicalId;
      const attached = getOwnMember(getMember(facts.entry, 'attached'), path);
      if (deleted.includes(path)) deleteResource(world, key, resource);
      else if (attached === undefined) continue;
      else if (resource.type === 'AWS::ECS::Cluster') addProviders(ecs, resource, attached);
      else
        addForeignRules(getNetworkTopology(other, ec2), String(resource.physicalId), {
          in: filterObjects(getMember(attached, 'ingress')),
          out: filterObjects(getMember(attached, 'egress')),
        });
    }
  }
}

function addProviders(
  { clusters }: EcsState,
  { physicalId }: StackResource,
  real: JsonValue,
): void {
  const cluster = Object.values(clusters).find(({ name }) => name === physicalId);
  if (cluster === undefined || cluster.capacityProviders.length > 0) return;
  cluster.capacityProviders = toStrings(getMember(real, 'capacity_providers'));
  cluster.defaultStrategy = toStrings(getMember(real, 'default_providers')).map(
    (capacityProvider) => ({ capacityProvider, weight: 1, base: 0 }),
  );
}

function deleteResource(
  world: World,
  key: EnvironmentKey,
  { type, physicalId }: StackResource,
): void {
  if (physicalId === null) return;
  if (type === 'AWS::ECS::Service') {
    const ecs = createEcs(createEcsContext(world, key));
    if (ecs.isListed(physicalId as ServiceArn))
      ecs.deleteService({ service: physicalId as ServiceArn, force: true });
    return;
  }
  const { other, ecs } = getAccount(world, key);
  const cluster = type === 'AWS::ECS::Cluster' ? ecs.clusters[physicalId] : undefined;
  if (cluster !== undefined) cluster.status = 'INACTIVE';
  removeResource(other, type, physicalId);
  markMissing(other, type, physicalId);
}

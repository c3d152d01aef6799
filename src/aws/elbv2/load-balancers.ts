import { filterObjects, toStrings } from '../../base/common/index.ts';
import { isGatewayGroup } from '../../base/events/index.ts';
import type { NetworkLocation } from '../ec2/index.ts';
import { findResource, type ResourceStore } from '../resources/index.ts';
import { isLatticeGroup } from './lattice.ts';
import { getForwardingIndex, LOAD_BALANCER, listDescribedBalancers } from './listeners.ts';

export const CLASSIC = 'AWS::ElasticLoadBalancing::LoadBalancer';

/** A Classic Load Balancer has no target groups; its name is used in place of their ARN. */
export function isClassic(group: string): boolean {
  return !group.startsWith('arn:');
}

/** Returns load balancer ARNs, or the name of a Classic Load Balancer. */
export function listGroupLoadBalancers(store: ResourceStore, group: string): readonly string[] {
  if (isClassic(group)) return [group];
  return getForwardingIndex(store)[group] ?? listDescribedBalancers(store, group);
}

/** Takes an ARN or a Classic name. Returns undefined for a load balancer outside the stacks. */
export function findLoadBalancerLocation(
  store: ResourceStore,
  loadBalancer: string,
): NetworkLocation | undefined {
  const model =
    findResource(store, LOAD_BALANCER, loadBalancer) ?? findResource(store, CLASSIC, loadBalancer);
  if (model === undefined) return undefined;
  const mapped = filterObjects(model['SubnetMappings']).flatMap(({ SubnetId }) => SubnetId ?? []);
  const subnets = [...toStrings(model['Subnets']), ...mapped.map(String)];
  const securityGroups = toStrings(model['SecurityGroups']);
  // A Network Load Balancer created without security groups allows all traffic.
  const hasNone = model['Type'] === 'network' && securityGroups.length === 0;
  return { subnets, securityGroups: hasNone ? null : securityGroups };
}

/** False for a Classic Load Balancer, VPC Lattice and a gateway. */
export function isTargetGroup(group: string): boolean {
  return !isClassic(group) && !isLatticeGroup(group) && !isGatewayGroup(group);
}

/** Names the targets of VPC Lattice or a gateway. Returns undefined for any other group. */
export function describeOtherTargets(group: string): string | undefined {
  const parts = group.split('/');
  if (isLatticeGroup(group)) return `Targets in VPC Lattice target group ${parts.at(-1)}`;
  return isGatewayGroup(group) ? `Gateway targets of service ${parts.at(-2)}` : undefined;
}

import type { PreconditionFailure } from '../../../base/events/index.ts';
import { findSubnetZone } from '../../ec2/index.ts';
import { findLoadBalancerLocation, isClassic } from '../../elbv2/index.ts';
import type { ResourceStore } from '../../resources/index.ts';
import { stoppedReason } from '../messages.ts';

/**
 * Returns the subnet's Availability Zone if the load balancer is known not to be in it. Targets in
 * such a zone never become healthy (ECS rule 5.53).
 *
 * @param loadBalancer - an ARN, or the name of a Classic Load Balancer
 */
export function findDisabledZone(
  store: ResourceStore,
  loadBalancer: string,
  subnet: string,
): string | undefined {
  const subnets = findLoadBalancerLocation(store, loadBalancer)?.subnets ?? [];
  const zones = subnets.map((id) => findSubnetZone(store, id));
  const zone = findSubnetZone(store, subnet);
  const isKnown = zones.length > 0 && !zones.includes(undefined);
  return isKnown && !zones.includes(zone) ? zone : undefined;
}

/** Reports the first subnet outside the load balancer's zones. */
export function checkLoadBalancerZones(
  store: ResourceStore,
  { loadBalancer, group }: { readonly loadBalancer: string; readonly group: string },
  subnets: readonly string[],
): readonly PreconditionFailure[] {
  const subnet = subnets.find((id) => findDisabledZone(store, loadBalancer, id) !== undefined);
  if (subnet === undefined) return [];
  const zone = findDisabledZone(store, loadBalancer, subnet);
  const service = isClassic(loadBalancer) ? 'ElasticLoadBalancing' : 'ElasticLoadBalancingV2';
  return [
    {
      kind: 'network',
      container: null,
      reason: stoppedReason.failedTargetChecks(group),
      text: `Load balancer ${loadBalancer} has no subnet in ${zone}, where tasks run in ${subnet}`,
      hint: `Add a subnet in ${zone} to the load balancer, or run the tasks only in its Availability Zones.`,
      at: {
        type: `AWS::${service}::LoadBalancer`,
        id: loadBalancer,
        path: ['Subnets'],
      },
      networkPath: [
        { kind: 'load-balancer', names: [loadBalancer], problem: `No subnet in ${zone}` },
        { kind: 'subnet', names: [subnet] },
        { kind: 'task', names: [] },
      ],
    },
  ];
}

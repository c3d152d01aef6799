import { type JsonObject, MINUTE_MS, toObject } from '../../base/common/index.ts';
import { findResource, listResourcesOfType, type ResourceStore } from '../resources/index.ts';

export const LATTICE_DRAINING_MS = MINUTE_MS;

export function isLatticeGroup(group: string): boolean {
  return group.split(':')[2] === 'vpc-lattice';
}

/**
 * Returns the health check of a VPC Lattice target group as the properties of a load balancer's
 * target group, which has the same defaults.
 *
 * @returns `disabled` if the group runs no checks, or undefined if no stack created it
 */
export function findLatticeCheck(
  store: ResourceStore,
  group: string,
): JsonObject | 'disabled' | undefined {
  const model = findResource(store, 'AWS::VpcLattice::TargetGroup', group);
  if (model === undefined) return undefined;
  const { HealthCheck, Protocol, ProtocolVersion = 'HTTP1' } = toObject(model['Config']);
  const { Enabled, Path, Port, Protocol: checked = 'HTTP', ...others } = toObject(HealthCheck);
  const isOnByDefault = ProtocolVersion === 'HTTP1' && Protocol !== 'TCP';
  if (String(Enabled ?? isOnByDefault) !== 'true') return 'disabled';
  return {
    ...others,
    Protocol: 'HTTP',
    HealthCheckProtocol: checked,
    ...(Path ? { HealthCheckPath: Path } : {}),
    ...(Port ? { HealthCheckPort: Port } : {}),
  };
}

/** Whether a listener or rule that a stack created forwards to the group, by ARN or ID. */
export function hasLatticeListener(store: ResourceStore, group: string): boolean {
  const id = String(findResource(store, 'AWS::VpcLattice::TargetGroup', group)?.['Id'] ?? group);
  return ['Listener', 'Rule']
    .flatMap((name) => listResourcesOfType(store, `AWS::VpcLattice::${name}`))
    .map(([, model]) => JSON.stringify(model['DefaultAction'] ?? model['Action'] ?? null))
    .some((action) => action.includes(group) || action.includes(id));
}

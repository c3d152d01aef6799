// Lets the tasks of a new service win a race against its circuit breaker that they can win on AWS.

import { getAtPath, type JsonObject, type LogicalId } from '../../../base/common/index.ts';
import type { ResourceProgress } from '../../schemas/index.ts';
import { getBreakerSeconds } from '../generic/lead-time.ts';

type Graph = { readonly [logicalId: string]: ResourceProgress };

/** From this count on, the first attempts alone trip the breaker. Fewer tasks get another try. */
const MIN_DESIRED_COUNT = 3;
/** Tasks need at least this many VPC endpoints to pull an image without a route. */
const MIN_ENDPOINTS = 2;

/**
 * Lists the routes to NAT gateways and the mount targets that are typically ready between the
 * earliest and the latest time at which AWS trips the circuit breaker.
 *
 * @param getDelaySeconds - How long after the start of the service a resource is typically complete
 */
export function listTaskPrerequisites(
  service: ResourceProgress,
  properties: JsonObject,
  graph: Graph,
  getDelaySeconds: (logicalId: LogicalId) => number,
): readonly LogicalId[] {
  const path = ['DeploymentConfiguration', 'DeploymentCircuitBreaker', 'Enable'];
  const count = Number(properties['DesiredCount'] ?? 1);
  if (String(getAtPath(properties, path)) !== 'true' || count < MIN_DESIRED_COUNT) return [];
  const listUsed = (users: readonly ResourceProgress[], type: string) =>
    users.flatMap(({ dependsOn }) =>
      dependsOn.flatMap((id) => graph[id] ?? []).filter((one) => one.type === `AWS::${type}`),
    );
  const listAll = (type: string) =>
    Object.values(graph).filter((one) => one.type === `AWS::${type}`);
  const listUsers = (used: readonly ResourceProgress[], type: string) =>
    listAll(type).filter(({ dependsOn }) => used.some((one) => dependsOn.includes(one.logicalId)));

  const subnets = listUsed([service], 'EC2::Subnet');
  const tables = listUsed(
    listUsers(subnets, 'EC2::SubnetRouteTableAssociation'),
    'EC2::RouteTable',
  );
  const needsRoute =
    properties['LaunchType'] !== 'EC2' && listAll('EC2::VPCEndpoint').length < MIN_ENDPOINTS;
  const routes = listUsers(needsRoute ? tables : [], 'EC2::Route').filter(
    (route) => listUsed([route], 'EC2::NatGateway').length > 0,
  );
  const fileSystems = listUsed(listUsed([service], 'ECS::TaskDefinition'), 'EFS::FileSystem');
  const [earliest, , latest] = getBreakerSeconds(count);
  return [...routes, ...listUsers(fileSystems, 'EFS::MountTarget')]
    .map(({ logicalId }) => logicalId)
    .filter((id) => getDelaySeconds(id) > earliest && getDelaySeconds(id) <= latest);
}

import type { NetworkHop } from '../../base/common/index.ts';
import type { NetworkBlocker } from './reachability.ts';
import { findRouteTable } from './routes.ts';
import { resolveSecurityGroups } from './security-groups.ts';
import type { NetworkLocation, NetworkTopology } from './topology.ts';

type HopBlocker = Pick<NetworkBlocker, 'resource' | 'property' | 'endpoint'>;

interface BlockedTraffic {
  /** Null for a client outside the stacks. */
  readonly from: NetworkLocation | null;
  /** Omitted for an AWS service or the internet. */
  readonly to?: NetworkLocation;
  /** A port or a range of ports. */
  readonly port: number | string;
  readonly blockers: readonly HopBlocker[];
}

/** Lists the hops between a client and its destination, and marks those that block the traffic. */
export function listNetworkHops(
  topology: NetworkTopology,
  { from, to, port, blockers }: BlockedTraffic,
): readonly NetworkHop[] {
  const findBlocker = (property: string) => blockers.find((entry) => entry.property === property);
  const toGroupHop = (side: NetworkLocation | null | undefined, direction: 'in' | 'out') => {
    const blocker = findBlocker(`SecurityGroup${direction === 'in' ? 'In' : 'E'}gress`);
    const groups = side ? resolveSecurityGroups(topology, side) : [];
    const names = groups.length === 0 && blocker?.resource ? [blocker.resource.id] : groups;
    const problem = blocker && { problem: `No ${direction}bound rule for TCP ${port}` };
    return names.length === 0 ? [] : [{ kind: 'security-group', names, ...problem } as const];
  };
  const marked = blockers.flatMap((blocker) => toBlockingHop(blocker, port) ?? []);
  const subnets = from?.subnets ?? [];
  const tables = [...new Set(subnets.flatMap((id) => findRouteTable(topology, id).id ?? []))];
  // The table that lacks a route may instead belong to a NAT gateway's or the destination's subnet.
  const ownTable = marked.find(
    ({ kind, names }) => kind === 'route-table' && names.every((id) => tables.includes(id)),
  );
  return [
    ...(subnets.length === 0
      ? []
      : ([
          { kind: 'subnet', names: subnets },
          ownTable ?? { kind: 'route-table', names: tables },
        ] as const)),
    ...marked.filter((hop) => hop !== ownTable),
    ...toGroupHop(from, 'out'),
    ...toGroupHop(to, 'in'),
  ];
}

const ENDPOINT_PROBLEMS: { readonly [property: string]: string } = {
  PolicyDocument: 'The policy denies the call',
  PrivateDnsEnabled: 'Private DNS is disabled',
  RouteTableIds: "Not in the subnet's route table",
};

/** Returns undefined for a security group and for the client's own interface. */
function toBlockingHop(
  { resource, property, endpoint }: HopBlocker,
  port: number | string,
): NetworkHop | undefined {
  if (endpoint !== undefined) {
    return { kind: 'vpc-endpoint', names: [], problem: `No endpoint for ${endpoint.service}` };
  }
  const names = resource === null ? [] : [resource.id];
  switch (resource?.type) {
    case 'AWS::EC2::Subnet':
      return { kind: 'route-table', names: [], problem: 'No outbound route' };
    case 'AWS::EC2::RouteTable':
      return { kind: 'route-table', names, problem: 'No usable route' };
    case 'AWS::EC2::NetworkAcl':
      return { kind: 'network-acl', names, problem: `Blocks TCP ${port} or its replies` };
    case 'AWS::EC2::InternetGateway':
      return { kind: 'gateway', names, problem: 'Not attached to the VPC' };
    case 'AWS::EC2::NatGateway':
      return { kind: 'gateway', names, problem: 'No internet access' };
    case 'AWS::EC2::VPCEndpoint':
      return {
        kind: 'vpc-endpoint',
        names,
        problem: ENDPOINT_PROBLEMS[property ?? ''] ?? 'Unusable',
      };
    case 'AWS::EC2::VPC':
      return { kind: 'dns', names, problem: `${property} is false` };
    default:
      return undefined;
  }
}

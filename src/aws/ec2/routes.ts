import { asNonEmptyString, filterObjects, type JsonObject } from '../../base/common/index.ts';
import { checkNetworkAcl } from './network-acls.ts';
import { type Reachability, requireAllPaths, toReachable, toUnreachable } from './reachability.ts';
import {
  type AddressMatch,
  INTERNET,
  INTERNET_IPV6,
  matchCidr,
  type NetworkPeer,
} from './rule-matching.ts';
import {
  findEc2Resource,
  findLookedUpSubnet,
  findSubnetCidr,
  isTrue,
  type NetworkTopology,
} from './topology.ts';
import { describeUndeclaredRoute } from './undeclared-routes.ts';

interface RouteOrigin {
  readonly subnet: string;
  readonly publicIp: boolean;
}

/** Checks the IPv4 route from a subnet to the internet. */
export function checkInternetRoute(
  topology: NetworkTopology,
  origin: RouteOrigin,
  port: number,
): Reachability {
  if (findEc2Resource(topology, 'Subnet', origin.subnet) === undefined)
    return checkExternalSubnet(topology, origin);
  return followRoute(topology, origin.subnet, INTERNET, (route, table) => {
    const path = checkRouteTarget(topology, origin, route, table, port);
    if (!path.reaches || getPrefixLength(route) <= 1) return path;
    const text = `Route table ${table} has no default route, but its routes cover the required internet hosts`;
    return requireAllPaths(path, toReachable(path.by, text));
  });
}

/** Whether a subnet has a route to an internet gateway. Returns undefined if that is unknown. */
export function isPublicSubnet(topology: NetworkTopology, subnet: string): boolean | undefined {
  const { external, routes } = topology;
  if (
    findEc2Resource(topology, 'Subnet', subnet) === undefined ||
    Object.hasOwn(external.subnets, subnet)
  ) {
    const kind = external.subnets[subnet] ?? findLookedUpSubnet(external, subnet)?.kind;
    return kind && kind === 'public';
  }
  const table = findRouteTable(topology, subnet);
  const own = routes.get(table.id ?? '') ?? [];
  if (own.some(isInternetGateway)) return true;
  const hasUnknownGateway = own.some(({ GatewayId }) => typeof GatewayId === 'object');
  return table.isExternal || hasUnknownGateway ? undefined : false;
}

const OTHER_NETWORKS = ['TransitGatewayId', 'VpcPeeringConnectionId', 'CoreNetworkArn'];

/** Whether the subnet has a route to another VPC or to an on-premises network. */
export function hasRouteToOtherNetwork(topology: NetworkTopology, subnet: string): boolean {
  const routes = topology.routes.get(findRouteTable(topology, subnet).id ?? '') ?? [];
  return routes.some(
    (route) => OTHER_NETWORKS.some((name) => name in route) || /^vgw-/.test(getTarget(route)),
  );
}

/** Every IPv6 address is public, so a route is all that is needed. */
export function checkIpv6InternetRoute(topology: NetworkTopology, subnet: string): Reachability {
  return followRoute(topology, subnet, INTERNET_IPV6, (route) => toReachable(getTarget(route)));
}

export function isIpv6OnlySubnet(topology: NetworkTopology, subnet: string): boolean {
  return isTrue(findEc2Resource(topology, 'Subnet', subnet)?.['Ipv6Native']);
}

/**
 * An IPv6-only subnet reaches IPv4 hosts only through DNS64 and a route to a NAT gateway.
 * @see https://docs.aws.amazon.com/vpc/latest/userguide/nat-gateway-nat64-dns64.html
 */
export function mayReachIpv4Hosts(topology: NetworkTopology, subnet: string): boolean {
  if (!isIpv6OnlySubnet(topology, subnet)) return true;
  if (String(findEc2Resource(topology, 'Subnet', subnet)?.['EnableDns64'] ?? false) === 'false')
    return false;
  const table = findRouteTable(topology, subnet);
  const mayTranslate = (route: JsonObject) =>
    route['DestinationCidrBlock'] === undefined &&
    !isInternetGateway(route) &&
    route['EgressOnlyInternetGatewayId'] === undefined;
  return table.isExternal || (topology.routes.get(table.id ?? '') ?? []).some(mayTranslate);
}

/** Checks for a route to another VPC, such as through peering or a transit gateway. */
export function checkCrossVpcRoute(
  topology: NetworkTopology,
  subnet: string,
  peer: NetworkPeer,
): Reachability {
  return followRoute(topology, subnet, peer, (route, table) => {
    const leavesAws = isInternetGateway(route) || route['NatGatewayId'] !== undefined;
    if (!leavesAws) return toReachable(getTarget(route));
    const text = `route table ${table} of ${subnet} has no route to ${peer.name}, which is in another VPC`;
    return toUnreachable('RouteTable', table, null, text);
  });
}

/** Uses the scenario's description of the subnet, or else the CDK lookup result. */
function checkExternalSubnet(
  { external }: NetworkTopology,
  { subnet, publicIp }: RouteOrigin,
): Reachability {
  const isInScenario = Object.hasOwn(external.subnets, subnet);
  const kind = isInScenario ? external.subnets[subnet] : findLookedUpSubnet(external, subnet)?.kind;
  // CDK lookups do not see endpoints or routes through firewalls and other networks.
  if (kind === 'isolated' && !isInScenario) {
    const text = `Subnet ${subnet} can reach the required services, although the CDK lookup reports it as isolated`;
    return toReachable('a route that CDK lookups cannot see', text);
  }
  switch (kind) {
    case 'public':
      return publicIp
        ? toReachable('an internet gateway')
        : describeMissingPublicIp(subnet, 'an internet gateway');
    case 'nat':
      return toReachable('NAT');
    case 'isolated':
      return toUnreachable(
        'Subnet',
        subnet,
        null,
        `subnet ${subnet} is isolated and has no outbound route`,
      );
    case undefined:
      return toReachable('NAT', `Subnet ${subnet} has outbound access through NAT`);
  }
}

function describeMissingPublicIp(subnet: string, gateway: string): Reachability {
  const text = `subnet ${subnet} routes through ${gateway} and the network interface has no public IP`;
  return { reaches: false, blocker: { text, resource: null, property: 'AssignPublicIp' } };
}

function followRoute(
  topology: NetworkTopology,
  subnet: string,
  peer: NetworkPeer,
  follow: (route: JsonObject, table: string) => Reachability,
): Reachability {
  const table = findRouteTable(topology, subnet);
  const route = table.id === undefined ? undefined : findBestRoute(topology, table.id, peer);
  if (route !== undefined && table.id !== undefined) return follow(route, table.id);
  if (table.isExternal)
    return toReachable('NAT', `The route table of ${subnet} has a route to ${peer.name}`);
  const assumed = describeUndeclaredRoute(topology, subnet, table.id, peer.name);
  if (assumed !== undefined) return toReachable('a route that no template declares', assumed);
  if (table.id === undefined) {
    const text = `subnet ${subnet} has no route table association, so it has only the local route of the main route table`;
    return toUnreachable('Subnet', subnet, null, text);
  }
  // The facts of an account list the routes whose target was deleted or detached.
  const dead = filterObjects(
    findEc2Resource(topology, 'RouteTable', table.id)?.['BlackholeRoutes'],
  ).find((one) => matchRoute(one, peer) !== 'no');
  if (dead !== undefined) {
    const text = `the route to ${peer.name} in route table ${table.id} of ${subnet} is a blackhole, because ${getTarget(dead)} is gone`;
    return toUnreachable('RouteTable', table.id, 'BlackholeRoutes', text);
  }
  const text = `route table ${table.id} of ${subnet} has no route to ${peer.name}`;
  return toUnreachable('RouteTable', table.id, null, text);
}

interface RouteTable {
  /** Undefined for the VPC's main route table. */
  readonly id: string | undefined;
  /** Whether it may have routes that no template declares. */
  readonly isExternal: boolean;
}

export function findRouteTable(topology: NetworkTopology, subnet: string): RouteTable {
  const id = asNonEmptyString(topology.tableAssociations.get(subnet)?.at(-1)?.['RouteTableId']);
  if (id !== undefined)
    return { id, isExternal: findEc2Resource(topology, 'RouteTable', id) === undefined };
  const vpc = asNonEmptyString(findEc2Resource(topology, 'Subnet', subnet)?.['VpcId']) ?? '';
  return { id, isExternal: findEc2Resource(topology, 'VPC', vpc) === undefined };
}

/** Returns the most specific route that certainly matches, or else one that might. */
function findBestRoute(
  topology: NetworkTopology,
  table: string,
  peer: NetworkPeer,
): JsonObject | undefined {
  const routes = [...(topology.routes.get(table) ?? [])].sort(
    (a, b) => getPrefixLength(b) - getPrefixLength(a),
  );
  const findMatch = (wanted: AddressMatch) =>
    routes.find((route) => matchRoute(route, peer) === wanted);
  return findMatch('yes') ?? findMatch('maybe');
}

function getPrefixLength(route: JsonObject): number {
  return Number(getDestination(route)?.split('/')[1] ?? 0);
}

function getDestination(route: JsonObject): string | undefined {
  return asNonEmptyString(route['DestinationCidrBlock'] ?? route['DestinationIpv6CidrBlock']);
}

/** No host on the internet has an address that is reserved for documentation (RFC 5737). */
const DOCUMENTATION_BLOCK = /^(192\.0\.2|198\.51\.100|203\.0\.113)\.\d+\/(2[4-9]|3\d)$/;

function matchRoute(route: JsonObject, peer: NetworkPeer): AddressMatch {
  const block = getDestination(route);
  if (peer === INTERNET && DOCUMENTATION_BLOCK.test(block ?? '')) return 'no';
  return block === undefined ? 'maybe' : matchCidr(block, peer);
}

const TARGETS = [
  'GatewayId',
  'NatGatewayId',
  'EgressOnlyInternetGatewayId',
  'TransitGatewayId',
  'VpcPeeringConnectionId',
  'InstanceId',
  'NetworkInterfaceId',
  'VpcEndpointId',
  'LocalGatewayId',
  'CarrierGatewayId',
  'CoreNetworkArn',
] as const;

function getTarget(route: JsonObject): string {
  return TARGETS.flatMap((name) => asNonEmptyString(route[name]) ?? [])[0] ?? 'an unknown target';
}

function checkRouteTarget(
  topology: NetworkTopology,
  origin: RouteOrigin,
  route: JsonObject,
  table: string,
  port: number,
): Reachability {
  const target = getTarget(route);
  if (isInternetGateway(route)) {
    const name = `the internet gateway ${target}`;
    return requireAllPaths(
      checkAttachment(topology, target),
      origin.publicIp ? toReachable(name) : describeMissingPublicIp(origin.subnet, name),
    );
  }
  if (route['NatGatewayId'] !== undefined)
    return checkNatGateway(topology, target, origin.subnet, port);
  if (route['VpcPeeringConnectionId'] !== undefined) {
    const text = `route table ${table} sends all traffic to peering connection ${target}, which does not provide internet access`;
    return toUnreachable('RouteTable', table, null, text);
  }
  return toReachable(target, `Route target ${target} provides internet access`);
}

function isInternetGateway(route: JsonObject): boolean {
  return /^igw-/.test(String(route['GatewayId']));
}

function checkAttachment(topology: NetworkTopology, gateway: string): Reachability {
  const isInStack = findEc2Resource(topology, 'InternetGateway', gateway) !== undefined;
  const name = `the internet gateway ${gateway}`;
  if (!isInStack || topology.attachments.has(gateway)) return toReachable(name);
  return toUnreachable('InternetGateway', gateway, null, `${name} is not attached to a VPC`);
}

/** A NAT gateway has a public IP, and its own subnet needs a route to an internet gateway. */
function checkNatGateway(
  topology: NetworkTopology,
  gateway: string,
  from: string,
  port: number,
): Reachability {
  const nat = findEc2Resource(topology, 'NatGateway', gateway);
  const viaNat = toReachable(`the NAT gateway ${gateway}`);
  const subnet = asNonEmptyString(nat?.['SubnetId']);
  const state = asNonEmptyString(nat?.['State']) ?? '';
  if (/^(failed|deleting|deleted)$/.test(state))
    return toUnreachable(
      'NatGateway',
      gateway,
      null,
      `NAT gateway ${gateway} is in the state ${state}`,
    );
  if (nat === undefined || subnet === undefined) return viaNat;
  if (nat['ConnectivityType'] === 'private') {
    // It can forward to another network that has internet access.
    // For an existing gateway, which has a state, that is unknown.
    if (state !== '' || hasRouteToOtherNetwork(topology, subnet))
      return toReachable(
        gateway,
        `The network behind private NAT gateway ${gateway} provides internet access`,
      );
    const text = `NAT gateway ${gateway} is private and does not provide internet access`;
    return toUnreachable('NatGateway', gateway, 'ConnectivityType', text);
  }
  if (findEc2Resource(topology, 'Subnet', subnet) === undefined) return viaNat;
  const origin = { subnet, publicIp: true };
  const onwards = followRoute(topology, subnet, INTERNET, (route, table) => {
    if (route['NatGatewayId'] === undefined)
      return checkRouteTarget(topology, origin, route, table, port);
    const text = `NAT gateway ${gateway} is in ${subnet}, which routes to a NAT gateway instead of an internet gateway`;
    return toUnreachable('NatGateway', gateway, 'SubnetId', text);
  });
  const block = findSubnetCidr(topology, from);
  const source: NetworkPeer = {
    name: from,
    securityGroups: [],
    addresses: block === undefined ? 'unknown' : [block],
  };
  return requireAllPaths(
    viaNat,
    onwards,
    checkNetworkAcl(topology, subnet, 'out', INTERNET, port),
    ...(from === subnet ? [] : [checkNetworkAcl(topology, subnet, 'in', source, port)]),
  );
}

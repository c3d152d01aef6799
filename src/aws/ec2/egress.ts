import type { ApiCall } from '../iam/index.ts';
import { listResourcesOfType } from '../resources/index.ts';
import { checkConnection } from './connections.ts';
import { checkDnsSupport, isPrivateName } from './dns.ts';
import { checkEndpointPolicy, findServiceEndpoints } from './endpoints.ts';
import { checkNetworkAcl } from './network-acls.ts';
import {
  type NetworkBlocker,
  type Reachability,
  requireAllPaths,
  toReachable,
} from './reachability.ts';
import {
  checkInternetRoute,
  checkIpv6InternetRoute,
  hasRouteToOtherNetwork,
  isIpv6OnlySubnet,
  mayReachIpv4Hosts,
} from './routes.ts';
import { INTERNET, INTERNET_IPV6, type NetworkPeer } from './rule-matching.ts';
import { checkSecurityGroups } from './security-groups.ts';
import {
  findEc2Resource,
  findVpcId,
  isTrue,
  type NetworkLocation,
  type NetworkTopology,
  toNonEmptyStrings,
} from './topology.ts';

export interface NetworkInterface {
  readonly subnet: string;
  /** Empty for the VPC's default group. */
  readonly securityGroups: readonly string[];
  readonly publicIp: boolean;
}

export type EgressDestination =
  /** An AWS API, by endpoint name suffix: `ecr.api`, `ecr.dkr`, `s3`, `logs`, `ssm`. */
  | { readonly service: string; readonly calls?: readonly ApiCall[] }
  /** A public host such as a registry. The port defaults to 443. */
  | { readonly internet: true; readonly port?: number };

const HTTPS_PORT = 443;

/** Checks whether an interface reaches a destination through a VPC endpoint or the internet. */
export function checkEgress(
  topology: NetworkTopology,
  from: NetworkInterface,
  to: EgressDestination,
): Reachability {
  const location: NetworkLocation = { subnets: [from.subnet], securityGroups: from.securityGroups };
  const vpc = findVpcId(topology, location);
  const dnsFailure = checkDnsSupport(topology, vpc);
  if (dnsFailure !== undefined) return dnsFailure;
  if (!('service' in to))
    return checkInternetAccess(topology, from, location, to.port ?? HTTPS_PORT);
  const endpoints = findServiceEndpoints(topology, vpc, from.subnet, to.service);
  const route = checkInternetRoute(topology, from, HTTPS_PORT);
  // An endpoint takes precedence over an internet route. In an unknown VPC it is only a fallback.
  const usesEndpoint = vpc !== undefined || !route.reaches;
  if (endpoints.interface !== undefined && usesEndpoint) {
    const { SubnetIds, SecurityGroupIds } = endpoints.interface;
    const target = {
      subnets: toNonEmptyStrings(SubnetIds),
      securityGroups: toNonEmptyStrings(SecurityGroupIds),
    };
    return requireAllPaths(
      checkEndpointPolicy(endpoints.interface, to.calls),
      checkConnection(topology, location, target, HTTPS_PORT),
    );
  }
  if (endpoints.gateway !== undefined && usesEndpoint) {
    const gateway = checkEndpointPolicy(endpoints.gateway, to.calls);
    return checkOutboundRules(topology, location, gateway, INTERNET, HTTPS_PORT);
  }
  if (isIpv6OnlySubnet(topology, from.subnet))
    return checkInternetAccess(topology, from, location, HTTPS_PORT);
  if (route.reaches) return checkOutboundRules(topology, location, route, INTERNET, HTTPS_PORT);
  if (mayUseOtherEndpoint(topology, from.subnet, vpc, to.service)) {
    const text = `The name of ${to.service} resolves to a VPC endpoint that subnet ${from.subnet} can reach`;
    return toReachable('an endpoint with custom DNS', text);
  }
  const reliesOnEndpoints =
    vpc !== undefined && topology.endpoints.has(vpc) && route.blocker.property === null;
  const blocker = reliesOnEndpoints
    ? { ...route.blocker, endpoint: { service: to.service, vpc, subnet: from.subnet } }
    : route.blocker;
  return describeMissingEndpoint(blocker, to.service, endpoints.unused);
}

/**
 * A private hosted zone can send a service's traffic to an endpoint without private DNS. A VPC that
 * is connected to a hub and has no interface endpoints of its own may use the hub's.
 * @see https://docs.aws.amazon.com/whitepapers/latest/building-scalable-secure-multi-vpc-network-infrastructure/centralized-access-to-vpc-private-endpoints.html
 */
function mayUseOtherEndpoint(
  topology: NetworkTopology,
  subnet: string,
  vpc: string | undefined,
  service: string,
): boolean {
  const endpoints = topology.endpoints.get(vpc ?? '') ?? [];
  const hasZone = endpoints.some(({ ServiceName }) => {
    const name = String(ServiceName);
    return (
      name.endsWith(`.${service}`) && isPrivateName(topology, name.split('.').reverse().join('.'))
    );
  });
  // GuardDuty creates its endpoint in every VPC that it monitors, including the spokes of a hub.
  const hasOwn = endpoints.some(
    ({ VpcEndpointType, ServiceName }) =>
      VpcEndpointType === 'Interface' && !String(ServiceName).includes('.guardduty-data'),
  );
  return hasZone || (!hasOwn && hasRouteToOtherNetwork(topology, subnet));
}

/** Whether a subnet can use endpoints through another network, or through names that another account resolves. */
export function isPartlyKnown(topology: NetworkTopology, subnet: string): boolean {
  const vpc = findVpcId(topology, { subnets: [subnet], securityGroups: [] });
  const hasCustomNames = (topology.endpoints.get(vpc ?? '') ?? []).some(
    ({ VpcEndpointType, PrivateDnsEnabled }) =>
      VpcEndpointType === 'Interface' && String(PrivateDnsEnabled) !== 'true',
  );
  return hasCustomNames || hasRouteToOtherNetwork(topology, subnet);
}

function describeMissingEndpoint(
  blocker: NetworkBlocker,
  service: string,
  unused: NetworkBlocker | undefined,
): Reachability {
  const cause = unused?.text ?? `there is no VPC endpoint for ${service}`;
  return {
    reaches: false,
    blocker: { ...(unused ?? blocker), text: `${blocker.text}, and ${cause}` },
  };
}

function checkInternetAccess(
  topology: NetworkTopology,
  from: NetworkInterface,
  location: NetworkLocation,
  port: number,
): Reachability {
  const ipv4Route = checkInternetRoute(topology, from, port);
  const route = checkOutboundRules(topology, location, ipv4Route, INTERNET, port);
  const isIpv6Only = isIpv6OnlySubnet(topology, from.subnet);
  if (!isIpv6Only && (route.reaches || !hasIpv6(topology, from.subnet))) return route;
  const ipv6Route = checkIpv6InternetRoute(topology, from.subnet);
  const ipv6 = checkOutboundRules(topology, location, ipv6Route, INTERNET_IPV6, port);
  if (!ipv6.reaches) return isIpv6Only ? ipv6 : route;
  const isTranslated = isIpv6Only && mayReachIpv4Hosts(topology, from.subnet);
  const assumption = isTranslated
    ? `Subnet ${from.subnet} reaches IPv4 hosts through NAT64`
    : 'The required internet hosts have IPv6 addresses';
  return requireAllPaths(ipv6, toReachable(ipv6.by, assumption));
}

function checkOutboundRules(
  topology: NetworkTopology,
  location: NetworkLocation,
  route: Reachability,
  peer: NetworkPeer,
  port: number,
): Reachability {
  const acls = location.subnets.map((subnet) =>
    checkNetworkAcl(topology, subnet, 'out', peer, port),
  );
  const groups = checkSecurityGroups(topology, location, 'out', peer, port);
  return requireAllPaths(route, groups, ...acls);
}

/** Whether an interface can connect to a service's host that has only IPv4 addresses. */
export function mayReachIpv4Service(
  topology: NetworkTopology,
  { subnet }: NetworkInterface,
  service: string,
): boolean {
  const vpc = findVpcId(topology, { subnets: [subnet], securityGroups: [] });
  return (
    mayReachIpv4Hosts(topology, subnet) ||
    findServiceEndpoints(topology, vpc, subnet, service).interface !== undefined
  );
}

function hasIpv6(topology: NetworkTopology, subnet: string): boolean {
  const model = findEc2Resource(topology, 'Subnet', subnet);
  const hasAddedBlock = listResourcesOfType(topology.store, 'AWS::EC2::SubnetCidrBlock').some(
    ([, { SubnetId }]) => SubnetId === subnet,
  );
  return hasAddedBlock || model?.['Ipv6CidrBlock'] !== undefined || isTrue(model?.['Ipv6Native']);
}

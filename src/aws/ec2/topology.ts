import {
  asNonEmptyString,
  type CidrBlock,
  type JsonObject,
  type JsonValue,
  parseCidrBlock,
} from '../../base/common/index.ts';
import type { ActorLookup } from '../actors/index.ts';
import {
  findResource,
  getStoreRevision,
  listResourcesOfType,
  type ResourceStore,
} from '../resources/index.ts';
import { DEFAULT_SUBNETS } from './default-vpc.ts';
import type { Ec2State } from './state.ts';

/** An index of an account's network resources. Valid until a resource changes. */
export interface NetworkTopology {
  readonly store: ResourceStore;
  readonly external: Ec2State;
  readonly routes: ResourcesByOwner; // by route table
  readonly tableAssociations: ResourcesByOwner; // by subnet
  readonly aclAssociations: ResourcesByOwner; // by subnet
  readonly aclEntries: ResourcesByOwner; // by network ACL
  readonly ingress: ResourcesByOwner; // by security group, like `egress`
  readonly egress: ResourcesByOwner;
  readonly attachments: ResourcesByOwner; // by internet gateway
  readonly endpoints: ResourcesByOwner; // by VPC
  readonly vpcsByDefaultGroup: ResourcesByOwner;
  /** Without it, only the rules and routes that templates declare exist. */
  readonly findActor?: ActorLookup;
  /** Whether a value is a placeholder that can stand for the resource with this ID. */
  readonly mayStandFor?: (value: string, id: string) => boolean;
}

type ResourcesByOwner = ReadonlyMap<string, readonly JsonObject[]>;

const cache = new WeakMap<
  Ec2State,
  { readonly changes: number; readonly topology: NetworkTopology }
>();

export function getNetworkTopology(
  store: ResourceStore,
  external: Ec2State,
  { findActor, mayStandFor }: Pick<NetworkTopology, 'findActor' | 'mayStandFor'> = {},
): NetworkTopology {
  const lookups = { ...(findActor && { findActor }), ...(mayStandFor && { mayStandFor }) };
  if (findActor || mayStandFor) return { ...getNetworkTopology(store, external), ...lookups };
  const changes = getStoreRevision(store);
  const cached = cache.get(external);
  if (cached?.changes === changes && cached.topology.store === store) return cached.topology;
  const topology = buildTopology(store, external);
  cache.set(external, { changes, topology });
  return topology;
}

function buildTopology(store: ResourceStore, external: Ec2State): NetworkTopology {
  const by = (type: string, ...owners: readonly string[]) => groupByOwner(store, type, owners);
  return {
    store,
    external,
    routes: by('Route', 'RouteTableId'),
    tableAssociations: by('SubnetRouteTableAssociation', 'SubnetId'),
    aclAssociations: by('SubnetNetworkAclAssociation', 'SubnetId'),
    aclEntries: by('NetworkAclEntry', 'NetworkAclId'),
    ingress: by('SecurityGroupIngress', 'GroupId', 'GroupName'),
    egress: by('SecurityGroupEgress', 'GroupId'),
    attachments: by('VPCGatewayAttachment', 'InternetGatewayId'),
    endpoints: by('VPCEndpoint', 'VpcId'),
    vpcsByDefaultGroup: by('VPC', 'DefaultSecurityGroup'),
  };
}

/** @param owners - the first of these properties that is set identifies the owner */
function groupByOwner(
  store: ResourceStore,
  type: string,
  owners: readonly string[],
): ResourcesByOwner {
  const groups = new Map<string, JsonObject[]>();
  for (const [, model] of listResourcesOfType(store, `AWS::EC2::${type}`)) {
    const owner = owners.map((name) => model[name]).find((value) => typeof value === 'string');
    if (typeof owner !== 'string') continue;
    const group = groups.get(owner) ?? [];
    group.push(model);
    groups.set(owner, group);
  }
  return groups;
}

type NetworkResourceType =
  'VPC' | 'Subnet' | 'RouteTable' | Gateway | 'SecurityGroup' | 'NetworkAcl';
type Gateway = 'InternetGateway' | 'NatGateway';

/** Returns undefined for a resource outside the stacks. */
export function findEc2Resource(
  { store }: NetworkTopology,
  type: NetworkResourceType,
  id: string,
): JsonObject | undefined {
  return findResource(store, `AWS::EC2::${type}`, id);
}

export function toNonEmptyStrings(value: JsonValue | undefined): readonly string[] {
  return Array.isArray(value) ? value.flatMap((item) => asNonEmptyString(item) ?? []) : [];
}

export function isTrue(value: JsonValue | undefined): boolean {
  return String(value) === 'true';
}

/** The subnets and security groups at one end of a connection. */
export interface NetworkLocation {
  readonly subnets: readonly string[];
  /** Empty for the VPC's default group; null for none, as on some Network Load Balancers. */
  readonly securityGroups: readonly string[] | null;
}

/** Infers the VPC from a known subnet or security group. */
export function findVpcId(
  topology: NetworkTopology,
  { subnets, securityGroups }: NetworkLocation,
): string | undefined {
  const subnet = subnets.map((id) => findEc2Resource(topology, 'Subnet', id)).find(Boolean);
  const group = securityGroups
    ?.map((id) => findEc2Resource(topology, 'SecurityGroup', id))
    .find(Boolean);
  return asNonEmptyString((subnet ?? group)?.['VpcId']);
}

export function findLookedUpSubnet({ lookedUp: all = {} }: Ec2State, subnet: string) {
  return Object.hasOwn(all, subnet) ? all[subnet] : DEFAULT_SUBNETS.find(({ id }) => id === subnet);
}

/** Returns a CIDR block that contains the subnet's addresses, if one is known. */
export function findSubnetCidr(
  topology: NetworkTopology,
  subnet: string,
  vpc?: string,
): CidrBlock | undefined {
  const model =
    findEc2Resource(topology, 'Subnet', subnet) ?? findEc2Resource(topology, 'VPC', vpc ?? '');
  if (model === undefined) {
    const { external } = topology;
    return parseCidrBlock(external.vpcCidr ?? findLookedUpSubnet(external, subnet)?.block ?? '');
  }
  // With an IPAM pool, the model's CIDR block is a placeholder.
  if (model['Ipv4IpamPoolId'] !== undefined) return undefined;
  return parseCidrBlock(String(model['CidrBlock']));
}

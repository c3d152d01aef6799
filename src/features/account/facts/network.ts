import {
  getAtPath,
  type JsonObject,
  parseObject,
  pickMembers,
  toStrings,
} from '../../../base/common/index.ts';
import {
  type Aws,
  type ReadInput,
  type ReadOutput,
  readAll,
  tryRead,
} from '../../../base/sdk/index.ts';
import { toBatches } from '../stack-services.ts';
import { addMissing, addResource, type Facts, isDescribed, isOwned } from './facts.ts';
import { type Reader, refer } from './reader.ts';
import {
  addSubnetMetadata,
  associationReader,
  excuseUnlistedPeers,
  listGroupsOfOtherVpcs,
} from './shared-network.ts';
import { vpcDnsReader } from './vpc-dns.ts';

// Converts EC2's descriptions to the properties of CloudFormation resources.

const SUBNET = 'AWS::EC2::Subnet';
const GROUP = 'AWS::EC2::SecurityGroup';
const ENDPOINT = 'AWS::EC2::VPCEndpoint';
const NAT_GATEWAY = 'AWS::EC2::NatGateway';
const MAX_FILTER_VALUES = 200;

const ROUTE_PROPERTIES = [
  'DestinationCidrBlock',
  'DestinationIpv6CidrBlock',
  'DestinationPrefixListId',
  'CarrierGatewayId',
  'CoreNetworkArn',
  'EgressOnlyInternetGatewayId',
  'GatewayId',
  'InstanceId',
  'LocalGatewayId',
  'NatGatewayId',
  'NetworkInterfaceId',
  'TransitGatewayId',
  'VpcPeeringConnectionId',
] as const;

/** What subnets lead to. */
interface Onward {
  readonly groups: readonly string[];
  readonly vpcs: readonly string[];
  readonly natGateways: readonly string[];
  readonly groupsOfOtherVpcs: readonly string[];
}

/** Reads subnets with the routes and endpoints of their VPCs, and security groups. */
export const networkReader: Reader<readonly string[], Onward> = {
  actions: [
    'ec2:DescribeRouteTables',
    'ec2:DescribeSecurityGroups',
    'ec2:DescribeSubnets',
    'ec2:DescribeVpcEndpoints',
  ],
  isRequired: true,
  describe: (ids) => ids.join(', '),
  find({ templates, reads }) {
    // A base names mostly the same IDs as its change.
    const read = [...(reads.get(networkReader)?.keys() ?? [])].join();
    return [[...templates.references.network].filter((id) => !read.includes(JSON.stringify(id)))];
  },
  async read(facts, ids) {
    await Promise.all([readSubnets(facts, ids), readGroups(facts, ids)]);
    excuseUnlistedPeers(facts);
    return {
      groupsOfOtherVpcs: listGroupsOfOtherVpcs(facts),
      groups: listUnnamedIds(facts, listRecorded(facts, ENDPOINT, 'SecurityGroupIds')),
      vpcs: listRecorded(facts, SUBNET, 'VpcId'),
      natGateways: listRecorded(facts, 'AWS::EC2::Route', 'NatGatewayId'),
    };
  },
  follows: ({ groups, natGateways, groupsOfOtherVpcs, vpcs }) => [
    ...vpcs.map((id) => refer(vpcDnsReader, id)),
    ...groupsOfOtherVpcs.map((id) => refer(associationReader, id)),
    ...referToNetwork(groups),
    ...natGateways.map((id) => refer(natGatewayReader, id)),
  ],
};

/** Reads subnets, groups and the groups of endpoints, for a caller without the table of readers. */
export async function readNetwork(facts: Facts, ids: readonly string[]): Promise<void> {
  await readSubnets(facts, ids);
  await readGroups(facts, [
    ...new Set([...ids, ...listRecorded(facts, ENDPOINT, 'SecurityGroupIds')]),
  ]);
}

function listRecorded({ resources }: Facts, type: string, property: string): readonly string[] {
  const models = [...(resources.get(type)?.values() ?? [])];
  return toStrings(models.flatMap((model) => model[property] ?? []));
}

/** Omits the subnets and groups that the templates name, because these are read together. */
export function listUnnamedIds({ templates }: Facts, ids: readonly string[]): readonly string[] {
  return ids.filter((id) => !templates.references.network.has(id));
}

/** Refers to each ID separately, so that overlapping lists read nothing twice. */
export function referToNetwork(ids: readonly string[]): readonly ReturnType<typeof refer>[] {
  return ids.map((id) => refer(networkReader, [id]));
}

/** A NAT gateway provides only the access that its own subnet has. */
export const natGatewayReader: Reader<string, readonly string[]> = {
  actions: ['ec2:DescribeNatGateways'],
  describe: (id) => `NAT gateway ${id}`,
  find: ({ templates }) => templates.references.natGateways,
  async read(facts, id) {
    const isInScenario = getAtPath(facts.own.world, ['resources', NAT_GATEWAY, id]) !== undefined;
    if (isInScenario || isOwned(facts, NAT_GATEWAY, id)) return undefined;
    const { NatGateways = [] } = await readAll(facts.reader, 'ec2', 'DescribeNatGateways', {
      Filter: [{ Name: 'nat-gateway-id', Values: [id] }],
    });
    // The gateway of a VPC that another account shares is not visible.
    const found = NatGateways.find(({ NatGatewayId }) => NatGatewayId === id);
    if (found === undefined) return undefined;
    addResource(
      facts,
      NAT_GATEWAY,
      id,
      pickMembers(found, ['SubnetId', 'ConnectivityType', 'State']),
    );
    return listUnnamedIds(facts, found.SubnetId === undefined ? [] : [found.SubnetId]);
  },
  follows: referToNetwork,
};

async function readGroups(facts: Facts, ids: readonly string[]): Promise<void> {
  const groups = ids.filter(
    (id) =>
      id.startsWith('sg-') &&
      !isOwned(facts, GROUP, id) &&
      !isDescribed(facts, 'security_groups', id, GROUP),
  );
  await tryRead(`security groups ${groups.join(', ')}`, facts.unread.resources, async () => {
    const found = (await describe(facts, 'DescribeSecurityGroups', 'group-id', groups)).flatMap(
      ({ SecurityGroups = [] }) => SecurityGroups,
    );
    for (const id of groups) {
      const group = found.find(({ GroupId }) => GroupId === id);
      if (group === undefined) addMissing(facts, 'security_groups', id);
      else addResource(facts, GROUP, id, toGroup(group));
    }
  });
}

/** A filter omits unknown IDs, whereas a list of IDs would fail the whole request. */
async function describe<
  Operation extends `Describe${'RouteTables' | 'SecurityGroups' | 'Subnets' | 'VpcEndpoints'}`,
>({ reader }: Facts, operation: Operation, Name: string, values: readonly string[]) {
  const all: ReadOutput<'ec2', Operation>[] = [];
  for (const Values of toBatches(values, MAX_FILTER_VALUES)) {
    const input = { Filters: [{ Name, Values }] } as ReadInput<'ec2', Operation>;
    all.push(await readAll(reader, 'ec2', operation, input));
  }
  return all;
}

/** Records subnets only with both routes and endpoints, because either can provide access. */
async function readSubnets(facts: Facts, all: readonly string[]): Promise<void> {
  const ids = all.filter(
    (id) =>
      id.startsWith('subnet-') &&
      !isOwned(facts, SUBNET, id) &&
      !isDescribed(facts, 'subnets', id, SUBNET),
  );
  await tryRead(`subnets ${ids.join(', ')}`, facts.unread.resources, async () => {
    const found = (await describe(facts, 'DescribeSubnets', 'subnet-id', ids)).flatMap(
      ({ Subnets = [] }) => Subnets,
    );
    for (const id of ids) {
      if (!found.some(({ SubnetId }) => SubnetId === id)) addMissing(facts, 'subnets', id);
    }
    for (const subnet of found) addSubnetMetadata(facts, subnet);
    // The endpoints of a VPC that another account shares are not visible.
    const subnets = found.filter(({ OwnerId = facts.accountId }) => OwnerId === facts.accountId);
    const vpcs = [...new Set(subnets.flatMap(({ VpcId }) => VpcId ?? []))];
    // With one VPC to a call, a later subnet repeats a call, which is not sent again.
    const describeEach = async <Operation extends `Describe${'RouteTables' | 'VpcEndpoints'}`>(
      operation: Operation,
    ) => (await Promise.all(vpcs.map((vpc) => describe(facts, operation, 'vpc-id', [vpc])))).flat();
    const tables = await describeEach('DescribeRouteTables');
    const endpoints = await describeEach('DescribeVpcEndpoints');
    for (const subnet of subnets)
      addSubnet(
        facts,
        subnet,
        tables.flatMap(({ RouteTables = [] }) => RouteTables),
      );
    for (const endpoint of endpoints.flatMap(({ VpcEndpoints = [] }) => VpcEndpoints))
      addEndpoint(facts, endpoint);
  });
}

function addSubnet(facts: Facts, subnet: Aws.Subnet, tables: readonly Aws.RouteTable[]): void {
  const { SubnetId = '', VpcId } = subnet;
  const own = tables.filter((table) => table.VpcId === VpcId);
  const table =
    own.find(({ Associations }) => Associations?.some((link) => link.SubnetId === SubnetId)) ??
    own.find(({ Associations }) => Associations?.some(({ Main }) => Main));
  addResource(facts, SUBNET, SubnetId, {
    ...pickMembers(subnet, [
      'VpcId',
      'CidrBlock',
      'AvailabilityZone',
      'MapPublicIpOnLaunch',
      'Ipv6Native',
    ]),
    ...pickMembers(subnet.Ipv6CidrBlockAssociationSet?.[0], ['Ipv6CidrBlock']),
  });
  const RouteTableId = table?.RouteTableId ?? '';
  if (table === undefined) return;
  addResource(facts, 'AWS::EC2::SubnetRouteTableAssociation', SubnetId, { SubnetId, RouteTableId });
  if (isOwned(facts, 'AWS::EC2::RouteTable', RouteTableId)) return;
  const dead = (table.Routes ?? []).filter(({ State }) => State === 'blackhole');
  addResource(facts, 'AWS::EC2::RouteTable', RouteTableId, {
    ...pickMembers(table, ['VpcId']),
    ...(dead.length > 0 && {
      BlackholeRoutes: dead.map((route) => pickMembers(route, ROUTE_PROPERTIES)),
    }),
  });
  for (const route of table.Routes ?? []) {
    const {
      DestinationCidrBlock: ipv4,
      DestinationIpv6CidrBlock: ipv6,
      DestinationPrefixListId: list,
      GatewayId: gateway = '',
    } = route;
    const isImplicit = gateway === 'local' || (list !== undefined && gateway.startsWith('vpce-'));
    const id = `${RouteTableId}|${ipv4 ?? ipv6 ?? list}`;
    if (isImplicit || route.State === 'blackhole' || isOwned(facts, 'AWS::EC2::Route', id))
      continue;
    addResource(facts, 'AWS::EC2::Route', id, {
      RouteTableId,
      ...pickMembers(route, ROUTE_PROPERTIES),
    });
  }
}

function addEndpoint(facts: Facts, endpoint: Aws.VpcEndpoint): void {
  const { VpcEndpointId: Id = '', State = '', Groups = [], PolicyDocument = '' } = endpoint;
  if (!/^(available|pending)$/i.test(State) || isOwned(facts, ENDPOINT, Id)) return;
  const policy = parseObject(PolicyDocument);
  addResource(facts, ENDPOINT, Id, {
    Id,
    ...pickMembers(endpoint, [
      'VpcId',
      'ServiceName',
      'VpcEndpointType',
      'PrivateDnsEnabled',
      'RouteTableIds',
      'SubnetIds',
    ]),
    SecurityGroupIds: Groups.flatMap(({ GroupId }) => GroupId ?? []),
    ...(policy && { PolicyDocument: policy }),
  });
}

/** In CloudFormation, a group without egress rules would allow all outbound traffic. */
const NO_TRAFFIC = { IpProtocol: 'icmp', CidrIp: '255.255.255.255/32' };

function toGroup(group: Aws.SecurityGroup): JsonObject {
  const egress = toRules(group.IpPermissionsEgress, 'Destination');
  return {
    ...pickMembers(group, ['VpcId']),
    SecurityGroupIngress: toRules(group.IpPermissions, 'Source'),
    SecurityGroupEgress: egress.length > 0 ? egress : [NO_TRAFFIC],
  };
}

export function toRules(
  permissions: readonly Aws.IpPermission[] | undefined,
  side: 'Source' | 'Destination',
): JsonObject[] {
  return (permissions ?? []).flatMap((permission) => {
    const {
      IpRanges = [],
      Ipv6Ranges = [],
      PrefixListIds = [],
      UserIdGroupPairs = [],
    } = permission;
    const peers: JsonObject[] = [
      ...IpRanges.map(({ CidrIp = '' }) => ({ CidrIp })),
      ...Ipv6Ranges.map(({ CidrIpv6 = '' }) => ({ CidrIpv6 })),
      ...PrefixListIds.map(({ PrefixListId = '' }) => ({ [`${side}PrefixListId`]: PrefixListId })),
      ...UserIdGroupPairs.map(({ GroupId = '' }) => ({ [`${side}SecurityGroupId`]: GroupId })),
    ];
    return peers.map((peer) => ({
      ...pickMembers(permission, ['IpProtocol', 'FromPort', 'ToPort']),
      ...peer,
    }));
  });
}

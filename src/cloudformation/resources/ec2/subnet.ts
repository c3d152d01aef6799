import { toZoneId } from '../../../aws/ec2/index.ts';
import {
  findResource,
  listResourcesOfType,
  markZoneUnknown,
  type ResourceStore,
  toKnownString,
} from '../../../aws/resources/index.ts';
import type { CidrBlock } from '../../../base/common/index.ts';
import {
  asString,
  containsBlock,
  DEFAULT_REGION,
  DIGITS,
  defineFailure,
  type JsonObject,
  type JsonValue,
  nextString,
  parseCidrBlock,
  pickHost,
} from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import type {
  Precondition,
  ProviderDecorator,
  ReferencePaths,
  ResourceConflict,
  ResourceDefinition,
} from '../definition.ts';
import { wrapHandlers } from '../generic/handlers.ts';
import { randomHexId, randomPrivateIp } from '../generic/random-values.ts';
import { VPC_ID } from '../generic/references.ts';
import { isTrueValue } from '../generic/rules.ts';
import { checkVpcHasIpv6, findIpv6Conflict, IPV6_FAILURES } from './ipv6-blocks.ts';
import { HAS_DEPENDENCIES } from './networking.ts';

const PREFIX_MAX = 28;

const SUBNET_USERS: ReferencePaths = {
  'AWS::AppRunner::VpcConnector': ['Subnets'],
  'AWS::AutoScaling::AutoScalingGroup': ['VPCZoneIdentifier'],
  'AWS::EC2::Instance': ['SubnetId', 'NetworkInterfaces.SubnetId'],
  'AWS::EC2::NatGateway': ['SubnetId'],
  'AWS::EC2::NetworkInterface': ['SubnetId'],
  'AWS::EC2::VPCEndpoint': ['SubnetIds'],
  'AWS::EFS::MountTarget': ['SubnetId'],
  'AWS::Lambda::Function': ['VpcConfig.SubnetIds'],
  'AWS::RDS::DBSubnetGroup': ['SubnetIds'],
  'AWS::ElasticLoadBalancingV2::LoadBalancer': ['Subnets', 'SubnetMappings.SubnetId'],
};

const ZONE_NOT_IN_REGION = defineFailure(
  'zone-not-in-region',
  'Value ({zone}) for parameter availabilityZone is invalid. Subnets can currently only be created in the following availability zones: {zones}.',
  {
    variants: /for parameter availabilityZone is invalid/,
    path: ['AvailabilityZone'],
    hint: 'Select a zone in the stack\'s region, for example with !Select [0, !GetAZs ""].',
  },
);
const CIDR_CONFLICT = defineFailure(
  'cidr-conflict',
  "The CIDR '{name}' conflicts with another subnet",
  {
    variants: /conflicts with another subnet/,
    hint: 'Choose a CidrBlock that overlaps no other subnet in the VPC. A replacement subnet needs a new block.',
  },
);

/** The default region may stand for any other, so it accepts every zone. */
export function isZoneOutsideRegion(zone: string, region: string = DEFAULT_REGION): boolean {
  // A CDK app without lookup context uses zones such as `dummy1a`.
  const isZoneName = /^[a-z]{2,4}-.+\d[a-z]$/.test(zone);
  return isZoneName && region !== DEFAULT_REGION && !zone.startsWith(region);
}

/** Source: EC2 API, CreateSubnet: AvailabilityZone; message observed on AWS. */
const checkZoneRegion: Precondition = (subnet, _store, _ownId, env) => {
  const zone = toKnownString(subnet['AvailabilityZone']);
  const region = env?.region ?? DEFAULT_REGION;
  if (zone === undefined || !isZoneOutsideRegion(zone, region)) return undefined;
  const zones = ['a', 'b', 'c'].map((letter) => `${region}${letter}`).join(', ');
  return ZONE_NOT_IN_REGION.create({ zone, zones });
};

/**
 * Finds a CIDR block that is too small, is outside the VPC or overlaps another subnet.
 * Source: EC2 API, errors `InvalidSubnet.Range` and `InvalidSubnet.Conflict`.
 */
function findCidrConflict(
  { VpcId: vpc, CidrBlock: block }: JsonObject,
  store: ResourceStore,
  isKnown: (text: string) => boolean,
  ownId?: string,
): ResourceConflict | undefined {
  const name = toKnownString(block) ?? '';
  const expected = parseRange(block);
  if (expected === undefined || !isKnown(name)) return undefined;
  if (expected.prefix > PREFIX_MAX) {
    const hint =
      'The smallest subnet is a /28. Use a larger block, or at least 4 bits in Fn::Cidr.';
    const detail = { kind: 'invalid-request', path: ['CidrBlock'], hint };
    return { name, message: `The CIDR '${name}' is invalid.`, detail };
  }
  // The CidrBlock of an IPv6-only subnet is only a generated attribute.
  const others = listResourcesOfType(store, 'AWS::EC2::Subnet').filter(
    ([identifier, { VpcId, Ipv6Native }]) =>
      identifier !== ownId && VpcId === vpc && !isTrueValue(Ipv6Native),
  );
  const [by] =
    others.find(
      ([, { CidrBlock: other }]) =>
        isKnown(toKnownString(other) ?? '') && overlaps(expected, parseRange(other)),
    ) ?? [];
  if (by !== undefined) return { name, by, ...CIDR_CONFLICT.create({ name }) };
  const blocks = listVpcBlocks(store, toKnownString(vpc) ?? '');
  const isOutside =
    blocks.length > 0 &&
    blocks.every(
      (vpcBlock) => isKnown(vpcBlock) && !containsBlock(parseRange(vpcBlock) ?? expected, expected),
    );
  return isOutside ? { name, message: `The CIDR '${name}' is invalid.` } : undefined;
}

/** Returns the primary and secondary blocks, or nothing for an external VPC. */
export function listVpcBlocks(store: ResourceStore, id: string): readonly string[] {
  const own = findResource(store, 'AWS::EC2::VPC', id);
  if (own === undefined) return [];
  const added = listResourcesOfType(store, 'AWS::EC2::VPCCidrBlock').map(([, model]) => model);
  return [own, ...added.filter(({ VpcId }) => VpcId === id)].flatMap(
    ({ CidrBlock }) => toKnownString(CidrBlock) ?? [],
  );
}

/** False unless the address and all the blocks are valid IPv4. */
export function isOutsideBlocks(address: string, blocks: readonly string[]): boolean {
  const range = parseRange(`${address}/32`);
  return (
    range !== undefined &&
    blocks.every((block) => !containsBlock(parseRange(block) ?? range, range))
  );
}

function parseRange(text: JsonValue | undefined): CidrBlock | undefined {
  const block = parseCidrBlock(toKnownString(text) ?? '');
  return block?.width === 32 ? block : undefined;
}

function overlaps(block: CidrBlock, other: CidrBlock | undefined): boolean {
  return other !== undefined && (containsBlock(block, other) || containsBlock(other, block));
}

export function pickSubnetAddress({ desired, store, random }: AttributeContext): string {
  const subnet = findResource(store, 'AWS::EC2::Subnet', asString(desired['SubnetId']) ?? '');
  const range = parseRange(subnet?.['CidrBlock']);
  if (range === undefined) return randomPrivateIp(random);
  return pickHost(range, (count) => Number(nextString(random, 6, DIGITS)) % count);
}

/** Records subnets without an explicit zone. AWS chooses their zone, so rules cannot rely on it. */
const withZoneTracking: ProviderDecorator = (base, { account }) =>
  wrapHandlers(base, ['create'], ({ desired }, next) => {
    const event = next();
    const id = event.model?.['SubnetId'];
    const hasZone = desired['AvailabilityZone'] !== undefined;
    if (typeof id === 'string' && !hasZone) markZoneUnknown(account.other, id);
    return event;
  });

export const ec2Subnet: ResourceDefinition = {
  type: 'AWS::EC2::Subnet',
  attributes: ({ desired, env, random }) => ({
    AvailabilityZone: `${env.region}a`,
    AvailabilityZoneId: toZoneId(env.region, asString(desired['AvailabilityZone'])),
    CidrBlock: '10.0.0.0/24',
    Ipv6CidrBlocks: [desired['Ipv6CidrBlock']].flatMap((block) => block ?? []),
    NetworkAclAssociationId: randomHexId('aclassoc', random),
    OutpostArn: '',
  }),
  references: { VpcId: VPC_ID },
  preconditions: [checkZoneRegion, checkVpcHasIpv6],
  unique: (...request) => findCidrConflict(...request) ?? findIpv6Conflict(...request),
  dependents: {
    by: SUBNET_USERS,
    failure: (id) => HAS_DEPENDENCIES.create({ resource: 'subnet', id }),
  },
  provider: withZoneTracking,
  failures: [ZONE_NOT_IN_REGION, ...IPV6_FAILURES, CIDR_CONFLICT, HAS_DEPENDENCIES],
};

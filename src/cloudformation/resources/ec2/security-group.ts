import { isDeferredValue, listEntries, toKnownNumber } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  parseCidrBlock,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { SECURITY_GROUP_ID, VPC_ID } from '../generic/references.ts';
import { formatProperty, IN_USE_HINT, readString, rejectIf, uniqueBy } from '../generic/rules.ts';

const DESCRIPTION = /^[a-zA-Z0-9. _\-:/()#,@[\]+=&;{}!$*]{0,255}$/;
const PROTOCOL = /^(-1|all|tcp|udp|icmp|icmpv6|[01]?\d{1,2}|2[0-4]\d|25[0-5])$/i;
const IPV4_BITS = 32;
const SOURCES = [
  'CidrIp',
  'CidrIpv6',
  'SourcePrefixListId',
  'SourceSecurityGroupId',
  'SourceSecurityGroupName',
];

const IN_USE = defineFailure('resource-in-use', 'resource {id} has a dependent object', {
  variants: /has a dependent object/,
  hint: IN_USE_HINT,
});
const DUPLICATE_NAME = defineFailure(
  'name-conflict',
  "The security group '{name}' already exists for VPC '{vpc}'",
);

/** Source: EC2 API, AuthorizeSecurityGroupIngress, IpPermission; messages observed on AWS. */
function validateSecurityGroup(group: JsonObject): readonly RuleViolation[] {
  return ['SecurityGroupIngress', 'SecurityGroupEgress'].flatMap((name) =>
    listEntries(group[name]).flatMap(([index, rule]) => validatePermission(rule, [name, index])),
  );
}

/** The handler ignores other unknown keys. The message was verified on AWS. */
function validateEgressPeers(group: JsonObject): readonly RuleViolation[] {
  return listEntries(group['SecurityGroupEgress']).flatMap(([index, rule]) =>
    rejectIf(
      getMember(rule, 'SourceSecurityGroupId') !== undefined,
      'The SourceSecurityGroupId property has been deprecated for AWS::EC2::SecurityGroup.SecurityGroupEgress. Please use DestinationSecurityGroupId instead',
      ['SecurityGroupEgress', index, 'SourceSecurityGroupId'],
      'Rename the property to DestinationSecurityGroupId.',
    ),
  );
}

/**
 * An inline rule without a source is dropped, whereas an AWS::EC2::SecurityGroupIngress fails.
 * Source: https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/1706
 */
function findDroppedRules(group: JsonObject): readonly RuleViolation[] {
  return listEntries(group['SecurityGroupIngress']).flatMap(([index, rule]) =>
    rejectIf(
      isObject(rule) && !isDeferredValue(rule) && SOURCES.every((name) => rule[name] === undefined),
      'An ingress rule has no source, so it is not created',
      ['SecurityGroupIngress', index],
      `CloudFormation is reported to create the group without the rule. Add one of ${SOURCES.join(', ')}, or remove the rule.`,
    ),
  );
}

export function validatePermission(rule: JsonValue, path: Path): readonly RuleViolation[] {
  const [from, to] = [getMember(rule, 'FromPort'), getMember(rule, 'ToPort')];
  const [low = 0, high = 0] = [toKnownNumber(from), toKnownNumber(to)];

  const protocol = readString(rule, 'IpProtocol') ?? 'tcp';
  const hasPorts = /^(tcp|udp|6|17)$/i.test(readString(rule, 'IpProtocol') ?? '');
  const isKnown = toKnownNumber(from) !== undefined && toKnownNumber(to) !== undefined;
  return [
    ...rejectIf(
      !PROTOCOL.test(protocol),
      `Invalid value '${protocol}' for IP protocol. Unknown protocol.`,
      [...path, 'IpProtocol'],
      'Use tcp, udp or icmp. Select an application protocol such as HTTP by its port.',
    ),
    ...rejectIf(
      hasPorts && (from === undefined || to === undefined),
      'Invalid value for portRange. Must specify both from and to ports with TCP/UDP.',
      path,
      "Add FromPort and ToPort, or use IpProtocol: '-1' for all traffic.",
    ),
    ...rejectIf(
      hasPorts && isKnown && low > high,
      `Invalid TCP/UDP port range(${low}:${high})`,
      [...path, 'FromPort'],
      'Set FromPort to the lower port.',
    ),
    ...rejectIf(
      /^(icmpv6|58)$/i.test(protocol) &&
        readString(rule, 'CidrIp') !== undefined &&
        isKnown &&
        (low !== -1 || high !== -1),
      'When protocol is 58 and remote-ip-range is specified, port range must either not be specified or must be specified as from=-1 and to=-1.',
      [...path, 'IpProtocol'],
      'Use icmp with CidrIp, or icmpv6 with CidrIpv6.',
    ),
    ...validateCidr(rule, path),
    ...rejectIf(
      !DESCRIPTION.test(readString(rule, 'Description') ?? ''),
      'Invalid rule description. Valid descriptions are strings less than 256 characters from the following set:  a-zA-Z0-9. _-:/()#,@[]+=&;{}!$*',
      [...path, 'Description'],
      'Remove apostrophes, quotation marks, angle brackets and non-ASCII characters.',
    ),
  ];
}

/**
 * Source: EC2 API, IpRange: CidrIp; message from https://github.com/hashicorp/terraform/issues/9481
 */
function validateCidr(rule: JsonValue, path: Path): readonly RuleViolation[] {
  const block = readString(rule, 'CidrIp');
  const isAddress = parseCidrBlock(`${block}/32`)?.width === IPV4_BITS;
  const isAll = block === '0.0.0.0';
  const right = `${block}/${isAll ? 0 : 32}`;
  return rejectIf(
    block !== undefined && parseCidrBlock(block)?.width !== IPV4_BITS,
    `CIDR block ${block} is malformed`,
    [...path, 'CidrIp'],
    isAddress
      ? `Use ${right} for ${isAll ? 'all addresses' : 'this single address'}.`
      : 'Use an IPv4 block such as 10.0.0.0/16. For IPv6, use CidrIpv6.',
    isAddress ? right : undefined,
  );
}

export const ec2SecurityGroup: ResourceDefinition = {
  type: 'AWS::EC2::SecurityGroup',
  idPrefix: 'sg',
  requestRules: [validateSecurityGroup, validateEgressPeers],
  disputedRule: findDroppedRules,
  references: {
    VpcId: VPC_ID,
    'SecurityGroupEgress.DestinationSecurityGroupId': SECURITY_GROUP_ID,
    'SecurityGroupIngress.SourceSecurityGroupId': SECURITY_GROUP_ID,
  },
  unique: {
    ...uniqueBy('region', 'VpcId', 'GroupName'),
    failure: (group) =>
      DUPLICATE_NAME.create({
        name: formatProperty(group, 'GroupName'),
        vpc: formatProperty(group, 'VpcId'),
      }),
  },
  dependents: {
    by: {
      'AWS::AppRunner::VpcConnector': ['SecurityGroups'],
      'AWS::EC2::Instance': ['SecurityGroupIds'],
      'AWS::EC2::NetworkInterface': ['GroupSet'],
      'AWS::EC2::SecurityGroup': [
        'SecurityGroupIngress.SourceSecurityGroupId',
        'SecurityGroupEgress.DestinationSecurityGroupId',
      ],
      'AWS::EC2::VPCEndpoint': ['SecurityGroupIds'],
      'AWS::EFS::MountTarget': ['SecurityGroups'],
      'AWS::Lambda::Function': ['VpcConfig.SecurityGroupIds'],
      'AWS::RDS::DBCluster': ['VpcSecurityGroupIds'],
      'AWS::RDS::DBInstance': ['VPCSecurityGroups'],
      'AWS::ElasticLoadBalancingV2::LoadBalancer': ['SecurityGroups'],
    },
    failure: (id) => IN_USE.create({ id }),
  },
  affectsRouting: true,
  failures: [DUPLICATE_NAME, IN_USE],
};

import { findGroupInOtherVpc } from '../../../aws/ec2/index.ts';
import { toKnownString } from '../../../aws/resources/index.ts';
import {
  asString,
  defineFailure,
  getUrlSuffix,
  type JsonObject,
} from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import type { Precondition, ResourceDefinition, RuleViolation } from '../definition.ts';
import { randomPrivateIp, randomPublicIp } from '../generic/random-values.ts';
import { findReferenced, PROTECTION_HINT, protectedBy, rejectIf } from '../generic/rules.ts';
import { SIGNALS_MISSING, withSignalWait } from '../generic/signals.ts';
import {
  hasContent,
  INVALID_USER_DATA,
  listLaunchSecurityGroups,
  USER_DATA_TOO_LONG,
  validateUserData,
} from './launch.ts';
import { VPC_MISMATCH_HINT } from './networking.ts';
import { validateBlockDevices } from './volume.ts';

const GROUP_NAME_WITH_SUBNET = 'The parameter groupName cannot be used with the parameter subnet';
/** Matches any `family.size`, so that future types are accepted. */
const INSTANCE_TYPE = /^[a-z][a-z0-9-]*\d[a-z0-9-]*\.[a-z0-9-]+$/;

const VPC_MISMATCH = defineFailure(
  'vpc-mismatch',
  'Security group {group} and subnet {subnet} belong to different networks.',
  { variants: /^Security group .+ belong to different networks/, hint: VPC_MISMATCH_HINT },
);
const PROTECTED = defineFailure(
  'deletion-protected',
  "The instance '{id}' may not be terminated. Modify its 'disableApiTermination' instance attribute and try again.",
  { variants: /may not be terminated/, hint: PROTECTION_HINT },
);

/** Source: observed responses of RunInstances. */
const formatInterfaceConflict = (subject: string) =>
  `Network interfaces and an instance-level ${subject} may not be specified on the same request`;

/** Source: EC2 API, RunInstances: NetworkInterfaces, SecurityGroup, SubnetId, UserData. */
function validateInstanceLaunch(instance: JsonObject): readonly RuleViolation[] {
  const { NetworkInterfaces, SecurityGroupIds, SecurityGroups, SubnetId } = instance;
  const hasInterfaces = hasContent(NetworkInterfaces);
  const groups = hasContent(SecurityGroupIds) ? 'SecurityGroupIds' : 'SecurityGroups';
  return [
    ...validateImageAndType(instance),
    ...rejectIf(
      hasInterfaces && (hasContent(SecurityGroupIds) || hasContent(SecurityGroups)),
      formatInterfaceConflict('security groups'),
      [groups],
      "Specify the security groups only in the network interface's GroupSet.",
    ),
    ...rejectIf(
      hasInterfaces && hasContent(SubnetId),
      formatInterfaceConflict('subnet ID'),
      ['SubnetId'],
      'Specify the subnet only on the network interface.',
    ),
    ...rejectIf(
      !hasInterfaces && hasContent(SubnetId) && hasContent(SecurityGroups),
      GROUP_NAME_WITH_SUBNET,
      ['SecurityGroups'],
      'SecurityGroups takes group names in the default VPC. Use SecurityGroupIds instead.',
    ),
    ...validateUserData(instance, []),
  ];
}

/** Source: EC2 API, RunInstances. A launch template may supply both values. */
function validateImageAndType(instance: JsonObject): readonly RuleViolation[] {
  const { InstanceType, ImageId, LaunchTemplate } = instance;
  const type = toKnownString(InstanceType);
  return [
    ...rejectIf(
      ImageId === undefined && LaunchTemplate === undefined,
      'The request must contain the parameter ImageId',
      ['ImageId'],
      'Specify an AMI, or a LaunchTemplate that has one.',
    ),
    ...rejectIf(
      type !== undefined && !INSTANCE_TYPE.test(type),
      `Invalid value '${type}' for InstanceType.`,
      ['InstanceType'],
      'Use a family and a size, such as t3.micro.',
    ),
  ];
}

/** Message from https://github.com/ansible/ansible-modules-core/issues/347 */
const checkSecurityGroups: Precondition = (instance, store) => {
  const groups = listLaunchSecurityGroups(instance);
  const found = findGroupInOtherVpc(store, groups, [instance['SubnetId'] ?? '']);
  return found && VPC_MISMATCH.create(found);
};

function generateAttributes({ desired, env, random, store }: AttributeContext): JsonObject {
  const { region } = env;
  const subnet = findReferenced(store, 'AWS::EC2::Subnet', desired['SubnetId']);
  const privateAddress = asString(desired['PrivateIpAddress']) ?? randomPrivateIp(random);
  const publicAddress = randomPublicIp(random);
  const hasLegacyNames = region === 'us-east-1';
  const dashed = (address: string) => address.replaceAll('.', '-');
  return {
    AvailabilityZone: subnet?.['AvailabilityZone'] ?? `${region}a`,
    ...(subnet?.['VpcId'] === undefined ? {} : { VpcId: subnet['VpcId'] }),
    PrivateIp: privateAddress,
    PrivateDnsName: `ip-${dashed(privateAddress)}.${hasLegacyNames ? 'ec2' : `${region}.compute`}.internal`,
    PublicIp: publicAddress,
    PublicDnsName: `ec2-${dashed(publicAddress)}.${hasLegacyNames ? 'compute-1' : `${region}.compute`}.${getUrlSuffix(region)}`,
    State: { Code: '16', Name: 'running' },
  };
}

export const ec2Instance: ResourceDefinition = {
  type: 'AWS::EC2::Instance',
  idPrefix: 'i',
  attributes: generateAttributes,
  requestRules: [(properties) => validateBlockDevices(properties, []), validateInstanceLaunch],
  preconditions: [checkSecurityGroups],
  deletionProtection: protectedBy('DisableApiTermination', (id) => PROTECTED.create({ id })),
  launchesInstances: true,
  runsUntilDeleted: true,
  outerProvider: (base, { signals }) => withSignalWait(base, signals),
  failures: [INVALID_USER_DATA, USER_DATA_TOO_LONG, VPC_MISMATCH, PROTECTED, SIGNALS_MISSING],
};

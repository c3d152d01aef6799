import { findGroupInOtherVpc } from '../../../aws/ec2/index.ts';
import {
  findResource,
  isDeferredValue,
  listKnownStrings,
  type ResourceStore,
  toKnownNumber,
  toKnownString,
  wasDeleted,
} from '../../../aws/resources/index.ts';
import {
  defineFailure,
  formatArn,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  nextUuid,
  splitNames,
  toObject,
} from '../../../base/common/index.ts';
import type {
  Precondition,
  ProviderDecorator,
  ResourceDefinition,
  RuleViolation,
} from '../definition.ts';
import { hasContent, listLaunchSecurityGroups } from '../ec2/launch.ts';
import { VPC_MISMATCH_HINT } from '../ec2/networking.ts';
import { isZoneOutsideRegion } from '../ec2/subnet.ts';
import { withSdkDetails } from '../generic/handler-messages.ts';
import { pollAfter, toFailedEvent, withCheck } from '../generic/handlers.ts';
import { defineArnFormat, defineIdFormat } from '../generic/references.ts';
import { findReferenced, PROTECTION_HINT, rejectIf } from '../generic/rules.ts';
import {
  GROUP_SIGNALS_MISSING,
  NO_ROLLING_CAPACITY,
  SIGNALS_MISSING,
  withSignalWait,
} from '../generic/signals.ts';
import {
  validateMaintenancePolicy,
  validateMetricsCollection,
  validateOverrides,
} from './group-settings.ts';

const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';
const PLACEMENTS = ['AvailabilityZones', 'AvailabilityZoneIds', 'VPCZoneIdentifier', 'InstanceId'];

const LAUNCH_SOURCES = [
  'LaunchTemplate',
  'LaunchConfigurationName',
  'InstanceId',
  'MixedInstancesPolicy',
];

const VPC_MISMATCH = defineFailure(
  'vpc-mismatch',
  'One or more security groups in the launch {source} are not linked to the VPCs configured in the Auto Scaling group',
  { variants: /are not linked to the VPCs/, hint: VPC_MISMATCH_HINT },
);
const INSTANCES_PROTECTED = defineFailure(
  'instances-protected',
  'Auto Scaling group {name} still has instances, which are protected from scale-in.',
  {
    variants: /which are protected from scale-in/,
    hint: 'Turn off ManagedTerminationProtection and NewInstancesProtectedFromScaleIn before deleting, or run aws autoscaling delete-auto-scaling-group --force-delete.',
  },
);
const PROTECTED = defineFailure(
  'deletion-protected',
  'You cannot delete this group because its deletion protection is set to prevent-all-deletion. If you are sure that you want to delete this group, remove deletion protection for the group and try again.',
  {
    variants: /^You cannot delete this group because its deletion protection/,
    hint: PROTECTION_HINT,
  },
);
const GROUPS_WITH_INTERFACES = defineFailure(
  'groups-with-interfaces',
  'You must use a valid fully-formed launch template. Network interfaces and an instance-level security groups may not be specified on the same request',
  {
    variants: /^You must use a valid fully-formed launch template\. Network interfaces/,
    path: ['LaunchTemplate'],
    hint: "The launch template has security groups outside NetworkInterfaces. Specify them only in the interface's Groups.",
  },
);
const GROUP_NAMES_WITH_SUBNETS = defineFailure(
  'group-names-with-subnets',
  'You must use a valid fully-formed launch template. The parameter groupName cannot be used with the parameter subnet',
  {
    variants: /^You must use a valid fully-formed launch template\. The parameter groupName/,
    path: ['LaunchTemplate'],
    hint: 'SecurityGroups takes group names in the default VPC. Use SecurityGroupIds in the launch template.',
  },
);
const ZONE_NOT_IN_REGION = defineFailure(
  'zone-not-in-region',
  'You must use a valid fully-formed launch template. Invalid availability zone: [{zone}]',
  { path: ['AvailabilityZones'], hint: 'Use zones of the stack\'s region, such as !GetAZs "".' },
);
const TARGET_GROUP_DELETED = defineFailure(
  'invalid-request',
  'Provided Target Groups may not be valid. Please ensure they exist and try again.',
  { path: ['TargetGroupARNs'], hint: 'A target group was deleted. Remove or replace its ARN.' },
);

/** Source: Auto Scaling API, CreateAutoScalingGroup. */
function validateScalingGroup(group: JsonObject): readonly RuleViolation[] {
  const { MinSize, MaxSize, DesiredCapacity } = group;
  const [min, max, desired] = [MinSize, MaxSize, DesiredCapacity].map(toKnownNumber);
  const hasBounds = min !== undefined && max !== undefined;
  const isOutside = hasBounds && desired !== undefined && (desired < min || desired > max);
  const sources = LAUNCH_SOURCES.filter((name) => group[name] !== undefined);
  const [, extra] = sources.filter((name) => !isDeferredValue(group[name]));
  return [
    ...rejectIf(
      sources.length === 0 || extra !== undefined,
      'Valid requests must contain either LaunchTemplate, LaunchConfigurationName, InstanceId or MixedInstancesPolicy parameter.',
      extra === undefined ? [] : [extra],
      extra === undefined ? 'Add a LaunchTemplate.' : `Keep only one of ${sources.join(' and ')}.`,
    ),
    ...rejectIf(
      hasBounds && min > max,
      `Max bound, ${max}, must be greater than or equal to min bound, ${min}`,
      ['MaxSize'],
      'Raise MaxSize or lower MinSize.',
    ),
    ...rejectIf(
      isOutside && min <= max,
      `Desired capacity:${desired} must be between the specified min size:${min} and max size:${max}`,
      ['DesiredCapacity'],
      'Set DesiredCapacity between MinSize and MaxSize, or change those limits.',
    ),
    ...rejectIf(
      !PLACEMENTS.some((name) => hasContent(group[name])),
      'At least one Availability Zone or VPC Subnet is required.',
      ['VPCZoneIdentifier'],
      "List the instances' subnets in VPCZoneIdentifier.",
    ),
  ];
}

function findLaunchData(group: JsonObject, store: ResourceStore): JsonValue | undefined {
  const id = getMember(group['LaunchTemplate'], 'LaunchTemplateId');
  return findReferenced(store, 'AWS::EC2::LaunchTemplate', id)?.['LaunchTemplateData'];
}

/** Message from https://github.com/mludvig/aws-ethereum-miner/issues/12 */
const checkSecurityGroups: Precondition = (group, store) => {
  const { LaunchConfigurationName, VPCZoneIdentifier: subnets } = group;
  const data = findLaunchData(group, store);
  const name = toKnownString(LaunchConfigurationName) ?? '';
  const configuration = findResource(store, 'AWS::AutoScaling::LaunchConfiguration', name);
  const launch = isObject(data) ? data : configuration;
  const groups = listLaunchSecurityGroups(launch ?? {});
  const found = launch && findGroupInOtherVpc(store, groups, [...splitNames(subnets)]);
  return found && VPC_MISMATCH.create({ source: configuration ? 'configuration' : 'template' });
};

const checkLaunchTemplate: Precondition = (group, store) => {
  const data = toObject(findLaunchData(group, store));
  const { NetworkInterfaces, SecurityGroupIds, SecurityGroups } = data;
  if (hasContent(NetworkInterfaces) && [SecurityGroupIds, SecurityGroups].some(hasContent)) {
    return GROUPS_WITH_INTERFACES.create();
  }
  const usesNames = hasContent(group['VPCZoneIdentifier']) && hasContent(SecurityGroups);
  return usesNames ? GROUP_NAMES_WITH_SUBNETS.create() : undefined;
};

const checkZones: Precondition = (group, _store, _ownId, env) => {
  if (group['LaunchTemplate'] === undefined || hasContent(group['VPCZoneIdentifier']))
    return undefined;
  const zones = listKnownStrings(group['AvailabilityZones']);
  const zone = zones.find((name) => isZoneOutsideRegion(name, env?.region));
  return zone === undefined ? undefined : ZONE_NOT_IN_REGION.create({ zone });
};

/** An update attaches target groups with another operation. */
const checkTargetGroups: Precondition = (group, store, ownId) => {
  const isDeleted = (arn: string) =>
    !findResource(store, TARGET_GROUP, arn) && wasDeleted(store, TARGET_GROUP, (id) => id === arn);
  const isRejected =
    ownId === undefined && listKnownStrings(group['TargetGroupARNs']).some(isDeleted);
  return isRejected ? TARGET_GROUP_DELETED.create() : undefined;
};

/**
 * To delete a group, CloudFormation scales it to 0. Instances that are protected from scale-in
 * remain, so the handler waits until it times out (ECS rule 7.25).
 */
const withScaleInProtection: ProviderDecorator = (base, context) =>
  withCheck(base, ['delete'], ({ desired, previous = desired, callbackContext }) => {
    const name = String(previous['AutoScalingGroupName']);
    if (!context.hasProtectedInstances(name)) return undefined;
    if (callbackContext?.['waited'] === true) {
      return toFailedEvent(INSTANCES_PROTECTED.create({ name }), 'NotStabilized');
    }
    const minutes = context.registry.handlerTimeoutMinutes(base.typeName, 'delete');
    return pollAfter(minutes * 60, { waited: true });
  });

export const autoscalingAutoScalingGroup: ResourceDefinition = {
  type: 'AWS::AutoScaling::AutoScalingGroup',
  attributes: ({ name, env, random }) => ({
    AutoScalingGroupARN: formatArn(
      'autoscaling',
      env,
      `autoScalingGroup:${nextUuid(random)}:autoScalingGroupName/${name}`,
    ),
  }),
  requestRules: [
    validateScalingGroup,
    validateMaintenancePolicy,
    validateOverrides,
    validateMetricsCollection,
  ],
  references: {
    'LaunchTemplate.LaunchTemplateId': defineIdFormat(
      'lt-',
      (text) => `Malformed launch template Id: ${text}`,
    ),
    'NotificationConfigurations.TopicARN': defineArnFormat((text) => `Invalid TopicARN: ${text}`),
  },
  preconditions: [checkLaunchTemplate, checkSecurityGroups, checkZones, checkTargetGroups],
  holdsReferences: ({ DesiredCapacity, MinSize }) =>
    toKnownString(DesiredCapacity ?? MinSize) !== '0',
  deletionProtection: {
    isEnabled: ({ DeletionProtection }) => DeletionProtection === 'prevent-all-deletion',
    failure: () => PROTECTED.create(),
  },
  launchesInstances: true,
  runsUntilDeleted: true,
  provider: withScaleInProtection,
  outerProvider: (base, { signals }) =>
    withSignalWait(withSdkDetails('AutoScaling')(base), signals),
  failures: [
    GROUPS_WITH_INTERFACES,
    GROUP_NAMES_WITH_SUBNETS,
    VPC_MISMATCH,
    ZONE_NOT_IN_REGION,
    TARGET_GROUP_DELETED,
    INSTANCES_PROTECTED,
    PROTECTED,
    GROUP_SIGNALS_MISSING,
    SIGNALS_MISSING,
    NO_ROLLING_CAPACITY,
  ],
};

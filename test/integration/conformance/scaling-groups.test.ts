/** EC2 Auto Scaling for container instances. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResourceStore } from '../../../src/aws/resources/index.ts';
import { MINUTE_MS } from '../../../src/base/common/index.ts';
import { checkPreconditions } from '../../../src/cloudformation/resources/generic/validation.ts';
import { listFailures, toResource, verifyRejection } from '../../support/resource-rejections.ts';
import { withGroup } from '../../support/scaling-templates.ts';
import { type SteppedStacks, toOutputs, verify } from '../../support/stepped-stacks.ts';

const TEMPLATE = {
  LaunchTemplateId: { Ref: 'Launch' },
  Version: { 'Fn::GetAtt': ['Launch', 'LatestVersionNumber'] },
};
const [JUNE, JULY] = ['2040-06-01T00:00:00Z', '2040-07-01T00:00:00Z'];
const HOOK = {
  LifecycleHookName: 'boot',
  LifecycleTransition: 'autoscaling:EC2_INSTANCE_LAUNCHING',
};

const toChild = (type: string, more: object) =>
  toResource(`AutoScaling::${type}`, { AutoScalingGroupName: { Ref: 'Group' }, ...more });
const withChild = (type: string, more: object) => ({
  ...withGroup({}, 'Group'),
  Item: toChild(type, more),
});
const withPolicy = (more: object) =>
  withChild('ScalingPolicy', { AdjustmentType: 'ChangeInCapacity', ...more });
const withTracking = (PredefinedMetricType: string) =>
  withChild('ScalingPolicy', {
    PolicyType: 'TargetTrackingScaling',
    TargetTrackingConfiguration: {
      TargetValue: 40,
      PredefinedMetricSpecification: { PredefinedMetricType },
    },
  });
const withAction = (more: object) => withChild('ScheduledAction', { MaxSize: 1, ...more });
const withMaintenance = (MaxHealthyPercentage: number, MinHealthyPercentage?: number) =>
  withGroup({ InstanceMaintenancePolicy: { MinHealthyPercentage, MaxHealthyPercentage } });
const withTopic = (TopicARN: string) =>
  withGroup({
    NotificationConfigurations: [
      { TopicARN, NotificationTypes: ['autoscaling:EC2_INSTANCE_TERMINATE'] },
    ],
  });
const mix = (...Overrides: object[]) => ({
  LaunchTemplate: undefined,
  MixedInstancesPolicy: { LaunchTemplate: { LaunchTemplateSpecification: TEMPLATE, Overrides } },
});
const withTypes = (...types: string[]) =>
  withGroup(mix(...types.map((InstanceType) => ({ InstanceType }))));
const update = async (cfn: SteppedStacks, Resources: object) =>
  (await cfn.update({ Resources })).StackStatus;

for (const [source, reason, bad, good] of [
  [
    'create_asg_invalid_launch_template_id_rejected',
    'Malformed launch template Id: hosts',
    withGroup({ LaunchTemplate: { LaunchTemplateId: 'hosts', Version: '1' } }),
    withGroup(),
  ],
  [
    'deep_autoscaling_1_asg_recon_healthy_spread_over_100_rejected',
    'The difference between MaxHealthyPercentage and MinHealthyPercentage must be less than or equal to 100.',
    withMaintenance(131, 30),
    withMaintenance(130, 30),
  ],
  [
    'deep_autoscaling_1_asg_recon_max_healthy_without_min_rejected',
    'Both MinHealthyPercentage and MaxHealthyPercentage must be specified or not at all.',
    withMaintenance(120),
    withMaintenance(-1, -1),
  ],
  [
    'mixed_instances_duplicate_override_rejected',
    'Cannot add same instance type override more than once. Remove these duplicates from the request and try again: [m5.large]',
    withTypes('m5.large', 'c5.large', 'm5.large'),
    withTypes('m5.large', 'c5.large'),
  ],
  [
    'mixed_instances_policy_overrides_launch',
    'Valid requests must contain either LaunchTemplate, LaunchConfigurationName, InstanceId or MixedInstancesPolicy parameter.',
    withGroup({ ...mix(), LaunchTemplate: TEMPLATE }),
    withTypes('m5.large'),
  ],
  [
    'metrics_collection_invalid_granularity_rejected',
    'Valid metrics granularity type is: [1Minute].',
    withGroup({ MetricsCollection: [{ Granularity: '60' }] }),
    withGroup({ MetricsCollection: [{ Granularity: '1Minute' }] }),
  ],
  [
    'put_notification_configuration_invalid_topic_arn_rejected',
    'Invalid TopicARN: alerts',
    withTopic('alerts'),
    withTopic('arn:aws:sns:us-east-1:123456789012:alerts'),
  ],
  [
    'put_scaling_policy_invalid_adjustment_type_fails',
    'Valid adjustment types are: [PercentChangeInCapacity, ChangeInCapacity, ExactCapacity].',
    withPolicy({ AdjustmentType: 'Change', ScalingAdjustment: 2 }),
    withPolicy({ ScalingAdjustment: 2 }),
  ],
  [
    'put_scaling_policy_missing_required_param_rejected, autoscaling/step_scaling_policy_without_adjustments_rejected',
    'You should specify at least one StepAdjustment with a StepScaling policy.',
    withPolicy({ PolicyType: 'StepScaling' }),
    withPolicy({
      PolicyType: 'StepScaling',
      StepAdjustments: [{ MetricIntervalUpperBound: 0, ScalingAdjustment: -1 }],
    }),
  ],
  [
    'put_scaling_policy_negative_cooldown_rejected',
    "1 validation error detected: Value '-5' at 'cooldown' failed to satisfy constraint: Member must have value greater than or equal to 0",
    withPolicy({ ScalingAdjustment: 2, Cooldown: '-5' }),
    withPolicy({ ScalingAdjustment: 2, Cooldown: '0' }),
  ],
  [
    'put_scheduled_action_malformed_recurrence_rejected',
    'Given recurrence string: every day at six is invalid',
    withAction({ Recurrence: 'every day at six' }),
    withAction({ Recurrence: '0 6 * * MON-FRI' }),
  ],
  [
    'scheduled_action_end_before_start_rejected',
    'Given end time must be after start time',
    withAction({ StartTime: JULY, EndTime: JUNE }),
    withAction({ StartTime: JUNE, EndTime: JULY }),
  ],
] as const) {
  verifyRejection(`autoscaling/${source}`, reason, bad, good);
}

verifyRejection(
  'autoscaling__cloudformation__cloudwatch__ec2/target_tracking_alb_request_count_without_resource_label_rejected',
  'Resource label should be specified for predefined metric type ALBRequestCountPerTarget',
  withTracking('ALBRequestCountPerTarget'),
  withTracking('ASGAverageCPUUtilization'),
);

test('a group needs a zone of its region (autoscaling/create_asg_invalid_availability_zone_rejected)', () => {
  const check = (zone: string) => {
    const desired = { LaunchTemplate: { LaunchTemplateName: 'hosts' }, AvailabilityZones: [zone] };
    const env = { accountId: '123456789012', region: 'eu-west-1' };
    const type = 'AWS::AutoScaling::AutoScalingGroup';
    return checkPreconditions(type, { desired }, createResourceStore(), undefined, env)?.message;
  };
  assert.equal(
    check('us-west-2a'),
    'You must use a valid fully-formed launch template. Invalid availability zone: [us-west-2a]',
  );
  assert.equal(check('eu-west-1a'), undefined);
});

verify(
  'a new group cannot use a deleted target group',
  'autoscaling/create_asg_nonexistent_target_group_rejected',
  async (cfn) => {
    const other = { StackName: 'other' };
    const Targets = toResource('ElasticLoadBalancingV2::TargetGroup', {
      Protocol: 'HTTP',
      Port: 80,
      VpcId: 'vpc-0a1b2c3d',
    });
    await cfn.create({ Resources: { Targets } }, other);
    const Resources = withGroup({ TargetGroupARNs: Object.values(await cfn.listIds('other')) });
    assert.equal((await cfn.create({ Resources })).StackStatus, 'CREATE_COMPLETE');
    await cfn.run('DeleteStack');
    await cfn.run('DeleteStack', other);
    assert.equal((await cfn.create({ Resources })).StackStatus, 'ROLLBACK_COMPLETE');
    assert.match(
      (await listFailures(cfn)).join(),
      /Provided Target Groups may not be valid\. Please ensure they exist and try again\./,
    );
  },
);

for (const [source, Resources, reason] of [
  [
    'create_asg_duplicate_name_fails, autoscaling/autoscaling_group_duplicate_name_rejected, autoscaling/create_auto_scaling_group_duplicate_name_rejected',
    withGroup({ AutoScalingGroupName: 'hosts' }),
    /already exists/,
  ],
  [
    'create_launch_template_conflicting_name_rejected',
    {
      Item: toResource('EC2::LaunchTemplate', {
        ...withGroup().Launch.Properties,
        LaunchTemplateName: 'hosts',
      }),
    },
    /Launch template name already in use\./,
  ],
] as const) {
  verify('a name is taken until its resource is deleted', `autoscaling/${source}`, async (cfn) => {
    await cfn.create({ Resources }, { StackName: 'other' });
    assert.notEqual((await cfn.create({ Resources })).StackStatus, 'CREATE_COMPLETE');
    assert.match(JSON.stringify(await cfn.call('DescribeEvents')), reason);
    await cfn.run('DeleteStack');
    await cfn.run('DeleteStack', { StackName: 'other' });
    assert.equal((await cfn.create({ Resources })).StackStatus, 'CREATE_COMPLETE');
  });
}

verify(
  'a hook, a scheduled action and a warm pool are created and removed while their group stays',
  'autoscaling__cloudformation/deploy_asg_lifecyclehook_scheduledaction_warmpool_provisioned_and_deleted',
  async (cfn) => {
    const group = withGroup({ AutoScalingGroupName: 'hosts' }, 'Group');
    const Resources = {
      ...group,
      Hook: toChild('LifecycleHook', HOOK),
      Action: toChild('ScheduledAction', { Recurrence: '0 6 * * *', MinSize: 1 }),
      Pool: toChild('WarmPool', { MinSize: 0 }),
    };
    const Outputs = toOutputs({
      Group: { Ref: 'Group' },
      Hook: { Ref: 'Hook' },
      Action: { Ref: 'Action' },
      Name: { 'Fn::GetAtt': ['Action', 'ScheduledActionName'] },
    });
    const { outputs } = await cfn.create({ Resources, Outputs });
    assert.deepEqual(
      [outputs.Group, outputs.Hook, outputs.Action],
      ['hosts', 'boot', outputs.Name],
    );
    assert.equal(await update(cfn, group), 'UPDATE_COMPLETE');
    assert.deepEqual(await cfn.listStatuses(), {
      Launch: 'CREATE_COMPLETE',
      Group: 'CREATE_COMPLETE',
    });
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
  },
);

verify(
  'inline hooks change in place',
  'autoscaling__cloudformation/deploy_cfn_asg_lifecycle_hook_specification_list_inline_round_trip_and_update',
  async (cfn) => {
    const build = (DefaultResult: string) =>
      withGroup({ LifecycleHookSpecificationList: [{ ...HOOK, DefaultResult }] });
    await cfn.create({ Resources: build('CONTINUE') });
    const ids = await cfn.listIds();
    for (const resources of [build('ABANDON'), withGroup()]) {
      assert.deepEqual(
        [await update(cfn, resources), await cfn.listIds()],
        ['UPDATE_COMPLETE', ids],
      );
    }
  },
);

verify(
  'MaxSize changes in place, and a new name replaces the group',
  'autoscaling__cloudformation__ec2/cfn_autoscaling_group_in_place_max_size_retained_replacement_enforces_bounds_then_not_found',
  async (cfn) => {
    const build = (AutoScalingGroupName: string, MaxSize: string) => {
      const resources = withGroup({ AutoScalingGroupName, MaxSize });
      return { ...resources, Item: { ...resources['Item'], UpdateReplacePolicy: 'Retain' } };
    };
    await cfn.create({ Resources: build('old', '1') });
    for (const name of ['old', 'new']) {
      assert.deepEqual(
        [await update(cfn, build(name, '3')), (await cfn.listIds()).Item],
        ['UPDATE_COMPLETE', name],
      );
    }
    assert.equal((await cfn.listHistory('Item')).at(-1), 'DELETE_SKIPPED');
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
    assert.notEqual(
      (await cfn.create({ Resources: build('old', '1') })).StackStatus,
      'CREATE_COMPLETE',
    );
  },
);

const withHosts = (more: object) => ({
  ...withGroup({ MaxSize: '8', LaunchTemplate: TEMPLATE, ...more }),
  Cluster: toResource('ECS::Cluster', { ClusterName: 'shop' }),
  Launch: toResource(
    'EC2::LaunchTemplate',
    {
      LaunchTemplateData: {
        ImageId: 'ami-0123456789abcdef0',
        InstanceType: 't3.small',
        IamInstanceProfile: { Name: 'host' },
        UserData: { 'Fn::Base64': '#!/bin/bash\necho ECS_CLUSTER=shop >> /etc/ecs/ecs.config' },
      },
    },
    { DependsOn: 'Cluster' },
  ),
});
async function countInstances({ account }: SteppedStacks) {
  await account.advance(10 * MINUTE_MS);
  const { clusters } = await account.call('ecs', 'DescribeClusters', { clusters: ['shop'] });
  return clusters[0].registeredContainerInstancesCount;
}
const PROTECTED = { NewInstancesProtectedFromScaleIn: true };
const TWO_VCPUS = {
  InstanceRequirements: { VCpuCount: { Min: 2, Max: 2 }, MemoryMiB: { Min: 2048 } },
};

/** Each step has the group's properties, the number of instances, and the error if there is one. */
const SIZES: [string, string, [object, number, string?][]][] = [
  [
    'a group launches its desired capacity',
    'deploy_asg_cloudformation_scales_to_desired, autoscaling/deploy_asg_cloudformation_scaling_behavior, autoscaling/deploy_launch_template_cfn_instances_launch, autoscaling/deploy_launch_template_asg_instance_launch',
    [
      [{ DesiredCapacity: '1' }, 1],
      [{ DesiredCapacity: '0' }, 0],
      [{ DesiredCapacity: '3' }, 3],
    ],
  ],
  [
    'new limits move the desired capacity',
    'capacity_bounds_converge_desired_capacity',
    [
      [{}, 0],
      [{ MinSize: '3' }, 3],
      [{ MaxSize: '2' }, 2],
    ],
  ],
  [
    'an update with contradictory sizes changes nothing',
    'update_asg_capacity_bounds, autoscaling/update_asg_min_above_max_fails',
    [
      [{ DesiredCapacity: '2' }, 2],
      [
        { DesiredCapacity: '9' },
        2,
        'Desired capacity:9 must be between the specified min size:0 and max size:8',
      ],
      [{ MinSize: '9' }, 2, 'Max bound, 8, must be greater than or equal to min bound, 9'],
    ],
  ],
  [
    'weighted capacity counts units',
    'set_desired_capacity_counts_weighted_units_not_instances',
    [[{ ...mix({ InstanceType: 'm5.large', WeightedCapacity: '3' }), DesiredCapacity: '6' }, 2]],
  ],
  [
    'a capacity of type vcpu counts vCPUs',
    'desired_capacity_type_vcpu_counts_vcpus_not_instances',
    [[{ ...mix(TWO_VCPUS), DesiredCapacityType: 'vcpu', DesiredCapacity: '6' }, 3]],
  ],
  [
    'protected instances remain after a scale-in',
    'deep_autoscaling_2_asg_enforce_new_instances_protected_scale_in_terminates_nothing',
    [
      [{ ...PROTECTED, DesiredCapacity: '3' }, 3],
      [{ ...PROTECTED, DesiredCapacity: '1' }, 3],
    ],
  ],
];

verify(
  'a launch hook that abandons instances is an assumption',
  'autoscaling/lifecycle_hook_timeout_applies_default_result',
  async (cfn) => {
    const isAssumed = () =>
      JSON.stringify(cfn.account.world.record.entries).includes('launch lifecycle hooks');
    const build = (DesiredCapacity: string, DefaultResult?: string) =>
      withHosts({ DesiredCapacity, LifecycleHookSpecificationList: [{ ...HOOK, DefaultResult }] });
    await cfn.create({ Resources: build('1', 'CONTINUE') });
    assert.deepEqual([await countInstances(cfn), isAssumed()], [1, false]);
    await update(cfn, build('2'));
    assert.deepEqual([await countInstances(cfn), isAssumed()], [2, true]);
  },
);

for (const [title, sources, steps] of SIZES) {
  verify(title, `autoscaling/${sources}`, async (cfn) => {
    for (const [index, [properties, count, error]] of steps.entries()) {
      await (index === 0 ? cfn.create : cfn.update)({ Resources: withHosts(properties) });
      const last = (await listFailures(cfn)).at(-1);
      assert.ok(error === undefined ? last === undefined : last?.includes(error), last);
      assert.equal(await countInstances(cfn), count);
    }
  });
}

verify(
  'deletion protection keeps the instances of a group',
  'autoscaling/deep_autoscaling_2_asg_enforce_prevent_all_deletion_rejects_plain_and_force_delete',
  async (cfn) => {
    const Resources = withHosts({ MinSize: '2', DeletionProtection: 'prevent-all-deletion' });
    await cfn.create({ Resources });
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
    assert.match((await listFailures(cfn)).join(), /protection is set to prevent-all-deletion/);
    assert.equal(await countInstances(cfn), 2);
  },
);

/** Application Auto Scaling and EC2 Auto Scaling. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import {
  listFailures,
  toHandlerReason,
  toResource,
  verifyRejection,
} from '../../support/resource-rejections.ts';
import {
  AFTER_SERVICE,
  SCALED,
  SERVICE,
  toTarget,
  toTracking,
  withAction,
  withGroup,
  withPolicy,
  withTarget,
} from '../../support/scaling-templates.ts';
import { verify } from '../../support/stepped-stacks.ts';

const toSteps = (...bounds: (number | undefined)[][]) => ({
  PolicyType: 'StepScaling',
  StepScalingPolicyConfiguration: {
    AdjustmentType: 'ChangeInCapacity',
    ...(bounds.length > 0 && {
      StepAdjustments: bounds.map(([MetricIntervalLowerBound, MetricIntervalUpperBound]) => ({
        MetricIntervalLowerBound,
        MetricIntervalUpperBound,
        ScalingAdjustment: 1,
      })),
    }),
  },
});
const API = 'application-autoscaling';
const INVERTED = 'Maximum capacity cannot be less than minimum capacity';
const [JUNE, JULY] = ['2040-06-01T00:00:00Z', '2040-07-01T00:00:00Z'];

for (const [source, reason, bad, good] of [
  [
    `${API}/deploy_cloudformation_scalable_target_min_above_max_rejected, ${API}/register_scalable_target_min_greater_than_max_rejected`,
    toHandlerReason(INVERTED, 'ApplicationAutoScaling'),
    withTarget({ MinCapacity: 7 }),
    withTarget(),
  ],
  [
    `${API}/ecs_register_missing_service_rejected`,
    "ECS service doesn't exist: service/shop/api",
    withTarget({ ResourceId: 'service/shop/api' }),
    withTarget(),
  ],
  [
    `${API}/register_scalable_target_invalid_dimension_rejected`,
    "1 validation error detected: Value 'ecs:service:Count' at 'scalableDimension' failed to satisfy constraint: Member must satisfy enum value set: [",
    withTarget({ ScalableDimension: 'ecs:service:Count' }),
    withTarget(),
  ],
  [
    `${API}/put_scheduled_action_inverted_bounds_rejected`,
    INVERTED,
    withAction({ ScalableTargetAction: { MinCapacity: 2, MaxCapacity: 1 } }),
    withAction({ ScalableTargetAction: { MinCapacity: 1, MaxCapacity: 1 } }),
  ],
  [
    `${API}/put_scheduled_action_non_canonical_timezone_rejected`,
    'Invalid schedule timezone: asia/tokyo',
    withAction({ Timezone: 'asia/tokyo' }),
    withAction({ Timezone: 'Asia/Tokyo' }),
  ],
  [
    `${API}/put_scheduled_action_rejects_invalid_cron_expression`,
    "Invalid schedule expression. Details: Invalid CRON expression: error at position 0, details: Illegal characters for this position: 'DAI'",
    withAction({ Schedule: 'cron(daily at ten)' }),
    withAction(),
  ],
  [
    `${API}/put_scheduled_action_start_after_end_rejected`,
    'StartTime must be before EndTime',
    withAction({ StartTime: JULY, EndTime: JUNE }),
    withAction({ StartTime: JUNE, EndTime: JULY }),
  ],
  [
    `${API}/put_scheduled_action_unknown_rate_unit_rejected`,
    "Invalid schedule expression. Details: Schedule expressions must have the following syntax: rate(<number>\\s?(minutes?|hours?|days?)), cron(<cron_expression>) or at(yyyy-MM-dd'T'HH:mm:ss).",
    withAction({ Schedule: 'rate(2 weeks)' }),
    withAction({ Schedule: 'rate(14days)' }),
  ],
  [
    `${API}/put_scaling_policy_missing_configuration_rejected`,
    'TargetTrackingScaling policy configuration must be specified',
    withPolicy({ PolicyType: 'TargetTrackingScaling' }),
    withPolicy(toTracking()),
  ],
  [
    `${API}/put_scaling_policy_without_target_rejected, ${API}/put_scaling_policy_rejects_unregistered_target`,
    'No scalable target registered for service namespace: ecs, resource ID: service/shop/web, scalable dimension: ecs:service:DesiredCount',
    {
      ...SERVICE,
      Item: toResource(
        'ApplicationAutoScaling::ScalingPolicy',
        { PolicyName: 'load', ...SCALED, ...toTracking() },
        AFTER_SERVICE,
      ),
    },
    withPolicy(toTracking()),
  ],
  [
    `${API}/ecs_alb_request_count_policy_without_resource_label_rejected`,
    'Resource label should be specified for predefined metric type ALBRequestCountPerTarget',
    withPolicy(toTracking('ALBRequestCountPerTarget')),
    withPolicy(toTracking()),
  ],
  [
    `${API}/predefined_metric_of_the_other_dimension_rejected`,
    'Scalable dimension ecs:service:DesiredCount only supports the following predefined metric types: ',
    withPolicy(toTracking('RDSReaderAverageCPUUtilization')),
    withPolicy(toTracking('ECSServiceAverageMemoryUtilization')),
  ],
  [
    `${API}/ecs_step_scaling_policy_without_step_adjustments_rejected`,
    'There must be at least one step adjustment',
    withPolicy(toSteps()),
    withPolicy(toSteps([0])),
  ],
  [
    `${API}/ecs_step_adjustment_without_any_bound_rejected`,
    'Both lower and upper bounds of a step adjustment cannot be left unspecified',
    withPolicy(toSteps([])),
    withPolicy(toSteps([undefined, 0])),
  ],
  [
    `${API}__ecs/overlapping_step_adjustment_intervals_rejected`,
    'Step adjustment intervals cannot overlap',
    withPolicy(toSteps([15], [0, 20])),
    withPolicy(toSteps([20], [0, 20])),
  ],
] as const) {
  verifyRejection(source, reason, bad, good);
}

verify(
  'a step scaling policy cannot change its type',
  `${API}__ecs/changing_a_policy_type_under_the_same_name_rejected`,
  async (cfn) => {
    const update = async (policy: object) =>
      (await cfn.update({ Resources: withPolicy(policy) })).StackStatus;
    await cfn.create({ Resources: withPolicy(toSteps([0])) });
    const ids = await cfn.listIds();
    assert.equal(await update(toTracking()), 'UPDATE_ROLLBACK_COMPLETE');
    assert.match(
      (await listFailures(cfn)).join(),
      /You cannot change a StepScaling policy to a non StepScaling policy, or vice versa\./,
    );
    assert.equal(await update(toSteps([5])), 'UPDATE_COMPLETE');
    assert.deepEqual(await cfn.listIds(), ids);
  },
);

verify(
  'MinCapacity raises the desired count of a service that has no instances',
  `${API}/ecs_registration_floor_sets_the_desired_count_with_no_capacity_to_run_it`,
  async (cfn) => {
    await cfn.account.call('ecs', 'CreateCluster', { clusterName: 'shop' });
    const { Definition, Service } = SERVICE;
    const onEc2 = toResource('ECS::Service', { ...Service.Properties, Cluster: 'shop' });
    const Item = toTarget({ MinCapacity: 3 });
    const stack = await cfn.create({ Resources: { Definition, Service: onEc2, Item } });
    const input = { cluster: 'shop', services: ['web'] };
    const [service] = (await cfn.account.call('ecs', 'DescribeServices', input)).services;
    assert.deepEqual(
      [stack.StackStatus, service.desiredCount, service.runningCount, service.pendingCount],
      ['CREATE_COMPLETE', 3, 0, 0],
    );
  },
);

const withPool = (PoolState: string) => ({
  ...withGroup({}, 'Group'),
  Item: toResource('AutoScaling::WarmPool', { AutoScalingGroupName: { Ref: 'Group' }, PoolState }),
});
const toEnumError = (value: string, member: string, values: string) =>
  `1 validation error detected: Value '${value}' at '${member}' failed to satisfy constraint: Member must satisfy enum value set: [${values}]`;
const ONE_SOURCE =
  'Valid requests must contain either LaunchTemplate, LaunchConfigurationName, InstanceId or MixedInstancesPolicy parameter.';

for (const [source, reason, bad, good = withGroup()] of [
  [
    'autoscaling/asg_min_size_exceeds_max_size_rejected, autoscaling/asg_minsize_greater_than_maxsize_rejected, autoscaling/capacity_min_exceeds_max_rejected, autoscaling/create_auto_scaling_group_min_exceeds_max_rejected',
    'Max bound, 1, must be greater than or equal to min bound, 4',
    withGroup({ MinSize: '4' }),
  ],
  [
    'autoscaling/create_asg_missing_launch_config_rejected',
    ONE_SOURCE,
    withGroup({ LaunchTemplate: undefined }),
  ],
  [
    'autoscaling/create_asg_both_launch_template_and_config_rejected',
    ONE_SOURCE,
    withGroup({ LaunchConfigurationName: 'hosts' }),
  ],
  [
    'autoscaling__cloudformation/deploy_cfn_asg_invalid_deletion_protection_value_rejected',
    toHandlerReason(
      toEnumError('on', 'deletionProtection', 'prevent-force-deletion, prevent-all-deletion, none'),
      'AutoScaling',
    ),
    withGroup({ DeletionProtection: 'on' }),
    withGroup({ DeletionProtection: 'none' }),
  ],
  [
    'autoscaling__cloudformation/deploy_asg_warmpool_poolstate_invalid_enum_rejected',
    toHandlerReason(
      `Invalid request provided: ${toEnumError('Warm', 'poolState', 'Stopped, Hibernated, Running')}`,
      'AutoScaling',
    ),
    withPool('Warm'),
    withPool('Stopped'),
  ],
] as const) {
  verifyRejection(source, reason, bad, good);
}

verify(
  'deletion protection keeps an Auto Scaling group',
  'autoscaling__cloudformation/deploy_cfn_asg_deletion_protection_blocks_delete_until_cleared',
  async (cfn) => {
    await cfn.create({ Resources: withGroup({ DeletionProtection: 'none' }) });
    const ids = await cfn.listIds();
    await cfn.update({ Resources: withGroup({ DeletionProtection: 'prevent-all-deletion' }) });
    assert.deepEqual(await cfn.listIds(), ids);
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
    assert.deepEqual(await listFailures(cfn), [
      toHandlerReason(
        'You cannot delete this group because its deletion protection is set to prevent-all-deletion. If you are sure that you want to delete this group, remove deletion protection for the group and try again.',
        'AutoScaling',
      ),
    ]);
  },
);

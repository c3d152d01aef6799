/** Application Auto Scaling for ECS services. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { listFailures, toResource, verifyRejection } from '../../support/resource-rejections.ts';
import {
  SCALED,
  SERVICE,
  toTracking,
  withAction,
  withPolicy,
  withTarget,
} from '../../support/scaling-templates.ts';
import { type SteppedStacks, verify } from '../../support/stepped-stacks.ts';

const API = 'application-autoscaling';
const MEMORY = 'ECSServiceAverageMemoryUtilization';
const SAME_METRIC =
  'Only one TargetTrackingScaling policy for a given metric specification is allowed.';

const track = (more: object) => {
  const { PolicyType, TargetTrackingScalingPolicyConfiguration: base } = toTracking();
  return { PolicyType, TargetTrackingScalingPolicyConfiguration: { ...base, ...more } };
};
const withSecondPolicy = (metric?: string) => {
  const { Item: First, ...others } = withPolicy(toTracking());
  const properties = { PolicyName: 'second', ...SCALED, ...toTracking(metric) };
  const Item = toResource('ApplicationAutoScaling::ScalingPolicy', properties, {
    DependsOn: 'First',
  });
  return { ...others, First, Item };
};
const update = async (cfn: SteppedStacks, Resources: object) =>
  (await cfn.update({ Resources })).StackStatus;
async function getDesiredCount({ account }: SteppedStacks) {
  const input = { cluster: 'shop', services: ['web'] };
  return (await account.call('ecs', 'DescribeServices', input)).services[0].desiredCount;
}

for (const [source, reason, bad, good] of [
  [
    'second_target_tracking_policy_on_the_same_metric_rejected, application-autoscaling/ecs_cpu_and_memory_policies_coexist_and_deleting_one_keeps_the_other',
    SAME_METRIC,
    withSecondPolicy(),
    withSecondPolicy(MEMORY),
  ],
  [
    'target_tracking_with_both_metric_specifications_rejected',
    'Only one of PredefinedMetricSpecification or CustomizedMetricSpecification can be set for target tracking scaling.',
    withPolicy(
      track({
        CustomizedMetricSpecification: { MetricName: 'Jobs', Namespace: 'shop', Statistic: 'Sum' },
      }),
    ),
    withPolicy(toTracking()),
  ],
  [
    'scheduled_action_name_with_a_slash_rejected',
    "1 validation error detected: Value 'web/night' at 'scheduledActionName' failed to satisfy constraint: Member must satisfy regular expression pattern: (?!((^[ ]+.*)|(.*([\\u0000-\\u001f]|[\\u007f-\\u009f]|[:/|])+.*)|(.*[ ]+$))).+",
    withAction({ ScheduledActionName: 'web/night' }),
    withAction({ ScheduledActionName: 'web at night' }),
  ],
] as const) {
  verifyRejection(`${API}/${source}`, reason, bad, good);
}

verify(
  'a target tracking policy changes in place, but cannot be renamed',
  `${API}/put_scaling_policy_again_updates_in_place_keeping_the_policy_arn`,
  async (cfn) => {
    await cfn.create({ Resources: withPolicy(toTracking()) });
    const ids = await cfn.listIds();
    assert.equal(await update(cfn, withPolicy(track({ TargetValue: 65 }))), 'UPDATE_COMPLETE');
    assert.deepEqual(await cfn.listIds(), ids);
    const renamed = withPolicy({ ...toTracking(), PolicyName: 'cpu' });
    assert.equal(await update(cfn, renamed), 'UPDATE_ROLLBACK_COMPLETE');
    assert.ok((await listFailures(cfn)).join().includes(SAME_METRIC));
    assert.equal(
      await update(cfn, withPolicy({ ...toTracking(MEMORY), PolicyName: 'memory' })),
      'UPDATE_COMPLETE',
    );
  },
);

verify(
  'new limits move the desired count only if it is outside them, and deregistration keeps it',
  `${API}/ecs_service_target_lifecycle_leaves_the_desired_count_after_deregister, ${API}/register_scalable_target_clamps_capacity_into_bounds, ${API}/register_scalable_target_capacity_clamped_on_max_decrease, ${API}/lowering_the_minimum_does_not_scale_capacity_in, ${API}/register_scalable_target_rejects_min_above_max`,
  async (cfn) => {
    await cfn.create({ Resources: withTarget() });
    assert.equal(await getDesiredCount(cfn), 0);
    for (const [resources, status, count] of [
      [withTarget({ MinCapacity: 4 }), 'UPDATE_COMPLETE', 4],
      [withTarget({ MinCapacity: 1 }), 'UPDATE_COMPLETE', 4],
      [withTarget({ MinCapacity: 5, MaxCapacity: 3 }), 'UPDATE_ROLLBACK_COMPLETE', 4],
      [withTarget({ MaxCapacity: 3 }), 'UPDATE_COMPLETE', 3],
      [SERVICE, 'UPDATE_COMPLETE', 3],
    ] as const) {
      assert.deepEqual([await update(cfn, resources), await getDesiredCount(cfn)], [status, count]);
    }
  },
);

verify(
  'a desired count that is set below the minimum stays there until the limits change',
  `${API}/external_capacity_change_below_floor_not_reverted`,
  async (cfn) => {
    await cfn.create({ Resources: withTarget({ MinCapacity: 3 }) });
    await cfn.account.call('ecs', 'UpdateService', {
      cluster: 'shop',
      service: 'web',
      desiredCount: 1,
    });
    await cfn.account.advance(600_000);
    assert.equal(await getDesiredCount(cfn), 1);
    await update(cfn, withTarget({ MinCapacity: 4 }));
    assert.equal(await getDesiredCount(cfn), 4);
  },
);

verify(
  'a target with a missing role and a scheduled minimum above its maximum is created, updated in place and deleted',
  `${API}/role_arn_is_ignored_for_a_service_linked_namespace, ${API}/scheduled_action_above_registered_maximum_rejected_at_dispatch, ${API}/deploy_cloudformation_scalable_target_and_policy_scale_the_table`,
  async (cfn) => {
    const build = (MinCapacity: number) => {
      const { Item } = withAction({ ScalableTargetAction: { MinCapacity: 9 } });
      const RoleARN = 'arn:aws:iam::123456789012:role/gone';
      const Target = { ...Item, Properties: { ...Item.Properties, MinCapacity, RoleARN } };
      return { ...withPolicy(toTracking()), Target };
    };
    assert.equal((await cfn.create({ Resources: build(1) })).StackStatus, 'CREATE_COMPLETE');
    assert.equal(await getDesiredCount(cfn), 1);
    const ids = await cfn.listIds();
    assert.equal(await update(cfn, build(2)), 'UPDATE_COMPLETE');
    assert.deepEqual([await cfn.listIds(), await getDesiredCount(cfn)], [ids, 2]);
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
  },
);

/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { openBalancerAccount } from '../../support/balancer-account.ts';
import {
  forward,
  listener,
  listenerRule,
  loadBalancer,
  targetGroup,
  toAttributes,
} from '../../support/elbv2-resources.ts';
import { ref } from '../../support/network-rows.ts';
import { assertMembers } from '../../support/service-account.ts';

const LoadBalancer = loadBalancer();
const Listener = listener();
const NO_GROUP = { message: 'One or more target groups not found' };

for (const [source, properties, reason] of [
  [
    'elbv2/set_subnets_single_az_rejected',
    { Subnets: [ref('A')] },
    'At least two subnets in two different Availability Zones must be specified',
  ],
  [
    'elbv2/set_ip_address_type_dualstack_without_ipv6_rejected',
    { IpAddressType: 'dualstack' },
    'You must specify subnets with an associated IPv6 CIDR block.',
  ],
] as [string, JsonObject, string][]) {
  test(`${source}: the update fails and leaves the load balancer unchanged`, async () => {
    const { ids, change, describeBalancer } = await openBalancerAccount({ LoadBalancer });
    const before = await describeBalancer(ids.LoadBalancer);
    assert.deepEqual([before.IpAddressType, before.AvailabilityZones.length], ['ipv4', 2]);
    const failed = await change({ LoadBalancer: loadBalancer(properties) });
    assert(failed.reason.includes(reason), failed.reason);
    assert.deepEqual(await describeBalancer(ids.LoadBalancer), before);
  });
}

test('elbv2/modify_target_group_health_check_settings, elbv2/modify_target_group_health_check_settings_reflected, elbv2/op_contract_create_target_group: a health check has defaults and changes in place', async () => {
  const { ids, change, describeGroup } = await openBalancerAccount({
    Group: targetGroup({ Name: 'web' }),
  });
  assertMembers(await describeGroup(ids.Group), {
    TargetGroupName: 'web',
    Port: 80,
    HealthCheckIntervalSeconds: 30,
    HealthyThresholdCount: 5,
  });
  const check = {
    HealthCheckPath: '/ready',
    HealthCheckIntervalSeconds: 20,
    HealthCheckTimeoutSeconds: 8,
    HealthyThresholdCount: 4,
    UnhealthyThresholdCount: 9,
    Matcher: { HttpCode: '200-204' },
  };
  await change({ Group: targetGroup({ Name: 'web', ...check }) });
  const { reason } = await change({
    Group: targetGroup({ Name: 'web', HealthCheckProtocol: 'TCP' }),
  });
  assert.match(reason, /Health check protocol 'TCP' must be one of 'HTTP, HTTPS'/);
  assertMembers(await describeGroup(ids.Group), { ...check, HealthCheckProtocol: 'HTTP' });
});

const protect = (isEnabled: boolean) => ({
  LoadBalancer: loadBalancer({
    LoadBalancerAttributes: toAttributes({ 'deletion_protection.enabled': String(isEnabled) }),
  }),
});

test('elbv2/deletion_protection_blocks_delete, elbv2/delete_load_balancer_with_deletion_protection_rejected, elbv2/op_contract_delete_load_balancer: a load balancer is deleted once its protection is off', async () => {
  const { ids, change, deleteStack, describeBalancer } = await openBalancerAccount(protect(true));
  await change(protect(false));
  await deleteStack();
  await assert.rejects(describeBalancer(ids.LoadBalancer), {
    message: 'One or more load balancers not found',
  });
});

test('elbv2/deletion_protection_blocks_delete, elbv2/deploy_elbv2_1_rule_update_tg_replace_deletion_protection, elbv2/op_contract_delete_load_balancer: a protected load balancer fails the deletion of its stack', async () => {
  const { ids, change, cfn, wait, describeBalancer } = await openBalancerAccount(protect(false));
  assert.deepEqual((await change(protect(true))).outputs, ids);
  await cfn('DeleteStack');
  await wait(60);
  const reason = `Load balancer '${ids.LoadBalancer}' cannot be deleted because deletion protection is enabled`;
  assert(JSON.stringify(await cfn('DescribeStackEvents')).includes(reason));
  assert.equal((await describeBalancer(ids.LoadBalancer)).State.Code, 'active');
  await assert.rejects(
    change(protect(false)),
    /is in DELETE_FAILED state and can not be updated\./,
  );
});

const GROUPS = { LoadBalancer, Blue: targetGroup(), Green: targetGroup() };
const weighted = (toArn: (name: string) => JsonObject | string) => ({
  Type: 'forward',
  ForwardConfig: {
    TargetGroups: ['Blue', 'Green'].map((name) => ({ TargetGroupArn: toArn(name), Weight: 2 })),
  },
});

for (const [source, held, create] of [
  [
    'elbv2/delete_target_group_in_use_fails, elbv2/op_contract_delete_target_group',
    ['Blue'],
    (ids) => ({
      Listener: listener({ DefaultActions: [{ Type: 'forward', TargetGroupArn: ids('Blue') }] }),
    }),
  ],
  [
    'elbv2/weighted_forward_rule_holds_both_target_groups_in_use_until_it_is_deleted',
    ['Blue', 'Green'],
    (ids) => ({ Listener, Rule: listenerRule({ Actions: [weighted(ids)] }) }),
  ],
] as [string, string[], (ids: (name: string) => string) => JsonObject][]) {
  test(`${source}: a target group that an action forwards to is not deleted`, async () => {
    const { ids, change, describeGroup } = await openBalancerAccount(GROUPS);
    assert.deepEqual((await describeGroup(ids.Blue)).LoadBalancerArns, []);
    // Literal ARNs keep the action valid when the target groups leave the template.
    const routing = create((name) => ids[name]);
    await change({ ...GROUPS, ...routing });
    const events = JSON.stringify((await change({ LoadBalancer, ...routing })).events);
    for (const name of held) {
      const reason = `Target group '${ids[name]}' is currently in use by a listener or a rule`;
      assert(events.includes(reason), name);
      assert.deepEqual((await describeGroup(ids[name])).LoadBalancerArns, [ids.LoadBalancer]);
    }
  });
}

test('elbv2/modify_rule_moves_the_in_use_hold_from_one_target_group_to_another: a target group is deleted once no rule forwards to it', async () => {
  const routeTo = (name: string) => ({
    LoadBalancer,
    Listener,
    [name]: targetGroup(),
    Rule: listenerRule({ Actions: [forward(name)] }),
  });
  const { ids, change, describeGroup } = await openBalancerAccount(routeTo('Blue'));
  const { outputs } = await change(routeTo('Green'));
  assert.equal(outputs.Rule, ids.Rule);
  await assert.rejects(describeGroup(ids.Blue), NO_GROUP);
  assert.deepEqual((await describeGroup(outputs.Green)).LoadBalancerArns, [ids.LoadBalancer]);
  await change({ LoadBalancer, Listener });
  await assert.rejects(describeGroup(outputs.Green), NO_GROUP);
});

test('elbv2/create_rule_duplicate_priority_fails, elbv2/create_rule_priority_conflict_rejected, elbv2/create_duplicate_listener_rejected: deletion frees a priority and a port', async () => {
  const kept = { LoadBalancer, Listener };
  const { change } = await openBalancerAccount({
    ...kept,
    OldRule: listenerRule(),
    OldPort: listener({ Port: 81 }),
  });
  await change(kept);
  const { status } = await change({ ...kept, Rule: listenerRule(), Port: listener({ Port: 81 }) });
  assert.equal(status, 'UPDATE_COMPLETE');
});

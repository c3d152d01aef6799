/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../src/base/common/index.ts';
import { openBalancerAccount } from '../../support/balancer-account.ts';
import {
  forward,
  listener,
  listenerRule,
  loadBalancer,
  RESPOND,
  targetGroup,
  toAttributes,
} from '../../support/elbv2-resources.ts';
import { ec2, ref, subnet, testNetworkRows } from '../../support/network-rows.ts';
import { assertApiError, assertMembers, pluck } from '../../support/service-account.ts';

const LoadBalancer = loadBalancer();
const NO_GROUP = ['TargetGroupNotFoundException', 'One or more target groups not found'];
const NO_LISTENER = ['ListenerNotFoundException', 'One or more listeners not found'];

const idleFor = (value: string) => ({
  Subject: loadBalancer({
    LoadBalancerAttributes: toAttributes({ 'idle_timeout.timeout_seconds': value }),
  }),
});
const startSlowly = (seconds: string, algorithm: string) => ({
  Subject: targetGroup({
    TargetGroupAttributes: toAttributes({
      'slow_start.duration_seconds': seconds,
      'load_balancing.algorithm.type': algorithm,
    }),
  }),
});
const forwardTo = (Protocol: string) => ({
  LoadBalancer,
  Group: targetGroup({ Protocol }),
  Subject: listener({ DefaultActions: [forward('Group')] }),
});
const weigh = (weights: { [name: string]: number }, toArn: (name: string) => JsonValue = ref) =>
  listenerRule({
    Actions: [
      {
        Type: 'forward',
        ForwardConfig: {
          TargetGroups: Object.entries(weights).map(([name, Weight]) => ({
            TargetGroupArn: toArn(name),
            Weight,
          })),
        },
      },
    ],
  });

testNetworkRows({
  'elbv2/modify_load_balancer_attributes_idle_timeout_enforced': [
    [
      'an idle timeout with a unit',
      idleFor('120s'),
      "The value of 'idle_timeout.timeout_seconds' must be a valid integer",
    ],
    ['an idle timeout in seconds', idleFor('120')],
  ],
  'elbv2/elbv2shape_deep_elbv2_3_slow_start_with_least_outstanding_requests_rejected': [
    [
      'slow start with least outstanding requests',
      startSlowly('45', 'least_outstanding_requests'),
      'slow start and least outstanding requests algorithm on a target group',
    ],
    ['slow start with round robin', startSlowly('45', 'round_robin')],
    ['least outstanding requests alone', startSlowly('0', 'least_outstanding_requests')],
  ],
  'elbv2/forward_to_incompatible_target_group_protocol_rejected': [
    [
      'an HTTP listener for a TCP group',
      forwardTo('TCP'),
      /The listener and the following target groups have incompatible protocols: arn:\S+:targetgroup/,
    ],
    ['an HTTP listener for an HTTP group', forwardTo('HTTP')],
  ],
  'elbv2/duplicate_listener_port_rejected': [
    [
      'a second listener on a port',
      {
        ...forwardTo('HTTP'),
        First: listener({ DefaultActions: [forward('Group')] }),
        Subject: { ...listener(), DependsOn: 'First' },
      },
      /A listener already exists on this port for this load balancer 'arn:\S+'/,
    ],
  ],
  'elbv2/modify_target_group_attributes_out_of_range_threshold_rejected': [
    [
      'a threshold of 12',
      { Subject: targetGroup({ HealthyThresholdCount: 12 }) },
      "1 validation error detected: Value '12' at 'healthyThresholdCount' failed to satisfy constraint: Member must have value less than or equal to 10",
    ],
  ],
  'elbv2/register_targets_port_out_of_range_rejected': [
    [
      'a target on port 66000',
      { Subject: targetGroup({ Targets: [{ Id: '10.8.0.20', Port: 66_000 }] }) },
      "1 validation error detected: Value '66000' at 'targets.1.member.port' failed to satisfy constraint: Member must have value less than or equal to 65535",
    ],
  ],
  'elbv2/weighted_forward_action_multiple_target_groups': [
    [
      'a rule that shares a group with the default action',
      {
        ...forwardTo('HTTP'),
        Subject: weigh({ Group: 3, Canary: 1 }),
        Listener: listener({ DefaultActions: [forward('Group')] }),
        Canary: targetGroup(),
      },
    ],
  ],
});

const WEB = {
  LoadBalancer: loadBalancer({ Name: 'web' }),
  Group: targetGroup({ Name: 'web', Port: 3000 }),
  Idle: targetGroup({ Name: 'idle' }),
  Listener: listener({ Port: 81, DefaultActions: [forward('Group')] }),
};

test('elbv2/op_contract_describe_load_balancers, elbv2/create_load_balancer_reaches_active_state, elbv2/load_balancer_active_state_transition, elbv2/deploy_cfn_alb_two_az_subnets_match_ec2_interface_placement: a load balancer is active in its subnets', async () => {
  const Targets = [{ Id: '10.8.0.20' }, { Id: '10.8.1.20' }];
  const { ids, elbv2, describeBalancer } = await openBalancerAccount({
    ...WEB,
    Group: targetGroup({ Targets }),
    A: subnet(0),
    B: subnet(1),
  });
  const found = await describeBalancer(ids.LoadBalancer);
  assertMembers(found, { LoadBalancerName: 'web', Type: 'application', State: { Code: 'active' } });
  assert.match(found.DNSName, /^internal-web-/);
  assert.deepEqual(pluck(found.AvailabilityZones, 'SubnetId'), [ids.A, ids.B]);
  const { LoadBalancers } = await elbv2('DescribeLoadBalancers', { Names: ['web'] });
  assert.deepEqual(LoadBalancers, [found]);
});

test('elbv2/op_contract_describe_target_groups, elbv2/create_target_group_basic, elbv2/target_group_load_balancer_arns_reflect_association: target groups are found by name, ARN and load balancer', async () => {
  const { ids, elbv2, describeGroup } = await openBalancerAccount(WEB);
  const list = async (input: JsonObject) =>
    pluck((await elbv2('DescribeTargetGroups', input)).TargetGroups, 'TargetGroupArn');
  assertMembers(await describeGroup(ids.Group), {
    TargetGroupName: 'web',
    Protocol: 'HTTP',
    Port: 3000,
    TargetType: 'ip',
    LoadBalancerArns: [ids.LoadBalancer],
  });
  assert.deepEqual((await describeGroup(ids.Idle)).LoadBalancerArns, []);
  assert.deepEqual(await list({ Names: ['idle'] }), [ids.Idle]);
  assert.deepEqual(await list({ TargetGroupArns: [ids.Idle, ids.Group] }), [ids.Idle, ids.Group]);
  assert.deepEqual(await list({ LoadBalancerArn: ids.LoadBalancer }), [ids.Group]);
  await assertApiError(list({ Names: ['other'] }), NO_GROUP);
});

test('elbv2/describe_target_health_unknown_group_fails: the error names the target group', async () => {
  const { ids, elbv2 } = await openBalancerAccount({ Idle: WEB.Idle });
  const describe = (TargetGroupArn: string) => elbv2('DescribeTargetHealth', { TargetGroupArn });
  assert.deepEqual((await describe(ids.Idle)).TargetHealthDescriptions, []);
  const arn = ids.Idle.replace('/idle/', '/other/');
  await assertApiError(describe(arn), [
    'TargetGroupNotFoundException',
    `Target groups '${arn}' not found`,
  ]);
});

test('elbv2/op_contract_describe_listeners, elbv2/create_listener_basic, elbv2/op_contract_modify_listener, elbv2/modify_listener_port_updates, elbv2/elbv2_https_listener_with_cert: a listener changes in place', async () => {
  const { ids, elbv2, change } = await openBalancerAccount(WEB);
  const assertListener = async (expected: JsonObject) => {
    for (const input of [{ LoadBalancerArn: ids.LoadBalancer }, { ListenerArns: [ids.Listener] }]) {
      const { Listeners } = await elbv2('DescribeListeners', input);
      assert.deepEqual(pluck(Listeners, 'ListenerArn'), [ids.Listener]);
      assertMembers(Listeners[0], { ...expected, LoadBalancerArn: ids.LoadBalancer });
    }
  };
  const actions = (TargetGroupArn: string) => [{ Type: 'forward', TargetGroupArn }];
  await assertListener({ Port: 81, Protocol: 'HTTP', DefaultActions: actions(ids.Group) });
  const secure = {
    Port: 443,
    Protocol: 'HTTPS',
    SslPolicy: 'ELBSecurityPolicy-TLS13-1-2-2021-06',
    Certificates: [{ CertificateArn: 'arn:aws:acm:us-east-1:123456789012:certificate/web' }],
    DefaultActions: actions(ids.Idle),
  };
  await change({ ...WEB, Listener: listener(secure) });
  await assertListener(secure);
});

test('elbv2/alb_listener_target_group_lifecycle, elbv2/delete_listener_then_not_found, elbv2/op_contract_delete_listener, elbv2/delete_target_group_then_not_found, elbv2/delete_load_balancer_then_not_found, elbv2/delete_load_balancer_name_and_arn_lookups_refused_then_reused, elbv2/describe_load_balancer_nonexistent_arn_rejected, elbv2/describe_load_balancers_unknown_arn_fails: deleted resources are not found, and their names get new ARNs', async () => {
  const resources = { ...WEB, Rule: listenerRule({ Actions: [forward('Idle')] }) };
  const { ids, elbv2, change, describeGroup, describeBalancer } =
    await openBalancerAccount(resources);
  assert.match(ids.LoadBalancer, /:loadbalancer\/app\/web\/\w+$/);
  assert.match(ids.Group, /:targetgroup\/web\/\w+$/);
  assert(ids.Listener.startsWith(`${ids.LoadBalancer.replace(':loadbalancer/', ':listener/')}/`));
  await change({ A: subnet(0) });
  const code = 'LoadBalancerNotFoundException';
  await assertApiError(describeBalancer(ids.LoadBalancer), [
    code,
    'One or more load balancers not found',
  ]);
  await assertApiError(elbv2('DescribeLoadBalancers', { Names: ['web'] }), [
    code,
    "Load balancers '[web]' not found",
  ]);
  await assertApiError(describeGroup(ids.Group), NO_GROUP);
  await assertApiError(elbv2('DescribeListeners', { ListenerArns: [ids.Listener] }), NO_LISTENER);
  const { status, outputs } = await change(resources);
  assert.equal(status, 'UPDATE_COMPLETE');
  for (const name of Object.keys(resources)) assert.notEqual(outputs[name], ids[name], name);
});

for (const [source, route, release] of [
  [
    'elbv2/e2e_target_group_deletion_while_referenced_rejected',
    (ids) => ({
      Listener: listener({
        DefaultActions: [{ Type: 'forward', TargetGroupArn: ids['Blue'] ?? '' }],
      }),
    }),
    { Listener: listener({ DefaultActions: [RESPOND] }) },
  ],
  [
    'elbv2/e2e_blue_green_weighted_cutover_flow',
    (ids) => ({ Rule: weigh({ Blue: 0, Green: 9 }, (name) => ids[name] ?? '') }),
    { Rule: weigh({ Green: 9 }) },
  ],
] as [string, (ids: { [name: string]: string }) => JsonObject, JsonObject][]) {
  test(`${source}: a target group is in use until no action names it`, async () => {
    const kept = { LoadBalancer, Listener: listener(), Green: targetGroup() };
    for (const isReleased of [false, true]) {
      const { ids, change, describeGroup } = await openBalancerAccount({
        ...kept,
        Blue: targetGroup(),
      });
      await change({ ...kept, Blue: targetGroup(), ...route(ids) });
      const { events } = await change({ ...kept, ...(isReleased ? release : route(ids)) });
      const reason = `Target group '${ids.Blue}' is currently in use by a listener or a rule`;
      assert.equal(JSON.stringify(events).includes(reason), !isReleased);
      if (isReleased) await assertApiError(describeGroup(ids.Blue), NO_GROUP);
    }
  });
}

test('elbv2/set_security_groups_replaces, elbv2/set_security_groups_updates_lb, elbv2/set_subnets_expands_availability_zones, elbv2/set_subnets_updates_lb_availability_zones, elbv2/set_ip_address_type_updates_lb: the network of a load balancer changes in place', async () => {
  const group = ec2('SecurityGroup', { VpcId: ref('Vpc'), GroupDescription: 'Web' });
  const dualStack = (index: number) => ({
    ...subnet(index, { Ipv6CidrBlock: `2001:db8:1234:1a0${index}::/64` }),
    DependsOn: 'Block',
  });
  const network = {
    Block: ec2('VPCCidrBlock', { VpcId: ref('Vpc'), AmazonProvidedIpv6CidrBlock: true }),
    A: dualStack(0),
    B: dualStack(1),
    C: dualStack(2),
    Old: group,
    New: group,
  };
  const { ids, change, describeBalancer } = await openBalancerAccount({
    ...network,
    LoadBalancer: loadBalancer({ SecurityGroups: [ref('Old')] }),
  });
  for (const [subnets, groups, IpAddressType] of [
    [['A', 'B', 'C'], ['New'], 'dualstack'],
    [['B', 'C'], ['Old', 'New'], 'ipv4'],
  ] as const) {
    const properties = {
      Subnets: subnets.map(ref),
      SecurityGroups: groups.map(ref),
      IpAddressType,
    };
    await change({ ...network, LoadBalancer: loadBalancer(properties) });
    const found = await describeBalancer(ids.LoadBalancer);
    assertMembers(found, { IpAddressType, SecurityGroups: groups.map((name) => ids[name]) });
    assert.deepEqual(
      found.AvailabilityZones,
      subnets.map((name) => ({ SubnetId: ids[name], ZoneName: `us-east-1${name.toLowerCase()}` })),
    );
  }
});

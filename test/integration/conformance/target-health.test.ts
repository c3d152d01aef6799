/** The suite registers its targets directly. Here, a service registers its task. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type JsonObject, SECOND_MS } from '../../../src/base/common/index.ts';
import { openBalancerAccount } from '../../support/balancer-account.ts';
import {
  forward,
  listener,
  loadBalancer,
  targetGroup,
  toAttributes,
} from '../../support/elbv2-resources.ts';
import { ec2, ref } from '../../support/network-rows.ts';

const DELAY_SECONDS = 45;
const securityGroup = () => ec2('SecurityGroup', { VpcId: ref('Vpc'), GroupDescription: 'Web' });
const CLOSED = {
  Gateway: ec2('InternetGateway'),
  Attachment: ec2('VPCGatewayAttachment', { VpcId: ref('Vpc'), InternetGatewayId: ref('Gateway') }),
  Table: ec2('RouteTable', { VpcId: ref('Vpc') }),
  Route: ec2(
    'Route',
    { RouteTableId: ref('Table'), DestinationCidrBlock: '0.0.0.0/0', GatewayId: ref('Gateway') },
    { DependsOn: 'Attachment' },
  ),
  Public: ec2('SubnetRouteTableAssociation', { SubnetId: ref('A'), RouteTableId: ref('Table') }),
  Front: securityGroup(),
  Tasks: securityGroup(),
  LoadBalancer: loadBalancer({ SecurityGroups: [ref('Front')] }),
  Listener: listener({ DefaultActions: [forward('Group')] }),
  Group: targetGroup({
    TargetGroupAttributes: toAttributes({
      'deregistration_delay.timeout_seconds': String(DELAY_SECONDS),
    }),
  }),
};
const OPEN = {
  ...CLOSED,
  Ingress: ec2('SecurityGroupIngress', {
    GroupId: ref('Tasks'),
    SourceSecurityGroupId: ref('Front'),
    IpProtocol: 'tcp',
    FromPort: 80,
    ToPort: 80,
  }),
};

async function startService(resources: JsonObject = {}) {
  const account = await openBalancerAccount({ ...OPEN, ...resources });
  const { ids, elbv2 } = account;
  const { Subnets } = await account.call('ec2', 'DescribeSubnets', {});
  const { SubnetId } = Subnets.find(({ CidrBlock }: JsonObject) => CidrBlock === '10.8.0.0/24');
  await account.create({
    healthCheckGracePeriodSeconds: 100_000,
    loadBalancers: [{ targetGroupArn: ids.Group, containerName: 'app', containerPort: 80 }],
    networkConfiguration: {
      awsvpcConfiguration: {
        subnets: [SubnetId],
        securityGroups: [ids.Tasks],
        assignPublicIp: 'ENABLED',
      },
    },
  });
  const read = async (): Promise<JsonObject> =>
    (await elbv2('DescribeTargetHealth', { TargetGroupArn: ids.Group })).TargetHealthDescriptions[0]
      ?.TargetHealth ?? {};
  /** Returns one sample per second. */
  const sampleUntil = (state: string | undefined) =>
    account.sampleUntil(read, ({ State }) => State === state, SECOND_MS);
  return { ...account, read, sampleUntil };
}

test('elbv2/target_initial_health_after_registration, elbv2/register_targets_initial_health_state_before_check_interval: a target is initial until it is checked', async () => {
  const samples = await (await startService()).sampleUntil('healthy');
  assert.deepEqual(
    [...new Set(samples.flatMap(({ State }) => State ?? []))],
    ['initial', 'healthy'],
  );
});

test('ec2__elbv2/xsvc_elbv2_3_target_security_group_ingress_revoked_health_times_out_until_reauthorized, elbv2/elbv2_target_reaches_healthy: a target times out while its ingress rule is gone', async () => {
  const { sampleUntil, change } = await startService();
  await sampleUntil('healthy');
  await change(CLOSED);
  assert.equal((await sampleUntil('unhealthy')).at(-1).Reason, 'Target.Timeout');
  await change(OPEN);
  assert.deepEqual((await sampleUntil('healthy')).at(-1), { State: 'healthy' });
});

test('elbv2/target_draining_after_deregister, elbv2/modify_target_group_attributes_deregistration_delay_changes_drain_time: a target drains for the deregistration delay', async () => {
  const { sampleUntil, update, wait } = await startService();
  await wait();
  await update({ desiredCount: 0 });
  const draining = (await sampleUntil(undefined)).filter(({ State }) => State === 'draining');
  assert(Math.abs(draining.length - DELAY_SECONDS) <= 2, `${draining.length} s`);
});

test('elbv2/deregister_targets_draining_before_removal, elbv2/deregister_targets_transitions_state, elbv2/target_removed_after_deregistration_delay: a target drains for 300 s by default, and not with a delay of 0', async () => {
  const noDelay = toAttributes({ 'deregistration_delay.timeout_seconds': '0' });
  for (const [TargetGroupAttributes, seconds] of [
    [[], 300],
    [noDelay, 0],
  ] as [JsonObject[], number][]) {
    const Group = targetGroup({ TargetGroupAttributes });
    const { sampleUntil, update, wait } = await startService({ Group });
    await wait();
    await update({ desiredCount: 0 });
    const draining = (await sampleUntil(undefined)).filter(
      ({ State, Reason }) => State === 'draining' && Reason === 'Target.DeregistrationInProgress',
    );
    assert(Math.abs(draining.length - seconds) <= 2, `${draining.length} s`);
  }
});

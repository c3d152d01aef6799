/** Each title cites the test of aws/aws-emulator-evaluation-suite that verifies the behavior. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { VpcProps } from 'aws-cdk-lib/aws-ec2';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { createTempDir } from '../../support/command.ts';
import { assertApiError, openServiceAccount, pluck } from '../../support/service-account.ts';

async function createVpc(t: TestContext, props: VpcProps) {
  const { App, Stack } = await import('aws-cdk-lib/core');
  const { Vpc } = await import('aws-cdk-lib/aws-ec2');
  const { call, createStack, deleteStack } = await openServiceAccount();
  const { AvailabilityZones } = await call('ec2', 'DescribeAvailabilityZones', {});
  const zones = pluck(AvailabilityZones, 'ZoneName');
  const env = { account: '123456789012', region: 'us-east-1' };
  const context = { [`availability-zones:account=${env.account}:region=${env.region}`]: zones };
  const app = new App({
    outdir: createTempDir(t),
    context,
    builtinCloudFormationValidation: false,
  });
  new Vpc(new Stack(app, 'Network', { env }), 'Vpc', props);
  const { Resources } = app.synth().getStackByName('Network').template;
  const { status, reason } = await createStack({ Resources });
  assert.equal(status, 'CREATE_COMPLETE', reason);

  const { Vpcs } = await call('ec2', 'DescribeVpcs', {});
  const { VpcId } = Vpcs.find(({ IsDefault }: JsonObject) => !IsDefault);
  return { call, deleteStack, zones, VpcId };
}

/** Returns the zone and the kind of default route of each subnet, and the NAT gateways in use. */
async function deployVpc(t: TestContext, props: VpcProps) {
  const { call, zones, VpcId } = await createVpc(t, props);
  const inVpc = { Filters: [{ Name: 'vpc-id', Values: [VpcId] }] };
  const { Subnets } = await call('ec2', 'DescribeSubnets', inVpc);
  const { RouteTables } = await call('ec2', 'DescribeRouteTables', inVpc);
  assert.equal(RouteTables.length, Subnets.length + 1);
  const gateways = new Set();
  const subnets = [];
  for (const { SubnetId, AvailabilityZone, MapPublicIpOnLaunch } of Subnets) {
    const { Routes } = RouteTables.find((table: { Associations: JsonObject[] }) =>
      pluck(table.Associations, 'SubnetId').includes(SubnetId),
    );
    const { GatewayId, NatGatewayId = GatewayId } = Routes.at(-1);
    const kind = NatGatewayId.split('-')[0];
    assert.equal(MapPublicIpOnLaunch, kind === 'igw');
    if (kind === 'nat') gateways.add(NatGatewayId);
    subnets.push(`${AvailabilityZone} ${kind}`);
  }
  return { zones, subnets: subnets.sort(), natGateways: gateways.size };
}

for (const [name, props, natGateways] of [
  ['cdk_l2_vpc_max_azs_two_deploys_two_nat_gateways', { maxAzs: 2 }, 2],
  ['cdk_l2_vpc_nat_gateways_one_overrides_the_per_az_default', { maxAzs: 2, natGateways: 1 }, 1],
  [
    'cdk_l2_vpc_max_azs_clamps_to_the_regions_availability_zone_count',
    { maxAzs: 20, natGateways: 1 },
    1,
  ],
  [
    'cdk_l2_vpc_private_isolated_subnets_deploy_with_no_egress_route',
    { maxAzs: 2, natGateways: 0 },
    0,
  ],
] as const) {
  test(`cloudformation__ec2/${name}: each zone has a public and a private subnet`, async (t) => {
    const { zones, ...actual } = await deployVpc(t, props);
    const subnets = zones
      .slice(0, props.maxAzs)
      .flatMap((zone) => [`${zone} igw`, `${zone} ${natGateways === 0 ? 'local' : 'nat'}`]);
    assert.deepEqual(actual, { subnets, natGateways });
  });
}

test('ec2/deploy_cdk_vpc_public_and_isolated_subnets_route_differently: only public subnets have a default route, and the VPC is deleted with the stack', async (t) => {
  const { call, deleteStack, VpcId } = await createVpc(t, { maxAzs: 2, natGateways: 0 });
  const filter = (Name: string, value: string) => ({ Filters: [{ Name, Values: [value] }] });
  const { Subnets } = await call('ec2', 'DescribeSubnets', filter('vpc-id', VpcId));
  assert.deepEqual(pluck(Subnets, 'MapPublicIpOnLaunch').sort(), [false, false, true, true]);
  for (const { SubnetId, MapPublicIpOnLaunch } of Subnets) {
    const bySubnet = filter('association.subnet-id', SubnetId);
    const [table] = (await call('ec2', 'DescribeRouteTables', bySubnet)).RouteTables;
    assert.deepEqual(pluck(table.Associations, 'SubnetId'), [SubnetId]);
    const route = table.Routes.find(
      ({ DestinationCidrBlock }: JsonObject) => DestinationCidrBlock === '0.0.0.0/0',
    );
    if (MapPublicIpOnLaunch) assert.match(route.GatewayId, /^igw-/);
    else assert.equal(route, undefined);
  }
  await deleteStack();
  await assertApiError(call('ec2', 'DescribeVpcs', { VpcIds: [VpcId] }), [
    'InvalidVpcID.NotFound',
    `The vpc ID '${VpcId}' does not exist`,
  ]);
});

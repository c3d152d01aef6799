/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { openBalancerAccount } from '../../support/balancer-account.ts';
import { loadBalancer } from '../../support/elbv2-resources.ts';
import { ec2, formatNetworkTemplate, getAtt, ref, subnet } from '../../support/network-rows.ts';
import {
  assertApiError,
  assertMembers,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const cite = (...names: string[]) => names.map((name) => `cloudformation__ec2/${name}`).join(', ');
const join = (logicalId: string, name: string) => ({ 'Fn::Join': [',', getAtt(logicalId, name)] });
const inVpc = (type: string, properties: JsonObject = {}, rest: JsonObject = {}) =>
  ec2(type, { VpcId: ref('Vpc'), ...properties }, rest);

async function deploy(resources: JsonObject, outputs: JsonObject) {
  const account = await openServiceAccount();
  const stack = await account.createStack(JSON.parse(formatNetworkTemplate(resources, outputs)));
  return { ...account, ...stack };
}

type Caller = Pick<Awaited<ReturnType<typeof openServiceAccount>>, 'call'>;

async function describe({ call }: Caller, kind: string, id: string) {
  const key = kind === 'SecurityGroup' ? 'GroupIds' : `${kind}Ids`;
  return (await call('ec2', `Describe${kind}s`, { [key]: [id] }))[`${kind}s`][0];
}

const NOT_FOUND = {
  Vpc: ['InvalidVpcID.NotFound', 'vpc ID'],
  Subnet: ['InvalidSubnetID.NotFound', 'subnet ID'],
  RouteTable: ['InvalidRouteTableID.NotFound', 'routeTable ID'],
  SecurityGroup: ['InvalidGroup.NotFound', 'security group'],
} as const;

function assertDeleted(account: Caller, kind: keyof typeof NOT_FOUND, id: string) {
  const [code, subject] = NOT_FOUND[kind];
  const message = `The ${subject} '${id}' does not exist`;
  return assertApiError(describe(account, kind, id), [code, message]);
}

/** Returns the statuses of a resource since the last update started, oldest first. */
function listStatuses(events: JsonObject[], logicalId: string) {
  const start = events.findIndex((event) => event['ResourceStatusReason'] === 'User Initiated');
  const own = events.slice(0, start).filter((event) => event['LogicalResourceId'] === logicalId);
  return pluck(own, 'ResourceStatus').reverse();
}

const IN_PLACE = ['UPDATE_IN_PROGRESS', 'UPDATE_COMPLETE'];
const IPV6_TEST = cite('deploy_subnet_ipv6_getatt_on_ipv4_subnet_rejected_and_rolled_back');
const BLOCK = '2001:db8:1234:1a07::/64';
const Block = inVpc('VPCCidrBlock', { AmazonProvidedIpv6CidrBlock: true });
const AFTER_BLOCK = { DependsOn: 'Block' };

test(`${IPV6_TEST}: Ipv6CidrBlocks of an IPv4 subnet rolls the stack back`, async () => {
  const { status, outputs, events } = await deploy({}, { Blocks: join('A', 'Ipv6CidrBlocks') });
  assert.deepEqual([status, outputs], ['ROLLBACK_COMPLETE', {}]);
  const withStatus = (name: string) =>
    events.filter(({ ResourceStatus }: JsonObject) => ResourceStatus === name);
  assert.deepEqual(pluck(withStatus('ROLLBACK_IN_PROGRESS'), 'ResourceStatusReason'), [
    "Attribute 'Ipv6CidrBlocks' does not exist. Rollback requested by user.",
  ]);
  const deleted = pluck(withStatus('DELETE_COMPLETE'), 'LogicalResourceId');
  assert.deepEqual(deleted.sort(), ['A', 'B', 'Vpc']);
});

for (const [source, resources, expected] of [
  ['its own property', { A: { ...subnet(0, { Ipv6CidrBlock: BLOCK }), ...AFTER_BLOCK } }, BLOCK],
  [
    'a SubnetCidrBlock',
    { Added: ec2('SubnetCidrBlock', { SubnetId: ref('A'), Ipv6CidrBlock: BLOCK }, AFTER_BLOCK) },
    BLOCK,
  ],
  [
    'an IPAM pool',
    { A: subnet(0, { Ipv6IpamPoolId: 'ipam-pool-0aa1', Ipv6NetmaskLength: 64 }) },
    '::/64',
  ],
  [
    'a custom resource',
    {
      Added: {
        Type: 'Custom::Block',
        Properties: {
          ServiceToken: 'arn:aws:lambda:us-east-1:123456789012:function:associate',
          Subnet: ref('A'),
        },
      },
    },
    '::/64',
  ],
] as [string, JsonObject, string][]) {
  test(`Ipv6CidrBlocks of a subnet has the block from ${source}`, async () => {
    const Blocks = join('A', 'Ipv6CidrBlocks');
    const { outputs, reason } = await deploy({ Block, ...resources }, { Blocks });
    assert(outputs.Blocks?.endsWith(expected), reason);
  });
}

test('Ipv6CidrBlocks of a VPC has the block from a VPCCidrBlock', async () => {
  const { outputs } = await deploy({ Block }, { Blocks: join('Vpc', 'Ipv6CidrBlocks') });
  assert.match(outputs.Blocks, /^[\da-f:]+\/56$/);
});

test(`${cite('deploy_vpc_subnet_getatt_values_match_ec2_describe')}: attributes have the values that EC2 describes`, async () => {
  const attributes = ['SubnetId', 'VpcId', 'CidrBlock', 'AvailabilityZone', 'AvailabilityZoneId'];
  const account = await deploy(
    {},
    {
      ...Object.fromEntries(attributes.map((name) => [name, getAtt('B', name)])),
      Ipv6: join('Vpc', 'Ipv6CidrBlocks'),
      Associations: join('Vpc', 'CidrBlockAssociations'),
      Group: getAtt('Vpc', 'DefaultSecurityGroup'),
    },
  );
  const { Ipv6, Associations, Group, ...expected } = account.outputs;
  assert.equal(Ipv6, '');
  assertMembers(await describe(account, 'Subnet', expected.SubnetId), expected);
  assertMembers(await describe(account, 'SecurityGroup', Group), {
    GroupName: 'default',
    VpcId: expected.VpcId,
  });
  const { CidrBlockAssociationSet } = await describe(account, 'Vpc', expected.VpcId);
  assert.deepEqual(pluck(CidrBlockAssociationSet, 'AssociationId'), [Associations]);
});

const toPublicNetwork = (name: string) => {
  const Tags = [{ Key: 'Name', Value: name }];
  return {
    Vpc: ec2('VPC', { CidrBlock: '10.8.0.0/16', EnableDnsHostnames: name === 'new', Tags }),
    A: subnet(0),
    Gateway: ec2('InternetGateway', { Tags }),
    Attachment: inVpc('VPCGatewayAttachment', { InternetGatewayId: ref('Gateway') }),
    Table: inVpc('RouteTable', { Tags }),
    Route: ec2(
      'Route',
      { RouteTableId: ref('Table'), DestinationCidrBlock: '0.0.0.0/0', GatewayId: ref('Gateway') },
      { DependsOn: 'Attachment' },
    ),
    Link: ec2('SubnetRouteTableAssociation', { SubnetId: ref('A'), RouteTableId: ref('Table') }),
  };
};

test(`${cite(
  'deploy_ec2_internet_gateway_round_trip_and_delete',
  'deploy_ec2_vpc_gateway_attachment_round_trip_and_delete',
  'deploy_ec2_route_table_round_trip_and_delete',
  'deploy_ec2_route_round_trip_and_delete',
  'deploy_ec2_subnet_route_table_association_read_back_and_removed',
  'cfn_ec2_route_ref_is_the_route_table_id_and_destination',
  'cdk_destroy_removes_every_resource_the_stack_created',
)}: a public network is described until its stack is deleted`, async () => {
  const account = await openBalancerAccount({
    ...toPublicNetwork('old'),
    Address: ec2('EIP', { Domain: 'vpc' }),
    Nat: ec2(
      'NatGateway',
      { SubnetId: ref('A'), AllocationId: getAtt('Address', 'AllocationId') },
      { DependsOn: 'Route' },
    ),
  });
  const { ids } = account;
  assert.match(ids.Gateway, /^igw-/);
  assert.match(ids.Address, /^(\d+\.){3}\d+$/);
  assertMembers(ids, { Attachment: `IGW|${ids.Vpc}`, Route: `${ids.Table}|0.0.0.0/0` });
  const { VpcId, Routes, Associations } = await describe(account, 'RouteTable', ids.Table);
  assert.deepEqual([VpcId, Routes.length, Associations.length], [ids.Vpc, 2, 1]);
  assertMembers(Routes[0], { DestinationCidrBlock: '10.8.0.0/16', GatewayId: 'local' });
  assertMembers(Routes[1], { GatewayId: ids.Gateway, State: 'active', Origin: 'CreateRoute' });
  assertMembers(Associations[0], { RouteTableAssociationId: ids.Link, SubnetId: ids.A });
  await account.deleteStack();
  await assertDeleted(account, 'RouteTable', ids.Table);
  await assertDeleted(account, 'Subnet', ids.A);
  await assertDeleted(account, 'Vpc', ids.Vpc);
});

test(`${cite(
  'cfn_ec2_vpc_create_update_in_place_then_delete',
  'cfn_ec2_internet_gateway_tag_update_in_place_attached_then_delete',
)}: tags and DNS settings change in place`, async () => {
  const account = await openBalancerAccount(toPublicNetwork('old'));
  const { outputs, events } = await account.change(toPublicNetwork('new'));
  assert.deepEqual(outputs, account.ids);
  for (const name of ['Vpc', 'Gateway']) assert.deepEqual(listStatuses(events, name), IN_PLACE);
  const vpc = await describe(account, 'Vpc', outputs.Vpc);
  assertMembers(vpc, { State: 'available', InstanceTenancy: 'default', IsDefault: false });
  const tags = Object.fromEntries(vpc.Tags.map(({ Key, Value }: JsonObject) => [Key, Value]));
  assertMembers(tags, { Name: 'new', 'aws:cloudformation:logical-id': 'Vpc' });
});

test(`${cite('cfn_ec2_route_table_create_update_in_place_then_delete')}: a route table has only the local route, and its tags change in place`, async () => {
  const named = (Value: string) => ({
    Table: inVpc('RouteTable', { Tags: [{ Key: 'Name', Value }] }),
  });
  const account = await openBalancerAccount(named('old'));
  assert.deepEqual(listStatuses((await account.change(named('new'))).events, 'Table'), IN_PLACE);
  const table = await describe(account, 'RouteTable', account.ids.Table);
  assert.deepEqual(pluck(table.Routes, 'GatewayId'), ['local']);
  assertMembers(table, { Associations: [], PropagatingVgws: [] });
  assert(pluck(table.Tags, 'Value').includes('new'));
});

const RETAIN = { UpdateReplacePolicy: 'Retain' };
const Group = inVpc('SecurityGroup', { GroupDescription: 'Web' });
const tcp = (port: number) => ({ IpProtocol: 'tcp', FromPort: port, ToPort: port });
const allow = (port: number) => ({ ...tcp(port), CidrIp: '10.8.0.0/16' });
const ingress = (properties: JsonObject, rest: JsonObject = {}) =>
  ec2('SecurityGroupIngress', { GroupId: ref('Group'), ...properties }, rest);
const listPorts = async (account: Caller, id: string) =>
  pluck((await describe(account, 'SecurityGroup', id)).IpPermissions, 'FromPort').sort();

/** Creates `Subject`, changes it in place, and then replaces it. */
async function updateTwice(versions: readonly JsonObject[]) {
  const [first = {}, second = {}, third = {}] = versions.map((Subject) => ({ Group, Subject }));
  const account = await openBalancerAccount(first);
  assert.deepEqual(listStatuses((await account.change(second)).events, 'Subject'), IN_PLACE);
  const { outputs, events } = await account.change(third);
  assert.notEqual(outputs.Subject, account.ids.Subject);
  assert.deepEqual(listStatuses(events, 'Subject').slice(-2), [
    'UPDATE_COMPLETE',
    'DELETE_SKIPPED',
  ]);
  return { account, oldId: account.ids.Subject, newId: outputs.Subject };
}

test(`${cite('cfn_ec2_security_group_create_update_in_place_replace_retained_then_delete')}: only a new description replaces a security group`, async () => {
  const group = (GroupDescription: string, port: number) =>
    inVpc('SecurityGroup', { GroupDescription, SecurityGroupIngress: [allow(port)] }, RETAIN);
  const versions = [group('Old', 80), group('Old', 81), group('New', 81)];
  const { account, oldId, newId } = await updateTwice(versions);
  for (const id of [oldId, newId]) assert.deepEqual(await listPorts(account, id), [81]);
  const found = await describe(account, 'SecurityGroup', newId);
  assert.deepEqual(pluck(found.IpPermissionsEgress, 'IpProtocol'), ['-1']);
});

test(`${cite('cfn_ec2_security_group_ingress_update_in_place_replace_retained_then_delete')}: only a new port replaces a rule, and a retained rule goes with its group`, async () => {
  const rule = (Description: string, port: number) =>
    ingress({ ...allow(port), Description }, RETAIN);
  const { account, newId } = await updateTwice([rule('Old', 80), rule('New', 80), rule('New', 81)]);
  assert.match(newId, /^sgr-/);
  assert.deepEqual(await listPorts(account, account.ids.Group), [80, 81]);
  await account.deleteStack();
  await assertDeleted(account, 'SecurityGroup', account.ids.Group);
});

test(`${cite('cfn_ec2_subnet_create_update_in_place_replace_retained_then_delete')}: only a new block replaces a subnet`, async () => {
  const version = (CidrBlock: string, MapPublicIpOnLaunch: boolean) => ({
    ...subnet(2, { CidrBlock, MapPublicIpOnLaunch }),
    ...RETAIN,
  });
  const [before, after] = ['10.8.2.0/24', '10.8.3.0/24'];
  const versions = [version(before, false), version(before, true), version(after, true)];
  const { account, oldId, newId } = await updateTwice(versions);
  const MapPublicIpOnLaunch = true;
  assertMembers(await describe(account, 'Subnet', oldId), {
    CidrBlock: before,
    MapPublicIpOnLaunch,
  });
  assertMembers(await describe(account, 'Subnet', newId), {
    CidrBlock: after,
    MapPublicIpOnLaunch,
  });
});

test(`${cite(
  'deploy_cfn_ec2_security_group_ingress_self_reference_round_trips_as_group_pairs',
  'deploy_ec2_security_group_ingress_source_prefix_list_id_round_trip_and_delete',
)}: a rule can admit its own group or a prefix list`, async () => {
  const SourceSecurityGroupId = ref('Group');
  const account = await openBalancerAccount({
    Group,
    All: ingress({ IpProtocol: '-1', SourceSecurityGroupId }),
    Self: ingress({ ...tcp(80), SourceSecurityGroupId }),
    List: ingress({ ...tcp(81), SourcePrefixListId: 'pl-0aa1' }),
  });
  const id = account.ids.Group;
  const { IpPermissions } = await describe(account, 'SecurityGroup', id);
  const sources = IpPermissions.map(
    (rule: { FromPort?: number; UserIdGroupPairs: JsonObject[]; PrefixListIds: JsonObject[] }) => [
      rule.FromPort ?? 'all',
      [...pluck(rule.UserIdGroupPairs, 'GroupId'), ...pluck(rule.PrefixListIds, 'PrefixListId')],
    ],
  );
  assert.deepEqual(Object.fromEntries(sources), { all: [id], 80: [id], 81: ['pl-0aa1'] });
  await account.deleteStack();
  await assertDeleted(account, 'SecurityGroup', id);
});

test('a load balancer can use a security group that is associated with its VPC', async () => {
  const Balancer = { ...loadBalancer({ SecurityGroups: [ref('Group')] }), DependsOn: 'Shared' };
  const { status, reason } = await deploy(
    {
      Peer: ec2('VPC', { CidrBlock: '10.9.0.0/16' }),
      Group: ec2('SecurityGroup', { VpcId: ref('Peer'), GroupDescription: 'Web' }),
      Shared: inVpc('SecurityGroupVpcAssociation', { GroupId: ref('Group') }),
      Balancer,
    },
    { Id: ref('Balancer') },
  );
  assert.equal(status, 'CREATE_COMPLETE', reason);
});

for (const [name, resources, attribute, pattern] of [
  [
    'deploy_ec2_nat_gateway_round_trip_and_delete',
    { Subject: ec2('NatGateway', { SubnetId: ref('A'), ConnectivityType: 'private' }) },
    getAtt('Subject', 'EniId'),
    /^nat-\w+ eni-\w+$/,
  ],
  [
    'deploy_ec2_network_acl_entry_and_subnet_association_round_trip_and_delete',
    {
      Acl: inVpc('NetworkAcl'),
      Entry: ec2('NetworkAclEntry', {
        NetworkAclId: ref('Acl'),
        RuleNumber: 10,
        Protocol: -1,
        RuleAction: 'allow',
        CidrBlock: '10.8.0.0/16',
      }),
      Subject: ec2('SubnetNetworkAclAssociation', { SubnetId: ref('A'), NetworkAclId: ref('Acl') }),
    },
    ref('Acl'),
    /^aclassoc-\w+ acl-\w+$/,
  ],
  [
    'deploy_ec2_egress_only_internet_gateway_and_vpc_encryption_control_round_trip_and_delete',
    {
      Subject: inVpc('EgressOnlyInternetGateway'),
      Control: inVpc('VPCEncryptionControl', { Mode: 'monitor' }),
    },
    getAtt('Subject', 'Id'),
    /^(eigw-\w+) \1$/,
  ],
  [
    'deploy_ec2_vpc_peering_connection_and_security_group_vpc_association_round_trip_and_delete',
    {
      Peer: ec2('VPC', { CidrBlock: '10.9.0.0/16' }),
      Subject: inVpc('VPCPeeringConnection', { PeerVpcId: ref('Peer') }),
      Group,
      Shared: ec2('SecurityGroupVpcAssociation', { GroupId: ref('Group'), VpcId: ref('Peer') }),
    },
    getAtt('Shared', 'VpcOwnerId'),
    /^pcx-\w+ 123456789012$/,
  ],
  [
    'deploy_ec2_vpc_endpoint_round_trip_and_delete',
    {
      Table: inVpc('RouteTable'),
      Subject: inVpc('VPCEndpoint', {
        ServiceName: 'com.amazonaws.us-east-1.s3',
        RouteTableIds: [ref('Table')],
      }),
    },
    getAtt('Subject', 'Id'),
    /^(vpce-\w+) \1$/,
  ],
  [
    'deploy_ec2_vpc_cidr_block_and_subnet_cidr_block_round_trip_and_delete',
    {
      Block,
      Subject: ec2(
        'SubnetCidrBlock',
        {
          SubnetId: ref('A'),
          Ipv6CidrBlock: {
            'Fn::Select': [
              1,
              { 'Fn::Cidr': [{ 'Fn::Select': [0, getAtt('Vpc', 'Ipv6CidrBlocks')] }, 4, 64] },
            ],
          },
        },
        AFTER_BLOCK,
      ),
    },
    getAtt('Subject', 'Id'),
    /^(subnet-cidr-assoc-\w+) \1$/,
  ],
] as [string, JsonObject, JsonObject, RegExp][]) {
  test(`${cite(name)}: the stack is created with its IDs, and deleted`, async () => {
    const account = await deploy(resources, { Id: ref('Subject'), attribute, Vpc: ref('Vpc') });
    const { outputs, reason } = account;
    assert.match(`${outputs.Id} ${outputs.attribute}`, pattern, reason || undefined);
    await account.deleteStack();
    await assertDeleted(account, 'Vpc', outputs.Vpc);
  });
}

/** What EC2 describes and refuses to delete. Each title cites the tests that verify the answer. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { ec2, getAtt, ref, subnet } from '../../support/network-rows.ts';
import {
  assertApiError,
  assertMembers,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const BLOCK = '10.8.0.0/16';
const Vpc = ec2('VPC', { CidrBlock: BLOCK });
const inVpc = (type: string, properties: JsonObject = {}) =>
  ec2(type, { VpcId: ref('Vpc'), ...properties });
const group = (properties: JsonObject = {}) =>
  inVpc('SecurityGroup', { GroupDescription: 'Web', ...properties });
const filter = (values: { [name: string]: string }) => ({
  Filters: Object.entries(values).map(([Name, value]) => ({ Name, Values: [value] })),
});

/** Each resource has an output of the same name with its ID. */
function toTemplate(resources: JsonObject) {
  const Resources = { Vpc, ...resources };
  const outputs = Object.keys(Resources).map((name) => [name, { Value: ref(name) }]);
  return { Resources, Outputs: Object.fromEntries(outputs) };
}

async function deploy(resources: JsonObject = {}) {
  const account = await openServiceAccount();
  const { status, reason, outputs: ids } = await account.createStack(toTemplate(resources));
  assert.equal(status, 'CREATE_COMPLETE', reason);
  const describe = async (name: string, input: JsonObject = {}) =>
    (await account.call('ec2', `Describe${name}`, input))[name];
  return { ...account, ids, list: describe };
}

const NOT_FOUND = {
  Vpcs: ['VpcIds', 'InvalidVpcID.NotFound', 'vpc ID'],
  Subnets: ['SubnetIds', 'InvalidSubnetID.NotFound', 'subnet ID'],
  RouteTables: ['RouteTableIds', 'InvalidRouteTableID.NotFound', 'routeTable ID'],
  SecurityGroups: ['GroupIds', 'InvalidGroup.NotFound', 'security group'],
  VpnGateways: ['VpnGatewayIds', 'InvalidVpnGatewayID.NotFound', 'vpnGateway ID'],
} as const;

for (const [sources, name, Subject, members] of [
  [
    'ec2/op_contract_describe_vpcs',
    'Vpcs',
    ec2('VPC', { CidrBlock: '10.9.0.0/20' }),
    { CidrBlock: '10.9.0.0/20', State: 'available', InstanceTenancy: 'default' },
  ],
  [
    'ec2/op_contract_describe_subnets_notfound_rejected, ec2/vpc_subnet_create_describe_delete_lifecycle',
    'Subnets',
    subnet(0),
    { CidrBlock: '10.8.0.0/24' },
  ],
  [
    'ec2/op_contract_create_route_table',
    'RouteTables',
    inVpc('RouteTable'),
    {
      Associations: [],
      Routes: [
        {
          DestinationCidrBlock: BLOCK,
          GatewayId: 'local',
          Origin: 'CreateRouteTable',
          State: 'active',
        },
      ],
    },
  ],
  [
    'ec2/op_contract_describe_security_groups, ec2/op_contract_create_security_group',
    'SecurityGroups',
    group({ GroupName: 'web' }),
    { GroupName: 'web', Description: 'Web', IpPermissions: [] },
  ],
  [
    'ec2/op_contract_describe_vpn_gateways',
    'VpnGateways',
    ec2('VPNGateway', { Type: 'ipsec.1' }),
    { Type: 'ipsec.1', State: 'available' },
  ],
] as const) {
  test(`${sources}: Describe${name} finds an ID until it is deleted`, async () => {
    const { ids, list, deleteStack } = await deploy({ Subject });
    const [member, code, subject] = NOT_FOUND[name];
    const input = { [member]: [ids.Subject] };
    const [found, ...others] = await list(name, input);
    assert.deepEqual(others, []);
    assertMembers(found, { ...members, ...('VpcId' in Subject.Properties && { VpcId: ids.Vpc }) });
    await deleteStack();
    const message = `The ${subject} '${ids.Subject}' does not exist`;
    await assertApiError(list(name, input), [code, message]);
  });
}

test('ec2/op_contract_create_vpc, ec2/op_contract_describe_route_tables, ec2/route_table_local_route_and_main_association_immutable: a VPC has a main route table and a default group', async () => {
  const { ids, list } = await deploy();
  const [main, ...others] = await list('RouteTables', filter({ 'vpc-id': ids.Vpc }));
  assert.deepEqual([others, pluck(main.Associations, 'Main')], [[], [true]]);
  assert.deepEqual(pluck(main.Routes, 'DestinationCidrBlock'), [BLOCK]);
  assertMembers(main.Routes[0], { GatewayId: 'local', State: 'active' });
  const byName = filter({ 'vpc-id': ids.Vpc, 'group-name': 'default' });
  assert.equal((await list('SecurityGroups', byName)).length, 1);
  await assertApiError(list('RouteTables', { DryRun: true }), [
    'DryRunOperation',
    'Request would have succeeded, but DryRun flag is set.',
  ]);
});

test('ec2/op_contract_create_vpc: DescribeVpcs has the filter cidr-block', async () => {
  const { ids, list } = await deploy();
  assert.deepEqual(pluck(await list('Vpcs', filter({ 'cidr-block': BLOCK })), 'VpcId'), [ids.Vpc]);
});

test('ec2/op_contract_associate_vpc_cidr_block: each block of a VPC has its own association', async () => {
  const { ids, list } = await deploy({
    Block: inVpc('VPCCidrBlock', { CidrBlock: '10.9.0.0/16' }),
  });
  const [vpc] = await list('Vpcs', { VpcIds: [ids.Vpc] });
  assert.deepEqual(pluck(vpc.CidrBlockAssociationSet, 'CidrBlock'), [BLOCK, '10.9.0.0/16']);
  const [primary, secondary] = pluck(vpc.CidrBlockAssociationSet, 'AssociationId');
  assert.match(String(primary), /^vpc-cidr-assoc-/);
  assert(ids.Block.includes(secondary) && secondary !== primary, ids.Block);
  assert.equal(vpc.Ipv6CidrBlockAssociationSet, undefined);
});

test('ec2/route_table_routes_read_back_with_origin_and_state_beside_the_local_routes, ec2/op_contract_associate_route_table, ec2/op_contract_associate_subnet_cidr_block: a dual-stack network is described with its blocks, routes and associations', async () => {
  const Ipv6CidrBlock = '2001:db8:1234:1a07::/64';
  const { ids, list } = await deploy({
    Block: inVpc('VPCCidrBlock', { AmazonProvidedIpv6CidrBlock: true }),
    A: subnet(0),
    Part: ec2('SubnetCidrBlock', { SubnetId: ref('A'), Ipv6CidrBlock }, { DependsOn: 'Block' }),
    Table: inVpc('RouteTable'),
    Link: ec2('SubnetRouteTableAssociation', { SubnetId: ref('A'), RouteTableId: ref('Table') }),
    Gateway: inVpc('EgressOnlyInternetGateway'),
    Route: ec2('Route', {
      RouteTableId: ref('Table'),
      DestinationIpv6CidrBlock: '::/0',
      EgressOnlyInternetGatewayId: ref('Gateway'),
    }),
  });
  const [table] = await list('RouteTables', { RouteTableIds: [ids.Table] });
  assertMembers(table.Associations[0], {
    Main: false,
    SubnetId: ids.A,
    RouteTableAssociationId: ids.Link,
    AssociationState: { State: 'associated' },
  });
  const [vpc] = await list('Vpcs', { VpcIds: [ids.Vpc] });
  const [{ Ipv6CidrBlock: block }] = vpc.Ipv6CidrBlockAssociationSet;
  assert.deepEqual(
    table.Routes.map((route: JsonObject) => [
      route['DestinationCidrBlock'] ?? route['DestinationIpv6CidrBlock'],
      route['GatewayId'] ?? route['EgressOnlyInternetGatewayId'],
      route['Origin'],
    ]),
    [
      [BLOCK, 'local', 'CreateRouteTable'],
      [block, 'local', 'CreateRouteTable'],
      ['::/0', ids.Gateway, 'CreateRoute'],
    ],
  );
  const [part] = await list('Subnets', { SubnetIds: [ids.A] });
  assert.deepEqual(part.Ipv6CidrBlockAssociationSet, [
    {
      AssociationId: ids.Part,
      Ipv6CidrBlock,
      Ipv6CidrBlockState: { State: 'associated' },
    },
  ]);
});

test('ec2/create_subnet_ipv6_native_builds_an_ipv6_only_subnet_with_no_ipv4_block: an IPv6-only subnet occupies no IPv4 block', async () => {
  const Ipv6CidrBlock = '2001:db8:1234:1a07::/64';
  const { ids, list } = await deploy({
    Vpc: ec2('VPC', { CidrBlock: '10.0.0.0/16' }),
    Block: inVpc('VPCCidrBlock', { AmazonProvidedIpv6CidrBlock: true }),
    Only: { ...inVpc('Subnet', { Ipv6Native: true, Ipv6CidrBlock }), DependsOn: 'Block' },
    Later: { ...inVpc('Subnet', { CidrBlock: '10.0.0.0/24' }), DependsOn: 'Only' },
  });
  const [only] = await list('Subnets', { SubnetIds: [ids.Only] });
  assert.deepEqual([only.Ipv6Native, only.CidrBlock ?? null], [true, null]);
  assert.deepEqual(pluck(only.Ipv6CidrBlockAssociationSet, 'Ipv6CidrBlock'), [Ipv6CidrBlock]);
});

const listRanges = (permissions: JsonObject[]) =>
  permissions.map(({ IpProtocol, FromPort, ToPort }) =>
    [IpProtocol, FromPort, ToPort].filter((part) => part !== undefined && part !== null).join(' '),
  );
const rule = (IpProtocol: string) => ({ IpProtocol, FromPort: 0, ToPort: 0, CidrIp: BLOCK });

test('ec2/security_group_default_egress_and_rule_ids: a group without egress rules allows everything', async () => {
  const { ids, list } = await deploy({ Group: group() });
  const [{ IpPermissionsEgress: out }] = await list('SecurityGroups', { GroupIds: [ids.Group] });
  assert.deepEqual([listRanges(out), pluck(out[0].IpRanges, 'CidrIp')], [['-1'], ['0.0.0.0/0']]);
});

test('ec2/security_group_protocol_keywords_are_case_insensitive_aliases, ec2/security_group_unknown_protocol_or_icmpv6_zero_ports_rejected: protocols are described in one form', async () => {
  const SecurityGroupIngress = ['ALL', '-1', 'Udp', '47'].map(rule);
  const { ids, list } = await deploy({ Group: group({ SecurityGroupIngress }) });
  const [{ IpPermissions }] = await list('SecurityGroups', { GroupIds: [ids.Group] });
  assert.deepEqual(listRanges(IpPermissions), ['-1', 'udp 0 0', '47']);
});

test('ec2/security_group_all_protocols_ingress_revokes_across_port_forms: deleting a rule for all protocols revokes its copy with ports', async () => {
  const Group = group({ SecurityGroupIngress: [rule('-1')] });
  const Copy = ec2('SecurityGroupIngress', {
    GroupId: ref('Group'),
    IpProtocol: '-1',
    CidrIp: BLOCK,
  });
  const { ids, list, updateStack } = await deploy({ Group, Copy });
  assert.equal((await updateStack(toTemplate({ Group }))).status, 'UPDATE_COMPLETE');
  const [{ IpPermissions }] = await list('SecurityGroups', { GroupIds: [ids.Group] });
  assert.deepEqual(IpPermissions, []);
});

test('ec2/security_group_authorize_revoke_ingress: a separate rule is described until it is deleted', async () => {
  const Rule = ec2('SecurityGroupIngress', { GroupId: ref('Group'), ...rule('tcp') });
  const { ids, list, updateStack } = await deploy({ Group: group(), Rule });
  const read = async () =>
    listRanges((await list('SecurityGroups', { GroupIds: [ids.Group] }))[0].IpPermissions);
  assert.deepEqual(await read(), ['tcp 0 0']);
  await updateStack(toTemplate({ Group: group() }));
  assert.deepEqual(await read(), []);
});

test('ec2/launch_template_version_management: a change adds a version, and a name is used once', async () => {
  const launch = (InstanceType: string) =>
    ec2('LaunchTemplate', { LaunchTemplateName: 'hosts', LaunchTemplateData: { InstanceType } });
  const template = (type: string) => ({
    Resources: { Launch: launch(type) },
    Outputs: { Latest: { Value: getAtt('Launch', 'LatestVersionNumber') } },
  });
  const { createStack, updateStack } = await openServiceAccount();
  assert.equal((await createStack(template('m5.large'))).outputs.Latest, '1');
  assert.equal((await updateStack(template('m5.xlarge'))).outputs.Latest, '2');
  const { reason } = await createStack(template('m5.large'), { StackName: 'copy' });
  assert.match(reason, /Launch template name already in use\./);
});

test('ec2/security_group_name_notfound_error: a missing group name is reported for the default VPC', async () => {
  const { list } = await deploy();
  const [{ VpcId }] = await list('Vpcs', filter({ 'is-default': 'true' }));
  await assertApiError(list('SecurityGroups', { GroupNames: ['web'] }), [
    'InvalidGroup.NotFound',
    `The security group 'web' does not exist in default VPC '${VpcId}'`,
  ]);
});

test('ec2/cdk_availability_zones_provider_matches_describe_availability_zones, ec2/cdk_vpc_lookup_resolves_the_default_vpc: the default VPC has a public subnet in each available zone', async () => {
  const { list } = await deploy();
  const zones = await list('AvailabilityZones');
  for (const zone of zones) assertMembers(zone, { State: 'available', RegionName: 'us-east-1' });
  const [vpc, ...others] = await list('Vpcs', filter({ isDefault: 'true', state: 'available' }));
  assert.deepEqual([others, vpc.OwnerId], [[], '123456789012']);
  const own = filter({ 'vpc-id': vpc.VpcId });
  const subnets = await list('Subnets', own);
  assert.deepEqual(pluck(subnets, 'AvailabilityZone'), pluck(zones, 'ZoneName'));
  assert(pluck(subnets, 'MapPublicIpOnLaunch').every(Boolean));
  const [main, ...tables] = await list('RouteTables', own);
  assert.deepEqual([tables, pluck(main.Associations, 'Main')], [[], [true]]);
  const attached = filter({ 'attachment.vpc-id': vpc.VpcId, 'attachment.state': 'attached' });
  assert.deepEqual(await list('VpnGateways', attached), []);
});

test('ec2/describe_catalog_filters_exclude_non_matching_entries: the ID or name of a zone selects only that zone', async () => {
  const { list } = await deploy();
  const [, zone] = await list('AvailabilityZones', filter({ state: 'available' }));
  assert.equal(zone.RegionName, 'us-east-1');
  assert.deepEqual(await list('AvailabilityZones', filter({ 'zone-id': zone.ZoneId })), [zone]);
  assert.deepEqual(await list('AvailabilityZones', filter({ 'zone-name': zone.ZoneName })), [zone]);
});

/** Deploys and updates a stack. `ids` are from before the update, and `updated` from after it. */
async function update(before: JsonObject, after: JsonObject) {
  const account = await deploy(before);
  const { status, reason, outputs } = await account.updateStack(toTemplate(after));
  assert.equal(status, 'UPDATE_COMPLETE', reason);
  return { ...account, updated: outputs };
}

test('ec2/op_contract_modify_subnet_attribute: MapPublicIpOnLaunch changes in place', async () => {
  const { ids, list } = await update(
    { A: subnet(0) },
    { A: subnet(0, { MapPublicIpOnLaunch: true }) },
  );
  assertMembers((await list('Subnets', { SubnetIds: [ids.A] }))[0], { MapPublicIpOnLaunch: true });
});

test('ec2/op_contract_replace_route: a route changes its target', async () => {
  const network = (target: string) => ({
    A: subnet(0),
    Old: ec2('NetworkInterface', { SubnetId: ref('A') }),
    New: ec2('NetworkInterface', { SubnetId: ref('A') }),
    Table: inVpc('RouteTable'),
    Route: ec2('Route', {
      RouteTableId: ref('Table'),
      DestinationCidrBlock: '10.30.0.0/16',
      NetworkInterfaceId: ref(target),
    }),
  });
  const { ids, list } = await update(network('Old'), network('New'));
  const [{ Routes }] = await list('RouteTables', { RouteTableIds: [ids.Table] });
  assert.deepEqual(pluck(Routes.slice(1), 'NetworkInterfaceId'), [ids.New]);
});

test('ec2/op_contract_replace_route_table_association: a subnet moves under a new association ID', async () => {
  const network = (table: string) => ({
    A: subnet(0),
    Old: inVpc('RouteTable'),
    New: inVpc('RouteTable'),
    Link: ec2('SubnetRouteTableAssociation', { SubnetId: ref('A'), RouteTableId: ref(table) }),
  });
  const { ids, updated, list } = await update(network('Old'), network('New'));
  const [{ Associations }] = await list('RouteTables', { RouteTableIds: [ids.New] });
  assert.notEqual(updated.Link, ids.Link);
  assert.deepEqual(pluck(Associations, 'RouteTableAssociationId'), [updated.Link]);
});

for (const [source, type, member] of [
  ['ec2/op_contract_revoke_security_group_ingress', 'SecurityGroupIngress', 'IpPermissions'],
  ['ec2/op_contract_revoke_security_group_egress', 'SecurityGroupEgress', 'IpPermissionsEgress'],
] as const) {
  test(`${source}: a rule that an update removes is revoked`, async () => {
    const { ids, list } = await update(
      { Group: group({ [type]: [rule('tcp'), rule('udp')] }) },
      { Group: group({ [type]: [rule('udp')] }) },
    );
    const [found] = await list('SecurityGroups', { GroupIds: [ids.Group] });
    assert.deepEqual(listRanges(found[member]), ['udp 0 0']);
  });
}

test('ec2/security_group_all_protocols_egress_in_another_port_form_rejected_as_duplicate: a rule for all protocols is described without ports', async () => {
  const { ids, list } = await deploy({ Group: group({ SecurityGroupEgress: [rule('-1')] }) });
  const [found] = await list('SecurityGroups', { GroupIds: [ids.Group] });
  assert.deepEqual(listRanges(found.IpPermissionsEgress), ['-1']);
});

const INTERNET = {
  Gateway: ec2('InternetGateway'),
  Attachment: inVpc('VPCGatewayAttachment', { InternetGatewayId: ref('Gateway') }),
};

test('ec2/nat_gateway_create_available_delete_lifecycle: a public NAT gateway is created and deleted', async () => {
  const network = { ...INTERNET, A: subnet(0), Address: ec2('EIP') };
  const properties = { SubnetId: ref('A'), AllocationId: getAtt('Address', 'AllocationId') };
  const Nat = ec2('NatGateway', properties, { DependsOn: 'Attachment' });
  const { ids, cfn, updateStack } = await deploy({ ...network, Nat });
  assert.equal((await updateStack(toTemplate(network))).status, 'UPDATE_COMPLETE');
  const { StackEvents } = await cfn('DescribeStackEvents');
  const last = StackEvents.find((event: JsonObject) => event['LogicalResourceId'] === 'Nat');
  assertMembers(last, { PhysicalResourceId: ids.Nat, ResourceStatus: 'DELETE_COMPLETE' });
});

const retain = (resource: JsonObject) => ({ ...resource, DeletionPolicy: 'Retain' });
const hasDependencies = (type: string) => `The ${type} '<id>' has dependencies and cannot be`;
const HAS_DEPENDENT = 'resource <id> has a dependent object';
const KEPT = { Vpc: retain(Vpc), A: retain(subnet(0)) };
const attachment = (vpc: string, gateway: string) =>
  ec2('VPCGatewayAttachment', { VpcId: ref(vpc), InternetGatewayId: ref(gateway) });

for (const [source, Subject, User, others, message] of [
  [
    'ec2/delete_vpc_with_subnet_fails_dependency_violation, ec2/op_contract_delete_vpc',
    Vpc,
    subnet(0, { VpcId: ref('Subject') }),
    {},
    hasDependencies('vpc'),
  ],
  [
    'ec2/delete_vpc_with_attached_igw_dependency_violation_rejected',
    Vpc,
    attachment('Subject', 'Gateway'),
    { Gateway: retain(ec2('InternetGateway')) },
    hasDependencies('vpc'),
  ],
  [
    'ec2/op_contract_delete_internet_gateway_dependency_rejected',
    ec2('InternetGateway'),
    attachment('Vpc', 'Subject'),
    {},
    hasDependencies('internetGateway'),
  ],
  [
    'ec2/nat_gateway_subnet_delete_dependency_violation_rejected',
    subnet(1),
    ec2('NatGateway', { SubnetId: ref('Subject'), ConnectivityType: 'private' }),
    {},
    hasDependencies('subnet'),
  ],
  [
    'ec2/op_contract_delete_subnet',
    subnet(1),
    ec2('NetworkInterface', { SubnetId: ref('Subject') }),
    {},
    hasDependencies('subnet'),
  ],
  [
    'ec2/op_contract_delete_route_table_dependency_rejected',
    inVpc('RouteTable'),
    ec2('SubnetRouteTableAssociation', { SubnetId: ref('A'), RouteTableId: ref('Subject') }),
    {},
    hasDependencies('routeTable'),
  ],
  [
    'ec2/op_contract_delete_network_acl',
    inVpc('NetworkAcl'),
    ec2('SubnetNetworkAclAssociation', { SubnetId: ref('A'), NetworkAclId: ref('Subject') }),
    {},
    hasDependencies('networkAcl'),
  ],
  [
    'ec2/op_contract_delete_security_group_dependency_rejected',
    group(),
    ec2('NetworkInterface', { SubnetId: ref('A'), GroupSet: [ref('Subject')] }),
    {},
    HAS_DEPENDENT,
  ],
  [
    'ec2/security_group_delete_while_in_use_fails',
    group(),
    ec2('Instance', {
      ImageId: 'ami-0a1b2c3d4e5f60718',
      InstanceType: 't3.small',
      SubnetId: ref('A'),
      SecurityGroupIds: [ref('Subject')],
    }),
    {},
    HAS_DEPENDENT,
  ],
] as const) {
  test(`${source}: an ${User.Type} blocks the deletion of an ${Subject.Type} only if it is retained`, async () => {
    await (await deploy({ ...KEPT, ...others, Subject, User })).deleteStack();

    const { ids, cfn, wait } = await deploy({ ...KEPT, ...others, Subject, User: retain(User) });
    await cfn('DeleteStack');
    await wait(60);
    const { StackEvents } = await cfn('DescribeStackEvents');
    assert.equal(StackEvents[0].ResourceStatus, 'DELETE_FAILED');
    const reasons = pluck(StackEvents, 'ResourceStatusReason').join('\n');
    assert(reasons.includes(message.replace('<id>', ids.Subject)), reasons);
  });
}

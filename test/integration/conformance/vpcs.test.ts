import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  ec2,
  formatNetworkTemplate,
  getAtt,
  ref,
  subnet,
  testNetworkRows,
} from '../../support/network-rows.ts';
import { createSession, type DeployOptions, deployText } from '../../support/world.ts';

const FOLDER = 'cloudformation__ec2';
const CIDR_TEST = `${FOLDER}/cfn_cidr_computed_blocks_accepted_by_ec2_and_bad_count_rejected`;
const WEB = { IpProtocol: 'tcp', FromPort: 80, ToPort: 80, CidrIp: '10.8.0.0/16' };

const group = (properties: JsonObject = {}) =>
  ec2('SecurityGroup', { VpcId: ref('Vpc'), GroupDescription: 'Web', ...properties });
const reversedRule = (type: string) => ({
  Group: group(),
  Subject: ec2(type, { GroupId: ref('Group'), ...WEB, FromPort: 90 }),
});
const computedSubnet = (count: number, bits: number) => ({
  Other: ec2('VPC', { CidrBlock: '10.9.0.0/16' }),
  Subject: subnet(0, {
    VpcId: ref('Other'),
    CidrBlock: { 'Fn::Select': [0, { 'Fn::Cidr': [getAtt('Other', 'CidrBlock'), count, bits] }] },
  }),
});
const associate = (vpc: string) => ({
  Table: ec2('RouteTable', { VpcId: ref(vpc) }),
  Subject: ec2('SubnetRouteTableAssociation', { SubnetId: ref('A'), RouteTableId: ref('Table') }),
});
const ipv6Block = (length: number) => ({
  Block: ec2('VPCCidrBlock', { VpcId: ref('Vpc'), AmazonProvidedIpv6CidrBlock: true }),
  Subject: ec2(
    'SubnetCidrBlock',
    { SubnetId: ref('A'), Ipv6CidrBlock: `2001:db8:1234:1a00::/${length}` },
    { DependsOn: 'Block' },
  ),
});
const aclEntry = (blocks: JsonObject) => ({
  Acl: ec2('NetworkAcl', { VpcId: ref('Vpc') }),
  Subject: ec2('NetworkAclEntry', {
    NetworkAclId: ref('Acl'),
    RuleNumber: 10,
    Protocol: -1,
    RuleAction: 'allow',
    ...blocks,
  }),
});
const join = (logicalId: string, name: string) => ({ 'Fn::Join': [',', getAtt(logicalId, name)] });

testNetworkRows({
  'ec2/associate_subnet_cidr_block_non_4_step_prefix_rejected': [
    [
      'a /62 block',
      ipv6Block(62),
      "The CIDR '2001:db8:1234:1a00::/62' must be one of /44, /48, /52, /56, /60, /64",
    ],
    ['a /60 block', ipv6Block(60)],
  ],
  'ec2/create_network_acl_entry_cidr_and_ipv6_cidr_mutually_exclusive_rejected': [
    [
      'an IPv4 and an IPv6 block',
      aclEntry({ CidrBlock: '10.8.0.0/16', Ipv6CidrBlock: '::/0' }),
      'The parameter cidrBlock cannot be used with the parameter ipv6CidrBlock',
    ],
    ['only an IPv6 block', aclEntry({ Ipv6CidrBlock: '::/0' })],
  ],
  'ec2/associate_route_table_cross_vpc_rejected': [
    [
      'a route table of another VPC',
      { Other: ec2('VPC', { CidrBlock: '10.9.0.0/16' }), ...associate('Other') },
      /route table rtb-\w+ and subnet subnet-\w+ belong to different networks/,
    ],
    ['a route table of the same VPC', associate('Vpc')],
  ],
  'ec2/create_nat_gateway_public_without_allocation_id_rejected': [
    [
      'a public gateway without an address',
      { Subject: ec2('NatGateway', { SubnetId: ref('A') }) },
      'AllocationId is required for a NAT Gateway with Connectivity Type public. Please provide the AllocationId and retry the request.',
    ],
  ],
  [CIDR_TEST]: [
    ['a /31 subnet', computedSubnet(2, 1), "The CIDR '10.9.0.0/31' is invalid"],
    ['a /28 subnet', computedSubnet(2, 4)],
  ],
  [`${FOLDER}/deploy_ec2_1_overlapping_subnet_cidr_rejected_and_rolled_back`]: [
    [
      'a block inside another subnet',
      { Subject: { ...subnet(2, { CidrBlock: '10.8.0.64/26' }), DependsOn: 'A' } },
      "The CIDR '10.8.0.64/26' conflicts with another subnet",
    ],
  ],
  [`${FOLDER}/deploy_ec2_security_group_ingress_invalid_port_range_rejected_and_rolled_back`]: [
    ['a reversed range', reversedRule('SecurityGroupIngress'), 'Invalid TCP/UDP port range(90:80)'],
  ],
  [`${FOLDER}/deploy_ec2_security_group_egress_invalid_port_range_rejected_and_rolled_back`]: [
    ['a reversed range', reversedRule('SecurityGroupEgress'), 'Invalid TCP/UDP port range(90:80)'],
  ],
  [`${FOLDER}/deploy_cfn_ec2_security_group_duplicate_inline_ingress_rule_still_blocks_a_later_authorize`]:
    [['a repeated inline rule', { Subject: group({ SecurityGroupIngress: [WEB, WEB] }) }]],
  [`${FOLDER}/cfn_ec2_securitygroup_schema_structure_defers_to_ec2_api_and_warns`]: [
    [
      'no description',
      { Subject: ec2('SecurityGroup', { VpcId: ref('Vpc') }) },
      'The request must contain the parameter GroupDescription',
    ],
    [
      'no protocol',
      { Subject: group({ SecurityGroupEgress: [{ CidrIp: '10.8.0.0/16' }] }) },
      "Invalid value 'null' for protocol. VPC security group rules must specify protocols explicitly.",
    ],
    ['an unknown property', { Subject: group({ Color: 'red' }) }],
    ['a number as the description', { Subject: group({ GroupDescription: 7 }) }],
    [
      'a source group in an egress rule',
      {
        Subject: group({
          SecurityGroupEgress: [{ IpProtocol: '-1', SourceSecurityGroupId: 'sg-0aa1' }],
        }),
      },
      'The SourceSecurityGroupId property has been deprecated for AWS::EC2::SecurityGroup.SecurityGroupEgress. Please use DestinationSecurityGroupId instead',
    ],
  ],
});

async function deploy(
  resources: JsonObject,
  outputs: JsonObject,
  session = createSession(),
  options: DeployOptions = {},
) {
  const { result } = await deployText(session, formatNetworkTemplate(resources, outputs), options);
  assert.match(String(result.status), /^(CREATE|UPDATE)_COMPLETE$/, result.failure?.reason);
  return Object.values(session.world.engine.stacks)[0]?.outputs ?? {};
}

test(`${CIDR_TEST}: a count above 256 is rejected before anything is created`, async () => {
  await assert.rejects(
    deploy(computedSubnet(257, 4), { Id: ref('Vpc') }),
    /invalid count \(257\) of subnets requested\. Count must be 1 to 256/,
  );
});

test(`${CIDR_TEST}: a network interface gets an unreserved address of its subnet`, async () => {
  const resources = {
    B: subnet(1, { CidrBlock: '10.8.1.16/28' }),
    Interface: ec2('NetworkInterface', { SubnetId: ref('B') }),
  };
  for (const seed of [1, 2, 3]) {
    const { Address } = await deploy(
      resources,
      { Address: getAtt('Interface', 'PrimaryPrivateIpAddress') },
      createSession(),
      { seed },
    );
    assert.match(String(Address), /^10\.8\.1\.(2\d|30)$/);
  }
});

test(`${FOLDER}/deploy_ec2_interface_vpc_endpoint_dns_entries_match_getatt_and_delete: a regional and a zonal entry share a hosted zone`, async () => {
  const Endpoint = ec2('VPCEndpoint', {
    VpcId: ref('Vpc'),
    VpcEndpointType: 'Interface',
    ServiceName: 'com.amazonaws.us-east-1.logs',
    SubnetIds: [ref('B')],
  });
  const { Entries } = await deploy({ Endpoint }, { Entries: join('Endpoint', 'DnsEntries') });
  assert.match(
    String(Entries),
    /^(Z\w+:vpce-\w+-\w{8})(\.logs\.[\w-]+\.vpce\.amazonaws\.com),\1-[\w-]+\db\2$/,
  );
});

test(`${FOLDER}/cfn_ec2_vpc_gateway_attachment_swap_gateway_in_place_then_delete: another gateway keeps the attachment`, async () => {
  const session = createSession();
  for (const name of ['Old', 'New']) {
    const Attachment = ec2('VPCGatewayAttachment', {
      VpcId: ref('Vpc'),
      InternetGatewayId: ref(name),
    });
    const ids = await deploy(
      { [name]: ec2('InternetGateway'), Attachment },
      { Id: ref('Attachment'), Vpc: ref('Vpc') },
      session,
    );
    assert.equal(ids['Id'], `IGW|${ids['Vpc']}`);
  }
  assert.equal(countResources(session, 'InternetGateway'), 1);
});

const RETAIN = { UpdateReplacePolicy: 'Retain' };
const Table = ec2('RouteTable', { VpcId: ref('Vpc') });

function countResources({ world }: ReturnType<typeof createSession>, type: string): number {
  return Object.keys(Object.values(world.accounts)[0]?.other.resources[`AWS::EC2::${type}`] ?? {})
    .length;
}

test(`${FOLDER}/cfn_ec2_route_retarget_in_place_replace_retained_then_delete: only a new destination replaces a route`, async () => {
  const session = createSession();
  const update = (DestinationCidrBlock: string, NatGatewayId: string) => {
    const Route = ec2(
      'Route',
      { RouteTableId: ref('Table'), DestinationCidrBlock, NatGatewayId },
      RETAIN,
    );
    return deploy(
      { Table, Route },
      { Id: ref('Route'), Block: getAtt('Route', 'CidrBlock') },
      session,
    );
  };
  const first = await update('10.20.0.0/16', 'nat-0aa1');
  assert.deepEqual(await update('10.20.0.0/16', 'nat-0bb2'), first);
  assert.equal((await update('10.21.0.0/16', 'nat-0bb2'))['Block'], '10.21.0.0/16');
  assert.equal(countResources(session, 'Route'), 2);
});

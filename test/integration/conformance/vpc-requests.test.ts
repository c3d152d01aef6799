/** EC2 requests that a template makes. Each title cites the test that verifies the answer. */
import type { JsonObject } from '../../../src/base/common/index.ts';
import { ec2, getAtt, ref, subnet, testNetworkRows } from '../../support/network-rows.ts';

const vpc = (CidrBlock: string) => ({ Subject: ec2('VPC', { CidrBlock }) });
const after = (DependsOn: string, resource: JsonObject) => ({ ...resource, DependsOn });

const INTERNET = {
  Gateway: ec2('InternetGateway'),
  Attachment: ec2('VPCGatewayAttachment', { VpcId: ref('Vpc'), InternetGatewayId: ref('Gateway') }),
};
const attach = (vpcId: string, gateway: string) => ({
  ...INTERNET,
  Other: ec2('VPC', { CidrBlock: '10.9.0.0/16' }),
  Second: ec2('InternetGateway'),
  Subject: after(
    'Attachment',
    ec2('VPCGatewayAttachment', { VpcId: ref(vpcId), InternetGatewayId: ref(gateway) }),
  ),
});
const NAT = {
  Address: ec2('EIP'),
  Subject: ec2('NatGateway', {
    SubnetId: ref('A'),
    AllocationId: getAtt('Address', 'AllocationId'),
  }),
};

const privateDns = (settings: JsonObject) => ({
  Other: ec2('VPC', { CidrBlock: '10.9.0.0/16', ...settings }),
  Subject: ec2('VPCEndpoint', {
    VpcId: ref('Other'),
    VpcEndpointType: 'Interface',
    ServiceName: 'com.amazonaws.us-east-1.logs',
    PrivateDnsEnabled: true,
  }),
});

const route = (DestinationCidrBlock: string, target: JsonObject) =>
  ec2('Route', { RouteTableId: ref('Table'), DestinationCidrBlock, ...target });
const secondRoute = (destination: string) => ({
  Table: ec2('RouteTable', { VpcId: ref('Vpc') }),
  First: route('0.0.0.0/0', { NatGatewayId: 'nat-0aa1' }),
  Subject: after('First', route(destination, { NatGatewayId: 'nat-0bb2' })),
});

const ENTRY = {
  NetworkAclId: ref('Acl'),
  RuleNumber: 10,
  Protocol: 6,
  RuleAction: 'allow',
  PortRange: { From: 443, To: 443 },
};
const entry = (properties: JsonObject) => ({
  Acl: ec2('NetworkAcl', { VpcId: ref('Vpc') }),
  Subject: ec2('NetworkAclEntry', { ...ENTRY, ...properties }),
});
const ANYWHERE = { CidrBlock: '0.0.0.0/0' };
function secondEntry(properties: JsonObject) {
  const { Acl, Subject } = entry({ ...ANYWHERE, ...properties });
  return { Acl, First: entry(ANYWHERE).Subject, Subject: after('First', Subject) };
}
const ENTRY_EXISTS = 'The network acl entry identified by 10 already exists.';

const group = (properties: JsonObject) =>
  ec2('SecurityGroup', { VpcId: ref('Vpc'), GroupDescription: 'Web', ...properties });
const rule = (IpProtocol: string, port = 0, peer: JsonObject = { CidrIp: '10.8.0.0/16' }) => ({
  Subject: group({ SecurityGroupIngress: [{ IpProtocol, FromPort: port, ToPort: port, ...peer }] }),
});
const ICMPV6_PORTS = 'When protocol is 58 and remote-ip-range is specified, port range must';

const IPV6 = {
  Block: ec2('VPCCidrBlock', { VpcId: ref('Vpc'), AmazonProvidedIpv6CidrBlock: true }),
};
const dualStack = (index: number, block: number, bits = 64) => {
  const all = { 'Fn::Select': [0, getAtt('Vpc', 'Ipv6CidrBlocks')] };
  return subnet(index, {
    Ipv6CidrBlock: { 'Fn::Select': [block, { 'Fn::Cidr': [all, 4, bits] }] },
  });
};
const secondDualStack = (block: number, bits?: number) => ({
  ...IPV6,
  First: after('Block', dualStack(2, 0)),
  Subject: after('First', dualStack(3, block, bits)),
});

testNetworkRows({
  'ec2/op_vpc_cidr_out_of_range_rejected': [
    ['a /15 VPC', vpc('10.20.0.0/15'), 'CidrBlock'],
    ['a /29 VPC', vpc('10.20.0.0/29'), 'CidrBlock'],
    ['a /28 VPC', vpc('10.20.0.0/28')],
  ],
  'ec2/subnet_cidr_outside_vpc_range_fails': [
    [
      'a subnet outside its VPC',
      { Subject: subnet(2, { CidrBlock: '172.20.0.0/24' }) },
      "The CIDR '172.20.0.0/24' is invalid.",
    ],
  ],
  'ec2/subnet_cidr_overlap_conflict_fails': [
    [
      'half of another subnet',
      { Subject: after('B', subnet(2, { CidrBlock: '10.8.1.0/25' })) },
      "The CIDR '10.8.1.0/25' conflicts with another subnet",
    ],
  ],
  'ec2/vpc_secondary_cidr_block_association_lifecycle': [
    [
      'a subnet in a secondary block',
      {
        Block: ec2('VPCCidrBlock', { VpcId: ref('Vpc'), CidrBlock: '10.9.0.0/16' }),
        Subject: after('Block', subnet(2, { CidrBlock: '10.9.0.0/24' })),
      },
    ],
  ],
  'ec2/create_subnet_ipv6_cidr_overlap_and_non_64_prefix_rejected': [
    ['the next /64', secondDualStack(1)],
    ['the same /64', secondDualStack(0), /The IPv6 CIDR '\S+\/64' conflicts with another subnet/],
    ['a /63', secondDualStack(2, 65), /invalid value for parameter ipv6-cidr-block: \S+\/63/],
    ['a /65', secondDualStack(2, 63), /invalid value for parameter ipv6-cidr-block: \S+\/65/],
  ],
  'ec2/create_subnet_rejects_an_ipv6_cidr_block_in_a_vpc_with_no_ipv6_association': [
    [
      'an IPv6 subnet in an IPv4 VPC',
      { Subject: subnet(2, { Ipv6CidrBlock: '2001:db8:7::/64' }) },
      "The IPv6 CIDR '2001:db8:7::/64' is invalid.",
    ],
    [
      'an IPv6 subnet in an external VPC',
      { Subject: subnet(2, { VpcId: 'vpc-0aa1', Ipv6CidrBlock: '2001:db8:7::/64' }) },
    ],
  ],
  'ec2/op_contract_attach_internet_gateway': [
    ['a second gateway of a VPC', attach('Vpc', 'Second'), /already/],
    [
      'a second VPC of a gateway',
      attach('Other', 'Gateway'),
      /resource igw-\w+ is already attached to network vpc-/,
    ],
  ],
  'ec2/create_egress_only_internet_gateway_contract': [
    [
      'a gateway of a VPC without IPv6',
      { Subject: ec2('EgressOnlyInternetGateway', { VpcId: ref('Vpc') }) },
    ],
  ],
  'ec2/create_nat_gateway': [
    [
      'a NAT gateway behind an internet gateway',
      { ...INTERNET, ...NAT, Subject: after('Attachment', NAT.Subject) },
    ],
    ['a NAT gateway without one', NAT, 'has no Internet gateway attached'],
  ],
  'ec2/op_contract_create_vpc_endpoint': [
    [
      'a gateway endpoint with a route table',
      {
        Table: ec2('RouteTable', { VpcId: ref('Vpc') }),
        Subject: ec2('VPCEndpoint', {
          VpcId: ref('Vpc'),
          ServiceName: { 'Fn::Join': ['.', ['com.amazonaws', ref('AWS::Region'), 's3']] },
          RouteTableIds: [ref('Table')],
        }),
      },
    ],
  ],
  'ec2/modify_vpc_attribute_dns_hostnames_independent_of_dns_support': [
    ['private DNS with only hostnames enabled', privateDns({ EnableDnsHostnames: true })],
    [
      'private DNS with only support enabled',
      privateDns({ EnableDnsSupport: true }),
      'enableDnsHostnames',
    ],
  ],
  'ec2/route_creation_duplicate_destination_rejected': [
    ['a second target for a destination', secondRoute('0.0.0.0/0'), 'already exists'],
    ['a second destination', secondRoute('10.30.0.0/16')],
  ],
  'ec2/network_acl_entry_rule_number_out_of_range_rejected': [
    [
      'rule number 32767',
      entry({ ...ANYWHERE, RuleNumber: 32767 }),
      'Value (32767) for parameter ruleNumber is invalid. Rulenumber must be in range 1..32766',
    ],
    ['rule number 32766', entry({ ...ANYWHERE, RuleNumber: 32766 })],
  ],
  'ec2/network_acl_entry_malformed_ipv6_cidr_rejected': [
    ['a /130', entry({ Ipv6CidrBlock: '::/130' }), 'CIDR block ::/130 is malformed'],
    ['a /48', entry({ Ipv6CidrBlock: '2001:db8:7::/48' })],
  ],
  'ec2/network_acl_entry_ipv6_cidr_and_icmp_type_code_round_trip': [
    [
      'an ICMP entry without ports',
      entry({
        ...ANYWHERE,
        Protocol: 1,
        Icmp: { Type: 3, Code: -1 },
        PortRange: ref('AWS::NoValue'),
      }),
    ],
  ],
  'ec2/create_network_acl_entry': [
    ['a used number with another action', secondEntry({ RuleAction: 'deny' }), ENTRY_EXISTS],
    [
      'a used number with other ports',
      secondEntry({ PortRange: { From: 80, To: 80 } }),
      ENTRY_EXISTS,
    ],
    ['a used number in the other direction', secondEntry({ Egress: true, RuleAction: 'deny' })],
  ],
  'ec2/network_acl_entry_create_duplicate_delete': [
    ['a used number with another block', secondEntry({ CidrBlock: '10.8.0.0/16' }), ENTRY_EXISTS],
    ['an identical entry', secondEntry({ Egress: 'false', Protocol: '6' })],
  ],
  'ec2/op_malformed_security_group_cidr_rejected': [
    [
      'an address without a prefix',
      rule('tcp', 80, { CidrIp: '10.8.0.9' }),
      'CIDR block 10.8.0.9 is malformed',
    ],
  ],
  'ec2/security_group_unknown_protocol_or_icmpv6_zero_ports_rejected': [
    ...['gre', '300', '-3'].map(
      (name) =>
        [
          `protocol ${name}`,
          rule(name),
          `Invalid value '${name}' for IP protocol. Unknown protocol.`,
        ] as const,
    ),
    ['icmpv6 with ports and an IPv4 block', rule('icmpv6'), ICMPV6_PORTS],
    ['protocol 58 with ports and an IPv4 block', rule('58'), ICMPV6_PORTS],
    ['icmpv6 with all types', rule('icmpv6', -1)],
    ['icmpv6 with an IPv6 block', rule('icmpv6', 0, { CidrIpv6: '::/0' })],
    ['protocol 47', rule('47')],
  ],
  'ec2/security_group_duplicate_name_concurrent': [
    [
      'a used group name',
      { First: group({ GroupName: 'web' }), Subject: after('First', group({ GroupName: 'web' })) },
      /The security group 'web' already exists for VPC 'vpc-\w+'/,
    ],
  ],
});

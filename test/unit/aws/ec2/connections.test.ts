import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  checkConnection,
  type Ec2State,
  type NetworkLocation,
} from '../../../../src/aws/ec2/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { createTopology, formatReachability, type Network, VPC } from './network.ts';

/** Whether a load balancer reaches port 8080 of a task. */
interface Row {
  readonly rule: string;
  readonly from?: NetworkLocation;
  readonly to?: NetworkLocation;
  readonly with?: Network;
  readonly given?: Partial<Ec2State>;
  readonly expected: string;
}

const VpcId = 'vpc-1';
const LOCAL = 'by the local route of the VPC';
const BALANCER: NetworkLocation = { subnets: ['subnet-public'], securityGroups: ['sg-balancer'] };
const NETWORK_BALANCER: NetworkLocation = { subnets: ['subnet-public'], securityGroups: null };
const TASK: NetworkLocation = { subnets: ['subnet-nat'], securityGroups: ['sg-task'] };

const PORT = { IpProtocol: 'tcp', FromPort: 8080, ToPort: 8080 };
function withIngress(...SecurityGroupIngress: JsonObject[]): Network {
  return { 'SecurityGroup sg-task': { VpcId, SecurityGroupIngress } };
}
const FROM_BALANCER = withIngress({ ...PORT, SourceSecurityGroupId: 'sg-balancer' });
const OTHER_VPC: Network = {
  'VPC vpc-2': { CidrBlock: '10.2.0.0/16' },
  'Subnet subnet-far': { VpcId: 'vpc-2', CidrBlock: '10.2.1.0/24' },
  'SubnetRouteTableAssociation 4': { SubnetId: 'subnet-far', RouteTableId: 'rtb-far' },
  'RouteTable rtb-far': { VpcId: 'vpc-2' },
  'SecurityGroup sg-task': {
    VpcId: 'vpc-2',
    SecurityGroupIngress: [{ ...PORT, CidrIp: '10.0.0.0/8' }],
  },
};
const FAR: NetworkLocation = { subnets: ['subnet-far'], securityGroups: ['sg-task'] };
const PEERING = { VpcPeeringConnectionId: 'pcx-1' };

const rows: readonly Row[] = [
  { rule: 'a group allows the group it names', with: FROM_BALANCER, expected: LOCAL },
  {
    rule: 'standalone ingress rules apply',
    with: {
      'SecurityGroupIngress 1': {
        ...PORT,
        GroupId: 'sg-task',
        SourceSecurityGroupId: 'sg-balancer',
      },
    },
    expected: LOCAL,
  },
  {
    rule: 'a group without rules allows nothing',
    expected:
      'security group sg-task does not allow inbound TCP 8080 from sg-balancer (sg-task: SecurityGroupIngress)',
  },
  {
    rule: 'a rule for another port allows nothing',
    with: withIngress({ ...PORT, FromPort: 80, ToPort: 80, CidrIp: '0.0.0.0/0' }),
    expected:
      'security group sg-task does not allow inbound TCP 8080 from sg-balancer (sg-task: SecurityGroupIngress)',
  },
  {
    rule: 'the load balancer’s group must allow egress',
    with: {
      ...FROM_BALANCER,
      'SecurityGroup sg-balancer': {
        VpcId,
        SecurityGroupEgress: [{ ...PORT, FromPort: 80, CidrIp: '10.0.9.0/24' }],
      },
    },
    expected:
      'security group sg-balancer does not allow outbound TCP 8080 to sg-task (sg-balancer: SecurityGroupEgress)',
  },
  {
    rule: 'a range allows the subnets in it',
    with: withIngress({ ...PORT, CidrIp: '10.0.0.0/16' }),
    expected: LOCAL,
  },
  {
    rule: 'a range does not allow others',
    with: withIngress({ ...PORT, CidrIp: '10.1.0.0/16' }),
    expected:
      'security group sg-task does not allow inbound TCP 8080 from sg-balancer (sg-task: SecurityGroupIngress)',
  },
  {
    rule: 'a load balancer without security groups matches a CIDR rule',
    from: NETWORK_BALANCER,
    with: withIngress({ ...PORT, CidrIp: '10.0.0.0/24' }),
    expected: LOCAL,
  },
  {
    rule: 'a load balancer without security groups does not match a source group rule',
    from: NETWORK_BALANCER,
    with: FROM_BALANCER,
    expected:
      'security group sg-task does not allow inbound TCP 8080 from subnet-public (sg-task: SecurityGroupIngress)',
  },
  {
    rule: 'a range may include unknown subnets',
    from: { subnets: ['subnet-0aa1'], securityGroups: null },
    with: withIngress({ ...PORT, CidrIp: '10.20.0.0/16' }),
    expected: `${LOCAL}; assumed: The rule for 10.20.0.0/16 in security group sg-task covers subnet-0aa1`,
  },
  {
    rule: 'the external VPC’s range determines the match',
    from: { subnets: ['subnet-0aa1'], securityGroups: null },
    with: withIngress({ ...PORT, CidrIp: '10.20.0.0/16' }),
    given: { vpcCidr: '10.30.0.0/16' },
    expected:
      'security group sg-task does not allow inbound TCP 8080 from subnet-0aa1 (sg-task: SecurityGroupIngress)',
  },
  {
    rule: 'a looked-up subnet can match a range',
    from: { subnets: ['subnet-0aa1'], securityGroups: null },
    with: withIngress({ ...PORT, CidrIp: '10.20.0.0/16' }),
    given: { lookedUp: { 'subnet-0aa1': { block: '10.20.64.0/19' } } },
    expected: LOCAL,
  },
  {
    rule: 'a looked-up subnet can be outside a range',
    from: { subnets: ['subnet-0aa1'], securityGroups: null },
    with: withIngress({ ...PORT, CidrIp: '10.0.0.0/16' }),
    given: { lookedUp: { 'subnet-0aa1': { block: '10.20.64.0/19' } } },
    expected:
      'security group sg-task does not allow inbound TCP 8080 from subnet-0aa1 (sg-task: SecurityGroupIngress)',
  },
  {
    rule: 'a group outside the templates allows everything',
    to: { subnets: ['subnet-nat'], securityGroups: ['sg-old'] },
    expected: `${LOCAL}; assumed: Security group sg-old allows the required inbound traffic`,
  },
  {
    rule: 'the default security group allows only its own members',
    to: { subnets: ['subnet-nat'], securityGroups: [] },
    expected:
      'security group sg-default does not allow inbound TCP 8080 from sg-balancer (sg-default: SecurityGroupIngress)',
  },
  {
    rule: 'the network ACL of the target subnet applies',
    with: {
      ...FROM_BALANCER,
      'NetworkAcl acl-1': { VpcId },
      'SubnetNetworkAclAssociation 1': { SubnetId: 'subnet-nat', NetworkAclId: 'acl-1' },
    },
    expected: 'network ACL acl-1 blocks TCP 8080 from sg-balancer (acl-1)',
  },
  {
    rule: 'one subnet that connects is enough',
    from: { ...BALANCER, subnets: ['subnet-isolated', 'subnet-public'] },
    with: {
      ...FROM_BALANCER,
      'NetworkAcl acl-1': { VpcId },
      'SubnetNetworkAclAssociation 1': { SubnetId: 'subnet-isolated', NetworkAclId: 'acl-1' },
    },
    expected: LOCAL,
  },
  {
    rule: 'two VPCs need a route',
    to: FAR,
    with: OTHER_VPC,
    expected:
      'route table rtb-public of subnet-public has no route to sg-task, which is in another VPC (rtb-public)',
  },
  {
    rule: 'peering with routes on both sides connects two VPCs',
    to: FAR,
    with: {
      ...OTHER_VPC,
      'Route 3': {
        RouteTableId: 'rtb-public',
        DestinationCidrBlock: '10.2.0.0/16',
        ...PEERING,
      },
      'Route 4': { RouteTableId: 'rtb-far', DestinationCidrBlock: '10.0.0.0/16', ...PEERING },
    },
    expected: 'by pcx-1',
  },
];

for (const row of rows) {
  test(`connects: ${row.rule}`, () => {
    const balancer: Network = { 'SecurityGroup sg-balancer': { VpcId } };
    const topology = createTopology({ ...VPC, ...balancer, ...row.with }, row.given);
    assert.equal(
      formatReachability(checkConnection(topology, row.from ?? BALANCER, row.to ?? TASK, 8080)),
      row.expected,
    );
  });
}

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResourceStore, putResource } from '../../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import { checkDependents } from '../../../../../src/cloudformation/resources/generic/validation.ts';

const ELB = 'AWS::ElasticLoadBalancingV2';

interface Row {
  readonly what: string;
  readonly type: string;
  readonly by: readonly [type: string, model: JsonObject];
  readonly expected?: RegExp;
}

const group = (name: string) => [{ ForwardConfig: { TargetGroups: [{ TargetGroupArn: name }] } }];

const rows: readonly Row[] = [
  {
    what: 'a VPC with a subnet',
    type: 'AWS::EC2::VPC',
    by: ['AWS::EC2::Subnet', { VpcId: 'it' }],
    expected: /^The vpc 'it' has dependencies and cannot be deleted\.$/,
  },
  { what: 'an unrelated VPC', type: 'AWS::EC2::VPC', by: ['AWS::EC2::Subnet', { VpcId: 'other' }] },
  {
    what: 'a subnet with an endpoint, in a list',
    type: 'AWS::EC2::Subnet',
    by: ['AWS::EC2::VPCEndpoint', { SubnetIds: ['other', 'it'] }],
    expected: /^The subnet 'it' has dependencies/,
  },
  {
    what: 'a security group that another refers to',
    type: 'AWS::EC2::SecurityGroup',
    by: [
      'AWS::EC2::SecurityGroup',
      { SecurityGroupIngress: [{ CidrIp: '10.0.0.0/8' }, { SourceSecurityGroupId: 'it' }] },
    ],
    expected: /^resource it has a dependent object$/,
  },
  {
    what: 'a target group of a weighted rule',
    type: `${ELB}::TargetGroup`,
    by: [`${ELB}::ListenerRule`, { Actions: group('it') }],
    expected: /^Target group 'it' is currently in use by a listener or a rule$/,
  },
  {
    what: 'a security group that a function uses',
    type: 'AWS::EC2::SecurityGroup',
    by: ['AWS::Lambda::Function', { VpcConfig: { SecurityGroupIds: ['it'] } }],
    expected: /^resource it has a dependent object$/,
  },
  {
    what: 'a subnet with a group of instances',
    type: 'AWS::EC2::Subnet',
    by: ['AWS::AutoScaling::AutoScalingGroup', { VPCZoneIdentifier: ['it'], MinSize: '1' }],
    expected: /^The subnet 'it' has dependencies/,
  },
  {
    what: 'a subnet with an empty group of instances',
    type: 'AWS::EC2::Subnet',
    by: ['AWS::AutoScaling::AutoScalingGroup', { VPCZoneIdentifier: ['it'], MinSize: '0' }],
  },
  {
    what: 'a subnet in an unused subnet group',
    type: 'AWS::EC2::Subnet',
    by: ['AWS::RDS::DBSubnetGroup', { SubnetIds: ['it'] }],
  },
  {
    what: 'a subnet group in use',
    type: 'AWS::RDS::DBSubnetGroup',
    by: ['AWS::RDS::DBInstance', { DBSubnetGroupName: 'it' }],
    expected: /^Cannot delete the subnet group 'it' because/,
  },
  {
    what: 'a parameter group in use',
    type: 'AWS::RDS::DBParameterGroup',
    by: ['AWS::RDS::DBInstance', { DBParameterGroupName: 'it' }],
    expected: /^One or more database instances are still members of this parameter group it, so /,
  },
  {
    what: 'a certificate in use',
    type: 'AWS::CertificateManager::Certificate',
    by: [`${ELB}::Listener`, { Certificates: [{ CertificateArn: 'it' }] }],
    expected: /^Certificate it .*is in use/,
  },
  {
    what: 'a role in an instance profile',
    type: 'AWS::IAM::Role',
    by: ['AWS::IAM::InstanceProfile', { Roles: ['it'] }],
    expected: /must remove roles from instance profile first/,
  },
  {
    what: 'a type without dependents',
    type: 'AWS::SNS::Topic',
    by: ['AWS::SNS::Subscription', {}],
  },
];

for (const { what, type, by, expected } of rows) {
  test(`deleting ${what} ${expected === undefined ? 'succeeds' : 'fails'}`, () => {
    const store = createResourceStore();
    putResource(store, type, 'it', {});
    putResource(store, by[0], 'its user', by[1]);
    const message = checkDependents(type, 'it', store)?.message;
    if (expected === undefined) assert.equal(message, undefined);
    else assert.match(message ?? '', expected);
  });
}

test('deleting a self-referencing security group succeeds', () => {
  const store = createResourceStore();
  const rules = [{ SourceSecurityGroupId: 'it' }];
  putResource(store, 'AWS::EC2::SecurityGroup', 'it', { SecurityGroupIngress: rules });
  assert.equal(checkDependents('AWS::EC2::SecurityGroup', 'it', store), undefined);
});

test('deleting a subnet that a database uses fails', () => {
  const store = createResourceStore();
  putResource(store, 'AWS::RDS::DBSubnetGroup', 'both', { SubnetIds: ['it', 'other'] });
  putResource(store, 'AWS::RDS::DBInstance', 'db', { DBSubnetGroupName: 'both' });
  assert.match(checkDependents('AWS::EC2::Subnet', 'it', store)?.message ?? '', /has dependencies/);
});

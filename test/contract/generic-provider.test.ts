import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import { assertDefined } from '../../src/base/common/index.ts';
import { createGenericProvider } from '../../src/cloudformation/resources/generic/provider.ts';
import { openRegistry } from '../../src/cloudformation/schemas/index.ts';
import { createGenericContexts } from '../support/generic-resources.ts';
import {
  assertSuccess,
  createProviderDriver,
  errorCode,
  type ProviderSubject,
  testProviderContract,
} from '../support/provider-contract.ts';
import { ROOT } from '../support/root.ts';

const registry = openRegistry(ROOT);

/** Valid identity, trust and bucket policies. */
const ALLOW = { Effect: 'Allow', Action: 's3:GetObject', Resource: '*' };
const POLICY = { Statement: [ALLOW] };
const TRUST = { Statement: [{ Effect: 'Allow', Action: 'sts:AssumeRole', Principal: '*' }] };
const OPEN = { Statement: [{ ...ALLOW, Principal: '*' }] };

const ON_DEMAND = { BillingMode: 'PAY_PER_REQUEST' };

/** Types identified by name, ID, ARN, URL or parent. */
const NODE = { Runtime: 'nodejs22.x', Handler: 'index.handler' };

const TYPES: readonly { readonly type: string; readonly desired?: JsonObject }[] = [
  { type: 'AWS::ApplicationAutoScaling::ScalingPolicy', desired: { PolicyName: 'p' } },
  {
    type: 'AWS::AutoScaling::AutoScalingGroup',
    desired: {
      MinSize: '1',
      MaxSize: '2',
      VPCZoneIdentifier: ['subnet-1'],
      LaunchConfigurationName: 'hosts',
    },
  },
  { type: 'AWS::CertificateManager::Certificate', desired: { DomainName: 'example.com' } },
  { type: 'AWS::CloudFront::Distribution' },
  { type: 'AWS::CloudWatch::Alarm', desired: { AlarmName: 'high' } },
  { type: 'AWS::Cognito::UserPool' },
  { type: 'AWS::DynamoDB::Table', desired: { TableName: 'orders', ...ON_DEMAND } },
  { type: 'AWS::EC2::EIP' },
  { type: 'AWS::EC2::InternetGateway' },
  { type: 'AWS::EC2::LaunchTemplate' },
  { type: 'AWS::EC2::NatGateway', desired: { SubnetId: 'subnet-1', AllocationId: 'e' } },
  {
    type: 'AWS::EC2::Route',
    desired: { RouteTableId: 'rtb-1', DestinationCidrBlock: '0.0.0.0/0', NatGatewayId: 'n' },
  },
  { type: 'AWS::EC2::RouteTable', desired: { VpcId: 'vpc-1' } },
  { type: 'AWS::EC2::SecurityGroup', desired: { GroupDescription: 'd', VpcId: 'vpc-1' } },
  { type: 'AWS::EC2::Subnet', desired: { VpcId: 'vpc-1', CidrBlock: '10.0.1.0/24' } },
  {
    type: 'AWS::EC2::SubnetRouteTableAssociation',
    desired: { SubnetId: 'subnet-1', RouteTableId: 'r' },
  },
  { type: 'AWS::EC2::VPC', desired: { CidrBlock: '10.0.0.0/16' } },
  { type: 'AWS::EC2::VPCEndpoint', desired: { VpcId: 'vpc-1', ServiceName: 's3' } },
  { type: 'AWS::EC2::VPCGatewayAttachment', desired: { VpcId: 'vpc-1', InternetGatewayId: 'i' } },
  { type: 'AWS::ECR::Repository' },
  { type: 'AWS::EFS::FileSystem' },
  {
    type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
    desired: { Subnets: ['subnet-a', 'subnet-b'] },
  },
  {
    type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
    desired: { Port: 80, Protocol: 'HTTP', VpcId: 'vpc-1' },
  },
  { type: 'AWS::Events::Rule', desired: { ScheduleExpression: 'rate(1 day)' } },
  { type: 'AWS::IAM::InstanceProfile', desired: { Roles: ['r'] } },
  { type: 'AWS::IAM::ManagedPolicy', desired: { PolicyDocument: POLICY } },
  { type: 'AWS::IAM::Policy', desired: { PolicyName: 'p', PolicyDocument: POLICY, Roles: ['r'] } },
  { type: 'AWS::IAM::Role', desired: { AssumeRolePolicyDocument: TRUST } },
  { type: 'AWS::KMS::Key' },
  { type: 'AWS::Lambda::Function', desired: { Code: {}, Role: 'arn:r', ...NODE } },
  { type: 'AWS::Lambda::Permission', desired: { FunctionName: 'f' } },
  { type: 'AWS::Logs::LogGroup', desired: { RetentionInDays: 7 } },
  { type: 'AWS::RDS::DBInstance' },
  {
    type: 'AWS::Route53::RecordSet',
    desired: { Name: 'a.example.com', Type: 'A', AliasTarget: {} },
  },
  { type: 'AWS::S3::Bucket' },
  { type: 'AWS::S3::BucketPolicy', desired: { Bucket: 'b', PolicyDocument: OPEN } },
  { type: 'AWS::SNS::Topic' },
  { type: 'AWS::SQS::Queue' },
  { type: 'AWS::SSM::Parameter', desired: { Type: 'String', Value: 'v' } },
  { type: 'AWS::SecretsManager::Secret' },
  { type: 'AWS::ServiceDiscovery::PrivateDnsNamespace', desired: { Name: 'local', Vpc: 'vpc-1' } },
  { type: 'AWS::StepFunctions::StateMachine', desired: { RoleArn: 'arn:r' } },
  { type: 'AWS::WAFv2::WebACL', desired: { Scope: 'REGIONAL' } },
  { type: 'AWS::CDK::Metadata', desired: { Analytics: 'x' } },
  { type: 'AWS::CloudFormation::WaitConditionHandle' },
];

function subject(type: string): ProviderSubject {
  const facts = assertDefined(registry.facts(type), `${type} is known`);
  const context = createGenericContexts(type)();
  return { facts, provider: createGenericProvider(facts, context) };
}

function setUp(type: string, desired: JsonObject) {
  return createProviderDriver(subject(type), desired);
}

for (const { type, desired = {} } of TYPES)
  testProviderContract(type, desired, () => subject(type));

/** Types with user-defined identifiers, which can conflict. */
const FIXED = [
  { type: 'AWS::CloudWatch::Alarm', desired: { AlarmName: 'high' } },
  { type: 'AWS::DynamoDB::Table', desired: { TableName: 'orders', ...ON_DEMAND } },
  { type: 'AWS::ECR::Repository', desired: { RepositoryName: 'api' } },
  { type: 'AWS::Events::Rule', desired: { Name: 'nightly' } },
  {
    type: 'AWS::EC2::Route',
    desired: { RouteTableId: 'r', DestinationCidrBlock: '0.0.0.0/0', NatGatewayId: 'n' },
  },
  { type: 'AWS::IAM::Role', desired: { RoleName: 'task' } },
  { type: 'AWS::Logs::LogGroup', desired: { LogGroupName: '/ecs/api' } },
  { type: 'AWS::S3::Bucket', desired: { BucketName: 'assets' } },
  { type: 'AWS::S3::BucketPolicy', desired: { Bucket: 'assets' } },
  { type: 'AWS::SNS::Topic', desired: { TopicName: 'alerts' } },
  { type: 'AWS::SQS::Queue', desired: { QueueName: 'orders' } },
];
for (const { type, desired } of FIXED) {
  test(`R6: a second ${type} of the same identifier already exists`, () => {
    const { provider, request } = setUp(type, desired);
    assertSuccess(provider.create(request()));
    const second = provider.create(request({ clientRequestToken: 'second' }));
    assert.equal(errorCode(second), 'AlreadyExists');
    assert.equal(provider.list().length, 1);
  });
}

test('R7: an update rejects a create-only change', () => {
  const { provider, request } = setUp('AWS::EC2::Subnet', { VpcId: 'vpc-1' });
  const previous = assertSuccess(provider.create(request()));
  const event = provider.update?.(request({ desired: { VpcId: 'vpc-2' }, previous }));
  assert.equal(errorCode(event), 'NotUpdatable');
});

test('R13: an update rejects a change that the service cannot make, which forces replacement', () => {
  const keyed = (name: string) => ({
    TableName: 'orders',
    KeySchema: [{ AttributeName: name, KeyType: 'HASH' }],
    ...ON_DEMAND,
  });
  const { provider, request } = setUp('AWS::DynamoDB::Table', keyed('id'));
  const previous = assertSuccess(provider.create(request()));
  const event = provider.update?.(request({ desired: keyed('order'), previous }));
  assert.equal(errorCode(event), 'NotUpdatable');
});

test('R7: a list is replaced in full', () => {
  const tags = [{ Key: 'a', Value: '1' }];
  const { provider, request } = setUp('AWS::SNS::Topic', { Tags: [...tags, ...tags] });
  const previous = assertSuccess(provider.create(request()));
  const after = assertSuccess(provider.update?.(request({ desired: { Tags: tags }, previous })));
  assert.deepEqual(after['Tags'], tags);
});

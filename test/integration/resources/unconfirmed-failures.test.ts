import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';

async function deployResources(t: TestContext, resources: string, invent = false) {
  const folder = createTempDir(t);
  const target = join(folder, 'shop.yml');
  writeFileSync(target, `Resources:\n${resources}`);
  const { result } = await deploy({
    target,
    invent,
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
    capabilities: ['CAPABILITY_IAM'],
  });
  const findings = result.diagnosis.map((f) => `${f.severity} ${f.code} ${f.title}. ${f.hint}`);
  return { verdict: result.verdict, text: [...findings, ...result.assumptions].join('\n') };
}

const resource = (type: string, properties: string) =>
  `  It: { Type: '${type}', Properties: { ${properties} } }\n`;
const lambda = (code: string) =>
  resource(
    'AWS::Lambda::Function',
    `Runtime: python3.13, Handler: a.b, Role: 'arn:aws:iam::000000000000:role/a', Code: ${code}`,
  );
const group = (rule: string) =>
  resource(
    'AWS::EC2::SecurityGroup',
    `GroupDescription: a, SecurityGroupIngress: [{ IpProtocol: '-1', ${rule} }]`,
  );
const role = (service: string) => `
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Action: sts:AssumeRole, Principal: { Service: ${service}.amazonaws.com } }]
`;
const volume = (type: string) =>
  resource(
    'AWS::EC2::LaunchTemplate',
    `LaunchTemplateData: { BlockDeviceMappings: [{ DeviceName: a, Ebs: { VolumeType: ${type} } }] }`,
  );
const MODULE = `
  Network: { Type: Shop::Net::Vpc::MODULE }
  Group:
    Type: AWS::EC2::SecurityGroup
    DependsOn: [NetworkGateway]
    Properties:
      VpcId: !Ref NetworkVpc
      GroupDescription: !Sub '\${NetworkVpc} \${Network.Vpc.CidrBlock}'
      GroupName: !GetAtt NetworkVpc.Name
`;
/** The load balancer needs an attachment that waits for a chain of other resources. */
const race = (waits: number) => `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 } }
  Step0: { Type: AWS::ECS::Cluster, DependsOn: Subnet }
${Array.from({ length: waits }, (_, at) => `  Step${at + 1}: { Type: AWS::ECS::Cluster, DependsOn: Step${at} }`).join('\n')}
  Attachment:
    Type: AWS::EC2::VPCGatewayAttachment
    DependsOn: Step${waits}
    Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway }
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Type: network, Subnets: [!Ref Subnet] } }
`;
const SERVICE_ON_EXTENSIONS = `
  Network: { Type: Shop::Net::Vpc }
  Image: { Type: AWSQS::ECR::Repository }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      NetworkMode: awsvpc
      RequiresCompatibilities: [FARGATE]
      Cpu: 256
      Memory: 512
      ContainerDefinitions: [{ Name: web, Image: !GetAtt Image.Uri }]
  Group:
    Type: AWS::EC2::SecurityGroup
    Properties: { GroupDescription: a, VpcId: !Ref Network }
  Web:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [!GetAtt Network.SubnetId] } }
`;

const ROWS: readonly [title: string, resources: string, verdict: string, text: RegExp][] = [
  [
    'T32 a service uses the values of registered types',
    SERVICE_ON_EXTENSIONS,
    'stable',
    /assumed to be registered/,
  ],
  [
    'T32 a service uses the IDs of registered types in its network',
    SERVICE_ON_EXTENSIONS.replace(
      '[!GetAtt Network.SubnetId]',
      '[!Ref Network], SecurityGroups: [!Ref Image]',
    ),
    'stable',
    /assumed to be registered/,
  ],
  [
    'a service has a wrong subnet beside the ID of a registered type',
    SERVICE_ON_EXTENSIONS.replace('[!GetAtt Network.SubnetId]', '[!Ref Network, !Ref Group]'),
    'failed',
    /subnet/,
  ],
  ['T32 a module without --invent', MODULE, 'undetermined', /--invent assumes/],
  ['T32 a misspelled organization', resource('AWZ::S3::Bucket', ''), 'invalid', /AWS::S3::Bucket/],
  ['T32 a reserved organization', resource('Aws::Shop::Thing', ''), 'invalid', /Unrecognized/],
  [
    'an undeclared name beside a module',
    `${MODULE}${resource('AWS::SNS::Topic', 'TopicName: !Ref Other')}`,
    'invalid',
    /Unresolved/,
  ],
  ['a close race', race(0), 'stable', /warning CREATED-TOO-EARLY/],
  ['a race that is lost by far', race(20), 'failed', /CREATED-TOO-EARLY/],
  ['function code in a local folder', lambda('./src'), 'stable', /cloudformation package/],
  [
    'function code at an S3 URL',
    lambda('s3://shop-code/a.zip'),
    'stable',
    /cloudformation package/,
  ],
  ['inline code without ZipFile', lambda('"def b():\\n  pass"'), 'failed', /Use a map/],
  [
    'a nested local path',
    resource('AWS::CodeCommit::Repository', 'RepositoryName: a, Code: { S3: app }'),
    'stable',
    /cloudformation package/,
  ],
  [
    'an inline rule without a source',
    group('CidrIp: !Ref AWS::NoValue'),
    'stable',
    /warning MAY-BE-REJECTED.*not created/,
  ],
  [
    'a separate rule without a source',
    resource('AWS::EC2::SecurityGroupIngress', "GroupId: sg-0123456789abcdef0, IpProtocol: '-1'"),
    'failed',
    /none of CidrIp, .* is specified/,
  ],
  [
    'a combination that only the validator rejects',
    resource(
      'AWS::EC2::Subnet',
      'VpcId: vpc-0123456789abcdef0, CidrBlock: 10.0.0.0/24, AvailabilityZone: us-east-1a, AvailabilityZoneId: use1-az1',
    ),
    'stable',
    /note MAY-BE-REJECTED.*AvailabilityZoneId cannot be used with AvailabilityZone/,
  ],
  [
    'a volume type that may be new',
    volume('gp9'),
    'stable',
    /warning MAY-BE-REJECTED.*may have added/,
  ],
  ['a volume type in the wrong case', volume('GP3'), 'failed', /Did you mean "gp3"/],
  [
    'a state machine whose role trusts another service',
    role('lambda') +
      resource(
        'AWS::StepFunctions::StateMachine',
        'RoleArn: !GetAtt Role.Arn, Definition: { StartAt: A, States: { A: { Type: Succeed } } }',
      ),
    'stable',
    /^(?!error)/,
  ],
  [
    'a gateway endpoint with an empty list of subnets',
    resource(
      'AWS::EC2::VPCEndpoint',
      'VpcId: vpc-0123456789abcdef0, ServiceName: com.amazonaws.us-east-1.s3, SubnetIds: []',
    ),
    'stable',
    /^(?!error)/,
  ],
];

for (const [title, resources, verdict, text] of ROWS) {
  test(`${title}: ${verdict}`, async (t) => {
    const found = await deployResources(t, resources);
    assert.equal(found.verdict, verdict, found.text);
    assert.match(found.text, text);
  });
}

test('T32 with --invent, the resources of a module are assumed to deploy', async (t) => {
  const found = await deployResources(t, MODULE, true);
  assert.equal(found.verdict, 'stable', found.text);
  assert.match(found.text, /Network .*assumed to deploy/);
  assert.doesNotMatch(found.text, /MAY-BE-REJECTED/);
});

for (const attribute of [
  'CreationPolicy: { ResourceSignal: { Count: 1 } }',
  'UpdatePolicy: { EnableVersionUpgrade: true }',
  'Properties: { Tags: [{ Key: team, Value: shop }] }',
  "Metadata: { 'AWS::CloudFormation::Module': { Name: a } }",
]) {
  test(`a module with ${attribute.split(':')[0]} that cfn-lint rejects gets a warning`, async (t) => {
    const found = await deployResources(
      t,
      `\n  Network: { Type: Shop::Net::Vpc::MODULE, ${attribute} }`,
      true,
    );
    assert.match(found.text, /warning MAY-BE-REJECTED/);
  });
}

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined } from '../../../src/base/common/index.ts';
import { deployStacks } from '../../../src/deploy/execution/deploy-stacks.ts';
import { createRunner } from '../../../src/deploy/execution/run-operation.ts';
import { createStackTarget, createTestDeployContext } from '../../support/deploy-context.ts';
import { createSession, createTestTransaction, deployText } from '../../support/world.ts';

const X86 = '/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id';
const ARM = '/aws/service/ecs/optimized-ami/amazon-linux-2023/arm64/recommended/image_id';

const parameter = (image: string) =>
  `Parameters: { Image: { Type: 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>', Default: ${image} } }`;
const GROUP = "MinSize: '1', MaxSize: '1', VPCZoneIdentifier: [subnet-0123456789abcdef0]";

const byTemplate = (image: string, type: string) => `
${parameter(image)}
Resources:
  Template:
    Type: AWS::EC2::LaunchTemplate
    Properties: { LaunchTemplateData: { ImageId: !Ref Image, InstanceType: ${type} } }
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      { ${GROUP}, LaunchTemplate: { LaunchTemplateId: !Ref Template, Version: !GetAtt Template.LatestVersionNumber } }
`;
const byConfiguration = (image: string, type: string) => `
${parameter(image)}
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Role:
    Type: AWS::IAM::Role
    Properties:
      ManagedPolicyArns: ['arn:aws:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role']
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ec2.amazonaws.com } }]
  Profile: { Type: AWS::IAM::InstanceProfile, Properties: { Roles: [!Ref Role] } }
  Configuration:
    Type: AWS::AutoScaling::LaunchConfiguration
    Properties:
      ImageId: !Ref Image
      InstanceType: ${type}
      IamInstanceProfile: !Ref Profile
      UserData: { Fn::Base64: !Sub "#!/bin/sh\\necho ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config" }
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: { ${GROUP}, LaunchConfigurationName: !Ref Configuration, NewInstancesProtectedFromScaleIn: true }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: web, Image: 'web:1', Memory: 128 }] }
  Service:
    Type: AWS::ECS::Service
    DependsOn: Group
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task }
`;
const instance = (image: string, type: string) => `
${parameter(image)}
Resources:
  Instance: { Type: AWS::EC2::Instance, Properties: { ImageId: !Ref Image, InstanceType: ${type} } }
`;
const byDynamicReference = (image: string, type: string) =>
  instance(image, type).replace('!Ref Image', `'{{resolve:ssm:${image}}}'`);

const CASES = [
  {
    template: byTemplate,
    by: 'launch template',
    expected:
      /^You must use a valid fully-formed launch template. The architecture 'arm64' .* 'x86_64' of the specified AMI/,
  },
  {
    template: instance,
    by: 'instance',
    expected: /^The architecture 'arm64' of the specified instance type/,
  },
  {
    template: byDynamicReference,
    by: 'instance with a dynamic reference',
    expected: /^The architecture 'arm64' of the specified instance type/,
  },
  {
    template: byConfiguration,
    by: 'launch configuration',
    expected: /No Container Instances were found/,
  },
];

for (const { template, by, expected } of CASES) {
  test(`the AMI must match the architecture of the instance type: ${by}`, async () => {
    const bad = await deployTemplate(template(X86, 't4g.small'));
    assert.match(bad.result.failure?.reason ?? '', expected);
    assert.equal(bad.result.status, 'ROLLBACK_COMPLETE');
    for (const [image, type] of [
      [ARM, 't4g.small'],
      [X86, 't3.small'],
    ] as const) {
      assert.equal((await deployTemplate(template(image, type))).result.verdict, 'stable');
    }
    assert.equal(
      (await deployTemplate(template(ARM, 't3.small'))).result.verdict === 'stable',
      false,
    );
  });
}

const TYPES = [
  [byTemplate, 'm5.micro', /launch template\. Invalid value 'm5\.micro' for InstanceType/],
  [instance, 'T3.small', /^Invalid value 'T3\.small' for InstanceType/],
  [byConfiguration, 'm5.micro', /^The specified instance type m5\.micro is not valid/],
  [byConfiguration, 'm7i.large', /^The specified instance type m7i\.large is not valid/],
  [byTemplate, 'm7i.large', /^$/],
  [byTemplate, 'zz9.micro', /^$/],
] as const;
for (const [template, type, expected] of TYPES) {
  test(`instances of the type ${type}, by ${template.name}: ${expected.source}`, async () => {
    const { result } = await deployTemplate(template(X86, type));
    assert.match(result.failure?.reason ?? '', expected);
  });
}

const withDisk = (size: number, device = '/dev/xvda') =>
  instance(X86, 't3.small').replace(
    'InstanceType:',
    `BlockDeviceMappings: [{ DeviceName: ${device}, Ebs: { VolumeSize: ${size} } }], InstanceType:`,
  );
for (const [what, text, expected] of [
  ['that is smaller than its image', withDisk(8), /^Volume of size 8GB is smaller than snapshot/],
  ['as large as its image', withDisk(30), /^$/],
  ['of the default size and a small data volume', withDisk(8, '/dev/xvdb'), /^$/],
] as const) {
  test(`a container instance with a root volume ${what}`, async () => {
    const { result } = await deployTemplate(text);
    assert.match(result.failure?.reason ?? '', expected);
  });
}

for (const template of [byTemplate, byConfiguration, instance]) {
  test(`an ImageId that resolves to an AMI's JSON description is rejected, by ${template.name}`, async () => {
    const resolve = (name: string) =>
      template(X86, 't3.small').replace('!Ref Image', `'{{resolve:ssm:${name}}}'`);
    const { result } = await deployTemplate(resolve(X86.replace('/image_id', '')));
    assert.match(result.failure?.reason ?? '', /Invalid id: .+ \(expecting "ami-\.\.\."\)/);
    assert.equal((await deployTemplate(resolve(X86))).result.status, 'CREATE_COMPLETE');
  });
}

test('an AMI is not validated against a placeholder instance type', async () => {
  const declared = `${parameter(ARM).slice(0, -2)}, Kind: { Type: String } }`;
  const text = instance(ARM, '!Ref Kind').replace(parameter(ARM), declared);
  const { result } = await deployText(createSession(), text, { invent: true });
  assert.equal(result.status, 'CREATE_COMPLETE', result.failure?.reason);
});

async function deployTemplate(text: string) {
  const session = createSession();
  const runner = createRunner(createTestTransaction(session), {}, { hidden: {}, secrets: {} }, {});
  const [outcome] = await deployStacks(
    createTestDeployContext(session),
    [createStackTarget('web', text)],
    [],
    runner,
  );
  return assertDefined(outcome, 'it was deployed');
}

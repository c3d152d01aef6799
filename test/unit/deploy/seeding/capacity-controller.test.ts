import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getFindingText } from '../../../support/finding-text.ts';
import { createSession, deployText } from '../../../support/world.ts';

const ECS_IMAGE = '/aws/service/ecs/optimized-ami/amazon-linux-2/recommended/image_id';
const PLAIN_IMAGE = '/aws/service/ami-amazon-linux-latest/amzn2-ami-hvm-x86_64-gp2';
const JOIN_CLUSTER = '{ Fn::Join: ["", ["#!/bin/sh\\necho ECS_CLUSTER=", !Ref Cluster]] }';
const PROFILE = 'IamInstanceProfile: container-instance,';

interface Given {
  readonly image?: string;
  readonly userData?: string;
  readonly profile?: string;
  readonly type?: string;
  readonly group?: string;
  readonly memory?: number;
  readonly tasks?: number;
  readonly policy?: string;
}

function template(given: Given): string {
  const {
    image = ECS_IMAGE,
    userData = JOIN_CLUSTER,
    profile = PROFILE,
    type = 't3.small',
  } = given;
  const { group = "MinSize: '1', MaxSize: '1'", memory = 512, tasks = 1, policy = '{}' } = given;
  return `
Parameters:
  Image: { Type: AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>, Default: ${image} }
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Launch:
    Type: AWS::AutoScaling::LaunchConfiguration
    Properties:
      { ImageId: !Ref Image, InstanceType: ${type}, ${profile} UserData: { Fn::Base64: ${userData} } }
  Instances:
    Type: AWS::AutoScaling::AutoScalingGroup
    UpdatePolicy: ${policy}
    Properties:
      { LaunchConfigurationName: !Ref Launch, AvailabilityZones: [us-east-1a], ${group} }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: app, Image: 'web:1', Memory: ${memory} }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, DesiredCount: ${tasks} }
`;
}

const rows: readonly { when: string; given: Given; fails?: RegExp; assumed?: RegExp }[] = [
  { when: 'user data names the cluster', given: {} },
  {
    when: 'user data names no cluster',
    given: { userData: '"#!/bin/sh\\necho hello"' },
    fails: /No Container Instances/,
  },
  {
    when: 'user data names another cluster',
    given: { userData: '"#!/bin/sh\\necho ECS_CLUSTER=other"' },
    fails: /No Container Instances/,
  },
  {
    when: 'the image has no agent',
    given: { image: PLAIN_IMAGE },
    fails: /No Container Instances/,
  },
  {
    when: 'Bottlerocket gets a script for its settings',
    given: { image: '/aws/service/bottlerocket/aws-ecs-2/x86_64/latest/image_id' },
    fails: /No Container Instances/,
  },
  {
    when: 'user data names the cluster by its ARN',
    given: { userData: JOIN_CLUSTER.replace('!Ref Cluster', '!GetAtt Cluster.Arn') },
  },
  { when: 'there is no instance profile', given: { profile: '' }, fails: /No Container Instances/ },
  {
    when: 'the group is empty',
    given: { group: "MinSize: '0', MaxSize: '3'" },
    fails: /No Container Instances/,
  },
  {
    when: 'a task is larger than its instance',
    given: { memory: 2048 },
    fails: /insufficient memory/,
  },
  {
    when: 'the second task does not fit',
    given: { memory: 1500, tasks: 2 },
    fails: /insufficient memory/,
  },
  {
    when: 'each task has an instance of its own',
    given: { memory: 1500, tasks: 2, group: "MinSize: '0', DesiredCapacity: '2', MaxSize: '3'" },
  },
  {
    when: 'the type of the instance is not known',
    given: { type: 'zz9.large', memory: 900_000 },
    assumed: /\(zz9\.large\) have capacity for all tasks/,
  },
  {
    when: 'user data downloads its configuration',
    given: { userData: '"#!/bin/sh\\naws s3 cp s3://conf/ecs.config /etc/ecs/ecs.config"' },
    assumed: /have capacity for all of its tasks .* from an external source/,
  },
  {
    when: 'the instances do not run ECS',
    given: { image: PLAIN_IMAGE, userData: 'yum install -y httpd' },
    fails: /Instances were found in your cluster/,
  },
];

for (const { when, given, fails, assumed } of rows) {
  test(`7.22: ${when}: the service ${fails === undefined ? 'is stable' : 'would hang'}`, async () => {
    const { result, findings, assumptions } = await deployText(createSession(), template(given), {
      scenario: "images: { 'web:1': {} }",
    });
    assert.equal(result.verdict, fails === undefined ? 'stable' : 'would-hang');
    assert.match(result.failure?.reason ?? '', fails ?? /^$/);
    assert.match(assumptions.join('\n'), assumed ?? /^(?![\s\S]*room for)/);
    if (/No Container/.test(String(fails))) {
      const texts = findings.map(getFindingText);
      assert.match(texts.join('\n'), /Instances of .+ join |desired capacity of 0/);
    }
  });
}

for (const [protection, status] of [
  ['true', 'ROLLBACK_FAILED'],
  ['false', 'ROLLBACK_COMPLETE'],
] as const) {
  test(`7.25: a rollback with scale-in protection set to ${protection} ends in ${status}`, async () => {
    const group = `MinSize: '1', MaxSize: '1', NewInstancesProtectedFromScaleIn: ${protection}`;
    const text = template({ group, memory: 4000 });
    const { result } = await deployText(createSession(), text);
    assert.equal(result.status, status);
  });
}

const LARGER = { type: 't3.large', memory: 3000 };
const ROLLS = '{ AutoScalingRollingUpdate: { MinInstancesInService: 0 } }';

const updates: readonly { when: string; to: Given; verdict: string }[] = [
  {
    when: 'scales out the group',
    to: { memory: 1500, tasks: 2, group: "MinSize: '2', MaxSize: '2'" },
    verdict: 'stable',
  },
  { when: 'changes the instance type without a rolling update', to: LARGER, verdict: 'would-hang' },
  {
    when: 'changes the instance type with a rolling update',
    to: { ...LARGER, policy: ROLLS },
    verdict: 'stable',
  },
];

for (const { when, to, verdict } of updates) {
  test(`the verdict is ${verdict} for an update that ${when}`, async () => {
    const session = createSession();
    await deployText(session, template({ memory: 1500 }));
    const { result } = await deployText(session, template(to));
    assert.equal(result.verdict, verdict);
  });
}

test('scaling in a group also removes instances that are still launching', async () => {
  const session = createSession();
  await deployText(session, template({ tasks: 0, group: "MinSize: '2', MaxSize: '2'" }));
  const { result } = await deployText(session, template({ memory: 1500, tasks: 2 }));
  assert.equal(result.verdict, 'would-hang');
});

test('scaling in during instance replacement leaves no more instances than the new size', async () => {
  const session = createSession();
  const three = { group: "MinSize: '3', MaxSize: '3'", policy: ROLLS };
  await deployText(session, template({ ...three, memory: 1500, tasks: 3 }));
  await deployText(session, template({ ...three, type: 't3.medium', tasks: 0 }));
  const one = { type: 't3.medium', policy: ROLLS, memory: 3000, tasks: 2 };
  assert.equal((await deployText(session, template(one))).result.verdict, 'would-hang');
});

test('instances that return from another cluster replace the old instances, not each other', async () => {
  const session = createSession();
  await deployText(session, template({ policy: ROLLS }));
  const other = {
    policy: ROLLS,
    userData: '"#!/bin/sh\\necho ECS_CLUSTER=other"',
    memory: 1500,
    tasks: 2,
  };
  assert.equal((await deployText(session, template(other))).result.verdict, 'would-hang');
  const { result } = await deployText(session, template({ policy: ROLLS, memory: 700 }));
  assert.equal(result.verdict, 'stable');
});

const HOST =
  'Host: { Type: AWS::EC2::Instance, Properties: { ImageId: ami-1, InstanceType: t3.small, IamInstanceProfile: host, UserData: { Fn::Base64: "#!/bin/sh\\necho ECS_CLUSTER=other" } } }';

const inShop = (host: string) => `
Resources:
  Shop: { Type: AWS::ECS::Cluster, Properties: { ClusterName: shop-1 } }
  Providers:
    Type: AWS::ECS::ClusterCapacityProviderAssociations
    Properties: { Cluster: !Ref Shop, CapacityProviders: [FARGATE], DefaultCapacityProviderStrategy: [] }
  ${host}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: app, Image: 'web:1', Memory: 128 }] }
  Web: { Type: AWS::ECS::Service, Properties: { Cluster: !Ref Shop, TaskDefinition: !Ref Task } }
`;

test('7.22: a service hangs if literal user data joins the instances to another cluster', async () => {
  const { result, findings } = await deployText(createSession(), inShop(HOST));
  assert.equal(result.verdict, 'would-hang');
  assert.match(
    getFindingText(findings[0]),
    /joined cluster Shop\nInstances of Host join cluster other$/m,
  );
});

test('7.22: an EC2 service hangs in a new cluster with a generated name and no instances', async () => {
  const { result, findings } = await deployText(
    createSession(),
    inShop('').replace('ClusterName: shop-1', ''),
  );
  assert.equal(result.verdict, 'would-hang');
  assert.match(result.failure?.reason ?? '', /No Container Instances were found in your cluster/);
  assert.match(findings[0]?.hint ?? '', /LaunchType: FARGATE/);
});

test('an assumption names the cluster, not another resource with the same physical ID', async () => {
  const session = createSession();
  const [before = ''] = inShop('').split('  Task:');
  await deployText(session, before);
  const { assumptions } = await deployText(session, inShop(''));
  assert.match(assumptions.join('\n'), /^Cluster Shop has enough instances/m);
});

test('instances of another stack can join a cluster that was created without any', async () => {
  const session = createSession();
  const onFargate = inShop('')
    .replace(
      'Properties: { ContainerDef',
      "Properties: { Cpu: '256', Memory: '512', NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], ContainerDef",
    )
    .replace(
      /TaskDefinition: !Ref Task }/,
      'TaskDefinition: !Ref Task, LaunchType: FARGATE, NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } } }',
    );
  assert.equal(
    (await deployText(session, onFargate, { stackName: 'shop' })).result.verdict,
    'stable',
  );
  const elsewhere = template({
    userData: '"#!/bin/sh\\naws s3 cp s3://conf/ecs.config /etc/ecs/ecs.config"',
  })
    .replace('Cluster: { Type: AWS::ECS::Cluster }', '')
    .replace('Cluster: !Ref Cluster', 'Cluster: shop-1');
  const { result, assumptions } = await deployText(session, elsewhere, { stackName: 'hosts' });
  assert.equal(result.verdict, 'stable');
  assert.match(assumptions.join('\n'), /cluster shop\/Shop have capacity for all of its tasks/);
});

const IN_FLEET = `Fleet:
    Type: AWS::EC2::SpotFleet
    Properties:
      SpotFleetRequestConfigData:
        { IamFleetRole: 'arn:aws:iam::000000000000:role/fleet', TargetCapacity: 1, LaunchSpecifications: [{ ImageId: ami-1 }] }`;
const FROM_OUTSIDE = `Provider:
    Type: AWS::ECS::CapacityProvider
    Properties: { AutoScalingGroupProvider: { AutoScalingGroupArn: 'arn:aws:autoscaling:us-east-1:000000000000:autoScalingGroup:1:autoScalingGroupName/old' } }`;
const UNAVAILABLE_STACK =
  'Hosts: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: https://s3.amazonaws.com/infra/hosts.yml } }';

for (const [host, why] of [
  [IN_FLEET, 'the instances of Fleet are not simulated'],
  [FROM_OUTSIDE, 'the Auto Scaling group of Provider is outside the stack'],
  [UNAVAILABLE_STACK, 'the template of Hosts is not available locally'],
] as const) {
  test(`a new cluster is not assumed to be empty when ${why}`, async () => {
    const { result, assumptions } = await deployText(createSession(), inShop(host));
    assert.notEqual(result.verdict, 'would-hang');
    assert.match(
      assumptions.join('\n'),
      new RegExp(`have capacity for all of its tasks \\(${why}\\)`),
    );
  });
}

test('a scenario without instances overrides the assumed capacity of resources that are not simulated', async () => {
  const scenario = 'world: { instances: [] }';
  const { result, assumptions } = await deployText(createSession(), inShop(IN_FLEET), { scenario });
  assert.equal(result.verdict, 'would-hang');
  assert.doesNotMatch(assumptions.join('\n'), /have capacity for all/);
});

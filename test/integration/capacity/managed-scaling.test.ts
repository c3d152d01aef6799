import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { World } from '../../../src/runtime/world/index.ts';
import { createSession, deployText, ENV_KEY } from '../../support/world.ts';

const IMAGES = '/aws/service/ecs/optimized-ami/amazon-linux-2';

interface TemplateOptions {
  readonly tasks: number;
  readonly max?: number;
  readonly min?: number;
  readonly target?: number;
  readonly memory?: number;
  readonly type?: string;
  readonly image?: string;
  readonly gpus?: number;
  readonly group?: string;
  readonly provider?: string;
  readonly more?: string;
}

/** A service on a capacity provider whose instances each fit one 1,500 MiB task. */
function template(given: TemplateOptions): string {
  const { tasks, min = 0, max = 4, target = 100, memory = 1500, type = 't3.small' } = given;
  const { image = `${IMAGES}/recommended/image_id`, gpus, group = '', provider = '' } = given;
  const needs =
    gpus === undefined ? '' : `, ResourceRequirements: [{ Type: GPU, Value: '${gpus}' }]`;
  return `
Parameters:
  Image: { Type: AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>, Default: ${image} }
Resources:
  Cluster: { Type: AWS::ECS::Cluster, Properties: { ClusterName: shop } }
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref Image
        InstanceType: ${type}
        IamInstanceProfile: { Name: container-instance }
        UserData: { Fn::Base64: "#!/bin/sh\\necho ECS_CLUSTER=shop" }
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: '1' }
      AvailabilityZones: [us-east-1a]
      MinSize: '${min}'
      MaxSize: '${max}'
      ${group}
  Provider:
    Type: AWS::ECS::CapacityProvider
    Properties:
      AutoScalingGroupProvider:
        AutoScalingGroupArn: !Ref Group
        ManagedScaling: { Status: ENABLED, TargetCapacity: ${target} }
        ${provider}
  Association:
    Type: AWS::ECS::ClusterCapacityProviderAssociations
    Properties:
      Cluster: !Ref Cluster
      CapacityProviders: [!Ref Provider]
      DefaultCapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: app, Image: 'web:1', Memory: ${memory}${needs} }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: Association
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, DesiredCount: ${tasks} }
${given.more ?? ''}`;
}

const waits: readonly { when: string; given: TemplateOptions; expected: RegExp; hint: RegExp }[] = [
  {
    when: 'the group is at its MaxSize',
    given: { tasks: 4, max: 2 },
    expected:
      /^Auto Scaling group Group is at its MaxSize of 2, and tasks are waiting for capacity\n/,
    hint: /Set MaxSize to 4 or more/,
  },
  {
    when: 'MaxSize is 0',
    given: { tasks: 1, max: 0 },
    expected: /^Auto Scaling group Group is at its MaxSize of 0/,
    hint: /Set MaxSize to 1 or more/,
  },
  {
    when: 'no task fits an instance of the group',
    given: { tasks: 1, memory: 5000 },
    expected:
      /Group launches no instances .* an empty t3.small instance has 1986 MiB of memory, and the task needs 5000\./,
    hint: /a larger instance type/,
  },
  {
    when: 'the instances have no GPU',
    given: { tasks: 1, gpus: 1 },
    expected: /an empty \S+ instance has 0 GPUs, and the task needs 1\./,
    hint: /an instance type with enough GPUs/,
  },
  {
    when: 'the AMI has no GPU drivers',
    given: { tasks: 1, gpus: 1, type: 'g4dn.xlarge' },
    expected: /an empty \S+ instance has 0 GPUs, and the task needs 1\./,
    hint: /the ECS GPU-optimized AMI/,
  },
];

for (const { when, given, expected, hint } of waits) {
  test(`7.23, 7.26: explains why a service waits when ${when}`, async () => {
    const { result, findings } = await deployText(createSession(), template(given));
    assert.equal(result.verdict, 'would-hang');
    const [finding] = findings;
    assert.equal(finding?.code, 'NO-ROOM');
    assert.match(`${finding.title}\n${finding.hint}`, expected);
    assert.match(finding.hint ?? '', hint);
  });
}

test('7.23: reports instances that join a different cluster', async () => {
  const text = template({ tasks: 1 }).replace('ECS_CLUSTER=shop', 'ECS_CLUSTER=other');
  const { findings } = await deployText(createSession(), text);
  assert.equal(findings[0]?.title, 'No container instance has joined cluster Cluster');
  assert.equal(findings[0].evidence[0]?.text, 'Instances of Group join cluster other');
});

test('7.26: an instance with GPUs and drivers runs a GPU task', async () => {
  const image = `${IMAGES}/gpu/recommended/image_id`;
  const given = { tasks: 1, gpus: 1, type: 'g4dn.xlarge', image };
  const { result } = await deployText(createSession(), template(given));
  assert.equal(result.verdict, 'stable');
});

test('5.16: the failure reason names an empty capacity provider', async () => {
  const { result } = await deployText(createSession(), template({ tasks: 1, max: 0 }));
  const message = 'Reason: No Container Instances were found in your capacity provider.';
  assert(result.failure?.reason.includes(message));
});

/** The scenario sets this resource's creation time to prolong the update. */
const SLOW = '  Slow: { Type: AWS::SNS::Topic }\n';

function countInstances({ accounts }: World): number | undefined {
  return accounts[ENV_KEY]?.ecs.instances['shop']?.length;
}

const shrinks: readonly {
  when: string;
  given: Omit<TemplateOptions, 'tasks'>;
  lasts: string;
  left: number;
}[] = [
  { when: '10 minutes', given: {}, lasts: '10m', left: 3 },
  { when: '15 minutes', given: {}, lasts: '20m', left: 1 },
  { when: '15 minutes, with MinSize 2', given: { min: 2 }, lasts: '20m', left: 2 },
  { when: '15 minutes, with TargetCapacity 50', given: { target: 50 }, lasts: '20m', left: 2 },
];

for (const { when, given, lasts, left } of shrinks) {
  test(`7.27: ${left} of 3 instances remain after needing only 1 for ${when}`, async () => {
    const session = createSession();
    const target = given.target === undefined ? {} : { max: 3 };
    await deployText(session, template({ ...given, ...target, tasks: 3 }));
    assert.equal(countInstances(session.world), 3);
    const fewer = template({ ...given, ...target, tasks: 1, more: SLOW });
    const scenario = `world: { create_times: { Slow: ${lasts} } }`;
    const { result } = await deployText(session, fewer, { scenario });
    assert.equal(result.verdict, 'stable');
    assert.equal(countInstances(session.world), left);
  });
}

test('a group without DesiredCapacity keeps its instances when its limits change', async () => {
  const session = createSession();
  await deployText(session, template({ tasks: 3 }));
  await deployText(session, template({ tasks: 3, max: 5 }));
  assert.equal(countInstances(session.world), 3);
});

for (const [group, verdict] of [
  ['', 'failed'],
  ["NewInstancesProtectedFromScaleIn: 'true'", 'stable'],
] as const) {
  test(`7.28: managed termination protection with ${group || 'no protection'}: ${verdict}`, async () => {
    const provider = 'ManagedTerminationProtection: ENABLED';
    const text = template({ tasks: 1, group, provider });
    const { result } = await deployText(createSession(), text);
    assert.equal(result.verdict, verdict);
    const message = /the Auto Scaling group must have instance protection from scale in enabled/;
    assert.match(result.failure?.reason ?? '', verdict === 'failed' ? message : /^$/);
  });
}

// @slow
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../../../src/index.ts';
import { createTempDir } from '../../../../support/command.ts';

// Placement failures are reported at the property that needs the capacity, with a fix where
// possible.

interface Case {
  readonly name: string;
  /** Extra YAML lines for the container, the task definition and the service. */
  readonly container?: string;
  readonly task?: string;
  readonly service?: string;
  readonly more?: string;
  readonly instances?: string;
  readonly timing?: 'aws';
  /** Deployed first. */
  readonly before?: Partial<Case>;
  readonly code?: string;
  /** The start of the title followed by the hint. */
  readonly message: string;
  /** The start of the first piece of evidence. */
  readonly evidence?: string;
  readonly path: string;
  readonly fix?: string;
  readonly suggestedFix?: string;
}

const ECS_IMAGE = '/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id';
const SMALL = '{ cluster: Cluster, cpu: 1024, memory: 960 }';
const INSTANCES = (type: string) => `
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - { Effect: Allow, Principal: { Service: ec2.amazonaws.com }, Action: sts:AssumeRole }
      ManagedPolicyArns: [arn:aws:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role]
  Profile: { Type: AWS::IAM::InstanceProfile, Properties: { Roles: [!Ref Role] } }
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: ami-0abcdef1234567890
        InstanceType: ${type}
        IamInstanceProfile: { Arn: !GetAtt Profile.Arn }
        UserData: !Base64 { 'Fn::Sub': "#!/bin/sh\\necho ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config" }
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: !GetAtt Launch.LatestVersionNumber }
      VPCZoneIdentifier: [subnet-1]
      MinSize: SIZE
      MaxSize: '1'
`;
const PROVIDER = `
  Provider:
    Type: AWS::ECS::CapacityProvider
    Properties: { AutoScalingGroupProvider: { AutoScalingGroupArn: !Ref Group } }
  Providers:
    Type: AWS::ECS::ClusterCapacityProviderAssociations
    Properties:
      Cluster: !Ref Cluster
      CapacityProviders: [!Ref Provider]
      DefaultCapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]
`;
const SCALING_PROVIDER = PROVIDER.replace(
  '!Ref Group }',
  '!Ref Group, ManagedScaling: { Status: ENABLED } }',
);
/** Launches one instance, with `line` in place of the UserData property. */
const launching = (line: string) =>
  INSTANCES('t3.medium')
    .replace('SIZE', "'1'")
    .replace(/UserData: .*/, () => line)
    .replace(/ImageId: ami.*/, line.startsWith('ImageId') ? 'KernelId: aki-1' : '$&');

const cases: readonly Case[] = [
  {
    name: '5.55: more memory than an instance has',
    container: 'Memory: 1000',
    message:
      'Each task needs 1000 MiB of memory, so 0 of 1 task can be placed. The largest instance has 960 MiB',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/Memory',
    fix: 'Set MemoryReservation to 832 on container app',
  },
  {
    name: '5.54: more CPU than an instance has',
    container: 'Memory: 64\n          Cpu: 1500',
    message:
      'Each task needs 1500 CPU units, so 0 of 1 task can be placed. The largest instance has 1024 CPU',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/Cpu',
    fix: 'Set Cpu to 1024 on container app',
  },
  {
    name: 'a rollout without capacity for both the old and the new task',
    before: { container: 'Memory: 500' },
    container: 'Memory: 600',
    message:
      'No container instance has 600 MiB of memory free for a new task. An instance with 960 MiB of memory cannot run both',
    path: 'Resources/Web/Properties/DeploymentConfiguration',
    fix: 'Stop the old tasks before starting new ones, with downtime in each deployment',
  },
  {
    name: 'a rollout of several tasks without spare capacity',
    instances: `world: { instances: [${SMALL}, ${SMALL}] }`,
    before: { container: 'Memory: 500', service: 'DesiredCount: 2' },
    container: 'Memory: 600',
    service: 'DesiredCount: 2',
    message:
      'No container instance has 600 MiB of memory free for a new task. An instance with 960 MiB of memory cannot run both',
    path: 'Resources/Web/Properties/DeploymentConfiguration',
    fix: 'Stop one old task before starting a new one',
  },
  {
    name: '5.55: an Auto Scaling group that fits only some tasks',
    instances: '',
    more: INSTANCES('t3.small').replace('SIZE', "'1'"),
    container: 'Memory: 1500',
    service: 'DesiredCount: 2',
    message:
      'Each task needs 1500 MiB of memory, so 1 of 2 tasks can be placed. The largest instance has 1986 MiB of memory at most, so count on 1787',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/Memory',
    fix: 'Set DesiredCapacity to 2 on Group',
  },
  {
    name: '7.26: a GPU that no instance has',
    instances: '',
    more: INSTANCES('t3.small').replace('SIZE', "'1'"),
    container: "Memory: 64\n          ResourceRequirements: [{ Type: GPU, Value: '1' }]",
    message: 'No container instance has a free GPU for container app',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/ResourceRequirements',
  },
  {
    name: '7.6: distinctInstance with too few instances',
    service: 'DesiredCount: 2\n      PlacementConstraints: [{ Type: distinctInstance }]',
    message:
      'distinctInstance allows one task per instance, and the cluster has 1 instance for 2 tasks',
    path: 'Resources/Web/Properties/PlacementConstraints/0',
  },
  {
    name: '7.6: an unsatisfied constraint on the service',
    service: "PlacementConstraints: [{ Type: memberOf, Expression: 'attribute:stack == blue' }]",
    message: 'No container instance satisfies the placement constraint attribute:stack == blue',
    path: 'Resources/Web/Properties/PlacementConstraints/0',
  },
  {
    name: '7.6: an unsatisfied constraint on the task definition',
    task: "PlacementConstraints: [{ Type: memberOf, Expression: 'attribute:stack == blue' }]",
    message: 'No container instance satisfies the placement constraint attribute:stack == blue',
    path: 'Resources/Task/Properties/PlacementConstraints/0',
  },
  {
    name: '5.58: a RuntimePlatform that no instance matches',
    task: 'RuntimePlatform: { CpuArchitecture: ARM64, OperatingSystemFamily: LINUX }',
    message:
      "No container instance matches the task definition's RuntimePlatform. The instances are x86_64.",
    path: 'Resources/Task/Properties/RuntimePlatform',
  },
  {
    name: '5.58: a log driver that is not enabled by default',
    instances: '',
    more: INSTANCES('t3.small')
      .replace('SIZE', "'1'")
      .replace(/ImageId: .*/, `ImageId: '{{resolve:ssm:${ECS_IMAGE}}}'`),
    container: 'Memory: 64\n          LogConfiguration: { LogDriver: gelf }',
    message: 'No container instance supports the gelf log driver used by container app',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/LogConfiguration/LogDriver',
  },
  {
    name: '5.56: a host port twice on one instance',
    container: 'Memory: 64\n          PortMappings: [{ ContainerPort: 80, HostPort: 80 }]',
    service: 'DesiredCount: 2',
    timing: 'aws',
    code: 'PORT-TAKEN',
    message:
      'Host port 80 of container app is in use by another task (on every instance). Only one task per instance',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/PortMappings',
    suggestedFix: 'Use dynamic host ports',
  },
  {
    name: '5.60: more tasks with awsvpc than an instance has interfaces',
    instances: '',
    more: INSTANCES('t3.medium').replace('SIZE', "'1'"),
    task: 'NetworkMode: awsvpc',
    service:
      'DesiredCount: 3\n      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } }',
    message:
      'No container instance has a free network interface for a new task. With NetworkMode awsvpc, each task needs its own network interface, and t3.medium has 2 for tasks. The cluster has 1 instance for 3 tasks.',
    path: 'Resources/Task/Properties/NetworkMode',
    fix: 'Set DesiredCapacity to 2 on Group',
  },
  {
    name: 'an image that does not match the instance architecture, without a RuntimePlatform',
    instances: '',
    more: INSTANCES('t4g.medium').replace('SIZE', "'1'"),
    code: 'WRONG-PLATFORM',
    message:
      'The image of container app does not run on linux/arm64 (5 tasks). The image is built for linux/amd64, but the container instances are linux/arm64 (t4g.medium)',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/Image',
  },
];

const notJoined: readonly Case[] = [
  {
    name: '7.22: user data that names another cluster',
    more: launching('UserData: !Base64 "#!/bin/sh\\necho ECS_CLUSTER=other"'),
    message: 'No container instance has joined cluster Cluster',
    evidence: 'Instances of Group join cluster other',
    path: 'Resources/Launch/Properties/LaunchTemplateData/UserData',
  },
  {
    name: '7.22: user data without a shebang',
    more: launching('UserData: !Base64 echo ECS_CLUSTER=shop'),
    message: 'No container instance has joined cluster Cluster',
    evidence: 'Instances of Group join cluster default: the user data does not run',
    path: 'Resources/Launch/Properties/LaunchTemplateData/UserData',
  },
  {
    name: '7.22: user data that overwrites ecs.config',
    more: launching(
      `UserData: !Base64 { 'Fn::Sub': "#!/bin/sh\\necho ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config\\necho ECS_LOGLEVEL=info > /etc/ecs/ecs.config" }`,
    ),
    message: 'No container instance has joined cluster Cluster',
    evidence:
      'Instances of Group join cluster default: the user data sets the cluster in ecs.config and then overwrites',
    path: 'Resources/Launch/Properties/LaunchTemplateData/UserData',
  },
  {
    name: '7.22: no user data',
    more: launching(
      'ImageId: "{{resolve:ssm:/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id}}"',
    ),
    message: 'No container instance has joined cluster Cluster',
    evidence: 'Instances of Group join cluster default',
    path: 'Resources/Launch/Properties/LaunchTemplateData/UserData',
    fix: 'Set ECS_CLUSTER to Cluster in the user data',
  },
  {
    name: '7.22: instances whose role may not register them',
    more: INSTANCES('t3.medium')
      .replace('SIZE', "'1'")
      .replace('AmazonEC2ContainerServiceforEC2Role', 'AmazonECSTaskExecutionRolePolicy'),
    message: 'No container instance has joined cluster Cluster',
    evidence: 'Instances of Group are not authorized to register with ECS',
    path: 'Resources/Role/Properties',
    fix: 'Grant AmazonEC2ContainerServiceforEC2Role to Role',
  },
  {
    name: 'an Auto Scaling group that is empty',
    more: INSTANCES('t3.medium').replace('SIZE', "'0'"),
    message: 'There are no container instances because Group has a desired capacity of 0',
    path: 'Resources/Group/Properties/MinSize',
    fix: 'Set DesiredCapacity to 1 on Group',
  },
  {
    name: '7.23: a launch type that bypasses the capacity provider of an empty group',
    more: INSTANCES('t3.medium').replace('SIZE', "'0'") + SCALING_PROVIDER,
    message:
      'There are no container instances because Group has a desired capacity of 0. Capacity provider Provider does not scale out',
    path: 'Resources/Web/Properties/LaunchType',
    fix: 'Replace LaunchType with capacity provider Provider',
  },
].map((one) => ({ ...one, instances: '', service: 'LaunchType: EC2', code: 'NO-INSTANCES' }));

const others: readonly Case[] = [
  {
    name: 'an architecture mismatch after managed scaling has removed all instances',
    instances: '',
    more: INSTANCES('t4g.medium').replace('SIZE', "'0'") + SCALING_PROVIDER,
    service:
      'CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]\n    DependsOn: Providers',
    code: 'WRONG-PLATFORM',
    message:
      'The image of container app does not run on linux/arm64 (6 tasks). The image is built for linux/amd64, but the container instances are linux/arm64',
    path: 'Resources/Task/Properties/ContainerDefinitions/0/Image',
  },
  {
    name: '5.16: a capacity provider that starts no instances for its tasks',
    instances: '',
    more: INSTANCES('t3.medium').replace('SIZE', "'0'") + PROVIDER,
    service:
      'CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]\n    DependsOn: Providers',
    code: 'NO-INSTANCES',
    message: 'Capacity provider Provider has no container instances and no ManagedScaling',
    path: 'Resources/Provider/Properties/AutoScalingGroupProvider/ManagedScaling/Status',
    fix: 'Enable ManagedScaling on Provider',
  },
];

const template = ({ more = '', container = 'Memory: 64', task, service }: Partial<Case>) => `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
${more}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ${task ?? 'Family: web'}
      ContainerDefinitions:
        - Name: app
          Image: 'app:1'
          ${container}
  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      ${service ?? 'DesiredCount: 1'}
`;

for (const row of [...cases, ...notJoined, ...others]) {
  test(`placement failure: ${row.name}`, async (t) => {
    const folder = createTempDir(t);
    const [target, scenario] = [join(folder, 'web.yml'), join(folder, 's.yml')];
    const { instances = `world: { instances: [${SMALL}] }` } = row;
    writeFileSync(scenario, `images: { 'app:1': { platforms: [linux/amd64] } }\n${instances}`);
    const timing = row.timing ?? ('local' as const);
    const request = { target, scenario, stateDir: join(folder, 'state'), timing };
    if (row.before !== undefined) {
      writeFileSync(target, template(row.before));
      assert.equal((await deploy(request)).result.verdict, 'stable');
    }
    writeFileSync(target, template(row));
    const { result } = await deploy(request);
    const [first] = result.diagnosis.filter(({ severity }) => severity === 'error');
    assert.equal(result.verdict, 'would-hang');
    assert.equal(first?.code, row.code ?? 'NO-ROOM');
    const message = `${first.title}. ${first.hint}`;
    assert(message.startsWith(row.message), message);
    const evidence = first.evidence[0]?.text ?? '';
    if (row.evidence !== undefined) assert(evidence.startsWith(row.evidence), evidence);
    assert.equal(first.where?.path, row.path);
    assert.equal(first.fix?.summary, row.fix);
    assert.equal(first.suggestedFix?.summary, row.suggestedFix);
    if (row.fix !== undefined) assert.equal(first.fix?.tried.verdict, 'stable');
  });
}

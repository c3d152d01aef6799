import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deploy } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';

// The first finding for a failed stack must give the root cause and a working fix.

interface Files {
  readonly [file: string]: string;
}

/** Deploys `before.yml` if present, then `t.yml`, and summarizes the first finding. */
async function firstFinding(t: TestContext, files: Files) {
  const folder = createTempDir(t);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  const common = {
    scenario: join(folder, 's.yml'),
    stateDir: join(folder, 'state'),
    stackName: 'web',
    capabilities: ['CAPABILITY_IAM'],
  };
  if ('before.yml' in files) {
    await deploy({ ...common, target: join(folder, 'before.yml'), predict: false });
  }
  const { result } = await deploy({ ...common, target: join(folder, 't.yml') });
  const [first] = result.diagnosis;
  const fix = first?.code === 'NAME-TAKEN' ? first.suggestedFix : first?.fix;
  return {
    status: result.stacks[0]?.status,
    summary: [first?.severity, first?.code, fix?.summary],
    title: first?.title,
    diagnosis: result.diagnosis,
    patch: fix?.patch?.map(({ path }) => path),
    count: result.diagnosis.filter(({ severity }) => severity !== 'note').length,
  };
}

interface Parts {
  readonly task?: string;
  readonly container?: string;
  readonly service?: string;
  readonly more?: string;
}

/** A Fargate service with optional extra properties. */
const web = ({ task = '', container = '', service = '', more = '' }: Parts) => `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      ${task.includes('Cpu') ? task : `Cpu: '256'\n      Memory: 512\n      ${task}`}
      ContainerDefinitions:
        - Name: app
          Image: app:1
          ${container}
  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
      ${service}
  ${more}
`;
const ROLE = `Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }] }
      ManagedPolicyArns: ['arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy']`;
const ROLLBACK =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }';
const logs = (options: string) =>
  `LogConfiguration: { LogDriver: awslogs, Options: { awslogs-region: us-east-1, awslogs-group: /web, ${options} } }`;
const LOGGED = 'world: { log_groups: [/web] }';
const executionRole = { task: 'ExecutionRoleArn: !GetAtt Role.Arn', more: ROLE };
const BALANCED = `Network: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Group: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { VpcId: vpc-0cc3, TargetType: ip, Port: 80, Protocol: HTTP } }
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Subnets: [subnet-0aa1, subnet-0bb2] } }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties: { LoadBalancerArn: !Ref Balancer, Protocol: HTTP, Port: 80, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }] }`;
const registered = (port: number) =>
  `LoadBalancers: [{ ContainerName: app, ContainerPort: ${port}, TargetGroupArn: !Ref Group }]`;
const mapped = 'PortMappings: [{ ContainerPort: 8080 }]';

const balanced = web({ container: mapped, service: registered(8080), more: BALANCED }).replace(
  '    Type: AWS::ECS::Service',
  '    Type: AWS::ECS::Service\n    DependsOn: Listener',
);
const named = (what: string) =>
  web({
    more: `Named: { Type: AWS::EC2::SecurityGroup, Properties: { GroupName: web, GroupDescription: ${what}, VpcId: vpc-1 } }`,
  });
/** An instance joins the cluster named in its user data at launch. */
const onInstances = (cluster: string) => `Resources:
  Cluster: { Type: AWS::ECS::Cluster, Properties: { ClusterName: ${cluster} } }
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: '{{resolve:ssm:/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id}}'
        InstanceType: t3.small
        IamInstanceProfile: { Name: hosts }
        UserData: { 'Fn::Base64': !Sub "#!/bin/sh\\necho ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config" }
  Hosts:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      MinSize: 1
      MaxSize: 2
      AvailabilityZones: [us-east-1a]
      LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: !GetAtt Launch.LatestVersionNumber }
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Image: app, Memory: 64 }] } }
  Web: { Type: AWS::ECS::Service, DependsOn: Hosts, Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task } }
`;

/** References the task definition by family, as the CDK does for CodeDeploy services. */
const byFamily = (text: string) =>
  text
    .replace("Cpu: '", "Family: web\n      Cpu: '")
    .replace('TaskDefinition: !Ref Task', 'TaskDefinition: web')
    .replace('AWS::ECS::Service\n', 'AWS::ECS::Service\n    DependsOn: [Task, Listener]\n');

const rows: readonly {
  readonly what: string;
  readonly files: Files;
  readonly summary: readonly (string | undefined)[];
}[] = [
  {
    what: '4.14: reports a missing log group after a circuit breaker rollback',
    files: {
      'before.yml': web({ ...executionRole, service: ROLLBACK }),
      't.yml': web({
        ...executionRole,
        service: ROLLBACK,
        container: logs('awslogs-stream-prefix: app'),
      }),
      's.yml': 'world: { log_groups: [] }',
    },
    summary: [
      'error',
      'TASK-LACKS',
      'Add a log group with a generated name, and use it instead of /web',
    ],
  },
  {
    what: '3.11: percentages that block a rollout are an error, not a warning',
    files: {
      'before.yml': web({
        service: 'DeploymentConfiguration: { MaximumPercent: 100, MinimumHealthyPercent: 50 }',
      }),
      't.yml': web({
        task: 'Family: next',
        service: 'DeploymentConfiguration: { MaximumPercent: 100, MinimumHealthyPercent: 50 }',
      }),
    },
    summary: ['error', 'ECS-ROLLOUT-HOLDS', 'Set MaximumPercent to 200'],
  },
  {
    what: '1.33: a service created before its listener gets a DependsOn',
    files: { 't.yml': web({ container: mapped, service: registered(8080), more: BALANCED }) },
    summary: ['error', 'SERVICE-BEFORE-LISTENER', 'Make Web depend on Listener'],
  },
  {
    what: '1.32: suggests the only mapped container port',
    files: {
      't.yml': web({ container: mapped, service: registered(80), more: BALANCED }).replace(
        '    Type: AWS::ECS::Service',
        '    Type: AWS::ECS::Service\n    DependsOn: Listener',
      ),
    },
    summary: ['error', 'ECS-LOAD-BALANCER', 'Set ContainerPort to 8080'],
  },
  {
    what: '1.32: suggests the mapped port if the task definition is referenced by family',
    files: {
      't.yml': byFamily(web({ container: mapped, service: registered(80), more: BALANCED })),
    },
    summary: ['error', 'ECS-LOAD-BALANCER', 'Set ContainerPort to 8080'],
  },
  {
    what: '6.87: finds an out-of-memory container if the task definition is referenced by family',
    files: {
      't.yml': byFamily(web({ more: BALANCED })),
      's.yml': "images: { 'app:1': { memory: 1500MiB } }",
    },
    summary: ['error', 'OUT-OF-MEMORY', 'Raise the memory limit to 2048 MiB'],
  },
  {
    what: '1.84: suggests an existing role as the execution role',
    files: {
      't.yml': web({ more: ROLE, container: logs('awslogs-stream-prefix: app') }),
      's.yml': LOGGED,
    },
    summary: ['error', 'ECS-REQUEST', 'Use Role as the execution role'],
  },
  {
    what: '1.84: suggests a new execution role if there is none',
    files: { 't.yml': web({ container: logs('awslogs-stream-prefix: app') }), 's.yml': LOGGED },
    summary: ['error', 'ECS-REQUEST', 'Add an execution role that can pull images and write logs'],
  },
  {
    what: '1.85: suggests the container name as the log stream prefix',
    files: {
      't.yml': web({ ...executionRole, container: logs('mode: non-blocking') }),
      's.yml': LOGGED,
    },
    summary: ['error', 'ECS-LOG-CONFIGURATION', 'Set awslogs-stream-prefix to app'],
  },
  {
    what: '7.30: replaces an invalid CPU size with one that supports the memory',
    files: { 't.yml': web({ task: "Cpu: '300'\n      Memory: '2048'" }) },
    summary: ['error', 'ECS-TASK-SIZE', 'Set Cpu to 256'],
  },
  {
    what: '6.87: the memory of a task may be written in GB',
    files: {
      't.yml': web({ task: "Cpu: '512'\n      Memory: 1 GB" }),
      's.yml': "images: { 'app:1': { memory: 1500MiB } }",
    },
    summary: ['error', 'OUT-OF-MEMORY', 'Raise the memory limit to 2048 MiB'],
  },
  {
    what: 'replacing a load balancer requires replacing its target group',
    files: {
      'before.yml': balanced,
      't.yml': balanced.replace(
        '{ Subnets: [subnet-0aa1, subnet-0bb2]',
        '{ Scheme: internal, Subnets: [subnet-0aa1, subnet-0bb2]',
      ),
    },
    summary: ['error', 'RESOURCE-FAILED', undefined],
  },
  {
    what: 'L33: a replaced security group needs a new name',
    files: { 'before.yml': named('one'), 't.yml': named('two') },
    summary: ['error', 'NAME-TAKEN', 'Set GroupName to web-2'],
  },
  {
    what: 'running instances stay in a replaced cluster',
    files: { 'before.yml': onInstances('one'), 't.yml': onInstances('two') },
    summary: ['error', 'NO-INSTANCES', 'Add a rolling update policy to Hosts'],
  },
  {
    what: 'explains an ECS validation error in a nested stack',
    files: {
      't.yml':
        'Resources: { Inner: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: inner.yml } } }',
      'inner.yml': web({ task: "Cpu: '512'\n      Memory: '512'" }),
    },
    summary: ['error', 'ECS-TASK-SIZE', 'Set Memory to 1024'],
  },
];

for (const { what, files, summary } of rows) {
  test(what, async (t) => {
    const first = await firstFinding(t, { 's.yml': '{}', ...files });
    assert.deepEqual(first.summary, summary, first.title);
    assert.equal(first.count, 1, 'there are no other errors or warnings');
  });
}

test('R23: a stable stack warns about an ignored property', async (t) => {
  const text = web({ container: 'LinuxParameters: { InitProcess: true }' });
  const { status, summary, title } = await firstFinding(t, { 's.yml': '{}', 't.yml': text });
  assert.equal(status, 'CREATE_COMPLETE');
  assert.deepEqual(summary, ['warning', 'PROPERTY-UNKNOWN', undefined]);
  assert.match(title ?? '', /unknown property InitProcess is ignored$/);
});

test('a fix edits the mapping that supplies a value', async (t) => {
  const size = (name: string) => `!FindInMap [Sizes, !Ref Size, ${name}]`;
  const text = `Parameters: { Size: { Type: String, Default: small } }
Mappings:
  Sizes:
    small: { Cpu: '256', Memory: '256' }
    large: { Cpu: '1024', Memory: '4096' }
${web({ task: `Cpu: ${size('Cpu')}\n      Memory: ${size('Memory')}` })}`;
  const { summary, patch } = await firstFinding(t, { 's.yml': '{}', 't.yml': text });
  assert.deepEqual(summary, ['error', 'ECS-TASK-SIZE', 'Set Memory to 512']);
  assert.deepEqual(patch, ['/Mappings/Sizes/small/Memory']);
});

test('1.33: warns about a listener race even if the deployment succeeds', async (t) => {
  const listener = BALANCED.replace(
    /DefaultActions.*$/,
    `DefaultActions: [{ Type: fixed-response, FixedResponseConfig: { StatusCode: '404' } }] }
  Rule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties: { ListenerArn: !Ref Listener, Priority: 1, Conditions: [{ Field: path-pattern, Values: ['/*'] }], Actions: [{ Type: forward, TargetGroupArn: !Ref Group }] }`,
  );
  const text = web({ container: mapped, service: registered(8080), more: listener });
  const waiting = text.replace('AWS::ECS::Service', 'AWS::ECS::Service\n    DependsOn: Listener');
  const { status, summary } = await firstFinding(t, { 's.yml': '{}', 't.yml': waiting });
  assert.equal(status, 'CREATE_COMPLETE');
  assert.deepEqual(summary, ['warning', 'SERVICE-BEFORE-LISTENER', undefined]);
});

test('1.33: warns about a listener race if an update replaces the target group', async (t) => {
  const text = web({ container: mapped, service: registered(8080), more: BALANCED });
  const [rest = '', listener = ''] = text.split('  Listener:');
  const won = rest.replace('Resources:\n', `Resources:\n  Listener:${listener.trimEnd()}\n`);
  const files = { 's.yml': '{}', 'before.yml': balanced };
  const moved = await firstFinding(t, {
    ...files,
    't.yml': won.replace('Port: 80, P', 'Port: 81, P'),
  });
  assert.equal(moved.status, 'UPDATE_COMPLETE');
  const [downtime, race] = moved.diagnosis;
  assert.deepEqual(
    [downtime?.code, race?.severity, race?.code],
    ['DOWNTIME', 'warning', 'SERVICE-BEFORE-LISTENER'],
  );
  assert.match(race?.title ?? '', /^Web may use Group before Listener forwards to it/);
  const { count } = await firstFinding(t, { ...files, 't.yml': won });
  assert.equal(count, 0, 'an unchanged target group keeps its listener');
});

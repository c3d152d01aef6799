// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Fn::Sub uses the same syntax.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createServiceResources,
  createStackFolder,
  summarizeResult,
} from '../../support/stack-folder.ts';

const INVENT = { invent: true };
const Parameters = { Input: { Type: 'String' } };
const INPUT = { Ref: 'Input' };
const TargetGroupArn =
  'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/api/0123456789abcdef';
const balance = (ContainerName: unknown, ContainerPort: unknown) => ({
  LoadBalancers: [{ ContainerName, ContainerPort, TargetGroupArn }],
});

const FITTING = {
  'a container name': {
    container: { Name: INPUT, PortMappings: [{ ContainerPort: 81 }] },
    service: balance('edge', 81),
  },
  'a reference to a container': {
    container: { PortMappings: [{ ContainerPort: 81 }] },
    service: balance(INPUT, 81),
  },
  'a container port': {
    container: { PortMappings: [{ ContainerPort: INPUT }] },
    service: balance('api', 9000),
  },
  'a reference to a port': {
    container: { PortMappings: [{ ContainerPort: 9000 }] },
    service: balance('api', INPUT),
  },
  'part of a number': { container: { StopTimeout: { 'Fn::Sub': '${Input}0' } } },
  'a boolean': { service: { EnableECSManagedTags: INPUT } },
};

for (const [name, overrides] of Object.entries(FITTING)) {
  test(`--invent generates ${name} that fits`, async (t) => {
    const template = { Parameters, Resources: createServiceResources(overrides) };
    assert.deepEqual(summarizeResult(await createStackFolder(t).deploy(template, INVENT)), [
      'stable',
    ]);
  });
}

function createSecretTemplate(Action: string, Resource: unknown, ValueFrom: unknown) {
  const trust = {
    Effect: 'Allow',
    Principal: { Service: 'ecs-tasks.amazonaws.com' },
    Action: 'sts:AssumeRole',
  };
  const Role = {
    Type: 'AWS::IAM::Role',
    Properties: {
      AssumeRolePolicyDocument: { Statement: [trust] },
      Policies: [
        { PolicyName: 'p', PolicyDocument: { Statement: [{ Effect: 'Allow', Action, Resource }] } },
      ],
    },
  };
  const task = { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } };
  const container = { Secrets: [{ Name: 'TOKEN', ValueFrom }] };
  return { Parameters, Resources: { Role, ...createServiceResources({ task, container }) } };
}

const READ = 'secretsmanager:GetSecretValue';
const KEY = { 'Fn::Sub': '${Input}:token::' };
const OTHER_SECRETS = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:prod/*';
const SECRETS = [
  ['a secret that the role may read', READ, INPUT, KEY, 'stable'],
  ['a parameter that the role may read', 'ssm:GetParameters', INPUT, INPUT, 'stable'],
  ['a secret under the prefix that the role may read', READ, OTHER_SECRETS, KEY, 'stable'],
  [
    'a secret that a policy may or may not cover',
    READ,
    `${OTHER_SECRETS}/a-*`,
    KEY,
    'undetermined',
  ],
  ['a secret, when the role may read none', 'sqs:SendMessage', '*', KEY, 'would-hang'],
] as const;

for (const [name, action, resource, valueFrom, verdict] of SECRETS) {
  test(`--invent generates ${name}: ${verdict}`, async (t) => {
    const result = await createStackFolder(t).deploy(
      createSecretTemplate(action, resource, valueFrom),
      INVENT,
    );
    assert.equal(result.verdict, verdict);
  });
}

test('a failure that depends on an invented value is undetermined and names it', async (t) => {
  const { deploy, validate } = createStackFolder(t);
  const template = {
    Parameters: { Input: { Type: 'String', AllowedPattern: '256|512' } },
    Resources: createServiceResources({ task: { Cpu: INPUT, Memory: '16384' } }),
  };
  for (const result of [await validate(template, INVENT), await deploy(template, INVENT)]) {
    assert.deepEqual(summarizeResult(result), ['undetermined', 'warning VALUE-INVENTED']);
    assert.match(result.diagnosis[0]?.title ?? '', /parameter Input = 256/);
  }
});

test('a failure that does not depend on the invented value stays a failure', async (t) => {
  const Resources = createServiceResources({ task: { Family: INPUT, Memory: '16384' } });
  const result = await createStackFolder(t).deploy({ Parameters, Resources }, INVENT);
  assert.deepEqual(summarizeResult(result), ['failed', 'error ECS-TASK-SIZE']);
});

const ON_EC2 = { task: { RequiresCompatibilities: ['EC2'] }, service: { LaunchType: 'EC2' } };

test('instances outside the template can join a named cluster, unless a scenario lists none', async (t) => {
  const Resources = createServiceResources({ ...ON_EC2, cluster: { ClusterName: 'shared' } });
  const assumed = await createStackFolder(t).deploy({ Resources });
  assert.deepEqual(summarizeResult(assumed), ['stable', 'warning NO-INSTANCES']);
  const { deploy, write } = createStackFolder(t);
  const listed = await deploy(
    { Resources },
    { scenario: write('scenario.yml', 'world: { instances: }') },
  );
  assert.deepEqual(summarizeResult(listed), ['would-hang', 'error NO-INSTANCES']);
});

test('a cluster with a generated name is empty unless something may register instances', async (t) => {
  const Resources = createServiceResources(ON_EC2);
  assert.equal((await createStackFolder(t).deploy({ Resources })).verdict, 'would-hang');
  const ServiceToken = 'arn:aws:lambda:us-east-1:000000000000:function:fleet';
  const Fleet = {
    Type: 'Custom::Fleet',
    Properties: { ServiceToken, Cluster: { Ref: 'Cluster' } },
  };
  const result = await createStackFolder(t).deploy({ Resources: { ...Resources, Fleet } });
  assert.deepEqual(summarizeResult(result), ['stable']);
  assert.match(result.assumptions.join(), /Fleet may register instances/);
});

test('a property that resembles no known one may be newer than the schemas', async (t) => {
  const { deploy, validate } = createStackFolder(t);
  const template = { Resources: createServiceResources({ service: { TelepathyMode: 'on' } }) };
  for (const result of [await validate(template), await deploy(template)]) {
    assert.deepEqual(summarizeResult(result), ['stable', 'warning PROPERTY-UNKNOWN']);
    assert.match(
      JSON.stringify(result.diagnosis),
      /may be newer than the schemas of \d{4}-\d\d-\d\d/,
    );
  }
});

for (const key of ['DesiredCont', 'desired_count', 'GracePeriod', 'AssignPublicIp', 'DependsOn']) {
  test(`the misspelled or misplaced property ${key} is an error`, async (t) => {
    const Resources = createServiceResources({ service: { [key]: '1' } });
    const result = await createStackFolder(t).deploy({ Resources });
    assert.deepEqual(summarizeResult(result), ['failed', 'error PROPERTY-UNKNOWN']);
  });
}

test('T32: a type that resembles no known one may be newer than the schemas', async (t) => {
  const { deploy, validate } = createStackFolder(t);
  const container = { Environment: [{ Name: 'URL', Value: { 'Fn::GetAtt': ['Link', 'Url'] } }] };
  const Link = { Type: 'AWS::ECS::Wormhole', Properties: { Width: 3 } };
  const template = { Resources: { Link, ...createServiceResources({ container }) } };
  assert.deepEqual(summarizeResult(await validate(template)), ['stable', 'warning NOT-SIMULATED']);
  const result = await deploy(template);
  assert.deepEqual(summarizeResult(result), ['undetermined', 'warning NOT-SIMULATED']);
  assert.match(result.diagnosis[0]?.hint ?? '', /newer than the resource schemas of \d{4}-/);
  assert.equal(result.stacks[0]?.services[0]?.runningCount, 1);
});

for (const [Type, meant] of [
  ['AWS::ECS::Clustre', 'AWS::ECS::Cluster'],
  ['AWS::ECS::TaskDefin', 'AWS::ECS::TaskDefinition'],
  ['AWS::CloudWatch::LogGroup', 'AWS::Logs::LogGroup'],
]) {
  test(`T32: ${Type} is rejected as a near miss`, async (t) => {
    const result = await createStackFolder(t).validate({ Resources: { Thing: { Type } } });
    assert.equal(result.verdict, 'invalid');
    assert.equal(result.diagnosis[0]?.hint, `Did you mean "${meant}"?`);
  });
}

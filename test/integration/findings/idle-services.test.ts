import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type SimulateOptions, simulate } from '../../../src/testing/index.ts';

const service = (properties = {}) => ({
  Type: 'AWS::ECS::Service',
  Properties: {
    Cluster: { Ref: 'Cluster' },
    TaskDefinition: { Ref: 'Task' },
    DesiredCount: 0,
    ...properties,
  },
});
const task = (container = {}, properties = {}) => ({
  Type: 'AWS::ECS::TaskDefinition',
  Properties: {
    ContainerDefinitions: [{ Name: 'job', Image: 'jobs:1', Memory: 128, ...container }],
    ...properties,
  },
});
const fargate = (container = {}, properties = {}) => ({
  Task: task(container, { NetworkMode: 'awsvpc', Cpu: '256', Memory: '512', ...properties }),
  Jobs: service({
    LaunchType: 'FARGATE',
    NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
  }),
});
const ROLE = {
  Type: 'AWS::IAM::Role',
  Properties: {
    AssumeRolePolicyDocument: {
      Statement: [
        {
          Effect: 'Allow',
          Principal: { Service: 'ecs-tasks.amazonaws.com' },
          Action: 'sts:AssumeRole',
        },
      ],
    },
  },
};
const ONE_INSTANCE = { world: { instances: [{ cluster: 'jobs', cpu: 1024, memory: 900 }] } };

async function run(resources: object, scenario?: SimulateOptions['scenario']) {
  const Resources = {
    Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: 'jobs' } },
    ...resources,
  };
  const result = await simulate({ Resources }, scenario ? { scenario } : {});
  assert.equal(result.verdict, 'stable');
  assert.deepEqual(result.stacks[0]?.services[0]?.tasks, []);
  assert.equal(result.stacks[0]?.onAws?.risks, undefined);
  const findings = result.diagnosis.filter(({ title }) => title.includes('scale up from 0'));
  return { result, findings, codes: findings.map(({ severity, code }) => `${severity} ${code}`) };
}

test('a sound service with no tasks has only an assumption', async () => {
  const { result, codes } = await run(fargate());
  assert.deepEqual(codes, []);
  assert.match(
    result.assumptions.join('\n'),
    /Jobs has a desired count of 0\. Scaling up to one task was tried/,
  );
});

test('a service with no tasks gets a warning and a verified fix for a missing permission', async () => {
  const { findings, codes } = await run({
    Role: ROLE,
    Key: { Type: 'AWS::SSM::Parameter', Properties: { Type: 'String', Value: 'a' } },
    ...fargate(
      { Secrets: [{ Name: 'KEY', ValueFrom: { Ref: 'Key' } }] },
      { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
    ),
  });
  assert.deepEqual(codes, ['warning TASK-NOT-ALLOWED']);
  assert.equal(findings[0]?.fix?.tried.verdict, 'stable');
});

test('a service with no tasks gets a warning for an image that exits', async () => {
  const { codes } = await run(fargate(), {
    images: { 'jobs:1': { exits: { code: 1, after: '2s' } } },
  });
  assert.deepEqual(codes, ['warning CONTAINER-EXITED']);
});

test('a service with no tasks gets a note for a cluster without instances', async () => {
  assert.deepEqual(
    (await run({ Cluster: { Type: 'AWS::ECS::Cluster' }, Task: task(), Jobs: service() })).codes,
    ['note NO-INSTANCES'],
  );
});

test('a service with no tasks gets a warning if its task fits on no instance', async () => {
  const { codes } = await run({ Task: task({ Memory: 2000 }), Jobs: service() }, ONE_INSTANCE);
  assert.deepEqual(codes, ['warning NO-ROOM']);
});

test('services with no tasks need not fit on the instances together', async () => {
  const { codes } = await run(
    { Task: task({ Memory: 600 }), Jobs: service(), More: service() },
    ONE_INSTANCE,
  );
  assert.deepEqual(codes, []);
});

test('a warning that depends on an invented value is a note', async () => {
  const Parameters = { Size: { Type: 'Number', MinValue: 2000, MaxValue: 2000 } };
  const Cluster = { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: 'jobs' } };
  const Resources = { Cluster, Task: task({ Memory: { Ref: 'Size' } }), Jobs: service() };
  const options = { invent: true, scenario: ONE_INSTANCE };
  const { diagnosis } = await simulate({ Parameters, Resources }, options);
  const finding = diagnosis.find(({ code }) => code === 'NO-ROOM');
  assert.equal(finding?.severity, 'note');
  assert.deepEqual(finding.restsOn, [
    { kind: 'invented', input: 'parameter', name: 'Size', value: '2000' },
  ]);
});

const SECRET_USERS = [
  { Secrets: ['A', 'B'].map((Name) => ({ Name, ValueFrom: { Ref: Name } })) },
  { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
] as const;

test('a service with no tasks gets one warning for several secrets that it cannot read', async () => {
  const secret = { Type: 'AWS::SecretsManager::Secret', Properties: { GenerateSecretString: {} } };
  const { codes } = await run({ A: secret, B: secret, Role: ROLE, ...fargate(...SECRET_USERS) });
  assert.deepEqual(codes, ['warning TASK-NOT-ALLOWED']);
});

test('a service with no tasks gets one note for secrets that have no value yet', async () => {
  const secret = { Type: 'AWS::SecretsManager::Secret' };
  const Statement = [{ Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource: '*' }];
  const Policies = [{ PolicyName: 'read', PolicyDocument: { Statement } }];
  const Role = { ...ROLE, Properties: { ...ROLE.Properties, Policies } };
  const { codes } = await run({ A: secret, B: secret, Role, ...fargate(...SECRET_USERS) });
  assert.deepEqual(codes, ['note TASK-LACKS']);
});

test('a missing key is a note if the secret is an empty object, and otherwise a warning', async () => {
  const Statement = [{ Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource: '*' }];
  const Policies = [{ PolicyName: 'read', PolicyDocument: { Statement } }];
  const Role = { ...ROLE, Properties: { ...ROLE.Properties, Policies } };
  const Secrets = [{ Name: 'TOKEN', ValueFrom: { 'Fn::Sub': `\${Config}:token::` } }];
  for (const [SecretString, severity] of [
    ['{}', 'note'],
    ['{"tokn":"x"}', 'warning'],
  ]) {
    const Config = { Type: 'AWS::SecretsManager::Secret', Properties: { SecretString } };
    const { codes } = await run({ Config, Role, ...fargate({ Secrets }, SECRET_USERS[1]) });
    assert.deepEqual(codes, [`${severity} TASK-LACKS`]);
  }
});

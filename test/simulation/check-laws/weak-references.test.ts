// @slow
// Law: a weak reference passes no change that breaks a running service, if a strong one blocks it.
// Source: `canSkipDeploy` in @aws-cdk/toolkit-lib 1.43 skips a stack whose template is unchanged.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { toLinkedAssembly } from '../../support/linked-assembly.ts';

const ALLOW = { Effect: 'Allow', Action: '*', Resource: '*' };
const TRUST = {
  Effect: 'Allow',
  Principal: { Service: 'ecs-tasks.amazonaws.com' },
  Action: 'sts:AssumeRole',
};
const toVariable = (Value: object) => ({ Environment: [{ Name: 'PART', Value }] });

/** The type, the property that names it, the value that is shared, and how a container uses that. */
const PARTS = [
  [
    'SecretsManager::Secret',
    'Name',
    { Ref: 'Part' },
    (ValueFrom: object) => ({ Secrets: [{ Name: 'PART', ValueFrom }] }),
  ],
  ['SQS::Queue', 'QueueName', { Ref: 'Part' }, toVariable],
  ['SQS::Queue', 'QueueName', { 'Fn::GetAtt': ['Part', 'Arn'] }, toVariable],
  [
    'ElastiCache::ServerlessCache',
    'ServerlessCacheName',
    { 'Fn::GetAtt': ['Part', 'Endpoint.Address'] },
    toVariable,
  ],
  ['SNS::Topic', 'TopicName', { Ref: 'Part' }, toVariable],
  [
    'Logs::LogGroup',
    'LogGroupName',
    { Ref: 'Part' },
    (group: object) => ({
      LogConfiguration: {
        LogDriver: 'awslogs',
        Options: {
          'awslogs-group': group,
          'awslogs-region': 'us-east-1',
          'awslogs-stream-prefix': 'web',
        },
      },
    }),
  ],
] as const;
const REFERENCES = {
  strong: { 'Fn::ImportValue': 'part' },
  weak: { 'Fn::GetStackOutput': { StackName: 'shared', OutputName: 'Part' } },
};

interface Version {
  name?: string;
  policy?: string;
  image?: string;
  count?: number;
}

function writeApp(
  [type, property, Value, use]: (typeof PARTS)[number],
  kind: keyof typeof REFERENCES,
  { name = 'first-part', policy = 'Delete', image = 'web:1', count = 1 }: Version,
) {
  const Properties = {
    [property]: name,
    ...(type.endsWith('Cache') && { Engine: 'valkey' }),
    ...(type.endsWith('Secret') && { GenerateSecretString: {} }),
  };
  const shared = {
    Resources: { Part: { Type: `AWS::${type}`, UpdateReplacePolicy: policy, Properties } },
    Outputs: { Part: { Value, ...(kind === 'strong' && { Export: { Name: 'part' } }) } },
  };
  const role = { 'Fn::GetAtt': ['Role', 'Arn'] };
  const Resources = {
    Cluster: { Type: 'AWS::ECS::Cluster' },
    Role: {
      Type: 'AWS::IAM::Role',
      Properties: {
        AssumeRolePolicyDocument: { Statement: [TRUST] },
        Policies: [{ PolicyName: 'all', PolicyDocument: { Statement: [ALLOW] } }],
      },
    },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ExecutionRoleArn: role,
        TaskRoleArn: role,
        ContainerDefinitions: [
          { Name: 'web', Image: `public.ecr.aws/shop/${image}`, ...use(REFERENCES[kind]) },
        ],
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      Properties: {
        Cluster: { Ref: 'Cluster' },
        LaunchType: 'FARGATE',
        DesiredCount: count,
        TaskDefinition: { Ref: 'Task' },
        NetworkConfiguration: {
          AwsvpcConfiguration: { AssignPublicIp: 'ENABLED', Subnets: ['subnet-0123456789abcdef0'] },
        },
      },
    },
  };
  return toLinkedAssembly({
    'shared.json': JSON.stringify(shared),
    'web.json': JSON.stringify({ Resources }),
  });
}

function check(
  t: TestContext,
  part: (typeof PARTS)[number],
  kind: keyof typeof REFERENCES,
  both: Version,
  change: Version = {},
) {
  const base = writeFiles(createTempDir(t), writeApp(part, kind, both));
  const head = writeFiles(
    createTempDir(t),
    writeApp(part, kind, { ...both, name: 'second-part', ...change }),
  );
  return overcast(['check', 'cdk.out', '--base-assembly', `${base}/cdk.out`, '--only-new'], head);
}

for (const part of PARTS)
  test(`a skipped stack keeps ${JSON.stringify(part[2])} of a replaced ${part[0]}`, (t) => {
    assert.equal(check(t, part, 'strong', {}).code, 1);
    const { code, stdout } = check(t, part, 'weak', {});
    assert.equal(code, 6, stdout);
    assert.match(stdout.replace(/\s+/g, ' '), /Deploy in steps/);
    // The old value still works, the stack is not skipped, or no task uses the value.
    assert.equal(check(t, part, 'weak', { policy: 'Retain' }).code, 0);
    assert.equal(check(t, part, 'weak', {}, { image: 'web:2' }).code, 0);
    assert.equal(check(t, part, 'weak', { count: 0 }).code, 0);
  });

function checkEdit(t: TestContext, both: (text: string) => string, edit: (text: string) => string) {
  const write = (name: string, change = (text: string) => text) => {
    const files = Object.entries(writeApp(PARTS[1], 'weak', { name }));
    const edited = files.map(([path, text]) => [path, change(both(text as string))]);
    return writeFiles(createTempDir(t), Object.fromEntries(edited));
  };
  const options = ['--base-assembly', `${write('first-part')}/cdk.out`, '--only-new'];
  return overcast(['check', 'cdk.out', ...options], write('first-part', edit));
}

test('a skipped stack keeps what it read from a secret, unless it read another key', (t) => {
  const SecretString = { 'Fn::Sub': `{"url":"\${Part}","mode":"fast"}` };
  const Link = { Type: 'AWS::SecretsManager::Secret', Properties: { Name: 'link', SecretString } };
  const read = (key: string) => (text: string) =>
    text
      .replace('"Resources":{"Part"', () => `"Resources":{"Link":${JSON.stringify(Link)},"Part"`)
      .replace(
        '"Environment":[',
        `$&{"Name":"LINK","Value":"{{resolve:secretsmanager:link:SecretString:${key}}}"},`,
      )
      .replace('"Value":{"Ref":"Part"}', '"Value":"constant"');
  const rename = (text: string) => text.replace('first-part', 'second-part');
  const { code, stdout } = checkEdit(t, read('url'), rename);
  assert.equal(code, 6, stdout);
  assert.match(stdout.trim().split('\n').at(-1) ?? '', /\(TASK-LACKS\)/);
  assert.doesNotMatch(stdout, /the whole deployment/);
  assert.equal(checkEdit(t, read('mode'), rename).code, 0);
});

test('a word of the template that equals the deleted name is no reference', (t) => {
  const spell = (text: string) =>
    text.replace('"Environment":[', '$&{"Name":"STAGE","Value":"first-part"},');
  const rename = (text: string) => text.replace('"QueueName":"first-part"', '"QueueName":"next"');
  assert.equal(checkEdit(t, spell, rename).code, 6);
  const edit = (text: string) => rename(text).replace('"Value":"one"', '"Value":"two"');
  const unlinked = (text: string) => spell(text).replace('"Value":{"Ref":"Part"}', '"Value":"one"');
  assert.equal(checkEdit(t, unlinked, edit).code, 0);
});

test('an output that a skipped stack still reads is a warning once it is removed', (t) => {
  const remove = (text: string) => text.replace('"Outputs":{"Part"', '"Outputs":{"Other"');
  const { code, stdout } = checkEdit(t, (text) => text, remove);
  assert.equal(code, 0, stdout);
  assert.match(stdout.replace(/\s+/g, ' '), /still reads output Part of stack shared/);
});

test('a saved stack follows the new value', (t) => {
  const directory = createTempDir(t);
  const deploy = (name: string) =>
    overcastJson(
      ['deploy', 'cdk.out', '--all', '--runtime', 'simulation'],
      writeFiles(directory, writeApp(PARTS[0], 'weak', { name })),
    ).result;
  deploy('first-part');
  assert.ok(deploy('second-part').stacks.every(({ changes }) => changes > 0));
});

test('a skipped stack does not need a secret again whose value a dynamic reference has read', (t) => {
  const read = (name: object) =>
    toVariable({ 'Fn::Join': ['', ['{{resolve:secretsmanager:', name, '}}']] });
  const { code, stdout } = check(t, [...PARTS[0].slice(0, 3), read] as never, 'weak', {});
  assert.equal(code, 0, stdout);
});

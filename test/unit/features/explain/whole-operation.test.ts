import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { assertConsistentAdvice } from '../../../support/advice.ts';
import { createTempDir, overcast } from '../../../support/command.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';

const STACK = 'arn:aws:cloudformation:eu-west-1:111122223333:stack/press/0a1b';

function toEvents(types: Record<string, string>, ...steps: readonly (readonly string[])[]) {
  const StackEvents = steps.map(([id = '', ResourceStatus, ResourceStatusReason], at) => ({
    StackId: STACK,
    StackName: 'press',
    LogicalResourceId: id,
    PhysicalResourceId: types[id] ? `press-${id}` : STACK,
    ResourceType: types[id] ?? 'AWS::CloudFormation::Stack',
    Timestamp: new Date(Date.UTC(2026, 0, 5, 10, at)).toISOString(),
    ResourceStatus,
    ResourceStatusReason,
  }));
  return { StackEvents: StackEvents.toReversed() };
}

async function explain(t: TestContext, template: object, ...responses: object[]) {
  const folder = createTempDir(t);
  const [file = '', ...evidence] = [template, ...responses].map((content, at) => {
    writeFileSync(join(folder, `${at}.json`), JSON.stringify(content));
    return join(folder, `${at}.json`);
  });
  const { result } = await explainEvidence({ evidence, template: file });
  assertConsistentAdvice(result);
  return result.diagnosis;
}

function createTask(...keys: string[]) {
  const Environment = keys.map((Name) => ({
    Name,
    Value: `{{resolve:secretsmanager:press/settings:SecretString:${Name}}}`,
  }));
  const ContainerDefinitions = [{ Name: 'ink', Image: 'ink:1', Memory: 128, Environment }];
  return { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions } };
}

test('a key that only the previous template uses is named', async (t) => {
  const events = toEvents(
    { Task: 'AWS::ECS::TaskDefinition' },
    ['press', 'UPDATE_IN_PROGRESS', 'User Initiated'],
    ['Task', 'UPDATE_FAILED', 'Could not find a value associated with JSONKey in SecretString'],
    ['press', 'UPDATE_ROLLBACK_IN_PROGRESS'],
    ['press', 'UPDATE_ROLLBACK_COMPLETE'],
  );
  const previous = {
    StackId: STACK,
    TemplateBody: { Resources: { Task: createTask('INK', 'OLD') } },
  };
  const findHint = async (...keys: string[]) =>
    (await explain(t, { Resources: { Task: createTask(...keys) } }, events, previous))[0]?.hint ??
    '';
  assert.match(
    await findHint('INK'),
    /^If key OLD of secret press\/settings was deleted.*afterward\.$/,
  );
  assert.match(await findHint('INK', 'NEW'), /key OLD.*references that the update adds/);
  assert.match(await findHint('INK', 'OLD', 'NEW'), /Correct the key/);
});

test('a deletion that times out has the cause that its preview foresees', async (t) => {
  const createTemplate = (DependsOn: string[]) => {
    const Statement = [
      { Effect: 'Allow', Action: 'sts:AssumeRole', Principal: { Service: 'ec2.amazonaws.com' } },
    ];
    const Roles = [{ Ref: 'Role' }];
    const PolicyDocument = { Statement: [{ Effect: 'Allow', Action: 'ecs:*', Resource: '*' }] };
    const UserData = {
      'Fn::Base64': { 'Fn::Sub': `echo ECS_CLUSTER=\${Cluster} >>/etc/ecs/ecs.config` },
    };
    return {
      Resources: {
        Cluster: { Type: 'AWS::ECS::Cluster' },
        Role: { Type: 'AWS::IAM::Role', Properties: { AssumeRolePolicyDocument: { Statement } } },
        Access: {
          Type: 'AWS::IAM::Policy',
          Properties: { PolicyName: 'agent', Roles, PolicyDocument },
        },
        Profile: { Type: 'AWS::IAM::InstanceProfile', Properties: { Roles } },
        Host: {
          Type: 'AWS::EC2::Instance',
          Properties: {
            ImageId: 'ami-0123456789abcdef0',
            IamInstanceProfile: { Ref: 'Profile' },
            UserData,
          },
        },
        Task: createTask(),
        Ink: {
          Type: 'AWS::ECS::Service',
          DependsOn,
          Properties: { Cluster: { Ref: 'Cluster' }, TaskDefinition: { Ref: 'Task' } },
        },
      },
    };
  };
  const events = toEvents(
    { Ink: 'AWS::ECS::Service' },
    ['press', 'DELETE_IN_PROGRESS', 'User Initiated'],
    ['Ink', 'DELETE_FAILED', 'Resource timed out waiting for completion'],
    ['press', 'DELETE_FAILED'],
  );
  const [risky] = await explain(t, createTemplate(['Host']), events);
  assert.match(risky?.hint ?? '', /Access was deleted first/);
  const [safe] = await explain(t, createTemplate(['Host', 'Access']), events);
  assert.doesNotMatch(safe?.hint ?? '', /Access/);
});

test('a lock is blamed on the rollout only if the old task shares its volume', (t) => {
  const folder = createTempDir(t);
  const update = (output: string, volume: object) => {
    for (const version of [1, 2]) {
      const container = {
        Name: 'ink',
        Image: `example.com/ink:${version}`,
        MountPoints: [{ SourceVolume: 'data', ContainerPath: '/data' }],
      };
      const Resources = {
        Task: {
          Type: 'AWS::ECS::TaskDefinition',
          Properties: {
            RequiresCompatibilities: ['FARGATE'],
            NetworkMode: 'awsvpc',
            Cpu: '256',
            Memory: '512',
            Volumes: [{ Name: 'data', ...volume }],
            ContainerDefinitions: [container],
          },
        },
        Ink: {
          Type: 'AWS::ECS::Service',
          Properties: {
            Cluster: 'shared',
            LaunchType: 'FARGATE',
            TaskDefinition: { Ref: 'Task' },
            NetworkConfiguration: {
              AwsvpcConfiguration: { Subnets: ['subnet-0123456789abcdef0'] },
            },
          },
        },
      };
      writeFileSync(join(folder, `${version}.json`), JSON.stringify({ Resources }));
    }
    const images = { 'example.com/ink:2': { exits: { after: '1s', code: 1 }, output } };
    writeFileSync(join(folder, 'scenario.yml'), JSON.stringify({ images }));
    const line =
      'deploy 2.json --base 1.json --scenario scenario.yml --runtime simulation --output json';
    return JSON.parse(overcast(line.split(' '), folder).stdout).diagnosis[0].code;
  };
  const shared = { EFSVolumeConfiguration: { FilesystemId: 'fs-0123456789abcdef0' } };
  const held = 'Error: could not acquire the lock /data/ink.lock';
  assert.equal(update(held, shared), 'VERSIONS-OVERLAP');
  assert.equal(update(held, {}), 'CONTAINER-EXITED');
  assert.equal(update('fatal: timed out waiting for the file lock', shared), 'VERSIONS-OVERLAP');
  assert.equal(update('Error: could not acquire the advisory lock', shared), 'CONTAINER-EXITED');
});

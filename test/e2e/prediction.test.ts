import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { executeChangeSet, rollBack } from '../../src/features/index.ts';
import { deleteStacks, deploy } from '../../src/index.ts';
import { createTempDir } from '../support/command.ts';

// The verdict is the worse of the local run and the prediction for AWS.

const template = (count: number) => `
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: app, Image: 'app:1', Memory: 64 }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, DesiredCount: ${count} }
`;
const EXITS_AFTER_15S = "images: { 'app:1': { exits: { after: 15s, code: 1 } } }";

function request(folder: string, scenario: string, count = 1) {
  const [target, file] = [join(folder, 'web.yml'), join(folder, 's.yml')];
  writeFileSync(target, template(count));
  writeFileSync(file, scenario);
  return { target, scenario: file, stateDir: join(folder, 'state') };
}

test('a task that exits after 15 s is stable locally but would hang on AWS', async (t) => {
  const folder = createTempDir(t);
  const { result } = await deploy(request(folder, EXITS_AFTER_15S));
  const [stack] = result.stacks;
  assert.deepEqual([result.verdict, result.localVerdict], ['would-hang', 'stable']);
  assert.equal(stack?.status, 'CREATE_COMPLETE');
  assert.equal(stack?.onAws?.verdict, 'would-hang');
  assert.equal(stack?.onAws?.status, 'ROLLBACK_COMPLETE');
  assert(result.diagnosis.some(({ code }) => code === 'CONTAINER-EXITED'));
});

test('the prediction for AWS ignores the local stabilization timeout', async (t) => {
  const folder = createTempDir(t);
  const options = request(folder, "images: { 'app:1': { exits: { after: 1s, code: 1 } } }");
  const { result } = await deploy({ ...options, stabilizeTimeoutMs: 600_000 });
  const [stack] = result.stacks;
  assert.deepEqual([result.localVerdict, stack?.onAws?.verdict], ['failed', 'would-hang']);
  assert.equal(stack?.onAws?.minutes.low, 3 * 60);
});

test('a template that AWS rejects is predicted invalid within a minute, and a usage error has no prediction', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'web.yml');
  writeFileSync(target, 'Resources: { Topic: { Type: AWS::SNS::Topic, DependsOn: Queue } }');
  const options = { target, stateDir: join(folder, 'state') };
  const { result } = await deploy(options);
  const onAws = result.stacks[0]?.onAws;
  assert.deepEqual([onAws?.verdict, onAws?.status], ['invalid', null]);
  assert.deepEqual(onAws?.minutes, { low: 0, high: 1 });
  const unusable = await deploy({ ...options, scenario: join(folder, 'missing.yml') });
  assert.equal(unusable.result.verdict, 'invalid');
  assert.equal(unusable.result.stacks[0]?.onAws, undefined);
});

test('T31: a dependency cycle gets a verified fix that breaks the cycle', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'web.yml');
  const text = `
Resources:
  Busy:
    Type: AWS::CloudWatch::Alarm
    Properties:
      ComparisonOperator: GreaterThanThreshold
      EvaluationPeriods: 1
      Namespace: AWS/ECS
      MetricName: CPUUtilization
      Statistic: Average
      Period: 60
      Threshold: 90
      AlarmDescription: !GetAtt Board.TopicName
  Board:
    Type: AWS::SNS::Topic
    Properties: { DisplayName: !Ref Busy }
`;
  writeFileSync(target, text);
  const { result } = await deploy({ target, stateDir: join(folder, 'state') });
  const fix = result.diagnosis[0]?.fix;
  assert.deepEqual([result.verdict, fix?.tried.verdict], ['invalid', 'stable']);
  assert.match(fix?.diff ?? '', /^\+ .*DisplayName: !Sub/m);
});

test('L44: a deletion that a service blocks gets a verified fix that deletes the service first', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'web.yml');
  const text = `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Spot:
    Type: AWS::ECS::ClusterCapacityProviderAssociations
    Properties:
      Cluster: !Ref Cluster
      CapacityProviders: [FARGATE_SPOT]
      DefaultCapacityProviderStrategy: [{ CapacityProvider: FARGATE_SPOT }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: 256
      Memory: 512
      ContainerDefinitions: [{ Name: app, Image: 'app:1' }]
  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      CapacityProviderStrategy: [{ CapacityProvider: FARGATE_SPOT, Weight: 1 }]
      NetworkConfiguration:
        AwsvpcConfiguration: { Subnets: [subnet-1], AssignPublicIp: ENABLED }
`;
  writeFileSync(target, text);
  const stateDir = join(folder, 'state');
  const scenario = join(folder, 's.yml');
  writeFileSync(scenario, 'world: { create_times: { Spot: 1s } }');
  const created = await deploy({ target, stateDir, scenario });
  assert.equal(created.result.verdict, 'stable');
  const { result } = await deleteStacks({ stackNames: ['web'], stateDir });
  assert.equal(result.stacks[0]?.status, 'DELETE_FAILED');
  const fix = result.diagnosis.find(({ code }) => code === 'DELETE-FAILED')?.fix;
  assert.match(fix?.diff ?? '', /^\+ {4}DependsOn:\n\+ {6}- Spot$/m);
  assert.equal(fix?.tried.status, 'DELETE_COMPLETE');
});

test('stored change sets and rollbacks get a prediction unless it is disabled', async (t) => {
  const folder = createTempDir(t);
  const options = request(folder, EXITS_AFTER_15S);
  const { stateDir } = options;
  await deploy({ ...options, execute: false, changeSet: 'first' });
  const created = await executeChangeSet({ changeSet: 'first', stackName: 'web', stateDir });
  assert.deepEqual([created.result.verdict, created.result.localVerdict], ['would-hang', 'stable']);
  assert.equal(created.result.stacks[0]?.onAws?.status, 'ROLLBACK_COMPLETE');

  const fails = request(folder, "images: { 'app:1': { exits: { after: 1s, code: 1 } } }");
  const kept = { ...fails, stackName: 'kept', disableRollback: true, predict: false };
  assert.equal((await deploy(kept)).result.stacks[0]?.status, 'CREATE_FAILED');
  const { result } = await rollBack({ stackName: 'kept', stateDir });
  const [stack] = result.stacks;
  assert.equal(stack?.onAws?.status, stack?.status);
  const unpredicted = await deploy({ ...kept, stackName: 'other' });
  assert.equal(unpredicted.result.stacks[0]?.onAws, undefined);
  const quiet = await rollBack({ stackName: 'other', stateDir, predict: false });
  assert.equal(quiet.result.stacks[0]?.onAws, undefined);
});

test('with `predict: false`, the local run decides the verdict and an assumption says so', async (t) => {
  const folder = createTempDir(t);
  const { result } = await deploy({ ...request(folder, EXITS_AFTER_15S), predict: false });
  assert.deepEqual([result.verdict, result.stacks[0]?.onAws], ['stable', undefined]);
  assert(
    result.assumptions.some((text) => text.startsWith('The outcome on AWS was not predicted')),
  );
});

test('a prediction does not change the state that later updates and deletes use', async (t) => {
  const folder = createTempDir(t);
  const plain = request(folder, 'images: {}');
  const created = await deploy(plain);
  assert.equal(created.result.stacks[0]?.onAws?.verdict, 'stable');
  const changed = await deploy(request(folder, 'images: {}', 2));
  assert.equal(changed.result.stacks[0]?.status, 'UPDATE_COMPLETE');
  assert.equal(changed.result.runtime.timing, 'local');
  const { stateDir } = plain;
  const removed = await deleteStacks({ stackNames: ['web'], stateDir });
  assert.equal(removed.result.stacks[0]?.onAws?.status, 'DELETE_COMPLETE');
});

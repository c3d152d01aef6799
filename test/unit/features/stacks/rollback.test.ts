import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { continueRollback, deploy, diff, rollBack } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const TOPIC = 'Resources: { Topic: { Type: AWS::SNS::Topic } }';
const BROKEN = `${TOPIC.slice(0, -1)}, Queue: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: 9999 } } }`;

const rows = [
  {
    act: rollBack,
    template: TOPIC,
    hintPattern: /is in CREATE_COMPLETE\. There is nothing to roll back\.$/,
  },
  {
    act: continueRollback,
    template: BROKEN,
    hintPattern: /is in CREATE_FAILED\. Run .+ rollback web"\.$/,
  },
];

for (const { act, template, hintPattern } of rows) {
  test(`T47: ${act.name} of a stack in the wrong status explains what to do`, async (t) => {
    const folder = createTempDir(t);
    const target = join(folder, 'web.yml');
    writeFileSync(target, template);
    const common = { stateDir: join(folder, 'state'), stackName: 'web' };
    await deploy({ ...common, target, runtime: 'simulation', disableRollback: true });
    const { result } = await act(common);
    assert.match(result.diagnosis[0]?.hint ?? '', hintPattern);
  });
}

const UPDATED = `
Parameters: { Image: { Type: String }, Keep: { Type: Number, Default: 60 } }
Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Image: !Ref Image, Memory: 64 }] } }
  Service:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      DesiredCount: 1
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } }
  Queue: { Type: AWS::SQS::Queue, DependsOn: Service, Properties: { MessageRetentionPeriod: !Ref Keep } }
`;

test('L38: a service that fails during a rollback is diagnosed from the tasks of that rollback', async (t) => {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.yml'), join(folder, 'scenario.yml')];
  writeFileSync(target, UPDATED);
  const common = { target, scenario, stateDir: join(folder, 'state'), stackName: 'web' };
  writeFileSync(scenario, 'images: {}');
  await deploy({ ...common, parameterOverrides: { Image: 'web:1' } });
  writeFileSync(scenario, "images: { 'web:1': { exits: { after: 1s, code: 3 } } }");
  const { result } = await deploy({ ...common, parameterOverrides: { Image: 'web:2', Keep: '1' } });
  assert.equal(result.stacks[0]?.status, 'UPDATE_ROLLBACK_FAILED');
  const finding = result.diagnosis.find(({ code }) => code === 'CONTAINER-EXITED');
  assert.match(finding?.title ?? '', /^Rollback failed: Container a stops with exit code 3 after/);
  // The finding points to the task definition, but only the resource that failed to roll back can
  // be skipped (L39).
  assert.match(finding?.hint ?? '', /add --resources-to-skip Service\.$/);
});

test('L39: continuing a failed rollback starts a new deployment of the service', async (t) => {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.yml'), join(folder, 'scenario.yml')];
  writeFileSync(target, UPDATED);
  const common = { scenario, stateDir: join(folder, 'state'), stackName: 'web' };
  writeFileSync(scenario, 'images: {}');
  await deploy({ ...common, target, parameterOverrides: { Image: 'web:1' } });
  writeFileSync(scenario, "images: { 'web:1': { exits: { after: 1s, code: 3 } } }");
  await deploy({ ...common, target, parameterOverrides: { Image: 'web:2', Keep: '1' } });
  const again = await continueRollback(common);
  assert.equal(again.result.stacks[0]?.status, 'UPDATE_ROLLBACK_FAILED');
  writeFileSync(scenario, 'images: {}');
  const { result } = await continueRollback(common);
  assert.deepEqual(
    [result.stacks[0]?.status, result.stacks[0]?.services[0]?.runningCount],
    ['UPDATE_ROLLBACK_COMPLETE', 1],
  );
});

const SEEDED = `Parameters: { Seed: { Type: String } }
Resources:
  Fill: { Type: AWS::Lambda::Function, Properties: { Runtime: nodejs22.x, Handler: a.b, Role: 'arn:aws:iam::000000000000:role/fn', Code: { ZipFile: a } } }
  Seeds: { Type: Custom::Seeds, Properties: { ServiceToken: !GetAtt Fill.Arn, Seed: !Ref Seed } }
  Queue: { Type: AWS::SQS::Queue, DependsOn: Seeds, Properties: { Tags: [{ Key: seed, Value: !Ref Seed }] } }
`;
const FAILS = 'world: { functions: { Fill: { responds: failed } } }';

test('L39: a resource in a nested stack is skipped as NestedStackName.LogicalId', async (t) => {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.yml'), join(folder, 'scenario.yml')];
  const nesting = (seed: number) =>
    `Resources: { Db: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: db.yml, Parameters: { Seed: ${seed} } } } }`;
  writeFileSync(join(folder, 'db.yml'), SEEDED);
  writeFileSync(target, nesting(1));
  const common = { stateDir: join(folder, 'state'), stackName: 'web' };
  await deploy({ ...common, target, runtime: 'simulation' });
  writeFileSync(target, nesting(2));
  writeFileSync(scenario, FAILS);
  const { result } = await deploy({ ...common, target, scenario });
  const hint = result.diagnosis.at(-1)?.hint ?? '';
  const [, skipped = ''] = /add --resources-to-skip (web-Db-\w+\.Seeds)\./.exec(hint) ?? [];
  const back = await continueRollback({ ...common, resourcesToSkip: [skipped] });
  assert.equal(back.result.stacks[0]?.status, 'UPDATE_ROLLBACK_COMPLETE');
});

test('L40: diff and deploy both repeat the changes of an update that stopped in UPDATE_FAILED', async (t) => {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'db.yml'), join(folder, 'scenario.yml')];
  writeFileSync(target, SEEDED);
  const common = { target, stateDir: join(folder, 'state'), disableRollback: true };
  await deploy({ ...common, runtime: 'simulation', parameterOverrides: { Seed: '1' } });
  writeFileSync(scenario, FAILS);
  const failed = await deploy({ ...common, scenario, parameterOverrides: { Seed: '2' } });
  assert.equal(failed.result.stacks[0]?.status, 'UPDATE_FAILED');
  writeFileSync(scenario, 'images: {}');
  const planned = await diff({ ...common, scenario });
  const changes = 'changes' in planned ? planned.changes.stacks[0]?.changeSet.changes : [];
  assert.deepEqual(
    changes?.map(({ ResourceChange: { Action, LogicalResourceId: id } }) => `${Action} ${id}`),
    ['Modify Seeds', 'Modify Queue'],
  );
  const { result } = await deploy({ ...common, scenario });
  assert.deepEqual([result.stacks[0]?.status, result.stacks[0]?.changes], ['UPDATE_COMPLETE', 2]);
});

test('L35: a nested stack that an update cannot delete is left behind with a warning', async (t) => {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.yml'), join(folder, 'scenario.yml')];
  const nested = `Db: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: db.yml, Parameters: { Seed: 1 } } }`;
  writeFileSync(join(folder, 'db.yml'), SEEDED);
  writeFileSync(target, TOPIC.replace('Topic:', `${nested}, Topic:`));
  const common = { target, stateDir: join(folder, 'state'), runtime: 'simulation' } as const;
  await deploy(common);
  writeFileSync(target, TOPIC);
  writeFileSync(scenario, FAILS);
  const { result } = await deploy({ ...common, scenario });
  assert.deepEqual(
    [result.verdict, ...result.stacks.map(({ status }) => status)],
    ['stable', 'UPDATE_COMPLETE', 'DELETE_FAILED'],
  );
  const findings = result.diagnosis.map(({ severity, logicalId }) => `${severity} ${logicalId}`);
  assert.deepEqual(findings, ['warning Db']);
});

const RUNS = `
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Image: a, Memory: 64 }] } }
  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }
`;

test('L40: diff accepts a nested stack in DELETE_FAILED whose service is already deleted', async (t) => {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.yml'), join(folder, 'scenario.yml')];
  const bad =
    '  Bad: { Type: AWS::SQS::Queue, DependsOn: Web, Properties: { DelaySeconds: 9999 } }\n';
  writeFileSync(join(folder, 'db.yml'), SEEDED + RUNS + bad);
  const nesting = (seed: number) =>
    `Resources: { Db: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: db.yml, Parameters: { Seed: ${seed} } } } }`;
  writeFileSync(target, nesting(1));
  const common = { target, stateDir: join(folder, 'state'), disableRollback: true };
  const created = await deploy({ ...common, runtime: 'simulation' });
  writeFileSync(scenario, FAILS); // so that it cannot be deleted and recreated
  const again = await deploy({ ...common, scenario });
  assert.deepEqual(
    [created, again].map(({ result }) => result.stacks.map(({ status }) => status)),
    [
      ['CREATE_FAILED', 'CREATE_FAILED'],
      ['UPDATE_FAILED', 'DELETE_FAILED'],
    ],
  );
  const planned = await diff({ ...common, scenario });
  assert.ok('changes' in planned);
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { DeployRequest } from '../../../../src/deploy/requests/index.ts';
import {
  deleteStacks,
  deploy,
  describeStack,
  executeChangeSet,
} from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const TOPIC = 'Resources: { Topic: { Type: AWS::SNS::Topic } }';
const QUEUE = (seconds: number) =>
  `${TOPIC.slice(0, -1)}, Queue: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: ${seconds} } } }`;

/** Runs commands on one stack in a temporary directory. */
function commands(t: TestContext) {
  const folder = createTempDir(t);
  const target = join(folder, 'web.yml');
  const common = { stateDir: join(folder, 'state'), stackName: 'web' };
  const run = async (template: string, more: Partial<DeployRequest> = {}) => {
    writeFileSync(target, template);
    return (await deploy({ ...common, target, runtime: 'simulation', ...more })).result;
  };
  return {
    run,
    store: (template: string, more: Partial<DeployRequest> = {}) =>
      run(template, { ...more, execute: false, changeSet: 'next' }),
    execute: async (disableRollback = false) =>
      (await executeChangeSet({ ...common, changeSet: 'next', disableRollback })).result,
    remove: async () => (await deleteStacks({ ...common, stackNames: ['web'] })).result,
    tags: () => describeStack(common, 'web').items[0]?.['Tags'],
  };
}

test('C30, C31: a change set applies its termination protection and stack policy when it is executed', async (t) => {
  const { store, execute, remove, run } = commands(t);
  const stackPolicy = join(createTempDir(t), 'policy.json');
  const statement = { Effect: 'Deny', Principal: '*', Action: 'Update:*', Resource: '*' };
  writeFileSync(stackPolicy, JSON.stringify({ Statement: [statement] }));
  await store(TOPIC, { terminationProtection: true, stackPolicy });
  assert.equal((await execute()).stacks[0]?.status, 'CREATE_COMPLETE');
  assert.match(
    (await remove()).stacks[0]?.failure?.reason ?? '',
    /TerminationProtection is enabled/,
  );
  const { stacks } = await run(TOPIC.replace('Topic }', 'Topic, Properties: { DisplayName: a } }'));
  assert.match(stacks[0]?.failure?.reason ?? '', /^Action denied by stack policy/);
});

test('L6: a change set for a stack in UPDATE_FAILED can be executed only with rollback disabled', async (t) => {
  const { run, store, execute } = commands(t);
  await run(QUEUE(1));
  const failed = await run(QUEUE(9999), { disableRollback: true });
  assert.equal(failed.stacks[0]?.status, 'UPDATE_FAILED');
  assert.equal((await store(QUEUE(2))).verdict, 'stable');
  assert.match(
    (await execute()).stacks[0]?.failure?.reason ?? '',
    /^This stack is currently in a non-terminal \[UPDATE_FAILED\] state/,
  );
  assert.equal((await execute(true)).stacks[0]?.status, 'UPDATE_COMPLETE');
});

const NAMED = (id: string) =>
  `Resources: { ${id}: { Type: AWS::SQS::Queue, Properties: { QueueName: jobs } } }`;
const SERVICE = (strategy: string) => `
Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Image: 'a:1', Memory: 64 }] } }
  Service: { Type: AWS::ECS::Service, Properties: { ServiceName: web, TaskDefinition: !Ref Task, SchedulingStrategy: ${strategy} } }`;
const WITH_ROLE = `
Resources:
  Role: { Type: AWS::IAM::Role, Properties: { AssumeRolePolicyDocument: { Statement: [] } } }`;

const cases: readonly { what: string; before?: string; template: string; code: string }[] = [
  { what: 'an invalid property value', template: QUEUE(9999), code: 'PROPERTY-VALUE' },
  {
    what: 'a name conflict with the replaced resource',
    before: SERVICE('REPLICA'),
    template: SERVICE('DAEMON'),
    code: 'NAME-TAKEN',
  },
  {
    what: 'a name conflict with a removed resource',
    before: NAMED('Jobs'),
    template: NAMED('Others'),
    code: 'RESOURCE-FAILED',
  },
  { what: 'a missing capability', template: WITH_ROLE, code: 'CAPABILITIES-MISSING' },
];

for (const { what, before, template, code } of cases) {
  test(`an executed change set has the same findings as deploy for ${what}`, async (t) => {
    const [one, other] = [commands(t), commands(t)];
    if (before !== undefined) await Promise.all([one.run(before), other.run(before)]);
    await one.store(template);
    const results = await Promise.all([one.execute(), other.run(template)]);
    const [executed, deployed] = results.map(({ diagnosis }) =>
      diagnosis.map(({ code, title, where, hint, evidence }) => {
        const texts = evidence.map(({ text }) => text.replace(/RequestToken: [^,]+/, ''));
        return { code, title, line: where?.line, hint, texts };
      }),
    );
    assert.deepEqual(executed, deployed);
    assert.equal(executed?.[0]?.code, code);
  });
}

test("an update without tags keeps the stack's tags, and one with tags replaces them", async (t) => {
  const { run, tags } = commands(t);
  await run(TOPIC, { tags: { team: 'a', env: 'dev' } });
  assert.equal((await run(TOPIC)).stacks[0]?.changes, 0);
  await run(QUEUE(1));
  assert.deepEqual(tags(), [
    { Key: 'team', Value: 'a' },
    { Key: 'env', Value: 'dev' },
  ]);
  await run(QUEUE(1), { tags: { env: 'live' } });
  assert.deepEqual(tags(), [{ Key: 'env', Value: 'live' }]);
});

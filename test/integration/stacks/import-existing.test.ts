import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { DeployRequest } from '../../../src/deploy/requests/index.ts';
import { deleteStacks, deploy, diff, executeChangeSet } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';

const LOGS = (policy = 'DeletionPolicy: Retain,', name = '/web') =>
  `Logs: { Type: AWS::Logs::LogGroup, ${policy} Properties: { LogGroupName: ${name} } }`;
const TOPIC = 'Topic: { Type: AWS::SNS::Topic }';
const FAILS =
  'Queue: { Type: AWS::SQS::Queue, DependsOn: Logs, Properties: { DelaySeconds: 9999 } }';

/** Creates an account with the log group `/web`, retained from a deleted stack. */
async function setUpRetainedLogGroup(t: TestContext) {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const write = (name: string, ...resources: readonly string[]) => {
    const file = join(folder, name);
    writeFileSync(file, `Resources:\n  ${resources.join('\n  ')}\n`);
    return file;
  };
  const run = async (resources: readonly string[], more: Partial<DeployRequest> = {}) => {
    const common = { stateDir, runtime: 'simulation', predict: false } as const;
    const target = write('web.yml', ...resources);
    const request = { ...common, target, importExistingResources: true, ...more };
    return (await deploy(request)).result.stacks;
  };
  const remove = (stackName: string) => deleteStacks({ stateDir, stackNames: [stackName] });
  await run([LOGS()], { stackName: 'old' });
  await remove('old');
  return { stateDir, write, run, remove };
}

const listStatuses = (
  stacks: Awaited<ReturnType<typeof deploy>>['result']['stacks'],
  id = 'Logs',
) =>
  stacks.flatMap(({ events }) =>
    events.filter(({ logicalId }) => logicalId === id).map(({ status }) => status),
  );

test('C11: a new stack imports an existing resource with a custom name', async (t) => {
  const { run, write, stateDir } = await setUpRetainedLogGroup(t);
  const outcome = await diff({
    target: write('web.yml', LOGS(), TOPIC),
    stateDir,
    importExistingResources: true,
  });
  assert('changes' in outcome);
  const changes = outcome.changes.stacks[0]?.changeSet.changes ?? [];
  assert.deepEqual(
    changes.map(({ ResourceChange: change }) => [change.Action, change.PhysicalResourceId]),
    [
      ['Import', '/web'],
      ['Add', undefined],
    ],
  );
  const stacks = await run([LOGS(), TOPIC]);
  assert.equal(stacks[0]?.status, 'CREATE_COMPLETE');
  assert.equal(listStatuses(stacks)[0], 'IMPORT_IN_PROGRESS');
  assert.equal(listStatuses(stacks).at(-1), 'UPDATE_COMPLETE');
  assert.equal((await run([LOGS(), TOPIC]))[0]?.changes, 0);
});

test('C11: a resource is imported and updated before its dependents are created', async (t) => {
  const { run } = await setUpRetainedLogGroup(t);
  const second = 'Second: { Type: AWS::SNS::Topic, DependsOn: Logs }';
  const [stack] = await run([LOGS(), second]);
  assert.deepEqual(
    stack?.events
      .slice(1, -1)
      .map(({ logicalId, status, statusReason }) =>
        [logicalId, status, statusReason ?? ''].join(' ').trimEnd(),
      ),
    [
      'Logs IMPORT_IN_PROGRESS Resource import started.',
      'Logs IMPORT_IN_PROGRESS',
      'Logs IMPORT_COMPLETE Resource import completed.',
      'Logs UPDATE_IN_PROGRESS Apply stack-level tags to imported resource if applicable.',
      'Logs UPDATE_COMPLETE',
      'Second CREATE_IN_PROGRESS',
      'Second CREATE_IN_PROGRESS Resource creation Initiated',
      'Second CREATE_COMPLETE',
    ],
  );
});

test('C11: without importExistingResources, the name conflicts', async (t) => {
  const { run } = await setUpRetainedLogGroup(t);
  const stacks = await run([LOGS()], { importExistingResources: false });
  assert.match(stacks[0]?.failure?.reason ?? '', /identifier '\/web' already exists\.$/);
});

test('C11: an update imports the resources that it adds', async (t) => {
  const { run, remove, write, stateDir } = await setUpRetainedLogGroup(t);
  await run([TOPIC]);
  const notes: string[] = [];
  await diff({
    target: write('web.yml', TOPIC, LOGS()),
    stateDir,
    importExistingResources: true,
    note: (text) => notes.push(text),
  });
  assert.deepEqual(notes, [], 'the diff reports no problems');
  const stacks = await run([TOPIC, LOGS()]);
  assert.deepEqual([stacks[0]?.status, stacks[0]?.changes], ['UPDATE_COMPLETE', 1]);
  assert(listStatuses(stacks).includes('IMPORT_COMPLETE'));
  await remove('web');
  assert.equal((await run([LOGS()], { stackName: 'next' }))[0]?.status, 'CREATE_COMPLETE');
});

for (const [what, first, status] of [
  ['create', undefined, 'ROLLBACK_COMPLETE'],
  ['update', [TOPIC], 'UPDATE_ROLLBACK_COMPLETE'],
] as const) {
  test(`C11: a failed ${what} retains imported resources`, async (t) => {
    const { run } = await setUpRetainedLogGroup(t);
    if (first !== undefined) await run(first);
    const onlyOnCreate = LOGS('DeletionPolicy: RetainExceptOnCreate,');
    const stacks = await run([TOPIC, onlyOnCreate, FAILS]);
    assert.deepEqual([stacks[0]?.status, listStatuses(stacks).at(-1)], [status, 'DELETE_SKIPPED']);
    const next = await run([TOPIC, onlyOnCreate]);
    assert(listStatuses(next).includes('IMPORT_COMPLETE'), 'the resource can be imported again');
  });
}

const NESTED =
  'Inner: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: inner.yml } }';

test('C11: nested stacks import existing resources', async (t) => {
  const { run, write } = await setUpRetainedLogGroup(t);
  write('inner.yml', LOGS(), TOPIC);
  const stacks = await run([NESTED]);
  assert.deepEqual(
    stacks.map(({ operation, status }) => [operation, status]),
    [
      ['CREATE', 'CREATE_COMPLETE'],
      ['CREATE', 'CREATE_COMPLETE'],
    ],
  );
  assert.deepEqual(listStatuses(stacks), [
    'IMPORT_IN_PROGRESS',
    'IMPORT_IN_PROGRESS',
    'IMPORT_COMPLETE',
    'UPDATE_IN_PROGRESS',
    'UPDATE_COMPLETE',
  ]);
});

for (const [when, first] of [
  ['is new', []],
  ['already exists', [TOPIC]],
] as const) {
  test(`C11: an invalid import in a nested stack that ${when} rejects the root stack`, async (t) => {
    const { run, write, stateDir } = await setUpRetainedLogGroup(t);
    if (first.length > 0) {
      write('inner.yml', ...first);
      await run([NESTED]);
    }
    write('inner.yml', ...first, LOGS(''));
    const request = { stateDir, runtime: 'simulation', importExistingResources: true } as const;
    const { result } = await deploy({ ...request, target: write('web.yml', NESTED) });
    assert.equal(result.verdict, 'invalid');
    const [{ failure, events } = assert.fail('expected a rejected stack')] = result.stacks;
    assert.match(
      failure?.reason ?? '',
      /^Nested change set arn:.+:changeSet\/web-Inner\S* was not successfully created: Currently in FAILED\.$/,
    );
    assert.deepEqual(events, []);
    const [, cause] = result.diagnosis;
    assert.match(cause?.title ?? '', /^CloudFormation is attempting to import some resources/);
    assert.match(cause?.where?.file ?? '', /inner\.yml$/);
  });
}

test('C11: a stored change set imports its resources', async (t) => {
  const { run, stateDir } = await setUpRetainedLogGroup(t);
  await run([LOGS(), TOPIC], { execute: false, changeSet: 'next' });
  const { result } = await executeChangeSet({ stateDir, changeSet: 'next', stackName: 'web' });
  assert.equal(result.stacks[0]?.status, 'CREATE_COMPLETE');
  assert(listStatuses(result.stacks).includes('IMPORT_COMPLETE'));
});

const rejections: readonly { what: string; logs: string; expected: RegExp }[] = [
  {
    what: 'no Retain deletion policy',
    logs: LOGS(''),
    expected:
      /^CloudFormation is attempting to import some resources .+ are Logs \(\{LogGroupName=\/web\}\)$/,
  },
  {
    what: 'a name computed by an intrinsic function',
    logs: LOGS(undefined, '!Join [/, ["", web]]'),
    expected: /identifier '\/web' already exists\.$/,
  },
];
for (const { what, logs, expected } of rejections) {
  test(`C11: does not import a resource with ${what}`, async (t) => {
    const { run } = await setUpRetainedLogGroup(t);
    assert.match((await run([logs]))[0]?.failure?.reason ?? '', expected);
  });
}

test('C11: does not import a resource that belongs to another stack', async (t) => {
  const { run } = await setUpRetainedLogGroup(t);
  await run([LOGS()]);
  const stacks = await run([LOGS()], { stackName: 'other' });
  assert.match(
    stacks[0]?.failure?.reason ?? '',
    /^\/web already exists in stack arn:.+:stack\/web\//,
  );
});

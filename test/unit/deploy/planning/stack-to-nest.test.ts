import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { DeployRequest } from '../../../../src/deploy/requests/index.ts';
import { deleteStacks, deploy } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const TOPIC = 'Topic: { Type: AWS::SNS::Topic }';
const QUEUE = 'Queue: { Type: AWS::SQS::Queue }';
const inner = (more = '') =>
  `Inner: { Type: AWS::CloudFormation::Stack, DeletionPolicy: Retain, Properties: { TemplateURL: inner.yml${more} } }`;

/** Deploys `web` and `inner`. `nest` imports `inner` into `web`. */
async function twoStacks(t: TestContext, ...inInner: readonly string[]) {
  const folder = createTempDir(t);
  const common = {
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
    predict: false,
  } as const;
  const write = (name: string, ...resources: readonly string[]) => {
    const file = join(folder, name);
    writeFileSync(file, `Resources:\n  ${resources.join('\n  ')}\n`);
    return file;
  };
  const run = async (target: string, more: Partial<DeployRequest> = {}) =>
    (await deploy({ ...common, target, ...more })).result;
  await run(write('web.yml', TOPIC));
  const created = await run(write('inner.yml', ...inInner));
  const nest = async (definition = inner(), StackId = created.stacks[0]?.stackId) => {
    const list = join(folder, 'import.json');
    const one = { ResourceType: 'AWS::CloudFormation::Stack', LogicalResourceId: 'Inner' };
    writeFileSync(list, JSON.stringify([{ ...one, ResourceIdentifier: { StackId } }]));
    return run(write('web.yml', TOPIC, definition), { resourcesToImport: list });
  };
  return { ...common, write, run, nest };
}

test('C11: an imported stack becomes a nested stack and is updated with its parent', async (t) => {
  const { write, run, nest, stateDir } = await twoStacks(t, QUEUE);
  const { stacks } = await nest();
  assert.deepEqual(
    stacks[0]?.events.map(({ logicalId, status }) => `${logicalId} ${status}`),
    [
      'web IMPORT_IN_PROGRESS',
      'Inner IMPORT_IN_PROGRESS',
      'Inner IMPORT_IN_PROGRESS',
      'Inner IMPORT_COMPLETE',
      'web IMPORT_COMPLETE',
    ],
  );
  write('inner.yml', QUEUE, 'Other: { Type: AWS::SQS::Queue }');
  const updated = await run(write('web.yml', TOPIC, inner()));
  assert.deepEqual(
    updated.stacks.map(({ stackName, status, parent }) => [stackName, status, parent !== null]),
    [
      ['web', 'UPDATE_COMPLETE', false],
      ['inner', 'UPDATE_COMPLETE', true],
    ],
  );
  const { result } = await deleteStacks({ stateDir, stackNames: ['web'] });
  assert.equal(result.stacks[0]?.status, 'DELETE_COMPLETE');
});

test('C11: a stack can be imported only with matching tags and template, and in an importable status', async (t) => {
  const { write, run, nest } = await twoStacks(t, QUEUE);
  const reason = async (...given: Parameters<typeof nest>) =>
    (await nest(...given)).stacks[0]?.failure?.reason ?? '';
  assert.match(
    await reason(inner(', Tags: [{ Key: a, Value: b }]')),
    /^Tags of resource \[Inner\]/,
  );
  const unknown = 'arn:aws:cloudformation:us-east-1:000000000000:stack/none/1';
  assert.equal(await reason(inner(), unknown), `Stack with id ${unknown} does not exist`);
  write('inner.yml', TOPIC);
  assert.match(await reason(), /^Template and parameters of resource \[Inner\]/);
  await run(
    write('inner.yml', QUEUE, 'Bad: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: 9999 } }'),
  );
  write('inner.yml', QUEUE);
  assert.match(
    await reason(),
    /^Stack arn:.+ is not in an importable status, current stack status is UPDATE_ROLLBACK_COMPLETE\.$/,
  );
});

test('C11: a stack with nested stacks cannot be imported', async (t) => {
  const { write, run, nest } = await twoStacks(t, QUEUE);
  write('deep.yml', TOPIC);
  await run(write('inner.yml', inner().replace('inner.yml', 'deep.yml')));
  const { stacks } = await nest();
  assert.equal(stacks[0]?.failure?.reason, 'Stacks to be imported cannot have any child stacks.');
});

test('C11: an import cannot name a resource of a nested stack', async (t) => {
  const { write, run } = await twoStacks(t, QUEUE);
  const list = write('import.json');
  const one = { ResourceType: 'AWS::SQS::Queue', LogicalResourceId: 'Queue' };
  writeFileSync(list, JSON.stringify([{ ...one, ResourceIdentifier: { QueueUrl: 'a' } }]));
  const target = write('web.yml', TOPIC, inner());
  const { stacks, diagnosis } = await run(target, { resourcesToImport: list });
  assert.equal(
    stacks[0]?.failure?.reason,
    'The logical resource ids [Queue] provided in ResourceToImport do not exist in the template.',
  );
  assert.match(diagnosis[0]?.hint ?? '', /^Queue is declared in nested stack Inner, /);
});

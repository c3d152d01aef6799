// @slow
// Law: the budget of a check changes neither its exit code nor what blocks it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createApp, createRepository, git } from '../../integration/check/sample-repository.ts';
import { createTempDir, listLastOperations, overcastJson } from '../../support/command.ts';
import { createChooser } from '../../support/generated-project.ts';
import { generateLinkedServices } from '../../support/linked-services.ts';
import { listSeeds } from '../../support/seeds.ts';

const CHECK = ['check', '--base', 'HEAD', '--only-new'];
const FAULTS = [{ task: { Cpu: '1024' } }, { hangs: true }, { service: { DesiredCount: -1 } }];

function commit(directory: string, files: Record<string, string>) {
  writeFiles(directory, files);
  git(directory, 'commit', '--quiet', '--all', '--message', 'Edit the project');
}

for (const seed of listSeeds(2))
  test(`a large project is blocked alike with and without the limit (SEED=${seed})`, (t) => {
    const choose = createChooser(seed);
    const faults = Array.from({ length: 12 }, () => choose.one(FAULTS));
    const head = generateLinkedServices(24, (index) => faults[index]);
    const directory = createRepository(t, generateLinkedServices(24), head);
    const [limited, whole] = [[], ['--verbose']].map((options) => {
      const { code, result } = overcastJson([...CHECK, ...options], directory);
      const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
      const blocking = [code, errors.map((one) => `${one.stackName} ${one.code}`)];
      return { blocking, errors, operations: listLastOperations().length };
    });
    assert.deepEqual(limited.blocking, whole.blocking);
    assert.ok(limited.operations <= whole.operations, `${limited.operations} operations`);
    const [first] = limited.errors;
    assert.ok(first.causedBy ?? first.fix ?? first.suggestedFix, first.title);
    for (const [index, { causedBy, hint }] of limited.errors.entries())
      if (!causedBy && whole.errors[index].causedBy) assert.match(hint, /stopped at its limit/);
  });

test('the earlier versions of an app share one copy of its packages', (t) => {
  const log = join(createTempDir(t), 'packages.log');
  const record = `fs.appendFileSync(${JSON.stringify(log)}, require.resolve('key') + '\\n')`;
  const write = (key: string) => createApp(`require('key') + '${key}'`, record);
  const directory = createRepository(t, write('a'));
  writeFiles(directory, { 'node_modules/key/index.js': 'module.exports = "id"' });
  for (const key of ['b', 'c']) commit(directory, write(key));
  writeFiles(directory, write('d'));
  const { result } = overcastJson(CHECK, directory);
  assert.ok(result.diagnosis.some(({ code }) => code === 'DATA-LOSS'));
  const used = readFileSync(log, 'utf8').trim().split('\n');
  assert.ok(used.length > 1, 'an ancestor has run');
  assert.equal(new Set(used).size, 1);
  assert.ok(!used[0].startsWith(directory));
});

test('the ancestors of a base share the deployment of the stack that they leave unchanged', (t) => {
  const count = (commits: number) => {
    const write = (version: number, service = {}) =>
      generateLinkedServices(1, () => ({ image: `ghcr.io/example/web:${version}`, ...service }));
    const directory = createRepository(t, write(0));
    for (let version = 1; version < commits; version++) commit(directory, write(version));
    commit(directory, write(commits, FAULTS[0]));
    writeFiles(directory, write(commits, { task: { Cpu: '2048' } }));
    overcastJson(CHECK, directory);
    const operations = listLastOperations();
    return ['shared', 'web0'].map((name) => operations.filter((one) => one === name).length);
  };
  const [few, many] = [count(2), count(4)];
  assert.ok(many[1] > few[1], `the history is replayed: ${few}, ${many}`);
  assert.equal(many[0], few[0]);
});

test('an ancestor does not get the packages that a later app has overwritten', (t) => {
  const log = join(createTempDir(t), 'keys.log');
  const overwrite = `fs.appendFileSync(${JSON.stringify(log)}, require('key') + ' ');
    fs.writeFileSync(require.resolve('key'), 'module.exports = "other"')`;
  const write = (key: string) => createApp(`require('key') + '${key}'`, overwrite);
  const directory = createRepository(t, write('a'));
  writeFiles(directory, { 'node_modules/key/index.js': 'module.exports = "id"' });
  commit(directory, write('b'));
  writeFiles(directory, write('c'));
  overcastJson(CHECK, directory);
  assert.equal(readFileSync(log, 'utf8'), 'id id ');
});

test('an error in a new resource does not hide what the repair beside it loses', (t) => {
  const write = (name: string, task = {}, others = {}) => {
    const key = { AttributeName: 'id' };
    const Properties = {
      TableName: name,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: [{ ...key, KeyType: 'HASH' }],
      AttributeDefinitions: [{ ...key, AttributeType: 'S' }],
    };
    const resources = { Table: { Type: 'AWS::DynamoDB::Table', Properties }, ...others };
    return generateLinkedServices(1, () => ({ task, resources }));
  };
  const directory = createRepository(t, write('orders'));
  commit(directory, write('orders-2', { Cpu: '1024' }));
  const Queue = { Type: 'AWS::SQS::Queue', Properties: { VisibilityTimeout: 99_999 } };
  writeFiles(directory, write('orders-2', {}, { Queue }));
  const codes = overcastJson(CHECK, directory).result.diagnosis.map(({ code }) => code);
  assert.ok(codes.includes('BASE-FAILED') && codes.includes('DATA-LOSS'), codes.join());
});

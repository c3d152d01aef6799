// One cause is one finding in the text, and the last line says what the exit code says.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRepeatLimit } from '../../../src/cli/repeated-output.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { writeFiles } from './sample-project.ts';

const writeTable = (stage: string, id: string) => ({
  [id]: {
    Type: 'AWS::DynamoDB::Table',
    Properties: {
      BillingMode: 'PAY_PER_REQUEST',
      AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
      KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    },
    Metadata: { 'aws:cdk:path': `${stage}/Data/${id}/Resource` },
  },
});
const writeQueue = (stage: string, DelaySeconds: number) => ({
  Jobs: {
    Type: 'AWS::SQS::Queue',
    Properties: { DelaySeconds },
    Metadata: { 'aws:cdk:path': `${stage}/Data/Jobs/Resource` },
  },
});

function writeAssembly(folder: string, stages: string[], write: (stage: string) => object) {
  const artifacts = stages.map((stage) => [
    `${stage}-Data`,
    { type: 'aws:cloudformation:stack', properties: { templateFile: `${stage}.template.json` } },
  ]);
  return Object.fromEntries([
    [
      `${folder}/manifest.json`,
      JSON.stringify({ version: '36.0.0', artifacts: Object.fromEntries(artifacts) }),
    ],
    ...stages.map((stage) => [
      `${folder}/${stage}.template.json`,
      JSON.stringify({ Resources: write(stage) }, null, 1),
    ]),
  ]);
}

for (const [mistake, before, after, offersEntry] of [
  [
    'lost data',
    (stage) => writeTable(stage, 'Orders'),
    (stage) => writeTable(stage, 'Sales'),
    true,
  ],
  ['a failure', (stage) => writeQueue(stage, 0), (stage) => writeQueue(stage, 901), false],
] as const)
  test(`${mistake} in a second stage takes at most two more rows`, (t) => {
    const check = (stages: string[], ...options: string[]) => {
      const files = {
        ...writeAssembly('base', stages, before),
        ...writeAssembly('head', stages, after),
      };
      const args = ['check', 'head', '--base-assembly', 'base', '--only-new', ...options];
      const { code, stdout } = overcast(args, writeFiles(createTempDir(t), files));
      assert.notEqual(code, 0, stdout);
      assert.doesNotMatch(stdout.trim().split('\n').at(-1) ?? '', /STABLE/);
      return stdout;
    };
    const [one, two] = [check(['Dev']), check(['Dev', 'Prod'])];
    assert.ok(two.split('\n').length <= one.split('\n').length + 2, two);
    assert.match(two, /Prod-Data/);
    assert.equal(two.includes('accept:'), offersEntry);
    assert.doesNotMatch(two, /no drift/);
    assert.match(check(['Dev'], '--verbose'), /accept:/);
  });

test('a watch shows a repeated error three times, and every other line', () => {
  const limit = createRepeatLimit();
  const show = (source: string, line: (at: number) => string) =>
    [1, 2, 3, 4, 5, 6].flatMap((at) => limit(source, line(at)) ?? []);
  assert.equal(show('web', (at) => `order ${at} saved`).length, 6);
  assert.match(
    show('web', (at) => `ERROR ${at}: no table`).join(),
    /^(ERROR \d: no table,){3}\(a repeated[^,]*$/,
  );
  assert.equal(show('next', (at) => `ERROR ${at}: no table`).length, 4);
});

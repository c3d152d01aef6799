// No option or generated file turns a check off without saying so.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { matchers, simulate } from '../../../src/testing/index.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

const format = (Resources: object) => JSON.stringify({ Resources }, null, 1);
const WRONG_SIZE = createServiceResources({ task: { Memory: '513' } });

test('check --apply fails while another stack has an error, and shows only that error', (t) => {
  const broken = createServiceResources({ service: { Cluster: { Ref: 'Nothing' } } });
  const directory = writeFiles(createTempDir(t), {
    'a.json': format(WRONG_SIZE),
    'b.json': format(broken),
  });
  const { code, stdout } = overcast(['check', '--apply', 'ECS-TASK-SIZE'], directory);
  assert.equal(code, 2);
  assert.match(stdout, /^a\.json: .*These problems remain.*Nothing/s);
  assert.doesNotMatch(stdout, /error\[ECS-TASK-SIZE/);
});

test('--apply succeeds if its fix leaves no error', (t) => {
  for (const command of ['check', 'deploy']) {
    const directory = writeFiles(createTempDir(t), { 'a.json': format(WRONG_SIZE) });
    assert.equal(overcast([command, 'a.json', '--apply'], directory).code, 0, command);
  }
});

test('the file of --init has no empty list, so a later Dockerfile is still found', (t) => {
  const container = {
    Image: '111122223333.dkr.ecr.us-east-1.amazonaws.com/api:1',
    HealthCheck: { Command: ['CMD', 'curl', 'localhost'] },
  };
  const task = { ExecutionRoleArn: 'arn:aws:iam::111122223333:role/run' };
  const directory = writeFiles(createTempDir(t), {
    'api.json': format(createServiceResources({ container, task })),
  });
  assert.equal(overcast(['check', '--init'], directory).code, 0);
  assert.doesNotMatch(readFileSync(join(directory, 'overcast-cfn.yml'), 'utf8'), /\[\]|\{\}/);
  writeFiles(directory, { 'api/Dockerfile': 'FROM node:22-alpine\nCMD ["node", "main.js"]\n' });
  assert.match(JSON.stringify(overcastJson(['check'], directory).result.diagnosis), /curl/);
});

test('a matcher applies failOn, and throws for any other option', async () => {
  const Resources = createServiceResources();
  const base = { Resources: { ...Resources, Queue: { Type: 'AWS::SQS::Queue' } } };
  const result = await simulate({ Resources }, { base });
  assert.equal(matchers.toStabilize(result).pass, true);
  assert.equal(matchers.toStabilize(result, { failOn: 'warning' }).pass, false);
  assert.equal(matchers.toFailWith(result, { code: 'DATA-LOSS', failOn: 'warning' }).pass, true);
  for (const options of ['warning', { failOn: 'warn' }, { ignore: [] }])
    assert.throws(() => matchers.toStabilize(result, options as never), /accepts only/);
});

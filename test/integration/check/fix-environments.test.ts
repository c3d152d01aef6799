import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { applyFix } from '../../../src/features/stacks/apply-fix.ts';
import { check } from '../../../src/index.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

/** With 256 CPU units, Fargate offers 2 GiB at most. With 1024, it offers 2 GiB at least. */
const TEMPLATE = JSON.stringify(
  {
    Parameters: { Cpu: { Type: 'String' } },
    Resources: createServiceResources({ task: { Cpu: { Ref: 'Cpu' }, Memory: '512' } }),
  },
  null,
  1,
);
const toParameters = (Cpu: string) =>
  JSON.stringify([{ ParameterKey: 'Cpu', ParameterValue: Cpu }]);

async function checkSize(t: TestContext, files: { [path: string]: string }, environment?: string) {
  const directory = writeProjectFolder(t, { 'web.json': TEMPLATE, ...files });
  const { result } = await check({ directory, ...(environment && { environment }) });
  const { fix, suggestedFix } = result.diagnosis.find(({ code }) => code === 'ECS-TASK-SIZE') ?? {};
  return { directory, result, line: fix ? `verified: ${fix.summary}` : `${suggestedFix?.reason}` };
}

test('a fix that every parameter file accepts is verified', async (t) => {
  const files = { 'web-prod.json': toParameters('1024'), 'web-dev.json': toParameters('256') };
  assert.equal((await checkSize(t, files)).line, 'verified: Set Memory to 2048');
});

test('a fix that breaks the stack of another parameter file is suggested, and is not written', async (t) => {
  const files = { 'web-prod.json': toParameters('2048'), 'web-dev.json': toParameters('256') };
  const { directory, result, line } = await checkSize(t, files);
  assert.match(line, /^in environment dev\w*, stack web then has the error/);
  await assert.rejects(applyFix(result, 'ECS-TASK-SIZE'), /has no verified fix/);
  assert.equal(readFileSync(join(directory, 'web.json'), 'utf8'), TEMPLATE);
});

test('a fix that breaks another configured environment is suggested', async (t) => {
  const config = `environments:
  large: { parameters: { Cpu: '2048' } }
  small: { parameters: { Cpu: '256' } }
`;
  const { line } = await checkSize(t, { 'overcast-cfn.yml': config }, 'large');
  assert.match(line, /^in environment small, stack web then has the error/);
});

test('a fix that breaks another stack of the same template is suggested', async (t) => {
  const config = `stacks:
  large: { template: web.json, parameters: { Cpu: '2048' } }
  small: { template: web.json, parameters: { Cpu: '256' } }
`;
  const { line } = await checkSize(t, { 'overcast-cfn.yml': config });
  assert.match(line, /stack small then has the error/);
});

test('a fix is suggested if the parameter file of another environment is malformed', async (t) => {
  const broken = toParameters('256').replace(']', ',]');
  const { line } = await checkSize(t, {
    'web-prod.json': toParameters('1024'),
    'web-dev.json': broken,
  });
  assert.match(line, /^it was not tried in environment dev/);
});

test('a fix that would replace the bucket of a stable environment is suggested', async (t) => {
  const tag = { Key: 'topic', Value: { 'Fn::If': ['IsLarge', { Ref: 'Topic' }, 'none'] } };
  const template = {
    Parameters: { Cpu: { Type: 'String' } },
    Conditions: { IsLarge: { 'Fn::Equals': [{ Ref: 'Cpu' }, '2048'] } },
    Resources: {
      Files: { Type: 'AWS::S3::Bucket', Properties: { Tags: [tag] } },
      Topic: { Type: 'AWS::SNS::Topic', Properties: { DisplayName: { Ref: 'Files' } } },
      ...createServiceResources(),
    },
  };
  const { result } = await checkSize(t, {
    'web.json': JSON.stringify(template, null, 1),
    'web-prod.json': toParameters('2048'),
    'web-dev.json': toParameters('256'),
  });
  assert.match(
    result.diagnosis[0]?.suggestedFix?.reason ?? '',
    /^in environment dev\w*, stack web then has the warning ".*Files/,
  );
});

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { check } from '../../../src/features/index.ts';
import {
  createServiceResources,
  createStackFolder,
  summarizeResult,
} from '../../support/stack-folder.ts';

const IMAGE = '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1';
const ENDS = 'FROM alpine:3.20\nCMD ["echo", "done"]\n';
const RUNS = 'FROM node:22\nCMD ["node", "server.js"]\n';

function createProject(t: TestContext, container: object = { Image: IMAGE }) {
  const { folder, write } = createStackFolder(t);
  const Parameters = { ImageUri: { Type: 'String' }, Name: { Type: 'String' } };
  const task = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' };
  write('web.json', { Parameters, Resources: createServiceResources({ container, task }) });
  write('Dockerfile', ENDS);
  const run = async (options = {}) => (await check({ directory: folder, ...options })).result;
  return { write, run };
}

test('a Dockerfile that a script builds under the name of the image can fail the stack', async (t) => {
  const { write, run } = createProject(t);
  write('push.sh', 'docker build -t "$REGISTRY/shop" .\n');
  assert.deepEqual(summarizeResult(await run()), ['would-hang', 'error ESSENTIAL-ENDED']);
});

test('a guessed Dockerfile cannot fail the stack, and its finding names it', async (t) => {
  const invented = { Image: { Ref: 'ImageUri' }, Name: { Ref: 'Name' } };
  for (const container of [{ Image: IMAGE }, invented]) {
    const result = await createProject(t, container).run();
    assert.equal(result.verdict, 'stable');
    const finding = result.diagnosis.find(({ code }) => code === 'IMAGE-ENDS');
    assert.match(JSON.stringify(finding), /Dockerfile \(a guess\)/);
  }
});

test('--dockerfile for an image overrides what was found for its container', async (t) => {
  const { write, run } = createProject(t);
  write('push.sh', 'docker build -t "$REGISTRY/shop" .\n');
  const result = await run({ dockerfiles: { shop: write('other', RUNS) } });
  assert.deepEqual(summarizeResult(result), ['stable']);
});

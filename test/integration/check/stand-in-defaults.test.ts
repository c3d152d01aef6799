import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { check } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

const Parameters = { Image: { Type: 'String', Default: 'nginx' } };
const DOCKERFILE = { Dockerfile: 'FROM node:22\nCMD ["node", "server.js"]\n' };

function createTemplate(port: number, name = 'shop'): string {
  const container = {
    Name: name,
    Image: { Ref: 'Image' },
    PortMappings: [{ ContainerPort: port }],
  };
  const Resources = createServiceResources({ task: { ContainerDefinitions: [container] } });
  return JSON.stringify({ Parameters, Resources });
}

async function checkFiles(t: TestContext, files: Record<string, string>, parameterOverrides = {}) {
  const directory = writeFiles(createTempDir(t), files);
  const { result } = await check({ directory, parameterOverrides });
  const choices = result.project?.choices ?? [];
  const reason = choices.find(({ subject }) => subject === 'web/Image')?.reason;
  return { verdict: result.verdict, reason, choices, inventions: result.inventions };
}

test('a sample default is replaced if the container has another port', async (t) => {
  const { verdict, reason, inventions } = await checkFiles(t, { 'web.json': createTemplate(3000) });
  assert.equal(verdict, 'stable');
  assert.match(reason ?? '', /another port/);
  assert.ok(inventions.some(({ name }) => name === 'Image'));
});

test('a sample default gives way to the Dockerfile of the project', async (t) => {
  const files = { 'web.json': createTemplate(80), ...DOCKERFILE };
  const { reason, choices } = await checkFiles(t, files);
  assert.match(reason ?? '', /has a Dockerfile/);
  assert.equal(choices.find(({ kind }) => kind === 'dockerfile')?.chosen, 'Dockerfile');
});

test('a sample image stays if it fits, is a proxy, or was specified', async (t) => {
  for (const [files, overrides] of [
    [{ 'web.json': createTemplate(80) }, {}],
    [{ 'web.json': createTemplate(3000, 'proxy'), ...DOCKERFILE }, {}],
    [{ 'web.json': createTemplate(3000) }, { Image: 'nginx' }],
  ] as const)
    assert.equal((await checkFiles(t, files, overrides)).reason, undefined);
});

test('a rule priority of 0 is replaced, unless a condition reads it', async (t) => {
  const Rule = {
    Type: 'AWS::ElasticLoadBalancingV2::ListenerRule',
    Properties: {
      ListenerArn: { 'Fn::ImportValue': 'ListenerArn' },
      Priority: { Ref: 'Rank' },
      Conditions: [{ Field: 'path-pattern', Values: ['/old'] }],
      Actions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '410' } }],
    },
  };
  const template = {
    Parameters: { Rank: { Type: 'Number', Default: 0, MaxValue: 100 } },
    Resources: { ...createServiceResources({}), Rule },
  };
  const run = (body: object, overrides = {}) =>
    checkFiles(t, { 'web.json': JSON.stringify(body) }, overrides);
  const replaced = await run(template);
  assert.equal(replaced.verdict, 'stable');
  assert.ok(replaced.choices.some(({ subject }) => subject === 'web/Rank'));
  assert.equal((await run(template, { Rank: '0' })).verdict, 'failed');
  const Conditions = { IsOff: { 'Fn::Equals': [{ Ref: 'Rank' }, 0] } };
  assert.equal((await run({ ...template, Conditions })).verdict, 'failed');
});

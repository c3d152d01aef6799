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

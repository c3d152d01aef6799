// Law: a check rehearses production only if an option names it, or if there is no other environment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProject } from '../../../src/deploy/project/load-project.ts';
import { selectRehearsedEnvironment } from '../../../src/features/check/rehearse/rehearsal-options.ts';
import { overcast } from '../../support/command.ts';
import { createChooser } from '../../support/generated-project.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { listSeeds } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const TEMPLATE = { Parameters: { Stage: { Type: 'String' } }, Resources: createServiceResources() };

const createFiles = (stages: readonly string[]) => ({
  'web.json': JSON.stringify(TEMPLATE),
  ...Object.fromEntries(stages.map((Stage) => [`params/${Stage}.json`, JSON.stringify({ Stage })])),
});

async function select(directory: string, options = {}) {
  const request = { directory, base: 'HEAD', allEnvironments: true, ...options };
  const loaded = await loadProject(request);
  const { rehearsedEnvironment } = await selectRehearsedEnvironment(loaded, request);
  return rehearsedEnvironment ?? loaded.project.environment;
}

for (const seed of listSeeds(3))
  test(`check --init does not make production the rehearsed environment (SEED=${seed})`, async (t) => {
    const { one } = createChooser(seed);
    const [production, other] = [one(['prod', 'production']), one(['dev', 'staging', 'test'])];
    const directory = writeProjectFolder(t, createFiles([production, other]));
    assert.equal(await select(directory), other);
    assert.equal(overcast(['check', '--init'], directory).code, 0);
    assert.equal(await select(directory), other);
    assert.equal(await select(directory, { rehearsedEnvironment: production }), production);
  });

test('a default that is not production is rehearsed', async (t) => {
  for (const name of ['dev', 'staging']) {
    const config = { 'overcast-cfn.yml': `defaultEnvironment: ${name}` };
    const directory = writeProjectFolder(t, {
      ...createFiles(['dev', 'prod', 'staging']),
      ...config,
    });
    assert.equal(await select(directory), name);
  }
});

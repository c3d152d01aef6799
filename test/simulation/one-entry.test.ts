// Law: a mistake has one help however often it is made, and none of its places is dropped.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { renderCheck, renderResult } from '../../src/output/render/index.ts';
import { createTempDir } from '../support/command.ts';
import { assertCompleteText } from '../support/complete-text.ts';
import { CLUSTER, toFargateService } from '../support/deployed-text.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import { createVirtualEngine } from '../support/virtual-engine.ts';

const TEXT = { color: 0, verbose: false } as const;
const IMAGE = 'public.ecr.aws/shop/web:1';

function openProject(t) {
  const { workspace } = createVirtualEngine((image) =>
    image.includes('crash') ? { exitsAfter: 8 } : {},
  );
  const target = join(createTempDir(t), 'my web.yml');
  return async (keys: readonly string[], options = {}) => {
    const entries = keys.map((key, at) => `\n      { Name: N${at}, Value: x, ${key}: y }`);
    const service = toFargateService({ container: `Image: ${IMAGE}, Environment: [${entries}]` });
    writeFileSync(
      target,
      `${CLUSTER}${service.replace('storefront', 'app')}\nOutputs: { Team: { Value: shop } }`,
    );
    return (await runDeploy(workspace, { target, stackName: 'web', runtime: 'docker', ...options }))
      .result;
  };
}

for (const seed of listSeeds(Math.ceil(SEEDS / 40)))
  test(`each mistake is one entry (SEED=${seed})`, async (t) => {
    const { one, some } = createChooser(seed);
    const mistakes = some(['ValueFrom', 'Remark', 'Owner', 'Stage', 'Ticket'], one([1, 2, 5]));
    const keys = mistakes.flatMap((key) => Array(one([1, 3, 10])).fill(key));
    const result = await openProject(t)(keys, { runtime: one(['docker', 'simulation']) });
    assertCompleteText(result);
    for (const render of [renderCheck, renderResult])
      assert.equal(render(result, TEXT).match(/\[PROPERTY-UNKNOWN]/g).length, mistakes.length);
    assert.equal(
      renderResult(result, { ...TEXT, verbose: true }).match(/\[PROPERTY-UNKNOWN]/g).length,
      keys.length,
    );
  });

test('a later run gives a warning one line unless it fails the command, and tells a crash once', async (t) => {
  const deploy = openProject(t);
  const print = async (options = {}) => renderResult(await deploy(['ValueFrom'], options), TEXT);
  assert.match(
    await print(),
    /help: ValueFrom belongs under ContainerDefinitions\/Secrets\..*Team.*assumed/s,
  );
  assert.match(
    await print(),
    /^warning\[PROPERTY-UNKNOWN] .*\n\nService {2}Web {2}1 of 1 running.*\n\nNot checked .*no health check\)\nSTABLE .*\n$/,
  );
  assert.match(await print({ failOn: 'warning' }), /help: ValueFrom/);
  const crashed = await print({ images: { [IMAGE]: 'crash:1' } });
  assert.equal(crashed.match(/Error in crash/g).length, 1, crashed);
  assert.match(
    crashed,
    /1 of 1 running, previous version.*\nFAILED {2}web {2}The new version failed/s,
  );
});

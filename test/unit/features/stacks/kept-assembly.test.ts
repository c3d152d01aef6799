import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { listAppFiles } from '../../../../src/features/stacks/assembly-inputs.ts';
import { mayRead, synthesizeIfChanged } from '../../../../src/features/stacks/kept-assembly.ts';
import { writeFiles } from '../../../integration/check/sample-project.ts';
import { createTempDir } from '../../../support/command.ts';

const PROJECT = {
  'infra/cdk.json': '{ "app": "node bin/app.js", "watch": { "include": ["../api"] } }',
  'infra/bin/app.js': '',
  'api/package.json': '{ "name": "shop-api" }',
  'api/src/routes.ts': '',
};

for (const [source, expected, edited = 'api/src/routes.ts'] of [
  ["require('../lib/stack'); task.addContainer('api', { image: 'shop-api' })", false],
  ["fromAsset(join(__dirname, '..', 'lambda')); fromAsset('../web')", false],
  ['', true, 'api/src/settings.json'],
  ['', true, 'infra/api/main.py'],
  ["import { routes } from '../../api/src/routes'", true],
  ["import { routes } from 'shop-api/routes'", true],
  ["require('node:child_process').execSync('git rev-parse HEAD')", true],
  ["fromAsset('../api')", true],
  ["fromAsset(path.join(\n  __dirname,\n  '..', '..',\n  'api',\n))", true],
  ["const root = resolve(__dirname, '../..'); fromAsset(join(root, name))", true],
  [`fromAsset(\`\${__dirname}/../../\${name}\`)`, true],
  ["for (const one of ['../web', '../api']) read(one)", true],
  ['Path(__file__).parent.parent.parent / "api"', true],
] as const)
  test(`an app ${expected ? 'may' : 'does not'} read ${edited} with: ${source.split('\n')[0]}`, (t) => {
    const root = writeFiles(createTempDir(t), { ...PROJECT, 'infra/bin/app.js': source });
    const directory = join(root, 'infra');
    assert.equal(mayRead(directory, listAppFiles(directory), join(root, edited)), expected);
  });

test('a synthesis is repeated after an edit that no watcher has seen, and after one that failed', async (t) => {
  const root = writeFiles(createTempDir(t), PROJECT);
  const session = { listImageEdits: () => [join(root, 'api/src/routes.ts')], onSynthesized() {} };
  let runs = 0;
  const run = (fails = false) =>
    synthesizeIfChanged(session, join(root, 'infra'), async () => {
      runs += 1;
      if (fails) throw new Error('The app fails');
      return { directory: root };
    });
  await run();
  await run();
  assert.equal(runs, 1);
  writeFiles(root, { 'infra/.env': 'STAGE=test' });
  await assert.rejects(run(true));
  await run();
  await run();
  assert.equal(runs, 3);
});

test('an app may read the files of a package that is a link', (t) => {
  const root = writeFiles(createTempDir(t), {
    ...PROJECT,
    'infra/bin/app.js': "require('linked/src/routes')",
    'infra/node_modules/.keep': '',
  });
  symlinkSync(join(root, 'api'), join(root, 'infra/node_modules/linked'), 'junction');
  const directory = join(root, 'infra');
  assert.ok(mayRead(directory, listAppFiles(directory), join(root, 'api/src/routes.ts')));
});

// @slow
import assert from 'node:assert/strict';
import { chmodSync, readdirSync, readFileSync, realpathSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { synthesizeCdkProject } from '../../../../src/deploy/targets/cdk-app.ts';
import { writeFiles } from '../../../integration/check/sample-project.ts';
import { createTempDir } from '../../../support/command.ts';
import { setEnvironment } from '../../../support/environment.ts';
import { createLauncher } from '../../../support/launchers.ts';
import { supports } from '../../../support/platform.ts';
import { ROOT } from '../../../support/root.ts';

type Files = Record<string, string>;

const COMPILER: Files = {
  'node_modules/typescript/lib/typescript.js': `module.exports = require(${JSON.stringify(join(ROOT, 'node_modules/typescript'))});`,
};
const SOURCES: Files = {
  '.git/HEAD': '',
  'bin/main.ts': `#!/usr/bin/env node\nimport 'source-map-support/register'; import { write } from 'writer'; import { value } from '../lib/value.js'; write(value);`,
  'lib/value.ts': `export const value: string = 'current';`,
  'lib/value.js': `exports.value = 'outdated';`,
  'node_modules/writer/index.d.ts': 'export function write(value: unknown): void;',
  'node_modules/writer/index.js': `exports.write = (value) => require('fs').writeFileSync(process.env.CDK_OUTDIR + '/manifest.json', JSON.stringify({ version: '36.0.0', value }));`,
};
const TYPE_ERROR: Files = {
  'tsconfig.json': '{"compilerOptions": {"lib": ["es5"], "module": "commonjs"}}',
  'node_modules/@types/node/index.d.ts': '',
  'lib/value.ts': `export const value: number = 'current';`,
};
const OLD_BUILD: Files = { 'dist/bin/main.js': `require('writer').write('built')` };

function createProject(t: TestContext, app: string, files: Files) {
  setEnvironment(t, { PATH: '' });
  const all = { ...SOURCES, 'cdk.json': JSON.stringify({ app }), ...files };
  const directory = realpathSync.native(writeFiles(createTempDir(t), all));
  for (const path of Object.keys(files)) chmodSync(join(directory, path), 0o755);
  const run = async (): Promise<string> => {
    const outdir = join(createTempDir(t), 'out');
    const before = readdirSync(directory, { recursive: true });
    await synthesizeCdkProject({ directory, outdir });
    assert.deepEqual(readdirSync(directory, { recursive: true }), before);
    return JSON.parse(readFileSync(join(outdir, 'manifest.json'), 'utf8')).value;
  };
  return { directory, run };
}

const LAUNCHES: readonly [string, Files][] = [
  ['npx -y ts-node@10 -T --prefer-ts-exts bin/main.ts', TYPE_ERROR],
  ['pnpm dlx tsx ./bin/main.ts', { 'package.json': '{"type": "module"}' }],
  [
    `${supports('posixShell') ? 'TIER=a' : 'set TIER=a &&'} bunx tsx --tsconfig other.json bin/main.ts`,
    {
      'other.json': '{"compilerOptions": {"paths": {"~/*": ["./lib/*"]}}}',
      'bin/main.ts': `import { value } from '~/value'; require('writer').write(value);`,
    },
  ],
  [
    'yarn dlx tsx bin/main.ts',
    createLauncher('node_modules/.bin/tsx', "require('writer').write('current')"),
  ],
  [`node ${join('dist/bin/main.js')}`, OLD_BUILD],
];
for (const [app, files] of LAUNCHES) {
  test(`"${app}" runs the current source without a download`, async (t) => {
    assert.equal(await createProject(t, app, { ...COMPILER, ...files }).run(), 'current');
  });
}

test('an app that builds itself writes nothing, and sees the paths of its build', async (t) => {
  const { directory, run } = createProject(t, 'npm run build && node dist/bin/main.js', {
    ...COMPILER,
    'package.json': '{"scripts": {"build": "tsc"}}',
    'lib/value.ts': 'export const value = __dirname;',
  });
  assert.equal(await run(), join(directory, 'dist/lib'));
});

test('a type error fails an app whose ts-node is missing', async (t) => {
  const { run } = createProject(t, 'npx ts-node bin/main.ts', { ...COMPILER, ...TYPE_ERROR });
  await assert.rejects(run(), { hint: /lib\/value\.ts\(1,14\): error TS2322/ });
});

test('a syntax error that the compiler can recover from fails a built app', async (t) => {
  const files = { ...COMPILER, ...OLD_BUILD, 'lib/value.ts': 'export const value = { a: 1 b: 2 }' };
  await assert.rejects(createProject(t, 'node dist/bin/main.js', files).run(), { hint: /TS1005/ });
});

test('without a compiler, a build runs only if it is not older than its source', async (t) => {
  const { directory, run } = createProject(t, 'node dist/bin/main.js', OLD_BUILD);
  assert.equal(await run(), 'built');
  utimesSync(join(directory, 'dist/bin/main.js'), 1, 1);
  await assert.rejects(run(), /is older than its source/);
});

for (const [app, output, source] of [
  ['java -jar target/shop.jar', 'target/shop.jar', 'src/main/Shop.java'],
  ['dotnet bin/Release/Shop.dll', 'bin/Release/Shop.dll', 'Shop.cs'],
  ['./shop', 'shop', 'shop.go'],
  ['node bin/main.js', 'lib/value.js', 'lib/value.ts'],
] as const) {
  test(`"${app}" is rejected after ${source} changed`, async (t) => {
    const { directory, run } = createProject(t, app, { [output]: '', [source]: '' });
    utimesSync(join(directory, output), 1, 1);
    await assert.rejects(run(), /is older than its source/);
  });
}

test('without a compiler, npx can use only its cache', async (t) => {
  const npx = createLauncher(
    'node_modules/.bin/npx',
    "require('writer').write(process.env.npm_config_offline)",
  );
  const files = { ...npx, 'node_modules/aws-cdk-lib/package.json': '{}' };
  assert.equal(await createProject(t, 'npx tsx bin/main.ts', files).run(), 'true');
});

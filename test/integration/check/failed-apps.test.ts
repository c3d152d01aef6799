import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/random.ts';
import { isUnrelatedApp } from '../../../src/features/check/open/unrelated-apps.ts';
import { check } from '../../../src/index.ts';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';
import { git } from './sample-repository.ts';

type Files = Record<string, string>;

const SERVICE = JSON.stringify({ Resources: createServiceResources({}) });
const QUEUE = '{"Resources": {"Jobs": {"Type": "AWS::SQS::Queue"}}}';
const MANIFEST = JSON.stringify({
  version: '36.0.0',
  artifacts: {
    Web: {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile: 'Web.template.json' },
    },
  },
});
const APP = `const write = (name, body) => require('fs').writeFileSync(process.env.CDK_OUTDIR + name, JSON.stringify(body));
write('/manifest.json', ${MANIFEST}); write('/Web.template.json', ${SERVICE});`;
const SOUND: Files = { 'infra/cdk.json': '{"app": "node app.cjs"}', 'infra/app.cjs': APP };
const UNRELATED: Files = {
  ...SOUND,
  'infra/app.cjs': `throw 1; new (require('aws-cdk-lib').Stack)();`,
};
const FAULTS: readonly Files[] = [
  ...[
    '',
    `${APP} }`,
    `${APP} throw 1`,
    `require('absent'); ${APP}`,
    `process.exit(0); ${APP}`,
    `${APP} process.kill(process.pid)`,
  ].map((text) => ({ 'infra/app.cjs': text })),
  ...['{"app": "node absent.cjs"}', '{"app": "absent-tool"}', '{"app": "node app.cjs",}'].map(
    (text) => ({ 'infra/cdk.json': text }),
  ),
];

function createAssembly(template: string): Files {
  return { 'infra/cdk.out/manifest.json': MANIFEST, 'infra/cdk.out/Web.template.json': template };
}

function commit(directory: string): void {
  git(directory, 'init', '-q');
  git(directory, 'add', '.');
  git(directory, 'commit', '-qm', 'Add the app');
}

test('a broken app never passes, whatever its cdk.out holds', (t) => {
  const passed: number[] = [];
  for (const seed of listSeeds(SEEDS / 10)) {
    const random = seedRandom(`${seed}`);
    const pick = <Item>(items: readonly Item[]) => items[nextInt(random, items.length)];
    const old = pick([{}, ...[SERVICE, SERVICE, QUEUE, '{'].map(createAssembly)]);
    const directory = writeFiles(createTempDir(t), {
      ...SOUND,
      ...old,
      ...pick<Files>([{}, { 'api.json': SERVICE }]),
    });
    const options = pick([[], ['--base', 'HEAD'], ['--base', 'HEAD', '--only-new']]) ?? [];
    if (options.length > 0) commit(directory);
    writeFiles(directory, { ...pick(FAULTS) });
    const { code, result } = overcastJson(['check', directory, ...options]);
    if (code === 0 || result.verdict === 'stable') passed.push(seed);
  }
  assert.deepEqual(passed, []);
});

test('a failed app without a service is skipped, unless it is alone or had a service', async (t) => {
  const directory = writeFiles(createTempDir(t), SOUND);
  commit(directory);
  writeFiles(directory, UNRELATED);
  assert.equal((await check({ directory })).result.verdict, 'undetermined');
  writeFiles(directory, { 'api.json': SERVICE });
  const { result } = await check({ directory });
  assert.equal(result.verdict, 'stable');
  assert.equal(result.project?.choices.find(({ kind }) => kind === 'app')?.chosen, null);
  assert.equal((await check({ directory, base: 'HEAD' })).result.verdict, 'undetermined');
  writeFiles(directory, createAssembly(SERVICE));
  assert.equal((await check({ directory })).result.verdict, 'undetermined');
});

test('an app that fails only with the context of its deployment is undetermined', async (t) => {
  const directory = writeFiles(createTempDir(t), {
    ...SOUND,
    'infra/app.cjs': `if (process.env.CDK_CONTEXT_JSON.includes('replicas')) throw 1; ${APP}`,
    'infra/deploy.sh': 'cdk deploy -c replicas=3',
  });
  assert.equal((await check({ directory })).result.verdict, 'undetermined');
});

test('a virtual environment or a library above a confined project does not stop its app', async (t) => {
  const root = writeFiles(createTempDir(t), {
    ...SOUND,
    'venv/lib/notes': '',
    'node_modules/aws-cdk-lib/core/lib/cfn-element.js': '',
  });
  const directory = join(root, 'infra');
  assert.equal(
    (await check({ directory, cwd: directory, confine: true })).result.verdict,
    'stable',
  );
});

const PYTHON = 'import os, json as j\nfrom aws_cdk import Stack\n';
const NODE = `import { Stack } from 'aws-cdk-lib'; import 'node:fs';\n`;
const JAVA: Files = { 'A.java': 'import software.amazon.awscdk.Stack;' };
const GO: Files = { 'a.go': 'awscdk.NewStack()' };
const SOURCES: readonly [title: string, isUnrelated: boolean, app: string, files: Files][] = [
  [
    'its own Python package',
    true,
    'python a.py',
    {
      'a.py': `${PYTHON}from p.b import B`,
      'p/b.py': 'from .c import C',
      'p/c.py': 'C = "require(name)"',
      'handler.py': 'import requests',
    },
  ],
  [
    'a service in a sibling module',
    false,
    'python a.py',
    {
      'a.py': `${PYTHON}import p.b`,
      'p/b.py': 'from . import c',
      'p/c.py': 'from aws_cdk import aws_ecs',
    },
  ],
  [
    'a library in __init__.py',
    false,
    'python a.py',
    { 'a.py': `${PYTHON}import p.b`, 'p/b.py': 'B = 1', 'p/__init__.py': 'import os, acme' },
  ],
  ['a computed Python import', false, 'python a.py', { 'a.py': `${PYTHON}import importlib` }],
  [
    'its own TypeScript module',
    true,
    'npx tsx a.ts',
    { 'a.ts': `${NODE}import './b.js'`, 'b.ts': 'const specs = 1' },
  ],
  [
    'a re-exported library',
    false,
    'npx tsx a.ts',
    { 'a.ts': `${NODE}import './b'`, 'b/index.ts': `export * from '@acme/web'` },
  ],
  ['a deleted module', false, 'npx tsx a.ts', { 'a.ts': `${NODE}import './b'` }],
  ['a computed require', false, 'node a.js', { 'a.js': `${NODE}require('fs' + name)` }],
  ['an included template', false, 'node a.js', { 'a.js': `${NODE}new CfnInclude()` }],
  ['a wrapper script', false, 'sh run.sh', { 'a.js': NODE }],
  [
    'only the CDK for Java',
    true,
    'mvn exec:java',
    { ...JAVA, 'pom.xml': '<dependency> <groupId>software.constructs' },
  ],
  [
    'a Java library',
    false,
    'mvn exec:java',
    { ...JAVA, 'pom.xml': '<dependency> <groupId>com.acme' },
  ],
  [
    'only the CDK for Go',
    true,
    'go run a.go',
    { ...GO, 'go.mod': 'require (\n\tgithub.com/aws/aws-cdk-go/awscdk/v2 v2.1.0\n)' },
  ],
  ['a Go library', false, 'go run a.go', { ...GO, 'go.mod': 'require example.com/web v1.0.0' }],
  [
    'a .NET library',
    false,
    'dotnet run -p A.csproj',
    { 'A.cs': 'Amazon.CDK.Stack', 'A.csproj': '<PackageReference Include="Acme" />' },
  ],
];
for (const [title, isUnrelated, app, sources] of SOURCES) {
  test(`an app with ${title} ${isUnrelated ? 'has no' : 'can have a'} service`, () => {
    const all: Files = { ...sources, 'cdk.json': JSON.stringify({ app }) };
    const files = {
      directory: '.',
      paths: Object.keys(all),
      read: (path: string) => all[path],
      unread: new Map(),
    };
    assert.equal(isUnrelatedApp({ directory: '.' }, files), isUnrelated);
  });
}

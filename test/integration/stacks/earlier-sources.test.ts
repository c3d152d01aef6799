// What a deployment concludes from the stacks that earlier ones have saved.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, renameSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { observeInputs } from '../../../src/base/common/index.ts';
import { deploy } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';
import { writeFiles } from '../check/sample-project.ts';

const APP = `const fs = require('fs');
const out = process.env.CDK_OUTDIR;
require('../shared/names');
fs.readFileSync('settings.yaml');
const write = (name, value) => fs.writeFileSync(out + '/' + name, JSON.stringify(value));
const hash = require('crypto').createHash('sha256').update(fs.readFileSync('../web/app.py')).digest('hex');
fs.cpSync('../web', out + '/asset.' + hash, { recursive: true });
const destinations = { current: { repositoryName: 'assets', imageTag: hash } };
write('assets.json', { version: '36.0.0', dockerImages: { [hash]: { source: { directory: 'asset.' + hash }, destinations } } });
write('web.json', { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } });
const assets = { type: 'cdk:asset-manifest', properties: { file: 'assets.json' } };
const web = {
  type: 'aws:cloudformation:stack',
  environment: 'aws://unknown-account/unknown-region',
  properties: { templateFile: 'web.json' },
  dependencies: ['assets'],
};
write('manifest.json', { version: '36.0.0', artifacts: { assets, web } });
`;

function createApp(t: TestContext) {
  const root = writeFiles(createTempDir(t), {
    '.gitignore': 'cdk.out\nstate\n',
    'infra/cdk.json': '{ "app": "node app.js" }',
    'infra/app.js': APP,
    'infra/settings.yaml': '',
    'shared/names.js': '',
    'web/Dockerfile': 'FROM python\n',
    'web/app.py': 'print(1)\n',
  });
  execFileSync('git', ['init', '-q'], { cwd: root });
  const assembly = join(root, 'infra/cdk.out');
  const synthesize = () => {
    mkdirSync(assembly, { recursive: true });
    const env = { ...process.env, CDK_OUTDIR: assembly };
    execFileSync(process.execPath, ['app.js'], { cwd: join(root, 'infra'), env });
  };
  const isCalledOld = async (target = assembly) => {
    const { result } = await deploy({
      target,
      stateDir: join(root, 'state'),
      runtime: 'simulation',
    });
    return result.diagnosis.some(
      ({ code, hint }) => code === 'EDIT-NOT-DEPLOYED' && hint?.includes('cdk synth'),
    );
  };
  synthesize();
  return { root, assembly, synthesize, isCalledOld };
}

for (const [file, text] of [
  ['web/app.py', 'print(2)\n'],
  ['web/Dockerfile', 'FROM python:3\n'],
  ['web/new.py', ''],
  ['infra/settings.yaml', 'a: 1'],
  ['shared/names.js', '// An edit'],
  ['infra/app.js', `${APP}// An edit\n`],
] as const)
  test(`an assembly is called old after an edit of ${file}, until it is written again`, async (t) => {
    const { root, synthesize, isCalledOld } = createApp(t);
    assert.equal(await isCalledOld(), false);
    writeFiles(root, { [file]: text });
    assert.deepEqual([await isCalledOld(), await isCalledOld()], [true, true]);
    synthesize();
    assert.equal(await isCalledOld(), false);
  });

test('an asset that is edited after the synthesis needs no history, and a later checkout is no edit', async (t) => {
  for (const [text, isOld] of [
    ['print(1)\n', false],
    ['print(2)\n', true],
  ] as const) {
    const { root, isCalledOld } = createApp(t);
    writeFiles(root, { 'web/app.py': text });
    const later = new Date(Date.now() + 5_000);
    utimesSync(join(root, 'web/app.py'), later, later);
    assert.equal(await isCalledOld(), isOld);
  }
});

test('outputs, tests, a new checkout and a restored assembly cause no warning', async (t) => {
  const { root, assembly, isCalledOld } = createApp(t);
  await isCalledOld();
  const outputs = [
    'infra/result.json',
    'infra/deploy.log',
    'infra/test/app.test.js',
    'web/README.md',
  ];
  writeFiles(root, {
    ...Object.fromEntries(outputs.map((one) => [one, '{}'])),
    'infra/app.js': APP,
  });
  assert.equal(await isCalledOld(), false);
  writeFiles(root, { 'web/app.py': 'print(2)\n' });
  cpSync(assembly, `${assembly}.copy`, { recursive: true, preserveTimestamps: true });
  rmSync(assembly, { recursive: true });
  renameSync(`${assembly}.copy`, assembly);
  assert.equal(await isCalledOld(), false);
});

test('an app that the command runs is never old, and a watch learns of its assets', async (t) => {
  const { root, isCalledOld } = createApp(t);
  const watched: string[] = [];
  t.after(
    observeInputs({
      add() {},
      forget() {},
      addAssetDirectory: async (one) => void watched.push(one),
    }),
  );
  await isCalledOld();
  writeFiles(root, { 'web/app.py': 'print(2)\n' });
  assert.equal(await isCalledOld(join(root, 'infra')), false);
  assert.deepEqual(watched, [join(root, 'web')]);
});

const CLASHES = {
  'a name':
    'Resources:\n  Logs: { Type: AWS::Logs::LogGroup, Properties: { LogGroupName: web } }\n',
  'an export':
    'Resources:\n  Queue: { Type: AWS::SQS::Queue }\nOutputs:\n  Url: { Value: !Ref Queue, Export: { Name: url } }\n',
};

function createProject(t: TestContext, template: string) {
  const root = writeFiles(createTempDir(t), {
    'stack.yml': template,
    'overcast-cfn.yml': 'stacks:\n  notes: { template: stack.yml }\n',
  });
  const plain = {
    target: join(root, 'stack.yml'),
    stateDir: join(root, 'state'),
    runtime: 'simulation',
  } as const;
  return { plain, configured: { ...plain, config: join(root, 'overcast-cfn.yml') } };
}

for (const [kind, template] of Object.entries(CLASHES))
  test(`a second copy that the configuration names is refused if it shares ${kind}`, async (t) => {
    for (const order of [
      ['plain', 'configured'],
      ['configured', 'plain'],
    ] as const) {
      const requests = createProject(t, template);
      const [{ stackName }] = (await deploy(requests[order[0]])).result.stacks;
      const refusal = { code: 'InvalidOption', hint: RegExp(`--stack-name ${stackName}`) };
      await assert.rejects(deploy(requests[order[1]]), refusal);
      assert.equal((await deploy({ ...requests[order[1]], stackName })).result.verdict, 'stable');
    }
  });

test('a second copy deploys if nothing clashes, and fails as on AWS if the user has named it', async (t) => {
  const free = createProject(t, 'Resources:\n  Queue: { Type: AWS::SQS::Queue }\n');
  await deploy(free.plain);
  assert.equal((await deploy(free.configured)).result.stacks[0]?.operation, 'CREATE');
  const { plain } = createProject(t, CLASHES['a name']);
  await deploy(plain);
  assert.equal((await deploy({ ...plain, stackName: 'other' })).result.verdict, 'failed');
});

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { toForwardSlashes } from '../../../src/base/host/index.ts';
import { check } from '../../../src/index.ts';
import { renderCheck } from '../../../src/output/render/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

function createProject(t: TestContext, files: Record<string, string | object>): string {
  const directory = createTempDir(t);
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    const text = typeof content === 'string' ? content : JSON.stringify(content, null, 1);
    writeFileSync(join(directory, path), text);
  }
  return directory;
}

const listVerdicts = ({ stacks }: ResultDocument) =>
  Object.fromEntries(stacks.map(({ stackName, verdict }) => [stackName, verdict]));

const SOUND = { Resources: createServiceResources({ cluster: { ClusterName: 'main' } }) };
const FAILING = { Resources: createServiceResources({ task: { Memory: '300' } }) };
const SIZED = {
  Parameters: { Size: { Type: 'String', Default: '512' } },
  Resources: createServiceResources({ task: { Memory: { Ref: 'Size' } } }),
};
const BASE = {
  Resources: { Shared: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: 'shared' } } },
  Outputs: { Name: { Value: { Ref: 'Shared' }, Export: { Name: 'shared-cluster' } } },
};
const IMPORTER = {
  Resources: createServiceResources({
    service: { Cluster: { 'Fn::ImportValue': 'shared-cluster' } },
  }),
};

function createAssembly(stacks: Record<string, object>): Record<string, object> {
  const artifacts = Object.keys(stacks).map((name) => [
    name,
    {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile: `${name}.template.json` },
    },
  ]);
  return {
    'manifest.json': { version: '36.0.0', artifacts: Object.fromEntries(artifacts) },
    ...Object.fromEntries(
      Object.entries(stacks).map(([name, template]) => [`${name}.template.json`, template]),
    ),
  };
}

/** A CDK app that writes a fixed assembly. */
function createApp(directory: string, stacks: Record<string, object>) {
  return {
    [`${directory}/cdk.json`]: { app: `"${process.execPath}" app.cjs` },
    [`${directory}/app.cjs`]: `for (const [name, content] of Object.entries(${JSON.stringify(createAssembly(stacks))}))
      require('fs').writeFileSync(process.env.CDK_OUTDIR + '/' + name, JSON.stringify(content, null, 1));`,
  };
}

const BROKEN_APP = {
  'infra/cdk.json': { app: `"${process.execPath}" app.cjs` },
  'infra/app.cjs': 'require("aws-cdk-lib-that-is-missing"); // aws-ecs FargateService',
};

test('unrelated templates that use the same names get separate accounts', async (t) => {
  const directory = createProject(t, { 'blue.json': SOUND, 'green.json': SOUND });
  const { result } = await check({ directory });
  assert.deepEqual(listVerdicts(result), { blue: 'stable', green: 'stable' });
  assert.equal(result.project?.directory, directory);
  assert.equal(result.proof?.areas.find(({ area }) => area === 'requests')?.status, 'checked');
  assert.deepEqual(readdirSync(directory), ['blue.json', 'green.json']);
});

test('a stack imports from the stack that it is linked to', async (t) => {
  const directory = createProject(t, { 'base.json': BASE, 'api.json': IMPORTER });
  const { result } = await check({ directory });
  assert.deepEqual(listVerdicts(result), { base: 'stable', api: 'stable' });
  assert.deepEqual(result.inventions, []);
  assert.match(result.stacks[1]?.services[0]?.serviceArn ?? '', /service\/shared\//);
});

test('a rejected stack does not hide the stack that imports from it', async (t) => {
  const broken = { ...BASE, Outputs: { ...BASE.Outputs, Other: { Value: { Ref: 'Missing' } } } };
  const directory = createProject(t, { 'base.json': broken, 'api.json': IMPORTER });
  const { result } = await check({ directory });
  assert.deepEqual(listVerdicts(result), { base: 'invalid', api: 'stable' });
  assert.equal(result.verdict, 'invalid');
  assert.equal(result.skippedStacks, undefined);
  assert.deepEqual(result.inventions, []);
});

test('a failed stack does not hide the stack that imports from it', async (t) => {
  const failing = { ...BASE, Resources: { ...BASE.Resources, ...FAILING.Resources } };
  const files = { 'base.json': failing, 'api.json': IMPORTER };
  const { result } = await check({ directory: createProject(t, files) });
  assert.deepEqual(listVerdicts(result), { base: 'failed', api: 'stable' });
  assert.equal(result.verdict, 'failed');
  assert.equal(result.skippedStacks, undefined);
  assert.equal(result.diagnosis.find(({ severity }) => severity === 'error')?.stackName, 'base');
  assert.deepEqual(result.inventions, []);
});

test('a parameter takes an output of an earlier stack, unless an override sets it', async (t) => {
  const directory = createProject(t, {
    'base.json': { ...BASE, Outputs: { Memory: { Value: '300' } } },
    'api.json': SIZED,
    'overcast-cfn.yml': {
      stacks: {
        base: { template: 'base.json' },
        api: { template: 'api.json', parameters: { Size: { stack: 'base', output: 'Memory' } } },
      },
    },
  });
  const { result } = await check({ directory });
  assert.deepEqual(listVerdicts(result), { base: 'stable', api: 'failed' });
  assert.equal(result.stacks[1]?.onAws?.verdict, 'failed');
  const overridden = await check({ directory, parameterOverrides: { Size: '1024' } });
  assert.equal(overridden.result.verdict, 'stable');
});

test('an override goes to the stacks that declare it, and one must', async (t) => {
  const directory = createProject(t, { 'api.json': SIZED, 'web.json': SOUND });
  const { result } = await check({ directory, parameterOverrides: { Size: '300' } });
  assert.deepEqual(listVerdicts(result), { api: 'failed', web: 'stable' });
  await assert.rejects(check({ directory, parameterOverrides: { Sise: '1' } }), {
    message: '--parameter-overrides: no stack declares Sise',
    hint: 'Did you mean Size?',
  });
});

test('stacks of two apps get unique names, and findings name no temporary file', async (t) => {
  const apps = { ...createApp('one', { Web: SOUND }), ...createApp('two', { Web: FAILING }) };
  const directory = createProject(t, apps);
  const notes: string[] = [];
  const { result } = await check({ directory, note: (text) => notes.push(text) });
  const [one, two] = ['one', 'two'].map((name) => `Web (${join(directory, name)})`);
  assert.deepEqual(listVerdicts(result), { [`${one}`]: 'stable', [`${two}`]: 'failed' });
  const error = result.diagnosis.find(({ severity }) => severity === 'error');
  assert.equal(error?.stackName, two);
  assert.equal(error?.where?.file, `${toForwardSlashes(directory)}/two/cdk.out/Web.template.json`);
  assert.equal(notes.filter((text) => text.includes('app.cjs')).length, 2);
  assert.deepEqual(readdirSync(join(directory, 'one')), ['app.cjs', 'cdk.json']);
});

test('an app that fails is undetermined, and the templates are still checked', async (t) => {
  const directory = createProject(t, { ...BROKEN_APP, 'web.json': SOUND });
  const { result } = await check({ directory });
  assert.deepEqual(listVerdicts(result), {
    [join(directory, 'infra')]: 'undetermined',
    web: 'stable',
  });
  assert.equal(result.verdict, 'undetermined');
  assert.equal(result.diagnosis[0]?.code, 'APP-NOT-SYNTHESIZED');
});

test('an app that fails is undetermined, and its existing assembly is checked too', async (t) => {
  const assembly = Object.entries(createAssembly({ Web: SOUND })).map(([name, content]) => [
    `infra/cdk.out/${name}`,
    content,
  ]);
  const directory = createProject(t, { ...BROKEN_APP, ...Object.fromEntries(assembly) });
  const { result } = await check({ directory });
  assert.deepEqual(listVerdicts(result), {
    [join(directory, 'infra')]: 'undetermined',
    Web: 'stable',
  });
  const text = renderCheck(result, { color: 0, verbose: false, width: 1000 });
  assert.match(text, /could not be synthesized, so its existing assembly was checked/);
});

test('a project without a container service is invalid, with the reason', async (t) => {
  const empty = await check({ directory: createProject(t, { 'notes.yml': 'a: 1' }) });
  assert.equal(empty.result.verdict, 'invalid');
  assert.match(empty.result.diagnosis[0]?.title ?? '', /^Found nothing to check in /);
  const app = await check({ directory: createProject(t, createApp('infra', { Base: BASE })) });
  assert.match(app.result.diagnosis[0]?.title ?? '', /^No CDK app in .* has a container service/);
});

test('a path that does not exist is an invalid option', async (t) => {
  const directory = join(createProject(t, { 'web.json': SOUND }), 'api.json');
  await assert.rejects(check({ directory }), { code: 'InvalidOption' });
});

test('counts the stable stacks of a project in the last line, after those that need attention', async (t) => {
  const files = { 'a-broken.json': FAILING, 'base.json': BASE, 'web.json': IMPORTER };
  const { result } = await check({ directory: createProject(t, files) });
  const text = renderCheck(result, { color: 0, verbose: false });
  assert.match(text, /^FAILED {2}a-broken .*\nFAILED {2}3 stacks: 1 failed, 2 stable/m);
});

// @slow
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type CheckRequest, check } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createChooser } from '../../support/generated-project.ts';
import { listSeeds } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { NETWORK, PROJECT, TABLE, WEB, writeFiles } from './sample-project.ts';

const BROKEN = JSON.stringify({ Resources: createServiceResources({ task: { Memory: '300' } }) });
const SIZED = JSON.stringify({
  Parameters: { Size: { Type: 'String', Default: '300' } },
  Resources: createServiceResources({ task: { Cpu: { Ref: 'Size' } } }),
});
const toValues = (Size: string) => JSON.stringify({ Parameters: { Size } });

function commit(t: TestContext, files: Record<string, string>): string {
  const cwd = writeFiles(createTempDir(t), files);
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  for (const command of ['init --quiet', 'add .', 'commit --quiet --message Add'])
    execFileSync('git', [...identity, ...command.split(' ')], { cwd });
  return cwd;
}

async function listVerdicts(request: CheckRequest): Promise<string> {
  const { result } = await check(request);
  return result.stacks.map(({ stackName, verdict }) => `${stackName} ${verdict}`).join(', ');
}

function createAssembly(folder: string, templates: Record<string, string>) {
  const artifacts = Object.fromEntries(
    Object.keys(templates).map((name) => [
      name,
      { type: 'aws:cloudformation:stack', properties: { templateFile: `${name}.json` } },
    ]),
  );
  return {
    ...Object.fromEntries(
      Object.entries(templates).map(([name, text]) => [`${folder}/${name}.json`, text]),
    ),
    [`${folder}/cdk.out`]: '{}',
    [`${folder}/manifest.json`]: JSON.stringify({ version: '36.0.0', artifacts }),
  };
}

for (const seed of listSeeds(6)) {
  test(`the fault of a named target decides, wherever it is and without a service (seed ${seed})`, async (t) => {
    const { one: pick } = createChooser(seed);
    const folder = pick(['infra', 'test/fixtures', 'old', 'ignored']);
    const Memory = pick(['512', '300']);
    const resources = Object.entries(createServiceResources({ task: { Memory } }));
    const omitted = pick(['AWS::ECS::Service', '']);
    const text = JSON.stringify({
      Resources: Object.fromEntries(
        resources.filter(([, one]) => Reflect.get(one, 'Type') !== omitted),
      ),
    });
    const isAssembly = seed % 2 === 0;
    const cwd = commit(t, {
      '.gitignore': 'ignored',
      'other.json': BROKEN,
      'overcast-cfn.yml': pick([
        'region: eu-west-1',
        'stacks: { other: { template: other.json } }',
      ]),
      ...(isAssembly ? createAssembly(folder, { jobs: text }) : { [`${folder}/jobs.json`]: text }),
    });
    const { result } = await check({ cwd, directory: isAssembly ? folder : `${folder}/jobs.json` });
    assert.equal(result.stacks.length, 1);
    assert.deepEqual(
      result.diagnosis.filter(({ severity }) => severity === 'error').map(({ code }) => code),
      Memory === '300' ? ['ECS-TASK-SIZE'] : [],
    );
  });
}

test('a named template is checked with the stacks that it needs, and no others', async (t) => {
  const cwd = commit(t, { ...PROJECT, 'other.json': BROKEN });
  const expected = 'network stable, web stable';
  assert.equal(await listVerdicts({ cwd, directory: 'infra/web.yml' }), expected);
  assert.equal(await listVerdicts({ directory: join(cwd, 'infra/web.yml') }), expected);
  assert.equal(await listVerdicts({ cwd, directory: 'infra/network.yml' }), 'network stable');
});

test('the configuration above a template or an assembly applies', async (t) => {
  const root = commit(t, {
    'infra/web.json': SIZED,
    ...createAssembly('infra/cdk.out', { App: SIZED }),
    'overcast-cfn.yml': "parameters: { Size: '256' }",
  });
  const cwd = join(root, 'infra');
  assert.equal(await listVerdicts({ cwd, directory: 'web.json' }), 'web stable');
  assert.equal(await listVerdicts({ cwd, directory: 'cdk.out' }), 'App stable');
});

test('a named template is checked in an environment that deploys it', async (t) => {
  const cwd = commit(t, {
    'a.json': BROKEN,
    'b.json': SIZED,
    'overcast-cfn.yml': `defaultEnvironment: dev
environments:
  dev: { stacks: { a: { template: a.json } } }
  prod: { stacks: { shop: { template: b.json, parameters: { Size: '256' } } } }`,
  });
  assert.equal(await listVerdicts({ cwd, directory: 'b.json' }), 'shop stable');
  assert.equal(await listVerdicts({ cwd, directory: 'b.json', base: 'HEAD' }), 'shop stable');
  await assert.rejects(check({ cwd, directory: 'b.json', environment: 'dev' }), /dev has no stack/);
});

test('a named template updates its base, even if it moved, and other changes do not count', async (t) => {
  for (const text of [WEB, TABLE]) {
    const files = { 'network.yml': NETWORK, 'web.yml': text, 'other.json': SIZED };
    const cwd = commit(t, files);
    writeFiles(cwd, { 'web.yml': text.replaceAll(': id', ': sku'), 'other.json': BROKEN });
    for (const directory of text === WEB ? ['web.yml', 'shop.yml'] : ['web.yml']) {
      renameSync(join(cwd, 'web.yml'), join(cwd, directory));
      const { result } = await check({ cwd, directory, base: 'HEAD', onlyNew: true });
      assert.equal(result.verdict, 'stable');
      assert(result.diagnosis.some(({ code }) => code === 'DATA-LOSS'));
      assert(result.stacks.every(({ stackName }) => stackName !== 'other'));
    }
  }
});

test('a parameters file replaces the discovered one, and a base has its own version', async (t) => {
  const cwd = commit(t, {
    'web.json': SIZED,
    'web.parameters.json': toValues('300'),
    'values/mine.txt': toValues('256'),
    'values/none.txt': '{ "Other": "1" }',
  });
  const parametersFile = 'values/mine.txt';
  for (const directory of ['web.json', '.'])
    assert.equal(await listVerdicts({ cwd, directory, parametersFile }), 'web stable');
  await assert.rejects(check({ cwd, parametersFile: 'values/none.txt' }), /no stack declares/);
  writeFiles(cwd, { [parametersFile]: toValues('300') });
  const { result } = await check({ cwd, directory: 'web.json', parametersFile, base: 'HEAD' });
  assert.equal(result.diagnosis.find(({ code }) => code === 'ECS-TASK-SIZE')?.introduced, true);
});

test('an assembly is compared with a revision only if it is committed', async (t) => {
  const assembly = createAssembly('cdk.out', { Network: NETWORK });
  const request = { directory: 'cdk.out', base: 'HEAD' };
  const { result } = await check({ ...request, cwd: commit(t, assembly) });
  assert.equal(result.stacks[0]?.operation, 'UPDATE');
  const cwd = commit(t, { ...assembly, '.gitignore': 'cdk.out' });
  await assert.rejects(check({ ...request, cwd }), { hint: /check cdk.out --base-assembly/ });
});

test('the manifest of a web app does not make a project an assembly', async (t) => {
  const cwd = writeFiles(createTempDir(t), { ...PROJECT, 'manifest.json': '{ "version": "1" }' });
  assert.equal(await listVerdicts({ cwd }), 'network stable, web stable');
});

// @slow
// A change does not break what never worked. The same fault blocks if it is the change's own.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository, git } from '../../integration/check/sample-repository.ts';
import { createResources, ref, resource } from '../../support/attached-project.ts';
import { overcastJson } from '../../support/command.ts';
import { type Files, listNewCodes } from '../../support/generated-project.ts';

/** Commits each version over the last, and checks the final one. */
async function checkLast(
  t: TestContext,
  [first, ...later]: readonly Files[],
  ...options: string[]
) {
  const directory = createRepository(t, first);
  for (const files of later) {
    git(writeFiles(directory, files), 'add', '--all');
    git(directory, 'commit', '--quiet', '--message', 'Change');
  }
  return overcastJson(['check', '--base', 'HEAD^', '--only-new', ...options], directory);
}

function toTemplate(more = {}, Parameters = {}): string {
  const Resources = { ...createResources(), ...more };
  Resources.Service.DependsOn = ['Rule'];
  return JSON.stringify({ Parameters, Resources }, null, 2);
}

const AUDIT = { Audit: resource('Logs::LogGroup', { LogGroupName: '/shop/audit' }) };
const deploy = (name: string, values = '') => ({
  'deploy.sh': `aws cloudformation deploy --stack-name ${name} --template-file web.json --capabilities CAPABILITY_IAM ${values}\n`,
});

test('a stack that was never created holds no names, but the faults of its revert block', async (t) => {
  const history = [{ 'web.json': toTemplate(AUDIT), ...deploy('shop') }, deploy('store')];
  assert.equal((await checkLast(t, history)).code, 1);
  const reverted = await checkLast(t, [...history, deploy('shop')]);
  assert.equal(reverted.code, 0, listNewCodes(reverted.result).join());
  assert.ok(reverted.result.diagnosis.some(({ code }) => code === 'BASE-FAILED'));
  const broken = { 'web.json': toTemplate(AUDIT).replace('"ENABLED"', '"DISABLED"') };
  const { result } = await checkLast(t, [...history, { ...deploy('shop'), ...broken }]);
  assert.ok(listNewCodes(result).includes('TASK-CANNOT-REACH'));
});

const ORDERS = { Orders: resource('S3::Bucket', {}) };
for (const [fault, text] of Object.entries({
  'is invalid': toTemplate({ ...ORDERS, Jobs: resource('SQS::Queue', { QueueName: ref('None') }) }),
  'fails at a resource': toTemplate({ ...ORDERS, Jobs: resource('SQS::Queue', { Delay: 1 }) }),
  'starts no task': toTemplate(ORDERS).replace('"ENABLED"', '"DISABLED"'),
}))
  test(`a new stack name leaves the data behind, also after a commit that ${fault}`, async (t) => {
    const sound = { 'web.json': toTemplate(ORDERS), ...deploy('shop') };
    const history = [sound, { 'web.json': text }];
    assert.equal((await checkLast(t, [...history, sound])).code, 0);
    const { code, result } = await checkLast(t, [...history, { ...sound, ...deploy('store') }]);
    assert.deepEqual([code, listNewCodes(result).includes('DATA-LOSS')], [6, true]);
  });

test('a fault of a first creation does not show that a stack was never created', async (t) => {
  const Worker = resource('Lambda::Function', {
    Runtime: 'nodejs12.x',
    Handler: 'index.run',
    Role: 'arn:aws:iam::000000000000:role/worker',
    Code: { ZipFile: 'x' },
  });
  const { code } = await checkLast(t, [
    { 'web.json': toTemplate(), ...deploy('shop') },
    { 'web.json': toTemplate({ ...AUDIT, Worker }), ...deploy('store') },
    { 'web.json': toTemplate(AUDIT), ...deploy('shop') },
  ]);
  assert.equal(code, 1);
});

for (const [operation, hasScript, isOld] of [
  ['create-stack', false, true],
  ['update-stack', true, true],
  ['update-stack', false, false],
] as const)
  test(`${operation} that lacked a parameter is ${isOld ? 'old' : 'new'} ${hasScript ? 'beside' : 'without'} a working command`, async (t) => {
    const version = (given: string, ...names: string[]) => ({
      'web.json': toTemplate(
        {},
        Object.fromEntries(names.map((name) => [name, { Type: 'String' }])),
      ),
      Makefile: `web:\n\taws cloudformation ${operation} --stack-name web --template-body file://web.json --capabilities CAPABILITY_IAM --parameters ParameterKey=${given},ParameterValue=shop\n`,
      ...(hasScript &&
        deploy('web', `--parameter-overrides ${names.map((name) => `${name}=shop`).join(' ')}`)),
    });
    const dead = await checkLast(t, [
      version('Team', 'Team', 'Unit'),
      version('Team', 'Team', 'Unit', 'Owner'),
    ]);
    assert.equal(dead.code, isOld ? 0 : 2);
    assert.ok(dead.result.diagnosis.some(({ code }) => code === 'PARAMETER-NOT-PASSED'));
    assert.equal(
      (await checkLast(t, [version('Team', 'Team'), version('Team', 'Team', 'Owner')])).code,
      2,
    );
  });

test('a stage that crashes as in the base is not checked, if another one synthesizes', async (t) => {
  const app = (prod: string, dev: string, note = '') => ({
    'cdk.json': '{ "app": "node app.cjs" }',
    'deploy.sh': 'cdk deploy -c stage=prod\ncdk deploy -c stage=dev\n',
    'app.cjs': `const { stage } = JSON.parse(process.env.CDK_CONTEXT_JSON);${note}
const error = { prod: '${prod}', dev: '${dev}' }[stage];
if (error) throw new Error(error);
const write = (file, text) => require('fs').writeFileSync(process.env.CDK_OUTDIR + '/' + file, text);
write('web.template.json', ${JSON.stringify(toTemplate())});
const stack = { type: 'aws:cloudformation:stack', environment: 'aws://unknown-account/unknown-region', properties: { templateFile: 'web.template.json' } };
write('manifest.json', JSON.stringify({ version: '36.0.0', artifacts: { ['web-' + stage]: stack } }));`,
  });
  const run = async (base: Files, head: Files, ...options: string[]) =>
    (await checkLast(t, [base, head], ...options)).code;
  const [base, head] = [app('No zone', ''), app('No zone', '', '\n// A comment')];
  assert.equal(await run(base, head), 0);
  assert.equal(await run(base, head, '--strict'), 5);
  assert.equal(await run(base, app('No certificate', '')), 5);
  assert.equal(await run(app('', ''), head), 5);
  assert.equal(await run(app('No zone', 'No zone'), app('No zone', 'No zone', ' ')), 5);
});

test('the environment of another stack is a guess, unless the user or a link states it', async (t) => {
  const stage = { Stage: { Type: 'String' } };
  const NAME = { 'Fn::Join': ['-', ['orders', ref('Stage'), 'cluster']] };
  const orders = { Parameters: stage, Resources: { Cluster: resource('ECS::Cluster') } };
  orders.Outputs = { Cluster: { Value: ref('Cluster'), Export: { Name: NAME } } };
  const first = {
    'orders/stack.json': JSON.stringify(orders),
    ...Object.fromEntries(
      ['production', 'staging'].map((Stage) => [
        `orders/params/${Stage}.json`,
        JSON.stringify({ Stage }),
      ]),
    ),
  };
  const tool = (more = {}) => ({
    'tool/stack.json': toTemplate(more, {
      Stage: { Type: 'String', AllowedPattern: 'production|dev.*' },
    }),
  });
  const run = async (files: Files, ...options: string[]) =>
    (await checkLast(t, [first, files], ...options)).code;
  assert.equal(await run(tool()), 0);
  assert.equal(await run(tool(), '--environment', 'staging'), 2);
  const Jobs = resource('SQS::Queue', { QueueName: { 'Fn::ImportValue': NAME } });
  assert.equal(await run(tool({ Jobs })), 2);
});

import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { check } from '../../../src/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';
import { commitProject } from './sample-repository.ts';

const CODE = 'CDK-ERROR-ANNOTATION';
const QUEUE = { Resources: { Jobs: { Type: 'AWS::SQS::Queue' } } };
const SERVICE = { Resources: createServiceResources({}) };
const ERROR = { '/Queue/Jobs': [{ type: 'aws:cdk:error', data: 'Owner tag is missing' }] };

/** An app with the stacks Queue and Web. */
function createApp({
  web = SERVICE as object,
  metadata = {},
  missing = [] as object[],
  code = '',
  pluginReports = [] as object[],
}) {
  const stack = (name: string) => ({
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: `${name}.json` },
  });
  const artifacts = { Queue: { ...stack('Queue'), metadata }, Web: stack('Web') };
  const files = {
    manifest: { version: '36.0.0', artifacts, missing },
    'validation-report': { pluginReports },
    Queue: QUEUE,
    Web: web,
  };
  return {
    'cdk.json': JSON.stringify({ app: 'app.cjs' }),
    'app.cjs': `${code}
      const fs = require('fs'), out = process.env.CDK_OUTDIR;
      fs.mkdirSync(out, { recursive: true });
      for (const [name, content] of Object.entries(${JSON.stringify(files)}))
        fs.writeFileSync(out + '/' + name + '.json', JSON.stringify(content, null, 1));`,
  };
}

const createProject = (t: TestContext, app: Parameters<typeof createApp>[0]) =>
  writeFiles(createTempDir(t), createApp(app));

const summarize = ({ stacks, diagnosis }: ResultDocument) => [
  ...stacks.map(({ stackName, verdict }) => `${stackName} ${verdict}`),
  ...diagnosis
    .filter(({ code }) => code === CODE)
    .map((one) => `${one.severity} ${one.constructPath}`),
];
const WARNED = ['Queue stable', 'Web stable', 'warning Queue/Jobs'];

test('an error annotation makes only its stack invalid, unless its code is ignored', async (t) => {
  const directory = createProject(t, { metadata: ERROR });
  const { result } = await check({ directory });
  assert.deepEqual(summarize(result), ['Queue invalid', 'Web stable', 'error Queue/Jobs']);
  const ignored = await check({ directory, ignore: [CODE] });
  assert.deepEqual(summarize(ignored.result), ['Queue stable', 'Web stable']);
});

test('an error annotation is a warning if the app missed lookups', async (t) => {
  const missing = [{ key: 'hosted-zone:domainName=example.com', provider: 'hosted-zone' }];
  const { result } = await check({ directory: createProject(t, { metadata: ERROR, missing }) });
  assert.deepEqual(summarize(result), WARNED);
});

const createViolation = (severity: string, ...paths: string[]) => ({
  ruleName: 'owner-tag',
  description: 'Owner tag is missing',
  severity,
  violatingConstructs: paths.map((constructPath) => ({ constructPath })),
});
const JOBS_ERROR = createViolation('error', 'Queue/Jobs');
const REFUSED = ['Queue invalid', 'Web stable', 'error Queue/Jobs'];
const ACCEPTED = ['Queue stable', 'Web stable'];

for (const [title, report, expected] of [
  ['invalidates the stack with the error', { violations: [JOBS_ERROR] }, REFUSED],
  [
    'does not invalidate a stack that has only a warning',
    { violations: [JOBS_ERROR, createViolation('warning', 'Web/Service')] },
    REFUSED,
  ],
  ['can fail on a warning', { violations: [createViolation('warning', 'Queue/Jobs')] }, REFUSED],
  [
    'invalidates every stack if it names no construct',
    { violations: [createViolation('fatal')] },
    ['Queue invalid', 'Web invalid', 'error Queue', 'error Web'],
  ],
  [
    'does not match a stack by a prefix of its name',
    { violations: [createViolation('error', 'QueueTwo/Jobs')] },
    ACCEPTED,
  ],
  ['has no effect if it succeeds', { conclusion: 'success', violations: [JOBS_ERROR] }, ACCEPTED],
  [
    'is not read if it is the built-in template validation',
    { pluginName: 'CloudFormation Validate', violations: [JOBS_ERROR] },
    ACCEPTED,
  ],
] as const) {
  test(`a policy validation plugin ${title}`, async (t) => {
    const pluginReports = [{ pluginName: 'Guard', conclusion: 'failure', ...report }];
    const { result } = await check({ directory: createProject(t, { pluginReports }) });
    assert.deepEqual(summarize(result), expected);
  });
}

test('deploy rejects an error annotation, except with --app or in an existing assembly', (t) => {
  const deploy = (...args: string[]) => {
    const cwd = createTempDir(t);
    return overcastJson(['deploy', ...args, '--invent'], cwd).result;
  };
  const directory = createProject(t, { metadata: ERROR });
  assert.equal(deploy(directory).verdict, 'invalid');
  assert.equal(deploy(directory, 'Web').verdict, 'stable');
  assert.deepEqual(summarize(deploy(join(directory, 'cdk.out'))), WARNED);
  assert.deepEqual(summarize(deploy('--app', join(directory, 'app.cjs'))), WARNED);
});

test('an app gets the variables of the configuration, and otherwise the hint names them', async (t) => {
  const code = 'if (process.env.SHOP_TIER !== "gold") throw new Error("SHOP_TIER is required");';
  const directory = createProject(t, { code });
  const { result } = await check({ directory });
  assert.match(result.diagnosis[0]?.hint ?? '', /variables:\s+SHOP_TIER: <value>/);
  writeFiles(directory, { 'overcast-cfn.yml': 'apps: { .: { variables: { SHOP_TIER: gold } } }' });
  assert.equal((await check({ directory })).result.verdict, 'stable');
});

test('an app that loses its last service is an update, and one that has none needs a base', async (t) => {
  const update = async (web: object) => {
    const directory = createProject(t, { web, metadata: ERROR });
    commitProject(directory);
    writeFiles(directory, createApp({ web: QUEUE }));
    return (await check({ directory, base: 'HEAD' })).result;
  };
  const { stacks } = await update(SERVICE);
  assert.equal(stacks.find(({ stackName }) => stackName === 'Web')?.status, 'UPDATE_COMPLETE');
  assert.equal((await update(QUEUE)).verdict, 'stable');
  const { result } = await check({ directory: createProject(t, { web: QUEUE }) });
  assert.match(result.diagnosis[0]?.title ?? '', /^No CDK app/);
});

test('a project whose app fails under deploy is named after its directory', (t) => {
  const root = writeFiles(createTempDir(t), { 'shop/cdk.json': '{ "app": "exit 1" }' });
  const directory = join(root, 'shop');
  assert.equal(
    overcastJson(['deploy'], directory).result.stacks[0]?.stackName,
    basename(directory),
  );
});

test('an empty ARN gets a placeholder only if a workflow supplies its variable', async (t) => {
  const declare = (type: string, Properties: object) => ({
    Type: `AWS::ElasticLoadBalancingV2::${type}`,
    Properties,
  });
  const Resources = {
    ...SERVICE.Resources,
    Balancer: declare('LoadBalancer', { Subnets: ['subnet-0a1b2c3d', 'subnet-1a1b2c3d'] }),
    Listener: declare('Listener', {
      LoadBalancerArn: { Ref: 'Balancer' },
      Port: 443,
      Protocol: 'HTTPS',
      Certificates: [{ CertificateArn: 'FROM_VARIABLE' }],
      DefaultActions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '404' } }],
    }),
  };
  const run = async (variable: string, command: string) => {
    const app = createApp({ web: { Resources } });
    const env = { [variable]: `\${{ secrets.VALUE }}` };
    const directory = writeFiles(createTempDir(t), {
      ...app,
      'app.cjs': app['app.cjs'].replace('"FROM_VARIABLE"', "process.env.SITE_CERT_ARN ?? ''"),
      '.github/workflows/ship.yml': JSON.stringify({
        env,
        jobs: { ship: { steps: [{ run: command }] } },
      }),
    });
    const { result } = await check({ directory });
    return [result.verdict, result.inventions.some(({ name }) => name === variable)];
  };
  assert.deepEqual(await run('SITE_CERT_ARN', 'npx cdk deploy'), ['stable', true]);
  assert.deepEqual(await run('SITE_CERT_ARN', 'npx cdk synth'), ['failed', false]);
  assert.deepEqual(await run('OTHER_CERT_ARN', 'npx cdk deploy'), ['failed', false]);
});

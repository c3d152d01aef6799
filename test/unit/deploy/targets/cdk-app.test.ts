// @slow
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { chooseEnvironment } from '../../../../src/deploy/targets/cdk/environment.ts';
import { runCdkApp, synthesizeCdkProject } from '../../../../src/deploy/targets/cdk-app.ts';
import { deploy } from '../../../../src/features/index.ts';
import { openAssembly, readConstructSources } from '../../../../src/input/assembly/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { setEnvironment } from '../../../support/environment.ts';
import { createLauncher } from '../../../support/launchers.ts';
import { ROOT } from '../../../support/root.ts';
import { HANG_LIMIT_MS } from '../../../support/time-limits.ts';

const zones = (account: string, region: string) =>
  `availability-zones:account=${account}:region=${region}`;
const [TEST, LIVE] = ['111111111111', '222222222222'];

const [PROGRAMS, PACKAGES] =
  process.platform === 'win32'
    ? ['Scripts', 'Lib/site-packages']
    : ['bin', 'lib/python3.12/site-packages'];

/** Records its variables, and looks up a hosted zone. */
const APP = `
const fs = require('node:fs');
const { CDK_OUTDIR: out, CDK_DEFAULT_ACCOUNT: account, CDK_DEFAULT_REGION: region } = process.env;
const key = 'hosted-zone:account=' + account + ':region=' + region;
const missing = key in JSON.parse(process.env.CDK_CONTEXT_JSON) ? [] : [{ key, provider: 'hosted-zone' }];
fs.mkdirSync(out, { recursive: true });
fs.writeFileSync(out + '/env.json', JSON.stringify({ ...process.env, PATH: process.env.PATH }));
fs.writeFileSync(out + '/manifest.json', JSON.stringify({ version: '36.0.0', missing }));`;

function createProject(t: TestContext, files: { [path: string]: string | object }) {
  const unset = { CDK_DEFAULT_ACCOUNT: undefined, CDK_DEFAULT_REGION: undefined };
  setEnvironment(t, { ...unset, VIRTUAL_ENV: undefined, NODE_PATH: join(ROOT, 'node_modules') });
  const root = realpathSync.native(createTempDir(t));
  const all = { '.git/HEAD': '', 'infra/cdk.json': { app: 'app.js' }, 'infra/app.js': APP };
  for (const [path, content] of Object.entries({ ...all, ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    const text = typeof content === 'string' ? content : JSON.stringify(content);
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const [directory, outdir] = [join(root, 'infra'), join(root, 'out')];
  return {
    root,
    directory,
    synthesize: (options = {}) => synthesizeCdkProject({ directory, outdir, ...options }),
    readVariables: () => JSON.parse(readFileSync(join(outdir, 'env.json'), 'utf8')),
  };
}

test('options override the variables of the CDK, which override cached lookups', () => {
  const one = { [zones(TEST, 'eu-west-2')]: [] };
  const two = { ...one, [zones(LIVE, 'eu-west-3')]: [] };
  const choose = (...args: Parameters<typeof chooseEnvironment>) => {
    const { environment, source } = chooseEnvironment(...args);
    return `${environment.accountId} ${environment.region} ${source}`;
  };
  const variables = { CDK_DEFAULT_ACCOUNT: LIVE, CDK_DEFAULT_REGION: 'sa-east-1' };
  assert.equal(choose({}, {}, one), `${TEST} eu-west-2 cache`);
  assert.equal(choose({}, variables, one), `${LIVE} sa-east-1 variables`);
  assert.equal(choose({ account: TEST }, variables, one), `${TEST} sa-east-1 variables`);
  assert.equal(choose({ region: 'us-west-1' }, {}, one), '000000000000 us-west-1 options');
  assert.equal(choose({ region: 'eu-west-3' }, {}, two), `${LIVE} eu-west-3 cache`);
  assert.equal(choose({}, {}, two), '000000000000 us-east-1 default');
  assert.throws(() => choose({}, { CDK_DEFAULT_ACCOUNT: 'prod' }, {}), /12 digits/);
});

test('among several cached environments, only one that fits best is chosen', async (t) => {
  const zone = (account: string) => ({ [`hosted-zone:account=${account}:region=eu-west-2`]: {} });
  const cache = (context: object) => createProject(t, { 'infra/cdk.context.json': context });
  const fitting = await cache({ [zones(TEST, 'eu-west-3')]: [], ...zone(LIVE) }).synthesize();
  assert.deepEqual(fitting.environment, { accountId: LIVE, region: 'eu-west-2' });
  assert.deepEqual(fitting.assumptions, []);
  const tied = await cache({ ...zone(TEST), ...zone(LIVE) }).synthesize();
  assert.equal(tied.environment.accountId, '000000000000');
  assert.match(tied.assumptions.join(), /--account 1+ --region eu-west-2, or --account 2+ /);
});

test('the app gets the tools of the repository, and only deploy runs the build', async (t) => {
  const { root, directory, synthesize, readVariables } = createProject(t, {
    'infra/cdk.json': { app: 'launch', build: 'echo > built', context: { a: 'file', b: 'file' } },
    'infra/cdk.context.json': { b: 'cache', c: 'cache' },
    ...createLauncher('node_modules/.bin/launch', APP),
    'infra/.venv/lib/python3.12/site-packages/pip/__init__.py': '',
    [`venv/${PACKAGES}/aws_cdk/__init__.py`]: '',
  });
  const notes: string[] = [];
  const note = (text: string) => notes.push(text);
  const { assumptions } = await synthesize({ context: { a: 'flag' }, note });
  const variables = readVariables();
  const { a, b, c } = JSON.parse(variables.CDK_CONTEXT_JSON);
  assert.deepEqual([a, b, c], ['flag', 'file', 'cache']);
  assert.equal(variables.PATH.split(delimiter)[0], join(root, 'venv', PROGRAMS));
  assert.equal(variables.npm_config_offline, 'true');
  assert.match(notes.join(), /^Running the CDK app in .*infra: launch$/);
  assert.match(assumptions.join(), /echo > built was not run/);
  assert.equal(existsSync(join(directory, 'built')), false);
  await runCdkApp({ directory });
  assert.equal(existsSync(join(directory, 'built')), true);
});

test('an app runs in its virtual environment, also if its package manager is missing', async (t) => {
  for (const app of ['uv run python app.py', 'python3 app.py']) {
    const { root, synthesize, readVariables } = createProject(t, {
      'infra/cdk.json': { app },
      [`.venv/${PACKAGES}/aws_cdk/__init__.py`]: '',
      ...createLauncher(`.venv/${PROGRAMS}/python`, APP),
      ...createLauncher('.venv/bin/python3', APP),
    });
    setEnvironment(t, { PATH: '' });
    await synthesize();
    assert.equal(readVariables().VIRTUAL_ENV, join(root, '.venv'));
  }
});

test('assets need no Docker and stay in place', async (t) => {
  const { root, synthesize } = createProject(t, {
    'api/Dockerfile': 'FROM scratch',
    'infra/app.js': `const cdk = require('aws-cdk-lib');
      const stack = new cdk.Stack(new cdk.App(), 'Shop');
      new cdk.aws_ecr_assets.DockerImageAsset(stack, 'Api', { directory: '../api' });
      cdk.aws_lambda.Code.fromDockerBuild('../api', { outputPath: '.' });
      const bundling = { image: cdk.DockerImage.fromBuild('../api'), command: ['false'] };
      new cdk.aws_s3_assets.Asset(stack, 'Code', { path: '../api', bundling });`,
  });
  const { directory } = await synthesize();
  const [image] = Object.values(openAssembly(directory).stacks[0]?.images ?? {});
  assert.equal(image?.directory, join(root, 'api'));
});

test('an image asset for linux/aarch64 runs on ARM64 tasks', async (t) => {
  const project = createProject(t, {
    'infra/api/Dockerfile': 'FROM nginx',
    'infra/app.js': `const cdk = require('aws-cdk-lib');
      const { aws_ecs: ecs } = cdk;
      const platform = cdk.aws_ecr_assets.Platform.custom('linux/aarch64');
      new cdk.aws_ecs_patterns.ApplicationLoadBalancedFargateService(new cdk.Stack(new cdk.App(), 'Shop'), 'Web', {
        runtimePlatform: { cpuArchitecture: ecs.CpuArchitecture.ARM64 },
        taskImageOptions: { image: ecs.ContainerImage.fromAsset('api', { platform }) },
      });`,
  });
  const { directory: target } = await project.synthesize();
  const stateDir = join(project.root, 'state');
  const { result } = await deploy({ target, stateDir, runtime: 'simulation' });
  assert.deepEqual([result.verdict, result.diagnosis.map(({ code }) => code)], ['stable', []]);
});

test('an annotated construct is traced to its line in the app', async (t) => {
  const { directory } = await createProject(t, {
    'infra/app.js': `const cdk = require('aws-cdk-lib');
      const stack = new cdk.Stack(new cdk.App(), 'Shop');
      const queue = new cdk.aws_sqs.Queue(stack, 'Jobs');
      cdk.Annotations.of(queue).addError('Owner tag is missing');`,
  }).synthesize();
  const findSource = readConstructSources(openAssembly(directory).stacks);
  assert.equal(findSource('Shop/Jobs')?.line, 3);
});

test('a Java source file is found although the assembly is outside the project', async (t) => {
  const { directory, root } = createProject(t, { 'infra/src/main/java/shop/Shop.java': '' });
  const outdir = join(root, 'out');
  await synthesizeCdkProject({ directory, outdir });
  const entry = { type: 'aws:cdk:creationStack', data: ['shop.Shop.main (Shop.java:17)'] };
  const metadataFile = join(outdir, 'Shop.metadata.json');
  writeFileSync(metadataFile, JSON.stringify({ '/Shop/Jobs': [entry] }));
  const templateFile = join(outdir, 'Shop.template.json');
  const source = readConstructSources([{ id: 'Shop', templateFile, metadataFile }])('Shop/Jobs');
  assert.equal(source?.file, join(directory, 'src/main/java/shop/Shop.java'));
});

test('with the flags of cdk init, a resource deep inside a pattern is traced to its line', async (t) => {
  const context = { '@aws-cdk/core:enableAdditionalMetadataCollection': true };
  const { directory } = await createProject(t, {
    'infra/cdk.json': { app: 'node app.js', context },
    'infra/app.js': `const cdk = require('aws-cdk-lib');
      const stack = new cdk.Stack(new cdk.App(), 'Shop');
      const image = cdk.aws_ecs.ContainerImage.fromRegistry('nginx');
      new cdk.aws_ecs_patterns.ApplicationLoadBalancedFargateService(stack, 'Web', { taskImageOptions: { image } });`,
  }).synthesize();
  const findSource = readConstructSources(openAssembly(directory).stacks);
  const subnet = 'Shop/EcsDefaultClusterMnL3mNNYN/Vpc/PublicSubnet1/Subnet';
  assert.deepEqual(
    [findSource('Shop/Web/Service/Service')?.line, findSource(subnet)?.line],
    [4, 4],
  );
});

test('the Region comes from the variables and the profile that the CDK CLI reads', async (t) => {
  const choose = (variables: NodeJS.ProcessEnv) => chooseEnvironment({}, variables, {}).environment;
  assert.equal(
    choose({ AWS_REGION: 'eu-west-1', AWS_DEFAULT_REGION: 'sa-east-1' }).region,
    'eu-west-1',
  );
  assert.equal(
    choose({ AWS_REGION: 'local', AWS_DEFAULT_REGION: 'sa-east-1' }).region,
    'sa-east-1',
  );
  const config = '[default]\nregion = eu-west-2\n[profile shop]\nregion = eu-north-1';
  const { root, synthesize } = createProject(t, { config });
  setEnvironment(t, { AWS_CONFIG_FILE: join(root, 'config'), AWS_PROFILE: 'shop' });
  assert.equal((await synthesize()).environment.region, 'eu-north-1');
});

test('an app without credentials finds its profile, with nothing but the Region', async (t) => {
  const config = '[profile shop]\nregion = eu-north-1\ncredential_process = print-keys';
  const copy = `fs.copyFileSync(process.env.AWS_CONFIG_FILE, out + '/config');`;
  const { root, synthesize, readVariables } = createProject(t, {
    config,
    'infra/app.js': APP + copy,
  });
  setEnvironment(t, {
    AWS_CONFIG_FILE: join(root, 'config'),
    AWS_PROFILE: 'shop',
    AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '/credentials',
  });
  await synthesize();
  const { AWS_PROFILE, ...others } = readVariables();
  assert.deepEqual(
    [AWS_PROFILE, 'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI' in others],
    ['shop', false],
  );
  assert.equal(
    readFileSync(join(root, 'out/config'), 'utf8'),
    '[profile shop]\nregion = eu-north-1\n',
  );
});

test('context objects are merged at every depth, and lists are replaced', async (t) => {
  const { synthesize, readVariables } = createProject(t, {
    'infra/cdk.json': { app: 'app.js', context: { web: { size: { cpu: 2 }, zones: ['a'] } } },
    'infra/cdk.context.json': { web: { size: { cpu: 1, memory: 4 }, zones: ['b', 'c'] } },
  });
  await synthesize();
  const { web } = JSON.parse(readVariables().CDK_CONTEXT_JSON);
  assert.deepEqual(web, { size: { cpu: 2, memory: 4 }, zones: ['a'] });
});

test('large context without a usable temporary directory is an error that names TMPDIR', async (t) => {
  const { root, synthesize } = createProject(t, {
    'infra/cdk.context.json': { a: 'x'.repeat(140_000) },
  });
  setEnvironment(t, { TMPDIR: join(root, 'absent'), TEMP: join(root, 'absent') });
  await assert.rejects(synthesize(), { code: 'InvalidOption', hint: /^Set (TMPDIR|TEMP) / });
});

for (const [message, step] of [
  ['Missing environment variables: SHOP_NAME, SHOP_ZONE', /^Set .* SHOP_NAME, SHOP_ZONE\./],
  ['STAGE environment variable is required', /^Set .* STAGE\./],
  ['SHOP_REPO must be set', /^Set .* SHOP_REPO\./],
  ['The context value "origins" is required', /^Pass .* -c origins=<value>/],
  ['Missing required context: origins', /^Pass .* -c origins=<value>/],
  ['The context is not valid', /^Correct the error/],
] as const) {
  test(`the hint for "${message}" names what the app asks for, if anything`, async (t) => {
    const project = createProject(t, { 'infra/app.js': `throw new Error('${message}')` });
    await assert.rejects(project.synthesize(), { hint: step });
  });
}

const FAILURES: readonly [string, { [path: string]: string | object }, RegExp][] = [
  ['a missing package', { 'infra/app.js': 'require("absent")', 'yarn.lock': '' }, /`yarn install`/],
  [
    'a runner that npx does not download',
    {
      'infra/cdk.json': { app: 'npx tsx app.ts' },
      'node_modules/aws-cdk-lib/package.json': {},
      ...createLauncher(
        'node_modules/.bin/npx',
        'console.log("npx canceled"); process.exitCode = 1',
      ),
    },
    /^tsx is not installed\. Add it/,
  ],
  [
    'a missing program',
    { 'infra/cdk.json': { app: 'absent-tool synth' } },
    /^absent-tool was not found/,
  ],
  [
    'missing build output',
    { 'infra/cdk.json': { app: 'node dist/app', build: 'make app' } },
    /dist\/app does not exist\. Run `make app`/,
  ],
  [
    'a missing Python module',
    { 'infra/app.js': `throw "ModuleNotFoundError: No module named 'aws_cdk'"`, 'uv.lock': '' },
    /aws_cdk is not installed\. Run `uv sync`/,
  ],
  [
    'missing context',
    { 'infra/app.js': 'new (require("constructs").Construct)().node.getContext("tier")' },
    /^Pass the context value with -c tier=<value>\.\nIts output:\n.*Error: No context/s,
  ],
  [
    'a missing variable',
    { 'infra/app.js': 'throw new Error("Environment variable IMAGE_TAG is empty")' },
    /^Set the environment variable IMAGE_TAG\./,
  ],
  ['a secret in its output', { 'infra/app.js': 'throw process.env.SHOP_TOKEN' }, /\n {2}\*{4}\n/],
  ['no call of synth', { 'infra/app.js': '', 'out/manifest.json': '{}' }, /app\.synth\(\)/],
  ['no command', { 'infra/cdk.json': {} }, /--app/],
  ['a malformed cdk.json', { 'infra/cdk.json': '{"app": "a",}' }, /trailing commas/],
];

for (const [title, files, hint] of FAILURES) {
  test(`an app with ${title} fails with a next step`, async (t) => {
    setEnvironment(t, { SHOP_TOKEN: 'not-for-the-log' });
    await assert.rejects(createProject(t, files).synthesize(), { code: 'InvalidAssembly', hint });
  });
}

test('an app that exceeds the time limit is stopped', { timeout: HANG_LIMIT_MS }, async (t) => {
  const { synthesize } = createProject(t, {
    'infra/app.js': `process.chdir('/'); setTimeout(() => {}, ${2 * HANG_LIMIT_MS})`,
  });
  await assert.rejects(synthesize({ timeoutMs: 100 }), /did not finish within the time limit/);
});

// @slow
// The account says what is deployed, the base says what is new, and containers say whether it starts.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { CheckRequest } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import { renderCheck } from '../../../src/output/render/check/format.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { BACKENDS } from '../../../src/runtime/backends/backends.ts';
import { createTempDir } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { createSocketPath, toDockerHost } from '../../support/sockets.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';
import { writeFiles } from '../check/sample-project.ts';
import { createRepository } from '../check/sample-repository.ts';
import {
  ACCOUNT,
  BALANCER,
  createTemplate,
  type Item,
  REGION,
  REPOSITORY,
  SECRET,
  SUBNETS,
  toArn,
  toStackId,
  VPC,
} from './account-state.ts';
import { createFakeAccount, type FakeAccount, reject } from './fake-account.ts';

type Files = Record<string, string>;

const GATE = { base: 'HEAD', onlyNew: true } as const;
const DOCKER = { runtime: 'docker', startWatchMs: 0 } as const;
const STACKS = 'stacks:\n  web: { template: web.json }\n';
const FILES = {
  'overcast-cfn.yml': `${STACKS}images: [{ image: web, dockerfile: web/Dockerfile }]\n`,
  'web.json': toText(),
  'web/Dockerfile': 'FROM node:22\nCOPY app.txt .\nCMD ["node", "app.txt"]\n',
  'web/app.txt': 'sound-1',
};
const MISSING = { Secrets: [{ Name: 'KEY', ValueFrom: toArn('ssm', 'parameter/shop/gone') }] };
const setVariable = (Name: string, Value: unknown) => ({ Environment: [{ Name, Value }] });

function toText(container: Item = {}, members: Item = {}): string {
  const template = createTemplate();
  const HealthCheck = { Command: ['CMD', 'true'] };
  const [own] = template.Resources.Task.Properties.ContainerDefinitions;
  Object.assign(own, { HealthCheck }, container);
  return JSON.stringify({ ...template, ...members }, null, 1);
}

function createAccount(template = toText(), values: Files = {}): FakeAccount {
  const account = createFakeAccount();
  const Parameters = Object.entries(values).map(([ParameterKey, ParameterValue]) => ({
    ParameterKey,
    ParameterValue,
  }));
  const Service = toArn('ecs', 'service/shared/web');
  const Task = toArn('ecs', 'task-definition/web:1');
  account.stacks['web'] = { template, ids: { Service, Task }, description: { Parameters } };
  const [{ Name, Image }] = JSON.parse(template).Resources.Task.Properties.ContainerDefinitions;
  const image = typeof Image === 'string' ? Image : `${REPOSITORY}:v1`;
  account.taskDefinitions.push({
    taskDefinitionArn: Task,
    containerDefinitions: [{ name: Name, image }],
  });
  account.services.push({
    serviceArn: Service,
    serviceName: 'web',
    clusterArn: toArn('ecs', 'cluster/shared'),
    status: 'ACTIVE',
    taskDefinition: Task,
    desiredCount: 1,
    runningCount: 1,
  });
  return account;
}

function summarize(result: ResultDocument) {
  const findings = result.diagnosis
    .filter(({ severity }) => severity !== 'note')
    .map(({ code, introduced }) => `${introduced === false ? 'old' : 'new'} ${code}`);
  return { passes: result.verdict === 'stable' || result.failsLikeBase === true, findings };
}

/** Also requires that no call is repeated, and that the saved facts give the same findings. */
async function checkChange(
  t: TestContext,
  account: FakeAccount,
  [base, change]: readonly [Files, Files],
  options: CheckRequest,
) {
  const directory = createRepository(t, { ...FILES, ...base }, change);
  const saved = join(createTempDir(t), 'facts.yml');
  const check = async (source: CheckRequest) => {
    const workspace = createWorkspace({ openAccountReader: account.open, backends: BACKENDS });
    return (await runCheck(workspace, { directory, ...options, ...source })).result;
  };
  const result = await check({ fromAws: true, saveScenario: saved });
  const text = renderCheck(result, { color: 0, verbose: false, width: undefined });
  const replayed = await check({ scenario: saved });
  const calls = account.calls.map((call) => JSON.stringify(call));
  assert.deepEqual(calls, [...new Set(calls)]);
  const describe = (one: ResultDocument) => [summarize(one), one.verdict, one.project, one.base];
  assert.deepEqual(describe(replayed), describe(result), text);
  return { result, text, summary: summarize(result) };
}

test('a fault that only the account shows, and that the change causes, blocks', async (t) => {
  const change = { 'web.json': toText(MISSING) };
  const { summary, text } = await checkChange(t, createAccount(), [{}, change], GATE);
  assert.deepEqual(summary, { passes: false, findings: ['new TASK-LACKS'] }, text);
});

for (const isDeployed of [true, false]) {
  test(`a fault of the base is old, for ${isDeployed ? 'a deployed' : 'a new'} stack`, async (t) => {
    const base = { 'web.json': toText(MISSING) };
    const change = { 'web.json': toText({ ...MISSING, ...setVariable('MODE', 'b') }) };
    const account = isDeployed ? createAccount() : createFakeAccount();
    const { summary, text, result } = await checkChange(t, account, [base, change], GATE);
    assert.deepEqual(summary, { passes: true, findings: ['old TASK-LACKS'] }, text);
    assert.equal(result.stacks[0]?.operation, isDeployed ? 'UPDATE' : 'CREATE');
  });
}

test('a fault of the base does not excuse another one', async (t) => {
  const base = { 'web.json': toText(MISSING) };
  const change = { 'web.json': toText({ ...MISSING, Image: `${REPOSITORY}:unpushed` }) };
  const { summary, text } = await checkChange(t, createAccount(), [base, change], GATE);
  assert.equal(summary.passes, false, text);
  assert.match(text, /unpushed/);
});

test('what only the base refers to is read, and does not fail its repair', async (t) => {
  const account = createAccount();
  const Secrets = [{ Name: 'KEY', ValueFrom: SECRET }];
  const base = toText(MISSING).replace(SUBNETS[1], 'subnet-0aaaaaaaaaaaaaaaa');
  const versions = [{ 'web.json': base }, { 'web.json': toText({ Secrets }) }] as const;
  const { summary, text } = await checkChange(t, account, versions, GATE);
  assert.deepEqual(summary, { passes: true, findings: [] }, text);
  assert.match(JSON.stringify(account.calls), /shop\/gone/);
  assert.equal(account.calls.filter((call) => JSON.stringify(call).includes(SUBNETS[0])).length, 1);
});

test('the base does not excuse a read that was denied', async (t) => {
  const account = createAccount();
  account.handlers['iam:GetRole'] = () => reject('AccessDenied');
  const change = { 'web.json': toText(setVariable('MODE', 'b')) };
  const { summary, text } = await checkChange(t, account, [{}, change], GATE);
  assert.deepEqual(summary, { passes: false, findings: ['new FACTS-UNREAD'] }, text);
});

test('a further environment is compared with the base, and named as not read', async (t) => {
  const environments = ['staging', 'prod'].map(
    (name) => `  ${name}: { parameters: { Mode: ${name} } }\n`,
  );
  const Parameters = { Mode: { Type: 'String' } };
  const base = {
    'overcast-cfn.yml': `${FILES['overcast-cfn.yml']}defaultEnvironment: staging\nenvironments:\n${environments.join('')}`,
    'web.json': toText({}, { Parameters }),
  };
  const change = { 'web.json': toText(setVariable('MODE', { Ref: 'Mode' }), { Parameters }) };
  const { result, text } = await checkChange(t, createAccount(), [base, change], GATE);
  assert.deepEqual(
    result.project?.deployments?.map(({ verdict, reason = '' }) => [
      verdict,
      /not read/.test(reason),
    ]),
    [
      ['stable', false],
      ['stable', true],
    ],
  );
  assert.match(text, /prod[^\n]*not read/);
});

test('a base assembly says what is new', async (t) => {
  const properties = { templateFile: 'web.json' };
  const environment = `aws://${ACCOUNT}/${REGION}`;
  const artifacts = { web: { type: 'aws:cloudformation:stack', environment, properties } };
  const toAssembly = (template: string) =>
    writeFiles(createTempDir(t), {
      'manifest.json': JSON.stringify({ version: '36.0.0', artifacts }),
      'web.json': template,
    });
  const assembly = toAssembly(toText({ ...MISSING, ...setVariable('MODE', 'b') }));
  for (const [base, state] of [
    [toText(MISSING), 'old'],
    [toText(), 'new'],
  ] as const) {
    const options = { assembly, baseAssembly: toAssembly(base), onlyNew: true };
    const files = { 'overcast-cfn.yml': '{}' };
    const { summary, text } = await checkChange(t, createAccount(), [files, {}], options);
    assert.deepEqual(summary.findings, [`${state} TASK-LACKS`], text);
  }
});

test("the base's app runs once for the reads and the simulation", async (t) => {
  const runs = join(createTempDir(t), 'runs');
  const app = `const fs = require('fs');
const out = process.env.CDK_OUTDIR;
const web = { type: 'aws:cloudformation:stack', environment: 'aws://${ACCOUNT}/${REGION}', properties: { templateFile: 'web.json' } };
fs.appendFileSync(${JSON.stringify(runs)}, 'x');
fs.mkdirSync(out, { recursive: true });
fs.writeFileSync(out + '/web.json', fs.readFileSync('stack.txt', 'utf8'), 'base64');
fs.writeFileSync(out + '/manifest.json', JSON.stringify({ version: '36.0.0', artifacts: { web } }));`;
  const directory = createRepository(
    t,
    { 'cdk.json': '{ "app": "node app.cjs" }', 'app.cjs': app, 'stack.txt': btoa(toText(MISSING)) },
    { 'stack.txt': btoa(toText({ ...MISSING, ...setVariable('MODE', 'b') })) },
  );
  const workspace = createWorkspace({ openAccountReader: createAccount().open });
  const { result } = await runCheck(workspace, { directory, fromAws: true, ...GATE });
  assert.deepEqual(summarize(result), { passes: true, findings: ['old TASK-LACKS'] });
  assert.equal(readFileSync(runs, 'utf8'), 'xx');
});

/** The ID of a built image is the text of its `app.txt`. */
const BUILDER = `const { copyFileSync } = require('fs');
const { tag } = require('util').parseArgs({ strict: false }).values;
copyFileSync('app.txt', require('path').join(__dirname, tag.split(':').pop()));
process.exit();
`;

/** @param registry - The application in each deployed image that the daemon has */
async function startDaemon(t: TestContext, registry: Files = {}, hostPort = 0) {
  const tools = writeFiles(createTempDir(t), { 'builder.cjs': BUILDER });
  const started = new Set<string>();
  const daemon = await startContainerDaemon(t, {
    hostPort,
    localImages: Object.fromEntries(Object.keys(registry).map((image) => [image, 'linux/amd64'])),
    reply({ path }, { containers, exit, setHealth }) {
      const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
      const { Image: image = '', Env = [] } = containers.get(name)?.body ?? {};
      const app = registry[image] ?? /^sha256:(.*)/.exec(image)?.[1];
      if (app) started.add(app);
      const crashes = app?.startsWith('crash') || Env.includes('MODE=crash');
      const act = () =>
        crashes ? exit(name, 1, "KeyError: 'REDIS_HOST'") : setHealth(name, 'healthy', 'checked');
      if (app) setTimeout(() => containers.has(name) && act(), 10);
      const [, kind, id = ''] =
        /^\/images\/(overcast-cfn-build|sha256):(.+)\/json$/.exec(decodeURIComponent(path)) ?? [];
      if (kind === undefined) return undefined;
      const Id = `sha256:${kind === 'sha256' ? id : readFileSync(join(tools, id), 'utf8')}`;
      return { status: 200, body: JSON.stringify({ Id, Os: 'linux', Architecture: 'amd64' }) };
    },
  });
  setEnvironment(t, {
    DOCKER_HOST: toDockerHost(daemon.socketPath),
    DOCKER_CONFIG: tools,
    CDK_DOCKER: process.execPath,
    NODE_OPTIONS: `--require ${JSON.stringify(join(tools, 'builder.cjs'))}`,
  });
  return { started, describeRequests: () => daemon.requests.map(({ body }) => body).join() };
}

test('a crash of the change blocks, with the base as its control', async (t) => {
  const { started } = await startDaemon(t);
  const versions = [{}, { 'web/app.txt': 'crash' }] as const;
  const { summary, text } = await checkChange(t, createAccount(), versions, { ...GATE, ...DOCKER });
  assert.deepEqual(summary, { passes: false, findings: ['new CONTAINER-EXITED'] }, text);
  assert.deepEqual([...started], ['crash', 'sound-1']);
});

for (const options of [GATE, {}]) {
  const title = options === GATE ? 'with a base' : 'without a base';
  test(`no address or password of the account reaches a container, ${title}`, async (t) => {
    const { started, describeRequests } = await startDaemon(t, { [`${REPOSITORY}:v1`]: 'old' });
    const Parameters = {
      Tag: { Type: 'String' },
      Password: { Type: 'String' },
      Cache: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/shop/cache' },
    };
    const Environment = [
      { Name: 'DATABASE', Value: { 'Fn::ImportValue': 'database' } },
      { Name: 'CACHE', Value: { Ref: 'Cache' } },
      { Name: 'QUEUE', Value: '{{resolve:ssm:/shop/cache}}' },
      { Name: 'PASSWORD', Value: { Ref: 'Password' } },
    ];
    const Image = { 'Fn::Sub': `${REPOSITORY}:\${Tag}` };
    const template = toText({ Environment, Image }, { Parameters });
    const literal = { Name: 'REPLICA', Value: 'real-replica.invalid' };
    const deployed = toText({ Environment: [...Environment, literal], Image }, { Parameters });
    const values = { Tag: 'v1', Password: 'real-password', Cache: '/shop/cache' };
    const account = createAccount(deployed, values);
    const ExportingStackId = toStackId('data');
    account.exports.push({ Name: 'database', Value: 'real-database.invalid', ExportingStackId });
    account.parameters.push({ Name: '/shop/cache', Type: 'String', Value: 'real-cache.invalid' });
    const versions = [{ 'web.json': template }, { 'web/app.txt': 'crash' }] as const;
    const { summary, text } = await checkChange(t, account, versions, { ...options, ...DOCKER });
    assert.deepEqual(summary, { passes: false, findings: ['new CONTAINER-EXITED'] }, text);
    assert(started.has('crash'));
    assert.match(describeRequests(), /PASSWORD=/);
    assert.doesNotMatch(describeRequests(), /real-(password|database|cache|replica)/);
  });
}

const TARGETS = toArn('elasticloadbalancing', 'targetgroup/shared/0123456789abcdef');

for (const [source, TargetGroupArn, isKnown] of [
  ['the template', TARGETS, true],
  ['an export', { 'Fn::ImportValue': 'targets' }, true],
  ['a deployed parameter', { Ref: 'Targets' }, true],
  ['an SSM parameter', '{{resolve:ssm:/shop/targets}}', false],
] as const) {
  test(`a target group from ${source} checks the container, or health is not checked`, async (t) => {
    const paths = new Set<string | undefined>();
    const server = createServer(({ url }, response) => void response.end(String(paths.add(url))));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    await startDaemon(t, {}, (server.address() as AddressInfo).port);
    const body = JSON.parse(toText({}, { Parameters: { Targets: { Type: 'String' } } }));
    body.Resources.Service.Properties.LoadBalancers = [
      { ContainerName: 'web', ContainerPort: 8080, TargetGroupArn },
    ];
    const template = JSON.stringify(body);
    const account = createAccount(template, { Targets: TARGETS });
    account.exports.push({ Name: 'targets', Value: TARGETS, ExportingStackId: toStackId('edge') });
    account.parameters.push({ Name: '/shop/targets', Type: 'String', Value: TARGETS });
    const group = { TargetGroupArn: TARGETS, VpcId: VPC, LoadBalancerArns: [BALANCER] };
    account.targetGroups.push({
      ...group,
      TargetType: 'ip',
      Protocol: 'HTTP',
      HealthCheckPath: '/ready',
    });
    const change = {
      'web.json': template.replace('"256"', '"512"').replace('"Memory":"512"', '"Memory":"1024"'),
    };
    const options = { ...GATE, ...DOCKER, predict: false };
    const { result, text } = await checkChange(
      t,
      account,
      [{ 'web.json': template }, change],
      options,
    );
    const health = result.proof?.areas.find(({ area }) => area === 'health')?.status;
    assert.deepEqual(
      [
        result.verdict,
        paths.has('/ready'),
        health,
        /pass health checks/.test(`${result.assumptions}`),
      ],
      ['stable', isKnown, isKnown ? 'checked' : 'unchecked', !isKnown],
      text,
    );
  });
}

test('without a base, the deployed version is the control', async (t) => {
  await startDaemon(t, { [`${REPOSITORY}:v1`]: 'deployed' });
  const versions = [{}, { 'web.json': toText(setVariable('MODE', 'crash')) }] as const;
  const { summary, text, result } = await checkChange(t, createAccount(), versions, DOCKER);
  assert.deepEqual(summary, { passes: false, findings: ['new CONTAINER-EXITED'] }, text);
  assert.equal(result.project?.services?.[0]?.baseOutcome, 'healthy');
});

test('without a control, a start is judged alone', async (t) => {
  await startDaemon(t);
  const sound = await checkChange(t, createFakeAccount(), [{}, {}], DOCKER);
  assert.deepEqual(sound.summary, { passes: true, findings: [] }, sound.text);
  assert.equal(sound.result.project?.services?.[0]?.outcome, 'healthy');
  const faulty = await checkChange(t, createAccount(), [{}, { 'web/app.txt': 'crash' }], DOCKER);
  assert.deepEqual(faulty.summary.findings, ['new CONTAINER-EXITED'], faulty.text);
});

/** Starts with saved facts, in which the service runs an application that can be pulled. */
async function checkAgainstRunning(t: TestContext, app: string, versions: readonly Files[]) {
  const digest = `sha256:${'b'.repeat(64)}`;
  const { started } = await startDaemon(t, app ? { [`${REPOSITORY}@${digest}`]: app } : {});
  const Service = { images: { web: `${REPOSITORY}:v1` }, digests: { web: digest } };
  const stacks = { web: { status: 'UPDATE_COMPLETE', template: toText(), services: { Service } } };
  const facts = JSON.stringify({ account: ACCOUNT, region: REGION, world: { stacks } });
  const scenario = join(writeFiles(createTempDir(t), { 'facts.yml': facts }), 'facts.yml');
  const [base, change] = versions;
  const directory = createRepository(t, { ...FILES, ...base }, change);
  const request = { directory, scenario, ...DOCKER, ...(change && GATE) };
  const { result } = await runCheck(createWorkspace({ backends: BACKENDS }), request);
  return [summarize(result).findings.join(), ...started];
}

for (const [title, running, base, expected] of [
  [
    'saves the build of the base',
    'crash-0',
    'sound-1',
    ['old START-NOT-CHECKED', 'crash', 'crash-0'],
  ],
  [
    'does not make a crash of the base new',
    'sound-0',
    'crash-1',
    ['old START-NOT-CHECKED', 'crash', 'sound-0', 'crash-1'],
  ],
  ['is not needed', '', 'sound-1', ['new CONTAINER-EXITED', 'crash', 'sound-1']],
] as const) {
  test(`the running digest ${title}`, async (t) => {
    const versions = [{ 'web/app.txt': base }, { 'web/app.txt': 'crash' }];
    assert.deepEqual(await checkAgainstRunning(t, running, versions), expected);
  });
}

test('the running digest does not confirm a guessed Dockerfile', async (t) => {
  const files = { 'overcast-cfn.yml': STACKS, 'web/app.txt': 'crash' };
  assert.deepEqual(await checkAgainstRunning(t, 'sound-0', [files]), [
    'new START-NOT-CHECKED',
    'crash',
    'sound-0',
  ]);
});

test('without a daemon, the facts do not stand in for the containers', async (t) => {
  setEnvironment(t, { DOCKER_HOST: toDockerHost(createSocketPath()) });
  const { result } = await checkChange(t, createAccount(), [{}, {}], { ...GATE, ...DOCKER });
  assert.equal(result.stacks[0]?.failure?.code, 'EngineUnavailable');
});

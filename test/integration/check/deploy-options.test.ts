import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type CheckRequest, check } from '../../../src/index.ts';
import { withEnvironment } from '../../support/environment.ts';
import { createImageTemplate, startRegistry } from '../../support/image-registry.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';

const PLACEHOLDER = 'overcastplaceholder0000000000000';
const DATABASE = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:shop/db-AbCdEf';
const API_KEY = { Name: 'KEY', ValueFrom: '/shop/key' };

interface Project {
  readonly container?: object;
  readonly resources?: object;
  readonly sections?: object;
  readonly secrets?: object;
  readonly scenario?: object;
  /** What the container prints before it exits. */
  readonly crash?: string;
}

async function checkInDocker(t: TestContext, project: Project) {
  const { container = {}, resources, secrets = {}, scenario = {}, crash } = project;
  const task = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' };
  const Resources = {
    ...createServiceResources({ task, container: { ...container } }),
    ...resources,
  };
  const directory = writeProjectFolder(t, {
    'web.json': JSON.stringify({ ...project.sections, Resources }),
    'secrets.json': JSON.stringify(secrets),
    'scenario.json': JSON.stringify(scenario),
  });
  const variables = new Set<string>();
  const daemon = await startContainerDaemon(t, {
    localImages: { 'example.com/api:1': 'linux/amd64' },
    reply({ path }, own) {
      const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
      const { Image, Env = [] } = own.containers.get(name)?.body ?? {};
      if (Image !== 'example.com/api:1') return undefined;
      for (const variable of Env) variables.add(variable);
      if (crash !== undefined)
        setTimeout(() => own.containers.has(name) && own.exit(name, 1, crash), 10);
      return undefined;
    },
  });
  const request: CheckRequest & { watchMs: number } = {
    directory,
    runtime: 'docker',
    predict: false,
    watchMs: 0,
    secretsFile: join(directory, 'secrets.json'),
    ...(project.scenario && { scenario: join(directory, 'scenario.json') }),
  };
  const { result } = await withEnvironment({ DOCKER_HOST: toDockerHost(daemon.socketPath) }, () =>
    check(request),
  );
  return { result, variables };
}

test('check gives a listed placeholder to each external secret that the file lacks', async (t) => {
  const Secrets = [
    API_KEY,
    { Name: 'GIVEN', ValueFrom: '/shop/given' },
    { Name: 'USER', ValueFrom: `${DATABASE}:username::` },
    { Name: 'ALL', ValueFrom: DATABASE },
  ];
  const Environment = [{ Name: 'AUTH', Value: 'a:{{resolve:secretsmanager:mail:SecretString:b}}' }];
  const { result, variables } = await checkInDocker(t, {
    container: { Secrets, Environment },
    secrets: { '/shop/given': 'real-value' },
  });
  assert.equal(result.verdict, 'stable');
  for (const variable of [
    `KEY=${PLACEHOLDER}`,
    'GIVEN=real-value',
    `USER=${PLACEHOLDER}`,
    `ALL={"username":"${PLACEHOLDER}"}`,
    `AUTH=a:${PLACEHOLDER}`,
  ])
    assert(variables.has(variable), variable);
  assert.deepEqual(result.inventions.map(({ kind, name }) => `${kind} ${name}`).sort(), [
    'secret mail',
    'secret shop/db-AbCdEf',
    'ssm /shop/key',
  ]);
  assert.doesNotMatch(JSON.stringify(result), /real-value/);
});

test('a crash is undetermined with a placeholder, and a failure with the real value', async (t) => {
  const project = { container: { Secrets: [API_KEY] }, crash: 'ValueError: the key is malformed' };
  const { result } = await checkInDocker(t, project);
  assert.equal(result.verdict, 'undetermined');
  assert.match(JSON.stringify(result.diagnosis), /cause is unknown.*gets only here: KEY/);
  const given = await checkInDocker(t, { ...project, secrets: { '/shop/key': 'real-value' } });
  assert.equal(given.result.verdict, 'would-hang');
});

test('a secret that a stack creates without a value gets no placeholder', async (t) => {
  const { result, variables } = await checkInDocker(t, {
    container: { Secrets: [{ Name: 'KEY', ValueFrom: { Ref: 'Empty' } }] },
    resources: { Empty: { Type: 'AWS::SecretsManager::Secret' } },
  });
  assert.notEqual(result.verdict, 'stable');
  assert.deepEqual([result.inventions, [...variables]], [[], []]);
});

test('containers run with a scenario only if it describes nothing but the network', async (t) => {
  const { result } = await checkInDocker(t, { scenario: { world: { vpc_cidr: '10.50.8.0/22' } } });
  assert.deepEqual([result.verdict, result.runtime.kind], ['stable', 'docker']);
  await assert.rejects(checkInDocker(t, { scenario: { images: { 'example.com/api:1': {} } } }), {
    message: 'Cannot use --scenario with --runtime docker',
  });
});

test('check runs the handler of a custom resource only with runFunctions', async (t) => {
  const ZipFile = `const response = require('cfn-response');
exports.handler = (event, context) =>
  response.send(event, context, event.RequestType === 'Create' ? response.FAILED : response.SUCCESS);`;
  const Role = 'arn:aws:iam::000000000000:role/setup';
  const Resources = {
    ...createServiceResources(),
    Handler: {
      Type: 'AWS::Lambda::Function',
      Properties: { Runtime: 'nodejs22.x', Handler: 'index.handler', Role, Code: { ZipFile } },
    },
    Setup: { Type: 'Custom::Setup', Properties: { ServiceToken: { 'Fn::GetAtt': 'Handler.Arn' } } },
  };
  const directory = writeProjectFolder(t, { 'web.json': JSON.stringify({ Resources }) });
  assert.equal((await check({ directory })).result.verdict, 'stable');
  assert.equal((await check({ directory, runFunctions: true })).result.verdict, 'failed');
});

test('check asks the registry for an image only with checkImages', async (t) => {
  const { host } = await startRegistry(t);
  const template = createImageTemplate({ Image: `${host}/app:1` });
  const directory = writeProjectFolder(t, { 'web.json': JSON.stringify(template) });
  assert.equal((await check({ directory })).result.verdict, 'stable');
  const { result } = await check({ directory, checkImages: true });
  assert.deepEqual([result.verdict, result.diagnosis[0]?.code], ['would-hang', 'IMAGE-NOT-PULLED']);
});

for (const [seed, name] of ['DB_PASSWORD', 'TODO_TOKEN', 'EXAMPLE_SALT'].entries())
  test(`an invented input that the error does not name is not blamed (seed ${seed})`, async (t) => {
    const other = { Name: name, ValueFrom: `/shop/other-${seed}` };
    const advise = async (crash: string, ...Secrets: object[]) =>
      (await checkInDocker(t, { container: { Secrets }, crash })).result.diagnosis[0]?.hint ?? '';
    const named = 'ValueError: KEY is malformed';
    const [alone, beside] = [await advise(named, API_KEY), await advise(named, other, API_KEY)];
    assert.match(alone, /depends on .*\/shop\/key/);
    assert.equal(beside.replace(/\. It also lacks \S+( \S+)*?other-\d/, ''), alone);
    const unnamed = await advise('ValueError: malformed', other, API_KEY);
    assert.match(unnamed, RegExp(`^The cause is unknown.*${name}, KEY\\.`));
  });

test('an error that names a variable under a false condition gets its parameter', async (t) => {
  const project = (crash: string) => ({
    container: {
      Environment: [
        { 'Fn::If': ['Signs', { Name: 'SIGNING_KEY', Value: 'a' }, { Ref: 'AWS::NoValue' }] },
      ],
    },
    sections: {
      Parameters: { KeyArn: { Type: 'String', Default: '' } },
      Conditions: { Signs: { 'Fn::Not': [{ 'Fn::Equals': [{ Ref: 'KeyArn' }, ''] }] } },
    },
    crash,
  });
  const advise = async (crash: string) =>
    JSON.stringify(
      (await checkInDocker(t, project(crash))).result.diagnosis.map(({ hint }) => hint),
    );
  assert.match(await advise('ValueError: signing_key is required'), /parameter KeyArn/);
  assert.doesNotMatch(await advise('ValueError: mode is required'), /KeyArn/);
});

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findPullLogin } from '../../src/deploy/planning/pull-login.ts';
import { openWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import type { ResourceModel } from '../../src/input/language/index.ts';
import { inspectImage } from '../../src/runtime/docker/index.ts';
import { createTempDir } from '../support/command.ts';
import { NO_NETWORK_SETTINGS, startProxy, startTlsServer } from '../support/company-network.ts';
import { setEnvironment } from '../support/environment.ts';
import type { Interceptor } from '../support/image-registry.ts';

const AUTH = btoa('me:hunter2');
const CONFIG = JSON.stringify({ os: 'linux', architecture: 'amd64', config: { Cmd: ['/web'] } });
const DIGEST = `sha256:${createHash('sha256').update(CONFIG).digest('hex')}`;
const toErrors = (code: string) => JSON.stringify({ errors: [{ code }] });

interface Setting {
  readonly isLoggedIn?: boolean;
  readonly intercept?: Interceptor;
  readonly refusal?: number | 'silence';
}

/** `registry.test` has the repositories `public` and `private`, and answers 401 for any other. */
async function setUp(t: TestContext, { isLoggedIn, intercept, refusal }: Setting = {}) {
  const { port, bundle } = await startTlsServer(t, (request, response) => {
    if (intercept?.(request, response)) return;
    const { url = '', headers } = request;
    const [, , repository, kind] = url.split('/');
    const isOwner = repository === 'private' && headers.authorization === 'Bearer owner';
    if (headers.host === 'token.test') {
      const token = headers.authorization === `Basic ${AUTH}` ? 'owner' : 'guest';
      response.end(JSON.stringify({ token }));
    } else if (headers.host === 'storage.test') {
      response.end(CONFIG);
    } else if (!(isOwner || (repository === 'public' && headers.authorization))) {
      response.writeHead(401, { 'www-authenticate': 'Bearer realm="https://token.test/"' });
      response.end(toErrors('UNAUTHORIZED'));
    } else if (kind === 'blobs') {
      response.writeHead(307, { location: 'https://storage.test/config' }).end();
    } else {
      response.end(JSON.stringify({ schemaVersion: 2, config: { digest: DIGEST } }));
    }
  });
  const proxy = await startProxy(t, { port, ...(refusal && { refusal }) });
  const directory = createTempDir(t);
  const auths = isLoggedIn ? { 'registry.test': { auth: AUTH } } : {};
  writeFileSync(join(directory, 'config.json'), JSON.stringify({ auths }));
  const settings = { HTTPS_PROXY: proxy.url, AWS_CA_BUNDLE: bundle, DOCKER_CONFIG: directory };
  setEnvironment(t, { ...NO_NETWORK_SETTINGS, ...settings, AWS_PROFILE: undefined });
  return { proxy, bundle, directory };
}

const SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:login-AbCdEf';
const CREDENTIALS = { RepositoryCredentials: { CredentialsParameter: SECRET } };

function createService(id: string, name: string, launch: object, container: object = {}) {
  const definition = {
    RequiresCompatibilities: ['FARGATE', 'EC2'],
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
    ContainerDefinitions: [{ Name: 'web', Image: `registry.test/${name}:1`, ...container }],
  };
  const service = {
    ...launch,
    TaskDefinition: { Ref: `${id}Task` },
    NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aaa1111'] } },
  };
  return {
    [`${id}Task`]: { Type: 'AWS::ECS::TaskDefinition', Properties: definition },
    [id]: { Type: 'AWS::ECS::Service', Properties: service },
  };
}

const FARGATE = { LaunchType: 'FARGATE' };
const EC2 = { LaunchType: 'EC2' };

async function check(
  t: TestContext,
  Resources: object,
  runtime: 'auto' | 'simulation' = 'simulation',
) {
  const { result } = await runDeploy(openWorkspace({ stateDir: createTempDir(t) }), {
    target: 'web',
    templateBody: JSON.stringify({ Resources }),
    checkImages: true,
    runtime,
  });
  assert.doesNotMatch(JSON.stringify(result), /hunter2/);
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  return { ...result, errors, assumed: result.assumptions.join('\n') };
}

test('the registry, its token service and its redirects use the proxy and the bundle', async (t) => {
  const { proxy } = await setUp(t);
  const { verdict, assumed } = await check(t, createService('Web', 'public', FARGATE));
  assert.equal(verdict, 'stable');
  assert.doesNotMatch(assumed, /not checked: registry/);
  assert.match(assumed, /Registry registry.test allows pulls without credentials from the task's/);
  assert.deepEqual(
    [...new Set(proxy.requests)],
    ['registry', 'token', 'storage'].map((name) => `CONNECT ${name}.test:443`),
  );
});

test("an untrusted registry is an assumption until the profile's ca_bundle is set", async (t) => {
  const { bundle, directory } = await setUp(t);
  const config = join(directory, 'aws-config');
  setEnvironment(t, { AWS_CA_BUNDLE: undefined, AWS_CONFIG_FILE: config });
  const resources = createService('Web', 'public', FARGATE);
  assert.match((await check(t, resources)).assumed, /not checked: .*set AWS_CA_BUNDLE/);
  writeFileSync(config, `[default]\nca_bundle = ${bundle}\n`);
  assert.doesNotMatch((await check(t, resources)).assumed, /not checked: registry/);
});

for (const [name, isLoggedIn] of [
  ['private', true],
  ['private', false],
  ['misspelled', true],
] as const) {
  test(`Fargate cannot pull a ${name} image, ${isLoggedIn ? 'with' : 'without'} a local login`, async (t) => {
    await setUp(t, { isLoggedIn });
    const { verdict, errors, assumed } = await check(
      t,
      createService('Web', name, FARGATE),
      'auto',
    );
    assert.deepEqual([verdict, errors[0]?.code], ['would-hang', 'IMAGE-NOT-PULLED']);
    assert.match(errors[0]?.hint ?? '', /RepositoryCredentials/);
    assert.match(assumed, /cannot be pulled without RepositoryCredentials/);
  });
}

test('the credentials of a task or an instance are an assumption', async (t) => {
  await setUp(t, { isLoggedIn: true });
  const task = await check(t, createService('Web', 'private', FARGATE, CREDENTIALS));
  assert.match(task.assumed, /RepositoryCredentials secret .* \(checked only with your login\)/);
  const instance = await check(t, createService('Web', 'private', EC2));
  assert.match(instance.assumed, /The ECS agent has credentials for image/);
  const unseen = await check(t, createService('Web', 'misspelled', EC2));
  assert.match(unseen.assumed, /exists \(not checked: .*access denied \(HTTP 401\)/);
  assert.deepEqual(
    [task.verdict, instance.verdict, unseen.verdict],
    ['stable', 'stable', 'stable'],
  );
});

test('a repository that is hidden from the local login is missing only for an anonymous pull', async (t) => {
  const intercept: Interceptor = ({ headers }, response) =>
    headers.authorization?.startsWith('Bearer') &&
    response.writeHead(404).end(toErrors('NAME_UNKNOWN'));
  await setUp(t, { isLoggedIn: true, intercept });
  assert.equal((await check(t, createService('Web', 'other', FARGATE))).verdict, 'would-hang');
  for (const resources of [
    createService('Web', 'other', FARGATE, CREDENTIALS),
    createService('Web', 'other', EC2),
  ]) {
    const { verdict, assumed } = await check(t, resources);
    assert.equal(verdict, 'stable');
    assert.match(assumed, /may show it to the login that ECS has/);
  }
});

test('of the services that share a private image, only the anonymous one fails', async (t) => {
  await setUp(t, { isLoggedIn: true });
  const { errors } = await check(t, {
    ...createService('Anonymous', 'private', FARGATE),
    ...createService('Secret', 'private', FARGATE, CREDENTIALS),
    ...createService('Instance', 'private', EC2),
  });
  assert.equal(errors.length, 1);
  assert.match(JSON.stringify(errors), /Anonymous/);
  assert.doesNotMatch(JSON.stringify(errors), /SecretTask|InstanceTask/);
});

test('an Express service pulls like a Fargate task', async (t) => {
  await setUp(t, { isLoggedIn: true });
  const Properties = {
    ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
    InfrastructureRoleArn: 'arn:aws:iam::000000000000:role/infrastructure',
    PrimaryContainer: { Image: 'registry.test/private:1' },
  };
  const { errors } = await check(t, {
    Web: { Type: 'AWS::ECS::ExpressGatewayService', Properties },
  });
  assert.equal(errors[0]?.code, 'IMAGE-NOT-PULLED');
});

test('ECR Public is read anonymously, and private ECR with a login', () => {
  const service = { type: 'AWS::AppRunner::Service', properties: {} } as ResourceModel;
  const images = ['public.ecr.aws/a/b:1', '210987654321.dkr.ecr.eu-west-1.amazonaws.com/b:1'];
  assert.deepEqual(
    images.map((Image) => findPullLogin({ Image }, service, [])),
    ['none', 'task'],
  );
});

const answer =
  (status: number, body: string, host = 'registry.test'): Interceptor =>
  ({ headers }, response) =>
    headers.host === host && response.writeHead(status).end(body);

const INCONCLUSIVE: readonly [name: string, setting: Setting, reason: RegExp][] = [
  ["a proxy's 403", { refusal: 403 }, /HTTP 403 from the proxy.*Check HTTPS_PROXY/],
  ["a proxy's 407", { refusal: 407 }, /HTTP 407 from the proxy.*requires a login/],
  ['a rate limit', { intercept: answer(429, toErrors('TOOMANYREQUESTS')) }, /HTTP 429/],
  ['a denied address', { intercept: answer(403, toErrors('DENIED')) }, /only from this network/],
  ["a web server's 401", { intercept: answer(401, '<html>') }, /only from this network/],
  ['a blocked token service', { intercept: answer(403, '<html>', 'token.test') }, /HTTP 403/],
];
for (const [name, setting, reason] of INCONCLUSIVE) {
  test(`${name} does not fail a Fargate task`, async (t) => {
    await setUp(t, { ...setting, isLoggedIn: true });
    const { verdict, assumed } = await check(t, createService('Web', 'private', FARGATE));
    assert.equal(verdict, 'stable');
    assert.match(assumed, reason);
  });
}

test('a proxy that never answers times out', async (t) => {
  await setUp(t, { refusal: 'silence' });
  const query = { image: 'registry.test/public', platform: 'linux/amd64', login: 'none' } as const;
  const { problem = '' } = await inspectImage(query, process.env, 50);
  assert.match(problem, /through the proxy \S+ timed out/);
});

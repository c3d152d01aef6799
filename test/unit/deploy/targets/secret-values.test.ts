import assert from 'node:assert/strict';
import { test } from 'node:test';
import { putResource } from '../../../../src/aws/resources/index.ts';
import {
  assertDefined,
  type JsonObject,
  type ServiceArn,
  UserError,
} from '../../../../src/base/common/index.ts';
import { readSecrets } from '../../../../src/deploy/targets/secret-values.ts';
import { ensureEnvironment } from '../../../../src/deploy/workspace/environments.ts';
import { createValueSource } from '../../../../src/runtime/backends/containers/values.ts';
import type { SensitiveValues } from '../../../../src/runtime/backends/sensitive-values.ts';
import { createWorld, type World } from '../../../../src/runtime/world/index.ts';
import { createSession, deployText, ENV_KEY } from '../../../support/world.ts';
import { createTempFiles } from '../../runtime/docker/fake-daemon.ts';

const SERVICE = 'arn:aws:ecs:us-east-1:000000000000:service/shop/web' as ServiceArn;
const SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret';
const PARAMETER = 'arn:aws:ssm:us-east-1:000000000000:parameter';

const files: readonly { when: string; text: string; expected: object }[] = [
  { when: 'it is empty', text: '{}', expected: {} },
  {
    when: 'it has strings',
    text: '{"db": "hunter2", "empty": ""}',
    expected: { db: 'hunter2', empty: '' },
  },
  {
    when: 'it has a secret with several keys',
    text: '{"db": {"user": "me", "port": 5432}}',
    expected: { db: '{"user":"me","port":5432}' },
  },
];

for (const { when, text, expected } of files) {
  test(`a secrets file is read when ${when}`, (t) => {
    assert.deepEqual(readSecrets(`${createTempFiles(t, { 's.json': text })}/s.json`), expected);
  });
}

test('no secrets are known without a secrets file', () =>
  assert.deepEqual(readSecrets(undefined), {}));

const invalidFiles: readonly { text: string; reason: string }[] = [
  { text: 'hunter2', reason: 'expected an object' },
  {
    text: 'db: !hunter2',
    reason:
      'malformed YAML at line 1: Check the indentation, and quote values that contain special characters',
  },
  {
    text: '{"db": "hunter2"',
    reason: 'malformed JSON at line 1: A closing brace is missing. Add a } for every {',
  },
  { text: '["hunter2"]', reason: 'expected an object' },
  { text: '"hunter2"', reason: 'expected an object' },
  { text: '{"a": "x", "db": ["hunter2"]}', reason: 'the value of "db" is not a string' },
  { text: '{"db": 31337}', reason: 'the value of "db" is not a string' },
  { text: '{"db": null}', reason: 'the value of "db" is not a string' },
];

for (const { text, reason } of invalidFiles) {
  test(`an invalid secrets file is rejected without quoting its values: ${text}`, (t) => {
    const file = `${createTempFiles(t, { 's.json': text })}/s.json`;
    const error = findStartFailure(file);
    assert.equal(error.message, `Cannot use secrets file ${file}: ${reason}`);
    assert.doesNotMatch(`${error.stack} ${error.hint} ${String(error.cause)}`, /hunter2|31337/);
  });
}

test('a secrets file that is missing or a directory is rejected', (t) => {
  const folder = createTempFiles(t);
  assert.match(findStartFailure(`${folder}/s.json`).message, /: no such file$/);
  assert.match(findStartFailure(folder).message, /: it is a directory$/);
});

function findStartFailure(file: string): UserError {
  try {
    readSecrets(file);
  } catch (error) {
    assert(error instanceof UserError);
    assert.equal(error.code, 'InvalidOption');
    assert.match(error.hint, /name or ARN/);
    return error;
  }
  throw new Error('the file was accepted');
}

/** The resources that the template created, by type and identifier. */
type Resources = { readonly [typeName: string]: { readonly [identifier: string]: JsonObject } };

interface Sources {
  /** The contents of the secrets file. */
  readonly secrets?: SensitiveValues['secrets'];
  readonly hidden?: SensitiveValues['hidden'];
  readonly created?: Resources;
}

function createSource({ secrets = {}, hidden = {}, created = {} }: Sources) {
  return createValueSource([worldWith(created)], { secrets, hidden });
}

function worldWith(created: Resources): World {
  const world = createWorld();
  ensureEnvironment(world, ENV_KEY);
  const { other } = assertDefined(world.accounts[ENV_KEY], 'the world has its account');
  for (const [typeName, models] of Object.entries(created)) {
    for (const [id, model] of Object.entries(models)) putResource(other, typeName, id, model);
  }
  return world;
}

const withSecrets = (models: { readonly [identifier: string]: JsonObject }): Resources => ({
  'AWS::SecretsManager::Secret': models,
});
const withParameters = (models: { readonly [identifier: string]: JsonObject }): Resources => ({
  'AWS::SSM::Parameter': models,
});

test('secrets and parameters from stacks of another runtime are resolved', () => {
  const arn = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:db-AbCdEf';
  const created = {
    ...withSecrets({ [arn]: { Name: 'db', SecretString: 'hunter2' } }),
    ...withParameters({ '/level': { Name: '/level', Type: 'String', Value: 'debug' } }),
  };
  const source = createValueSource([worldWith({}), worldWith(created)], {
    secrets: {},
    hidden: {},
  });
  assert.equal(source.secret(SERVICE, arn), 'hunter2');
  assert.equal(source.secret(SERVICE, '/level'), 'debug');
  const keyed = `${arn}:user::`;
  assert.deepEqual(source.secret(SERVICE, keyed), noKey(keyed, 'user', true));
});

const OBJECT = JSON.stringify({ user: 'me', port: 5432, tls: { on: true }, none: null });
const noKey = (valueFrom: string, key: string, isMade = false) => ({
  unknown: valueFrom,
  lacksKey: key,
  isMade,
});

/** `expected` is the value or the reason that it is unknown. By default, `valueFrom` is unknown. */
const valuesFrom: readonly (Sources & {
  when: string;
  valueFrom: string;
  expected?: string | object;
})[] = [
  { when: 'the secret is unknown', valueFrom: `${SECRET}:db-AbCdEf` },
  { when: 'the parameter is unknown', valueFrom: '/prod/db' },
  {
    when: 'the file has the ARN',
    secrets: { [`${SECRET}:db-AbCdEf`]: 'hunter2' },
    valueFrom: `${SECRET}:db-AbCdEf`,
    expected: 'hunter2',
  },
  {
    when: 'the file has the name and the ARN has a suffix',
    secrets: { db: 'hunter2' },
    valueFrom: `${SECRET}:db-AbCdEf`,
    expected: 'hunter2',
  },
  {
    when: 'the file has the name and the ARN has no suffix',
    secrets: { 'prod/db': 'hunter2' },
    valueFrom: `${SECRET}:prod/db`,
    expected: 'hunter2',
  },
  {
    when: 'the end of the name looks like an ARN suffix',
    secrets: { 'my-secret': 'hunter2', my: 'no' },
    valueFrom: `${SECRET}:my-secret`,
    expected: 'hunter2',
  },
  {
    when: 'the file has the name and the ARN',
    secrets: { db: 'no', [`${SECRET}:db-AbCdEf`]: 'hunter2' },
    valueFrom: `${SECRET}:db-AbCdEf`,
    expected: 'hunter2',
  },
  {
    when: 'the file has another name',
    secrets: { 'db-Ab': 'no' },
    valueFrom: `${SECRET}:db-AbCdEf`,
  },
  {
    when: 'a JSON key is requested',
    secrets: { db: OBJECT },
    valueFrom: `${SECRET}:db-AbCdEf:user::`,
    expected: 'me',
  },
  {
    when: 'a JSON key, a stage and a version are requested',
    secrets: { db: OBJECT },
    valueFrom: `${SECRET}:db-AbCdEf:user:AWSCURRENT:0a1b`,
    expected: 'me',
  },
  {
    when: 'only a stage is requested',
    secrets: { db: 'hunter2' },
    valueFrom: `${SECRET}:db-AbCdEf::AWSCURRENT:`,
    expected: 'hunter2',
  },
  {
    when: 'the key has a number',
    secrets: { db: OBJECT },
    valueFrom: `${SECRET}:db:port::`,
    expected: '5432',
  },
  {
    when: 'the key has an object',
    secrets: { db: OBJECT },
    valueFrom: `${SECRET}:db:tls::`,
    expected: '{"on":true}',
  },
  {
    when: 'the secret has no such key',
    secrets: { db: OBJECT },
    valueFrom: `${SECRET}:db:password::`,
    expected: noKey(`${SECRET}:db:password::`, 'password'),
  },
  {
    when: 'the key has null',
    secrets: { db: OBJECT },
    valueFrom: `${SECRET}:db:none::`,
    expected: noKey(`${SECRET}:db:none::`, 'none'),
  },
  {
    when: 'a JSON key is requested from a plain string',
    secrets: { db: 'hunter2' },
    valueFrom: `${SECRET}:db:user::`,
    expected: noKey(`${SECRET}:db:user::`, 'user'),
  },
  {
    when: 'a JSON key is requested from malformed JSON',
    secrets: { db: '{hunter2' },
    valueFrom: `${SECRET}:db:user::`,
    expected: noKey(`${SECRET}:db:user::`, 'user'),
  },
  {
    when: 'the file has the whole reference',
    secrets: { [`${SECRET}:db:user::`]: 'whole', db: OBJECT },
    valueFrom: `${SECRET}:db:user::`,
    expected: 'whole',
  },
  {
    when: 'the file has the parameter',
    secrets: { '/prod/db': 'hunter2' },
    valueFrom: '/prod/db',
    expected: 'hunter2',
  },
  {
    when: 'the file has the path of a parameter that is referenced by ARN',
    secrets: { '/prod/db': 'hunter2' },
    valueFrom: `${PARAMETER}/prod/db`,
    expected: 'hunter2',
  },
  {
    when: 'the file has the plain name of a parameter that is referenced by ARN',
    secrets: { db: 'hunter2' },
    valueFrom: `${PARAMETER}/db`,
    expected: 'hunter2',
  },
  {
    when: 'the file has the ARN of the parameter',
    secrets: { [`${PARAMETER}/db`]: 'hunter2' },
    valueFrom: `${PARAMETER}/db`,
    expected: 'hunter2',
  },
  {
    when: 'the template creates the secret',
    created: withSecrets({ [`${SECRET}:db-AbCdEf`]: { Name: 'db', SecretString: 'hunter2' } }),
    valueFrom: `${SECRET}:db-AbCdEf`,
    expected: 'hunter2',
  },
  {
    when: 'the template creates the secret and its ARN lacks the suffix',
    created: withSecrets({
      [`${SECRET}:my-secret-AbCdEf`]: { Name: 'my-secret', SecretString: 'x' },
    }),
    valueFrom: `${SECRET}:my-secret`,
    expected: 'x',
  },
  {
    when: 'the template creates two secrets with similar names',
    created: withSecrets({
      [`${SECRET}:my-AbCdEf`]: { Name: 'my', SecretString: 'no' },
      [`${SECRET}:my-secret-AbCdEf`]: { Name: 'my-secret', SecretString: 'x' },
    }),
    valueFrom: `${SECRET}:my-secret`,
    expected: 'x',
  },
  {
    when: 'the template creates the secret and a JSON key is requested',
    created: withSecrets({ [`${SECRET}:db-AbCdEf`]: { Name: 'db', SecretString: OBJECT } }),
    valueFrom: `${SECRET}:db-AbCdEf:user::`,
    expected: 'me',
  },
  {
    when: 'the file overrides the template',
    secrets: { db: 'hunter2' },
    created: withSecrets({ [`${SECRET}:db-AbCdEf`]: { Name: 'db', SecretString: 'no' } }),
    valueFrom: `${SECRET}:db-AbCdEf`,
    expected: 'hunter2',
  },
  {
    when: 'the template creates a secret without a value',
    created: withSecrets({ [`${SECRET}:db-AbCdEf`]: { Name: 'db' } }),
    valueFrom: `${SECRET}:db-AbCdEf`,
  },
  {
    when: 'the template creates the parameter',
    created: withParameters({ '/prod/db': { Name: '/prod/db', Value: 'hunter2' } }),
    valueFrom: '/prod/db',
    expected: 'hunter2',
  },
  {
    when: 'the template creates a parameter with a plain name that is referenced by ARN',
    created: withParameters({ db: { Name: 'db', Value: 'hunter2' } }),
    valueFrom: `${PARAMETER}/db`,
    expected: 'hunter2',
  },
  {
    when: 'the template creates another parameter',
    created: withParameters({ db: { Name: 'db', Value: 'hunter2' } }),
    valueFrom: `${PARAMETER}/prod/db`,
  },
  {
    when: 'the created secret contains a NoEcho value',
    created: withSecrets({
      [`${SECRET}:db-AbCdEf`]: { SecretString: '{"user":"{{resolve:noecho:demo/P}}"}' },
    }),
    hidden: { 'demo/P': 'hunter2' },
    valueFrom: `${SECRET}:db-AbCdEf:user::`,
    expected: 'hunter2',
  },
  {
    when: 'the created parameter contains a NoEcho value that this command lacks',
    created: withParameters({ db: { Name: 'db', Value: '{{resolve:noecho:demo/P}}' } }),
    valueFrom: 'db',
    expected: { unknown: 'NoEcho parameter demo/P' },
  },
];

for (const { when, valueFrom, expected = { unknown: valueFrom }, ...sources } of valuesFrom) {
  test(`a container's secret is ${typeof expected === 'string' ? 'resolved' : 'unknown'} when ${when}`, () => {
    assert.deepEqual(createSource(sources).secret(SERVICE, valueFrom), expected);
  });
}

const P = '{{resolve:noecho:demo/P}}';
const MADE_OF_P = '{{resolve:noecho:made of demo/P}}';
const ssm = (what: string) => `{{resolve:ssm:${what}}}`;
const secret = (what: string) => `{{resolve:secretsmanager:${what}}}`;

/** `expected` is the resolved text, or the name of the unknown value. */
const revealed: readonly (Sources & { text: string; expected: string | { unknown: string } })[] = [
  { text: 'plain', expected: 'plain' },
  { text: '', expected: '' },
  { text: 'a {{b}} {{resolve:other:c}}', expected: 'a {{b}} {{resolve:other:c}}' },
  { text: `pg://me:${P}@db`, hidden: { 'demo/P': '$&$1' }, expected: 'pg://me:$&$1@db' },
  { text: P, expected: { unknown: 'NoEcho parameter demo/P' } },
  { text: MADE_OF_P, hidden: { 'demo/P': 'x' }, expected: { unknown: 'a string made of demo/P' } },
  { text: `a-${ssm('db')}-b`, secrets: { db: '$&' }, expected: 'a-$&-b' },
  { text: ssm('/prod/db:3'), secrets: { '/prod/db': 'hunter2' }, expected: 'hunter2' },
  { text: '{{resolve:ssm-secure:db:1}}', secrets: { db: 'hunter2' }, expected: 'hunter2' },
  { text: ssm('db'), created: withParameters({ db: { Name: 'db', Value: 'v' } }), expected: 'v' },
  { text: ssm('db:1'), expected: { unknown: 'ssm:db:1' } },
  { text: secret('db'), secrets: { db: 'hunter2' }, expected: 'hunter2' },
  { text: secret('db:SecretString'), secrets: { db: 'hunter2' }, expected: 'hunter2' },
  { text: secret('db:SecretString:user'), secrets: { db: OBJECT }, expected: 'me' },
  { text: secret('db:SecretString:user:AWSCURRENT'), secrets: { db: OBJECT }, expected: 'me' },
  { text: secret(`${SECRET}:db-AbCdEf`), secrets: { db: 'hunter2' }, expected: 'hunter2' },
  {
    text: secret(`${SECRET}:db-AbCdEf:SecretString:port`),
    secrets: { db: OBJECT },
    expected: '5432',
  },
  {
    text: secret('my-secret'),
    secrets: { my: 'no' },
    expected: { unknown: 'secretsmanager:my-secret' },
  },
  {
    text: secret('my-secret:SecretString:user'),
    created: withSecrets({
      [`${SECRET}:my-secret-AbCdEf`]: { Name: 'my-secret', SecretString: OBJECT },
    }),
    expected: 'me',
  },
  {
    text: secret('db:SecretString:password'),
    secrets: { db: OBJECT },
    expected: { unknown: 'secretsmanager:db:SecretString:password' },
  },
  {
    text: `${secret('a')} ${ssm('b')} ${P}`,
    secrets: { a: '1', b: '2' },
    hidden: { 'demo/P': '3' },
    expected: '1 2 3',
  },
  { text: `${secret('a')} ${ssm('b')}`, secrets: { a: '1' }, expected: { unknown: 'ssm:b' } },
  {
    text: secret(`${P}:SecretString:user`),
    secrets: { db: OBJECT },
    hidden: { 'demo/P': 'db' },
    expected: 'me',
  },
  {
    text: secret('db:SecretString:password'),
    created: withSecrets({
      [`${SECRET}:db-AbCdEf`]: { Name: 'db', SecretString: `{"password":"${P}"}` },
    }),
    hidden: { 'demo/P': 'hunter2' },
    expected: 'hunter2',
  },
];

for (const { text, expected, ...sources } of revealed) {
  const known = Object.keys({ ...sources.secrets, ...sources.hidden }).join(', ');
  test(`P17, dynamic references: ${text} with ${known || 'the account alone'}`, () => {
    assert.deepEqual(createSource(sources).reveal(SERVICE, text), expected);
  });
}

test('a parameter is not resolved for a service in another region or a task without a service', () => {
  const created = withParameters({ db: { Name: 'db', Value: 'hunter2' } });
  const source = createSource({ created, secrets: { given: 'x' } });
  const elsewhere = SERVICE.replace('us-east-1', 'eu-west-1') as ServiceArn;
  for (const service of [elsewhere, null]) {
    assert.deepEqual(source.secret(service, 'db'), { unknown: 'db' });
    assert.equal(source.secret(service, 'given'), 'x');
  }
});

const ARN = `${SECRET}:db-AbCdEf`;

function generated(request: JsonObject, arn = ARN): string {
  const source = createSource({
    created: withSecrets({ [arn]: { GenerateSecretString: request } }),
  });
  const text = source.secret(SERVICE, arn);
  assert(typeof text === 'string');
  assert.equal(source.secret(SERVICE, arn), text, 'it is the same at each call');
  return text;
}

const passwords: readonly { request: JsonObject; like: RegExp }[] = [
  { request: {}, like: /^[A-Za-z0-9]{32}$/ },
  { request: { PasswordLength: 200 }, like: /^[A-Za-z0-9]{200}$/ },
  { request: { PasswordLength: '16' }, like: /^[A-Za-z0-9]{16}$/ },
  { request: { PasswordLength: 500, ExcludeCharacters: 'abc"@/\\XYZ' }, like: /^[^abcXYZ]{500}$/ },
  { request: { PasswordLength: 200, ExcludePunctuation: true }, like: /^[A-Za-z0-9]{200}$/ },
  { request: { PasswordLength: 200, ExcludeUppercase: true }, like: /^[a-z0-9]{200}$/ },
  { request: { PasswordLength: 200, ExcludeLowercase: 'true' }, like: /^[A-Z0-9]{200}$/ },
  { request: { PasswordLength: 200, ExcludeNumbers: true }, like: /^[A-Za-z]{200}$/ },
  {
    request: { PasswordLength: 500, ExcludeNumbers: false, ExcludeUppercase: true },
    like: /^(?=.*\d)[a-z0-9]{500}$/,
  },
  {
    request: { SecretStringTemplate: '{"user":"me"}', GenerateStringKey: 'password' },
    like: /^\{"user":"me","password":"[A-Za-z0-9]{32}"\}$/,
  },
];

for (const { request, like } of passwords) {
  test(`a generated secret satisfies ${JSON.stringify(request)}`, () => {
    assert.match(generated(request), like);
  });
}

test('generated secrets differ by ARN and are stable across commands', () => {
  assert.notEqual(generated({}), generated({}, `${SECRET}:other-AbCdEf`));
  assert.equal(generated({}), generated({}));
});

test('a secret whose template is not a JSON object is not known', () => {
  for (const template of ['{"user":', '["user"]']) {
    const request = { SecretStringTemplate: template, GenerateStringKey: 'password' };
    const source = createSource({
      created: withSecrets({ [ARN]: { GenerateSecretString: request } }),
    });
    assert.deepEqual(source.secret(SERVICE, ARN), { unknown: ARN });
  }
});

test('the references in a task definition resolve to the secrets and parameters of its template', async () => {
  const session = createSession();
  const template = `
Parameters:
  Password: { Type: String, NoEcho: true }
Resources:
  Given:
    Type: AWS::SecretsManager::Secret
    Properties: { SecretString: !Sub '{"password":"\${Password}"}' }
  Made:
    Type: AWS::SecretsManager::Secret
    Properties:
      GenerateSecretString:
        SecretStringTemplate: '{"user":"me"}'
        GenerateStringKey: password
        PasswordLength: 12
  Level:
    Type: AWS::SSM::Parameter
    Properties: { Name: level, Type: String, Value: debug }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: app
      ExecutionRoleArn: arn:aws:iam::000000000000:role/run
      ContainerDefinitions:
        - Name: app
          Image: web:1
          Memory: 64
          Environment:
            - { Name: URL, Value: !Sub 'me:{{resolve:secretsmanager:\${Given}:SecretString:password}}@db' }
          Secrets:
            - { Name: WHOLE, ValueFrom: !Ref Given }
            - { Name: KEY, ValueFrom: !Sub '\${Made}:password::' }
            - { Name: LEVEL, ValueFrom: !Sub 'arn:aws:ssm:us-east-1:000000000000:parameter/\${Level}' }
`;
  const ended = await deployText(session, template, { parameters: { Password: 'hunter2' } });
  assert.equal(ended.result.status, 'CREATE_COMPLETE', JSON.stringify(ended.result.failure));
  const { ecs } = assertDefined(session.world.accounts[ENV_KEY], 'the world has its account');
  const [definition] = Object.values(ecs.taskDefinitions);
  const [app] = definition?.containerDefinitions ?? [];
  const named = Object.entries(ended.stack.model.parameters);
  const placeholder = /^\{\{resolve:noecho:(demo\/Password@[0-9a-f]{32})\}\}$/;
  const [, password = ''] = placeholder.exec(String(named[0]?.[1].value)) ?? [];
  const source = createValueSource([session.world], {
    secrets: {},
    hidden: { [password]: 'hunter2' },
  });
  const [whole, key, level] = (app?.secrets ?? []).map((one) =>
    source.secret(SERVICE, one.valueFrom),
  );
  const [url] = (app?.environment ?? []).map(({ value }) => source.reveal(SERVICE, value));
  assert.deepEqual([url, whole, level], ['me:hunter2@db', '{"password":"hunter2"}', 'debug']);
  assert.match(String(key), /^[A-Za-z0-9]{12}$/);
});

test('a container gets the placeholder that a template has for an SSM parameter', async () => {
  const session = createSession();
  await deployText(
    session,
    `Parameters: { Owner: { Type: "AWS::SSM::Parameter::Value<String>", Default: /db/user } }
Resources: { Jobs: { Type: AWS::SQS::Queue, Properties: { QueueName: !Ref Owner } } }`,
  );
  const [stack] = Object.values(session.world.engine.stacks);
  const value = stack.model.resources.Jobs.properties.QueueName;
  const values = createValueSource([session.world], {
    hidden: {},
    secrets: {},
    invented: new Map(),
  });
  assert.equal(values.secret(SERVICE, '/db/user'), value);
  assert.equal(values.secret(SERVICE, `${PARAMETER}/db/user`), value);
  assert.equal(values.reveal(SERVICE, '{{resolve:ssm:/db/user}}'), value);
  assert.notEqual(values.secret(SERVICE, '/db/other'), value);
  assert.notEqual(values.secret(SERVICE.replace('us-east-1', 'eu-west-1'), '/db/user'), value);
});

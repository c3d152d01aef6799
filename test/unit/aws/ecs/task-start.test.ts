import assert from 'node:assert/strict';
import { test } from 'node:test';
import { registerTaskDefinition } from '../../../../src/aws/ecs/task-definition-registration.ts';
import { checkTaskPreconditions } from '../../../../src/aws/ecs/task-start/index.ts';
import { putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { createEcsWorld, getEcsContext } from '../../../support/ecs-world.ts';

// 6.17: the log groups, secrets, parameters and images that a task needs in order to start.

type Account = ReturnType<typeof getEcsContext>['account'];

const SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:shop/db';
const emptyAccount = ({ logs, secrets, ssm }: Account) => {
  logs.assumesOthers = false;
  secrets.assumesOthers = false;
  ssm.assumesOthers = false;
};
const withSecret = (account: Account) => {
  emptyAccount(account);
  account.secrets.secrets['shop/db'] = ['password'];
};
const STACK_SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:db-AbCdEf';
/** A stack's secret with a username and password, optionally attached to a database. */
const withStackSecret =
  (isAttached: boolean) =>
  ({ other }: Account) => {
    const SecretString = '{"username":"shop","password":"x"}';
    putResource(other, 'AWS::SecretsManager::Secret', STACK_SECRET, { Name: 'db', SecretString });
    if (!isAttached) return;
    const attachment = {
      SecretId: STACK_SECRET,
      TargetId: 'db-1',
      TargetType: 'AWS::RDS::DBInstance',
    };
    putResource(other, 'AWS::SecretsManager::SecretTargetAttachment', STACK_SECRET, attachment);
  };
const logsTo = (options: JsonObject) => ({
  logConfiguration: {
    logDriver: 'awslogs',
    options: {
      'awslogs-group': '/shop',
      'awslogs-region': 'us-east-1',
      'awslogs-stream-prefix': 'app',
      ...options,
    },
  },
});
const usesSecret = (valueFrom: string) => ({ secrets: [{ name: 'PASSWORD', valueFrom }] });

const cases: readonly (readonly [
  name: string,
  container: JsonObject,
  account: (account: Account) => void,
  expected: string,
])[] = [
  [
    '6.134: the log group does not exist',
    logsTo({}),
    emptyAccount,
    'create: Log group /shop of container app does not exist',
  ],
  [
    '6.134: awslogs-group is an ARN instead of a name',
    logsTo({ 'awslogs-group': 'arn:aws:logs:us-east-1:000000000000:log-group:/shop:*' }),
    () => undefined,
    'create: Container app logs to "arn:aws:logs:us-east-1:000000000000:log-group:/shop:*", which is not a valid log group name',
  ],
  [
    '6.134: a stack created the log group',
    logsTo({}),
    (account) => {
      emptyAccount(account);
      putResource(account.other, 'AWS::Logs::LogGroup', '/shop', { LogGroupName: '/shop' });
    },
    'starts',
  ],
  [
    '6.134: awslogs-create-group creates the log group',
    logsTo({ 'awslogs-create-group': 'True' }),
    emptyAccount,
    'starts',
  ],
  [
    '6.134: the log group is in another region',
    logsTo({ 'awslogs-region': 'eu-west-1' }),
    emptyAccount,
    'starts',
  ],
  [
    "6.134: awslogs-region is assumed to be the stack's region when none was specified",
    logsTo({ 'awslogs-region': 'eu-west-1' }),
    ({ other }) => {
      putResource(other, 'AWS::Logs::LogGroup', '/shop', { LogGroupName: '/shop' });
    },
    'starts, assumed: The stack is deployed to eu-west-1, where container app logs to /shop',
  ],
  [
    'a log group outside the template is assumed to exist',
    logsTo({}),
    () => undefined,
    'starts, assumed: Log group /shop exists',
  ],
  [
    '6.132: the secret does not exist',
    usesSecret(SECRET),
    emptyAccount,
    'pull: Secret shop/db does not exist (needed for PASSWORD in container app)',
  ],
  [
    "6.132: the secret's ARN includes the six-character suffix",
    usesSecret(`${SECRET}-AbCdEf`),
    withSecret,
    'starts',
  ],
  ['6.132: the secret has the JSON key', usesSecret(`${SECRET}:password::`), withSecret, 'starts'],
  [
    '6.132: the secret lacks the JSON key',
    usesSecret(`${SECRET}:user::`),
    withSecret,
    'pull: Secret shop/db has no key user (needed for PASSWORD in container app)',
  ],
  [
    '6.132: the JSON key is not followed by a version stage and a version ID',
    usesSecret(`${SECRET}:password`),
    withSecret,
    `pull: The JSON key in ${SECRET}:password must be followed by a version stage and a version ID (needed for PASSWORD in container app)`,
  ],
  [
    '6.132: a SecretTargetAttachment adds the host key',
    usesSecret(`${STACK_SECRET}:host::`),
    withStackSecret(true),
    'starts',
  ],
  [
    '6.132: without a SecretTargetAttachment, the secret has no host key',
    usesSecret(`${STACK_SECRET}:host::`),
    withStackSecret(false),
    'pull: Secret db-AbCdEf has no key host (needed for PASSWORD in container app)',
  ],
  [
    '6.130: a secret name is interpreted as an SSM parameter name',
    usesSecret('db'),
    withStackSecret(false),
    'pull: Secret name db is read as an SSM parameter (needed for PASSWORD in container app)',
  ],
  [
    '6.130: the parameter does not exist',
    usesSecret('/shop/db'),
    emptyAccount,
    'pull: SSM parameter /shop/db does not exist (needed for PASSWORD in container app)',
  ],
  [
    '6.130: the parameter is referenced by ARN',
    usesSecret('arn:aws:ssm:us-east-1:000000000000:parameter/shop/db'),
    (account) => {
      emptyAccount(account);
      account.ssm.parameters['/shop/db'] = { type: 'SecureString', versions: ['x'] };
    },
    'starts',
  ],
  [
    '6.130: a parameter without a slash in its name is referenced by ARN',
    usesSecret('arn:aws:ssm:us-east-1:000000000000:parameter/db'),
    (account) => {
      emptyAccount(account);
      account.ssm.parameters['db'] = { type: 'SecureString', versions: ['x'] };
    },
    'starts',
  ],
  [
    '6.140: the image tag is empty',
    { image: 'shop/web:' },
    emptyAccount,
    'pull: Container app has an invalid image reference: "shop/web:"',
  ],
  [
    '6.141: the image is in a localhost registry',
    { image: 'localhost:5000/shop/web:1' },
    emptyAccount,
    'pull: Container app uses a local registry (localhost:5000) that Fargate cannot reach',
  ],
  [
    '6.17, 10.28: secrets are checked before log groups',
    { ...usesSecret(SECRET), ...logsTo({}) },
    emptyAccount,
    'pull: Secret shop/db does not exist (needed for PASSWORD in container app), create: Log group /shop of container app does not exist',
  ],
];

for (const [name, container, arrange, expected] of cases) {
  test(`task start: ${name}`, () => {
    const context = getEcsContext(createEcsWorld());
    arrange(context.account);
    const definition = registerTaskDefinition(context, {
      family: 'web',
      networkMode: 'awsvpc',
      cpu: '256',
      memory: '512',
      requiresCompatibilities: ['FARGATE'],
      executionRoleArn: 'arn:aws:iam::0:role/run',
      containerDefinitions: [{ name: 'app', image: 'web:1', ...container }],
    });
    const failures = checkTaskPreconditions(context, {
      definition,
      launchType: 'FARGATE',
      network: undefined,
      subnet: null,
      service: null,
      platformVersion: 'LATEST',
      agentSide: null,
    });
    const messages = failures.map(({ before, text }) => `${before}: ${text}`);
    const others = context.record.entries.filter(
      (event) => event.type !== 'assumption' || !event.text.startsWith('Role '),
    );
    const assumed = others.flatMap((event) =>
      event.type === 'assumption' ? [`, assumed: ${event.text}`] : [],
    );
    assert.equal(`${messages.join(', ') || 'starts'}${assumed.join('')}`, expected);
  });
}

test("6.134: a task cannot start if awslogs-region differs from the region of the stack's log group", () => {
  const env = { accountId: '000000000000', region: 'eu-west-1' };
  const context = { ...getEcsContext(createEcsWorld()), env };
  putResource(context.account.other, 'AWS::Logs::LogGroup', '/shop', { LogGroupName: '/shop' });
  const definition = registerTaskDefinition(context, {
    family: 'web',
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    containerDefinitions: [{ name: 'app', image: 'web:1', ...logsTo({}) }],
  });
  const [failure] = checkTaskPreconditions(context, {
    definition,
    launchType: 'FARGATE',
    network: undefined,
    subnet: null,
    service: null,
    platformVersion: 'LATEST',
    agentSide: null,
  });
  assert.equal(
    failure?.text,
    'Container app logs to us-east-1, but log group /shop is in eu-west-1',
  );
});

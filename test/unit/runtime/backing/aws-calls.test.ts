import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshotTasks } from '../../../../src/aws/ecs/index.ts';
import {
  assertDefined,
  DEFAULT_ACCOUNT,
  type EnvironmentKey,
  nextString,
  parseEnvironmentKey,
  seedRandom,
  UserError,
} from '../../../../src/base/common/index.ts';
import { parseAwsEndpoint } from '../../../../src/deploy/targets/aws-endpoint.ts';
import {
  type EmulatorClient,
  EmulatorResponseError,
} from '../../../../src/runtime/backing/aws/client.ts';
import { describeCoverage } from '../../../../src/runtime/backing/aws/coverage.ts';
import { buildMetadataConfig } from '../../../../src/runtime/backing/aws/metadata.ts';
import { reconcileResources } from '../../../../src/runtime/backing/aws/reconcile.ts';
import { listEmulatedResources } from '../../../../src/runtime/backing/aws/resources.ts';
import { findAwsUsage } from '../../../../src/runtime/backing/aws/usage.ts';
import { buildAwsSettings, NO_EMULATOR } from '../../../../src/runtime/backing/aws/variables.ts';
import {
  createEcsContext,
  createWorld,
  type EmulatorState,
} from '../../../../src/runtime/world/index.ts';
import { createSession, deployText } from '../../../support/world.ts';

const KEY = `${DEFAULT_ACCOUNT}/us-east-1` as EnvironmentKey;
const ENV = parseEnvironmentKey(KEY);

interface TaskOptions {
  readonly variables?: string;
  readonly action?: string;
  readonly resource?: string;
  readonly hasRole?: boolean;
  readonly hasNames?: boolean;
}

async function deployTask(options: TaskOptions) {
  const { variables = '', action = 'xray:*', resource = "'*'", hasRole = true } = options;
  const named = (property: string) => (options.hasNames === false ? '' : property);
  const world = createWorld();
  await deployText(
    createSession(world),
    `
Resources:
  Queue: { Type: AWS::SQS::Queue, Properties: { ${named('QueueName: orders')} } }
  Bucket: { Type: AWS::S3::Bucket, Properties: { ${named('BucketName: files')} } }
  Secret: { Type: AWS::SecretsManager::Secret, Properties: { ${named('Name: token,')} SecretString: hunter2 } }
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }]
      Policies:
        - PolicyName: own
          PolicyDocument: { Statement: [{ Effect: Allow, Action: '${action}', Resource: ${resource} }] }
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ${hasRole ? 'TaskRoleArn: !GetAtt Role.Arn' : ''}
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: app, Image: 'app:1', Environment: [${variables}] }]
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, LaunchType: FARGATE,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } } }`,
  );
  const { spec } = assertDefined(snapshotTasks(createEcsContext(world, KEY))[0], 'a task runs');
  const resources = listEmulatedResources([world], DEFAULT_ACCOUNT);
  return { spec, resources, usage: findAwsUsage(world, KEY, spec, resources) };
}

const variable = (Value: string, Name = 'X') => ({
  variables: `{ Name: ${Name}, Value: ${Value} }`,
});
const OTHER_QUEUE = 'https://sqs.us-east-1.amazonaws.com/111111111111/other';

const USAGES: readonly [when: string, options: TaskOptions, used: string, external?: string][] = [
  ['a queue URL', variable('!Ref Queue'), 'orders'],
  ['a bucket in a URL', variable("'s3://files/key'"), 'files'],
  ['the ARN of a secret', variable('!Ref Secret'), 'token'],
  ['a longer name', variable('orders-api'), ''],
  ['a grant on objects', { action: 's3:Get*', resource: "'arn:aws:s3:::files/*'" }, 'files'],
  ['a grant on a whole service', { action: 'SQS:*' }, 'orders'],
  ['a grant of everything', { action: '*' }, 'orders files token'],
  ['a grant for another service', { action: 'ssmmessages:*' }, ''],
  [
    'an external queue',
    variable(`'${OTHER_QUEUE}'`),
    '',
    'arn:aws:sqs:us-east-1:111111111111:other',
  ],
  [
    'a grant on an external bucket',
    { action: 's3:GetObject', resource: "'arn:aws:s3:::other/*'" },
    '',
    'arn:aws:s3:::other/*',
  ],
];

for (const [when, options, used, external = ''] of USAGES) {
  test(`finds the resources of a task with ${when}`, async () => {
    const { usage } = await deployTask(options);
    const names = usage.used.map(({ name }) => name).join(' ');
    assert.deepEqual([names, usage.external.join(' ')], [used, external]);
  });
}

test('only a role gives credentials, and calls stay local without an emulator', async () => {
  const getVariables = async (options: TaskOptions) => {
    const { spec } = await deployTask(options);
    const { app = {} } = buildAwsSettings(spec, ENV, NO_EMULATOR, []).environment;
    return [app['AWS_ACCESS_KEY_ID'], app['AWS_ENDPOINT_URL']];
  };
  const ownKey = { ...variable('own', 'AWS_ACCESS_KEY_ID'), hasRole: false };
  assert.deepEqual(await getVariables({}), [DEFAULT_ACCOUNT, NO_EMULATOR.remote]);
  assert.deepEqual(await getVariables({ hasRole: false }), [undefined, undefined]);
  assert.deepEqual(await getVariables(ownKey), [undefined, NO_EMULATOR.remote]);
});

test('a container with its own endpoint is not redirected', async () => {
  const { spec, resources } = await deployTask(variable("'http://own'", 'AWS_ENDPOINT_URL'));
  const destination = { remote: 'http://aws:5000', address: '172.20.0.2' };
  const { environment, hosts, replacements } = buildAwsSettings(spec, ENV, destination, resources);
  assert.deepEqual(
    [environment['app']?.['AWS_ENDPOINT_URL_S3'], hosts, replacements],
    [undefined, [], []],
  );
});

test('an unavailable emulator is reported with the resource that the task needs', async () => {
  const { usage } = await deployTask(variable('!Ref Queue'));
  const { emulated, unavailable = [] } = describeCoverage(
    usage,
    { unavailable: 'no image' },
    undefined,
  );
  assert.equal(emulated, undefined);
  assert.deepEqual(
    unavailable.map(({ name, reason }) => [name, reason]),
    [['the queue orders', 'no image']],
  );
});

test('calls are observed if only the code can name a resource, but a failure stays real', async () => {
  const { usage } = await deployTask({});
  assert.deepEqual([usage.used, usage.mayUseChosenName], [[], true]);
  assert.deepEqual(describeCoverage(usage, { unavailable: 'no image' }, undefined).unavailable, []);
  assert.equal((await deployTask({ hasNames: false })).usage.mayUseChosenName, false);
});

test('a rejected secret is retried later, and its value is not reported or saved', async () => {
  const { resources } = await deployTask({});
  const secrets = resources.filter(({ kind }) => kind === 'secret');
  let isRejecting = true;
  const actions: string[] = [];
  const callJson: EmulatorClient['callJson'] = async (_service, action, input) => {
    actions.push(action);
    if (action === 'DescribeSecret') throw new EmulatorResponseError(action, 404, '');
    const body = JSON.stringify({ __type: 'aws#ValidationException', message: input });
    if (action === 'PutSecretValue' && isRejecting)
      throw new EmulatorResponseError(action, 400, body);
    return {};
  };
  const state: EmulatorState = { accountId: DEFAULT_ACCOUNT, images: {}, created: {} };
  const context = {
    state,
    present: new Set<string>(),
    createClient: () => ({ callJson, callQuery: assert.fail, callS3: assert.fail }),
    reveal: () => 'hunter2',
    save: () => actions.push('save'),
  };
  const [failure] = await reconcileResources(context, secrets);
  assert.equal(failure?.reason, 'PutSecretValue returned ValidationException');
  isRejecting = false;
  assert.deepEqual(await reconcileResources(context, secrets), []);
  await reconcileResources(context, secrets);
  assert.doesNotMatch(JSON.stringify(state), /hunter2/);
  await reconcileResources(context, []);
  const puts = ['PutSecretValue', 'PutSecretValue'];
  assert.deepEqual(actions, ['DescribeSecret', 'save', 'CreateSecret', ...puts, 'DeleteSecret']);
});

test('template text stays data in the metadata server', async () => {
  const { spec } = await deployTask({});
  const image = 'a%[env(HOME)] "b"\n  bind :1';
  const containers = spec.containers.map((container) => ({ ...container, image }));
  const { config, files } = buildMetadataConfig([{ env: KEY, spec: { ...spec, containers } }]);
  const content = files[0]?.content ?? '';
  assert.doesNotMatch(config + content, /%\[env/);
  assert.equal(JSON.parse(content).Image, image);
});

test('--aws-endpoint accepts only the origin of an emulator', () => {
  assert.equal(parseAwsEndpoint('http://LOCALHOST:4566/'), 'http://localhost:4566');
  assert.equal(parseAwsEndpoint('default'), undefined);
  for (const text of [
    'localhost:4566',
    'http://a:hunter2@b',
    'http://a/b',
    'https://sqs.us-east-1.amazonaws.com',
  ])
    assert.throws(
      () => parseAwsEndpoint(text),
      (error) => error instanceof UserError && !error.message.includes('hunter2'),
    );
  const random = seedRandom('endpoints');
  for (let run = 0; run < 500; run += 1) {
    try {
      const origin = parseAwsEndpoint(`http://${nextString(random, 6, 'ab1.:/@?#[] %')}`) ?? '';
      assert.equal(parseAwsEndpoint(origin), origin);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
  }
});

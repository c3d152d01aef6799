import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { type ContainerDefinition, ECS, paginateListServices } from '@aws-sdk/client-ecs';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { createTempDir } from '../../support/command.ts';
import { poll } from '../../support/poll.ts';
import { startTestServer } from '../../support/serve.ts';
import { createWebTemplate, WEB_SCENARIO } from '../../support/web-stack.ts';

const SUBNET = 'subnet-0a1b2c3d';
const FARGATE = {
  launchType: 'FARGATE' as const,
  networkConfiguration: { awsvpcConfiguration: { subnets: [SUBNET] } },
};

async function start(t: TestContext, facts: JsonObject = {}) {
  const directory = createTempDir(t);
  const write = (name: string, content: JsonObject) => {
    writeFileSync(join(directory, name), JSON.stringify(content));
    return join(directory, name);
  };
  const scenario = write('scenario.json', { ...WEB_SCENARIO, ...facts });
  const { config, workspace } = await startTestServer(t, { scenario, speed: 1_000 });
  const ecs = new ECS(config);
  await ecs.createCluster({});
  const register = (family: string, container: ContainerDefinition) =>
    ecs.registerTaskDefinition({
      family,
      networkMode: 'awsvpc',
      cpu: '256',
      memory: '512',
      executionRoleArn: 'arn:aws:iam::000000000000:role/execution',
      containerDefinitions: [{ name: 'app', ...container }],
    });
  const runToStop = async (taskDefinition: string) => {
    const { tasks: started = [] } = await ecs.runTask({ taskDefinition, ...FARGATE });
    const tasks = started.map(({ taskArn = '' }) => taskArn);
    return poll(async () =>
      (await ecs.describeTasks({ tasks })).tasks?.find((task) => task.lastStatus === 'STOPPED'),
    );
  };
  const deploy = (template: JsonObject, parameterOverrides = {}) =>
    runDeploy(workspace, {
      target: write('shop.json', template),
      stackName: 'shop',
      scenario,
      parameterOverrides,
    });
  const [logs, elb] = [new CloudWatchLogs(config), new ElasticLoadBalancingV2(config)];
  return { ecs, logs, elb, register, runToStop, deploy };
}

const waitForRollout = (ecs: ECS, service: string) =>
  poll(async () =>
    (await ecs.describeServices({ services: [service] })).services?.find(
      ({ deployments }) => deployments?.[0]?.rolloutState !== 'IN_PROGRESS',
    ),
  );

test('a service outside any stack rolls out, with wall-clock times in both directions', async (t) => {
  const { ecs, elb, register } = await start(t);
  const startedAt = new Date();
  await register('web', { image: 'web:1', portMappings: [{ containerPort: 80 }] });
  const targetGroupArn =
    'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/old/0123456789abcdef';
  const loadBalancers = [{ targetGroupArn, containerName: 'app', containerPort: 80 }];
  await ecs.createService({
    serviceName: 'web',
    taskDefinition: 'web',
    desiredCount: 2,
    loadBalancers,
    ...FARGATE,
  });
  const { runningCount, createdAt = new Date(0) } = await waitForRollout(ecs, 'web');
  assert.equal(runningCount, 2);
  assert(startedAt.getTime() - 100 <= createdAt.getTime() && createdAt <= new Date());
  const health = await elb.describeTargetHealth({ TargetGroupArn: targetGroupArn });
  assert.deepEqual(
    health.TargetHealthDescriptions?.map(({ TargetHealth }) => TargetHealth?.State),
    ['healthy', 'healthy'],
  );

  await sleep(20);
  const between = new Date();
  await sleep(20);
  await ecs.updateService({ service: 'web', forceNewDeployment: true });
  const list = async (range: { after?: Date; before?: Date }) =>
    (
      await ecs.listServiceDeployments({ service: 'web', createdAt: range })
    ).serviceDeployments?.map(({ serviceDeploymentArn: arn }) => arn);
  const [second, first] = (await list({})) ?? [];
  assert.deepEqual(await list({ after: between }), [second]);
  assert.deepEqual(await list({ before: between }), [first]);
  assert.deepEqual(await list({ after: new Date(Date.now() + 60_000) }), []);
});

test('the scenario and inference apply to services and tasks outside any stack', async (t) => {
  const { ecs, register, runToStop } = await start(t);
  await register('crash', { image: 'web:crash' });
  const deploymentConfiguration = { deploymentCircuitBreaker: { enable: true, rollback: false } };
  await ecs.createService({
    serviceName: 'crash',
    taskDefinition: 'crash',
    desiredCount: 1,
    deploymentConfiguration,
    ...FARGATE,
  });
  assert.equal((await waitForRollout(ecs, 'crash')).deployments?.[0]?.rolloutState, 'FAILED');

  await register('quoted', { image: 'web:1', entryPoint: ['sh -c'], command: ['true'] });
  assert.match((await runToStop('quoted')).stoppedReason ?? '', /executable file not found/);
});

test('a standalone task cannot pull its image from an isolated subnet', async (t) => {
  const { register, runToStop } = await start(t, { world: { subnets: { [SUBNET]: 'isolated' } } });
  await register('migrate', { image: 'migrate:1' });
  assert.match((await runToStop('migrate')).stoppedReason ?? '', /^CannotPullContainerError/);
});

test('a task starts only once its log group has been created', async (t) => {
  const { logs, register, runToStop } = await start(t, { world: { log_groups: [] } });
  const options = {
    'awslogs-group': 'jobs',
    'awslogs-region': 'us-east-1',
    'awslogs-stream-prefix': 'job',
  };
  await register('migrate', {
    image: 'migrate:1',
    logConfiguration: { logDriver: 'awslogs', options },
  });
  assert.match((await runToStop('migrate')).stoppedReason ?? '', /log group does not exist/);
  await logs.createLogGroup({ logGroupName: 'jobs' });
  assert.equal((await runToStop('migrate')).containers?.[0]?.exitCode, 0);
});

test('ECS reports errors, failures and pages as AWS does', async (t) => {
  const { ecs, register } = await start(t);
  await assert.rejects(ecs.listTasks({ cluster: 'none' }), { name: 'ClusterNotFoundException' });
  await register('web', { image: 'web:1' });
  const names = Array.from({ length: 11 }, (_, index) => `web${index}`);
  const create = (serviceName: string, desiredCount = 0) =>
    ecs.createService({ serviceName, taskDefinition: 'web', desiredCount, ...FARGATE });
  for (const name of names) await create(name);
  const sizes = [];
  for await (const page of paginateListServices({ client: ecs }, {}))
    sizes.push(page.serviceArns?.length);
  assert.deepEqual(sizes, [10, 1]);
  const invalid = { name: 'InvalidParameterException' };
  await assert.rejects(ecs.describeServices({ services: names }), invalid);
  await assert.rejects(ecs.listServices({ maxResults: 0 }), invalid);
  await assert.rejects(create('huge', 1e6), invalid);
  await assert.rejects(create('half', 0.5), invalid);
  await assert.rejects(ecs.updateService({ service: 'web0', taskDefinition: 'typo' }), {
    name: 'ClientException',
    message: /not found/,
  });
  assert.equal((await register('constructor', { image: 'web:1' })).taskDefinition?.revision, 1);
  const { services, failures } = await ecs.describeServices({ services: ['web0', 'huge'] });
  assert.deepEqual([services?.length, failures?.[0]?.reason], [1, 'MISSING']);
});

test('container output is served as awslogs streams', async (t) => {
  const { logs, register, runToStop } = await start(t);
  const logGroupName = '/ecs/crash';
  await assert.rejects(logs.filterLogEvents({ logGroupName }), {
    name: 'ResourceNotFoundException',
  });
  await logs.createLogGroup({ logGroupName });
  await assert.rejects(logs.createLogGroup({ logGroupName }), {
    name: 'ResourceAlreadyExistsException',
  });
  const options = {
    'awslogs-group': logGroupName,
    'awslogs-region': 'us-east-1',
    'awslogs-stream-prefix': 'job',
  };
  await register('crash', {
    image: 'web:crash',
    logConfiguration: { logDriver: 'awslogs', options },
  });
  const { taskArn, startedAt } = await runToStop('crash');
  const logStreamName = `job/app/${taskArn?.split('/').at(-1)}`;
  const { logStreams } = await logs.describeLogStreams({ logGroupName });
  assert.deepEqual(
    logStreams?.map((stream) => [stream.logStreamName, stream.creationTime]),
    [[logStreamName, startedAt?.getTime()]],
  );

  const get = (nextToken?: string) =>
    logs.getLogEvents({ logGroupName, logStreamName, limit: 1, nextToken });
  const last = await get();
  assert.equal(last.events?.[0]?.message, 'fatal: no DATABASE_URL');
  assert.equal((await get(last.nextBackwardToken)).events?.[0]?.message, 'starting');
  const end = await get(last.nextForwardToken);
  assert.deepEqual([end.events, end.nextForwardToken], [[], last.nextForwardToken]);

  const filter = async (filterPattern: string, startTime = 0) =>
    (await logs.filterLogEvents({ logGroupName, filterPattern, startTime })).events?.map(
      ({ message }) => message?.slice(0, 5),
    );
  assert.deepEqual(await filter('"no DATA" fatal'), ['fatal']);
  assert.deepEqual(await filter('-fatal'), ['start']);
  assert.deepEqual(await filter('?starting ?fatal'), ['start', 'fatal']);
  assert.deepEqual(await filter('', Date.now() + 60_000), []);
  await assert.rejects(filter('{ $.level = 1 }'), /does not support JSON/);
});

test('the resources of a stack are described, without its NoEcho values', async (t) => {
  const { ecs, elb, logs, deploy } = await start(t);
  const Parameters = { Image: { Type: 'String', NoEcho: true } };
  await deploy(
    { ...createWebTemplate({}, { HealthCheckPath: '/up' }), Parameters },
    { Image: 'hidden:1' },
  );
  const { taskDefinition } = await ecs.describeTaskDefinition({ taskDefinition: 'shop' });
  assert.equal(taskDefinition?.containerDefinitions?.[0]?.image, '****');
  assert.equal(
    (await logs.describeLogGroups({ logGroupNamePrefix: 'sh' })).logGroups?.[0]?.retentionInDays,
    7,
  );

  const { LoadBalancers: [{ LoadBalancerArn, DNSName } = {}] = [] } =
    await elb.describeLoadBalancers({ Names: ['shop'] });
  assert.match(DNSName ?? '', /^shop-.*\.elb\./);
  const { TargetGroups: [group] = [] } = await elb.describeTargetGroups({ LoadBalancerArn });
  assert.deepEqual(
    [group?.HealthCheckPath, group?.HealthCheckIntervalSeconds, group?.Matcher],
    ['/up', 30, { HttpCode: '200' }],
  );
  const { Listeners } = await elb.describeListeners({ LoadBalancerArn });
  assert.equal(Listeners?.[0]?.DefaultActions?.[0]?.TargetGroupArn, group?.TargetGroupArn);
  const health = await elb.describeTargetHealth({ TargetGroupArn: group?.TargetGroupArn });
  assert.deepEqual(
    health.TargetHealthDescriptions?.map(({ Target }) => Target?.Port),
    [8080, 8080],
  );
  await assert.rejects(elb.describeTargetGroups({ Names: ['none'] }), {
    name: 'TargetGroupNotFoundException',
  });
});

test('an unhealthy target is described with its reason', async (t) => {
  const images = { 'web:1': { paths: { '/': 503 } } };
  const { ecs, elb, deploy } = await start(t, { images });
  await deploy(createWebTemplate({ DesiredCount: 0, HealthCheckGracePeriodSeconds: 1e6 }));
  await ecs.updateService({ cluster: 'shop', service: 'web', desiredCount: 1 });
  const { TargetGroups: [{ TargetGroupArn } = {}] = [] } = await elb.describeTargetGroups({});
  const { TargetHealth } = await poll(async () =>
    (await elb.describeTargetHealth({ TargetGroupArn })).TargetHealthDescriptions?.find(
      (target) => target.TargetHealth?.State === 'unhealthy',
    ),
  );
  assert.deepEqual(TargetHealth, {
    State: 'unhealthy',
    Reason: 'Target.ResponseCodeMismatch',
    Description: 'Health checks failed with these codes: [503]',
  });
});

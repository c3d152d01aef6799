import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PRESETS, pruneInactive, registerInstances } from '../../../../src/aws/ecs/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcs,
  getEcsApi,
  getEcsContext,
  getEcsState,
  register,
} from '../../../support/ecs-world.ts';

const ARN = 'arn:aws:ecs:us-east-1:000000000000:cluster/main';

function withCluster(more: JsonObject = {}) {
  const world = createEcsWorld();
  const { cluster } = getEcsApi(world).createCluster({ clusterName: 'main', ...more });
  return { world, api: getEcsApi(world), cluster };
}

function describeCluster(world: ReturnType<typeof createEcsWorld>, ...include: string[]) {
  const { clusters } = getEcsApi(world).describeClusters({ clusters: ['main'], include });
  assert(Array.isArray(clusters));
  return clusters[0] as JsonObject;
}

test('CreateCluster returns an ACTIVE cluster with Container Insights disabled by default', () => {
  const { cluster } = withCluster({ tags: [{ key: 'team', value: 'a' }] });
  assert.deepEqual(cluster, {
    clusterArn: ARN,
    clusterName: 'main',
    status: 'ACTIVE',
    registeredContainerInstancesCount: 0,
    runningTasksCount: 0,
    pendingTasksCount: 0,
    activeServicesCount: 0,
    statistics: [],
    tags: [{ key: 'team', value: 'a' }],
    settings: [{ name: 'containerInsights', value: 'disabled' }],
    capacityProviders: [],
    defaultCapacityProviderStrategy: [],
  });
});

test('CreateCluster returns an existing cluster unchanged', () => {
  const { api, cluster } = withCluster({ capacityProviders: ['FARGATE'] });
  assert.deepEqual(api.createCluster({ clusterName: 'main' })['cluster'], cluster);
});

test('1.127: CreateCluster rejects a name with invalid characters', () => {
  const error = catchEcsError(() =>
    getEcsApi(createEcsWorld()).createCluster({ clusterName: 'a b' }),
  );
  const text = 'Cluster name must match ^[a-zA-Z0-9\\-_]{1,255}$, but was a b';
  assert.equal(error, `InvalidParameterException: ${text}`);
});

test('1.9: CreateCluster and DescribeClusters use `default` when no cluster is specified', () => {
  const api = getEcsApi(createEcsWorld());
  assert.match(JSON.stringify(api.describeClusters({})), /"failures":\[\{.*"MISSING"/);
  api.createCluster({});
  assert.match(JSON.stringify(api.describeClusters({})), /"clusterName":"default"/);
});

test('1.8: DescribeClusters lists an unknown cluster under failures', () => {
  const { api } = withCluster();
  const { clusters, failures } = api.describeClusters({ clusters: [ARN, 'none'] });
  assert.equal(Array.isArray(clusters) && clusters.length, 1);
  assert.deepEqual(failures, [{ arn: ARN.replace('main', 'none'), reason: 'MISSING' }]);
});

test('DescribeClusters returns the details listed in `include` and rejects an unknown value', () => {
  const configuration = { executeCommandConfiguration: { logging: 'NONE' } };
  const { world, api } = withCluster({ configuration, tags: [{ key: 'a', value: '1' }] });
  const plain = describeCluster(world);
  assert.deepEqual([plain['settings'], plain['tags'], plain['configuration']], [[], [], undefined]);
  const detailed = describeCluster(world, 'SETTINGS', 'TAGS', 'CONFIGURATIONS', 'STATISTICS');
  assert.deepEqual(detailed['configuration'], configuration);
  assert.deepEqual(detailed['tags'], [{ key: 'a', value: '1' }]);
  assert.equal(Array.isArray(detailed['statistics']) && detailed['statistics'].length, 12);
  const error = catchEcsError(() => api.describeClusters({ include: ['ALL'] }));
  assert.match(error, /^InvalidParameterException: include should be one of \[ATTACHMENTS,/);
});

test('2.4: a cluster counts its tasks and its ACTIVE services', () => {
  const { world } = withCluster();
  register(world, 'web:1');
  createWeb(world, { cluster: 'main', desiredCount: 2 });
  advanceTime(world, 0, {}, PRESETS.aws);
  const starting = describeCluster(world);
  assert.deepEqual([starting['pendingTasksCount'], starting['runningTasksCount']], [2, 0]);
  advanceTime(world, 600_000, {}, PRESETS.aws);
  const counts = describeCluster(world, 'STATISTICS');
  assert.deepEqual([counts['pendingTasksCount'], counts['runningTasksCount']], [0, 2]);
  assert.equal(counts['activeServicesCount'], 1);
  assert.match(
    JSON.stringify(counts['statistics']),
    /"runningFargateTasksCount","value":"2".*"activeFargateServiceCount","value":"1"/,
  );
});

test('UpdateCluster and UpdateClusterSettings change the specified fields', () => {
  const { world, api } = withCluster();
  const settings = [{ name: 'containerInsights', value: 'enabled' }];
  api.updateClusterSettings({ cluster: 'main', settings });
  api.updateCluster({ cluster: ARN, serviceConnectDefaults: { namespace: 'shop' } });
  const after = describeCluster(world, 'SETTINGS');
  assert.deepEqual(after['settings'], settings);
  assert.match(JSON.stringify(after['serviceConnectDefaults']), /:namespace\/ns-\w+"/);
});

const UNKNOWN_CLUSTER_CALLS: readonly (readonly [name: string, call: () => unknown])[] = (() => {
  const api = getEcsApi(createEcsWorld());
  const cluster = 'none';
  return [
    ['UpdateCluster', () => api.updateCluster({ cluster })],
    ['UpdateClusterSettings', () => api.updateClusterSettings({ cluster })],
    ['PutClusterCapacityProviders', () => api.putClusterCapacityProviders({ cluster })],
    ['DeleteCluster', () => api.deleteCluster({ cluster })],
    ['DescribeServices', () => api.describeServices({ cluster, services: ['web'] })],
    ['ListServices', () => api.listServices({ cluster })],
    ['CreateService', () => api.createService({ cluster, serviceName: 'web' })],
    ['RunTask', () => api.runTask({ cluster, taskDefinition: 'web' })],
    ['StopTask', () => api.stopTask({ cluster, task: 'a' })],
    ['DescribeTasks', () => api.describeTasks({ cluster, tasks: ['a'] })],
    ['ListTasks', () => api.listTasks({ cluster })],
  ] as const;
})();

for (const [name, call] of UNKNOWN_CLUSTER_CALLS) {
  test(`1.20: ${name} throws ClusterNotFoundException for an unknown cluster`, () => {
    assert.equal(catchEcsError(call), 'ClusterNotFoundException: Cluster not found.');
  });
}

test('a deleted cluster is INACTIVE and unlisted, can be described, and its name can be reused', () => {
  const { world, api } = withCluster({ tags: [{ key: 'a', value: '1' }] });
  assert.deepEqual(api.listClusters({})['clusterArns'], [ARN]);
  const { cluster } = api.deleteCluster({ cluster: 'main' });
  assert.equal((cluster as JsonObject)['status'], 'INACTIVE');
  assert.deepEqual(api.listClusters({})['clusterArns'], []);
  assert.equal(describeCluster(world)['status'], 'INACTIVE');
  api.createCluster({ clusterName: 'main' });
  assert.deepEqual(describeCluster(world, 'TAGS')['tags'], []);
});

test('1.5: pruneInactive removes an INACTIVE cluster', () => {
  const { world, api } = withCluster();
  api.deleteCluster({ cluster: 'main' });
  pruneInactive(getEcsState(world));
  assert.match(JSON.stringify(api.describeClusters({ clusters: ['main'] })), /MISSING/);
});

test('DeleteCluster fails while a standalone task is running', () => {
  const { world, api } = withCluster();
  const taskDefinition = register(world, 'job:1');
  const networkConfiguration = { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } };
  api.runTask({ cluster: 'main', taskDefinition, launchType: 'FARGATE', networkConfiguration });
  const error = catchEcsError(() => api.deleteCluster({ cluster: 'main' }));
  const text = 'The Cluster cannot be deleted while Tasks are active.';
  assert.equal(error, `ClusterContainsTasksException: ${text}`);
});

test("a service without a launch type uses the cluster's default capacity provider strategy", () => {
  const item = { capacityProvider: 'FARGATE', weight: 1, base: 0 };
  const { world } = withCluster({
    capacityProviders: ['FARGATE'],
    defaultCapacityProviderStrategy: [item],
  });
  register(world, 'web:1');
  const { launchType: _, ...request } = {
    serviceName: 'web',
    taskDefinition: 'web',
    launchType: 'FARGATE',
    desiredCount: 1,
    cluster: 'main',
    networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-1'] } },
  };
  const { service } = getEcsApi(world).createService(request);
  assert.deepEqual((service as JsonObject)['capacityProviderStrategy'], [item]);
  assert.equal((service as JsonObject)['launchType'], undefined);
  advanceTime(world, 0);
  assert.equal(Object.values(getEcsState(world).tasks)[0]?.launchType, 'FARGATE');
  assert.equal(getEcs(world).listServices().length, 1);
});

test('CreateCluster fails if the cluster exists with different settings', () => {
  const { api } = getEcs(createEcsWorld());
  const settings = [{ name: 'containerInsights', value: 'enabled' }];
  api.createCluster({ clusterName: 'main', settings });
  assert.equal(
    catchEcsError(() => api.createCluster({ clusterName: 'main', settings })),
    'ok',
  );
  assert.match(
    catchEcsError(() => api.createCluster({ clusterName: 'main', settings: [] })),
    /^InvalidParameterException: Arguments on this idempotent request are inconsistent/,
  );
});

test('7.19: DeleteCluster fails while container instances are registered', () => {
  const world = createEcsWorld();
  const { api } = getEcs(world);
  api.createCluster({ clusterName: 'main' });
  registerInstances(getEcsContext(world), 'main', [{ cpuUnits: 1_024, memoryMebibytes: 900 }]);
  const remove = () => catchEcsError(() => api.deleteCluster({ cluster: 'main' }));
  assert.match(remove(), /^ClusterContainsContainerInstancesException/);
  const { containerInstanceArns } = api.listContainerInstances({ cluster: 'main' });
  const [containerInstance = ''] = containerInstanceArns as string[];
  api.deregisterContainerInstance({ cluster: 'main', containerInstance });
  assert.equal(remove(), 'ok');
});

const execLogging = (logging: string, logConfiguration?: JsonObject): JsonObject => ({
  configuration: {
    executeCommandConfiguration: { logging, ...(logConfiguration && { logConfiguration }) },
  },
});
const GROUP = { cloudWatchLogGroupName: '/exec' };

for (const [what, request, expected] of [
  ['OVERRIDE with a log group', execLogging('OVERRIDE', GROUP), /^ok$/],
  ['DEFAULT without a log group', execLogging('DEFAULT'), /^ok$/],
  ['DEFAULT with a log group', execLogging('DEFAULT', GROUP), /You must set logging to 'OVERRIDE'/],
  [
    'OVERRIDE without a log group',
    execLogging('OVERRIDE'),
    /A CloudWatch log group name or S3 bucket name must/,
  ],
] as const) {
  test(`1.112: CreateCluster and UpdateCluster validate the ECS Exec logging setting ${what}`, () => {
    const api = getEcsApi(createEcsWorld());
    assert.match(
      catchEcsError(() => api.createCluster(request)),
      expected,
    );
    api.createCluster({ clusterName: 'main' });
    assert.match(
      catchEcsError(() => api.updateCluster({ cluster: 'main', ...request })),
      expected,
    );
  });
}

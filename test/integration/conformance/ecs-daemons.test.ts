import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ECS } from '@aws-sdk/client-ecs';
import type { EcsApi } from '../../../src/aws/ecs/index.ts';
import { filterObjects, getAtPath, type JsonObject } from '../../../src/base/common/index.ts';
import { advanceTime, catchEcsError, createEcsWorld, getEcsApi } from '../../support/ecs-world.ts';
import { startTestServer } from '../../support/serve.ts';

const MINUTES_2 = 120_000;
const NETWORK = { subnets: ['subnet-0a1b2c3d'], securityGroups: ['sg-0a1b2c3d'] };
const PROVIDER = {
  name: 'pool',
  cluster: 'main',
  managedInstancesProvider: {
    infrastructureRoleArn: 'arn:aws:iam::000000000000:role/infrastructure',
    instanceLaunchTemplate: {
      ec2InstanceProfileArn: 'arn:aws:iam::000000000000:instance-profile/ecsInstanceRole',
      networkConfiguration: NETWORK,
    },
  },
};
const toDefinition = (family = 'logs', cpu = 32) => ({
  family,
  containerDefinitions: [{ name: 'shipper', image: 'shipper:1', cpu, memory: 64 }],
});
const get = (response: JsonObject, path: string) =>
  getAtPath(
    response,
    path.split('.').map((step) => (/^\d+$/.test(step) ? Number(step) : step)),
  );
const pluck = (response: JsonObject, list: string, member: string) =>
  filterObjects(response[list]).map((item) => item[member]);

/** Creates a cluster with a Managed Instances provider and a daemon. */
function setUp() {
  const world = createEcsWorld();
  const call = (name: keyof EcsApi, request: JsonObject) => getEcsApi(world)[name](request);
  const fail = (name: keyof EcsApi, request: JsonObject) =>
    catchEcsError(() => call(name, request));
  const register = (family?: string) =>
    String(call('registerDaemonTaskDefinition', toDefinition(family))['daemonTaskDefinitionArn']);
  const clusterArn = String(
    get(call('createCluster', { clusterName: 'main' }), 'cluster.clusterArn'),
  );
  const provider = String(
    get(call('createCapacityProvider', PROVIDER), 'capacityProvider.capacityProviderArn'),
  );
  const first = register();
  const settings = { daemonTaskDefinitionArn: first, capacityProviderArns: [provider] };
  const request = { daemonName: 'logs', clusterArn, ...settings };
  const created = call('createDaemon', request);
  const daemonArn = String(created['daemonArn']);
  const update = (daemonTaskDefinitionArn: string) =>
    call('updateDaemon', { ...settings, daemonArn, daemonTaskDefinitionArn });
  const describe = (path: string) => get(call('describeDaemon', { daemonArn }), `daemon.${path}`);
  const describeDeployment = ({ deploymentArn = '' }: JsonObject, path: string) =>
    get(
      call('describeDaemonDeployments', { daemonDeploymentArns: [deploymentArn] }),
      `daemonDeployments.0.${path}`,
    );
  const wait = (ms = MINUTES_2) => advanceTime(world, ms);
  return {
    call,
    fail,
    register,
    update,
    describe,
    describeDeployment,
    wait,
    clusterArn,
    provider,
    first,
    settings,
    request,
    created,
    daemonArn,
  };
}

test('11.3: a daemon alone launches nothing, and its deployment succeeds (ecs/daemon_deployments_lifecycle_progresses, ecs/daemon_managed_rollout, ecs/e2e_daemon_instance_join_schedules_task_consequence)', () => {
  const { call, describe, describeDeployment, wait, created, daemonArn, provider, clusterArn } =
    setUp();
  assert.deepEqual([created['status'], describe('clusterArn')], ['ACTIVE', clusterArn]);
  assert.deepEqual(
    pluck(call('listDaemonDeployments', { daemonArn }), 'daemonDeployments', 'daemonDeploymentArn'),
    [created['deploymentArn']],
  );
  wait(1000);
  assert.equal(describeDeployment(created, 'status'), 'IN_PROGRESS');
  wait();
  assert.deepEqual(
    [describeDeployment(created, 'status'), describe('status')],
    ['SUCCESSFUL', 'ACTIVE'],
  );
  const arn = String(describeDeployment(created, 'targetDaemonRevision.arn'));
  assert.deepEqual(describe('currentRevisions'), [
    {
      arn,
      capacityProviders: [{ arn: provider, runningCount: 0, withoutDaemonCount: 0 }],
      totalRunningCount: 0,
      totalWithoutDaemonCount: 0,
    },
  ]);
  const cluster = 'main';
  assert.deepEqual(call('listTasks', { cluster }), { taskArns: [] });
  assert.deepEqual(call('listContainerInstances', { cluster }), { containerInstanceArns: [] });
  assert.deepEqual(call('listServices', { cluster }), { serviceArns: [] });
  assert.deepEqual(call('listTaskDefinitions', {}), { taskDefinitionArns: [] });
  const unknown = arn.replace(/[^/]+$/, (id) => id.replace(/\w/g, '1'));
  assert.deepEqual(call('describeDaemonRevisions', { daemonRevisionArns: [unknown] }), {
    daemonRevisions: [],
    failures: [{ arn: unknown, reason: 'MISSING' }],
  });
});

test('11.4: each update has its own deployment and revision, and the last one wins (ecs/concurrent_daemon_update, ecs/daemon_deployment_new_revision_ordering, ecs/daemon_deployment_tracking, ecs/daemon_revisions_history, ecs/daemon_revisions_tracked, ecs/daemon_revisions_tracks_updates, ecs/daemon_update_changes_desired_state)', () => {
  const {
    call,
    register,
    update,
    describe,
    describeDeployment,
    wait,
    created,
    first,
    daemonArn,
    clusterArn,
  } = setUp();
  wait();
  const definitions = [first, register(), register('metrics')];
  const responses = [created, ...definitions.slice(1).map(update)];
  const last = responses.at(-1) ?? {};
  assert.deepEqual(
    [last['status'], describe('deploymentArn'), describe('updatedAt')],
    ['ACTIVE', last['deploymentArn'], last['updatedAt']],
  );
  wait();
  const read = (path: string) => responses.map((one) => String(describeDeployment(one, path)));
  assert.deepEqual(read('status'), ['SUCCESSFUL', 'STOPPED', 'SUCCESSFUL']);
  assert.deepEqual(new Set(read('clusterArn')), new Set([clusterArn]));
  const daemonRevisionArns = read('targetDaemonRevision.arn');
  assert.equal(describe('currentRevisions.0.arn'), daemonRevisionArns[2]);
  const listed = call('listDaemonDeployments', { daemonArn });
  assert.deepEqual(
    pluck(listed, 'daemonDeployments', 'targetDaemonRevisionArn').reverse(),
    daemonRevisionArns,
  );
  const revisions = call('describeDaemonRevisions', { daemonRevisionArns });
  assert.deepEqual(pluck(revisions, 'daemonRevisions', 'daemonTaskDefinitionArn'), definitions);
  const owners = [
    ...pluck(revisions, 'daemonRevisions', 'daemonArn'),
    ...pluck(listed, 'daemonDeployments', 'daemonArn'),
  ];
  assert.deepEqual(new Set(owners), new Set([daemonArn]));
  const times = pluck(revisions, 'daemonRevisions', 'createdAt').map(Number);
  assert.deepEqual(
    times,
    times.toSorted((a, b) => a - b),
  );
});

// ecs/e2e_daemon_rolling_update_across_instances, except for listing the instance
test('11.3, 11.4: a service brings a daemon task, and an update replaces it', () => {
  const { call, register, update, describeDeployment, wait, first } = setUp();
  const cluster = 'main';
  call('registerTaskDefinition', { ...toDefinition('app'), networkMode: 'awsvpc' });
  call('createService', {
    cluster,
    serviceName: 'app',
    taskDefinition: 'app',
    desiredCount: 1,
    capacityProviderStrategy: [{ capacityProvider: 'pool', weight: 1 }],
    networkConfiguration: { awsvpcConfiguration: NETWORK },
  });
  const list = () => call('listTasks', { cluster, daemonName: 'logs' })['taskArns'] ?? [];
  const read = (tasks: ReturnType<typeof list>, member: string) =>
    pluck(call('describeTasks', { cluster, tasks }), 'tasks', member);
  wait();
  const before = list();
  assert.deepEqual(read(before, 'taskDefinitionArn'), [first]);
  const second = register();
  const updated = update(second);
  wait();
  assert.equal(describeDeployment(updated, 'status'), 'SUCCESSFUL');
  assert.deepEqual(read(list(), 'taskDefinitionArn'), [second]);
  assert.deepEqual(read(before, 'lastStatus'), ['STOPPED']);
});

test('11.7: a daemon can be deleted during a deployment, and then disappears (ecs/daemon_create_active_lifecycle, ecs/daemon_describe_after_delete_not_found, ecs/daemon_lifecycle_create_to_delete, ecs/daemon_list_reflects_creation, ecs/daemon_update_after_delete_rejected, ecs/delete_daemon_with_active_deployment_succeeds, ecs/list_daemons_reflects_create_and_delete)', () => {
  const {
    call,
    fail,
    describe,
    describeDeployment,
    wait,
    created,
    daemonArn,
    clusterArn,
    settings,
  } = setUp();
  const list = () => pluck(call('listDaemons', { clusterArn }), 'daemonSummariesList', 'daemonArn');
  assert.deepEqual(list(), [daemonArn]);
  const deleted = call('deleteDaemon', { daemonArn });
  wait(10_000);
  assert.deepEqual(
    [deleted['status'], describe('status')],
    ['DELETE_IN_PROGRESS', 'DELETE_IN_PROGRESS'],
  );
  assert.equal(
    fail('updateDaemon', { daemonArn, ...settings }),
    `InvalidParameterException: ${daemonArn} deletion is in progress`,
  );
  assert.equal(
    describeDeployment(
      { deploymentArn: String(describe('deploymentArn')) },
      'targetDaemonRevision.arn',
    ),
    describeDeployment(created, 'targetDaemonRevision.arn'),
  );
  assert.deepEqual(call('deleteDaemon', { daemonArn }), deleted);
  wait(100_000);
  assert.deepEqual(list(), []);
  assert.equal(
    fail('describeDaemon', { daemonArn }),
    `DaemonNotFoundException: Daemon not found: ${daemonArn}`,
  );
  assert.match(fail('deleteDaemon', { daemonArn }), /^DaemonNotFoundException/);
  assert.equal(
    fail('updateDaemon', { daemonArn, ...settings }),
    'InvalidParameterException: Daemon service not found',
  );
});

test('11.1, 11.2: invalid daemon requests fail with the errors of AWS (ecs/create_daemon_unknown_cluster_rejected, ecs/daemon_deployment_timeout_marks_failed, ecs/daemon_ops_on_missing_cluster_not_found, ecs/describe_daemon_unknown_name_not_found, ecs/op_contract_list_daemons, ecs/invalid_parameter_daemon_taskdef_and_namespace)', () => {
  const { call, fail, request, settings, daemonArn, clusterArn, provider } = setUp();
  const other = { ...request, daemonName: 'other' };
  const elsewhere = { daemonArn: daemonArn.replace('/main/', '/absent/') };
  const noCluster = 'ClusterNotFoundException: Cluster not found.';
  const invalid = 'InvalidParameterException: ';
  const rows: readonly (readonly [keyof EcsApi, JsonObject, string])[] = [
    // ecs/create_daemon_unknown_cluster_rejected
    [
      'createDaemon',
      { ...other, clusterArn: `${clusterArn}2`, capacityProviderArns: [`${provider}2`] },
      noCluster,
    ],
    ['createDaemon', { ...other, capacityProviderArns: [`${provider}2`] }, invalid],
    // ecs/daemon_deployment_timeout_marks_failed
    [
      'createDaemon',
      { ...other, capacityProviderArns: [provider.replace('pool', 'FARGATE')] },
      `${invalid}All capacity providers must be of MANAGED_INSTANCES type for Daemon services`,
    ],
    // ecs/daemon_ops_on_missing_cluster_not_found
    ['deleteDaemon', elsewhere, noCluster],
    ['updateDaemon', { ...elsewhere, ...settings }, noCluster],
    [
      'describeDaemon',
      elsewhere,
      `DaemonNotFoundException: Daemon not found: ${elsewhere.daemonArn}`,
    ],
    // ecs/describe_daemon_unknown_name_not_found
    [
      'describeDaemon',
      { daemonArn: `${daemonArn}2` },
      `DaemonNotFoundException: Daemon not found: ${daemonArn}2`,
    ],
    // ecs/op_contract_list_daemons
    [
      'listDaemons',
      { clusterArn: 'two words' },
      'ServerException: Service Unavailable. Please try again later.',
    ],
    // ecs/invalid_parameter_daemon_taskdef_and_namespace, except for its other two operations
    [
      'registerDaemonTaskDefinition',
      toDefinition('logs', -1),
      `${invalid}Invalid 'cpu' setting for container 'shipper'.`,
    ],
    [
      'describeDaemonTaskDefinition',
      { daemonTaskDefinition: 'two words' },
      `${invalid}Invalid daemon task definition: family must match ^[a-zA-Z0-9\\-_]+$`,
    ],
    [
      'deleteDaemonTaskDefinition',
      { daemonTaskDefinition: 'two words' },
      `${invalid}The Daemon Task Definition is invalid`,
    ],
    [
      'listDaemonTaskDefinitions',
      { maxResults: 0 },
      `${invalid}MaxResults must be a positive number between 1-100.`,
    ],
    ['listDaemonTaskDefinitions', { status: 'ALL' }, invalid],
  ];
  for (const [name, input, expected] of rows)
    assert.equal(fail(name, input).slice(0, expected.length), expected, name);
  const list = (arn: string) =>
    pluck(call('listDaemons', { clusterArn: arn }), 'daemonSummariesList', 'daemonArn');
  assert.deepEqual([list(clusterArn), list(`${clusterArn}2`)], [[daemonArn], []]);
});

test('11.1: serve numbers, lists and deletes daemon task definitions (ecs/daemon_revision_numbers_strictly_increase, ecs/daemon_task_definition_delete_then_describe_inactive, ecs/daemon_task_definition_register_describe_delete, ecs/daemon_task_definition_register_describe_list, ecs/daemon_task_definition_register_lifecycle, ecs/list_daemon_task_definitions_filters, ecs/delete_daemon_task_definition_already_deleted_invalid_parameter, ecs/list_daemon_task_definitions_reflects_registration)', async (t) => {
  const ecs = new ECS((await startTestServer(t)).config);
  const register = async (family: string) =>
    (await ecs.registerDaemonTaskDefinition(toDefinition(family))).daemonTaskDefinitionArn ?? '';
  const list = async (filter: Parameters<ECS['listDaemonTaskDefinitions']>[0]) =>
    (await ecs.listDaemonTaskDefinitions(filter)).daemonTaskDefinitions?.map(
      ({ arn = '' }) => arn.split('daemon-task-definition/')[1],
    );
  const describe = async (daemonTaskDefinition: string) => {
    const { daemonTaskDefinition: found } = await ecs.describeDaemonTaskDefinition({
      daemonTaskDefinition,
    });
    return [
      found?.daemonTaskDefinitionArn,
      found?.family,
      found?.revision,
      found?.status,
      found?.containerDefinitions?.[0]?.image,
    ];
  };
  const first = await register('logs');
  await register('logs');
  const only = await register('metrics');
  assert.deepEqual(await describe('logs:1'), [first, 'logs', 1, 'ACTIVE', 'shipper:1']);
  assert.deepEqual(await list({ family: 'logs' }), ['logs:1', 'logs:2']);
  assert.deepEqual(await list({ familyPrefix: 'met' }), ['metrics:1']);
  assert.deepEqual(await list({ family: 'logs', revision: 'LAST_REGISTERED' }), ['logs:2']);
  for (const arn of [first, first, only]) {
    const deleted = await ecs.deleteDaemonTaskDefinition({ daemonTaskDefinition: arn });
    assert.equal(deleted.daemonTaskDefinitionArn, arn);
  }
  await register('logs');
  assert.deepEqual(await describe(first), [first, 'logs', 1, 'DELETE_IN_PROGRESS', 'shipper:1']);
  assert.deepEqual(await list({}), ['logs:2', 'logs:3']);
  assert.deepEqual(await list({ status: 'DELETE_IN_PROGRESS' }), ['logs:1', 'metrics:1']);
  assert.deepEqual(await list({ status: 'ALL', revision: 'LAST_REGISTERED' }), [
    'logs:3',
    'metrics:1',
  ]);
});

test('serve creates and describes a daemon for the SDK', async (t) => {
  const ecs = new ECS((await startTestServer(t)).config);
  await ecs.createCluster({ clusterName: 'main' });
  const { capacityProvider } = await ecs.createCapacityProvider(PROVIDER);
  const { daemonTaskDefinitionArn } = await ecs.registerDaemonTaskDefinition(toDefinition());
  const { daemonArn, deploymentArn = '' } = await ecs.createDaemon({
    daemonName: 'logs',
    clusterArn: 'main',
    daemonTaskDefinitionArn,
    capacityProviderArns: [capacityProvider?.capacityProviderArn ?? ''],
  });
  assert.equal((await ecs.describeDaemon({ daemonArn })).daemon?.deploymentArn, deploymentArn);
  const { daemonDeployments } = await ecs.describeDaemonDeployments({
    daemonDeploymentArns: [deploymentArn],
  });
  assert.ok(daemonDeployments?.[0]?.createdAt instanceof Date);
  await assert.rejects(ecs.describeDaemon({ daemonArn: `${daemonArn}2` }), {
    name: 'DaemonNotFoundException',
  });
});

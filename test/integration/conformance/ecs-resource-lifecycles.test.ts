import assert from 'node:assert/strict';
import { snapshotTasks } from '../../../src/aws/ecs/tasks/workload-spec.ts';
import type { EnvironmentKey } from '../../../src/base/common/index.ts';
import { createEcsContext } from '../../../src/runtime/world/index.ts';
import {
  APP,
  ARN,
  type EcsClient,
  FARGATE_SIZE,
  INVALID,
  NO_CLUSTER,
  ON_FARGATE,
  UNKNOWN_ID,
  verified,
} from '../../support/ecs-api.ts';

const MAIN = `${ARN}:cluster/main`;
const INSIGHTS = { name: 'containerInsights' };
const BAD_VALUE = `${INVALID}: Invalid setting 'value'`;
const insights = (value: string) => ({ ...INSIGHTS, value });
const expectCluster = ({ call }: EcsClient, expected: object) =>
  call('DescribeClusters', { clusters: [MAIN], include: ['SETTINGS'] }, { clusters: [expected] });

/** Sends the requests without waiting for the answers in between. */
const race = ({ call }: EcsClient, operation: string, inputs: object[]) =>
  Promise.all(inputs.map((input) => call(operation, input)));

verified(
  'ECS 6.152: the last valid account setting is listed',
  [
    'ecs/account_setting_put_and_list',
    'ecs/put_account_setting_invalid_value_fails',
    'ecs/concurrent_account_setting_writes',
  ],
  async (ecs) => {
    const expectListed = (effectiveSettings: boolean, ...values: string[]) =>
      ecs.call(
        'ListAccountSettings',
        { ...INSIGHTS, effectiveSettings },
        { settings: values.map(insights) },
      );
    await expectListed(true, 'disabled');
    await race(ecs, 'PutAccountSettingDefault', ['enabled', 'enhanced'].map(insights));
    await expectListed(true, 'enhanced');
    const answers = await race(ecs, 'PutAccountSetting', ['enhanced', 'enabled'].map(insights));
    assert.equal(answers[1].setting.value, 'enabled');
    await ecs.rejects('PutAccountSetting', insights('yes'), BAD_VALUE);
    for (const isEffective of [true, false]) await expectListed(isEffective, 'enabled');
    await ecs.call('DeleteAccountSetting', INSIGHTS);
    await expectListed(false);
    const missing = `${INVALID}: Referenced setting doesn't exist`;
    await ecs.rejects('DeleteAccountSetting', INSIGHTS, missing);
  },
);

verified(
  'a cluster is listed from its creation to its deletion',
  [
    'ecs/cluster_delete_nonexistent_fails',
    'ecs/cluster_delete_removes_from_active',
    'ecs/list_clusters_reflects_state',
    'ecs/list_container_instances_empty_for_new_cluster',
  ],
  async (ecs) => {
    await expectCluster(ecs, { status: 'ACTIVE', registeredContainerInstancesCount: 0 });
    await ecs.call('ListContainerInstances', {}, { containerInstanceArns: [] });
    await ecs.call('ListClusters', {}, { clusterArns: [MAIN] });
    await ecs.call('DeleteCluster', {}, { cluster: { status: 'INACTIVE' } });
    await expectCluster(ecs, { status: 'INACTIVE' });
    await ecs.call('ListClusters', {}, { clusterArns: [] });
    await ecs.rejects('DeleteCluster', { cluster: 'other' }, NO_CLUSTER);
  },
);

verified(
  'ECS 6.150: the settings of a deleted cluster cannot change',
  ['ecs/cluster_lifecycle_active_to_deleted'],
  async (ecs) => {
    await expectCluster(ecs, { status: 'ACTIVE', clusterName: 'main' });
    await ecs.call('DeleteCluster', { cluster: MAIN }, { cluster: { status: 'INACTIVE' } });
    await ecs.rejects(
      'UpdateClusterSettings',
      { cluster: MAIN, settings: [insights('enabled')] },
      'ClientException: Cluster main is not in ACTIVE state',
    );
  },
);

verified(
  'ECS 6.152: a cluster keeps its last valid setting',
  ['ecs/concurrent_cluster_settings_update'],
  async (ecs) => {
    const toRequest = (value: string) => ({ settings: [insights(value)] });
    await race(ecs, 'UpdateClusterSettings', ['enabled', 'enhanced'].map(toRequest));
    await ecs.rejects('UpdateClusterSettings', toRequest('yes'), BAD_VALUE);
    await expectCluster(ecs, toRequest('enhanced'));
  },
);

verified(
  'a page holds at most 100 clusters',
  ['ecs/list_clusters_maxresults_above_hundred_rejected'],
  async ({ call, rejects }) => {
    await call('ListClusters', { maxResults: 100 }, { clusterArns: [MAIN] });
    const error = `${INVALID}: Max results can not be greater than 100`;
    await rejects('ListClusters', { maxResults: 101 }, error);
  },
);

verified(
  'simultaneous changes to different tags both apply',
  ['ecs/concurrent_tag_operations'],
  async ({ call, rejects }) => {
    const change = { resourceArn: MAIN, tags: [{ key: 'team', value: 'b' }], tagKeys: ['draft'] };
    const operations = ['TagResource', 'UntagResource'];
    const tags = ['team', 'draft'].map((key) => ({ key, value: 'a' }));
    await call('TagResource', { resourceArn: MAIN, tags });
    for (const operation of operations)
      await rejects(operation, { ...change, resourceArn: `${ARN}:cluster/other` }, NO_CLUSTER);
    await Promise.all(operations.map((operation) => call(operation, change)));
    await call('ListTagsForResource', { resourceArn: MAIN }, { tags: change.tags });
  },
);

const autoScalingGroupArn =
  'arn:aws:autoscaling:us-east-1:123456789012:autoScalingGroup:1f0c7a52-6a3e-4f0b-9d55-2b1e0c3d4a5b:autoScalingGroupName/hosts';
const toPool = (managedScaling: object, more: object = {}) => ({
  name: 'pool',
  autoScalingGroupProvider: { managedScaling, ...more },
});
const expectPool = ({ call }: EcsClient, expected: object) =>
  call(
    'DescribeCapacityProviders',
    { capacityProviders: ['pool'] },
    { capacityProviders: [expected] },
  );

verified(
  'an update of managed scaling keeps the rest of a capacity provider',
  [
    'ecs/capacity_provider_update_changes_managed_scaling',
    'ecs/capacity_provider_lifecycle_active_to_inactive',
  ],
  async (ecs) => {
    const toScaling = (targetCapacity: number, size: number) => ({
      status: 'ENABLED',
      targetCapacity,
      minimumScalingStepSize: size,
      maximumScalingStepSize: size * size,
    });
    const request = toPool(toScaling(90, 1), { autoScalingGroupArn });
    const { capacityProvider } = await ecs.call('CreateCapacityProvider', request);
    await expectPool(ecs, { ...request, status: 'ACTIVE' });
    await ecs.call('UpdateCapacityProvider', toPool(toScaling(60, 3)));
    const { managedScaling: _, ...kept } = capacityProvider.autoScalingGroupProvider;
    const { capacityProviderArn } = capacityProvider;
    await expectPool(ecs, {
      capacityProviderArn,
      status: 'ACTIVE',
      ...toPool(toScaling(60, 3), kept),
    });
    await ecs.call('DeleteCapacityProvider', { capacityProvider: 'pool' });
    await expectPool(ecs, { status: 'INACTIVE' });
  },
);

verified(
  'a capacity provider accepts simultaneous updates and an association',
  [
    'ecs/concurrent_capacity_provider_association',
    'ecs/concurrent_capacity_provider_update_contention',
  ],
  async (ecs) => {
    const toUpdate = (targetCapacity: number) => toPool({ status: 'ENABLED', targetCapacity });
    const capacityProviders = ['pool'];
    const defaultCapacityProviderStrategy = [{ capacityProvider: 'pool', weight: 1 }];
    await ecs.call('CreateCapacityProvider', toPool({}, { autoScalingGroupArn }));
    await Promise.all([
      ecs.call('PutClusterCapacityProviders', {
        capacityProviders,
        defaultCapacityProviderStrategy,
      }),
      ...[40, 80]
        .map(toUpdate)
        .map((input) => ecs.call('UpdateCapacityProvider', input, { capacityProvider: input })),
    ]);
    await expectCluster(ecs, { capacityProviders });
    await expectPool(ecs, { ...toUpdate(80), updateStatus: 'UPDATE_COMPLETE' });
  },
);

const expectInstance = ({ call }: EcsClient, containerInstanceArn: string, expected: object) =>
  call(
    'DescribeContainerInstances',
    { containerInstances: [containerInstanceArn] },
    { containerInstances: [{ containerInstanceArn, ...expected }], failures: [] },
  );
const expectTier = ({ call }: EcsClient, ...attributes: object[]) =>
  call(
    'ListAttributes',
    { targetType: 'container-instance', attributeName: 'tier' },
    { attributes },
  );

verified(
  'an attribute is listed until it is deleted by name',
  [
    'ecs/attribute_put_list_delete_roundtrip',
    'ecs/attributes_put_list_delete_lifecycle',
    'ecs/delete_attributes_removes_attribute',
    'ecs/put_attributes_target_not_found_rejected',
  ],
  async (ecs) => {
    const targetId = await ecs.addInstance();
    const attribute = { name: 'tier', value: 'gold', targetId };
    const id = '11111111-2222-3333-4444-555555555555';
    await ecs.rejects(
      'PutAttributes',
      { attributes: [{ ...attribute, targetId: `${ARN}:container-instance/main/${id}` }] },
      `TargetNotFoundException: Container instance ${id} not found.`,
    );
    await expectTier(ecs);
    await ecs.call('PutAttributes', { attributes: [attribute] });
    await ecs.rejects(
      'DeleteAttributes',
      { attributes: [attribute] },
      `${INVALID}: Attribute values are not an accepted for this request`,
    );
    await expectTier(ecs, attribute);
    await ecs.call('DeleteAttributes', { attributes: [{ name: 'tier', targetId }] });
    await expectTier(ecs);
    await expectInstance(ecs, targetId, { status: 'ACTIVE' });
  },
);

verified(
  'ECS 7.19: an instance changes its status until it is deregistered',
  [
    'ecs/concurrent_container_instance_state_update',
    'ecs/container_instance_deregister_removes_from_list',
    'ecs/container_instance_register_deregister_lifecycle',
    'ecs/container_instance_register_state_deregister',
  ],
  async (ecs) => {
    const [arn, other] = [await ecs.addInstance('i-0aa1'), await ecs.addInstance('i-0bb2')];
    const setStatus = (status: string, failures: object[] = []) =>
      ecs.call(
        'UpdateContainerInstancesState',
        { containerInstances: [arn], status },
        { containerInstances: failures.length > 0 ? [] : [{ status }], failures },
      );
    await ecs.call('ListContainerInstances', {}, { containerInstanceArns: [arn, other] });
    await expectInstance(ecs, arn, { status: 'ACTIVE', ec2InstanceId: 'i-0aa1' });
    await Promise.all([setStatus('ACTIVE'), setStatus('DRAINING')]);
    await expectInstance(ecs, arn, { status: 'DRAINING' });
    await ecs.call(
      'DeregisterContainerInstance',
      { containerInstance: arn },
      { containerInstance: { containerInstanceArn: arn } },
    );
    await expectInstance(ecs, arn, { status: 'INACTIVE' });
    await ecs.call('ListContainerInstances', {}, { containerInstanceArns: [other] });
    await setStatus('DRAINING', [{ arn: arn.replace('/main', ''), reason: 'INACTIVE' }]);
  },
);

verified(
  'deregistering an instance with a pending task needs force',
  ['ecs/deregister_container_instance_with_running_tasks_requires_force'],
  async (ecs) => {
    const containerInstance = await ecs.addInstance();
    await ecs.register();
    const start = { taskDefinition: 'web', containerInstances: [containerInstance] };
    await ecs.call('StartTask', start, { failures: [] });
    const error = `${INVALID}: Found running tasks on the instance.`;
    await ecs.rejects('DeregisterContainerInstance', { containerInstance }, error);
    await expectInstance(ecs, containerInstance, { status: 'ACTIVE', pendingTasksCount: 1 });
    await ecs.call(
      'DeregisterContainerInstance',
      { containerInstance, force: true },
      { containerInstance: { status: 'INACTIVE' } },
    );
    await ecs.call('ListContainerInstances', {}, { containerInstanceArns: [] });
  },
);

const SECRET = `arn:aws:secretsmanager:us-east-1:123456789012:secret:${'Zm9v_-9'.repeat(56)}`;
const TEXTS = ['größe 設定 🐳 שלום', 'a\nb\t"c" d\\e o\u0308'];

for (const [sources, container, task] of [
  [
    [
      'ecs/container_environment_unicode_value_round_trip',
      'ecs/register_taskdef_unicode_env_var_round_trip',
      'ecs/register_taskdef_unicode_env_vars_round_trip',
    ],
    { environment: TEXTS.map((value, index) => ({ name: `TEXT${index}`, value })) },
    {},
  ],
  [
    ['ecs/container_secret_base64_payload_round_trip'],
    { secrets: [{ name: 'KEY', valueFrom: SECRET }] },
    { executionRoleArn: 'arn:aws:iam::123456789012:role/execution' },
  ],
  [
    ['ecs/register_task_definition_ec2_linux_parameters_round_trip'],
    {
      linuxParameters: {
        capabilities: { add: ['NET_ADMIN'] },
        tmpfs: [{ containerPath: '/cache', size: 32, mountOptions: ['noexec', 'nosuid'] }],
        devices: [{ hostPath: '/dev/zero', containerPath: '/dev/zero', permissions: ['read'] }],
      },
    },
    {},
  ],
] as const) {
  verified(`a container keeps its ${Object.keys(container)}`, sources, async ({ call }) => {
    const definition = { ...task, family: 'web', containerDefinitions: [{ ...APP, ...container }] };
    await call('RegisterTaskDefinition', definition, { taskDefinition: definition });
    await call('DescribeTaskDefinition', { taskDefinition: 'web' }, { taskDefinition: definition });
  });
}

verified(
  'simultaneous registrations get consecutive revisions',
  [
    'ecs/concurrent_task_definition_registration',
    'ecs/server_side_task_definition_revision_numbering_under_concurrent_load',
  ],
  async ({ call, register }) => {
    const revisions = [1, 2, 3, 4];
    const taskDefinitionArns = revisions.map((number) => `${ARN}:task-definition/web:${number}`);
    const registered = await Promise.all(revisions.map(() => register()));
    await call('ListTaskDefinitions', { familyPrefix: 'web', sort: 'ASC' }, { taskDefinitionArns });
    for (const [index, taskDefinition] of registered.entries()) {
      assert.equal(taskDefinition.revision, revisions[index]);
      const input = { taskDefinition: taskDefinitionArns[index] };
      await call('DescribeTaskDefinition', input, { taskDefinition });
    }
    assert.equal((await register()).revision, 5);
  },
);

verified(
  'only a deregistered revision can be deleted',
  ['ecs/delete_active_task_definition_rejected'],
  async ({ call, register }) => {
    const { taskDefinitionArn: arn } = await register(FARGATE_SIZE);
    const reason =
      'The specified task definition is still in ACTIVE status. Please deregister the target and try again.';
    const remove = async (status: string, expected: object) => {
      await call('DeleteTaskDefinitions', { taskDefinitions: [arn] }, expected);
      await call('DescribeTaskDefinition', { taskDefinition: arn }, { taskDefinition: { status } });
    };
    await remove('ACTIVE', { taskDefinitions: [], failures: [{ arn, reason }] });
    await call('DeregisterTaskDefinition', { taskDefinition: arn });
    const status = 'DELETE_IN_PROGRESS';
    await remove(status, { taskDefinitions: [{ taskDefinitionArn: arn, status }], failures: [] });
  },
);

verified(
  'ECS 6.154: simultaneous requests with one token start one task',
  [
    'ecs/concurrent_run_task_idempotent_token',
    'ecs/run_task_client_token_idempotency_concurrent',
    'ecs/run_task_client_token_idempotent_concurrent',
    'ecs/list_tasks_filters_by_desired_status',
  ],
  async ({ call, register, run }) => {
    await register(FARGATE_SIZE);
    const arns = await Promise.all([1, 2, 3].map(() => run({ ...ON_FARGATE, clientToken: 'a' })));
    assert.equal(new Set(arns).size, 1);
    await call('ListTasks', { desiredStatus: 'RUNNING' }, { taskArns: [arns[0]] });
    await call('ListTasks', { desiredStatus: 'STOPPED' }, { taskArns: [] });
  },
);

verified(
  'a task reports its command override',
  ['ecs/run_task_container_override_base64_payload_preserved'],
  async ({ describeTask, register, run }) => {
    await register(FARGATE_SIZE);
    const overrides = { containerOverrides: [{ name: 'app', command: ['echo', 'ab+/cQ=='] }] };
    await describeTask(await run({ ...ON_FARGATE, overrides }), { overrides });
  },
);

/** What the runtime receives for each task. test/docker/container-process.test.ts runs the containers. */
function listContainers({ account: { world } }: EcsClient) {
  const context = createEcsContext(world, Object.keys(world.accounts)[0] as EnvironmentKey);
  return snapshotTasks(context).map(({ spec }) => spec.containers);
}

verified(
  'an environment override replaces the value for one task',
  ['ecs/run_task_environment_override_injected'],
  async (ecs) => {
    const [own, other] = ['a', 'b'].map((value) => [{ name: 'MODE', value }]);
    const override = (name: string) => ({
      overrides: { containerOverrides: [{ name, environment: other }] },
    });
    await ecs.register(FARGATE_SIZE, { environment: own });
    await ecs.rejects(
      'RunTask',
      { taskDefinition: 'web', ...ON_FARGATE, ...override('job') },
      `${INVALID}: Override for container named job is not a container in the TaskDefinition.`,
    );
    await ecs.run();
    await ecs.describeTask(await ecs.run({ ...ON_FARGATE, ...override('app') }), override('app'));
    assert.deepEqual(
      listContainers(ecs).map(([app]) => app?.environment),
      [own, other],
    );
  },
);

verified(
  'a container has its own directory, user and limits',
  ['ecs/container_workdir_user_and_ulimit_apply_inside_the_running_container'],
  async (ecs) => {
    const ulimits = [{ name: 'nofile', softLimit: 600, hardLimit: 900 }];
    await ecs.register(
      FARGATE_SIZE,
      { workingDirectory: '/srv', user: '70', ulimits },
      { name: 'plain' },
    );
    await ecs.run();
    const found = listContainers(ecs)
      .flat()
      .map((it) => [it.workingDirectory, it.user, it.settings?.ulimits]);
    assert.deepEqual(found, [
      ['/srv', '70', ulimits],
      [undefined, undefined, undefined],
    ]);
  },
);

verified(
  'DescribeTasks needs an existing cluster',
  ['ecs/describe_tasks_nonexistent_cluster_rejected'],
  async ({ call, rejects }) => {
    const tasks = [UNKNOWN_ID];
    await call('DescribeTasks', { tasks }, { tasks: [], failures: [{ reason: 'MISSING' }] });
    await rejects('DescribeTasks', { cluster: 'other', tasks }, NO_CLUSTER);
  },
);

for (const [source, prefix] of [
  ['ecs/describe_tasks_id_list_bounds_rejected', 'a'.repeat(29)],
  ['ecs/describe_tasks_over_hundred_ids_rejected', '11111111-2222-3333-4444-555555555'],
] as const) {
  verified('DescribeTasks takes 1 to 100 IDs', [source], async ({ call, rejects }) => {
    const ids = Array.from({ length: 101 }, (_, index) => `${prefix}${100 + index}`);
    const tasks = ids.slice(1);
    const failures = tasks.map((id) => ({ arn: `${ARN}:task/${id}`, reason: 'MISSING' }));
    await call('DescribeTasks', { tasks }, { tasks: [], failures });
    const tooMany = `${INVALID}: taskIds can have at most 100 items.`;
    await rejects('DescribeTasks', { tasks: ids }, tooMany);
    await rejects('DescribeTasks', { tasks: [] }, `${INVALID}: Tasks cannot be empty.`);
  });
}

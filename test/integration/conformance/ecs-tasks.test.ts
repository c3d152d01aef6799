import assert from 'node:assert/strict';
import { findCredentialsRole } from '../../../src/aws/ecs/index.ts';
import { type EnvironmentKey, extractName, type TaskId } from '../../../src/base/common/index.ts';
import { createEcsContext } from '../../../src/runtime/world/index.ts';
import {
  ARN,
  CLIENT,
  type EcsClient,
  FARGATE_SIZE,
  INVALID,
  NETWORK,
  NO_CLUSTER,
  ON_FARGATE,
  UNKNOWN_ID,
  verified,
} from '../../support/ecs-api.ts';

const override = (change: object) => ({
  overrides: { containerOverrides: [{ name: 'app', ...change }] },
});
const onProvider = (capacityProvider: string) => ({
  launchType: undefined,
  capacityProviderStrategy: [{ capacityProvider, weight: 1 }],
});
const associate = ({ call }: EcsClient, ...capacityProviders: string[]) =>
  call('PutClusterCapacityProviders', { capacityProviders, defaultCapacityProviderStrategy: [] });
const CHECK = { command: ['CMD', 'check'], interval: 5, timeout: 2, retries: 2 };

/** The sources, changes to a valid request that are rejected, the error, and changes that are accepted. */
const REJECTED_RUNS: [string[], object, string, object?][] = [
  [
    ['ecs/run_task_awsvpc_missing_network_config_rejected'],
    { networkConfiguration: undefined },
    `${INVALID}: Network Configuration must be provided when networkMode 'awsvpc' is specified.`,
  ],
  [
    ['ecs/run_task_container_override_exceeds_taskdef_limits_rejected'],
    override({ memory: 513 }),
    `${INVALID}: 'memory' setting for container 'app' is greater than for task.`,
    override({ memory: 64 }),
  ],
  [
    ['ecs/run_task_cpu_override_exceeds_taskdef_limit_rejected'],
    override({ cpu: 257 }),
    `${INVALID}: Sum of container 'cpu' greater than task 'cpu'.`,
    override({ cpu: 256 }),
  ],
  [
    ['ecs/run_task_cpu_memory_out_of_range_rejected'],
    { overrides: { cpu: '256', memory: '4096' } },
    `${INVALID}: No Fargate configuration exists for given values.`,
    { overrides: { cpu: '512', memory: '4096' } },
  ],
  [
    ['ecs/run_task_missing_task_definition_rejected'],
    { taskDefinition: 'api' },
    `${CLIENT}: TaskDefinition not found.`,
  ],
  [
    ['ecs/run_task_nonexistent_taskdef_fails'],
    { taskDefinition: 'api:1' },
    `${CLIENT}: TaskDefinition not found.`,
  ],
  [
    ['ecs/run_task_overrides_unknown_container_name_rejected'],
    override({ name: 'proxy' }),
    `${INVALID}: Override for container named proxy is not a container in the TaskDefinition.`,
    override({ command: ['migrate'] }),
  ],
  [
    ['ecs/run_task_platform_incompatibility_rejected'],
    { platformVersion: '1.3.0' },
    'AccessDeniedException: You do not have authorization to access the specified platform.',
    { platformVersion: 'LATEST' },
  ],
  [
    ['ecs/run_task_with_inactive_taskdef_rejected'],
    { taskDefinition: 'web:1' },
    `${INVALID}: TaskDefinition is inactive`,
  ],
  [
    ['ecs/runtask_incompatible_launch_type_rejected'],
    { taskDefinition: 'bridge', networkConfiguration: undefined },
    `${INVALID}: Task definition does not support launch_type FARGATE.`,
  ],
  [
    [
      'ecs/run_task_launch_type_and_capacity_provider_conflict_rejected',
      'ecs/run_task_capacity_provider_strategy_conflict_rejected',
    ],
    { ...onProvider('FARGATE'), launchType: 'FARGATE' },
    `${INVALID}: You may choose a capacity provider or a launch type but not both.`,
  ],
  [
    ['ecs/put_cluster_capacity_providers_unassociated_provider_used_in_strategy_rejected'],
    onProvider('FARGATE_SPOT'),
    `${INVALID}: The specified capacity provider strategy cannot contain a capacity provider that is not associated with the cluster. Associate the capacity provider with the cluster or specify a valid capacity provider and try again.`,
    onProvider('FARGATE'),
  ],
];

for (const [sources, change, error, accepted = {}] of REJECTED_RUNS) {
  verified(`ECS 6.155: RunTask starts no task after ${error}`, sources, async (ecs) => {
    await associate(ecs, 'FARGATE');
    await ecs.register({
      family: 'bridge',
      networkMode: 'bridge',
      requiresCompatibilities: ['EC2'],
    });
    await ecs.register(FARGATE_SIZE);
    await ecs.register(FARGATE_SIZE);
    await ecs.call('DeregisterTaskDefinition', { taskDefinition: 'web:1' });
    await ecs.rejects('RunTask', { taskDefinition: 'web', ...ON_FARGATE, ...change }, error);
    await ecs.call('ListTasks', {}, { taskArns: [] });
    const task = await ecs.run({ ...ON_FARGATE, ...accepted });
    await ecs.wait();
    await ecs.describeTask(task, { lastStatus: 'RUNNING' });
  });
}

verified(
  'task operations need an existing cluster',
  [
    'ecs/task_ops_on_missing_cluster_not_found',
    'ecs/op_contract_start_task',
    'ecs/run_task_nonexistent_cluster_fails',
  ],
  async ({ call, register, rejects }) => {
    await register();
    const request = {
      taskDefinition: 'web',
      task: UNKNOWN_ID,
      tasks: [UNKNOWN_ID],
      containerInstances: [`${ARN}:container-instance/main/${UNKNOWN_ID}`],
    };
    for (const operation of ['RunTask', 'StartTask', 'StopTask', 'DescribeTasks', 'ListTasks']) {
      await rejects(operation, { ...request, cluster: 'other' }, NO_CLUSTER);
    }
    await call('StartTask', request, {
      tasks: [],
      failures: [{ arn: /container-instance\/.*f{32}$/, reason: 'MISSING' }],
    });
  },
);

verified(
  'StopTask rejects a task of another account',
  ['ecs/stop_task_nonexistent_fails'],
  ({ rejects }) =>
    rejects(
      'StopTask',
      { task: `arn:aws:ecs:us-east-1:999999999999:task/main/${UNKNOWN_ID}` },
      `${INVALID}: AccountIDs mismatch`,
    ),
);

verified(
  'ListTasks needs an existing service',
  ['ecs/list_tasks_nonexistent_service_filter_rejected'],
  async ({ call, register, rejects }) => {
    await rejects(
      'ListTasks',
      { serviceName: 'web' },
      'ServiceNotFoundException: Service not found.',
    );
    await register();
    await call('CreateService', { serviceName: 'web', taskDefinition: 'web', desiredCount: 0 });
    await call('ListTasks', { serviceName: 'web' }, { taskArns: [] });
  },
);

verified(
  'a task runs until StopTask, and is listed and counted accordingly',
  [
    'ecs/run_task_creates_task_with_expected_state',
    'ecs/run_task_fargate_lifecycle_to_stopped',
    'ecs/run_task_lifecycle_transitions',
    'ecs/op_contract_stop_task',
    'ecs/stop_task_sets_desired_stopped',
    'ecs/op_contract_list_tasks',
    'ecs/cluster_task_counts_exact_through_run_and_stop',
    'ecs/task_describe_missing_reason',
  ],
  async ({ call, describeTask, register, run, wait }) => {
    const count = (runningTasksCount: number) =>
      call(
        'DescribeClusters',
        { clusters: ['main'] },
        { clusters: [{ runningTasksCount, pendingTasksCount: 0 }] },
      );
    const { taskDefinitionArn } = await register(FARGATE_SIZE);
    const task = await run(ON_FARGATE, {
      desiredStatus: 'RUNNING',
      lastStatus: /^(PROVISIONING|PENDING)$/,
      taskDefinitionArn,
      clusterArn: `${ARN}:cluster/main`,
    });
    await wait();
    const unknown = `${ARN}:task/main/${UNKNOWN_ID}`;
    await call(
      'DescribeTasks',
      { tasks: [task, unknown] },
      {
        tasks: [{ lastStatus: 'RUNNING', containers: [{ lastStatus: 'RUNNING' }] }],
        failures: [{ arn: unknown, reason: 'MISSING' }],
      },
    );
    await call('ListTasks', { desiredStatus: 'RUNNING' }, { taskArns: [task] });
    await count(1);
    await call('StopTask', { task, reason: 'maintenance' }, { task: { desiredStatus: 'STOPPED' } });
    await wait();
    await describeTask(task, {
      lastStatus: 'STOPPED',
      stopCode: 'UserInitiated',
      stoppedReason: 'maintenance',
      stoppedAt: /Z$/,
    });
    await call('ListTasks', { desiredStatus: 'RUNNING' }, { taskArns: [] });
    await call('ListTasks', { desiredStatus: 'STOPPED' }, { taskArns: [task] });
    await count(0);
  },
);

verified(
  'a completed task leaves the cluster empty',
  ['ecs/e2e_run_task_to_completion_and_cluster_cleanup'],
  async ({ call, describeTask, register, run, wait }) => {
    await register(FARGATE_SIZE, { image: 'done:1' });
    const task = await run();
    await wait();
    await describeTask(task, {
      stopCode: 'EssentialContainerExited',
      containers: [{ exitCode: 0 }],
    });
    await call('DeleteCluster', {}, { cluster: { status: 'INACTIVE', runningTasksCount: 0 } });
  },
);

const waitsFor = (condition: string, image = 'fails:1') => [
  { name: 'first', image, essential: false },
  { image: 'done:1', dependsOn: [{ containerName: 'first', condition }] },
];

/** The sources, the behavior, the containers, and the task after three minutes. */
const OUTCOMES: [string[], string, object[], object][] = [
  [
    ['ecs/essential_container_exit_stops_task_and_sidecar'],
    'the exit of a nonessential container leaves the task running',
    [{}, { name: 'job', image: 'done:1', essential: false }],
    {
      lastStatus: 'RUNNING',
      containers: [{ lastStatus: 'RUNNING' }, { lastStatus: 'STOPPED', exitCode: 0 }],
    },
  ],
  [
    ['ecs/essential_container_exit_stops_task_and_sidecar'],
    'the exit of an essential container stops the others',
    [{ image: 'fails:1' }, { name: 'proxy', essential: false }],
    {
      stopCode: 'EssentialContainerExited',
      stoppedReason: 'Essential container in task exited',
      containers: [{ exitCode: 7 }, { lastStatus: 'STOPPED' }],
    },
  ],
  [
    ['ecs/container_depends_on_complete_admits_nonzero_exit_unlike_success'],
    'COMPLETE accepts any exit code',
    waitsFor('COMPLETE'),
    { stopCode: 'EssentialContainerExited', containers: [{ exitCode: 7 }, { exitCode: 0 }] },
  ],
  [
    [
      'ecs/container_depends_on_complete_admits_nonzero_exit_unlike_success',
      'ecs/container_depends_on_success_gates_dependent_start',
    ],
    'ECS 6.23: a container that waits in vain for SUCCESS has no exit code',
    waitsFor('SUCCESS'),
    {
      stopCode: 'TaskFailedToStart',
      containers: [{ exitCode: 7 }, { lastStatus: 'STOPPED', exitCode: undefined }],
    },
  ],
  [
    ['ecs/run_task_with_an_unpullable_image_reports_failed_to_start_not_running'],
    'a task without its image never starts',
    [{ image: 'absent:1' }],
    {
      stopCode: 'TaskFailedToStart',
      stoppedReason: /absent:1/,
      startedAt: undefined,
      containers: [{ exitCode: undefined }],
    },
  ],
  [
    ['ecs/container_health_check_transitions_healthy_and_unhealthy'],
    'a passing check makes the task HEALTHY',
    [{ healthCheck: CHECK }],
    { lastStatus: 'RUNNING', healthStatus: 'HEALTHY', containers: [{ healthStatus: 'HEALTHY' }] },
  ],
  [
    ['ecs/container_health_check_transitions_healthy_and_unhealthy'],
    'an UNHEALTHY standalone task keeps running',
    [
      { image: 'sick:1', healthCheck: CHECK },
      { name: 'proxy', essential: false },
    ],
    {
      lastStatus: 'RUNNING',
      containers: [{ healthStatus: 'UNHEALTHY' }, { healthStatus: 'UNKNOWN' }],
    },
  ],
];

for (const [sources, title, containers, expected] of OUTCOMES) {
  verified(title, sources, async ({ describeTask, register, run, wait }) => {
    await register(FARGATE_SIZE, ...containers);
    const task = await run();
    await wait();
    await describeTask(task, expected);
  });
}

verified(
  'HEALTHY waits for the health check, and START does not',
  ['ecs/container_depends_on_healthy_waits_for_the_health_check_to_pass'],
  async ({ describeTask, register, run, wait }) => {
    const start = async (condition: string) => {
      const [first, app = {}] = waitsFor(condition, 'web:1');
      await register(FARGATE_SIZE, { ...first, healthCheck: { ...CHECK, interval: 20 } }, app);
      return run();
    };
    const [waiting, eager] = [await start('HEALTHY'), await start('START')];
    await wait();
    const late = await describeTask(waiting, {
      containers: [{ healthStatus: 'HEALTHY' }, { exitCode: 0 }],
    });
    assert(
      Date.parse(late.startedAt) - Date.parse((await describeTask(eager)).startedAt) >= 20_000,
    );
  },
);

verified(
  'failed checks count only after the start period',
  ['ecs/health_check_start_period_suppresses_unhealthy_then_expires'],
  async ({ describeTask, register, run, wait }) => {
    await register(FARGATE_SIZE, { image: 'sick:1', healthCheck: { ...CHECK, startPeriod: 200 } });
    const task = await run();
    await wait();
    await describeTask(task, { healthStatus: 'UNKNOWN' });
    await wait();
    await describeTask(task, {
      lastStatus: 'RUNNING',
      healthStatus: 'UNHEALTHY',
      containers: [{ healthStatus: 'UNHEALTHY' }],
    });
  },
);

verified(
  'ECS 6.153: an awsvpc task has a network interface in its subnet',
  [
    'ecs/awsvpc_task_attachment_details_match_network_configuration',
    'ecs/eni_attachment_reaches_attached',
  ],
  async ({ account, describeTask, register, run, wait }) => {
    const { other } = Object.values(account.world.accounts)[0] ?? assert.fail();
    other.resources['AWS::EC2::Subnet'] = { 'subnet-0aa1': { CidrBlock: '172.20.9.16/28' } };
    await register(FARGATE_SIZE);
    const task = await run();
    const subnet = { name: 'subnetId', value: 'subnet-0aa1' };
    const { attachments } = await describeTask(task, {
      attachments: [{ type: 'ElasticNetworkInterface' }],
    });
    assert.deepEqual(attachments[0].details[0], subnet);
    await wait();
    const running = await describeTask(task, {
      attachments: [{ id: attachments[0].id, status: 'ATTACHED' }],
    });
    const details = Object.fromEntries(running.attachments[0].details.map(Object.values));
    assert.match(details.networkInterfaceId, /^eni-[0-9a-f]{17}$/);
    assert.match(details.privateIPv4Address, /^172\.20\.9\.(2\d|30)$/);
  },
);

verified(
  'a task reports its overrides and its ephemeral storage',
  [
    'ecs/run_task_large_environment_override_payload_round_trip',
    'ecs/ephemeral_storage_request_is_provisioned_inside_the_container',
  ],
  async ({ describeTask, register, run }) => {
    const storage = { ephemeralStorage: { sizeInGiB: 40 } };
    await register({ ...FARGATE_SIZE, ...storage });
    const large = override({ environment: [{ name: 'PAYLOAD', value: 'a'.repeat(7900) }] });
    await describeTask(await run({ ...ON_FARGATE, ...large }, large), { ...large, ...storage });
  },
);

verified(
  'ECS 6.154: a client token repeats only the same request',
  ['ecs/run_task_client_token_idempotency', 'ecs/run_task_client_token_conflict_rejected'],
  async ({ call, register, rejects, run }) => {
    await register(FARGATE_SIZE);
    await register({ ...FARGATE_SIZE, family: 'api' });
    const request = { ...ON_FARGATE, clientToken: 'once' };
    const taskArn = await run(request);
    await run(request, { taskArn });
    await rejects(
      'RunTask',
      { ...request, taskDefinition: 'api' },
      'ConflictException: The RunTask request could not be processed due to conflicts. The provided clientToken is already in use with a different request.',
    );
    await call('ListTasks', {}, { taskArns: [taskArn] });
  },
);

verified(
  'a task gets propagated and managed tags only on request',
  ['ecs/run_task_propagate_tags_from_task_definition'],
  async ({ call, register, run }) => {
    const tag = { key: 'team', value: 'shop' };
    await register({ ...FARGATE_SIZE, tags: [tag] });
    const resourceArn = await run({
      ...ON_FARGATE,
      propagateTags: 'TASK_DEFINITION',
      enableECSManagedTags: true,
    });
    const tags = [tag, { key: 'aws:ecs:clusterName', value: 'main' }];
    await call('ListTagsForResource', { resourceArn }, { tags });
    await call('DescribeTasks', { tasks: [resourceArn], include: ['TAGS'] }, { tasks: [{ tags }] });
    await call('ListTagsForResource', { resourceArn: await run() }, { tags: [] });
  },
);

verified(
  'the base is placed first, and only such tasks name a provider',
  [
    'ecs/capacity_provider_strategy_fallback_ordering',
    'ecs/run_task_capacity_provider_strategy_conflict_rejected',
  ],
  async (ecs) => {
    await associate(ecs, 'FARGATE', 'FARGATE_SPOT');
    await ecs.register(FARGATE_SIZE);
    const capacityProviderStrategy = [
      { capacityProvider: 'FARGATE', base: 1, weight: 0 },
      { capacityProvider: 'FARGATE_SPOT', weight: 1 },
    ];
    const tasks = ['FARGATE', 'FARGATE_SPOT'].map((capacityProviderName) => ({
      capacityProviderName,
      launchType: 'FARGATE',
    }));
    await ecs.call(
      'RunTask',
      { taskDefinition: 'web', count: 2, capacityProviderStrategy, ...NETWORK },
      { tasks },
    );
    await ecs.run(ON_FARGATE, { launchType: 'FARGATE', capacityProviderName: undefined });
  },
);

verified(
  'an overridden command runs, and a deleted cluster takes no task',
  ['ecs/run_task_container_override_exit_code'],
  async ({ call, describeTask, register, rejects, run, wait }) => {
    await register(FARGATE_SIZE, { image: 'tool:1', command: ['serve'] });
    const check = override({ command: ['check'] });
    const task = await run({ ...ON_FARGATE, ...check }, check);
    await wait();
    await describeTask(task, {
      stopCode: 'EssentialContainerExited',
      containers: [{ exitCode: 9 }],
    });
    await call('DeleteCluster');
    await rejects(
      'RunTask',
      { taskDefinition: 'web', ...ON_FARGATE },
      'ClusterNotFoundException: The referenced cluster was inactive.',
    );
  },
);

verified(
  "a task uses its own or its cluster's strategy, and outlasts the association",
  [
    'ecs/capprov_cluster_default_strategy_governs_a_task_that_names_no_provider',
    'ecs/capacity_provider_strategy_fargate_spot_task_placement',
    'ecs/e2e_disassociate_capacity_provider_in_use_rejected',
  ],
  async (ecs) => {
    const defaultCapacityProviderStrategy = onProvider('FARGATE_SPOT').capacityProviderStrategy;
    await ecs.call('PutClusterCapacityProviders', {
      capacityProviders: ['FARGATE', 'FARGATE_SPOT'],
      defaultCapacityProviderStrategy,
    });
    await ecs.register(FARGATE_SIZE);
    const spot = await ecs.run(NETWORK, {
      capacityProviderName: 'FARGATE_SPOT',
      launchType: 'FARGATE',
    });
    await ecs.run({ ...NETWORK, ...onProvider('FARGATE') }, { capacityProviderName: 'FARGATE' });
    await associate(ecs, 'FARGATE');
    await ecs.wait();
    await ecs.describeTask(spot, { lastStatus: 'RUNNING' });
    await ecs.rejects(
      'RunTask',
      { taskDefinition: 'web', ...NETWORK, ...onProvider('FARGATE_SPOT') },
      /not associated with the cluster/,
    );
  },
);

verified(
  'a running task blocks the deletion of its cluster',
  ['ecs/delete_cluster_refused_with_running_count_then_inactive'],
  async ({ call, register, rejects, run, wait }) => {
    await register(FARGATE_SIZE);
    const task = await run();
    await wait();
    await rejects(
      'DeleteCluster',
      {},
      'ClusterContainsTasksException: The Cluster cannot be deleted while Tasks are active.',
    );
    await call(
      'DescribeClusters',
      { clusters: ['main'] },
      { clusters: [{ status: 'ACTIVE', runningTasksCount: 1 }] },
    );
    await call('StopTask', { task });
    await wait();
    await call('DeleteCluster', {}, { cluster: { status: 'INACTIVE' } });
  },
);

verified(
  'StopTask rejects a task of another cluster',
  ['ecs/stop_task_wrong_cluster_rejected'],
  async ({ call, describeTask, register, rejects, run }) => {
    await call('CreateCluster', { clusterName: 'shop' });
    await register(FARGATE_SIZE);
    const task = await run();
    await rejects(
      'StopTask',
      { cluster: 'shop', task },
      `${INVALID}: Invalid identifier: cluster identifiers mismatch`,
    );
    await describeTask(task, { desiredStatus: 'RUNNING' });
  },
);

verified(
  'each task of a batch runs to its exit code',
  ['ecs/run_task_fargate_count_three_runs_every_task_to_its_exit_code_or_refuses_honestly'],
  async ({ call, describeTask, register, wait }) => {
    await register(FARGATE_SIZE, { image: 'fails:1' });
    const owner = { startedBy: 'nightly' };
    const request = { taskDefinition: 'web', count: 3, ...owner, ...ON_FARGATE };
    await call('RunTask', request, { tasks: [owner, owner, owner], failures: [] });
    await wait(90_000);
    const { taskArns } = await call('ListTasks', { desiredStatus: 'STOPPED' });
    assert.equal(new Set(taskArns).size, 3);
    for (const task of taskArns) {
      await describeTask(task, {
        ...owner,
        lastStatus: 'STOPPED',
        stopCode: 'EssentialContainerExited',
        containers: [{ exitCode: 7 }],
      });
    }
  },
);

verified(
  'a weight of 0 gives a provider only its base',
  ['ecs/capprov_base_and_weight_place_containers_that_really_run'],
  async (ecs) => {
    await associate(ecs, 'FARGATE', 'FARGATE_SPOT');
    const options = {
      'awslogs-group': 'jobs',
      'awslogs-region': 'us-east-1',
      'awslogs-stream-prefix': 'run',
    };
    await ecs.account.call('logs', 'CreateLogGroup', { logGroupName: 'jobs' });
    await ecs.register(
      { ...FARGATE_SIZE, executionRoleArn: 'arn:aws:iam::123456789012:role/execution' },
      { image: 'done:1', logConfiguration: { logDriver: 'awslogs', options } },
    );
    const capacityProviderStrategy = [
      { capacityProvider: 'FARGATE_SPOT', base: 1, weight: 0 },
      { capacityProvider: 'FARGATE', weight: 1 },
    ];
    const request = { taskDefinition: 'web', count: 3, capacityProviderStrategy, ...NETWORK };
    const { tasks } = await ecs.call('RunTask', request);
    await ecs.wait();
    const streams = [];
    for (const [index, capacityProviderName] of ['FARGATE_SPOT', 'FARGATE', 'FARGATE'].entries()) {
      const { taskArn } = tasks[index];
      await ecs.describeTask(taskArn, { capacityProviderName, containers: [{ exitCode: 0 }] });
      streams.push(`run/app/${extractName(taskArn)}`);
    }
    const { logStreams } = await ecs.account.call('logs', 'DescribeLogStreams', {
      logGroupName: 'jobs',
    });
    const names = logStreams.map((stream: { logStreamName: string }) => stream.logStreamName);
    assert.deepEqual(names.sort(), streams.sort());
  },
);

verified(
  'ECS 6.156: an overridden task role applies to that task only',
  ['ecs/run_task_task_role_override_replaces_task_definition_role'],
  async ({ account, describeTask, register, run }) => {
    const [own, other] = ['app', 'job'].map((name) => `arn:aws:iam::123456789012:role/${name}`);
    await register({ ...FARGATE_SIZE, taskRoleArn: own });
    const [env] = Object.keys(account.world.accounts);
    for (const taskRoleArn of [other, undefined]) {
      const task = await run({ ...ON_FARGATE, overrides: { taskRoleArn } });
      await describeTask(task, { overrides: { taskRoleArn } });
      const context = createEcsContext(account.world, env as EnvironmentKey);
      assert.equal(findCredentialsRole(context, extractName(task) as TaskId), taskRoleArn ?? own);
    }
  },
);

verified(
  'ECS 6.156: an overridden role must trust ECS',
  ['ecs/run_task_task_role_override_replaces_task_definition_role'],
  async ({ account, describeTask, register, run, wait }) => {
    const Statement = [
      { Effect: 'Allow', Principal: { Service: 'ec2.amazonaws.com' }, Action: 'sts:AssumeRole' },
    ];
    const Role = {
      Type: 'AWS::IAM::Role',
      Properties: { RoleName: 'host', AssumeRolePolicyDocument: { Statement } },
    };
    await account.call('cloudformation', 'CreateStack', {
      StackName: 'roles',
      TemplateBody: JSON.stringify({ Resources: { Role } }),
      Capabilities: ['CAPABILITY_NAMED_IAM'],
    });
    await register(FARGATE_SIZE);
    await wait();
    const plain = await run();
    await wait();
    await describeTask(plain, { lastStatus: 'RUNNING' });
    for (const member of ['taskRoleArn', 'executionRoleArn']) {
      const overrides = { [member]: 'arn:aws:iam::123456789012:role/host' };
      const task = await run({ ...ON_FARGATE, overrides });
      await wait();
      await describeTask(task, { stoppedReason: /unable to assume the role '.*role\/host'/ });
    }
  },
);

/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  INVALID,
  ON_FARGATE,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const TAGGED = { Tags: [{ Key: 'team', Value: 'checkout' }] };
const OWN_TAGS = { Tags: [{ Key: 'tier', Value: 'front' }] };
const BOTH_TAGS = [
  { key: 'tier', value: 'front' },
  { key: 'team', value: 'checkout' },
];
const NETWORK = { AwsvpcConfiguration: { Subnets: ['subnet-0a1b2c3d'] } };
const APP = { Name: 'app', Image: 'web:1' };

const toResource = (type: string, Properties: JsonObject) => ({ Type: `AWS::${type}`, Properties });
const toCluster = (more: JsonObject = {}) =>
  toResource('ECS::Cluster', { ClusterName: 'main', ...more });
const toDefinition = (more: JsonObject = {}) =>
  toResource('ECS::TaskDefinition', {
    Family: 'api',
    RequiresCompatibilities: ['FARGATE'],
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ContainerDefinitions: [APP],
    ...more,
  });
const toService = (more: JsonObject = {}) =>
  toResource('ECS::Service', {
    Cluster: 'shop',
    ServiceName: 'web',
    TaskDefinition: `${ECS_ARN}:task-definition/web:1`,
    LaunchType: 'FARGATE',
    NetworkConfiguration: NETWORK,
    ...more,
  });
const toAssociations = (CapacityProviders: string[], CapacityProvider: string) =>
  toResource('ECS::ClusterCapacityProviderAssociations', {
    Cluster: { Ref: 'Cluster' },
    CapacityProviders,
    DefaultCapacityProviderStrategy: [{ CapacityProvider, Weight: 1 }],
  });
const toOutputs = (values: { [name: string]: JsonValue }) =>
  Object.fromEntries(Object.entries(values).map(([name, Value]) => [name, { Value }]));
const toReason = (message: string) =>
  `Resource handler returned message: "${message}" (RequestToken: <id>, HandlerErrorCode: InvalidRequest)`;
const toOldSuffix = (code: string) =>
  `(Service: AmazonECS; Status Code: 400; Error Code: ${code}; Request ID: <id>; Proxy: null)`;
const toProviderReason = (message: string) =>
  toReason(
    `Invalid request provided: CreateCapacityProvider error: ${message} (Service: Ecs, Status Code: 400, Request ID: <id>) (SDK Attempt Count: 1)`,
  );

function toGroup(more: JsonObject = {}) {
  const LaunchTemplateData = { ImageId: 'ami-0123456789abcdef0', InstanceType: 't3.small' };
  return {
    Launch: toResource('EC2::LaunchTemplate', { LaunchTemplateData }),
    Group: toResource('AutoScaling::AutoScalingGroup', {
      AutoScalingGroupName: 'hosts',
      LaunchTemplate: { LaunchTemplateId: { Ref: 'Launch' }, Version: '1' },
      MinSize: '0',
      MaxSize: '1',
      VPCZoneIdentifier: ['subnet-0a1b2c3d'],
      ...more,
    }),
  };
}
const toProvider = (settings: JsonObject = {}, more: JsonObject = {}) =>
  toResource('ECS::CapacityProvider', {
    Name: 'pool',
    AutoScalingGroupProvider: { AutoScalingGroupArn: { Ref: 'Group' }, ...settings },
    ...more,
  });

test('R14 a service has the stack tags, and is INACTIVE after deletion (cloudformation__ecs/deploy_ecs_service_round_trip_then_stack_delete, ecs/deploy_cfn_service_desired_count_materializes_tasks)', async () => {
  const { ecs, createStack, deleteStack, describe, listTasks } = await openServiceAccount();
  const references = { Cluster: { Ref: 'Cluster' }, TaskDefinition: { Ref: 'Task' } };
  const Service = toService({ ...references, DesiredCount: 2, ...OWN_TAGS });
  const Outputs = toOutputs({
    Ref: { Ref: 'Service' },
    Name: { 'Fn::GetAtt': ['Service', 'Name'] },
  });
  const Resources = { Cluster: toCluster(), Task: toDefinition(), Service };
  const { outputs } = await createStack({ Resources, Outputs }, TAGGED);
  assert.deepEqual(outputs, { Ref: `${ECS_ARN}:service/main/web`, Name: 'web' });
  const main = { cluster: 'main' };
  assert.deepEqual(pluck(await listTasks(main), 'lastStatus'), ['RUNNING', 'RUNNING']);
  assertMembers(await describe('web', 'main'), { launchType: 'FARGATE', tags: BOTH_TAGS });
  await deleteStack();
  assert.equal((await describe('web', 'main')).status, 'INACTIVE');
  assert.deepEqual((await ecs('ListServices', main)).serviceArns, []);
});

test('a service is updated in place, then replaced and retained (cloudformation__ecs/cfn_ecs_fargate_service_in_place_update_retained_replacement_then_inactive)', async () => {
  const { createStack, updateStack, deleteStack, describe } = await openServiceAccount();
  const toTemplate = (ServiceName: string, revision: number) => {
    const Service = toService({
      ServiceName,
      DesiredCount: 0,
      TaskDefinition: `${ECS_ARN}:task-definition/web:${revision}`,
      DeploymentConfiguration: {
        MaximumPercent: 50 + 50 * revision,
        MinimumHealthyPercent: 0,
        DeploymentCircuitBreaker: { Enable: revision > 1, Rollback: revision > 1 },
      },
    });
    return { Resources: { Service: { ...Service, UpdateReplacePolicy: 'Retain' } } };
  };
  const assertService = async (name: string, revision: number) => {
    const service = await describe(name);
    const taskDefinition = `${ECS_ARN}:task-definition/web:${revision}`;
    assertMembers(service, { status: 'ACTIVE', platformVersion: 'LATEST', taskDefinition });
    assert.deepEqual(pluck(service.deployments, 'rolloutState'), ['COMPLETED']);
    assertMembers(service.deploymentConfiguration, {
      maximumPercent: 50 + 50 * revision,
      deploymentCircuitBreaker: {
        enable: revision > 1,
        rollback: revision > 1,
        resetOnHealthyTask: true,
        thresholdConfiguration: { type: 'BOUNDED_PERCENT', value: 50 },
      },
    });
  };
  await createStack(toTemplate('web', 1));
  await assertService('web', 1);
  await updateStack(toTemplate('web', 2));
  await assertService('web', 2);
  const { events } = await updateStack(toTemplate('next', 2));
  assert(pluck(events, 'ResourceStatus').includes('DELETE_SKIPPED'));
  await assertService('next', 2);
  await deleteStack();
  assertMembers(await describe('next'), { status: 'INACTIVE', desiredCount: 0 });
  await assertService('web', 2);
});

test('a new task definition starts a service deployment (ecs/deploy_ecs_service_cfn_update_triggers_new_deployment)', async () => {
  const { createStack, updateStack, describe, listDeployments } = await openServiceAccount();
  await createStack({ Resources: { Service: toService() } });
  const taskDefinition = `${ECS_ARN}:task-definition/web:2`;
  await updateStack({ Resources: { Service: toService({ TaskDefinition: taskDefinition }) } });
  assert.deepEqual(pluck(await listDeployments(), 'status'), ['SUCCESSFUL', 'SUCCESSFUL']);
  assertMembers(await describe(), { taskDefinition, runningCount: 1 });
});

test('R14 a primary task set can be described and removed (cloudformation__ecs/deploy_ecs_taskset_and_primary_taskset_round_trip_then_stack_delete)', async () => {
  const { ecs, createStack, updateStack, describe } = await openServiceAccount();
  const external = {
    Cluster: 'shop',
    ServiceName: 'web',
    DeploymentController: { Type: 'EXTERNAL' },
  };
  const Service = toResource('ECS::Service', external);
  const owner = { Cluster: 'shop', Service: { 'Fn::GetAtt': ['Service', 'Name'] } };
  const Blue = toResource('ECS::TaskSet', {
    ...owner,
    TaskDefinition: 'web:1',
    LaunchType: 'FARGATE',
    NetworkConfiguration: NETWORK,
    Scale: { Unit: 'PERCENT', Value: 0 },
    ...OWN_TAGS,
  });
  const Primary = toResource('ECS::PrimaryTaskSet', {
    ...owner,
    TaskSetId: { 'Fn::GetAtt': ['Blue', 'Id'] },
  });
  const Outputs = toOutputs({ Blue: { Ref: 'Blue' }, Primary: { Ref: 'Primary' } });
  const { outputs, reason } = await createStack(
    { Resources: { Service, Blue, Primary }, Outputs },
    TAGGED,
  );
  assert.equal(reason, '');
  const [{ id }] = (await describe()).taskSets;
  assert.deepEqual(outputs, { Blue: `shop|web|${id}`, Primary: 'shop|web' });
  const input = { service: 'web', taskSets: [id], include: ['TAGS'] };
  const [set] = (await ecs('DescribeTaskSets', input)).taskSets;
  assertMembers(set, { status: 'PRIMARY', serviceArn: `${ECS_ARN}:service/web`, tags: BOTH_TAGS });
  assert.deepEqual(set.networkConfiguration.awsvpcConfiguration.subnets, ['subnet-0a1b2c3d']);
  assert.equal((await updateStack({ Resources: { Service } })).status, 'UPDATE_COMPLETE');
  assertMembers(await describe(), { status: 'ACTIVE', taskSets: [] });
});

test('R14 a cluster has the stack tags, and loses its providers with the association (cloudformation__ecs/deploy_ecs_cluster_and_capacity_provider_associations_round_trip_then_stack_delete, cloudformation__ecs/cfn_ecs_cluster_in_place_update_retained_replacement_then_inactive)', async () => {
  const { ecs, createStack, updateStack, deleteStack } = await openServiceAccount();
  const read = async () =>
    (await ecs('DescribeClusters', { clusters: ['main'], include: ['TAGS'] })).clusters[0];
  const [Cluster, Providers] = [toCluster(OWN_TAGS), toAssociations(['FARGATE'], 'FARGATE')];
  const Outputs = toOutputs({ Ref: { Ref: 'Providers' } });
  const { outputs } = await createStack({ Resources: { Cluster, Providers }, Outputs }, TAGGED);
  assert.deepEqual(outputs, { Ref: 'main' });
  const defaultCapacityProviderStrategy = [{ capacityProvider: 'FARGATE', weight: 1, base: 0 }];
  assertMembers(await read(), { tags: BOTH_TAGS, defaultCapacityProviderStrategy });
  await updateStack({ Resources: { Cluster } }, { Tags: [{ Key: 'tier', Value: 'ignored' }] });
  const emptied = { capacityProviders: [], defaultCapacityProviderStrategy: [] };
  assertMembers(await read(), { ...emptied, tags: BOTH_TAGS.slice(0, 1) });
  await deleteStack();
  assert.equal((await read()).status, 'INACTIVE');
});

test('R14 each task definition revision has the stack tags (cloudformation__ecs/cfn_ecs_task_definition_tag_update_in_place_retained_new_revision_then_inactive)', async () => {
  const { ecs, createStack, updateStack } = await openServiceAccount();
  const readTags = async (taskDefinition: string) =>
    (await ecs('DescribeTaskDefinition', { taskDefinition, include: ['TAGS'] })).tags;
  await createStack({ Resources: { Task: toDefinition() } }, TAGGED);
  await updateStack({ Resources: { Task: toDefinition(OWN_TAGS) } }, TAGGED);
  assert.deepEqual(await readTags('api:1'), BOTH_TAGS);
  await updateStack({ Resources: { Task: toDefinition({ ...OWN_TAGS, Memory: '1024' }) } }, TAGGED);
  assert.deepEqual(await readTags('api:2'), BOTH_TAGS);
});

test('a task definition is deregistered with its stack (cloudformation__ecs/deploy_ecs_task_definition_read_back_and_deregistered)', async () => {
  const { ecs, cfn, createStack, deleteStack } = await openServiceAccount();
  await createStack({ Resources: { Task: toDefinition() } });
  const { StackResourceDetail } = await cfn('DescribeStackResource', { LogicalResourceId: 'Task' });
  const taskDefinition = StackResourceDetail.PhysicalResourceId;
  const read = async () => (await ecs('DescribeTaskDefinition', { taskDefinition })).taskDefinition;
  assertMembers(await read(), { taskDefinitionArn: taskDefinition, status: 'ACTIVE', cpu: '256' });
  await deleteStack();
  assert.equal((await read()).status, 'INACTIVE');
});

test('an undeclared condition is rejected before a stack exists (cloudformation__ecs/deploy_ecs_task_definition_dependson_fn_if_unresolved_condition_rejected)', async () => {
  const { cfn, createStack } = await openServiceAccount();
  const DependsOn = [{ ContainerName: 'app', Condition: { 'Fn::If': ['Wait', 'START', 'START'] } }];
  const ContainerDefinitions = [APP, { ...APP, Name: 'proxy', DependsOn }];
  const Resources = { Task: toDefinition({ ContainerDefinitions }) };
  const message = 'Template error: unresolved condition dependency Wait in Fn::If';
  await assertApiError(createStack({ Resources }), ['ValidationError', message]);
  assert.deepEqual((await cfn('ListStacks')).StackSummaries, []);
  const Conditions = { Wait: { 'Fn::Equals': ['a', 'a'] } };
  assert.equal((await createStack({ Conditions, Resources })).status, 'CREATE_COMPLETE');
});

test('R14 a capacity provider has the ARN of its group and the stack tags (cloudformation__ecs/deploy_ecs_capacity_provider_round_trip_then_delete, cloudformation__ecs/cfn_ecs_capacity_provider_managed_scaling_update_in_place_then_replaced_then_inactive)', async () => {
  const { call, createStack, updateStack, deleteStack } = await openServiceAccount();
  const input = { capacityProviders: ['pool'], include: ['TAGS'] };
  const read = async () =>
    (await call('ecs', 'DescribeCapacityProviders', input)).capacityProviders[0];
  for (const [submit, TargetCapacity] of [
    [createStack, 100],
    [updateStack, 80],
  ] as const) {
    const Provider = toProvider(
      { ManagedScaling: { Status: 'ENABLED', TargetCapacity } },
      OWN_TAGS,
    );
    assert.equal((await submit({ Resources: { ...toGroup(), Provider } }, TAGGED)).reason, '');
    const { autoScalingGroupProvider: group, tags } = await read();
    assert.match(group.autoScalingGroupArn, /^arn:aws:autoscaling:.*:autoScalingGroupName\/hosts$/);
    assert.deepEqual([group.managedScaling.targetCapacity, tags], [TargetCapacity, BOTH_TAGS]);
  }
  await deleteStack();
  assert.equal((await read()).status, 'INACTIVE');
});

for (const [source, Resources, reason] of [
  [
    'cloudformation__ecs/deploy_ecs_cluster_capacity_provider_associations_unassociated_strategy_rejected',
    { Cluster: toCluster(), Providers: toAssociations(['FARGATE'], 'FARGATE_SPOT') },
    toReason(
      `The specified capacity provider strategy cannot contain a capacity provider that is not associated with the cluster. Associate the capacity provider with the cluster or specify a valid capacity provider and try again. ${toOldSuffix(INVALID)}`,
    ),
  ],
  [
    'cloudformation__ecs/deploy_ecs_task_definition_invalid_fargate_cpu_rejected',
    { Task: toDefinition({ Cpu: '100' }) },
    toReason(
      `Invalid request provided: Create TaskDefinition: Invalid 'cpu' setting for task. For more information, see the Troubleshooting section of the Amazon ECS Developer Guide. ${toOldSuffix('ClientException')}`,
    ),
  ],
  [
    'cloudformation__ecs/cfn_ecs_capacity_provider_managed_termination_protection_without_scale_in_protection_rejected',
    {
      ...toGroup({ NewInstancesProtectedFromScaleIn: false }),
      Provider: toProvider({
        ManagedScaling: { Status: 'ENABLED' },
        ManagedTerminationProtection: 'ENABLED',
      }),
    },
    toProviderReason(
      'The managed termination protection setting for the capacity provider is invalid. To enable managed termination protection for a capacity provider, the Auto Scaling group must have instance protection from scale in enabled.',
    ),
  ],
] as const) {
  test(`8.24 the handler reports the ECS error with request details (${source})`, async () => {
    const { createStack } = await openServiceAccount();
    assertMembers(await createStack({ Resources }), { status: 'ROLLBACK_COMPLETE', reason });
  });
}

test('7.29 a deleted Auto Scaling group is missing (cloudformation__ecs/deploy_ecs_capacity_provider_with_nonexistent_asg_rejected)', async () => {
  const { createStack, deleteStack } = await openServiceAccount();
  await createStack({ Resources: toGroup() });
  await deleteStack();
  const Provider = toProvider({ AutoScalingGroupArn: 'hosts' });
  const reason = toProviderReason(
    'The specified Auto Scaling group does not exist. Specify a valid Auto Scaling group and try again.',
  );
  assertMembers(await createStack({ Resources: { Provider } }), {
    status: 'ROLLBACK_COMPLETE',
    reason,
  });
});

test('1.33 a deleted target group is missing (ecs/create_service_load_balancer_missing_target_group_rejected)', async () => {
  const { create, createStack, deleteStack } = await openServiceAccount();
  const properties = { Port: 80, Protocol: 'HTTP', TargetType: 'ip', VpcId: 'vpc-0a1b2c3d' };
  const Group = toResource('ElasticLoadBalancingV2::TargetGroup', properties);
  const Outputs = toOutputs({ Arn: { Ref: 'Group' } });
  const { Arn } = (await createStack({ Resources: { Group }, Outputs })).outputs;
  await deleteStack();
  const loadBalancers = [{ targetGroupArn: Arn, containerName: 'app', containerPort: 80 }];
  await assertApiError(create({ loadBalancers }), [
    INVALID,
    `The target group ${Arn} does not exist.`,
  ]);
});

test('1.97 a deleted namespace is missing until it is created again', async () => {
  const { create, createStack, deleteStack } = await openServiceAccount();
  const Resources = { Mesh: toResource('ServiceDiscovery::HttpNamespace', { Name: 'mesh' }) };
  const Outputs = toOutputs({ Arn: { 'Fn::GetAtt': ['Mesh', 'Arn'] } });
  const { Arn } = (await createStack({ Resources, Outputs })).outputs;
  await deleteStack();
  const connect = (namespace: string) =>
    create({ serviceConnectConfiguration: { enabled: true, namespace } });
  for (const namespace of [Arn, 'mesh']) {
    const message = `Failed to retrieve namespace for ${namespace}`;
    await assertApiError(connect(namespace), ['NamespaceNotFoundException', message]);
  }
  await createStack({ Resources });
  assert.equal((await connect('mesh')).service.status, 'ACTIVE');
});

test('a task uses the default strategy that a stack associated (ecs/deploy_ecs_capacityprovider_cfn_association_enforced)', async () => {
  const { ecs, createStack, wait, listTasks } = await openServiceAccount();
  const Providers = toAssociations(['FARGATE_SPOT'], 'FARGATE_SPOT');
  await createStack({ Resources: { Cluster: toCluster(), Providers } });
  const { networkConfiguration } = ON_FARGATE;
  await ecs('RunTask', { cluster: 'main', taskDefinition: 'web', networkConfiguration });
  await wait(3);
  const [task] = await listTasks({ cluster: 'main' });
  assertMembers(task, { lastStatus: 'RUNNING', capacityProviderName: 'FARGATE_SPOT' });
});

test('Fargate refuses a bridge task (ecs/deploy_ecs_runtask_fargate_incompatible_taskdef_rejected)', async () => {
  const { ecs, listTasks } = await openServiceAccount();
  const run = (taskDefinition: string) => ecs('RunTask', { taskDefinition, ...ON_FARGATE });
  await assertApiError(run('host'), [
    INVALID,
    'Task definition does not support launch_type FARGATE.',
  ]);
  assert.deepEqual(await listTasks(), []);
  assert.deepEqual((await run('web')).failures, []);
});

test('7.50 the cluster of a stack has no instances (ecs/run_task_runs_or_refuses_honestly)', async () => {
  const { ecs, createStack } = await openServiceAccount();
  await createStack({ Resources: { Cluster: toCluster() } });
  const cluster = 'main';
  assert.deepEqual((await ecs('ListContainerInstances', { cluster })).containerInstanceArns, []);
  await assertApiError(ecs('RunTask', { cluster, taskDefinition: 'host' }), [
    INVALID,
    'No Container Instances were found in your cluster.',
  ]);
  for (const desiredStatus of ['RUNNING', 'PENDING', 'STOPPED'])
    assert.deepEqual((await ecs('ListTasks', { cluster, desiredStatus })).taskArns, []);
});

test('7.50 an EC2 service places no task in the empty cluster of a stack', async () => {
  const { create, createStack, describe, wait } = await openServiceAccount();
  await createStack({ Resources: { Cluster: toCluster() } });
  await create({ cluster: 'main', taskDefinition: 'host' });
  await wait();
  const service = await describe('web', 'main');
  assertMembers(service, { desiredCount: 1, runningCount: 0, pendingCount: 0 });
  assert.match(service.events[0].message, /No Container Instances were found in your cluster/);
});

test('a task of a stack runs in its cluster (ecs/deploy_cfn_cluster_hosts_runtask_behavior, ecs/deploy_ecs_cluster_cfn_runs_task, ecs/deploy_ecs_taskdefinition_cfn_run_task_behaves)', async () => {
  const { ecs, createStack, wait, listTasks } = await openServiceAccount();
  const Outputs = toOutputs({
    Name: { Ref: 'Cluster' },
    Arn: { 'Fn::GetAtt': ['Cluster', 'Arn'] },
    Task: { Ref: 'Task' },
  });
  const Resources = { Cluster: toCluster(), Task: toDefinition() };
  const { Name, Arn, Task } = (await createStack({ Resources, Outputs })).outputs;
  const { clusters } = await ecs('DescribeClusters', { clusters: [Arn] });
  assertMembers(clusters[0], { clusterName: Name, clusterArn: Arn, status: 'ACTIVE' });
  await ecs('RunTask', { cluster: Arn, taskDefinition: Task, ...ON_FARGATE });
  await wait(3);
  const [task] = await listTasks({ cluster: 'main' });
  assertMembers(task, { lastStatus: 'RUNNING', clusterArn: Arn, taskDefinitionArn: Task });
  assertMembers(task.containers[0], { image: APP.Image, taskArn: task.taskArn });
});

test('a service runs the revision of its template (ecs/deploy_cfn_taskdefinition_revision_used_by_service_tasks, ecs/deploy_ecs_cluster_service_cfn_reaches_steady_state, ecs/deploy_ecs_service_cfn_reaches_steady_state)', async () => {
  const { ecs, createStack, describe, listTasks } = await openServiceAccount();
  const Service = toService({ Cluster: { Ref: 'Cluster' }, TaskDefinition: { Ref: 'Task' } });
  await createStack({ Resources: { Cluster: toCluster(), Task: toDefinition(), Service } });
  const [clusterArn, taskDefinition] = [
    `${ECS_ARN}:cluster/main`,
    `${ECS_ARN}:task-definition/api:1`,
  ];
  const service = await describe(`${ECS_ARN}:service/main/web`, clusterArn);
  assertMembers(service, { status: 'ACTIVE', runningCount: 1, clusterArn, taskDefinition });
  assert.deepEqual(pluck(service.deployments, 'rolloutState'), ['COMPLETED']);
  const tasks = await listTasks({ cluster: 'main', serviceName: 'web' });
  assert.deepEqual(pluck(tasks, 'taskDefinitionArn'), [taskDefinition]);
  const { clusters } = await ecs('DescribeClusters', { clusters: ['main'] });
  assertMembers(clusters[0], { status: 'ACTIVE', runningTasksCount: 1 });
});

test('a container is described as its template defines it (ecs/deploy_ecs_taskdefinition_cfn_registers_and_matches)', async () => {
  const { ecs, createStack } = await openServiceAccount();
  const container = {
    ...APP,
    Cpu: 64,
    Memory: 192,
    Essential: true,
    Command: ['serve'],
    Environment: [{ Name: 'MODE', Value: 'live' }],
    PortMappings: [{ ContainerPort: 3000, Protocol: 'tcp' }],
  };
  const properties = { Family: 'api', NetworkMode: 'bridge', ContainerDefinitions: [container] };
  await createStack({ Resources: { Task: toResource('ECS::TaskDefinition', properties) } });
  const { taskDefinition } = await ecs('DescribeTaskDefinition', { taskDefinition: 'api:1' });
  assertMembers(taskDefinition, { family: 'api', networkMode: 'bridge' });
  const [described] = taskDefinition.containerDefinitions;
  assertMembers(described, {
    name: 'app',
    image: 'web:1',
    cpu: 64,
    memory: 192,
    essential: true,
    command: ['serve'],
    environment: [{ name: 'MODE', value: 'live' }],
  });
  assertMembers(described.portMappings[0], { containerPort: 3000, protocol: 'tcp' });
});

test('1.89 RunTask cannot use Spot in the cluster of a stack until it is associated (ecs/deploy_ecs_runtask_unassociated_capacity_provider_rejected)', async () => {
  const { ecs, createStack, wait, listTasks } = await openServiceAccount();
  await createStack({ Resources: { Cluster: toCluster() } });
  const main = { cluster: 'main' };
  const { networkConfiguration } = ON_FARGATE;
  const capacityProviderStrategy = [{ capacityProvider: 'FARGATE_SPOT', weight: 1 }];
  const request = {
    ...main,
    taskDefinition: 'web',
    networkConfiguration,
    capacityProviderStrategy,
  };
  await assert.rejects(ecs('RunTask', request), {
    code: INVALID,
    message: /not associated with the cluster/,
  });
  assert.deepEqual(await listTasks(main), []);
  await ecs('PutClusterCapacityProviders', {
    ...main,
    capacityProviders: ['FARGATE_SPOT'],
    defaultCapacityProviderStrategy: [],
  });
  await ecs('RunTask', request);
  await wait(3);
  assert.deepEqual(pluck(await listTasks(main), 'lastStatus'), ['RUNNING']);
});

test('a task runs on the instance of a stack, through its provider (ecs/deploy_ecs_capacity_provider_cfn_usable_for_run_task)', async () => {
  const { ecs, createStack, wait, listTasks } = await openServiceAccount();
  const Statement = [
    { Effect: 'Allow', Principal: { Service: 'ec2.amazonaws.com' }, Action: 'sts:AssumeRole' },
  ];
  const LaunchTemplateData = {
    ImageId: 'ami-0123456789abcdef0',
    InstanceType: 't3.micro',
    IamInstanceProfile: { Arn: { 'Fn::GetAtt': ['Profile', 'Arn'] } },
    UserData: { 'Fn::Base64': '#!/bin/sh\necho ECS_CLUSTER=main >> /etc/ecs/ecs.config' },
  };
  const Resources = {
    ...toGroup({ MinSize: '1' }),
    Launch: toResource('EC2::LaunchTemplate', { LaunchTemplateData }),
    Role: toResource('IAM::Role', {
      AssumeRolePolicyDocument: { Statement },
      ManagedPolicyArns: [
        'arn:aws:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role',
      ],
    }),
    Profile: toResource('IAM::InstanceProfile', { Roles: [{ Ref: 'Role' }] }),
    Cluster: toCluster(),
    Provider: toProvider({ ManagedScaling: { Status: 'ENABLED' } }),
    Providers: { ...toAssociations(['pool'], 'pool'), DependsOn: 'Provider' },
  };
  assert.equal((await createStack({ Resources })).status, 'CREATE_COMPLETE');
  await wait(5);
  const main = { cluster: 'main' };
  const { containerInstanceArns: containerInstances } = await ecs('ListContainerInstances', main);
  const [instance] = (await ecs('DescribeContainerInstances', { ...main, containerInstances }))
    .containerInstances;
  assertMembers(instance, { status: 'ACTIVE', agentConnected: true });
  const capacityProviderStrategy = [{ capacityProvider: 'pool', weight: 1 }];
  await ecs('RunTask', { ...main, taskDefinition: 'host', capacityProviderStrategy });
  await wait(3);
  const { containerInstanceArn } = instance;
  const [task] = await listTasks(main);
  assertMembers(task, { lastStatus: 'RUNNING', launchType: 'EC2', containerInstanceArn });
});

test('6.157 a device permission must be read, write or mknod', async () => {
  const { createStack } = await openServiceAccount();
  const LinuxParameters = { Devices: [{ HostPath: '/dev/fuse', Permissions: ['read', 'rw'] }] };
  const ContainerDefinitions = [{ ...APP, LinuxParameters }];
  const Task = toDefinition({ RequiresCompatibilities: ['EC2'], ContainerDefinitions });
  const { reason } = await createStack({ Resources: { Task } });
  assert.match(reason, /Invalid permission: rw for device \/dev\/fuse/);
});

test('a provider with managed scaling has the instance of its group (cloudformation__ecs/cdk_l2_ecs_asg_capacity_provider_managed_scaling_reaches_the_ecs_api)', async () => {
  const { call, createStack, wait } = await openServiceAccount();
  const UserData = btoa('#!/bin/bash\necho ECS_CLUSTER=pooled >> /etc/ecs/ecs.config');
  const { status, reason } = await createStack({
    Resources: {
      Cluster: toResource('ECS::Cluster', { ClusterName: 'pooled' }),
      ...toGroup({ DesiredCapacity: '1' }),
      Launch: toResource('EC2::LaunchTemplate', {
        LaunchTemplateData: {
          ImageId: 'ami-0123456789abcdef0',
          InstanceType: 't3.small',
          IamInstanceProfile: { Name: 'ecsInstanceRole' },
          UserData,
        },
      }),
      Provider: toProvider({
        ManagedDraining: 'ENABLED',
        ManagedTerminationProtection: 'DISABLED',
        ManagedScaling: { Status: 'ENABLED', TargetCapacity: 100 },
      }),
      Association: toResource('ECS::ClusterCapacityProviderAssociations', {
        Cluster: { Ref: 'Cluster' },
        CapacityProviders: [{ Ref: 'Provider' }],
        DefaultCapacityProviderStrategy: [],
      }),
    },
  });
  assert.equal(status, 'CREATE_COMPLETE', reason);
  const ecs = (operation: string, input: JsonObject) => call('ecs', operation, input);
  const [provider] = (await ecs('DescribeCapacityProviders', { capacityProviders: ['pool'] }))
    .capacityProviders;
  const { autoScalingGroupProvider: settings } = provider;
  assert.equal(provider.status, 'ACTIVE');
  assert.match(settings.autoScalingGroupArn, /^arn:.*\/hosts$/);
  assertMembers(settings, { managedDraining: 'ENABLED', managedTerminationProtection: 'DISABLED' });
  assertMembers(settings.managedScaling, { status: 'ENABLED', targetCapacity: 100 });
  await wait(5);
  const cluster = 'pooled';
  const { containerInstanceArns: containerInstances } = await ecs('ListContainerInstances', {
    cluster,
    status: 'ACTIVE',
  });
  assert.equal(containerInstances.length, 1);
  const [instance] = (await ecs('DescribeContainerInstances', { cluster, containerInstances }))
    .containerInstances;
  for (const name of ['CPU', 'MEMORY'])
    assert(
      instance.registeredResources.find((one: JsonObject) => one['name'] === name).integerValue > 0,
    );
});

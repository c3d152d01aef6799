/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  INVALID,
  ON_FARGATE,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const WEB = { service: 'web' };
const WEB_ARN = `${ECS_ARN}:service/shop/web`;
const ON_HOSTS = { taskDefinition: 'host' };

async function openService(input: JsonObject = {}, minutes = 3) {
  const account = await openServiceAccount();
  const { service } = await account.create(input);
  await account.wait(minutes);
  return { ...account, service };
}

function assertNewestFirst(items: JsonObject[], id: string) {
  const times = pluck(items, 'createdAt');
  assert.deepEqual(times, [...times].sort().reverse());
  assert.notEqual(times[0], times.at(-1));
  assert.equal(new Set(pluck(items, id)).size, items.length);
}

for (const [source, input, minutes] of [
  ['ecs/delete_service_nonzero_desired_count_without_force_rejected', ON_HOSTS, 1],
  ['ecs/service_delete_without_force_fails_when_desired_nonzero', ON_HOSTS, 0],
  ['ecs/service_delete_active_desired_count_without_force_rejected', {}, 0],
  ['ecs/service_delete_requires_zero_desired_count_rejected', {}, 3],
] as const) {
  test(`1.22 a service is deleted without force only at a count of 0 (${source})`, async () => {
    const { ecs, update, describe, wait } = await openService(input, minutes);
    const scaled = 'The service cannot be stopped while it is scaled above 0.';
    await assertApiError(ecs('DeleteService', WEB), [INVALID, scaled]);
    assertMembers(await describe(), { status: 'ACTIVE', desiredCount: 1 });
    await update({ desiredCount: 0 });
    await wait(minutes);
    assertMembers(await describe(), { desiredCount: 0, runningCount: 0 });
    assert.equal((await ecs('DeleteService', WEB)).service.status, 'DRAINING');
    assert.equal((await describe()).status, 'DRAINING');
  });
}

test('a forced deletion ends as INACTIVE (ecs/service_delete_with_force_succeeds)', async () => {
  const { ecs, describe, wait } = await openService(ON_HOSTS, 0);
  assert.equal((await ecs('DeleteService', { ...WEB, force: true })).service.status, 'DRAINING');
  await wait(2);
  assert.equal((await describe()).status, 'INACTIVE');
});

test('an unknown service is MISSING and has no deployments (ecs/service_describe_nonexistent_returns_failure, ecs/list_service_deployments_rejects_an_unknown_service)', async () => {
  const { ecs, listDeployments } = await openService({ desiredCount: 0 });
  const { services, failures } = await ecs('DescribeServices', { services: ['other'] });
  assert.deepEqual([services, pluck(failures, 'reason')], [[], ['MISSING']]);
  assert.match(failures[0].arn, /\/other$/);
  const missing = ['ServiceNotFoundException', 'Service not found.'];
  await assertApiError(ecs('ListServiceDeployments', { service: 'other' }), missing);
  const listed = await listDeployments();
  assert.deepEqual(pluck(listed, 'serviceArn'), [WEB_ARN]);
  assert.deepEqual(pluck(listed, 'clusterArn'), [`${ECS_ARN}:cluster/shop`]);
});

test('a page holds 10 services by default (ecs/list_services_default_page_size_is_ten)', async () => {
  const { ecs, create } = await openServiceAccount();
  for (const serviceName of 'abcdefghijk') await create({ serviceName, desiredCount: 0 });
  const { serviceArns, nextToken } = await ecs('ListServices');
  assert.equal(new Set(serviceArns).size, 10);
  const rest = { serviceArns: [`${ECS_ARN}:service/shop/k`] };
  assert.deepEqual(await ecs('ListServices', { nextToken }), rest);
});

test('a namespace lists its services by name or ARN until they are deleted (ecs/list_services_by_namespace, ecs/list_services_by_namespace_filters_correctly)', async () => {
  const { ecs, create, createStack } = await openServiceAccount();
  const Properties = { Name: 'mesh.internal', Vpc: 'vpc-0a1b2c3d' };
  const { outputs } = await createStack({
    Resources: { Mesh: { Type: 'AWS::ServiceDiscovery::PrivateDnsNamespace', Properties } },
    Outputs: { Arn: { Value: { 'Fn::GetAtt': ['Mesh', 'Arn'] } } },
  });
  await create({ serviceConnectConfiguration: { enabled: true, namespace: outputs.Arn } });
  await create({ serviceName: 'plain' });
  const list = async (namespace: string) =>
    (await ecs('ListServicesByNamespace', { namespace })).serviceArns;
  for (const name of [Properties.Name, outputs.Arn]) assert.deepEqual(await list(name), [WEB_ARN]);
  const missing = ['NamespaceNotFoundException', 'Failed to retrieve namespace for no.internal'];
  await assertApiError(list('no.internal'), missing);
  await ecs('DeleteService', { ...WEB, force: true });
  assert.deepEqual(await list(Properties.Name), []);
});

test('creation times do not change (ecs/service_created_at_timestamp_millisecond_precision_preserved, ecs/service_deployment_timestamp_precision_consistent, ecs/service_deployment_timestamp_precision_preserved)', async () => {
  const { advance, create, describe, describeDeployment, world } = await openServiceAccount();
  await advance(1234);
  const now = new Date(world.nowMs).toISOString();
  const { service } = await create({ ...ON_HOSTS, desiredCount: 0 });
  for (const _ of [1, 2]) {
    const { createdAt, deployments } = await describe();
    const times = [service.createdAt, createdAt, (await describeDeployment()).createdAt];
    assert.deepEqual(times, [now, now, now]);
    assertMembers(deployments[0], { id: service.deployments[0].id, createdAt: now });
    await advance(4321);
  }
});

test('each update of a service without tasks has a revision (ecs/describe_service_revisions_lists_history, ecs/describe_service_revisions_records_each_update)', async () => {
  const { call, update, wait, listDeployments, describeDeployment } = await openService({
    desiredCount: 0,
  });
  const names = ['web:1', 'web:2', 'crash:1'];
  for (const taskDefinition of names.slice(1)) {
    await update({ taskDefinition });
    await wait(2);
  }
  const listed = await listDeployments();
  assert.deepEqual(pluck(listed, 'status'), ['SUCCESSFUL', 'SUCCESSFUL', 'SUCCESSFUL']);
  const serviceRevisionArns = pluck(listed, 'targetServiceRevisionArn').map(String);
  assert.equal((await describeDeployment()).targetServiceRevision.arn, serviceRevisionArns[0]);
  const found = await call('ecs', 'DescribeServiceRevisions', { serviceRevisionArns });
  const arns = names.map((name) => `${ECS_ARN}:task-definition/${name}`).reverse();
  assert.deepEqual([pluck(found.serviceRevisions, 'taskDefinition'), found.failures], [arns, []]);
  assertNewestFirst(found.serviceRevisions, 'createdAt');
});

test('deployments and events are listed newest first (ecs/service_deployment_event_timestamps_monotonic_across_updates, ecs/service_deployment_history_records_success)', async () => {
  const { update, advance, describe, describeDeployment, listDeployments } = await openService();
  const first = await describeDeployment();
  assert.equal(first.status, 'SUCCESSFUL');
  assert(first.finishedAt > first.createdAt);
  for (const taskDefinition of ['web:2', 'web:1']) {
    await update({ taskDefinition });
    await advance(5000);
  }
  const listed = await listDeployments();
  assert.equal(listed.length, 3);
  assertNewestFirst(listed, 'serviceDeploymentArn');
  assert.deepEqual(await listDeployments(), listed);
  assertNewestFirst((await describe()).events, 'id');
});

for (const [source, isFirst] of [
  ['ecs/service_deployment_continue_transitions_state', true],
  ['ecs/continue_service_deployment_advances_waiting_deployment', false],
] as const) {
  test(`4.47 a pause that was continued is reported as SUCCEEDED (${source})`, async () => {
    const lifecycleHooks = [{ targetType: 'PAUSE', lifecycleStages: ['PRE_SCALE_UP'] }];
    const paused = {
      deploymentConfiguration: { strategy: 'BLUE_GREEN', bakeTimeInMinutes: 0, lifecycleHooks },
    };
    const { call, update, wait, describeDeployment } = await openService(isFirst ? paused : {});
    if (!isFirst) await update({ ...paused, taskDefinition: 'web:2' });
    await wait(1);
    const { serviceDeploymentArn, status, lifecycleHookDetails } = await describeDeployment();
    const [{ hookId, ...hook }] = lifecycleHookDetails;
    assert.equal(status, 'IN_PROGRESS');
    assertMembers(hook, { targetType: 'PAUSE', status: 'AWAITING_ACTION' });
    const input = { serviceDeploymentArn, hookId, action: 'CONTINUE' };
    await call('ecs', 'ContinueServiceDeployment', input);
    for (const minutes of [0.1, 7]) {
      await wait(minutes);
      const hooks = (await describeDeployment()).lifecycleHookDetails;
      assertMembers(hooks?.[0] ?? {}, { hookId, status: 'SUCCEEDED' });
    }
    assert.equal((await describeDeployment()).status, 'SUCCESSFUL');
  });
}

for (const [source, settings] of [
  ['ecs/concurrent_taskset_update_primary', { taskDefinition: 'web:1', ...ON_FARGATE }],
  ['ecs/concurrent_update_service_primary_task_set_race', { ...ON_HOSTS, launchType: 'EXTERNAL' }],
] as const) {
  test(`one task set is PRIMARY after simultaneous changes (${source})`, async () => {
    const { ecs } = await openService({
      deploymentController: { type: 'EXTERNAL' },
      desiredCount: 0,
    });
    const add = async (): Promise<string> =>
      (await ecs('CreateTaskSet', { ...WEB, ...structuredClone(settings) })).taskSet.taskSetArn;
    const promote = (primaryTaskSet: string) =>
      ecs('UpdateServicePrimaryTaskSet', { ...WEB, primaryTaskSet });
    const [blue, green] = [await add(), await add()];
    const read = async () =>
      pluck(
        (await ecs('DescribeTaskSets', { ...WEB, taskSets: [blue, green] })).taskSets,
        'status',
      );
    await promote(blue);
    await assertApiError(promote(blue.replace(/\d+$/, '7')), [
      'TaskSetNotFoundException',
      'Unable to find task set with id ecs-svc/7 on service web.',
    ]);
    assert.deepEqual(await read(), ['PRIMARY', 'ACTIVE']);
    await Promise.all([
      ecs('UpdateTaskSet', { ...WEB, taskSet: blue, scale: { value: 30, unit: 'PERCENT' } }),
      ...[blue, green, blue, green].map(promote),
    ]);
    assert.deepEqual(await read(), ['ACTIVE', 'PRIMARY']);
  });
}

async function openProtectable(desiredCount: number) {
  const account = await openService({ desiredCount });
  const tasks = pluck(await account.listTasks(), 'taskArn').map(String);
  const callForFirst = async (operation: string, input: JsonObject = {}) => {
    const response = await account.ecs(operation, { tasks: tasks.slice(0, 1), ...input });
    assert.deepEqual(response.failures, []);
    return response.protectedTasks[0];
  };
  return {
    ...account,
    tasks,
    read: () => callForFirst('GetTaskProtection'),
    protect: (input: JsonObject) =>
      callForFirst('UpdateTaskProtection', { protectionEnabled: true, ...input }),
  };
}

test('7.41 the last change of protection is reported (ecs/concurrent_update_task_protection_conflicting_expiry, ecs/get_task_protection_returns_current_state)', async () => {
  const { protect, read, tasks, wait } = await openProtectable(1);
  const [short, long] = await Promise.all(
    [10, 40].map((expiresInMinutes) => protect({ expiresInMinutes })),
  );
  assert.equal(long.expirationDate - short.expirationDate, 30 * 60);
  await wait(1);
  const { taskArn, ...protection } = await read();
  assert.deepEqual(protection, { protectionEnabled: true, expirationDate: long.expirationDate });
  assert.equal(taskArn.split('/').at(-1), tasks[0]?.split('/').at(-1));
  assert.equal((await protect({ protectionEnabled: false })).protectionEnabled, false);
  assert.equal((await read()).protectionEnabled, false);
});

test('7.40 scale-in stops the unprotected tasks (ecs/e2e_task_protection_scale_in_survival)', async () => {
  const { ecs, protect, read, tasks, update, wait } = await openProtectable(3);
  const scaleTo = async (desiredCount: number) => {
    await update({ desiredCount });
    await wait(3);
    return pluck((await ecs('DescribeTasks', { tasks })).tasks, 'lastStatus');
  };
  await protect({ expiresInMinutes: 1 });
  assert.deepEqual(await scaleTo(1), ['RUNNING', 'STOPPED', 'STOPPED']);
  assert.equal((await read()).protectionEnabled, false);
  assert.deepEqual(await scaleTo(0), ['STOPPED', 'STOPPED', 'STOPPED']);
});

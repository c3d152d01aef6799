/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { extractName, type JsonObject } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  INVALID,
  openServiceAccount,
  pluck,
  type ServiceAccount,
} from '../../support/service-account.ts';

const STEADY = '(service web) has reached a steady state.';
const toRevision = (revision: number) => `${ECS_ARN}:task-definition/web:${revision}`;
const toCompleted = (id: string) => `(service web) (deployment ${id}) deployment completed.`;
const formatTask = ({ taskArn }: JsonObject) => `(task ${extractName(String(taskArn))})`;
const toStarted = (task: JsonObject) => `(service web) has started 1 tasks: ${formatTask(task)}.`;
const listEvents = (service: JsonObject, pattern: RegExp) =>
  pluck(service['events'] as JsonObject[], 'message')
    .map(String)
    .filter((message) => pattern.test(message));

async function openSteadyService(desiredCount: number) {
  const account = await openServiceAccount();
  const { service } = await account.create({ desiredCount });
  assertMembers(service, { status: 'ACTIVE', desiredCount });
  assert.deepEqual(pluck(service.deployments, 'status'), ['PRIMARY']);
  await account.wait();
  return { ...account, id: service.deployments[0].id };
}

/** Returns the service's tasks. */
async function assertSteady(account: ServiceAccount, id: string, count: number, revision = 1) {
  const service = await account.describe();
  const taskDefinition = toRevision(revision);
  const shared = { desiredCount: count, runningCount: count, pendingCount: 0, taskDefinition };
  assertMembers(service, shared);
  assert.deepEqual(pluck(service.deployments, 'id'), [id]);
  assertMembers(service.deployments[0], {
    ...shared,
    status: 'PRIMARY',
    launchType: 'FARGATE',
    failedTasks: 0,
    rolloutState: 'COMPLETED',
    rolloutStateReason: `ECS deployment ${id} completed.`,
  });
  const tasks = await account.listTasks({ serviceName: 'web', desiredStatus: 'RUNNING' });
  assert.equal(tasks.length, count);
  for (const task of tasks) {
    assertMembers(task, {
      lastStatus: 'RUNNING',
      startedBy: id,
      group: 'service:web',
      launchType: 'FARGATE',
      taskDefinitionArn: taskDefinition,
    });
  }
  return tasks;
}

async function assertScaledIn(account: ServiceAccount, id: string, task: JsonObject) {
  const { tasks } = await account.ecs('DescribeTasks', { tasks: [String(task['taskArn'])] });
  assertMembers(tasks[0], {
    lastStatus: 'STOPPED',
    startedBy: id,
    stopCode: 'ServiceSchedulerInitiated',
    stoppedReason: `Scaling activity initiated by (deployment ${id})`,
  });
  assert.deepEqual(listEvents(await account.describe(), /has stopped/), [
    `(service web) has stopped 1 running tasks: ${formatTask(task)}.`,
  ]);
}

test('the first deployment completes, and the events name its tasks (ecs/service_reaches_steady_state, ecs/service_first_rollout_completes_with_matching_deployment_and_task_records, ecs/service_first_rollout_events_name_each_started_task_and_the_steady_state)', async () => {
  const account = await openSteadyService(2);
  const tasks = await assertSteady(account, account.id, 2);
  const service = await account.describe();
  const starts = listEvents(service, /^\(service web\) has started \d tasks:( \(task \w+\))+\.$/);
  assert.deepEqual(
    starts
      .join()
      .match(/\(task \w+\)/g)
      ?.sort(),
    tasks.map(formatTask).sort(),
  );
  assert.deepEqual(listEvents(service, /completed|steady/), [STEADY, toCompleted(account.id)]);
  assert.equal(new Set(pluck(service.events, 'id')).size, service.events.length);
});

test('scaling out keeps the deployment (ecs/update_service_desired_count_keeps_the_primary_deployment, ecs/service_desired_count_zero_emits_no_task_started_event, ecs/service_update_scales_desired_count)', async () => {
  const account = await openSteadyService(0);
  const { id, describe, listDeployments, update, wait } = account;
  const [idle, records] = [await describe(), await listDeployments()];
  assert.deepEqual(listEvents(idle, /started|steady/), [STEADY]);
  await update({ desiredCount: 1 });
  await wait();
  const [task] = await assertSteady(account, id, 1);
  assert.deepEqual(listEvents(await describe(), /has started/), [toStarted(task)]);
  assert.equal((await update({ desiredCount: 2 })).service.desiredCount, 2);
  await wait();
  await assertSteady(account, id, 2);
  assert.equal((await describe()).deployments[0].createdAt, idle.deployments[0].createdAt);
  const member = 'serviceDeploymentArn';
  assert.deepEqual(pluck(await listDeployments(), member), pluck(records, member));
});

test('scaling in stops one of two connected tasks (ecs/service_converges_running_count_to_desired)', async () => {
  const account = await openSteadyService(2);
  const tasks = await assertSteady(account, account.id, 2);
  assert.deepEqual(pluck(tasks, 'connectivity'), ['CONNECTED', 'CONNECTED']);
  assert(pluck(tasks, 'startedAt').every(Boolean));
  await account.update({ desiredCount: 1 });
  await account.wait();
  const [{ taskArn }] = await assertSteady(account, account.id, 1);
  const stopped = tasks.find((task: JsonObject) => task['taskArn'] !== taskArn);
  await assertScaledIn(account, account.id, stopped);
});

test('scaling to zero starts no replacement (ecs/service_scale_to_zero_stops_its_task_in_place_and_starts_no_replacement)', async () => {
  const account = await openSteadyService(1);
  const [task] = await account.listTasks();
  await account.update({ desiredCount: 0 });
  await account.wait();
  await assertSteady(account, account.id, 0);
  await assertScaledIn(account, account.id, task);
});

test('a replaced task stops under its own deployment (ecs/service_rolling_update_retires_the_old_task_under_its_own_deployment, ecs/service_update_task_definition_triggers_new_deployment)', async () => {
  const account = await openSteadyService(1);
  const [old] = await account.listTasks();
  const [primary] = (await account.update({ taskDefinition: 'web:2' })).service.deployments;
  assertMembers(primary, { status: 'PRIMARY', taskDefinition: toRevision(2) });
  assert.notEqual(primary.id, account.id);
  await account.wait();
  const [task] = await assertSteady(account, primary.id, 1, 2);
  await assertScaledIn(account, account.id, old);
  const events = listEvents(await account.describe(), /has started|completed/);
  assert.deepEqual(events.slice(0, 2), [toCompleted(primary.id), toStarted(task)]);
});

test('1.91 UpdateService rejects a negative count (ecs/update_service_rejects_a_negative_desired_count)', async () => {
  const { describe, update } = await openSteadyService(1);
  const message = 'Task count can not be lesser than 0';
  await assertApiError(update({ desiredCount: -1 }), [INVALID, message]);
  assertMembers(await describe(), { status: 'ACTIVE', desiredCount: 1 });
  assert.equal((await update({ desiredCount: 0 })).service.desiredCount, 0);
});

test('1.25 a name is free once its service has drained (ecs/service_name_reuse_while_the_deleted_service_drains_rejected, ecs/ecs_service_reaches_steady_state)', async () => {
  const { ecs, create, describe, wait } = await openSteadyService(1);
  await ecs('DeleteService', { service: 'web', force: true });
  await assertApiError(create(), [INVALID, 'Unable to Start a service that is still Draining.']);
  assert.equal((await describe()).status, 'DRAINING');
  await wait(3);
  assert.equal((await describe()).status, 'INACTIVE');
  assert.equal((await create()).service.status, 'ACTIVE');
});

for (const [sources, desiredCount, force] of [
  [
    'ecs/e2e_service_deploy_scale_observe_teardown, ecs/e2e_delete_cluster_with_active_service_rejected',
    4,
    true,
  ],
  [
    'ecs/ecs_delete_cluster_with_active_service_rejected, ecs/cluster_delete_with_active_service_rejected',
    0,
    false,
  ],
] as const) {
  test(`a cluster can be deleted only after its service of ${desiredCount} tasks (${sources})`, async () => {
    const account = await openSteadyService(2);
    const { ecs, update, wait } = account;
    const read = async () => (await ecs('DescribeClusters', { clusters: ['shop'] })).clusters[0];
    for (const count of [2, desiredCount]) {
      await update({ desiredCount: count });
      await wait();
      await assertSteady(account, account.id, count);
      await assertApiError(ecs('DeleteCluster'), [
        'ClusterContainsServicesException',
        'The Cluster cannot be deleted while Services are active.',
      ]);
      assertMembers(await read(), { status: 'ACTIVE', activeServicesCount: 1 });
    }
    await ecs('DeleteService', { service: 'web', force });
    await wait(2);
    assertMembers(await read(), { runningTasksCount: 0, activeServicesCount: 0 });
    assert.equal((await ecs('DeleteCluster')).cluster.status, 'INACTIVE');
    assert.equal((await read()).status, 'INACTIVE');
  });
}

/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  INVALID,
  NO_CLUSTER,
  ON_FARGATE,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const toScale = (value: number) => ({ value, unit: 'PERCENT' });

async function openExternal(desiredCount = 0) {
  const account = await openServiceAccount();
  await account.create({ deploymentController: { type: 'EXTERNAL' }, desiredCount });
  const ecs = (operation: string, input: JsonObject = {}) =>
    account.ecs(operation, { service: 'web', ...input });
  return {
    ...account,
    ecs,
    async add(percent = 0, more: JsonObject = {}) {
      const input = { taskDefinition: 'web:1', ...ON_FARGATE, scale: toScale(percent), ...more };
      return (await ecs('CreateTaskSet', input)).taskSet;
    },
    promote: (primaryTaskSet: string) => ecs('UpdateServicePrimaryTaskSet', { primaryTaskSet }),
    read: async (...taskSets: string[]) => (await ecs('DescribeTaskSets', { taskSets })).taskSets,
  };
}

test('task set operations check the cluster first (ecs/taskset_ops_on_missing_cluster_not_found)', async () => {
  const { ecs, add } = await openExternal();
  const { id } = await add();
  const input = { taskSet: id, primaryTaskSet: id, taskSets: [id], scale: toScale(1), force: true };
  await assertApiError(add(0, { cluster: 'other' }), NO_CLUSTER);
  for (const operation of [
    'UpdateServicePrimaryTaskSet',
    'DescribeTaskSets',
    'UpdateTaskSet',
    'DeleteTaskSet',
  ]) {
    await assertApiError(ecs(operation, { ...input, cluster: 'other' }), NO_CLUSTER);
    await ecs(operation, input);
  }
});

test('3.25 only EXTERNAL services have task sets (ecs/create_task_set_default_controller_rejected_deployment_unchanged)', async () => {
  const { add, create, describe, read } = await openExternal();
  const before = (await create({ serviceName: 'rolling' })).service.deployments;
  await assertApiError(add(100, { service: 'rolling' }), [
    INVALID,
    'Amazon ECS only supports task set management on services configured to use external deployment controllers.',
  ]);
  assertMembers(await describe('rolling'), { deployments: before, taskSets: undefined });
  const [set] = await read((await add(100)).id);
  assertMembers(set, { launchType: 'FARGATE', scale: toScale(100) });
});

test('3.25 a scale cannot exceed 100 percent (ecs/create_task_set_scale_out_of_range_rejected)', async () => {
  const { add } = await openExternal();
  const message = 'TaskSet Scale value for percent can not be greater than 100.0';
  await assertApiError(add(101), [INVALID, message]);
});

test('a deleted service accepts no task set (ecs/create_task_set_on_draining_service_rejected)', async () => {
  const { ecs, add, describe, wait } = await openExternal();
  await ecs('DeleteTaskSet', { taskSet: (await add(100)).taskSetArn, force: true });
  await wait(1);
  await ecs('DeleteService');
  await assertApiError(add(), ['ServiceNotActiveException', 'Service was not ACTIVE.']);
  assert.deepEqual((await describe()).taskSets, []);
});

test('3.14 a task set runs its share of the tasks (ecs/task_set_create_scale_and_stabilize)', async () => {
  const { add, read, wait } = await openExternal(8);
  const { taskSetArn } = await add(25);
  await wait(5);
  const expected = { stabilityStatus: 'STEADY_STATE', computedDesiredCount: 2, runningCount: 2 };
  assertMembers((await read(taskSetArn))[0], expected);
});

for (const [source, member] of [
  ['ecs/task_set_primary_update_not_found_rejected', 'id'],
  ['ecs/update_primary_task_set_nonexistent_rejected', 'taskSetArn'],
] as const) {
  test(`an unknown task set cannot become primary (${source})`, async () => {
    const { add, promote, read } = await openExternal();
    const set = await add();
    await promote(set[member]);
    const message = 'Unable to find task set with id ecs-svc/42 on service web.';
    const unknown = set[member].replace(/\d+$/, '42');
    await assertApiError(promote(unknown), ['TaskSetNotFoundException', message]);
    assert.deepEqual(pluck(await read(set.id), 'status'), ['PRIMARY']);
  });
}

test('3.26 deleting the primary task set requires force (ecs/op_contract_delete_task_set, ecs/delete_primary_task_set_without_force_rejected, ecs/task_set_delete_primary_without_force_rejected)', async () => {
  const { ecs, add, promote, read, wait } = await openExternal();
  const [first, second] = [await add(), await add()];
  assert.equal(first.status, 'ACTIVE');
  await promote(first.id);
  const refused = [INVALID, 'Primary TaskSet cannot be deleted'];
  await assertApiError(ecs('DeleteTaskSet', { taskSet: first.id }), refused);
  assert.deepEqual(pluck(await read(first.id), 'status'), ['PRIMARY']);
  await promote(second.id);
  assert.equal((await ecs('DeleteTaskSet', { taskSet: first.id })).taskSet.id, first.id);
  await ecs('DeleteTaskSet', { taskSet: second.id, force: true });
  await wait(1);
  assert.deepEqual(await read(first.id, second.id), []);
});

test('3.26 a replaced task set is deleted at full scale without force (ecs/e2e_blue_green_deployment_full_cycle)', async () => {
  const { ecs, add, promote, read, wait } = await openExternal(1);
  const blue = await add(100);
  await promote(blue.taskSetArn);
  const green = await add(100, { taskDefinition: 'web:2' });
  await wait(4);
  await promote(green.taskSetArn);
  const sets = await read(blue.id, green.id);
  assert.deepEqual(pluck(sets, 'status'), ['ACTIVE', 'PRIMARY']);
  assert.deepEqual(pluck(sets, 'stabilityStatus'), ['STEADY_STATE', 'STEADY_STATE']);
  await ecs('DeleteTaskSet', { taskSet: blue.id });
  await wait(3);
  const { taskSets, failures } = await ecs('DescribeTaskSets', { taskSets: [blue.id, green.id] });
  assert.deepEqual([pluck(taskSets, 'id'), failures.length], [[green.id], 1]);
});

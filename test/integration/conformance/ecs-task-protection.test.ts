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

/** `task` is the older of two, which scale-in would stop first. */
async function openService() {
  const account = await openServiceAccount();
  await account.create({ desiredCount: 2 });
  await account.wait(3);
  const task: string = (await account.listTasks())[0].taskArn;
  return {
    ...account,
    task,
    protect: (more: JsonObject = {}) =>
      account.ecs('UpdateTaskProtection', { tasks: [task], protectionEnabled: true, ...more }),
    read: async () => (await account.ecs('GetTaskProtection', { tasks: [task] })).protectedTasks[0],
    listRunning: async () => pluck(await account.listTasks(), 'taskArn'),
  };
}

test('7.40 scale-in spares a task until its protection expires (ecs/e2e_task_protection_scale_in_survival_and_expiry, ecs/task_protection_enforced_during_scale_in)', async () => {
  const { task, protect, read, update, wait, listRunning } = await openService();
  const { protectedTasks, failures } = await protect({ expiresInMinutes: 10 });
  assert.deepEqual([protectedTasks[0].protectionEnabled, failures], [true, []]);
  for (const desiredCount of [1, 0]) {
    await update({ desiredCount });
    await wait(3);
    assert.deepEqual(await listRunning(), [task]);
  }
  assert.equal((await read()).protectionEnabled, true);
  await wait(5);
  assert.deepEqual(await listRunning(), []);
});

test('7.40 expired protection reads as disabled', async () => {
  const { protect, read, wait } = await openService();
  await protect({ expiresInMinutes: 1 });
  await wait(2);
  assertMembers(await read(), { protectionEnabled: false, expirationDate: undefined });
});

test('7.40 a deployment waits for a protected task, until the protection is removed', async () => {
  const { task, protect, update, wait, listRunning, describeDeployment } = await openService();
  await protect();
  await update({ taskDefinition: 'web:2' });
  await wait(60);
  assert((await listRunning()).includes(task));
  assert.equal((await describeDeployment()).status, 'IN_PROGRESS');
  await protect({ protectionEnabled: false });
  await wait(5);
  assert.equal((await describeDeployment()).status, 'SUCCESSFUL');
});

test('7.41 protection lasts 1 to 2880 minutes (ecs/task_protection_expires_in_minutes_out_of_range_rejected)', async () => {
  const { protect, read } = await openService();
  await protect({ expiresInMinutes: 2880 });
  await protect({ protectionEnabled: false });
  const toError = (bound: string) => [INVALID, `expiresInMinutes must be at ${bound}`];
  await assertApiError(protect({ expiresInMinutes: 0 }), toError('least 1'));
  await assertApiError(protect({ expiresInMinutes: 2881 }), toError('most 2880'));
  assert.equal((await read()).protectionEnabled, false);
});

test('7.41 an unknown task fails alone (ecs/update_task_protection_batch_partial_failure)', async () => {
  const { task, protect, read } = await openService();
  const id = 'f'.repeat(32);
  const { protectedTasks, failures } = await protect({
    tasks: [task, `${ECS_ARN}:task/shop/${id}`],
  });
  assert.deepEqual(failures, [{ arn: `${ECS_ARN}:task/${id}`, reason: 'MISSING' }]);
  assert.deepEqual(protectedTasks, [{ ...(await read()), taskArn: task.replace('/shop', '') }]);
  assertMembers(await read(), { taskArn: task, protectionEnabled: true });
});

test('7.41 a task of another cluster is rejected (ecs/update_task_protection_cluster_mismatch_rejected)', async () => {
  const { ecs, protect, read } = await openService();
  await ecs('CreateCluster', { clusterName: 'other' });
  const message = 'Invalid identifier: cluster identifiers mismatch';
  await assertApiError(protect({ cluster: 'other' }), [INVALID, message]);
  assert.equal((await read()).protectionEnabled, false);
});

test('7.41 a task without a service cannot be protected (ecs/update_task_protection_standalone_task_rejected)', async () => {
  const { ecs } = await openServiceAccount();
  const tasks = pluck(
    (await ecs('RunTask', { taskDefinition: 'web', ...ON_FARGATE })).tasks,
    'taskArn',
  );
  for (const operation of ['UpdateTaskProtection', 'GetTaskProtection']) {
    const response = await ecs(operation, { tasks: tasks.map(String), protectionEnabled: true });
    assert.deepEqual(response.protectedTasks, []);
    assert.deepEqual(pluck(response.failures, 'reason'), ['TASK_NOT_VALID']);
  }
});

/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  ON_FARGATE,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

for (const [source, member, settings] of [
  ['ecs/service_primary_task_set_switch', 'id', { taskDefinition: 'host', launchType: 'EXTERNAL' }],
  [
    'ecs/update_service_primary_task_set_switches_flag, ecs/update_service_primary_task_set_switches_primary',
    'taskSetArn',
    { taskDefinition: 'web', ...ON_FARGATE, scale: { value: 40, unit: 'PERCENT' } },
  ],
] as const) {
  test(`only the task set that was promoted last is primary (${source})`, async () => {
    const { ecs, create } = await openServiceAccount();
    await create({ deploymentController: { type: 'EXTERNAL' }, desiredCount: 0 });
    const call = (operation: string, input: JsonObject) =>
      ecs(operation, { service: 'web', ...input });
    const add = async () => (await call('CreateTaskSet', settings)).taskSet[member];
    const promote = async (primaryTaskSet: string) => {
      const { taskSet } = await call('UpdateServicePrimaryTaskSet', { primaryTaskSet });
      assert.equal(taskSet.status, 'PRIMARY');
    };
    const blue = await add();
    await promote(blue);
    const green = await add();
    const read = async () =>
      pluck((await call('DescribeTaskSets', { taskSets: [blue, green] })).taskSets, 'status');
    assert.deepEqual(await read(), ['PRIMARY', 'ACTIVE']);
    await Promise.all([green, blue, green, green].map(promote));
    assert.deepEqual(await read(), ['ACTIVE', 'PRIMARY']);
  });
}

test('each update of an idle service has its own revision (ecs/service_revisions_tracked_across_updates)', async () => {
  const { ecs, create, update, wait, describe, describeDeployment, listDeployments } =
    await openServiceAccount();
  const names = ['web:1', 'web:2', 'crash:1', 'gone:1'];
  const serviceRevisionArns = [];
  for (const taskDefinition of names) {
    await (taskDefinition === names[0] ? create({ desiredCount: 0 }) : update({ taskDefinition }));
    await wait(2);
    assert.equal((await describe()).deployments[0].rolloutState, 'COMPLETED');
    serviceRevisionArns.push((await describeDeployment()).targetServiceRevision.arn);
  }
  assert.equal((await listDeployments()).length, names.length);
  const { serviceRevisions, failures } = await ecs('DescribeServiceRevisions', {
    serviceRevisionArns,
  });
  assert.deepEqual(
    [pluck(serviceRevisions, 'taskDefinition'), failures],
    [names.map((name) => `${ECS_ARN}:task-definition/${name}`), []],
  );
});

test('a forced deletion drains a service that has tasks (ecs/service_scales_and_force_deletes_to_inactive)', async () => {
  const { ecs, create, update, wait, describe } = await openServiceAccount();
  assertMembers((await create()).service, { status: 'ACTIVE', desiredCount: 1 });
  await wait(4);
  assert.equal((await describe()).runningCount, 1);
  await update({ desiredCount: 2 });
  await wait(4);
  assertMembers(await describe(), { desiredCount: 2, runningCount: 2 });
  const { service } = await ecs('DeleteService', { service: 'web', force: true });
  assert.equal(service.status, 'DRAINING');
  await wait(4);
  assert.equal((await describe()).status, 'INACTIVE');
});

test('only a deployment in progress can be stopped (ecs/stop_service_deployment_terminal_state_rejected)', async () => {
  const { ecs, create, update, wait, describeDeployment } = await openServiceAccount();
  await create();
  await wait(5);
  const stop = (serviceDeploymentArn: string) =>
    ecs('StopServiceDeployment', { serviceDeploymentArn });
  const { serviceDeploymentArn: finished } = await describeDeployment();
  await assertApiError(stop(finished), [
    'ConflictException',
    `ServiceDeployment is stopping or has already finished for arn: ${finished}`,
  ]);
  assert.equal((await describeDeployment()).status, 'SUCCESSFUL');
  await update({ taskDefinition: 'web:2' });
  const { serviceDeploymentArn } = await describeDeployment();
  assert.deepEqual(await stop(serviceDeploymentArn), { serviceDeploymentArn });
  await wait(1);
  assert.match((await describeDeployment()).status, /^(STOP|ROLLBACK_(IN|SUCCESSFUL|FAILED))/);
});

/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  INVALID,
  NO_CLUSTER,
  openServiceAccount,
  pluck,
  type ServiceAccount,
} from '../../support/service-account.ts';

const [FIRST, SECOND] = [1, 2].map((revision) => `${ECS_ARN}:task-definition/web:${revision}`);
const UNPLACEABLE = { taskDefinition: 'host', launchType: 'EC2' };
const BLUE_GREEN = { deploymentConfiguration: { strategy: 'BLUE_GREEN' } };
const BAD_HOOK = [INVALID, 'Invalid hookId: hookId must follow the format: ecs-{hookType}-{id}'];
const BAD_ARN = [INVALID, 'The ServiceDeployment ARN is invalid.'];

const withBreaker = (more: JsonObject = {}) => ({
  deploymentConfiguration: { deploymentCircuitBreaker: { enable: true, rollback: true, ...more } },
});
const isComplete = ({ deployments }: { deployments: JsonObject[] }) =>
  deployments.length === 1 && deployments[0]?.['rolloutState'] === 'COMPLETED';

async function openSteady(service: JsonObject = {}) {
  const account = await openServiceAccount();
  await account.create(service);
  await account.sampleUntil(account.describe, isComplete);
  return account;
}

async function getDefinition({ call }: ServiceAccount, arn: string) {
  const found = await call('ecs', 'DescribeServiceRevisions', { serviceRevisionArns: [arn] });
  return found.serviceRevisions[0].taskDefinition;
}

/** Returns the lowest and highest value of each count during an update of two tasks. */
async function measureRollout(minimumHealthyPercent: number, maximumPercent: number) {
  const { update, describe, sampleUntil, listTasks } = await openSteady({
    desiredCount: 2,
    deploymentConfiguration: { minimumHealthyPercent, maximumPercent },
  });
  await update({ taskDefinition: 'web:2' });
  const read = async () => {
    const [service, wanted] = [await describe(), await listTasks()];
    const all = [...wanted, ...(await listTasks({ desiredStatus: 'STOPPED' }))];
    const active = all.filter(({ lastStatus }) => ['PENDING', 'RUNNING'].includes(lastStatus));
    const counted = service.runningCount + service.pendingCount;
    return { ...service, wanted: wanted.length, active: active.length, counted };
  };
  const samples = await sampleUntil(read, isComplete, 2000);
  assert.deepEqual(pluck(await listTasks(), 'taskDefinitionArn'), [SECOND, SECOND]);
  return (member: string) => {
    const values = pluck(samples, member).map(Number);
    return { min: Math.min(...values), max: Math.max(...values) };
  };
}

test('the maximum percent caps the tasks (ecs/deep_ecs_3_deploy_fail_maximum_percent_ceiling_never_exceeded_during_rollout)', async () => {
  const capped = await measureRollout(50, 100);
  for (const member of ['active', 'wanted', 'counted']) assert.equal(capped(member).max, 2, member);
  assert((await measureRollout(100, 200))('active').max > 2);
});

test('the minimum percent keeps tasks running (ecs/minimum_healthy_percent_floor_holds_during_rolling_update)', async () => {
  assert.deepEqual((await measureRollout(100, 200))('runningCount'), { min: 2, max: 4 });
  assert((await measureRollout(0, 100))('runningCount').min < 2);
});

for (const [source, taskDefinition] of [
  ['ecs/deployment_circuit_breaker_rolls_back_to_last_good', 'crash'],
  ['ecs/e2e_service_deployment_rollback_on_failed_taskdef', 'gone'],
] as const) {
  test(`the circuit breaker restores the last good revision (${source})`, async () => {
    const { update, describe, sampleUntil, listTasks } = await openSteady(withBreaker());
    await update({ taskDefinition });
    const samples = await sampleUntil(describe, isComplete, 1000);
    const failed = samples.flatMap((s) => s.deployments).find((d) => d.rolloutState === 'FAILED');
    assert.match(failed.rolloutStateReason, /circuit breaker/);
    assertMembers(samples.at(-1), { taskDefinition: FIRST, runningCount: 1 });
    assert.deepEqual(pluck(await listTasks(), 'taskDefinitionArn'), [FIRST]);
  });
}

for (const [isSteady, status] of [
  [true, 'ROLLBACK_SUCCESSFUL'],
  [false, 'ROLLBACK_FAILED'],
] as const) {
  test(`4.49 the current service deployment ends as ${status} (ecs/service_deployment_circuit_breaker_rollback_ordering)`, async () => {
    const account = await openServiceAccount();
    const { describe, describeDeployment, sampleUntil } = account;
    await account.create(withBreaker({ thresholdConfiguration: { type: 'COUNT', value: 1 } }));
    await sampleUntil(describe, isSteady ? isComplete : (s) => s.runningCount === 1, 1000);
    const before = (await describe()).currentServiceDeployment;
    await account.update({ taskDefinition: 'crash' });
    const samples = await sampleUntil(describeDeployment, (entry) => entry.finishedAt);
    assert.deepEqual([samples[1].status, samples.at(-1).status], ['IN_PROGRESS', status]);
    assert.notEqual(before, samples[0].serviceDeploymentArn);
    assert.equal((await describe()).currentServiceDeployment, samples[0].serviceDeploymentArn);
    assert(pluck(await account.listTasks(), 'taskDefinitionArn').includes(FIRST));
  });
}

test('an alarm rolls a deployment back (ecs/deep_ecs_3_deploy_fail_metric_alarm_rolls_back_to_rev1_quiet_twin_completes)', async () => {
  const alarms = { alarmNames: ['errors'], enable: true, rollback: true };
  for (const isFiring of [true, false]) {
    const account = await openSteady({ deploymentConfiguration: { alarms } });
    await account.update({ taskDefinition: 'web:2' });
    await account.wait(1);
    for (const { ecs } of isFiring ? Object.values(account.world.accounts) : [])
      ecs.alarms['errors'] = 'ALARM';
    const samples = await account.sampleUntil(account.describe, isComplete, 1000);
    const failed = samples.flatMap((s) => s.deployments).find((d) => d.rolloutState === 'FAILED');
    const entry = await account.describeDeployment();
    const tasks = pluck(await account.listTasks(), 'taskDefinitionArn');
    assert.deepEqual(
      [entry.status, entry.alarms.status, entry.alarms.triggeredAlarmNames, tasks],
      isFiring
        ? ['ROLLBACK_SUCCESSFUL', 'TRIGGERED', ['errors'], [FIRST]]
        : ['SUCCESSFUL', 'MONITORING_COMPLETE', [], [SECOND]],
    );
    assert.equal(/alarm/.test(failed?.rolloutStateReason ?? ''), isFiring);
    const target = entry.rollback?.serviceRevisionArn;
    assert.equal(target, isFiring ? entry.sourceServiceRevisions[0].arn : undefined);
  }
});

test('a service names its current revision (ecs/service_revisions_tracking)', async () => {
  const account = await openSteady({ desiredCount: 0 });
  const getCurrent = async () => (await account.describe()).currentServiceRevisions[0].arn;
  const first = await getCurrent();
  await account.update({ taskDefinition: 'web:2' });
  assert.equal(await getDefinition(account, first), FIRST);
  assert.equal(await getDefinition(account, await getCurrent()), SECOND);
});

test('service deployments are listed newest first (ecs/service_deployment_events_ordered, ecs/op_contract_list_service_deployments)', async () => {
  const { ecs, update, wait, listDeployments } = await openSteady();
  for (const _ of [1, 2]) {
    await update({ forceNewDeployment: true });
    await wait();
  }
  const listed = await listDeployments();
  assert.equal(listed.length, 3);
  assert(listed[0].createdAt > listed[1].createdAt && listed[1].createdAt > listed[2].createdAt);
  const [serviceArn, clusterArn] = [`${ECS_ARN}:service/shop/web`, `${ECS_ARN}:cluster/shop`];
  assertMembers(listed[2], { serviceArn, clusterArn, status: 'SUCCESSFUL' });
  const missing = ['ServiceNotFoundException', 'Service not found.'];
  await assertApiError(ecs('ListServiceDeployments', { service: 'other' }), missing);
});

test('deployments and revisions of a missing cluster cannot be read (ecs/deployment_read_ops_on_missing_cluster_not_found)', async () => {
  const { call, listDeployments } = await openSteady({ desiredCount: 0 });
  const [entry] = JSON.parse(JSON.stringify(await listDeployments()).replaceAll('/shop/', '/no/'));
  for (const [operation, input] of [
    ['ListServiceDeployments', { cluster: 'no', service: 'web' }],
    ['DescribeServiceDeployments', { serviceDeploymentArns: [entry.serviceDeploymentArn] }],
    ['DescribeServiceRevisions', { serviceRevisionArns: [entry.targetServiceRevisionArn] }],
  ] as [string, JsonObject][])
    await assertApiError(call('ecs', operation, input), NO_CLUSTER);
});

async function stop({ call, describeDeployment }: ServiceAccount, more: JsonObject = {}) {
  const { serviceDeploymentArn } = await describeDeployment();
  const response = await call('ecs', 'StopServiceDeployment', { serviceDeploymentArn, ...more });
  assert.deepEqual(response, { serviceDeploymentArn });
}

for (const [source, desiredCount] of [
  ['ecs/stop_service_deployment_conflict_when_no_deployment', 0],
  ['ecs/stop_service_deployment_invalid_state_rejected', 1],
] as const) {
  test(`4.52 a successful deployment cannot be stopped, and a first one cannot roll back (${source})`, async () => {
    const steady = await openSteady({ desiredCount });
    const { serviceDeploymentArn: arn } = await steady.describeDeployment();
    const message = `ServiceDeployment is stopping or has already finished for arn: ${arn}`;
    await assertApiError(stop(steady), ['ConflictException', message]);
    assert.equal((await steady.describeDeployment()).status, 'SUCCESSFUL');

    const stuck = await openServiceAccount();
    await stuck.create(UNPLACEABLE);
    await stuck.wait(1);
    await stop(stuck);
    await stuck.wait(1);
    const { status, statusReason, rollback } = await stuck.describeDeployment();
    assert.deepEqual(
      [status, statusReason, rollback?.reason],
      [
        'ROLLBACK_FAILED',
        'No rollback candidate was found to run the rollback.',
        'Service deployment rolled back by user.',
      ],
    );
  });
}

for (const [source, isFirst] of [
  ['ecs/stop_service_deployment_already_stopped_is_idempotent', true],
  ['ecs/service_deployment_stop_freezes_terminal', false],
] as const) {
  test(`4.52 a second stop changes nothing (${source})`, async () => {
    const account = await openServiceAccount();
    await account.create(isFirst ? UNPLACEABLE : BLUE_GREEN);
    await account.wait(3);
    if (!isFirst) await account.update({ taskDefinition: 'web:2' });
    await account.advance(3000);
    await stop(account, { stopType: 'ROLLBACK' });
    await account.wait(5);
    const stopped = await account.describeDeployment();
    assert(stopped.finishedAt);
    await stop(account, { stopType: 'ROLLBACK' });
    await account.wait(1);
    assert.deepEqual(await account.describeDeployment(), stopped);
  });
}

test('a stop and a new count can coincide (ecs/concurrent_service_update_deployment_converges)', async () => {
  const account = await openSteady(BLUE_GREEN);
  await account.update({ taskDefinition: 'web:2' });
  await account.advance(3000);
  await Promise.all([account.update({ desiredCount: 2 }), stop(account)]);
  await account.wait();
  assertMembers(await account.describe(), { status: 'ACTIVE', desiredCount: 2, runningCount: 2 });
  assert(!pluck(await account.listDeployments(), 'status').includes('IN_PROGRESS'));
});

async function openPaused(...stages: string[]) {
  const account = await openServiceAccount();
  const lifecycleHooks = stages.map((stage) => ({ targetType: 'PAUSE', lifecycleStages: [stage] }));
  await account.create({ deploymentConfiguration: { strategy: 'BLUE_GREEN', lifecycleHooks } });
  const { serviceDeploymentArn } = await account.describeDeployment();
  const findHook = async () =>
    (await account.describeDeployment()).lifecycleHookDetails?.find(
      (hook: JsonObject) => hook['status'] === 'AWAITING_ACTION',
    );
  const resume = async (hookId: string) => {
    await account.call('ecs', 'ContinueServiceDeployment', { serviceDeploymentArn, hookId });
    await account.wait(3);
  };
  return { ...account, findHook, resume };
}

test('4.47 pauses are continued one at a time (ecs/service_deployment_blue_green_sequential_progress)', async () => {
  const { findHook, resume, wait, describeDeployment } = await openPaused(
    'PRE_SCALE_UP',
    'POST_SCALE_UP',
  );
  await wait(1);
  const first = await findHook();
  await assertApiError(resume('ecs-pause-short'), BAD_HOOK);
  assertMembers(await findHook(), { hookId: first.hookId, status: 'AWAITING_ACTION' });
  await resume(first.hookId);
  const second = await findHook();
  assert.notEqual(second.hookId, first.hookId);
  await resume(second.hookId);
  assert.equal((await describeDeployment()).status, 'SUCCESSFUL');
});

test('4.47 continuing a pause twice changes nothing (ecs/service_deployment_hook_wait_window, ecs/service_deployment_managed_orchestration)', async () => {
  const { findHook, resume, advance, wait } = await openPaused('POST_SCALE_UP');
  await advance(5000);
  assert.equal(await findHook(), undefined);
  await wait(3);
  const { hookId } = await findHook();
  await resume(hookId);
  await resume(hookId);
  assert.equal(await findHook(), undefined);
});

test('4.47 a malformed ARN or hook ID is rejected (ecs/continue_service_deployment_rejects_non_waiting_state, ecs/continue_service_deployment_advances_rollout)', async () => {
  const { call, create, wait, describeDeployment } = await openServiceAccount();
  await create(UNPLACEABLE);
  await wait(1);
  const resume = (serviceDeploymentArn: string) =>
    call('ecs', 'ContinueServiceDeployment', { serviceDeploymentArn, hookId: 'hook' });
  await assertApiError(resume((await describeDeployment()).serviceDeploymentArn), BAD_HOOK);
  await assertApiError(resume(`${ECS_ARN}:service-deployment/shop/web/${'a'.repeat(32)}`), BAD_ARN);
  assertMembers(await describeDeployment(), {
    status: 'IN_PROGRESS',
    lifecycleHookDetails: undefined,
  });
});

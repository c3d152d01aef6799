import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PRESETS, type Timing } from '../../../../src/aws/ecs/index.ts';
import { addMs, type JsonObject } from '../../../../src/base/common/index.ts';
import {
  advanceTime,
  breaker,
  createEcsWorld,
  createWeb,
  getEcs,
  getPrimary,
  getServiceState,
  type Images,
  listEventTexts,
  listServiceTasks,
  percents,
  register,
  setImageBehavior,
  update,
} from '../../../support/ecs-world.ts';

const FAILS_TO_PULL = { pull: ['not-found'] } as const;
const FAILS_CHECKS = { healthcheck: 'fail' } as const;
const EXITS = { exits: { afterMs: 1_000, code: 1 } } as const;

/** Creates a service with a circuit breaker. Its tasks behave as `images` specifies. */
function startFirstDeployment(images: Images, more: JsonObject = {}) {
  const world = createEcsWorld(images);
  register(world, 'web:1');
  const service = createWeb(world, { deploymentConfiguration: breaker(true), ...more });
  return { world, service };
}

/** Deploys `web:1`, then starts an update to `web:2`. */
function startRollout(images: Images, configuration: JsonObject, more: JsonObject = {}) {
  const world = createEcsWorld(images);
  register(world, 'web:1');
  const service = createWeb(world, { deploymentConfiguration: configuration, ...more });
  advanceTime(world, 10_000);
  const first = getPrimary(world, service).id;
  update(world, service, { taskDefinition: register(world, 'web:2') });
  return { world, service, first, second: getPrimary(world, service).id };
}

test('4.7: the circuit breaker trips when failedTasks reaches the threshold', () => {
  const { world, service } = startFirstDeployment({ 'web:1': FAILS_TO_PULL });
  advanceTime(world, 1_499); // failures at 0 s, 0.5 s, 1.5 s
  assert.deepEqual(
    [getPrimary(world, service).failedTasks, getPrimary(world, service).rolloutState],
    [2, 'IN_PROGRESS'],
  );
  advanceTime(world, 1);
  assert.deepEqual(
    [getPrimary(world, service).failedTasks, getPrimary(world, service).rolloutState],
    [3, 'FAILED'],
  );
});

test('4.1: with a desired count of 8, the fourth failure trips the circuit breaker', () => {
  const { world, service } = startFirstDeployment(
    { 'web:1': { pull: ['ok', 'ok', 'ok', 'ok', 'ok', 'not-found'] } },
    { desiredCount: 8 },
  );
  advanceTime(world, 100);
  assert.deepEqual(
    [getPrimary(world, service).failedTasks, getPrimary(world, service).rolloutState],
    [3, 'IN_PROGRESS'],
  );
  advanceTime(world, 30_000);
  assert.equal(getPrimary(world, service).rolloutState, 'FAILED');
});

const stages: readonly { rule: string; timing: Timing; images: Images }[] = [
  {
    rule: '4.8 tasks that never reach RUNNING',
    timing: 'local',
    images: { 'web:1': FAILS_TO_PULL },
  },
  { rule: '4.8 tasks that never reach RUNNING', timing: 'aws', images: { 'web:1': FAILS_TO_PULL } },
  { rule: '4.9 tasks that fail health checks', timing: 'local', images: { 'web:1': FAILS_CHECKS } },
  { rule: '4.9 tasks that fail health checks', timing: 'aws', images: { 'web:1': FAILS_CHECKS } },
  {
    rule: '4.8, 4.9 failed starts combined with failed health checks',
    timing: 'aws',
    images: { 'web:1': { pull: ['not-found', 'ok', 'not-found'], ...FAILS_CHECKS } },
  },
];

for (const { rule, timing, images } of stages) {
  test(`${rule} trip the circuit breaker with ${timing} timing`, () => {
    const world = createEcsWorld(images);
    const healthCheck = { command: ['CMD', 'true'] };
    register(world, 'web:1', {
      containerDefinitions: [{ name: 'app', image: 'web:1', healthCheck }],
    });
    const service = createWeb(world, { deploymentConfiguration: breaker(false) });
    advanceTime(world, 30 * 60_000, {}, PRESETS[timing]);
    const { failedTasks, rolloutState } = getPrimary(world, service);
    assert.deepEqual({ failedTasks, rolloutState }, { failedTasks: 3, rolloutState: 'FAILED' });
  });
}

test('4.12: a task that exits after RUNNING counts as a failed task', () => {
  const { world, service } = startFirstDeployment({ 'web:1': EXITS });
  advanceTime(world, 60_000);
  assert.equal(getPrimary(world, service).rolloutState, 'FAILED');
  assert.equal(getPrimary(world, service).failedTasks, 3);
});

test('4.12: failedTasks resets at a steady state, not when a replacement reaches RUNNING', () => {
  const { world, service } = startFirstDeployment({
    'web:1': { pull: ['not-found', 'not-found', 'ok'] },
  });
  advanceTime(world, 1_500 + 9_999);
  assert.equal(getPrimary(world, service).failedTasks, 2);
  advanceTime(world, 1);
  assert.equal(getPrimary(world, service).failedTasks, 0);
});

test('4.13: tasks stopped by StopTask or a scale-in do not count as failed', () => {
  const { world, service } = startFirstDeployment({}, { desiredCount: 4 });
  advanceTime(world, 10_000);
  const [task] = listServiceTasks(world, service);
  getEcs(world).stopTask({ task: task?.id ?? '' });
  update(world, service, { desiredCount: 2 });
  advanceTime(world, 10_000);
  assert.equal(getPrimary(world, service).failedTasks, 0);
  assert.equal(listServiceTasks(world, service).length, 2);
});

test('4.13: a task that a user stopped is not replaced until the next update', () => {
  const { world, service } = startFirstDeployment({}, { desiredCount: 2 });
  advanceTime(world, 10_000);
  const [task] = listServiceTasks(world, service);
  getEcs(world).stopTask({ task: task?.id ?? '' });
  advanceTime(world, 600_000);
  assert.equal(listServiceTasks(world, service).length, 1);
  update(world, service);
  advanceTime(world, 10_000);
  assert.equal(listServiceTasks(world, service).length, 2);
  assert.equal(getServiceState(world, service).steady, true);
});

test('2.8, 4.14, 2.25: a rollback makes the last COMPLETED deployment PRIMARY again and keeps its ID', () => {
  const images = { 'web:2': FAILS_TO_PULL };
  // At 100/0 percent, the old task stops before the breaker trips, so the rollback restarts it.
  const configuration = { ...percents(100, 0), ...breaker(true) };
  const { world, service, first } = startRollout(images, configuration);
  advanceTime(world, 1_500);
  const primary = getPrimary(world, service);
  assert.equal(primary.id, first);
  assert.deepEqual(
    [primary.rolloutState, primary.rolloutStateReason],
    ['IN_PROGRESS', `ECS deployment circuit breaker: rolling back to deploymentId ${first}.`],
  );
  advanceTime(world, 10_000);
  assert.deepEqual([primary.rolloutState, primary.counts.counting], ['COMPLETED', 1]);
});

test('4.14: a deployment restored by a rollback is not rolled back again', () => {
  const images = { 'web:2': FAILS_TO_PULL };
  const { world, service, first } = startRollout(images, { ...percents(100, 0), ...breaker(true) });
  setImageBehavior(world, { 'web:1': FAILS_TO_PULL, 'web:2': FAILS_TO_PULL });
  advanceTime(world, 600_000);
  const primary = getPrimary(world, service);
  assert.equal(primary.id, first);
  assert(primary.failedTasks > 3);
  assert.equal(primary.rolloutState, 'IN_PROGRESS');
});

test('4.14, 4.13: a rollback replaces a task that a user stopped during the deployment', () => {
  const { world, service, first } = startRollout({ 'web:2': FAILS_TO_PULL }, breaker(true), {
    desiredCount: 2,
  });
  advanceTime(world, 100);
  const old = listServiceTasks(world, service).find(({ deployment }) => deployment === first);
  getEcs(world).stopTask({ task: old?.id ?? '' });
  advanceTime(world, 20_000);
  assert.deepEqual(
    [getPrimary(world, service).id, getPrimary(world, service).rolloutState],
    [first, 'COMPLETED'],
  );
  assert.equal(listServiceTasks(world, service).length, 2);
});

test('4.15: a failed deployment is ACTIVE after the rollback, and is removed when its last task stops', () => {
  const images = { 'web:2': { pull: ['ok', 'not-found'] } } as const;
  const { world, service, second } = startRollout(images, breaker(true), { desiredCount: 2 });
  let failedStatus: string | undefined;
  advanceTime(world, 60_000, {
    round() {
      const failed = getServiceState(world, service).deployments.find(({ id }) => id === second);
      if (failed?.rolloutState === 'FAILED') failedStatus = failed.status;
    },
  });
  assert.equal(failedStatus, 'ACTIVE');
  assert.equal(getServiceState(world, service).deployments.length, 1);
});

test('4.16, 4.19, 2.24: with no COMPLETED deployment to roll back to, a FAILED one stays PRIMARY and starts no tasks', () => {
  const { world, service } = startFirstDeployment({ 'web:1': FAILS_TO_PULL });
  advanceTime(world, 2_000);
  const eventCount = listEventTexts(world, service).length;
  setImageBehavior(world, {});
  advanceTime(world, 3_600_000);
  const { rolloutState, rolloutStateReason, status } = getPrimary(world, service);
  assert.deepEqual([status, rolloutState], ['PRIMARY', 'FAILED']);
  assert.equal(rolloutStateReason, 'ECS deployment circuit breaker: task failed to start.');
  assert.deepEqual(listEventTexts(world, service).slice(eventCount), []);
  assert.equal(listServiceTasks(world, service).length, 0);
});

test('4.17, 4.18: without rollback, the old tasks and the new tasks that started keep running', () => {
  const images = { 'web:2': { pull: ['ok', 'not-found'] } } as const;
  const { world, service, second } = startRollout(images, breaker(false), { desiredCount: 2 });
  advanceTime(world, 60_000);
  assert.equal(getPrimary(world, service).id, second);
  assert.equal(getPrimary(world, service).rolloutState, 'FAILED');
  const running = getServiceState(world, service).deployments.map(({ counts }) => counts.counting);
  assert.deepEqual(running, [1, 2]);
});

test('4.19: an update supersedes a FAILED deployment, even with the same task definition', () => {
  const images = { 'web:2': { pull: ['ok', 'not-found'] } } as const;
  const { world, service, second } = startRollout(images, breaker(false), { desiredCount: 2 });
  advanceTime(world, 60_000);
  update(world, service, { taskDefinition: 'web:1' });
  assert.equal(getPrimary(world, service).rolloutState, 'IN_PROGRESS');
  setImageBehavior(world, {});
  update(world, service, { taskDefinition: 'web:2' });
  const { id, failedTasks, rolloutState } = getPrimary(world, service);
  assert.notEqual(id, second);
  assert.deepEqual([failedTasks, rolloutState], [0, 'IN_PROGRESS']);
  advanceTime(world, 60_000);
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
});

test('2.17, 4.14: the circuit breaker applies again to a deployment that UpdateService restores', () => {
  const images = { 'web:2': FAILS_TO_PULL };
  const { world, service, first } = startRollout(
    images,
    { ...percents(200, 50), ...breaker(true) },
    { desiredCount: 2 },
  );
  advanceTime(world, 20_000);
  assert.equal(getPrimary(world, service).id, first); // restored by the rollback
  update(world, service, { taskDefinition: register(world, 'web:3') });
  advanceTime(world, 100);
  update(world, service, { taskDefinition: 'web:1', desiredCount: 6 });
  assert.equal(getPrimary(world, service).id, first); // restored by UpdateService
  setImageBehavior(world, { 'web:1': FAILS_TO_PULL });
  advanceTime(world, 60_000);
  const { rolloutState, status, counts } = getPrimary(world, service);
  assert.deepEqual([rolloutState, status, counts.counting], ['FAILED', 'PRIMARY', 2]);
});

test('4.26: without a circuit breaker, a deployment stays IN_PROGRESS however many tasks fail', () => {
  const { world, service } = startFirstDeployment(
    { 'web:1': EXITS },
    { deploymentConfiguration: {} },
  );
  advanceTime(world, 3_600_000);
  assert(getPrimary(world, service).failedTasks > 100);
  assert.equal(getPrimary(world, service).rolloutState, 'IN_PROGRESS');
});

test('2.41, 4.20, 5.9: events report the failing tasks, the failed deployment and the rollback, in that order', () => {
  const { world, service } = startRollout({ 'web:2': FAILS_TO_PULL }, breaker(true));
  advanceTime(world, 1_500);
  const events = listEventTexts(world, service).filter((text) => text.startsWith('11.5 '));
  assert.deepEqual(events.slice(1, 4), [
    '11.5 (service web) is unable to consistently start tasks successfully.',
    '11.5 (service web) (deployment ecs-svc/#) deployment failed: tasks failed to start.',
    '11.5 (service web) rolling back to deployment ecs-svc/#.',
  ]);
});

test('failedTasks includes tasks that fail after the circuit breaker trips', () => {
  const images = { 'web:1': { exits: { afterMs: 1_000, code: 1 } } } as const;
  const { world, service } = startFirstDeployment(images, { desiredCount: 5 });
  advanceTime(world, 1_000); // all five exit together, and the threshold is 3
  assert.equal(getPrimary(world, service).rolloutState, 'FAILED');
  assert.equal(getPrimary(world, service).failedTasks, 5);
});

const resets: readonly { rule: string; resetOnHealthyTask?: boolean; failed: number }[] = [
  { rule: '4.12 by default, a healthy task does not reset failedTasks', failed: 2 },
  {
    rule: '4.6 with resetOnHealthyTask true, a healthy task resets failedTasks',
    resetOnHealthyTask: true,
    failed: 0,
  },
  {
    rule: '4.6 with resetOnHealthyTask false, a healthy task does not reset failedTasks',
    resetOnHealthyTask: false,
    failed: 2,
  },
];

for (const { rule, failed, ...reset } of resets) {
  test(rule, () => {
    const deploymentCircuitBreaker = { enable: true, rollback: false, ...reset };
    const { world, service } = startFirstDeployment(
      { 'web:1': { pull: ['ok', 'not-found', 'not-found', 'ok'] } },
      { desiredCount: 2, deploymentConfiguration: { deploymentCircuitBreaker } },
    );
    advanceTime(world, 10_000); // one task is healthy, and the other has run since 1.5 s
    assert.equal(getPrimary(world, service).counts.counting, 1);
    assert.equal(getPrimary(world, service).failedTasks, failed);
  });
}

test('4.4, 4.5: a custom percentage threshold uses the current desired count', () => {
  const deploymentCircuitBreaker = {
    enable: true,
    rollback: false,
    thresholdConfiguration: { type: 'UNBOUNDED_PERCENT', value: 50 },
  };
  const { world, service } = startFirstDeployment(
    { 'web:1': FAILS_TO_PULL },
    { desiredCount: 20, deploymentConfiguration: { deploymentCircuitBreaker } },
  );
  update(world, service, { desiredCount: 2 });
  advanceTime(world, 0);
  assert.equal(getPrimary(world, service).failedTasks, 2);
  assert.equal(getPrimary(world, service).rolloutState, 'FAILED', 'half of 2 is 1');
});

test('1.3, 4.12: a task that fails while its service is being deleted does not trip the circuit breaker', () => {
  const world = createEcsWorld({ 'web:1': { exits: { afterMs: 2_000, code: 1 } } });
  register(world, 'web:1');
  const thresholdConfiguration = { type: 'COUNT', value: 1 };
  const deploymentCircuitBreaker = { enable: true, rollback: true, thresholdConfiguration };
  const service = createWeb(world, { deploymentConfiguration: { deploymentCircuitBreaker } });
  advanceTime(world, 1_999);
  world.nowMs = addMs(world.nowMs, 1);
  getEcs(world).deleteService({ service, force: true }); // at the moment the process exits
  advanceTime(world, 1_000);
  assert(listEventTexts(world, service).length > 0);
  assert(listEventTexts(world, service).every((text) => !text.includes('deployment failed')));
});

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEcs, registerInstances } from '../../../../src/aws/ecs/index.ts';
import { PRESETS } from '../../../../src/aws/ecs/presets.ts';
import type { JsonObject, ServiceArn } from '../../../../src/base/common/index.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  breaker,
  createEcsWorld,
  getEcsContext,
  getPrimary,
  getServiceState,
  type Images,
  listEventTexts,
  listServiceTasks,
  percents,
  putAttachedTargetGroup,
  register,
  webRequest,
} from '../../../support/ecs-world.ts';
import { ROOT } from '../../../support/root.ts';

/** Creates a service with AWS timing. */
function createWebWithAwsTiming(images: Images = {}, more: JsonObject = {}) {
  const world = createEcsWorld(images);
  register(world, 'web:1');
  const ecs = createEcs(getEcsContext(world, 'aws'));
  const { service } = ecs.createService({ ...webRequest(), ...more });
  return { world, service };
}

/** The seconds at which the service started tasks. */
function getStartTimes(world: World, service: ServiceArn): readonly number[] {
  return listEventTexts(world, service)
    .filter((text) => text.includes('has started'))
    .map((text) => Number(text.split(' ')[0]));
}

test('6.2, 10.1: with AWS timing, a task passes through the startup statuses and is healthy 40 s after RUNNING', () => {
  const { world, service } = createWebWithAwsTiming();
  const statuses: string[] = [];
  for (const ms of [18_000, 18_000, 11_999, 1]) {
    advanceTime(world, ms);
    statuses.push(listServiceTasks(world, service)[0]?.lastStatus ?? '');
  }
  assert.deepEqual(statuses, ['PROVISIONING', 'ACTIVATING', 'ACTIVATING', 'RUNNING']);
  advanceTime(world, 39_999);
  assert.equal(getPrimary(world, service).rolloutState, 'IN_PROGRESS');
  advanceTime(world, 1);
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
});

test('6.1: a stopping task is DEPROVISIONING before it is STOPPED', () => {
  const { world, service } = createWebWithAwsTiming();
  advanceTime(world, 120_000);
  createEcs(getEcsContext(world)).updateService({ service, desiredCount: 0 });
  advanceTime(world, 0);
  assert.equal(listServiceTasks(world, service)[0]?.lastStatus, 'DEPROVISIONING');
  advanceTime(world, 25_000);
  assert.deepEqual(listServiceTasks(world, service), []);
});

test('the AWS task startup times match data/durations.json', () => {
  const { ecs } = JSON.parse(readFileSync(join(ROOT, 'data/durations.json'), 'utf8')) as {
    ecs: {
      fargate: { provision: number[]; containerStart: number[]; firstTaskFloor: number };
      ec2: { awsvpcEni: number[] };
    };
  };
  const { fargate, 'ec2-awsvpc': awsvpc } = PRESETS.aws.taskTimes;
  assert.equal(fargate.provisioningMs, (ecs.fargate.provision[1] ?? 0) * 1_000);
  const firstTask = fargate.provisioningMs + fargate.activatingMs;
  assert(firstTask >= ecs.fargate.firstTaskFloor * 1_000);
  assert.equal(awsvpc.provisioningMs, (ecs.ec2.awsvpcEni[1] ?? 0) * 1_000);
});

test('10.4, 4.11: with AWS timing, an exit counts as a failure only before the task is first healthy', () => {
  const early = createWebWithAwsTiming({ 'web:1': { exits: { afterMs: 39_000, code: 1 } } });
  advanceTime(early.world, 88_000);
  assert.equal(getPrimary(early.world, early.service).failedTasks, 1);
  const late = createWebWithAwsTiming({ 'web:1': { exits: { afterMs: 41_000, code: 1 } } });
  advanceTime(late.world, 90_000);
  assert.equal(getPrimary(late.world, late.service).failedTasks, 0);
  assert.equal(getPrimary(late.world, late.service).rolloutState, 'COMPLETED');
});

test('10.5, 7.1: with AWS timing, failed starts are retried after 30 s, then after 5 min, and then after 27 min', () => {
  const { world, service } = createWebWithAwsTiming({ 'web:1': { pull: ['not-found'] } });
  advanceTime(world, 7_200_000);
  const starts = getStartTimes(world, service);
  const delays = starts.slice(1).map((at, index) => at - starts[index] - 90); // A pull fails after 90 s.
  assert.deepEqual(delays, [...Array(6).fill(30), ...Array(8).fill(300), 1620]);
});

test('7.2: with AWS timing, tasks that exit after RUNNING cause no backoff', () => {
  const { world, service } = createWebWithAwsTiming({
    'web:1': { exits: { afterMs: 2_000, code: 1 } },
  });
  advanceTime(world, 300_000);
  const starts = getStartTimes(world, service);
  assert.deepEqual(starts, [18, 77, 136, 195, 254]); // 30 s to start, 2 s running, 27 s until the next
});

test('10.6, 7.2: with AWS timing, "unable to consistently start tasks" is emitted only for failed starts', () => {
  const exits = createWebWithAwsTiming({ 'web:1': { exits: { afterMs: 1_000, code: 1 } } });
  advanceTime(exits.world, 7_200_000);
  assert(getPrimary(exits.world, exits.service).failedTasks > 3);
  const hasWarning = (texts: readonly string[]) =>
    texts.some((text) => text.includes('consistently'));
  assert(!hasWarning(listEventTexts(exits.world, exits.service)));
  const pulls = createWebWithAwsTiming({ 'web:1': { pull: ['denied'] } });
  advanceTime(pulls.world, 600_000);
  assert(!hasWarning(listEventTexts(pulls.world, pulls.service)));
  advanceTime(pulls.world, 3_600_000);
  assert(hasWarning(listEventTexts(pulls.world, pulls.service)));
});

test('10.8, 10.26: with AWS timing, a rolled-back deployment is DRAINING with the reason "tasks failed to start"', () => {
  const { world, service } = createWebWithAwsTiming(
    { 'web:2': { pull: ['not-found'] } },
    { deploymentConfiguration: breaker(true) },
  );
  advanceTime(world, 120_000);
  const taskDefinition = register(world, 'web:2');
  createEcs(getEcsContext(world)).updateService({ service, taskDefinition });
  const isRolledBack = () => getServiceState(world, service).deployments[0]?.resurrected === true;
  for (let seconds = 0; seconds < 900 && !isRolledBack(); seconds += 1) advanceTime(world, 1_000);
  const [primary, failed] = getServiceState(world, service).deployments;
  assert.equal(primary?.resurrected, true);
  assert.equal(failed?.status ?? 'DRAINING', 'DRAINING');
  const last = failed ?? getServiceState(world, service).lastFailed;
  assert.equal(last?.rolloutStateReason, 'ECS deployment circuit breaker: tasks failed to start.');
});

test('10.11, 3.3: with AWS timing, a stopping task counts toward maximumPercent', () => {
  const { world, service } = createWebWithAwsTiming(
    {},
    {
      deploymentConfiguration: { maximumPercent: 100, minimumHealthyPercent: 0 },
    },
  );
  advanceTime(world, 120_000);
  const taskDefinition = register(world, 'web:2');
  createEcs(getEcsContext(world)).updateService({ service, taskDefinition });
  advanceTime(world, 24_000);
  assert.deepEqual(
    listServiceTasks(world, service).map(({ lastStatus }) => lastStatus),
    ['DEPROVISIONING'],
  );
});

test('10.16: with AWS timing, the steady state event repeats every 6 hours', () => {
  const { world, service } = createWebWithAwsTiming();
  advanceTime(world, 12.5 * 3_600_000);
  const events = listEventTexts(world, service).filter((text) => text.includes('steady state'));
  assert.deepEqual(
    events.map((text) => Number(text.split(' ')[0])),
    [88, 88 + 21_600, 88 + 43_200],
  );
});

test('10.17, 4.13: with AWS timing, a task that a user stopped is replaced', () => {
  const { world, service } = createWebWithAwsTiming();
  advanceTime(world, 120_000);
  const [task] = listServiceTasks(world, service);
  createEcs(getEcsContext(world)).stopTask({ task: task?.id ?? '' });
  advanceTime(world, 120_000);
  assert.equal(listServiceTasks(world, service).length, 1);
  assert.equal(getPrimary(world, service).failedTasks, 0);
});

test('10.13, 3.11, 5.10: with AWS timing, percentages that block a deployment are reported after 5 minutes', () => {
  const { world, service } = createWebWithAwsTiming(
    {},
    { deploymentConfiguration: percents(150, 100) },
  );
  advanceTime(world, 120_000);
  const taskDefinition = register(world, 'web:2');
  createEcs(getEcsContext(world)).updateService({ service, taskDefinition });
  advanceTime(world, 3_600_000);
  const [holding, warning, ...more] = listEventTexts(world, service).slice(-2);
  assert.match(holding ?? '', /^138 .+ is holding at 1 task\(s\)/);
  assert.match(warning ?? '', /^438 .+ was unable to stop or start tasks during a deployment/);
  assert.deepEqual(more, []);
});

test('10.3, 4.6, 4.10: with AWS timing, one healthy task resets failedTasks before the service is steady', () => {
  const { world, service } = createWebWithAwsTiming(
    { 'web:1': { pull: ['ok', 'denied'] } },
    { desiredCount: 2 },
  );
  advanceTime(world, 87_999);
  assert.equal(getPrimary(world, service).failedTasks, 1);
  advanceTime(world, 1); // the first task is healthy 40 s after RUNNING
  assert.equal(getPrimary(world, service).failedTasks, 0);
  assert.equal(getServiceState(world, service).steady, false);
});

test('10.15, 6.50, 6.61: with AWS timing on EC2, only the container reports the error of a failed start', () => {
  const reasons = (['local', 'aws'] as const).map((timing) => {
    const world = createEcsWorld({ 'web:1': { pull: ['not-found'] } });
    const app = { name: 'app', image: 'web:1', memory: 128 };
    const ecs = createEcs(getEcsContext(world, timing));
    ecs.registerTaskDefinition({ family: 'web', containerDefinitions: [app] });
    const input = { serviceName: 'web', taskDefinition: 'web', launchType: 'EC2' };
    const { service } = ecs.createService({ ...input, desiredCount: 1 });
    advanceTime(world, 80_000);
    const [group] = Object.values(getServiceState(world, service).stopped);
    const [task] = group?.first ?? [];
    const error = /^CannotPullContainerError: .+ not found$/;
    assert.match(task?.containers[0]?.reason ?? '', error);
    return error.test(task?.stoppedReason ?? '') ? 'the error' : task?.stoppedReason;
  });
  assert.deepEqual(reasons, ['the error', 'Task failed to start']);
});

test('6.6: stoppingAt is when the stop is requested, and stoppedAt is when deprovisioning ends', () => {
  const { world, service } = createWebWithAwsTiming();
  advanceTime(world, 120_000);
  createEcs(getEcsContext(world)).updateService({ service, desiredCount: 0 });
  advanceTime(world, 60_000);
  const [task] = Object.values(getServiceState(world, service).stopped)[0]?.first ?? [];
  const { startedAtMs, stoppingAtMs, stoppedAtMs } = task ?? assert.fail('a task has stopped');
  const seconds = [startedAtMs, stoppingAtMs, stoppedAtMs].map(
    (at) => ((at ?? 0) - getServiceState(world, service).createdAtMs) / 1000,
  );
  assert.deepEqual(seconds, [48, 120, 145]);
});

const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';

test('2.60 to 2.66, 6.2: with AWS timing, a load-balanced deployment emits its events in order', () => {
  const world = createEcsWorld();
  putAttachedTargetGroup(world, GROUP, {
    HealthCheckIntervalSeconds: 10,
    HealthyThresholdCount: 5,
    TargetGroupAttributes: [{ Key: 'deregistration_delay.timeout_seconds', Value: '60' }],
  });
  const app = { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] };
  register(world, 'web:1', { containerDefinitions: [app] });
  const ecs = () => createEcs(getEcsContext(world, 'aws'));
  const loadBalancers = [{ targetGroupArn: GROUP, containerName: 'app', containerPort: 80 }];
  const { service } = ecs().createService({ ...webRequest(), loadBalancers });
  advanceTime(world, 1_000_000);
  const before = listEventTexts(world, service).length;
  const taskDefinition = register(world, 'web:2', { containerDefinitions: [app] });
  ecs().updateService({ service, taskDefinition });
  advanceTime(world, 90_000);
  const [draining] = listServiceTasks(world, service);
  assert.equal(draining?.lastStatus, 'DEACTIVATING');
  advanceTime(world, 400_000);
  assert.deepEqual(listEventTexts(world, service).slice(before), [
    '1018 (service web) has started 1 tasks: (task).',
    `1048 (service web) registered 1 targets in (target-group ${GROUP})`,
    '1058 (service web) has stopped 1 running tasks: (task).',
    `1058 (service web) deregistered 1 targets in (target-group ${GROUP})`,
    '1058 (service web, taskSet ecs-svc/#) has begun draining connections on 1 tasks.',
    '1128 (service web) (deployment ecs-svc/#) deployment completed.',
    '1128 (service web) has reached a steady state.',
  ]);
});

for (const timing of ['local', 'aws'] as const) {
  const failsToPull = { pull: ['not-found'] } as const;
  /** Completes a first deployment, then starts an update whose image cannot be pulled. */
  const startFailingUpdate = (configuration: JsonObject) => {
    const world = createEcsWorld({ 'web:2': failsToPull });
    register(world, 'web:1');
    const ecs = () => createEcs(getEcsContext(world, timing));
    const input = { ...webRequest(), deploymentConfiguration: configuration };
    const { service } = ecs().createService(input);
    advanceTime(world, 120_000);
    const first = getPrimary(world, service).id;
    ecs().updateService({ service, taskDefinition: register(world, 'web:2') });
    return { world, service, first, ecs };
  };

  test(`10.7, 4.1, 4.4: with ${timing} timing, the circuit breaker trips at the default or the configured threshold`, () => {
    const thresholdConfiguration = { type: 'COUNT', value: 5 };
    for (const [threshold, more] of [
      [3, {}],
      [5, { thresholdConfiguration }],
    ] as const) {
      const { deploymentCircuitBreaker } = breaker(false) as {
        deploymentCircuitBreaker: JsonObject;
      };
      const own = { deploymentCircuitBreaker: { ...deploymentCircuitBreaker, ...more } };
      const { world, service } = startFailingUpdate(own);
      advanceTime(world, 3_600_000);
      const { rolloutState, failedTasks } = getPrimary(world, service);
      assert.deepEqual([rolloutState, failedTasks], ['FAILED', threshold]);
    }
  });

  test(`10.9, 4.14, 4.19: with ${timing} timing, a FAILED deployment starts no more tasks and rolls back to the previous one`, () => {
    const { world, service, first } = startFailingUpdate(breaker(true));
    advanceTime(world, 3_600_000);
    const { id, rolloutState } = getPrimary(world, service);
    assert.deepEqual([id, rolloutState], [first, 'COMPLETED']);
    const events = listEventTexts(world, service).map((text) => text.replace(/^\S+ /, ''));
    assert(events.includes('(service web) rolling back to deployment ecs-svc/#.'));
    assert.equal(
      events.filter((text) => text.includes('has started')).length,
      timing === 'aws' ? 5 : 4,
      'one initial task, three failed tasks, and on AWS a pending one',
    );
  });

  test(`10.10, 4.16: with ${timing} timing, a failed first deployment cannot roll back`, () => {
    const world = createEcsWorld({ 'web:1': failsToPull });
    register(world, 'web:1');
    const input = { ...webRequest(), deploymentConfiguration: breaker(true) };
    const { service } = createEcs(getEcsContext(world, timing)).createService(input);
    advanceTime(world, 3_600_000);
    const { status, rolloutState } = getPrimary(world, service);
    assert.deepEqual([status, rolloutState], ['PRIMARY', 'FAILED']);
    assert.deepEqual(listServiceTasks(world, service), []);
  });

  test(`10.12, 3.4: with ${timing} timing, an old task stops when its replacement is healthy, not when it is RUNNING`, () => {
    const world = createEcsWorld();
    register(world, 'web:1');
    const ecs = () => createEcs(getEcsContext(world, timing));
    const { service } = ecs().createService(webRequest());
    advanceTime(world, 120_000);
    const [old] = listServiceTasks(world, service);
    ecs().updateService({ service, taskDefinition: register(world, 'web:2') });
    const healthyAfterMs = timing === 'aws' ? 88_000 : 3_000;
    advanceTime(world, healthyAfterMs - 1);
    const running = listServiceTasks(world, service).map(({ lastStatus }) => lastStatus);
    assert.deepEqual(running, ['RUNNING', 'RUNNING']);
    advanceTime(world, 1);
    assert.notEqual(old?.stoppingAtMs, null);
  });

  test(`10.23, 3.5: with ${timing} timing, maximumPercent defaults to 200 and minimumHealthyPercent to 100`, () => {
    const world = createEcsWorld();
    register(world, 'web:1');
    const { service } = createEcs(getEcsContext(world, timing)).createService(webRequest());
    const { maximumPercent, minimumHealthyPercent } = getServiceState(world, service).configuration;
    assert.deepEqual([maximumPercent, minimumHealthyPercent], [200, 100]);
  });

  test(`10.27, 2.17: with ${timing} timing, reverting to a deployment that still has tasks reuses its ID`, () => {
    const { world, service, first, ecs } = startFailingUpdate({});
    advanceTime(world, 10_000);
    assert.notEqual(getPrimary(world, service).id, first);
    ecs().updateService({ service, taskDefinition: 'web:1' });
    assert.equal(getPrimary(world, service).id, first);
    advanceTime(world, 120_000);
    assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
  });
}

test('5.41, 10.24: with AWS timing, an identical placement failure event repeats after 6 hours', () => {
  const world = createEcsWorld();
  const context = getEcsContext(world, 'aws');
  const ecs = createEcs(context);
  ecs.api.createCluster({ clusterName: 'main' });
  registerInstances(context, 'main', [{ cpuUnits: 1_024, memoryMebibytes: 512 }]);
  const app = { name: 'app', image: 'web:1', memory: 2_048 };
  ecs.registerTaskDefinition({ family: 'web', containerDefinitions: [app] });
  const input = { cluster: 'main', serviceName: 'web', taskDefinition: 'web', launchType: 'EC2' };
  const { service } = ecs.createService({ ...input, desiredCount: 1 });
  const counts = [5, 2].map((hours) => {
    advanceTime(world, hours * 3_600_000);
    // A new instance makes the scheduler try again.
    registerInstances(getEcsContext(world, 'aws'), 'main', [
      { cpuUnits: 1_024, memoryMebibytes: 256 },
    ]);
    advanceTime(world, 60_000);
    return listEventTexts(world, service).filter((text) => text.includes('unable to place')).length;
  });
  assert.deepEqual(counts, [1, 2]);
});

test('10.24: with AWS timing, each failed start has an event', () => {
  const { world, service } = createWebWithAwsTiming({ 'web:1': { pull: ['not-found'] } });
  advanceTime(world, 360_000);
  const events = listEventTexts(world, service).filter((text) => text.includes('unable to place'));
  assert.equal(events.length, 3);
});

for (const [container, starts] of [
  [{}, [18, 48]],
  [{ versionConsistency: 'disabled' }, [18]],
  [{ image: `web@sha256:${'a'.repeat(64)}` }, [18]],
])
  test(`10.31: one task starts first only to resolve a tag: ${Object.keys(container)}`, () => {
    const world = createEcsWorld();
    register(world, 'web:1', {
      containerDefinitions: [{ name: 'app', image: 'web:1', ...container }],
    });
    const { service } = createEcs(getEcsContext(world, 'aws')).createService({
      ...webRequest(),
      desiredCount: 3,
    });
    advanceTime(world, 600_000);
    assert.deepEqual(getStartTimes(world, service), starts);
  });

test('1.116, 10.29: CreateService rejects 100/100 percent with AWS timing and accepts it with local timing', () => {
  const world = createEcsWorld();
  register(world, 'web:1');
  const request = { ...webRequest(), deploymentConfiguration: percents(100, 100) };
  const unblocked = { deploymentConfiguration: percents(150, 100), serviceName: 'roomy' };
  const onAws = createEcs(getEcsContext(world, 'aws'));
  assert.throws(() => onAws.createService(request), /cannot be 100 as this will block deployments/);
  onAws.createService({ ...request, ...unblocked });
  createEcs(getEcsContext(world)).createService(request);
});

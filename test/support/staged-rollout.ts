import assert from 'node:assert/strict';
import { isStaged } from '../../src/aws/ecs/deployments/lifecycle.ts';
import { type HookResponse, recordAlarmState } from '../../src/aws/ecs/index.ts';
import { areAllHealthy, countLive, type TaskState } from '../../src/aws/ecs/model.ts';
import { getDeployment } from '../../src/aws/ecs/state.ts';
import {
  assertDefined,
  type JsonObject,
  nextInt,
  type RandomState,
  type ServiceArn,
  seedRandom,
} from '../../src/base/common/index.ts';
import type { World } from '../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  getEcsContext,
  getServiceState,
  listServiceTasks,
  register,
  type SchedulerWatcher,
  setHookResponder,
  setImageBehavior,
  update,
} from './ecs-world.ts';
import { drawAlarms } from './rollout.ts';

const FAULTY_ROUNDS = 20;
const DAY_MS = 86_400_000;
const FAILED_BY = /^(Lifecycle hook|ECS deployment \w+|StopServiceDeployment)/;
const STAGES = [
  'PRE_SCALE_UP',
  'POST_SCALE_UP',
  'TEST_TRAFFIC_SHIFT',
  'POST_TEST_TRAFFIC_SHIFT',
  'PRE_PRODUCTION_TRAFFIC_SHIFT',
  'PRODUCTION_TRAFFIC_SHIFT',
  'POST_PRODUCTION_TRAFFIC_SHIFT',
];

/**
 * Runs a random staged deployment with task, hook and alarm faults and user actions, then lets it
 * recover.
 *
 * @returns the status or failure cause of each service deployment
 */
export function runStagedRollout(seed: number): readonly string[] {
  const random = seedRandom(`stages ${seed}`);
  const world = createEcsWorld();
  for (const image of ['web:1', 'web:2', 'web:3']) register(world, image);
  const deploymentConfiguration = drawConfiguration(random);
  const desiredCount = 1 + nextInt(random, 6);
  const request = { taskDefinition: 'web:1', desiredCount, deploymentConfiguration };
  const service = createWeb(world, request);
  advanceTime(world, 60_000);
  const watch = watchStages(world, service);
  update(world, service, { taskDefinition: 'web:2' });
  for (let round = 0; round < FAULTY_ROUNDS; round += 1) {
    injectFaults(world, service, random);
    advanceTime(world, 100 + nextInt(random, 60_000), watch);
  }
  setImageBehavior(world, {});
  setHookResponder(world, () => ({ outcome: 'success', afterMs: 0 }));
  recordAlarmState(getEcsContext(world), 'errors', 'OK');
  update(world, service); // replaces manually stopped tasks
  advanceTime(world, 2 * DAY_MS, watch); // includes hooks that are still pending
  checkOutcome(world, service);
  return getServiceState(world, service).serviceDeployments.map(
    ({ status, statusReason }) => statusReason?.match(FAILED_BY)?.[0] ?? status,
  );
}

function drawConfiguration(random: RandomState): JsonObject {
  const minutes = () => nextInt(random, 4);
  const hooks = Array.from({ length: nextInt(random, 4) }, () => ({
    hookTargetArn: 'arn:hook',
    lifecycleStages: [STAGES[nextInt(random, STAGES.length)] ?? ''],
    timeoutConfiguration: {
      timeoutInMinutes: 1 + minutes(),
      action: nextInt(random, 2) === 0 ? 'CONTINUE' : 'ROLLBACK',
    },
  }));
  const strategies = ['ROLLING', 'BLUE_GREEN', 'LINEAR', 'CANARY'];
  const strategy = strategies[nextInt(random, strategies.length)] ?? '';
  const bakeTimeInMinutes = minutes();
  const linearConfiguration = { stepPercent: 20 + nextInt(random, 80), stepBakeTimeInMinutes: 1 };
  return {
    strategy,
    bakeTimeInMinutes,
    ...(strategy === 'LINEAR' && { linearConfiguration }),
    canaryConfiguration: { canaryPercent: 10, canaryBakeTimeInMinutes: minutes() },
    lifecycleHooks: hooks,
    deploymentCircuitBreaker: {
      enable: nextInt(random, 2) === 0,
      rollback: nextInt(random, 2) === 0,
    },
    alarms: drawAlarms(random),
  };
}

function injectFaults(world: World, service: ServiceArn, random: RandomState): void {
  const image = () => {
    const fault = nextInt(random, 8);
    if (fault === 0) return { pull: ['not-found'] } as const;
    return fault === 1 ? { exits: { afterMs: nextInt(random, 90_000), code: 1 } } : {};
  };
  setImageBehavior(world, { 'web:1': image(), 'web:2': image(), 'web:3': image() });
  const outcomes: HookResponse['outcome'][] = ['success', 'success', 'success', 'failed', 'never'];
  const outcome = outcomes[nextInt(random, outcomes.length)] ?? 'success';
  const afterMs = nextInt(random, 100_000);
  setHookResponder(world, () => ({ outcome, afterMs }));
  const roll = nextInt(random, 24);
  const [task] = listServiceTasks(world, service);
  if (roll === 0 && task !== undefined) getEcs(world).stopTask({ task: task.id });
  if (roll === 1) update(world, service, { desiredCount: nextInt(random, 7) });
  if (roll === 2) update(world, service, { forceNewDeployment: true });
  if (roll < 6) update(world, service, { taskDefinition: `web:${1 + nextInt(random, 3)}` });
  if (roll === 7) recordAlarmState(getEcsContext(world), 'errors', 'ALARM');
  if (roll === 8) recordAlarmState(getEcsContext(world), 'errors', 'OK');
  const deployment = getServiceState(world, service).serviceDeployments.at(-1);
  if (roll === 9 && deployment?.status === 'IN_PROGRESS') {
    getEcs(world).api.stopServiceDeployment({ serviceDeploymentArn: deployment.arn });
  }
}

/** Checks the invariants of all strategies. */
function watchStages(world: World, arn: ServiceArn): SchedulerWatcher {
  const service = () => getServiceState(world, arn);
  const getTaskDeployment = ({ deployment }: TaskState) =>
    getDeployment(service(), assertDefined(deployment, 'a task of the service has a deployment'));
  let edges = service().steadyEdges;
  return {
    started(task) {
      const { deployments, desiredCount } = service();
      const owner = getTaskDeployment(task);
      assert.notEqual(owner.rolloutState, 'FAILED', 'a FAILED deployment places nothing (4.19)');
      const isBlue = deployments[0]?.lifecycle?.blue === owner.id;
      assert(owner === deployments[0] || isBlue, 'only the newest and blue place tasks');
      assert(countLive(owner.counts) <= desiredCount, 'neither has more than the desired count');
    },
    stopped(task) {
      const { deployments, desiredCount } = service();
      const [green] = deployments;
      const owner = getTaskDeployment(task);
      const isBlue = green !== undefined && isStaged(green) && green.lifecycle?.blue === owner.id;
      const isChoice = task.stop?.code === 'ServiceSchedulerInitiated' && !task.stop.isFailure;
      if (!isBlue || !isChoice) return;
      const others = deployments.filter((other) => other !== owner && other !== green);
      const remaining =
        countLive(owner.counts) + others.reduce((sum, { counts }) => sum + countLive(counts), 0);
      assert(remaining >= desiredCount, 'blue serves until green has taken over (4.46)');
    },
    round() {
      const { deployments, desiredCount, steadyEdges, lastCompleted } = service();
      const [newest, ...others] = deployments;
      const serving = [lastCompleted?.id, newest?.lifecycle?.blue];
      for (const { lifecycle } of others.filter(({ id }) => !serving.includes(id))) {
        assert.equal(lifecycle?.productionPercent ?? 0, 0, 'traffic goes to blue and green');
      }
      if (steadyEdges === edges) return;
      edges = steadyEdges;
      const isHealthy = newest !== undefined && areAllHealthy(newest.counts, desiredCount);
      assert(
        isHealthy && others.length === 0,
        'a steady service has one fully healthy deployment (2.9)',
      );
    },
  };
}

/** The deployment must complete, or fail through a mechanism that it enables. */
function checkOutcome(world: World, arn: ServiceArn): void {
  const { deployments, desiredCount, steady, configuration } = getServiceState(world, arn);
  const [newest, ...others] = deployments;
  assert(newest !== undefined);
  const { rolloutState, endedBy, counts, lifecycle } = newest;
  if (rolloutState === 'COMPLETED') {
    assert(steady && others.length === 0 && areAllHealthy(counts, desiredCount));
    return;
  }
  const at = `${rolloutState} at ${lifecycle?.stage}`;
  assert.equal(rolloutState, 'FAILED', `the deployment ends after recovery: ${at}`);
  if (endedBy === 'breaker') assert(configuration.circuitBreaker.enable);
  if (endedBy === 'alarms') assert(configuration.alarms.enable);
}

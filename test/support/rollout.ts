import assert from 'node:assert/strict';
import { recordAlarmState } from '../../src/aws/ecs/index.ts';
import { countLive } from '../../src/aws/ecs/model.ts';
import {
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
  putAttachedTargetGroup,
  register,
  setImageBehavior,
  update,
} from './ecs-world.ts';
import { countMaxTasks, countMinTasks } from './reference-scheduler.ts';
import { watchRollout } from './rollout-watch.ts';

/** A randomly generated rolling update in an isolated world. */
export interface Rollout {
  readonly world: World;
  /** Injects pull failures, exits, manual stops and scaling. */
  misbehave(): void;
  /** Removes the faults, updates the service to replace stopped tasks, and lets it settle. */
  recover(): void;
  ending(): 'completed' | 'failed' | 'rolled-back' | 'holding';
  /** Continues the rollout in another world. */
  continuedIn(world: World): Rollout;
}

const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';
const TARGETS = {
  HealthCheckIntervalSeconds: 5,
  HealthyThresholdCount: 2,
  UnhealthyThresholdCount: 2,
};
const DISABLED = { enable: false };
const FAULTY_ROUNDS = 20;
const RECOVERY_MS = 20 * 60_000; // enough for 12 tasks with a backoff of up to 30 s

export function createRollout(seed: number): Rollout {
  const random = seedRandom(`rollout ${seed}`);
  const world = createEcsWorld();
  world.random = seedRandom(String(seed));
  putAttachedTargetGroup(world, GROUP, TARGETS);
  const { container, service: more } = drawChecks(random);
  const define = (image: string) => {
    const app = { name: 'app', image, portMappings: [{ containerPort: 80 }], ...container };
    return register(world, image, { containerDefinitions: [app] });
  };
  define('web:1');
  const service = createWeb(world, { ...drawService(random), ...more });
  advanceTime(world, 60_000, watchRollout(world, service));
  assert.equal(getServiceState(world, service).steady, true, 'the first revision is steady');
  update(world, service, { taskDefinition: define('web:2') });
  return attachRollout(world, service, random);
}

/** Half of the services have container or target health checks. */
function drawChecks(random: RandomState): { container: JsonObject; service: JsonObject } {
  const kind = nextInt(random, 4);
  const healthCheck = {
    command: ['CMD', 'check'],
    interval: 5,
    retries: 1 + nextInt(random, 3),
    startPeriod: 5 * nextInt(random, 3),
  };
  const loadBalancers = [{ targetGroupArn: GROUP, containerName: 'app', containerPort: 80 }];
  return {
    container: kind === 0 ? { healthCheck } : {},
    service:
      kind === 1 ? { loadBalancers, healthCheckGracePeriodSeconds: 10 * nextInt(random, 3) } : {},
  };
}

function drawService(random: RandomState) {
  const maximumPercent = pick(random, [100, 100, 110, 120, 125, 150, 200]);
  const minimumHealthyPercent = pick(random, [0, 25, 50, 75, 80, 100, 100]);
  const enable = nextInt(random, 2) === 1;
  const deploymentCircuitBreaker = {
    enable,
    rollback: nextInt(random, 2) === 1,
    ...pick<JsonObject>(random, [
      {},
      {},
      { resetOnHealthyTask: true },
      { thresholdConfiguration: { type: 'COUNT', value: 1 + nextInt(random, 6) } },
      { thresholdConfiguration: { type: 'UNBOUNDED_PERCENT', value: 10 + nextInt(random, 90) } },
    ]),
  };
  return {
    desiredCount: 1 + nextInt(random, 12),
    deploymentConfiguration: {
      maximumPercent,
      minimumHealthyPercent,
      deploymentCircuitBreaker,
      alarms: drawAlarms(random),
    },
  };
}

/** A quarter of the services monitor an alarm. */
export function drawAlarms(random: RandomState) {
  const [enable, rollback] = [nextInt(random, 4) === 0, nextInt(random, 2) === 0];
  return { alarmNames: ['errors'], enable, rollback };
}

function attachRollout(world: World, service: ServiceArn, random: RandomState): Rollout {
  const watch = watchRollout(world, service);
  let recoveredAtMs = world.nowMs;
  const worstOdds = nextInt(random, 10); // the failure rate varies by seed
  return {
    world,
    misbehave() {
      for (let round = 0; round < FAULTY_ROUNDS; round += 1) {
        setImageBehavior(world, {
          'web:1': drawImage(random, worstOdds / 4),
          'web:2': drawImage(random, worstOdds),
        });
        applyUserAction(world, service, random);
        advanceTime(world, 100 + nextInt(random, 8_000), watch);
      }
    },
    recover() {
      setImageBehavior(world, {});
      recordAlarmState(getEcsContext(world), 'errors', 'OK');
      recoveredAtMs = world.nowMs;
      update(world, service); // allows earlier service events to repeat
      advanceTime(world, RECOVERY_MS, watch);
    },
    ending: () => checkOutcome(world, service, recoveredAtMs),
    continuedIn: (other) => attachRollout(other, service, [...random]),
  };
}

function drawImage(random: RandomState, odds: number) {
  return { ...drawStops(random), ...drawFault(random, odds) };
}

/** A quarter of the images stop slowly or must be killed. */
function drawStops(random: RandomState) {
  if (nextInt(random, 4) > 0) return {};
  return { stops: { afterMs: nextInt(random, 40_000), code: 0 } };
}

function drawFault(random: RandomState, odds: number) {
  const fault = nextInt(random, 20);
  if (fault < odds / 2) return { pull: ['not-found'] } as const;
  if (fault < odds) return drawFailingChecks(random);
  if (fault >= 2 * odds) return {};
  return { exits: { afterMs: nextInt(random, 15_000), code: nextInt(random, 2) } };
}

/** Has no effect on a service without health checks. */
function drawFailingChecks(random: RandomState) {
  return {
    healthcheck: 'fail',
    listens: { port: 80, afterMs: nextInt(random, 60_000) },
  } as const;
}

function applyUserAction(world: World, service: ServiceArn, random: RandomState): void {
  const tasks = listServiceTasks(world, service);
  const roll = nextInt(random, 20);
  const task = tasks[nextInt(random, tasks.length)];
  if (roll === 0 && task !== undefined) getEcs(world).stopTask({ task: task.id });
  if (roll === 1) update(world, service, { desiredCount: 1 + nextInt(random, 12) });
  if (roll === 2) update(world, service, { forceNewDeployment: true });
  if (roll === 4 || roll === 5) {
    recordAlarmState(getEcsContext(world), 'errors', roll === 4 ? 'ALARM' : 'OK');
  }
  if (roll === 3) update(world, service, { taskDefinition: `web:${1 + nextInt(random, 2)}` });
}

/** Fails unless the configuration explains the outcome. */
function checkOutcome(
  world: World,
  service: ServiceArn,
  sinceMs: number,
): ReturnType<Rollout['ending']> {
  const { deployments, desiredCount, steady, configuration, events } = getServiceState(
    world,
    service,
  );
  const [primary, ...others] = deployments;
  assert(primary !== undefined);
  if (primary.rolloutState === 'FAILED') {
    const { circuitBreaker, alarms } = configuration;
    const watches = { breaker: circuitBreaker, alarms, hook: DISABLED, user: DISABLED };
    assert(watches[primary.endedBy ?? 'user'].enable, 'the cause of failure is enabled');
    return 'failed';
  }
  if (primary.rolloutState === 'COMPLETED') {
    assert(steady && others.length === 0 && primary.counts.counting === desiredCount);
    return primary.revision.taskDefinition.endsWith(':2') ? 'completed' : 'rolled-back';
  }
  const { maximumPercent, minimumHealthyPercent } = configuration;
  const most = countMaxTasks(desiredCount, maximumPercent);
  const fewest = countMinTasks(desiredCount, minimumHealthyPercent);
  assert(most === desiredCount && fewest === desiredCount, 'the limits allow no progress');
  assert(others.reduce((sum, { counts }) => sum + countLive(counts), 0) > 0, 'old tasks block it');
  const moved = events.findLastIndex(({ message }) => / has (started|stopped) /.test(message));
  const held = events
    .slice(moved + 1)
    .filter(({ createdAtMs }) => createdAtMs >= sinceMs)
    .filter(({ message }) => message.includes('is holding at'));
  assert.equal(held.length, 1, 'the blocked deployment is reported once');
  return 'holding';
}

function pick<Item>(random: RandomState, items: readonly [Item, ...Item[]]): Item {
  return items[nextInt(random, items.length)] ?? items[0];
}

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR_MS, type JsonObject, seedRandom } from '../../../../../src/base/common/index.ts';
import { createServiceProvider } from '../../../../../src/cloudformation/resources/ecs/service.ts';
import type { StabilizationOptions } from '../../../../../src/cloudformation/resources/ecs/stabilization.ts';
import type { HandlerRequest } from '../../../../../src/cloudformation/schemas/index.ts';
import {
  advanceTime,
  breaker,
  createEcsWorld,
  createWeb,
  getEcs,
  percents,
  register,
} from '../../../../support/ecs-world.ts';

const OPTIONS: StabilizationOptions = {
  limitMs: HOUR_MS / 4,
  isSet: false,
  giveUpOn: 'nothing',
  reportsServiceReason: false,
  pollIntervalSeconds: 1,
};

/** Updates a steady service to an image that is missing, and calls the handler until it ends. */
function awaitUpdate(
  deploymentConfiguration: JsonObject,
  options: Partial<StabilizationOptions> = {},
) {
  const world = createEcsWorld({ 'web:2': { pull: ['not-found'] } });
  register(world, 'web:1');
  const service = createWeb(world, { desiredCount: 1, deploymentConfiguration });
  advanceTime(world, 60_000);
  const rollout = getEcs(world).updateService({
    service,
    taskDefinition: register(world, 'web:2'),
  });
  const startedAtMs = world.nowMs;
  const states = new Set<string>();
  for (;;) {
    const ecs = getEcs(world);
    states.add(ecs.getRolloutStatus(rollout).state);
    const provider = createServiceProvider(ecs, seedRandom('wait'), {
      ...OPTIONS,
      ...options,
    });
    const request = {
      desired: {},
      callbackContext: { ...rollout },
      startedAtMs,
      nowMs: world.nowMs,
    };
    const event = provider.update(request as unknown as HandlerRequest);
    const waitedMs = world.nowMs - startedAtMs;
    if (event.status === 'FAILED') return { event, waitedMs, states: [...states] };
    assert(event.status === 'IN_PROGRESS' && waitedMs < HOUR_MS);
    advanceTime(world, 1_000);
  }
}

test('the handler fails only after ECS has rolled back', () => {
  const { event, states } = awaitUpdate({ ...breaker(true), ...percents(100, 0) });
  assert.deepEqual(states, ['in-progress', 'rolling-back', 'failed']);
  assert.match(event.message, /Circuit Breaker was triggered/);
});

for (const [giveUpOn, endings] of [
  ['nothing', [false, false]],
  ['proven', [true, false]],
  ['likely', [true, true]],
] as const) {
  test(`with giveUpOn "${giveUpOn}", only a hang of that certainty ends the wait early`, () => {
    const [proven, likely] = [percents(100, 100), percents(200, 100)];
    assert.deepEqual(
      [proven, likely].map((one) => awaitUpdate(one, { giveUpOn }).waitedMs < HOUR_MS / 4),
      endings,
    );
  });
}

test('a deletion records the service with its tasks, and again after they have stopped', () => {
  const world = createEcsWorld();
  register(world, 'web:1');
  const previous = { ServiceArn: createWeb(world, { desiredCount: 1 }) };
  const statuses = [undefined, { draining: true }].map((callbackContext) => {
    advanceTime(world, 60_000);
    const request = { previous, callbackContext } as unknown as HandlerRequest;
    return createServiceProvider(getEcs(world), seedRandom('wait'), OPTIONS).delete(request).status;
  });
  assert.deepEqual(statuses, ['IN_PROGRESS', 'SUCCESS']);
  const ends = world.record.entries.filter((event) => event.type === 'ecs-service-ended');
  assert.deepEqual(
    ends.map(({ view }) => view.runningCount),
    [1, 0],
  );
});

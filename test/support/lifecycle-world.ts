import assert from 'node:assert/strict';
import {
  type JsonObject,
  MINUTE_MS,
  type ServiceArn,
  SIMULATION_START_MS,
} from '../../src/base/common/index.ts';
import type { World } from '../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  getPrimary,
  getServiceState,
  type HookResponder,
  type Images,
  register,
  setHookResponder,
  update,
} from './ecs-world.ts';

export const HOOK = 'arn:aws:lambda:us-east-1:000000000000:function:smoke';
export const BLUE_GREEN = { strategy: 'BLUE_GREEN', bakeTimeInMinutes: 5 };

export function hookAt(stage: string, more: JsonObject = {}): JsonObject {
  return { lifecycleHooks: [{ hookTargetArn: HOOK, lifecycleStages: [stage], ...more }] };
}

interface ServiceOptions {
  readonly images?: Images;
  readonly answer?: HookResponder;
  readonly more?: JsonObject;
}

/** Creates a two-task service whose first deployment has completed. */
export function createSteadyWeb(
  deploymentConfiguration: JsonObject,
  { images, answer, more }: ServiceOptions = {},
) {
  const world = createEcsWorld(images);
  register(world, 'web:1');
  const service = createWeb(world, { desiredCount: 2, deploymentConfiguration, ...more });
  advanceTime(world, MINUTE_MS);
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
  if (answer !== undefined) setHookResponder(world, answer);
  register(world, 'web:2');
  return { world, service };
}

/** Creates a steady service and starts an update to `web:2`. */
export function createUpdatingWeb(configuration: JsonObject, options: ServiceOptions = {}) {
  const { world, service } = createSteadyWeb(configuration, options);
  world.record.entries.length = 0;
  update(world, service, { taskDefinition: 'web:2' });
  return { world, service, startedAtMs: world.nowMs };
}

/** Formats stages as `PRE_SCALE_UP@<seconds since the update>`. */
export function listStages(world: World, sinceMs: number = SIMULATION_START_MS): readonly string[] {
  return world.record.entries.flatMap((event) => {
    if (event.type !== 'ecs-lifecycle-stage') return [];
    const share = event.productionPercent === undefined ? '' : `=${event.productionPercent}`;
    const failed = event.failedHook === undefined ? '' : '!';
    return [`${event.stage}${share}${failed}@${(event.atMs - sinceMs) / 1000}`];
  });
}

export function summarizeDeployments(world: World, service: ServiceArn): readonly string[] {
  const view = getEcs(world).describeService(service);
  return (view?.deployments ?? []).map(
    ({ taskDefinition, status, rolloutState, runningCount }) =>
      `${taskDefinition.split('/').at(-1)} ${status} ${rolloutState} ${runningCount}`,
  );
}

export function describeLatestDeployment(world: World, service: ServiceArn): JsonObject {
  const arn = getServiceState(world, service).serviceDeployments.at(-1)?.arn ?? '';
  const answer = getEcs(world).api.describeServiceDeployments({ serviceDeploymentArns: [arn] });
  return (answer['serviceDeployments'] as JsonObject[])[0] as JsonObject;
}

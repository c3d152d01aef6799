import { append, type LifecycleStageEvent } from '../../../base/events/index.ts';
import type { EcsContext } from '../context.ts';
import type { DeploymentLifecycle, DeploymentState, ServiceState } from '../model.ts';
import { findPrimaryDeployment, isDrained } from '../state.ts';
import { isActiveTaskSet } from './task-set.ts';
import { planLifecycleSteps } from './traffic-shifting.ts';

/** Returns null for a rolling deployment without hooks. */
export function beginLifecycle(
  service: ServiceState,
  green: Pick<DeploymentState, 'id'>,
): DeploymentLifecycle | null {
  const { shifting } = service.configuration;
  if (shifting === null || service.controller !== 'ECS') return null;
  const { strategy, hooks } = shifting;
  const others = service.deployments.filter((other) => other.id !== green.id);
  const last = others.find(({ id }) => id === service.lastCompleted?.id);
  // Check the desired count, not blue's tasks, which may all have just failed.
  const blue = service.desiredCount > 0 ? last : undefined;
  const steps = planLifecycleSteps(shifting, {
    blue: blue !== undefined,
    reconciles: others.some((other) => other !== blue && !isDrained(other)),
  });
  return {
    strategy,
    steps,
    hooks,
    blue: blue?.id ?? null,
    alternate: strategy !== 'ROLLING' && blue !== undefined && blue.lifecycle?.alternate !== true,
    at: null,
    stage: steps[0]?.stage ?? 'PRE_SCALE_UP',
    testPercent: 0,
    productionPercent: 0,
    pending: [],
    bakesUntilMs: null,
  };
}

/** A reused deployment restarts its lifecycle unless it already has the traffic (ECS rule 2.17). */
export function resumeLifecycle(
  service: ServiceState,
  reused: DeploymentState,
): DeploymentLifecycle | null {
  return service.lastCompleted?.id === reused.id
    ? reused.lifecycle
    : beginLifecycle(service, reused);
}

/** Whether lifecycle stages, not the percentages, still control the deployment's tasks. */
export function isStaged({ rolloutState, lifecycle }: DeploymentState): boolean {
  if (rolloutState !== 'IN_PROGRESS' || lifecycle === null) return false;
  return lifecycle.at !== lifecycle.steps.length - 1;
}

/** During cleanup there is nothing to roll back to, so monitoring ends. */
export function isCleaningUp({ lifecycle }: DeploymentState): boolean {
  return lifecycle?.stage === 'CLEAN_UP';
}

function findBlueDeployment(service: ServiceState): DeploymentState | undefined {
  const green = findPrimaryDeployment(service);
  if (green === undefined || !isStaged(green)) return undefined;
  return service.deployments.find(({ id }) => id === green.lifecycle?.blue);
}

/** Whether the scheduler replaces its tasks: true for PRIMARY, blue and non-draining task sets. */
export function isMaintained(service: ServiceState, deployment: DeploymentState): boolean {
  const { status } = deployment;
  return (
    status === 'PRIMARY' ||
    isActiveTaskSet(deployment) ||
    deployment === findBlueDeployment(service)
  );
}

/** Immediately returns all traffic to blue when green fails or is superseded. */
export function revertTraffic(
  context: EcsContext,
  service: ServiceState,
  green: DeploymentState,
): void {
  const { lifecycle } = green;
  if (lifecycle === null) return;
  const { stage, productionPercent: previousPercent } = lifecycle;
  lifecycle.testPercent = 0;
  lifecycle.productionPercent = 0;
  lifecycle.pending = [];
  if (previousPercent > 0)
    recordLifecycleStage(context, service, green, { stage, productionPercent: 0 });
}

/** Not a service event, because AWS's events for stages have not been observed. */
export function recordLifecycleStage(
  { record, nowMs }: EcsContext,
  service: ServiceState,
  { id: deployment }: DeploymentState,
  fields: Pick<LifecycleStageEvent, 'stage' | 'productionPercent' | 'failedHook'>,
): void {
  append(record, {
    type: 'ecs-lifecycle-stage',
    atMs: nowMs,
    service: service.arn,
    deployment,
    ...fields,
  });
}

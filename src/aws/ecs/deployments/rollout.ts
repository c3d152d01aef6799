import type { DeploymentId, ServiceArn } from '../../../base/common/index.ts';
import type { DeploymentFailureSource, DeploymentState, ServiceState } from '../model.ts';
import { findKnownDeployment, findPrimaryDeployment } from '../state.ts';
import { hasSucceededEarly } from './early-success.ts';
import { isCircuitBreakerActive } from './failed-tasks.ts';
import { type FailureReason, selectFailureReason } from './failure-reason.ts';

/** The deployment and steady state that a create or update waits for. */
export interface Rollout {
  readonly service: ServiceArn;
  /** Null under the EXTERNAL controller, where a service has no deployment. */
  readonly deployment: DeploymentId | null;
  /** The value of `steadyEdges` that ends the wait. */
  readonly awaitedEdge: number;
}

/**
 * - `steady`: the service reached a steady state since the call.
 * - `rolling-back`: the deployment FAILED and ECS is still restoring the previous one.
 * - `failed`: the deployment FAILED or no longer exists.
 */
export interface RolloutStatus {
  readonly state: 'in-progress' | 'steady' | 'rolling-back' | 'failed';
  /** Null if the deployment did not fail, or was superseded. */
  readonly endedBy: DeploymentFailureSource | null;
  /** The best explanation of why the service is not steady. */
  reason(): FailureReason;
  hang(): Hang | undefined;
}

/**
 * A rollout that cannot finish. It is `proven` if no task can start or stop and nothing is in
 * progress, and `likely` if tasks keep failing or lack capacity (decisions.md#hang-verdict).
 */
export interface Hang {
  /** Blocked by the percentages, waiting for capacity, or failing repeatedly in the same way. */
  readonly kind: 'holds' | 'awaits-room' | 'fails-alike';
  readonly certainty: 'proven' | 'likely';
  readonly because: string;
  /** Whether the behavior is known to continue forever unless something else changes. */
  readonly repeats: boolean;
}

const MIN_HANG_ROUNDS = 3;

export function toRollout(service: ServiceState): Rollout {
  const primary = findPrimaryDeployment(service);
  return {
    service: service.arn,
    deployment: primary?.id ?? null,
    // After a no-op update the service is already steady.
    awaitedEdge: service.steady ? service.steadyEdges : service.steadyEdges + 1,
  };
}

/**
 * Follows the deployment that the call started (ECS rule 8.14). After a rollback the old deployment
 * is PRIMARY, so following that would report a failed update as successful.
 */
export function getRolloutStatus(
  service: ServiceState | undefined,
  watched: Rollout,
): RolloutStatus {
  if (service === undefined || service.status === 'INACTIVE') {
    return toFailedStatus(`service ${watched.service} no longer exists`);
  }
  const deployment = findKnownDeployment(service, watched.deployment);
  if (deployment === undefined && watched.deployment !== null) {
    return toFailedStatus(`deployment ${watched.deployment} was superseded`);
  }
  return {
    state: getRolloutState(service, deployment, watched),
    endedBy: deployment?.endedBy ?? null,
    reason: () => selectFailureReason(service, deployment),
    hang: () => detectHang(service),
  };
}

export function toFailedStatus(reason: string): RolloutStatus {
  const failure = { reason, source: 'handler' } as const;
  return { state: 'failed', endedBy: null, reason: () => failure, hang: () => undefined };
}

function detectHang(service: ServiceState): Hang | undefined {
  const primary = findPrimaryDeployment(service);
  if (primary === undefined || primary.rolloutState === 'FAILED') return undefined;
  const isInProgress = primary.rolloutState === 'IN_PROGRESS';
  if (isInProgress && service.said.holdingSinceMs !== null) {
    const { maximumPercent, minimumHealthyPercent } = service.configuration;
    const pair = `MaximumPercent ${maximumPercent} and MinimumHealthyPercent ${minimumHealthyPercent}`;
    const because = `No task can start or stop with ${pair} at a desired count of ${service.desiredCount}`;
    return { kind: 'holds', certainty: 'proven', because, repeats: true };
  }
  if (isInProgress && primary.awaitsTargets) {
    const because = 'No task becomes healthy while ECS cannot use the target group';
    return { kind: 'fails-alike', certainty: 'likely', because, repeats: true };
  }
  if (service.awaitsRoom && !hasTransitioningTasks(primary)) {
    const because =
      'No container instance can accept another task, and no task is starting or stopping';
    return { kind: 'awaits-room', certainty: 'likely', because, repeats: true };
  }
  // The circuit breaker ignores COMPLETED deployments (ECS rule 2.16).
  const hasBreaker = isInProgress && isCircuitBreakerActive(service, primary);
  return hasBreaker ? undefined : detectFailureLoop(primary, service.trial !== undefined);
}

/** @param isTrial - A single start runs without the circuit breaker that the service may have */
export function detectFailureLoop(
  { alikeFailures }: DeploymentState,
  isTrial = false,
): Hang | undefined {
  const { count, rounds, repeats, isConclusive } = alikeFailures;
  if (rounds < MIN_HANG_ROUNDS && !isConclusive) return undefined;
  const failures =
    rounds < MIN_HANG_ROUNDS
      ? `${count === 1 ? 'A task' : `${count} tasks`} did not become healthy in the time that ECS allows`
      : `${count} consecutive tasks failed in the same way`;
  const because = isTrial ? failures : `${failures}, and no circuit breaker stops the deployment`;
  return { kind: 'fails-alike', certainty: 'likely', because, repeats };
}

function hasTransitioningTasks({ counts }: DeploymentState): boolean {
  return counts.starting + counts.running + counts.unhealthy + counts.stopping > 0;
}

function getRolloutState(
  service: ServiceState,
  deployment: DeploymentState | undefined,
  watched: Rollout,
): RolloutStatus['state'] {
  if (deployment === undefined) return 'steady'; // ECS rule 8.16
  if (service.trial === 'held') return 'steady';
  if (deployment.rolloutState === 'FAILED') {
    // The handler reports failure only after the rollback ends (decisions.md#scheduler-details).
    const primary = findPrimaryDeployment(service);
    const rollingBack = primary?.resurrected === true && primary.rolloutState === 'IN_PROGRESS';
    return rollingBack ? 'rolling-back' : 'failed';
  }
  const isSteady = deployment.status === 'PRIMARY' && service.steadyEdges >= watched.awaitedEdge;
  return isSteady || hasSucceededEarly(service, deployment) ? 'steady' : 'in-progress';
}

import { addMs, type EpochMs, MINUTE_MS } from '../../../base/common/index.ts';
import { noteFixedWait } from '../../../base/events/index.ts';
import { recordEcsAssumption } from '../context.ts';
import { serviceMessages } from '../messages.ts';
import { type DeploymentState, NO_FAILURES, type ServiceState, type TaskState } from '../model.ts';
import { type BackoffStep, selectBackoff } from '../presets.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import {
  emitServiceEvent,
  findPrimaryDeployment,
  getTaskDefinition,
  isDrained,
  scheduleVisit,
} from '../state.ts';
import { toStopCauseKey } from '../tasks/stopped-tasks.ts';
import { toTaskView } from '../views/snapshots.ts';
import { computeTaskBounds } from './bounds.ts';
import { computeFailureThreshold } from './circuit-breaker.ts';
import { failDeployment } from './failed-deployments.ts';
import { SINGLE_ATTEMPTS } from './first-task.ts';
import { isCleaningUp, isMaintained } from './lifecycle.ts';

/** Longer than a task usually takes to stop. */
const CONCLUSIVE_DELAY_MS = MINUTE_MS;
/** A higher code comes from a shell or a signal. */
const MAX_PROGRAM_EXIT_CODE = 125;

/** Assumed, from one recording in which the circuit breaker tripped after 46 minutes. */
const PLACEMENT_ATTEMPT_MS = 15 * MINUTE_MS;

/**
 * Counts a consecutive failure and applies the backoff and circuit breaker (ECS rules 4.12, 4.25).
 *
 * The "unable to consistently start tasks" event precedes the circuit breaker's. Failures in a
 * replaced deployment or a draining service are only counted (decisions.md#scheduler-details).
 */
export function recordFailedTask(
  context: SchedulerContext,
  service: ServiceState,
  deployment: DeploymentState,
  task: TaskState,
  kind: 'never-ran' | 'exit' | 'failed-checks',
): void {
  const rules = context.getRules(service);
  // On AWS, the count stays at the threshold of the circuit breaker (ECS rule 10.32).
  const isDecided = deployment.tripsAtMs !== undefined || deployment.endedBy === 'breaker';
  if (rules.breakerLag === null || !isDecided) deployment.failedTasks += 1;
  if (!isExcused(service, task))
    deployment.alikeFailures = extendFailureStreak(context, service, deployment, task);
  if (service.status !== 'ACTIVE' || !isMaintained(service, deployment)) return;
  deployment.failingSinceMs ??= context.nowMs;
  const backoff: BackoffStep =
    kind !== 'never-ran' && rules.restartMs !== null
      ? { delayMs: rules.restartMs }
      : selectBackoff(rules, {
          count: startsInTurns(context, service, deployment)
            ? deployment.alikeFailures.rounds
            : deployment.failedTasks,
          forMs: context.nowMs - deployment.failingSinceMs,
          hasBreaker: isGuarded(service, deployment),
        });
  // After a conclusive failure, a replacement would only have to be stopped again.
  const delayMs = task.stop?.isConclusive ? CONCLUSIVE_DELAY_MS : backoff.delayMs;
  deployment.blockedUntilMs = addMs(context.nowMs, delayMs);
  scheduleVisit(context, service, delayMs);
  if (backoff.warns && !service.said.consistently) {
    service.said.consistently = true;
    emitServiceEvent(
      context,
      service,
      serviceMessages.cannotStartConsistently(service.name),
      deployment,
    );
  }
  if (!shouldTripBreaker(service, deployment) || deployment.tripsAtMs !== undefined) return;
  const { breakerLag: lag } = rules;
  if (lag === null) return failDeployment(context, service, deployment, 'breaker');
  const lagMs = kind === 'failed-checks' ? lag.afterFailedChecksMs : delayMs + lag.afterNextStartMs;
  deployment.tripsAtMs = addMs(context.nowMs, lagMs);
  scheduleVisit(context, service, lagMs);
}

/** Whether a few tasks stand for many that wait on this machine. A round of them counts as one failure. */
export function startsInTurns(
  { getRules, runtime }: SchedulerContext,
  service: ServiceState,
  { id }: DeploymentState,
): boolean {
  return getRules(service).checksTargetsEarly && runtime.hasQueuedTasks?.(id) === true;
}

/** Fails the deployment once the lag of the circuit breaker has passed (ECS rule 10.32). */
export function tripDueBreaker(context: SchedulerContext, service: ServiceState): void {
  const primary = findPrimaryDeployment(service);
  if (primary?.tripsAtMs === undefined || primary.tripsAtMs > context.nowMs) return;
  delete primary.tripsAtMs;
  if (shouldTripBreaker(service, primary)) failDeployment(context, service, primary, 'breaker');
}

/**
 * Counts a placement that keeps failing toward the circuit breaker (ECS rule 4.27). It does not count
 * while instances start, while a task that stops can make room, or once the deployment has a task.
 */
export function recordFailedPlacement(
  context: SchedulerContext,
  service: ServiceState,
  deployment: DeploymentState,
): void {
  const isMakingRoom = service.deployments.some(({ counts }) => counts.stopping > 0);
  if (
    !service.awaitsRoom ||
    isMakingRoom ||
    !isDrained(deployment) ||
    !isGuarded(service, deployment)
  ) {
    delete deployment.placementFailsAtMs;
    return;
  }
  const { placementFailsAtMs: dueMs } = deployment;
  if (dueMs !== undefined && dueMs > context.nowMs) return;
  if (dueMs !== undefined)
    deployment.failedTasks += deployment.failedTasks < SINGLE_ATTEMPTS ? 1 : service.desiredCount;
  deployment.placementFailsAtMs = addMs(context.nowMs, PLACEMENT_ATTEMPT_MS);
  if (shouldTripBreaker(service, deployment)) {
    deployment.tripsAtMs ??= context.nowMs;
    return scheduleVisit(context, service, 0);
  }
  noteFixedWait(context.record, service.arn, {
    fromMs: context.nowMs,
    untilMs: deployment.placementFailsAtMs,
    canEndEarly: true,
  });
  scheduleVisit(context, service, PLACEMENT_ATTEMPT_MS);
}

/**
 * Ends a rollout as further failures would. Call this once the task has stopped, because only then
 * are its output and any local cause known.
 */
export function concludeFailures(
  context: SchedulerContext,
  service: ServiceState,
  task: TaskState,
  how = 'fail their health checks too',
): void {
  const deployment = service.deployments.find(({ id }) => id === task.deployment);
  if (deployment?.rolloutState !== 'IN_PROGRESS' || !isMaintained(service, deployment)) return;
  if (service.status !== 'ACTIVE' || deployment.counts.counting > 0 || isExcused(service, task))
    return;
  deployment.alikeFailures = { ...deployment.alikeFailures, isConclusive: true };
  recordEcsAssumption(
    context,
    `Further tasks of service ${service.name} ${how} (--timing aws runs as many as AWS would)`,
  );
  if (!isCircuitBreakerActive(service, deployment)) return;
  failDeployment(context, service, deployment, 'breaker');
  scheduleVisit(context, service, 0);
}

function isExcused({ excusedUntilMs = -1 as EpochMs }: ServiceState, task: TaskState): boolean {
  return task.createdAtMs <= excusedUntilMs;
}

/** Concurrent tasks form one round, because a missing dependency may exist by the next round. */
function extendFailureStreak(
  { runtime, state, nowMs, env }: SchedulerContext,
  { arn, desiredCount, configuration }: ServiceState,
  { alikeFailures: before, revision }: DeploymentState,
  task: TaskState,
): DeploymentState['alikeFailures'] {
  const { containerDefinitions: containers } = getTaskDefinition(state, revision.taskDefinition);
  const { activeMax: maxConcurrent } = computeTaskBounds(desiredCount, configuration);
  const repeats = runtime.isOutcomeRepeatable({ owner: arn, containers, maxConcurrent });
  const view = toTaskView(task, env);
  // The code with which a program reports one error can depend on which of its processes ends first.
  const exits = view.containers.map((one) =>
    one.exitCode && one.exitCode <= MAX_PROGRAM_EXIT_CODE ? { ...one, exitCode: 1 } : one,
  );
  const cause = toStopCauseKey({ ...view, containers: exits });
  const { count, rounds, roundAtMs } = before.cause === cause ? before : NO_FAILURES;
  const isNewRound = roundAtMs === null || task.createdAtMs >= roundAtMs;
  const round = isNewRound ? { rounds: rounds + 1, roundAtMs: nowMs } : { rounds, roundAtMs };
  return { cause, count: count + 1, ...round, repeats };
}

/** Called on a steady state, or on a healthy task if so configured (ECS rule 10.3). */
export function resetFailures(service: ServiceState, deployment: DeploymentState): void {
  deployment.failedTasks = 0;
  deployment.blockedUntilMs = null;
  delete deployment.failingSinceMs;
  delete deployment.tripsAtMs;
  deployment.alikeFailures = NO_FAILURES;
  if (isMaintained(service, deployment)) service.said.consistently = false;
}

/** The circuit breaker ignores rollbacks and cleanup (decisions.md#scheduler-details). */
export function isCircuitBreakerActive(
  { configuration }: ServiceState,
  deployment: DeploymentState,
): boolean {
  const { enable } = configuration.circuitBreaker;
  return enable && !deployment.resurrected && !isCleaningUp(deployment);
}

/** The circuit breaker ignores COMPLETED deployments (ECS rule 2.16). */
function isGuarded(service: ServiceState, deployment: DeploymentState): boolean {
  return isCircuitBreakerActive(service, deployment) && deployment.rolloutState === 'IN_PROGRESS';
}

/** Uses the current desired count (ECS rules 4.5, 4.7). */
function shouldTripBreaker(service: ServiceState, deployment: DeploymentState): boolean {
  const { threshold } = service.configuration.circuitBreaker;
  return (
    isGuarded(service, deployment) &&
    deployment.failedTasks >= computeFailureThreshold(service.desiredCount, threshold)
  );
}

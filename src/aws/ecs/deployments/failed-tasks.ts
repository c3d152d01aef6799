import { addMs, MINUTE_MS } from '../../../base/common/index.ts';
import { recordEcsAssumption } from '../context.ts';
import { serviceMessages } from '../messages.ts';
import { type DeploymentState, NO_FAILURES, type ServiceState, type TaskState } from '../model.ts';
import { getBackoffMs } from '../presets.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { emitServiceEvent, getTaskDefinition, scheduleVisit } from '../state.ts';
import { toStopCauseKey } from '../tasks/stopped-tasks.ts';
import { toTaskView } from '../views/snapshots.ts';
import { computeTaskBounds } from './bounds.ts';
import { computeFailureThreshold } from './circuit-breaker.ts';
import { failDeployment } from './failed-deployments.ts';
import { isCleaningUp, isMaintained } from './lifecycle.ts';

/** Longer than a task usually takes to stop. */
const CONCLUSIVE_DELAY_MS = MINUTE_MS;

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
  deployment.failedTasks += 1;
  deployment.alikeFailures = extendFailureStreak(context, service, deployment, task);
  if (service.status !== 'ACTIVE' || !isMaintained(service, deployment)) return;
  const exitDelayMs = kind === 'exit' ? rules.exitDelayMs : null;
  // After a conclusive failure, a replacement would only have to be stopped again.
  const delayMs = task.stop?.isConclusive
    ? CONCLUSIVE_DELAY_MS
    : (exitDelayMs ?? getBackoffMs(deployment.failedTasks, rules));
  deployment.blockedUntilMs = addMs(context.nowMs, delayMs);
  scheduleVisit(context, service, delayMs);
  const isRepeated = deployment.failedTasks >= rules.failuresBeforeWarning;
  const mayWarn = kind === 'never-ran' || rules.warnsOnExits;
  if (isRepeated && mayWarn && !service.said.consistently) {
    service.said.consistently = true;
    emitServiceEvent(
      context,
      service,
      serviceMessages.cannotStartConsistently(service.name),
      deployment,
    );
  }
  if (shouldTripBreaker(service, deployment))
    failDeployment(context, service, deployment, 'breaker');
}

/**
 * Ends a rollout as further failures would. Call this once the task has stopped, because only then
 * are its output and any local cause known.
 */
export function concludeFailures(
  context: SchedulerContext,
  service: ServiceState,
  task: TaskState,
): void {
  const deployment = service.deployments.find(({ id }) => id === task.deployment);
  if (deployment?.rolloutState !== 'IN_PROGRESS' || !isMaintained(service, deployment)) return;
  if (service.status !== 'ACTIVE' || deployment.counts.counting > 0) return;
  deployment.alikeFailures = { ...deployment.alikeFailures, isConclusive: true };
  recordEcsAssumption(
    context,
    `Further tasks of service ${service.name} fail their health checks too (--timing aws runs as many as AWS would)`,
  );
  if (!isCircuitBreakerActive(service, deployment)) return;
  failDeployment(context, service, deployment, 'breaker');
  scheduleVisit(context, service, 0);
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
  const cause = toStopCauseKey(toTaskView(task, env));
  const { count, rounds, roundAtMs } = before.cause === cause ? before : NO_FAILURES;
  const isNewRound = roundAtMs === null || task.createdAtMs >= roundAtMs;
  const round = isNewRound ? { rounds: rounds + 1, roundAtMs: nowMs } : { rounds, roundAtMs };
  return { cause, count: count + 1, ...round, repeats };
}

/** Called on a steady state, or on a healthy task if so configured (ECS rule 10.3). */
export function resetFailures(service: ServiceState, deployment: DeploymentState): void {
  deployment.failedTasks = 0;
  deployment.blockedUntilMs = null;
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

/** Uses the current desired count, and ignores COMPLETED deployments (ECS rules 2.16, 4.5, 4.7). */
function shouldTripBreaker(service: ServiceState, deployment: DeploymentState): boolean {
  const { threshold } = service.configuration.circuitBreaker;
  return (
    isCircuitBreakerActive(service, deployment) &&
    deployment.rolloutState === 'IN_PROGRESS' &&
    deployment.failedTasks >= computeFailureThreshold(service.desiredCount, threshold)
  );
}

import { addMs } from '../../../base/common/index.ts';
import { rolloutReason, serviceMessages } from '../messages.ts';
import { countUnstopped, type DeploymentState, type ServiceState } from '../model.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { emitServiceEvent, resetEmittedEvents, scheduleVisit } from '../state.ts';
import { computeTaskBounds } from './bounds.ts';
import { removeDrainedDeployments } from './deployments.ts';
import { resetFailures } from './failed-tasks.ts';

/** Completes the deployment and clears its failures (ECS rules 2.9, 2.40). */
export function reachSteadyState(
  context: SchedulerContext,
  service: ServiceState,
  primary: DeploymentState,
): void {
  service.steady = true;
  service.steadyEdges += 1;
  delete service.delay;
  resetFailures(service, primary);
  primary.refused = false;
  resetEmittedEvents(service);
  if (primary.rolloutState === 'IN_PROGRESS') completeDeployment(context, service, primary);
  emitSteadyState(context, service, primary);
}

export function completeDeployment(
  context: SchedulerContext,
  service: ServiceState,
  primary: DeploymentState,
): void {
  primary.rolloutState = 'COMPLETED';
  primary.rolloutStateReason = rolloutReason.completed(primary.id);
  service.lastCompleted = { id: primary.id, revision: primary.revision };
  emitServiceEvent(
    context,
    service,
    serviceMessages.deploymentCompleted(service.name, primary.id),
    primary,
  );
  removeDrainedDeployments(context, service);
}

export function emitSteadyState(
  context: SchedulerContext,
  service: ServiceState,
  primary: DeploymentState,
): void {
  const { steadyStateRepeatMs } = context.getRules(service);
  service.steadySaidAtMs = context.nowMs;
  emitServiceEvent(context, service, serviceMessages.steadyState(service.name), primary);
  if (steadyStateRepeatMs !== null) scheduleVisit(context, service, steadyStateRepeatMs);
}

/** AWS repeats the steady state event periodically (ECS rule 10.16). */
export function repeatSteadyState(
  context: SchedulerContext,
  service: ServiceState,
  primary: DeploymentState,
): void {
  const { steadyStateRepeatMs } = context.getRules(service);
  const { steady, steadySaidAtMs } = service;
  if (!steady || steadyStateRepeatMs === null || steadySaidAtMs === null) return;
  if (addMs(steadySaidAtMs, steadyStateRepeatMs) <= context.nowMs) {
    emitSteadyState(context, service, primary);
  }
}

/** Emits "is holding at" once, then AWS's own event if still blocked (ECS rules 5.10, 5.30). */
export function reportBlockedRollout(context: SchedulerContext, service: ServiceState): void {
  const { said } = service;
  const { blockedWarningMs } = context.getRules(service);
  if (said.holdingSinceMs === null) {
    said.holdingSinceMs = context.nowMs;
    const { activeMax, healthyMin } = computeTaskBounds(
      service.desiredCount,
      service.configuration,
    );
    const tasks = service.deployments.reduce((n, { counts }) => n + countUnstopped(counts), 0);
    emitServiceEvent(
      context,
      service,
      serviceMessages.holding(service.name, tasks, activeMax, healthyMin),
    );
    if (blockedWarningMs !== null) scheduleVisit(context, service, blockedWarningMs);
  } else if (blockedWarningMs !== null && !said.percentages) {
    if (addMs(said.holdingSinceMs, blockedWarningMs) > context.nowMs) return;
    said.percentages = true;
    emitServiceEvent(context, service, serviceMessages.percentagesLeaveNoRoom(service.name));
  }
}

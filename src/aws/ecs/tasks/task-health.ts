import {
  addMs,
  asNumber,
  asText,
  type EpochMs,
  pushDue,
  SECOND_MS,
  toObject,
} from '../../../base/common/index.ts';
import { noteFixedWait } from '../../../base/events/index.ts';
import type { HealthStatus } from '../../task-runtime/index.ts';
import { resetFailures } from '../deployments/failed-tasks.ts';
import { stoppedReason } from '../messages.ts';
import type { DeploymentState, ServiceState, TaskHealth, TaskState } from '../model.ts';
import { list } from '../requests/request-values.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { findOwningService, getDeployment, setTaskPhase } from '../state.ts';
import type { TaskDefinition } from '../task-definition.ts';
import { judgeFailingStart, judgeInGracePeriod } from './failing-starts.ts';
import { hasTimeLeft, recordUnhealthyAge } from './starved-tasks.ts';
import type { TargetObservation } from './target-health.ts';

/** How often a task is examined while it runs for longer than ECS allows. */
const OVERTIME_POLL_MS = SECOND_MS;

export function hasHealthCheck({ containerDefinitions }: TaskDefinition): boolean {
  return containerDefinitions.some(
    ({ essential, healthCheck }) => essential && healthCheck !== undefined,
  );
}

/** Returns null if the task has no container or load balancer health checks (ECS rule 2.10). */
export function createTaskHealth(
  deployment: DeploymentState,
  definition: TaskDefinition,
  otherTargets: TaskHealth['targets'],
): TaskHealth | null {
  const health: TaskHealth = {
    ...(hasHealthCheck(definition) ? { containers: 'UNKNOWN' } : {}),
    targets: { ...createTargets(deployment), ...otherTargets },
  };
  const isNone = health.containers === undefined && Object.keys(health.targets).length === 0;
  return isNone ? null : health;
}

/** Uses the alternate target group of each pair if the deployment's lifecycle selects it. */
function createTargets({ revision, lifecycle }: DeploymentState): TaskHealth['targets'] {
  const entries = list(revision.settings['loadBalancers']).flatMap(
    ({ targetGroupArn, loadBalancerName, advancedConfiguration, ...entry }) => {
      const { alternateTargetGroupArn, productionListenerRule } = toObject(advancedConfiguration);
      const alternate = lifecycle?.alternate === true ? asText(alternateTargetGroupArn) : undefined;
      const group = alternate ?? asText(targetGroupArn) ?? asText(loadBalancerName);
      if (group === undefined) return [];
      const container = asText(entry['containerName']) ?? '';
      const port = asNumber(entry['containerPort']) ?? 0;
      const rule = asText(productionListenerRule);
      const target = { container, port, ...(rule !== undefined && { rule }) };
      return [[group, { ...target, status: 'UNKNOWN' as const, reason: null }] as const];
    },
  );
  return Object.fromEntries(entries);
}

export function applyContainerHealth(
  context: SchedulerContext,
  task: TaskState,
  status: HealthStatus,
): void {
  if (task.health?.containers === undefined) return;
  task.health.containers = status;
  evaluateTaskHealth(context, task);
}

export function applyTargetHealth(context: SchedulerContext, observation: TargetObservation): void {
  const task = context.state.tasks[observation.task];
  const target = task?.health?.targets[observation.targetGroup];
  if (task === undefined || target === undefined) return; // The task has stopped.
  target.status = observation.status;
  target.reason = observation.reason;
  evaluateTaskHealth(context, task);
}

/**
 * Applies only to RUNNING tasks (decisions.md#health-checks). A task that fails any check after the
 * grace period is marked for replacement (ECS rules 6.35, 6.36).
 */
export function evaluateTaskHealth(context: SchedulerContext, task: TaskState): void {
  const service = findOwningService(context.state, task);
  if (service === undefined || task.health === null) return;
  if (task.phase !== 'running' && task.phase !== 'counting') return;
  const reason = task.lateStart
    ? stoppedReason.failedTargetChecks(task.lateStart.targetGroup)
    : findFailedCheck(task.health);
  if (reason !== undefined) return handleFailedCheck(context, service, task, reason);
  if (!passesAllChecks(task.health)) return;
  if (task.unhealthyAfterMs !== undefined) delete task.unhealthyAfterMs;
  if (task.phase === 'running') markTaskHealthy(context, task);
  if (!task.unconfirmed || task.deployment === null) return;
  if (listNewTargets(context, task).length > 0) return;
  delete task.unconfirmed;
  const deployment = getDeployment(service, task.deployment);
  deployment.confirmedTasks = (deployment.confirmedTasks ?? 0) + 1;
}

function handleFailedCheck(
  context: SchedulerContext,
  service: ServiceState,
  task: TaskState,
  reason: string,
): void {
  const { state, nowMs } = context;
  const judgeAt = (atMs: EpochMs) =>
    pushDue(state.due, atMs, { type: 'judge-task', task: task.id });
  const graceEndMs = addMs(task.startedAtMs ?? task.createdAtMs, getGraceMs(service));
  recordUnhealthyAge(context, task);
  const early =
    graceEndMs > nowMs ? judgeInGracePeriod(context, service, task, graceEndMs) : undefined;
  if (typeof early === 'number') return judgeAt(early);
  if (early === undefined && hasTimeLeft(context, task, getGraceMs(service)))
    return judgeAt(addMs(nowMs, OVERTIME_POLL_MS));
  const judgment = early ?? judgeFailingStart(context, service, task, reason);
  if (judgment === 'wait') return judgeAt(addMs(nowMs, OVERTIME_POLL_MS));
  noteFirstJudgment(context, task);
  const conclusive = judgment === 'conclusive' && { isConclusive: true as const };
  task.stop = { code: 'ServiceSchedulerInitiated', reason, isFailure: true, ...conclusive };
  setTaskPhase(state, task, 'unhealthy');
  context.runtime.reportUnhealthy?.(task.id);
}

/** Lists the targets of a real container that their scheduled checks have not made healthy yet. */
export function listNewTargets({ targets }: SchedulerContext, { id, health }: TaskState) {
  return Object.keys(health?.targets ?? {}).flatMap(
    (group) => targets.describeNewTarget?.(id, group) ?? [],
  );
}

export function getGraceMs({ request }: ServiceState): number {
  return (asNumber(request['healthCheckGracePeriodSeconds']) ?? 0) * SECOND_MS;
}

/** Grace periods, check intervals and the settle time decide when a task is first judged. */
function noteFirstJudgment({ state, record, nowMs }: SchedulerContext, task: TaskState): void {
  const service = findOwningService(state, task);
  if (service === undefined || task.hasCounted || task.startedAtMs === null) return;
  const fromMs = task.startedAtMs;
  const isReplacement = service.deployments.some(
    ({ id, failedTasks }) => id === task.deployment && failedTasks > 0,
  );
  // Fewer replacements can fail on AWS, but the grace period of each is never longer.
  const untilMs = isReplacement ? Math.min(nowMs, fromMs + getGraceMs(service)) : nowMs;
  noteFixedWait(record, service.arn, {
    fromMs,
    untilMs,
    ...(isReplacement ? { canShrink: true } : task.health === null && { canEndEarly: true }),
  });
}

export function markTaskHealthy(context: SchedulerContext, task: TaskState): void {
  // How soon health checks pass depends on the application.
  if (task.health === null) noteFirstJudgment(context, task);
  setTaskPhase(context.state, task, 'counting');
  task.hasCounted = true;
  const service = findOwningService(context.state, task);
  if (service === undefined || task.deployment === null) return;
  const { resetOnHealthyTask } = service.configuration.circuitBreaker;
  if (resetOnHealthyTask ?? context.getRules(service).resetsOnHealthyTask) {
    resetFailures(service, getDeployment(service, task.deployment));
  }
}

function passesAllChecks({ containers = 'HEALTHY', targets }: TaskHealth): boolean {
  const all = Object.values(targets).every(({ status }) => status === 'HEALTHY');
  return containers === 'HEALTHY' && all;
}

/** Returns the stopped reason for the first failed check (ECS rules 6.54, 6.55). */
function findFailedCheck({ containers, targets }: TaskHealth): string | undefined {
  if (containers === 'UNHEALTHY') return stoppedReason.failedContainerChecks;
  const failing = Object.entries(targets).find(([, { status }]) => status === 'UNHEALTHY');
  return failing && stoppedReason.failedTargetChecks(failing[0]);
}

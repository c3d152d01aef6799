/**
 * Decides how much real time to spend on containers that fail their health checks from the start.
 * Every task gets all the time that ECS allows. Only the wait for further tasks is shortened
 * (decisions.md#hang-verdict).
 */
import { MINUTE_MS } from '../../../base/common/index.ts';
import type { LateStart } from '../../../base/events/index.ts';
import type { FailureSigns } from '../../task-runtime/index.ts';
import type { DeploymentState, ServiceState, TaskState } from '../model.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { getDeployment } from '../state.ts';

/** No task is kept beyond this age just to measure its startup time. */
const MAX_OVERTIME_AGE_MS = 5 * MINUTE_MS;
/** Overtime, as a multiple of the time that ECS allows. */
const OVERTIME_FACTORS = { busy: 4, unexplained: 1, status: 0.25, configuration: 0 };

/**
 * - `wait`: keep the task running, to find out when it starts to respond. It has failed regardless.
 * - `conclusive`: stop it. Its replacements are expected to fail too.
 */
type StartJudgment = 'wait' | 'stop' | 'conclusive';

/** Call this when ECS would stop the task, and again while the result is `wait`. */
export function judgeFailingStart(
  context: SchedulerContext,
  service: ServiceState,
  task: TaskState,
  reason: string,
): StartJudgment {
  const signs = context.runtime.describeFailure?.(task.id);
  if (signs === undefined || task.deployment === null || task.hasCounted) return 'stop';
  const deployment = getDeployment(service, task.deployment);
  const isRollingOut = deployment.status === 'PRIMARY' && deployment.rolloutState === 'IN_PROGRESS';
  if (!context.getRules(service).checksTargetsEarly || !isRollingOut) return 'stop';
  const lateStart = measureLateStart(context, task);
  if (lateStart !== undefined) task.lateStart = lateStart;
  const isFirst = deployment.failedTasks === 0;
  if (isFirst && lateStart?.passedAfterMs === null) {
    const { allowedMs, observedMs } = lateStart;
    const endMs = Math.min(allowedMs * (1 + getOvertimeFactor(signs)), MAX_OVERTIME_AGE_MS);
    if (observedMs < endMs) return 'wait';
  }
  const { overtimeFailure: before } = deployment;
  if (isFirst && lateStart !== undefined && lateStart.observedMs > lateStart.allowedMs)
    deployment.overtimeFailure = { reason, atMs: context.nowMs };
  // A first start can take longer than the next, for example if it migrates a database.
  const isRepeated = !isFirst && before?.reason === reason && task.createdAtMs >= before.atMs;
  const hasRecovered = lateStart !== undefined && lateStart.passedAfterMs !== null;
  const isStuck = signs.activity === 'idle' && signs.evidence !== undefined && !hasRecovered;
  const isConclusive = (isStuck || isRepeated) && isAlone(context, deployment, task, signs);
  return isConclusive ? 'conclusive' : 'stop';
}

function getOvertimeFactor({ activity, evidence }: FailureSigns): number {
  if (activity === 'busy') return OVERTIME_FACTORS.busy;
  if (activity !== 'idle' || evidence === undefined) return OVERTIME_FACTORS.unexplained;
  return evidence === 'status' ? OVERTIME_FACTORS.status : OVERTIME_FACTORS.configuration;
}

/** Returns undefined unless a target is the reason to stop the task. */
function measureLateStart(
  { targets, nowMs }: SchedulerContext,
  { id, health, startedAtMs, lateStart }: TaskState,
): LateStart | undefined {
  if (startedAtMs === null || health === null || health.containers === 'UNHEALTHY')
    return undefined;
  const targetGroup =
    lateStart?.targetGroup ??
    Object.entries(health.targets).find(([, { status }]) => status === 'UNHEALTHY')?.[0];
  if (targetGroup === undefined) return undefined;
  const progress = targets.describeNewTarget?.(id, targetGroup);
  const observedMs = nowMs - startedAtMs;
  // A scheduled check has passed since the previous call.
  if (progress === undefined)
    return lateStart && { ...lateStart, observedMs, passedAfterMs: observedMs };
  const { passingSinceMs, intervalMs, healthyThreshold } = progress;
  return {
    targetGroup,
    allowedMs: lateStart?.allowedMs ?? observedMs,
    observedMs,
    passedAfterMs: passingSinceMs === null ? null : passingSinceMs - startedAtMs,
    intervalMs,
    healthyThreshold,
  };
}

/**
 * A replacement can fare better if another task of the deployment is healthy, or if another service
 * was not ready in time. A program may connect only once, unless it shows a configuration error.
 */
function isAlone(
  { state }: SchedulerContext,
  { counts }: DeploymentState,
  { service, createdAtMs }: TaskState,
  { evidence }: FailureSigns,
): boolean {
  const wasReady = ({ phase, startedAtMs }: TaskState) =>
    phase === 'counting' &&
    (evidence === 'configuration' || (startedAtMs ?? createdAtMs) < createdAtMs);
  return (
    counts.counting === 0 &&
    Object.values(state.tasks).every((other) => other.service === service || wasReady(other))
  );
}

/**
 * Decides how much real time to spend on containers that fail their health checks from the start.
 * The wait for further tasks is shortened, and so is the end of a long grace period for an idle task
 * with a definite error (decisions.md#hang-verdict).
 */
import { addMs, type EpochMs, MINUTE_MS, SECOND_MS } from '../../../base/common/index.ts';
import type { LateStart } from '../../../base/events/index.ts';
import type { FailureSigns } from '../../task-runtime/index.ts';
import { recordEcsAssumption } from '../context.ts';
import type { DeploymentState, ServiceState, TaskState } from '../model.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { getDeployment } from '../state.ts';

/** No task is kept beyond this age just to measure its startup time. */
const MAX_OVERTIME_AGE_MS = 5 * MINUTE_MS;
/** An idle task that has given a definite wrong answer for this long is assumed to keep giving it. */
const MAX_STUCK_AGE_MS = 9 * MINUTE_MS;
const GRACE_POLL_MS = 5 * SECOND_MS;
/** Overtime, as a multiple of the time that ECS allows. */
const OVERTIME_FACTORS = { busy: 4, unexplained: 1 };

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
  const start = findFailingStart(context, service, task);
  if (start === undefined) return 'stop';
  const { signs, deployment } = start;
  // The runtime reports a local problem, which further tasks would only repeat.
  if (signs.isStarved) return 'conclusive';
  const lateStart = measureLateStart(context, task, signs.lostMs ?? 0);
  if (lateStart !== undefined) task.lateStart = lateStart;
  const isFirst = deployment.failedTasks === 0;
  if (isFirst && lateStart?.passedAfterMs === null) {
    const { allowedMs, observedMs } = lateStart;
    const endMs = Math.min(allowedMs * (1 + getOvertimeFactor(signs)), MAX_OVERTIME_AGE_MS);
    if (observedMs < endMs) return 'wait';
  }
  const { overtimeFailure: before } = deployment;
  const isLong = lateStart !== undefined && lateStart.observedMs >= MAX_OVERTIME_AGE_MS;
  if (isFirst && lateStart !== undefined && (isLong || lateStart.observedMs > lateStart.allowedMs))
    deployment.overtimeFailure = { reason, atMs: context.nowMs };
  // A first start can take longer than the next, for example if it migrates a database.
  const isRepeated = !isFirst && before?.reason === reason && task.createdAtMs >= before.atMs;
  const hasRecovered = lateStart !== undefined && lateStart.passedAfterMs !== null;
  const isStuck = signs.activity === 'idle' && !hasRecovered;
  const isConclusive = (isStuck || isRepeated) && isAlone(context, deployment, task, signs);
  return isConclusive ? 'conclusive' : 'stop';
}

/**
 * Judges an unhealthy task before its grace period ends. Only an idle task whose target gives a
 * definite wrong answer is stopped: when it can no longer pass enough checks in time, or at an age
 * limit. Any other task may be starting.
 *
 * @returns The time of the next judgment, if the task keeps running
 */
export function judgeInGracePeriod(
  context: SchedulerContext,
  service: ServiceState,
  task: TaskState,
  graceEndMs: EpochMs,
): EpochMs | 'conclusive' {
  const { nowMs, targets } = context;
  const start = findFailingStart(context, service, task);
  if (start === undefined || task.startedAtMs === null) return graceEndMs;
  const ageMs = nowMs - task.startedAtMs;
  const delayMs = Math.max(GRACE_POLL_MS, MAX_OVERTIME_AGE_MS - ageMs);
  const nextMs = Math.min(addMs(nowMs, delayMs), graceEndMs) as EpochMs;
  const { signs, deployment } = start;
  const isDefinite = signs.evidence === 'status' || signs.evidence === 'configuration';
  if (ageMs < MAX_OVERTIME_AGE_MS || signs.activity !== 'idle' || !isDefinite) return nextMs;
  const failing = Object.entries(task.health?.targets ?? {})
    .filter(([, { status }]) => status === 'UNHEALTHY')
    .flatMap(([group]) => targets.describeNewTarget?.(task.id, group) ?? [])
    .filter(({ passingSinceMs }) => passingSinceMs === null);
  if (failing.length === 0 || !isAlone(context, deployment, task, signs)) return nextMs;
  // One interval allows for a check that is in flight, and for the time that ECS takes to act.
  if (failing.some(({ healthyAtMs, intervalMs }) => healthyAtMs > graceEndMs + intervalMs))
    return 'conclusive';
  if (ageMs < MAX_STUCK_AGE_MS) return nextMs;
  recordEcsAssumption(
    context,
    `A task of service ${service.name} that is idle and fails its health checks after ${MAX_STUCK_AGE_MS / MINUTE_MS} minutes fails them for the rest of its grace period (--timing aws waits for all of it)`,
  );
  return 'conclusive';
}

/** Returns undefined unless a rollout waits for a real container that has never been healthy. */
function findFailingStart(context: SchedulerContext, service: ServiceState, task: TaskState) {
  const signs = context.runtime.describeFailure?.(task.id);
  if (signs === undefined || task.deployment === null || task.hasCounted) return undefined;
  const deployment = getDeployment(service, task.deployment);
  const isRollingOut = deployment.status === 'PRIMARY' && deployment.rolloutState === 'IN_PROGRESS';
  return context.getRules(service).checksTargetsEarly && isRollingOut
    ? { signs, deployment }
    : undefined;
}

function getOvertimeFactor({ activity, evidence }: FailureSigns): number {
  if (activity === 'busy') return OVERTIME_FACTORS.busy;
  return activity !== 'idle' || evidence === undefined ? OVERTIME_FACTORS.unexplained : 0;
}

/** Returns undefined unless a target is the reason to stop the task. The times exclude `lostMs`. */
function measureLateStart(
  { targets, nowMs }: SchedulerContext,
  { id, health, startedAtMs, lateStart }: TaskState,
  lostMs: number,
): LateStart | undefined {
  if (startedAtMs === null || health === null || health.containers === 'UNHEALTHY')
    return undefined;
  const targetGroup =
    lateStart?.targetGroup ??
    Object.entries(health.targets).find(([, { status }]) => status === 'UNHEALTHY')?.[0];
  if (targetGroup === undefined) return undefined;
  const progress = targets.describeNewTarget?.(id, targetGroup);
  const observedMs = nowMs - startedAtMs - lostMs;
  // A scheduled check has passed since the previous call.
  if (progress === undefined)
    return lateStart && { ...lateStart, observedMs, passedAfterMs: observedMs };
  const { passingSinceMs, intervalMs, healthyThreshold } = progress;
  return {
    targetGroup,
    allowedMs: lateStart?.allowedMs ?? observedMs,
    observedMs,
    passedAfterMs:
      passingSinceMs === null ? null : Math.max(0, passingSinceMs - startedAtMs - lostMs),
    intervalMs,
    healthyThreshold,
  };
}

/**
 * A replacement can fare better if another task of the deployment is healthy, or if another service
 * was not ready in time. A late service explains no wrong answer, and one that is stuck too cannot help.
 */
function isAlone(
  { state, runtime }: SchedulerContext,
  { counts }: DeploymentState,
  { service, createdAtMs }: TaskState,
  { evidence }: FailureSigns,
): boolean {
  const isDefinite = evidence === 'status' || evidence === 'configuration';
  const mayHelp = ({ id, service: arn, phase, startedAtMs, health }: TaskState): boolean => {
    if (arn === service || phase === 'unhealthy' || phase === 'stopping') return false;
    if (phase === 'counting') return !isDefinite && (startedAtMs ?? createdAtMs) >= createdAtMs;
    if (arn !== null && state.services[arn]?.deployments[0]?.alikeFailures.isConclusive)
      return false;
    const signs = runtime.describeFailure?.(id);
    const isFailing =
      signs?.evidence !== undefined ||
      Object.values(health?.targets ?? {}).some(({ status }) => status === 'UNHEALTHY');
    return !isFailing || signs?.activity !== 'idle';
  };
  return counts.counting === 0 && !Object.values(state.tasks).some(mayHelp);
}

import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../../base/common/index.ts';
import type { StartRetryTimes, TaskTimes } from '../task-runtime/index.ts';
import type { Timing } from './model.ts';

/**
 * Every difference between the timing presets. Code reads these fields and never branches on the
 * preset's name (ECS rules, section 10; decisions.md#timing-presets).
 */
export interface SchedulerRules {
  /** How long a task without health checks must run to count as healthy (ECS rule 2.10). */
  readonly settleMs: number;
  /** Replaces `settleMs` while the deployment has a failed task. */
  readonly settleAfterFailureMs: number;
  /** Whether a healthy task resets `failedTasks` by default (ECS rules 4.6, 4.12). */
  readonly resetsOnHealthyTask: boolean;
  /** Whether the exit of a previously healthy task counts as a failure (ECS rule 4.11). */
  readonly countsLateExits: boolean;
  /** The delay after the first failed task. Doubles with each failure (ECS rules 7.1, 7.4). */
  readonly backoffFirstMs: number;
  readonly backoffMaxMs: number;
  /** The delay after a running task exits. Null uses the backoff (ECS rules 7.2, 7.4). */
  readonly exitDelayMs: number | null;
  /** Consecutive failures before "unable to consistently start tasks" (ECS rule 7.5). */
  readonly failuresBeforeWarning: number;
  /** Whether tasks that reached RUNNING also trigger that event (ECS rule 10.6). */
  readonly warnsOnExits: boolean;
  /** Whether stopping tasks count toward `maximumPercent` (ECS rule 3.3). */
  readonly stoppingCountsTowardMax: boolean;
  /** The delay from "is holding at" to AWS's own event. Null omits the latter (ECS rule 3.11). */
  readonly blockedWarningMs: number | null;
  /** Whether CreateService rejects setting both percentages to 100 (ECS rule 1.116). */
  readonly rejectsFullPercents: boolean;
  /** Whether a task stopped by StopTask is replaced (ECS rule 4.13). */
  readonly replacesUserStopped: boolean;
  /** The `rolloutStateReason` after the circuit breaker trips (ECS rules 2.22 to 2.24). */
  readonly breakerReason: string;
  /** The status of a FAILED deployment after a rollback (ECS rule 10.26). */
  readonly rolledBackStatus: 'ACTIVE' | 'DRAINING';
  /** How long alarms are monitored once a rolling deployment is healthy (ECS rule 4.42). */
  readonly bakeMs: number;
  /**
   * How long a repeated placement failure is suppressed. Null means until the next steady state
   * (ECS rule 5.41).
   */
  readonly repeatsAfterMs: number | null;
  /** The interval between steady state events. Null disables repeats (ECS rule 10.16). */
  readonly steadyStateRepeatMs: number | null;
  /** Whether a host port conflict prevents placement or only fails the start (ECS rule 7.11). */
  readonly placesByHostPort: boolean;
  /** Whether an EC2 start error is reported only on the container (ECS rule 6.50). */
  readonly ec2ReportsOnContainer: boolean;
  /** Whether real containers are also checked between a load balancer's scheduled checks. */
  readonly checksTargetsEarly: boolean;
  /** Whether a task stops only after its targets drain. */
  readonly drainsTargets: boolean;
  /**
   * Whether a failed resource reports the service's reason instead of AWS's generic message (ECS
   * rules 8.28, 8.29).
   */
  readonly reportsServiceReason: boolean;
  /** How long a task takes to fail on an unmet precondition (ECS rule 6.17). */
  readonly refusalTimes: StartRetryTimes;
  /** The time spent in each task status (decisions.md#scheduler-details). */
  readonly taskTimes: { readonly [Host in TaskHost]: TaskTimes };
}

export type TaskHost = 'fargate' | 'ec2-awsvpc' | 'ec2';

const INSTANT: TaskTimes = { provisioningMs: 0, activatingMs: 0, deprovisioningMs: 0 };

/** The `local` preset, which favors fast feedback and otherwise follows AWS. */
export const LOCAL_RULES: SchedulerRules = {
  settleMs: 3 * SECOND_MS,
  settleAfterFailureMs: 10 * SECOND_MS,
  resetsOnHealthyTask: false,
  countsLateExits: true,
  backoffFirstMs: 500,
  backoffMaxMs: 30 * SECOND_MS,
  exitDelayMs: null,
  failuresBeforeWarning: 3,
  warnsOnExits: true,
  stoppingCountsTowardMax: true,
  blockedWarningMs: null,
  rejectsFullPercents: false,
  replacesUserStopped: false,
  breakerReason: 'ECS deployment circuit breaker: task failed to start.',
  rolledBackStatus: 'ACTIVE',
  bakeMs: 30 * SECOND_MS, // Assumed.
  repeatsAfterMs: null,
  steadyStateRepeatMs: null,
  placesByHostPort: false,
  ec2ReportsOnContainer: false,
  checksTargetsEarly: true,
  drainsTargets: false,
  reportsServiceReason: true,
  // Three failures trip the circuit breaker no sooner than on AWS, where restarts are slower.
  refusalTimes: { deniedMs: 45 * SECOND_MS, unansweredMs: 2 * MINUTE_MS },
  taskTimes: { fargate: INSTANT, 'ec2-awsvpc': INSTANT, ec2: INSTANT },
};

/** The `aws` preset. Undocumented values are marked as assumed. */
const AWS_RULES: SchedulerRules = {
  settleMs: 40 * SECOND_MS,
  settleAfterFailureMs: 40 * SECOND_MS,
  resetsOnHealthyTask: true,
  countsLateExits: false,
  backoffFirstMs: 10 * SECOND_MS, // Assumed.
  backoffMaxMs: 27 * MINUTE_MS,
  exitDelayMs: 15 * SECOND_MS, // Assumed: crash loop starts are about 51 s apart (ECS rule 4.23).
  failuresBeforeWarning: 3, // Assumed.
  warnsOnExits: false,
  stoppingCountsTowardMax: false,
  blockedWarningMs: 5 * MINUTE_MS, // Assumed.
  rejectsFullPercents: true,
  replacesUserStopped: true,
  breakerReason: 'ECS deployment circuit breaker: tasks failed to start.',
  rolledBackStatus: 'DRAINING',
  bakeMs: 5 * MINUTE_MS, // Assumed.
  repeatsAfterMs: 6 * HOUR_MS,
  steadyStateRepeatMs: 6 * HOUR_MS,
  placesByHostPort: true,
  ec2ReportsOnContainer: true,
  checksTargetsEarly: false,
  drainsTargets: true,
  reportsServiceReason: false,
  // Assumed: failed pulls are at least 130 s apart (`data/durations.json`).
  refusalTimes: { deniedMs: 15 * SECOND_MS, unansweredMs: 2 * MINUTE_MS },
  taskTimes: {
    // From `ecs` in `data/durations.json`, for a small image. Deprovisioning is assumed.
    fargate: {
      provisioningMs: 18 * SECOND_MS,
      activatingMs: 15 * SECOND_MS,
      deprovisioningMs: 15 * SECOND_MS,
    },
    'ec2-awsvpc': {
      provisioningMs: 5 * SECOND_MS,
      activatingMs: 2 * SECOND_MS,
      deprovisioningMs: 5 * SECOND_MS,
    },
    ec2: { provisioningMs: 0, activatingMs: 2 * SECOND_MS, deprovisioningMs: 0 },
  },
};

export const PRESETS: { readonly [Name in Timing]: SchedulerRules } = {
  local: LOCAL_RULES,
  aws: AWS_RULES,
};

/**
 * Returns the delay before the next placement. The `local` preset waits 500 ms, 1 s, 2 s and so on,
 * and 30 s from the seventh failure (decisions.md#scheduler-details).
 *
 * @param failedTasks - a positive integer
 */
export function getBackoffMs(failedTasks: number, rules: SchedulerRules): number {
  // 2 ** 30 is beyond any limit; a larger exponent would only lose precision.
  const doublings = Math.min(failedTasks - 1, 30);
  return Math.min(rules.backoffFirstMs * 2 ** doublings, rules.backoffMaxMs);
}

import type {
  DeploymentId,
  EpochMs,
  JsonObject,
  Queue,
  ServiceArn,
  TaskDefinitionArn,
  TaskId,
} from '../../../base/common/index.ts';
import type {
  ContainerView,
  LateStart,
  StopCode,
  TaskStatus,
  UnconfirmedHealth,
} from '../../../base/events/index.ts';
import type { HealthStatus } from '../../task-runtime/index.ts';

export type EcsTag = { readonly key: string; readonly value: string };

export type LaunchType = 'EC2' | 'FARGATE' | 'EXTERNAL';

/** The name of a `SchedulerRules` preset. */
export type Timing = 'local' | 'aws';

/**
 * - `starting`: not RUNNING yet.
 * - `running`: RUNNING, but still settling or waiting for health checks.
 * - `counting`: healthy; counts toward the desired count.
 * - `unhealthy`: RUNNING with failed health checks; will be replaced.
 * - `stopping`: asked to stop.
 */
export type TaskPhase = 'starting' | 'running' | 'counting' | 'unhealthy' | 'stopping';

export type TaskCounts = { readonly [Phase in TaskPhase]: number };

export interface TaskState {
  readonly id: TaskId;
  readonly service: ServiceArn | null;
  readonly deployment: DeploymentId | null;
  readonly cluster: string;
  readonly launchType: LaunchType;
  /** `service:<name>`, or the group of a standalone task. */
  readonly group: string;
  readonly placement: TaskPlacement;
  readonly taskDefinition: TaskDefinitionArn;
  phase: TaskPhase;
  /** Whether this is a service's task on a DRAINING instance. */
  leaves: boolean;
  lastStatus: TaskStatus;
  readonly createdAtMs: EpochMs;
  startedAtMs: EpochMs | null;
  stoppingAtMs: EpochMs | null;
  /** When an essential container exited, if that stopped the task. */
  executionStoppedAtMs?: EpochMs;
  /** Null until the task has a reason to stop. */
  stop: TaskStop | null;
  /** Whether it ever reached the `counting` phase. */
  hasCounted: boolean;
  /** Whether the exit of its containers has been processed. It becomes STOPPED later. */
  hasEnded: boolean;
  /** Null if the task has no health checks. */
  readonly health: TaskHealth | null;
  containers: readonly ContainerView[];
  unconfirmed?: UnconfirmedHealth;
  lateStart?: LateStart;
  /** The age at which a real container became unhealthy. */
  unhealthyAfterMs?: number;
  /** The time since its start that a real container has lost to a busy machine or to emulation. */
  lostMs?: number;
  /** Set for tasks created by RunTask or StartTask. */
  readonly standalone?: StandaloneTask;
  tags?: readonly EcsTag[];
}

export interface StoppedTask extends TaskState {
  readonly stoppedAtMs: EpochMs;
}

/** Fields of a task without a service. Such a task is never replaced. */
export interface StandaloneTask {
  readonly timing: Timing;
  readonly startedBy: string | null;
  readonly clientToken: string | null;
  /** A hash of the request, which tells a retry from another use of the client token. */
  readonly requestHash?: number;
  readonly overrides: JsonObject; // In API spelling.
  /** The request's network, volume and platform settings. */
  readonly settings?: JsonObject;
}

/** Fields are null if unknown or not applicable. */
export interface TaskPlacement {
  readonly instance: string | null;
  readonly subnet: string | null;
  readonly capacityProvider: string | null;
  /** Whether its host ports are reserved on the instance. */
  byHostPort: boolean;
}

export interface TaskStop {
  readonly code: StopCode;
  readonly reason: string;
  readonly essentialExit?: { readonly container: string; readonly exitCode: number };
  /** Whether it failed health checks, which counts as a failed task (ECS rule 4.25). */
  readonly isFailure: boolean;
  /** Set if its replacements are expected to fail too, so that nobody need wait for them. */
  readonly isConclusive?: true;
}

/** Has an entry for each source of health checks. */
export interface TaskHealth {
  containers?: HealthStatus;
  /** By target group ARN or Classic Load Balancer name. */
  readonly targets: { [targetGroup: string]: TaskTarget };
}

export interface TaskTarget {
  readonly container: string;
  readonly port: number;
  /** The listener or rule that ECS uses to shift traffic to the target group (ECS rule 4.44). */
  readonly rule?: string;
  /** A gateway's health check, as target group properties, and its deregistration delay. */
  readonly check?: JsonObject;
  readonly drainingMs?: number;
  status: HealthStatus;
  /** The load balancer's description, such as `Health checks failed` (ECS rule 5.50). */
  reason: string | null;
}

export type StoppablePhase = Exclude<TaskPhase, 'stopping'>;

export interface TaskQueues {
  readonly counts: { [Phase in TaskPhase]: number };
  /** In order of arrival. Tasks that have left the phase are skipped when dequeued. */
  readonly queues: { readonly [Phase in StoppablePhase]: Queue<TaskId> };
}

export interface DeploymentTasks extends TaskQueues {
  /** The subset of tasks on DRAINING instances. Null until there is one. */
  leaving: TaskQueues | null;
}

/** Counts tasks that are neither unhealthy nor stopping. */
export function countLive({ starting, running, counting }: TaskCounts): number {
  return starting + running + counting;
}

/** Whether exactly the desired number of tasks is healthy, and any others are stopping. */
export function areAllHealthy(counts: TaskCounts, desiredCount: number): boolean {
  return (
    counts.counting === desiredCount && countLive(counts) === desiredCount && counts.unhealthy === 0
  );
}

export function countUnstopped(counts: TaskCounts): number {
  return countLive(counts) + counts.unhealthy + counts.stopping;
}

/** Counts RUNNING tasks that are not unhealthy. */
export function countServing({ running, counting }: TaskCounts): number {
  return running + counting;
}

/** Counts RUNNING tasks, healthy or not (ECS rule 2.4). */
export function countRunning(counts: TaskCounts): number {
  return countServing(counts) + counts.unhealthy;
}

/** The start of `startedBy` in a task of `runLocalTask`. Such a task ends with its stack. */
export const LOCAL_STARTER = 'overcast-cfn/';
/** These end the `startedBy` of a task of `run`, with its own command and with the user's. */
export const [RUN_SUFFIX, COMMAND_SUFFIX] = ['/run', '/command'];

export function isLocalTask({ standalone }: TaskState): boolean {
  return standalone?.startedBy?.startsWith(LOCAL_STARTER) === true;
}

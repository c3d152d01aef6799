import type {
  DeploymentId,
  EpochMs,
  ServiceArn,
  TaskDefinitionArn,
  TaskId,
} from '../common/index.ts';
import type { ProtocolMismatch } from './protocol-mismatch.ts';
import type { RejectedHost } from './rejected-host.ts';

/** A service's state at one instant. */
export interface ServiceView {
  readonly serviceArn: ServiceArn;
  readonly serviceName: string;
  readonly atMs: EpochMs;
  readonly desiredCount: number;
  readonly runningCount: number;
  readonly pendingCount: number;
  readonly deployments: readonly DeploymentView[]; // Newest first, as in DescribeServices.
  /** Also includes the last failed deployment, even if it is no longer listed. */
  readonly definitions: { readonly [deployment: DeploymentId]: TaskDefinitionSummary };
  readonly tasks: readonly TaskView[]; // Newest first.
  /** The number of active tasks beyond the 200 that `tasks` lists. */
  readonly tasksOmitted: number;
}

/** The settings of a deployment's task definition that affect how its images behave. */
export interface TaskDefinitionSummary {
  readonly arn: TaskDefinitionArn;
  readonly sinceMs: EpochMs; // When the deployment was created.
  readonly containers: readonly ContainerDefinitionSummary[];
}

export interface ContainerDefinitionSummary {
  readonly name: string;
  readonly image: string;
  readonly command: readonly string[]; // Includes the entry point. Empty for the image's default.
  readonly essential: boolean;
  readonly memoryMebibytes: number | null; // The container's hard limit, or else the task's.
  readonly ports: readonly number[];
}

export interface DeploymentView {
  readonly id: DeploymentId;
  readonly status: 'PRIMARY' | 'ACTIVE' | 'DRAINING' | 'INACTIVE';
  readonly taskDefinition: TaskDefinitionArn;
  readonly rolloutState: 'IN_PROGRESS' | 'COMPLETED' | 'FAILED' | null; // Null for non-ECS controllers.
  readonly rolloutStateReason: string | null;
  readonly desiredCount: number;
  readonly runningCount: number;
  readonly pendingCount: number;
  readonly failedTasks: number;
  readonly createdAtMs: EpochMs;
}

export type StopCode =
  | 'TaskFailedToStart'
  | 'EssentialContainerExited'
  | 'UserInitiated'
  | 'ServiceSchedulerInitiated'
  /** The cluster that ran the task interrupted it. */
  | 'TerminationNotice';

/** A task's `lastStatus`, in lifecycle order (ECS rule 6.1). */
export type TaskStatus =
  | 'PROVISIONING'
  | 'PENDING'
  | 'ACTIVATING'
  | 'RUNNING'
  | 'DEACTIVATING'
  | 'STOPPING'
  | 'DEPROVISIONING'
  | 'STOPPED';

export interface TaskView {
  readonly taskId: TaskId;
  readonly taskArn: string;
  readonly deployment: DeploymentId | null; // Null for a standalone task.
  readonly lastStatus: TaskStatus;
  readonly stopCode: StopCode | null;
  readonly stoppedReason: string | null;
  /** The number of tasks that stopped the same way, or 1 if the task has not stopped. */
  readonly alike: number;
  readonly createdAtMs: EpochMs;
  readonly startedAtMs: EpochMs | null;
  readonly stoppingAtMs: EpochMs | null;
  readonly stoppedAtMs: EpochMs | null;
  /** Set while a service's task runs, but the scheduler does not count it as healthy. */
  readonly awaitsHealth?: true;
  /** When the first essential container exited. */
  readonly executionStoppedAtMs?: EpochMs;
  /** In a task with several containers, those whose exit or load balancer check stopped it. */
  readonly stoppedBy?: readonly string[];
  readonly containers: readonly ContainerView[];
  readonly unconfirmed?: UnconfirmedHealth;
  readonly lateStart?: LateStart;
  /** The time since its start that a real container has lost to a busy machine or to emulation. */
  readonly lostMs?: number;
}

/** Set while AWS, which has no early checks, would still wait for a real container's targets. */
export interface UnconfirmedHealth {
  /** Set if the task exited after a scheduled check had failed. */
  readonly hasFailedCheck?: true;
}

/** A real container whose target was not healthy in time. Durations count from the task's start. */
export interface LateStart {
  readonly targetGroup: string;
  /** When ECS stops such a task. */
  readonly allowedMs: number;
  readonly observedMs: number;
  /** When it began to pass the health check, if it did. */
  readonly passedAfterMs: number | null;
  /** An unhealthy target must pass this many checks, at this interval. */
  readonly healthyThreshold: number;
  readonly intervalMs: number;
}

/** Excludes `lostMs`. Returns 0 for a task that never started or is still running. */
export function getUptimeMs(task: TaskView): number {
  const { startedAtMs, lostMs = 0 } = task;
  const endMs = getEndTimeMs(task);
  return startedAtMs === null || endMs === null ? 0 : Math.max(0, endMs - startedAtMs - lostMs);
}

export function getEndTimeMs(task: TaskView): EpochMs | null {
  return task.executionStoppedAtMs ?? task.stoppingAtMs ?? task.stoppedAtMs;
}

export interface ContainerView {
  readonly name: string;
  readonly image: string;
  readonly lastStatus: 'PENDING' | 'RUNNING' | 'STOPPED';
  readonly exitCode: number | null;
  readonly reason: string | null;
  readonly logTail: readonly string[];
  /** Set only if the container's health check runs. */
  readonly healthStatus?: 'HEALTHY' | 'UNHEALTHY' | 'UNKNOWN';
  readonly healthOutput?: string;
  /** The MiB that each container held, if this one was killed because they exceeded the task's memory. */
  readonly taskMemoryUse?: { readonly [container: string]: number };
  /** Set if the exit code and the output are those of the command that was to run before it. */
  readonly isPreStart?: true;
  /** Where the configuration has that command, as `<file>:<line>`. */
  readonly preStartLine?: string;
  /** Set only for real containers. */
  readonly networkBindings?: readonly NetworkBinding[];
  /** The address of a real `awsvpc` task in the tasks' network. */
  readonly privateIpv4Address?: string;
  /** Set if the last load balancer health check of a real container suggests host validation. */
  readonly rejectedHost?: RejectedHost;
  /** The ports that were open at the task's address but not on localhost when it became unhealthy. */
  readonly portsWithoutLoopback?: readonly number[];
  /** The ports that its task had open when it became unhealthy. */
  readonly openPorts?: readonly number[];
  /** An open port that did not respond to the last HTTP health check in its protocol. */
  readonly silentPort?: number;
  /** Set if `silentPort` speaks another protocol. */
  readonly protocolMismatch?: ProtocolMismatch;
}

/** A published port, with the fields of the ECS API's `NetworkBinding`. */
export interface NetworkBinding {
  readonly bindIP: string;
  readonly containerPort: number;
  readonly hostPort: number;
  readonly protocol: 'tcp' | 'udp';
}

/** Stands for a container name or an image that evidence from AWS does not give. */
export const UNKNOWN_NAME = '(unknown)';

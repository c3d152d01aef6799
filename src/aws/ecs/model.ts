import type {
  DeploymentId,
  DueHeap,
  EpochMs,
  FailureDetail,
  JsonObject,
  Queue,
  ServiceArn,
  TaskId,
} from '../../base/common/index.ts';
import type { TaskView } from '../../base/events/index.ts';
import type {
  DeploymentMonitor,
  RevisionRecord,
  ServiceDeployment,
  ServiceRevision,
} from './model/history.ts';
import type { DeploymentLifecycle, TrafficShifting } from './model/lifecycle.ts';
import type {
  DeploymentTasks,
  EcsTag,
  LaunchType,
  StoppedTask,
  TaskState,
  Timing,
} from './model/tasks.ts';
import type { ContainerInstance, InstanceRegistration } from './placement/instance.ts';
import type { TaskDefinition } from './task-definition.ts';

export type * from './model/history.ts';
export type * from './model/lifecycle.ts';
export * from './model/tasks.ts';

/**
 * The ECS state of one account and region. It is persisted, so renaming a key needs a migration.
 */
export interface EcsState {
  readonly clusters: { [name: string]: Cluster };
  /** Excludes the two Fargate providers, which always exist. */
  readonly capacityProviders: { [name: string]: CapacityProvider };
  /** The latest revision of each family. */
  readonly families: { [family: string]: number };
  /** The same for daemon task definitions. */
  daemonFamilies?: { readonly [family: string]: number };
  /** The entries of `services` that are daemons. */
  daemons?: readonly ServiceArn[];
  readonly taskDefinitions: { [arn: string]: TaskDefinition };
  readonly services: { [arn: ServiceArn]: ServiceState };
  /** Tasks that are not STOPPED. */
  readonly tasks: { [id: TaskId]: TaskState };
  /** Stopped tasks that can still be described: standalone tasks and a sample from each service. */
  readonly stoppedTasks: { [id: TaskId]: StoppedTask };
  /** The earliest time to scan `stoppedTasks` for expired entries. */
  forgetsStopsAtMs: EpochMs | null;
  /** Services that changed since the scheduler last visited them. */
  readonly dirty: Queue<ServiceArn>;
  /** Standalone tasks for the scheduler to start. */
  readonly toStart: Queue<TaskId>;
  /** Tasks that an API operation asked to stop. */
  readonly toStop: Queue<TaskId>;
  readonly due: DueHeap<SchedulerTimer>;
  /** Whether the service-linked role exists. Defaults to true (ECS rule 1.29). */
  hasLinkedRole?: boolean;
  /** Account settings by name. The only principal is the root user. */
  accountSettings?: { [name: string]: string };
  /** The values that PutAccountSettingDefault set, by name. */
  accountDefaults?: { [name: string]: string };
  /** Container instances by cluster, in order of registration. */
  readonly instances: { [cluster: string]: ContainerInstance[] };
  /** Deregistered container instances that can still be described, by ID. */
  readonly formerInstances: { [id: string]: ContainerInstance };
  /**
   * Whether a cluster with no known instances is assumed to have enough for all tasks.
   */
  assumesInstances: boolean;
  /** The names of clusters that are not assumed to exist. */
  missingClusters?: readonly string[];
  /** What a scenario says about clusters outside the stacks, by name. */
  existingClusters?: {
    readonly [name: string]: {
      readonly capacityProviders?: readonly string[];
      readonly defaultStrategy: readonly StrategyItem[];
    };
  };
  /** Auto Scaling groups whose instances are known, by name. */
  readonly groups: { [name: string]: InstanceGroup };
  /** Services waiting for instance capacity, by cluster. */
  readonly awaitingRoom: { [cluster: string]: { [service: ServiceArn]: true } };
  /** Alarms that are not `OK`, by name (ECS rule 4.40). */
  readonly alarms: { [name: string]: AlarmState };
  /** The ARN created with each client token, for idempotency. */
  readonly madeWith: { [clientToken: string]: string };
  /** Tags by ARN. Tasks store their own. */
  readonly tags: { [arn: string]: readonly EcsTag[] };
}

/** A container instance before ECS assigns its identifiers. */
export type InstanceSpec = Omit<InstanceRegistration, 'id' | 'arn' | 'cluster' | 'registeredAtMs'>;

/** An Auto Scaling group as ECS sees it. */
export interface InstanceGroup {
  /** The cluster that its instances join, if any. */
  readonly cluster: string | null;
  /** Whether instances are launching, or would be launched for waiting tasks. */
  readonly grows: boolean;
  readonly size: number; // Instances launched.
  readonly maxSize: number;
  /** The kind of instance it launches. Absent if they join no cluster. */
  readonly like?: InstanceSpec;
}

export type SchedulerTimer =
  | { readonly type: 'visit-service'; readonly service: ServiceArn }
  | { readonly type: 'settle-task'; readonly task: TaskId }
  /** A failing task is due to be judged, such as at the end of its grace period (ECS rule 6.36). */
  | { readonly type: 'judge-task'; readonly task: TaskId }
  /** The targets of a stopping task have drained. */
  | { readonly type: 'stop-drained'; readonly task: TaskId };

export type AlarmState = 'OK' | 'ALARM' | 'INSUFFICIENT_DATA';

/** `user` means StopServiceDeployment. */
export type DeploymentFailureSource = DeploymentMonitor | 'hook' | 'user';

export interface Cluster {
  readonly name: string;
  readonly arn: string;
  /** Referenced but not created here, so assumed to exist (decisions.md#assumptions). */
  readonly assumed: boolean;
  status: 'ACTIVE' | 'INACTIVE';
  /** The API's `settings`, `configuration` and `serviceConnectDefaults`. */
  options: JsonObject;
  capacityProviders: readonly string[];
  defaultStrategy: readonly StrategyItem[];
}

export interface StrategyItem {
  readonly capacityProvider: string;
  readonly weight: number;
  readonly base: number;
}

export interface CapacityProvider {
  readonly name: string;
  readonly arn: string;
  /** Referenced but not created here, so assumed to exist (decisions.md#assumptions). */
  readonly assumed: boolean;
  status: 'ACTIVE' | 'INACTIVE';
  updateStatus: 'CREATE_COMPLETE' | 'UPDATE_COMPLETE' | 'DELETE_COMPLETE';
  /** The API's `autoScalingGroupProvider`. */
  group?: JsonObject;
  /** The cluster that a Managed Instances provider belongs to. */
  readonly cluster?: string;
  /** The API's `managedInstancesProvider`. */
  managedInstances?: JsonObject;
}

interface FailureStreak {
  readonly cause: string;
  readonly count: number;
  /**
   * A round begins when a task created since the previous round's first failure (`roundAtMs`)
   * fails.
   */
  readonly rounds: number;
  readonly roundAtMs: EpochMs | null;
  /** Whether the runtime knows that further tasks will fail in the same way. */
  readonly repeats: boolean;
  /** Set if further rounds would only take real time. */
  readonly isConclusive?: true;
}

export const NO_FAILURES: FailureStreak = {
  cause: '',
  count: 0,
  repeats: false,
  rounds: 0,
  roundAtMs: null,
};

/** A deployment or task set. Includes the fields that DescribeServices reports. */
export interface DeploymentState extends DeploymentTasks {
  readonly id: DeploymentId;
  status: 'PRIMARY' | 'ACTIVE' | 'DRAINING';
  /** The fields that start a new deployment when they change (ECS rule 2.50). */
  readonly revision: ServiceRevision;
  /** Null under the CODE_DEPLOY and EXTERNAL controllers (ECS rule 2.6). */
  rolloutState: 'IN_PROGRESS' | 'COMPLETED' | 'FAILED' | null;
  rolloutStateReason: string | null;
  failedTasks: number;
  readonly createdAtMs: EpochMs;
  /** The end of the delay before its first task, or of the backoff after the latest failure. */
  blockedUntilMs: EpochMs | null;
  /** When the first of `failedTasks` failed. */
  failingSinceMs?: EpochMs;
  /** When the circuit breaker acts on the threshold that `failedTasks` has reached. */
  tripsAtMs?: EpochMs;
  /** When a placement that keeps failing counts as a failure. */
  placementFailsAtMs?: EpochMs;
  /** When its successor stops waiting for the tasks that it has asked to stop. */
  retiresAtMs?: EpochMs;
  /** Set until its first task has run, if the others wait for that (ECS rule 10.31). */
  resolvesImages?: true;
  /** Consecutive failures with the same stop code, kinds of exit and reason, ignoring numbers. */
  alikeFailures: FailureStreak;
  /** The first failure, if that task was observed for longer than ECS allows. */
  overtimeFailure?: { readonly reason: string; readonly atMs: EpochMs };
  /** How many tasks with early checks have passed their scheduled checks too. */
  confirmedTasks?: number;
  /** Whether the latest task lacked a host port, CPU or memory that another task may hold. */
  refused: boolean;
  /** Whether the load balancer role may not register or check its tasks (ECS rule 4.65). */
  awaitsTargets?: true;
  /** Tasks stopped by StopTask since the last UpdateService (ECS rule 4.13). */
  userStopped: number;
  /** Null unless the deployment is FAILED. */
  endedBy: DeploymentFailureSource | null;
  /** True if one of its alarms was already in ALARM when it started (ECS rule 4.41). */
  ignoresAlarms: boolean;
  /** The end of alarm monitoring. Null until all tasks are healthy (ECS rule 4.42). */
  bakesUntilMs: EpochMs | null;
  /** Restored by a rollback, so the circuit breaker ignores it (decisions.md#scheduler-details). */
  resurrected: boolean;
  /** Null for a rolling deployment without hooks. */
  lifecycle: DeploymentLifecycle | null;
  /** Null under the ECS controller. */
  taskSet: TaskSetState | null;
  /** The latest failure message of each rank. The failure reason is chosen from these. */
  reasons: { [rank: number]: string };
  /** The details of `reasons`, by rank. Absent in state saved by earlier releases. */
  reasonDetails?: { [rank: number]: FailureDetail };
}

/**
 * Under CODE_DEPLOY and EXTERNAL, a deployment is a task set. It runs a percentage of the service's
 * desired count and has no rollout (ECS rules 2.1, 8.34).
 */
export interface TaskSetState {
  readonly arn: string;
  readonly externalId: string | null;
  readonly launchType: LaunchType;
  scalePercent: number;
  stability: 'STEADY_STATE' | 'STABILIZING';
  stabilityAtMs: EpochMs;
  updatedAtMs: EpochMs;
}

export interface StoppedTaskGroup {
  count: number;
  readonly first: TaskView[];
  readonly last: TaskView[];
}

/**
 * - `held`: the service starts no task, and a stack does not wait for it.
 * - `started`: it keeps one task running, outside any stack operation.
 */
export type TrialPhase = 'held' | 'started';

export interface ServiceState {
  /** The time lost to the cluster that runs the tasks. An open delay lasts until the next command. */
  delay?: { readonly totalMs: number; readonly untilMs: EpochMs; readonly isOpen?: true };
  readonly arn: ServiceArn;
  readonly name: string;
  readonly cluster: string;
  status: 'ACTIVE' | 'DRAINING' | 'INACTIVE';
  desiredCount: number;
  launchType: LaunchType;
  readonly schedulingStrategy: 'REPLICA' | 'DAEMON';
  /** Inherited from the stack that created the service (decisions.md#stack-settings). */
  timing: Timing;
  controller: 'ECS' | 'CODE_DEPLOY' | 'EXTERNAL';
  configuration: DeploymentConfiguration;
  request: JsonObject; // The create request, merged with later updates.
  readonly clientToken: string | null;
  readonly createdAtMs: EpochMs;
  readonly deployments: DeploymentState[]; // Newest first. Includes task sets.
  /** The last FAILED deployment removed from the list. A handler may still be waiting for it. */
  lastFailed: DeploymentState | null;
  /**
   * The rollback target: the last deployment to complete or receive all traffic (ECS rule 4.14).
   */
  lastCompleted: { readonly id: DeploymentId; readonly revision: ServiceRevision } | null;
  /** The latest 100, oldest first (ECS rule 4.51). Recorded only under the ECS controller. */
  readonly serviceDeployments: ServiceDeployment[];
  /** The revisions that `serviceDeployments` refer to. */
  readonly revisions: { [id: DeploymentId]: RevisionRecord };
  steady: boolean;
  /** The number of transitions into a steady state. */
  steadyEdges: number;
  /** The time of the latest steady state event. */
  steadySaidAtMs: EpochMs | null;
  readonly said: EmittedEvents;
  /** Stopped tasks by deployment and cause: a count, and the first and last three. */
  readonly stopped: { [cause: string]: StoppedTaskGroup };
  /** Tasks that are not STOPPED. */
  readonly taskIds: { [id: TaskId]: true };
  /** When the scale-in protection of each protected task ends. */
  protectedUntilMs?: { [id: string]: EpochMs };
  /** Task counts by capacity provider and subnet, excluding stopping tasks. */
  readonly shares: {
    readonly providers: { [name: string]: number };
    readonly subnets: { [id: string]: number };
  };
  /** Whether no container instance can accept its next task. */
  awaitsRoom: boolean;
  /** Tasks that started since the last visit and need their targets registered. */
  toRegister: TaskId[];
  /** The newest 100, oldest first. */
  readonly events: ServiceEventItem[];
  isDirty: boolean;
  /** Set only in a throwaway account. */
  trial?: TrialPhase;
  /** Set while its stack is stopped on this machine. It then starts no task. */
  isStopped?: boolean;
  /** Set in containers while a service that precedes it in the template starts. It then starts no task. */
  awaitsService?: boolean;
  /** In containers, a service that it calls was starting until then. Earlier tasks prove no hang. */
  excusedUntilMs?: EpochMs;
  /** Set for a service that CreateExpressGatewayService created. */
  express?: ExpressState;
  /** The ARNs of the gateways through which the service has routes. */
  gateways?: readonly string[];
  /** Set for a daemon, which the service operations do not list. */
  readonly daemon?: DaemonState;
}

export interface DaemonState {
  /** Services whose tasks wait for this daemon. */
  readonly held: ServiceArn[];
  /** When a requested deletion ends. */
  goneAtMs?: EpochMs;
  /** Gives each capacity provider an instance, to try the daemon's task. */
  hasTrialInstance?: true;
  /** Created by an API client, which expects to observe the intermediate states. */
  isPolled?: true;
}

export interface ExpressState {
  /** The ARN of the infrastructure role. */
  readonly role: string;
  readonly gateway: ExpressGateway;
  /** The Express request behind each deployment, by deployment ID. */
  readonly requests: { [deployment: string]: JsonObject };
}

/** A managed load balancer, and the rule on it that belongs to one Express service. */
export interface ExpressGateway {
  /** Services with the same scope, which is their VPC and scheme, share load balancers. */
  readonly scope: string;
  readonly isPublic: boolean;
  readonly loadBalancer: string;
  readonly listener: string;
  readonly securityGroup: string;
  readonly rule: string;
  readonly priority: number;
}

/** Tracks events that are emitted only once between deployments or steady states. */
export interface EmittedEvents {
  /** The time at which each placement failure was last emitted. */
  placements: { [message: string]: EpochMs };
  /** Whether "unable to consistently start tasks" was emitted. */
  consistently: boolean;
  /** When the rollout became blocked. Null while it makes progress. */
  holdingSinceMs: EpochMs | null;
  /** Whether AWS's event about the deployment configuration was emitted (ECS rule 5.10). */
  percentages: boolean;
}

export interface ServiceEventItem {
  readonly id: string;
  readonly createdAtMs: EpochMs;
  readonly message: string;
}

export interface DeploymentConfiguration {
  readonly maximumPercent: number;
  readonly minimumHealthyPercent: number;
  readonly circuitBreaker: CircuitBreaker;
  readonly alarms: DeploymentAlarms;
  /** Null for rolling deployments without hooks. */
  readonly shifting: TrafficShifting | null;
}

export interface CircuitBreaker {
  readonly enable: boolean;
  readonly rollback: boolean;
  /** Defaults to half the desired count, within bounds (ECS rules 4.1, 4.4). */
  readonly threshold?: ThresholdConfiguration;
  /** Defaults to the preset's behavior (ECS rules 4.6, 4.12). */
  readonly resetOnHealthyTask?: boolean;
}

export interface ThresholdConfiguration {
  readonly type: 'BOUNDED_PERCENT' | 'UNBOUNDED_PERCENT' | 'COUNT';
  readonly value: number;
}

export interface DeploymentAlarms {
  readonly alarmNames: readonly string[];
  readonly enable: boolean;
  readonly rollback: boolean;
}

/** The task count limits of a rolling update. */
export interface TaskBounds {
  readonly healthyMin: number;
  readonly activeMax: number;
}

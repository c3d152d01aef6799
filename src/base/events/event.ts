import type {
  DeploymentId,
  EpochMs,
  FailureDetail,
  JsonObject,
  LogicalId,
  NetworkHop,
  OperationId,
  Path,
  ServiceArn,
  StackId,
  TaskId,
} from '../common/index.ts';
import type { AppRunnerEvent, AppRunnerServiceView } from './apprunner.ts';
import type { BlockedConnection, HostNames } from './connections.ts';
import type { HandlerEffectsEvent } from './handler-effects.ts';
import type { ServiceEventKind } from './service-events.ts';
import type { ServiceView, StopCode } from './service-view.ts';
import type { DetailedStatus, FailureCause, ResourceStatus, StackStatus } from './statuses.ts';

/** An immutable entry in an operation's record. Persisted: do not rename keys or tags. */
export type RecordedEvent =
  | StackEvent
  | ResourceEvent
  | ServiceEvent
  | TaskStoppedEvent
  | ServiceEndedEvent
  | LifecycleStageEvent
  | AppRunnerEvent
  | AppRunnerEndedEvent
  | HandlerEffectsEvent
  | AssumptionEvent
  | LocalProblemEvent
  | InstancesStartedEvent
  | RepeatedEvent
  | RetriesSkippedEvent;

interface StackEventBase {
  readonly atMs: EpochMs;
  readonly eventId: string;
  readonly stackId: StackId;
  readonly stackName: string;
  readonly operationId: OperationId;
}

export interface StackEvent extends StackEventBase {
  readonly type: 'stack';
  readonly status: StackStatus;
  readonly statusReason?: string;
  readonly detailedStatus?: DetailedStatus;
  readonly cause?: FailureCause; // Set if no single resource caused the failure.
  /** Set if pre-deployment validation failed. These are the causes. */
  readonly validationErrors?: readonly ValidationError[];
}

/** A problem that stops an operation before it provisions anything, as in `DescribeEvents`. */
export interface ValidationError {
  readonly logicalId: LogicalId;
  readonly resourceType: string;
  /** `PROPERTY_VALIDATION` or `NAME_CONFLICT_VALIDATION`. AWS has more. */
  readonly name: string;
  readonly reason: string;
  /** A JSON pointer into the template. */
  readonly path: string;
  readonly detail?: FailureDetail;
}

export interface ResourceEvent extends StackEventBase {
  readonly type: 'stack-resource';
  readonly logicalId: LogicalId;
  readonly resourceType: string;
  readonly physicalId: string; // Empty until the handler assigns one.
  readonly status: ResourceStatus;
  readonly statusReason?: string;
  readonly detailedStatus?: DetailedStatus;
  readonly cause?: FailureCause; // Absent if the failure is a consequence of another.
  /** For a failed update, the resources changed so far, before the rollback restores them. */
  readonly changed?: readonly ChangedResource[];
}

export interface ChangedResource {
  readonly logicalId: LogicalId;
  readonly type: string;
  readonly physicalId: string | null;
  readonly properties: JsonObject;
}

export interface ServiceEvent {
  readonly type: 'ecs-service';
  readonly atMs: EpochMs;
  readonly eventId: string;
  readonly service: ServiceArn;
  readonly kind: ServiceEventKind;
  readonly deployment: DeploymentId | null; // The deployment in progress at the time.
  readonly message: string; // "(service web) has reached a steady state."
  readonly detail?: FailureDetail;
}

export interface TaskStoppedEvent {
  readonly type: 'ecs-task-stopped';
  readonly atMs: EpochMs;
  readonly service: ServiceArn | null;
  readonly deployment: DeploymentId | null;
  readonly task: TaskId;
  readonly stopCode: StopCode;
  readonly stoppedReason: string;
  /** The container whose exit stopped the task. */
  readonly essentialExit?: { readonly container: string; readonly exitCode: number | null };
}

/** A traffic-shifting deployment entered a stage, or shifted traffic within one. */
export interface LifecycleStageEvent {
  readonly type: 'ecs-lifecycle-stage';
  readonly atMs: EpochMs;
  readonly service: ServiceArn;
  readonly deployment: DeploymentId;
  readonly stage: string; // As in the ECS API, such as PRODUCTION_TRAFFIC_SHIFT.
  /** The deployment's new share of production traffic. Absent if unchanged. */
  readonly productionPercent?: number;
  /** The hook that ended the deployment. The target is empty for a PAUSE hook. */
  readonly failedHook?: { readonly target: string; readonly outcome: string }; // "failed", "timed out"
}

/** A snapshot of a service when its handler stopped waiting. */
export interface ServiceEndedEvent {
  readonly type: 'ecs-service-ended';
  readonly atMs: EpochMs;
  readonly service: ServiceArn;
  readonly view: ServiceView;
  /** Failed preconditions for starting a task, in the order that AWS would encounter them. */
  readonly obstacles: readonly PreconditionFailure[];
  /** The total capacity of each container instance in the cluster. */
  readonly instances: readonly InstanceCapacity[];
  /** The tasks on the cluster's instances. Omitted if placement and startup never failed. */
  readonly occupants?: readonly TaskOccupancy[];
  /** The containers' own connections that fail. Omitted if there are none or all tasks run. */
  readonly connections?: readonly BlockedConnection[];
  /** Omitted if there are none or all tasks run. */
  readonly hostNames?: HostNames;
}

/** A snapshot of an App Runner service when the operation that its handler started ended. */
export interface AppRunnerEndedEvent {
  readonly type: 'apprunner-service-ended';
  readonly atMs: EpochMs;
  readonly service: ServiceArn;
  readonly view: AppRunnerServiceView;
  /** Failed preconditions for starting an instance. Empty if the operation succeeded. */
  readonly obstacles: readonly PreconditionFailure[];
  /** The connections that the failed instances could not open. */
  readonly connections?: readonly BlockedConnection[];
}

/** Active tasks that share a service and a task definition. */
export interface TaskOccupancy {
  readonly service: ServiceArn | null;
  readonly taskDefinition: string;
  readonly count: number;
  /** What each task reserves. */
  readonly cpuUnits: number;
  readonly memoryMebibytes: number;
  readonly ports: readonly string[]; // 8080/tcp
}

export interface InstanceCapacity {
  readonly free?: { readonly cpuUnits: number; readonly memoryMebibytes: number };
  readonly cpuUnits: number; // 1,024 units per vCPU.
  readonly memoryMebibytes: number;
  readonly instanceType?: string;
  readonly architecture?: string; // x86_64 or arm64
  readonly taskInterfaces?: number; // Maximum number of awsvpc tasks, if known.
  readonly logDrivers?: readonly string[]; // Supported by the agent, if known.
  readonly startedBy?: string; // The Auto Scaling group.
}

/** A problem outside a task that prevents it from starting, such as a missing route or secret. */
export interface PreconditionFailure {
  readonly kind: 'network' | 'permission' | 'missing' | 'capacity';
  /** Null if the whole task is affected. */
  readonly container: string | null;
  /** The `stoppedReason` that ECS reports, such as `ResourceInitializationError: …`. */
  readonly reason: string;
  /** One sentence that describes the problem and names the resources involved. */
  readonly text: string;
  /** Short finding title. If present, `text` becomes the first sentence of the hint. */
  readonly title?: string;
  readonly hint: string;
  /** The property to change. */
  readonly at: PropertyReference | null;
  /** The policy statement that denies access, or that allows too little. */
  readonly statement?: PropertyReference;
  /** The minimum value for the property. */
  readonly needs?: number;
  /** The most CPU units or memory that a task can reserve on an empty instance. */
  readonly fits?: { readonly member: 'Cpu' | 'Memory'; readonly amount: number };
  /** The VPC endpoint to add, by the suffix of its service name, such as `s3`. */
  readonly endpoint?: { readonly service: string; readonly vpc: string; readonly subnet: string };
  /** The expected value of the property, with physical IDs. */
  readonly meant?: string;
  /** The missing security group rule. `from` is a security group, or null for the whole VPC. */
  readonly lacks?: {
    readonly ports: readonly [number, number];
    readonly from: string | null;
    /** The security group of the destination, for an outbound rule. */
    readonly to?: string;
    /** Replaces the VPC's CIDR block, for a source outside the VPC. */
    readonly cidr?: string;
  };
  /** The service principal that the role does not trust, such as `ecs-tasks.amazonaws.com`. */
  readonly distrusts?: string;
  /** The way that the blocked traffic takes, with physical IDs. The task is not named. */
  readonly networkPath?: readonly NetworkHop[];
  /** The secret has no value, or its value is `{}`. */
  readonly isEmptySecret?: true;
  /** The key that the secret lacks. */
  readonly missingKey?: string;
  /** The stack creates the secret empty, so the failure ends once a value is stored. */
  readonly isCreationOnly?: true;
  /** Equal for the failures that one missing resource or value causes. */
  readonly sharedCause?: string;
  /** What needs the resource, such as `DB_HOST in container web`. */
  readonly use?: string;
  /** Permissions that the role lacks. */
  readonly grants?: readonly MissingGrant[];
  /** The denied action, if the reason can lack it. */
  readonly action?: string;
  /** The port that the load balancer cannot reach. */
  readonly port?: number;
}

/** A template property of the resource with this type and physical ID. */
export interface PropertyReference {
  readonly type: string;
  readonly id: string;
  readonly path: Path;
}

export interface MissingGrant {
  readonly action: string;
  readonly resource: string;
  /** The AWS managed policy that normally grants it, with its path (`service-role/…`). */
  readonly managedPolicy: string | null;
}

/** An assumption made in the user's favor (decisions.md#assumptions). */
export interface AssumptionEvent {
  readonly type: 'assumption';
  readonly atMs: EpochMs;
  readonly text: string;
  /** Absent if no kind applies, and in the records of earlier releases. */
  readonly kind?: AssumptionTopic;
  readonly subkind?: AssumptionSubkind;
  /** Set if a resource had to wait for others on which it does not depend. */
  readonly race?: {
    readonly stackId: string;
    readonly logicalId: string;
    readonly prerequisites: readonly string[];
  };
}

/** What an assumption is about. A `dependency` is something outside the stacks that tasks need. */
export type AssumptionTopic =
  | 'container-start'
  | 'health'
  | 'permissions'
  | 'network'
  | 'capacity'
  | 'dependency'
  | 'custom-resource';

/**
 * Narrows a topic, and decides how an assumption is ranked and checked:
 * - `stored-value`: an SSM parameter or a secret that the user must have created.
 * - `readable-dependency`: another dependency that `--from-aws` looks up.
 * - `handler`: the user's own function for a custom resource.
 * - `runnable-handler`: such a function that `--run-functions` would run.
 */
export type AssumptionSubkind =
  'stored-value' | 'readable-dependency' | 'handler' | 'runnable-handler';

/** A task failed because of a problem on this machine, which says nothing about AWS. */
export interface LocalProblemEvent {
  readonly type: 'only-here';
  readonly atMs: EpochMs;
  readonly service: ServiceArn;
  readonly reason: string; // The task's `stoppedReason`.
  readonly hasRun: boolean; // Whether the task started before it failed.
  /** Set if something that the task lacks here may be the cause, but need not be. */
  readonly isDoubt?: true;
  /** Set if it is a difference between AWS and any local runtime, and not a limit of this machine. */
  readonly isLasting?: true;
  /** The containers' error lines, which may show another cause. Omitted if there are none. */
  readonly errors?: readonly string[];
  readonly text: string;
  readonly hint: string;
}

/** EC2 instances with an ECS agent were launched. `at` is the property that sets the cluster. */
export interface InstancesStartedEvent
  extends Pick<PreconditionFailure, 'at' | 'distrusts' | 'grants'> {
  readonly type: 'instances-started';
  readonly atMs: EpochMs;
  readonly startedBy: string; // An Auto Scaling group, or the ID of a standalone instance.
  readonly text: string;
  readonly cluster: string | null; // Null if they join no cluster.
  /** Set if something prevents the instances from joining the intended cluster. */
  readonly hint?: string;
}

/** The simulation moved on to `untilMs`. On AWS, the service keeps replacing tasks in that time. */
export interface RetriesSkippedEvent {
  readonly type: 'retries-skipped';
  readonly atMs: EpochMs;
  readonly untilMs: EpochMs;
  readonly service: ServiceArn;
}

/** Summarizes folded events. Recorded each time their count doubles. */
export interface RepeatedEvent {
  readonly type: 'repeated';
  readonly atMs: EpochMs;
  readonly service: ServiceArn | null;
  readonly of: string; // The text of the newest occurrence.
  readonly count: number; // The total so far.
}

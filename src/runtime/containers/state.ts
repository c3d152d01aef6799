import type {
  DelayedProbeResult,
  ListenerRouting,
  ProbeResponse,
  TargetCheck,
  TargetState,
} from '../../aws/elbv2/index.ts';
import {
  type FailureSigns,
  type HealthStatus,
  type Interruption,
  type LocalProblem,
  MAX_CPU_WAIT_MS,
  type ObservationState,
  type TaskStopCause,
  type WorkloadSpec,
} from '../../aws/task-runtime/index.ts';
import {
  createHeap,
  createQueue,
  type DueHeap,
  type EpochMs,
  type PreStartCommand,
  type Queue,
  type StackId,
  type TaskId,
  type TestServer,
} from '../../base/common/index.ts';
import type {
  ContainerView,
  NetworkBinding,
  ProtocolMismatch,
  RejectedHost,
  ResourceReference,
} from '../../base/events/index.ts';
import type { ProcessBehavior } from '../../input/scenario/index.ts';
import type { ProbeFailure, ProbeState, RetryLoop } from './probes/state.ts';

/** Persisted, so that the next command can resume the tasks. */
export interface ContainerRuntimeState extends ObservationState {
  readonly tasks: { [id: TaskId]: ContainerTask };
  /** Start timeouts of container dependencies (ECS rule 6.20). */
  readonly due: DueHeap<{ readonly task: TaskId; readonly container: string }>;
  /** Health check results that the load balancer has not consumed yet. */
  readonly answers: Queue<DelayedProbeResult>;
  /** Facts discovered by inspecting images and probing their containers. */
  images?: { readonly [image: string]: DiscoveredImageFacts };
  /** By the owner of the tasks. Each command starts without any. */
  interruptions?: { readonly [owner: string]: InterruptionStreak };
  /** What the latest task of each owner got in place of what it gets on AWS. */
  standIns?: { readonly [owner: string]: readonly TaskStandIn[] };
  /** What the same tasks did not get, because it could reach a live system. */
  omittedVariables?: {
    readonly [owner: string]: readonly {
      readonly container: string;
      readonly key: string;
      readonly names: readonly string[];
      /** The variables with a live key that release 0.12.0 gave them. */
      readonly liveKeys?: readonly string[];
    }[];
  };
  /** The digests of the settings that have failed. A later step prints those only as comments. */
  failedSettings?: readonly string[];
  loadBalancers?: readonly LocalLoadBalancer[];
  sites?: readonly LocalSite[];
  /** What the tasks of each service last asked the AWS emulator for in vain. */
  missingValues?: { [service: string]: readonly MissingValue[] };
  /** What this machine may have contributed to the failures of the latest one-off tasks. */
  oneOffProblems?: readonly { readonly task: TaskId; readonly onlyHere: LocalProblem }[];
  /** The `publicUrls` of the configuration, by service. */
  configuredUrls?: { [service: string]: readonly string[] };
  /** By service: the version that works, which keeps its images when their names get other contents. */
  soundVersions?: { [service: string]: SoundVersion };
  /** By service: what the watches of its tasks have shown. */
  watchResults?: { [service: string]: WatchResult };
  /** The latest crash of each service, until a task of the same version has run for longer. */
  crashes?: { [service: string]: Crash };
  /** By service of a stopped stack: a task that it ran, with which the next deployment compares. */
  lastTasks?: { [service: string]: ContainerTask };
  /** The names of the containers that have crashed under emulation. Their images are built for this machine. */
  emulatorCrashes?: readonly string[];
  /** The services that have tasks only because the user has scaled them. */
  scaledServices?: readonly string[];
  /** The stacks that use each server of the configuration, by backing key. */
  testServers?: { [key: string]: readonly string[] };
  /** Their ports on 127.0.0.1. */
  testServerPorts?: { [key: string]: number };
  /** The address of the inbox in the shared network. */
  inboxAddress?: string;
  /** The volumes of databases, caches, file systems, buckets and tables, by backing key. */
  dataVolumes?: { [key: string]: DataVolume };
}

export interface SoundVersion {
  deployment: string;
  readonly taskDefinition: string;
  /** By container. */
  readonly images: { readonly [container: string]: ImageVersion };
  /** The dependencies without which it works. */
  readonly lacking?: readonly string[];
}

export interface Crash extends TaskVersion {
  readonly container: string;
  readonly exit: Pick<ContainerExit, 'exitCode' | 'outOfMemory' | 'logTail'>;
  readonly ranMs: number;
  /** Set if it happened between commands, and no result has named it yet. */
  isMissed?: true;
}

export interface WatchResult {
  readonly stackId: StackId;
  /** Whether any version of the service has worked. False if the only ones have failed. */
  readonly hasWorked: boolean;
  proof?: VersionProof;
}

/** What the tasks of a service run. */
export interface TaskVersion {
  /** By container. */
  readonly images: { readonly [container: string]: ImageVersion };
  /** Identifies the rest of the plan of its tasks, and the secrets that they got. */
  readonly digest: string;
}

/** A version that has passed its watch. A failure of one of its tasks removes this. */
export interface VersionProof extends TaskVersion {
  readonly deployment: string;
  /** How many tasks ran together, and for how long. */
  readonly taskCount: number;
  readonly watchedMs: number;
}

export interface ImageVersion {
  readonly name: string;
  /** Set if it is known, and the name can get other contents. */
  readonly id?: string;
}

export interface InterruptionStreak {
  /** How many generations of tasks the cluster has interrupted in a row. */
  readonly rounds: number;
  readonly atMs: EpochMs;
  /** The latest interruption. */
  readonly problem: Interruption;
}

export interface DataVolume {
  readonly resource: ResourceReference;
  /** The logical ID, or the physical ID if no stack had the resource. */
  readonly name: string;
  readonly stackId: StackId | null;
  /** Set if that stack is nested. */
  readonly rootId?: StackId;
  /** How the server of a database or cache was last started. */
  server?: {
    readonly image: string;
    /** The endpoint first, in lowercase. */
    readonly hostnames: readonly string[];
    readonly port: number;
    /** On 127.0.0.1. Absent if the port is not published. */
    readonly hostPort?: number;
    /** Set if the port is open only while this command runs. */
    readonly forwardCommand?: string;
  };
  /** The official image that initialized the data. */
  image?: string;
  /** The earlier release of that image which has written the data, such as `redis:7.0`. */
  release?: string;
  /** The image that the configuration has selected in its place. The data can need that image. */
  configuredImage?: string;
  /** A digest of the parameters that the server was last given. */
  parametersDigest?: string;
  /** Identifies the template's text for the password that the server was last given. */
  passwordDigest?: string;
  /** Set if the volume of a bucket or table has its data. The emulator can have newer data. */
  hasFile?: true;
  /** The names by which tasks have referred to the server. */
  hosts?: readonly string[];
  /** When the volume was given to the resource. */
  readonly claimedAtMs?: EpochMs;
  /** When the operation began that replaced or removed the resource. */
  droppedAtMs?: EpochMs;
  /** Set for a bucket whose stack was deleted, although AWS refuses to delete a bucket that has objects. */
  keepsObjects?: true;
  /** The resource has left its stack, and the user has been told that its data remains. */
  isKept?: true;
  /** The key that its resource's identity gives, if that is not its own. Null if no resource may use it. */
  assignedTo?: string | null;
}

/** A load balancer that a proxy container serves. */
export interface LocalLoadBalancer {
  /** The key of the container. */
  readonly key: string;
  readonly name: string;
  /** What the proxy stands for, if not a load balancer. */
  readonly noun?: string;
  /** The DNS name first, in lowercase. */
  readonly hostnames: readonly string[];
  /** The physical IDs of the load balancer, its listeners and their rules. */
  readonly resources: readonly string[];
  /** The local address that the listeners are published on. */
  readonly address: string;
  readonly listeners: readonly {
    readonly protocol: ListenerRouting['protocol'];
    readonly port: number;
    readonly hostPort: number;
    /** Set if the port is published only while a command runs. */
    readonly forwardCommand?: string;
  }[];
  /** Settings that have no effect locally, such as `stickiness`. */
  readonly omitted: readonly string[];
  /** Why the proxy does not run. */
  readonly error?: string;
}

/** A public name that the entry proxy serves. */
export interface LocalSite {
  readonly origin: string;
  /** Where a visitor starts, such as the stage of an API. */
  readonly path?: string;
  /** The physical ID of the resource that answers, and then of those that give it this name. */
  readonly resources: readonly string[];
  /** Set for a distribution or an API, which answers only for its own names. */
  readonly isEdge?: true;
  /** What the resource does on AWS, but not here. */
  readonly omitted: readonly string[];
  /** The buckets that are origins of a distribution. */
  readonly buckets?: readonly string[];
  /** The one that has its pages. */
  readonly frontEnd?: string;
  /** Set if a behavior removes that header from GET and HEAD. */
  readonly dropsAuthorization?: true;
  /** Set if each such behavior passes on the viewer's `Host`, which its origin therefore accepts. */
  readonly forwardsHost?: true;
  /** Set if it leads to no service. */
  readonly servesOnlyFiles?: true;
  /** The keys of the load balancers that it leads to. */
  readonly proxies: readonly string[];
  readonly address: string;
  readonly hostPort: number;
  /** Why the proxy does not run. */
  readonly error?: string;
}

export interface DiscoveredImageFacts {
  /** The local image's platform, if it differs from the requested one. */
  readonly platform?: string;
  /** A path that returns 200, if the configured health check path does not. */
  readonly page?: string;
  /** Where its health checks were last redirected to, by target group. Empty if unknown. */
  readonly redirects?: { readonly [targetGroup: string]: string };
  /** Where the container listened when it last refused a health check. Null if inconclusive. */
  readonly listens?: ProcessBehavior['listens'] | null;
}

/** The stack that owns a task, and its container options. */
export interface ContainerStackOptions {
  readonly stackName: string;
  /** The local address that host ports are published on. */
  readonly publish: string;
  /** Image overrides from `--image`. */
  readonly images: { readonly [from: string]: string };
  /** The local names of the template's images that were built on this machine. */
  readonly built?: { readonly [image: string]: string };
  readonly imageIds?: { readonly [image: string]: string };
  readonly entriesDigest?: string;
  /** The images of an earlier version that the task runs, by container. They precede all others. */
  readonly kept?: SoundVersion['images'];
  /** The dependencies without which the previous version of the service works. */
  readonly tolerated?: readonly string[];
  /** The servers in which a command has created data before the update. */
  readonly usedStores?: readonly string[];
  /** The platform of the stacks' container instances, for a task that names none. */
  readonly instancePlatform?: string;
  /** The containers whose image has a name that we invented. */
  readonly invented?: readonly string[];
  /** Whether pods may be privileged or use their node's paths (`--allow-privileged`). */
  readonly allowsPrivileged?: true;
}

export interface ContainerTask {
  /** Contains secret references and NoEcho placeholders, never their values. */
  readonly spec: WorkloadSpec;
  readonly owner: ContainerStackOptions;
  /** By container. Set if the command reads a configuration. */
  readonly local?: { readonly [container: string]: LocalContainer };
  /**
   * - `preparing`: pulling images and creating the pause container.
   * - `up`: containers start, run and exit.
   * - `ending`: stopping and removing the containers.
   */
  phase: 'preparing' | 'up' | 'ending';
  readonly containers: { [name: string]: TaskContainer };
  /** When it was created, or a restart policy last restarted it. Absent up to release 0.10.0. */
  attemptAtMs?: EpochMs;
  /** Whether every container has started at least once. */
  isRunning: boolean;
  /** Why the task is stopping. `endsAtMs` is when it started to stop. */
  because: TaskStopCause | null;
  endsAtMs?: EpochMs;
  /** Set if it is stopped while it is idle and fails its health checks, so it has no work to finish. */
  hasFailedEarly?: true;
  /** Set for a `preStart` task that nothing waits for. It gets no time to go on writing. */
  isCanceled?: true;
  /** Set if one of its containers stopped while no command was running. */
  wasFoundStopped?: true;
  /** Set while it waits for other tasks to start first. */
  isQueued?: boolean;
  /** The paths of the load balancer health checks that were sent to it. */
  checkedPaths?: readonly string[];
  /** Set if a check failed, after which other paths are tried. */
  hasTriedPaths?: true;
  /** Measured until the task is first healthy. */
  activity?: FailureSigns['activity'];
  /** Set once it has been busy, or has waited for CPU time. */
  cpuWait?: CpuWait;
  /** What the latest check of each target group showed. */
  checkEvidence?: { [targetGroup: string]: TargetEvidence | null };
  /** How many generations of tasks were interrupted just before this one. */
  interruptedRounds?: number;
  /** The state of the liveness check: pending (`asked`) or confirmed (`up`). */
  look?: 'asked' | 'up';
  /** Set for a start outside a stack operation. A probe can make it healthy before a scheduled check. */
  readonly isProbed?: true;
  /** Set for the first task of a new service. A probe can start the containers that wait for a healthy one. */
  readonly isFirst?: true;
  /** The latest probe of each health check, by target group or container. */
  probes?: { readonly [check: string]: ProbeState };
  /** Set while a task of `check` has no health check, and only retries something that it lacks here. */
  retrying?: RetryLoop | undefined;
  /** Set when the task has been prepared. */
  dependencies?: TaskDependencies;
  /** Identifies what it got from `--secrets-file`. Absent in the tasks of release 0.9.0 and earlier. */
  secretsDigest?: string | undefined;
  /** Likewise for the secrets and SSM parameters of the stacks. As on AWS, a change restarts nothing. */
  stackSecretsDigest?: string;
  /** Identifies the task definitions that ran before its containers. Absent if it has none. */
  preStartDigest?: string;
  /** The keys of volumes that it still uses, although their resources have been given others. */
  displacedVolumes?: readonly string[];
  /** The distinct calls that its containers had made to the AWS emulator at the last report. */
  awsCalls?: readonly ApplicationCall[];
  /** The denied actions that a trial task was refused, and its last output if that made it fail. */
  denialTrial?: DenialTrial;
  /** The AWS services that it called with a made-up access key, and so not with its role. */
  servicesWithOwnKey?: readonly string[];
  /** The version of the rules that checked its values for live systems. Absent before release 0.14.0. */
  readonly guardVersion?: number;
  /** Set when an `awsvpc` task has been prepared in Docker. */
  address?: TaskAddress;
}

/** What the configuration gives a container. Its test values are in the task's spec. */
export interface LocalContainer {
  /** The key of its entry, or the one that a new entry needs. */
  readonly key: string;
  readonly testVariables: readonly string[];
  /** Those of them that lead to a test server which the configuration has not asked for. */
  readonly serverVariables?: readonly string[];
  readonly addressSettings?: readonly AddressSetting[];
  /** The variables of its environment files that could reach a live system. */
  readonly omittedVariables?: readonly string[];
  /** Its other variables that could, and its command. */
  readonly withheld?: readonly string[];
  /** The variables with a vendor's live key that release 0.12.0 gave it. */
  readonly liveKeys?: readonly string[];
  /** Written by release 0.12.0, and no longer read. */
  readonly printsEntries?: true;
  readonly preStart?: PreStartCommand;
  /** Where the configuration has it, as `<file>:<line>`. */
  readonly preStartLine?: string;
  readonly image?: string;
  readonly servers?: readonly TestServer[];
  readonly publicUrls?: readonly string[];
  readonly rdsBundle?: string;
  /** Set if the task can be judged without this container. */
  readonly isSidecar?: true;
  /** Set if it comes from a vendor, and runs beside an image of the project. */
  readonly isCompanion?: true;
}

/** A value of the configuration that leads a container to a local database or cache. */
export interface AddressSetting {
  /** Such as `containers.web.environment.DATABASE_URL`. */
  readonly path: string;
  /** Identifies it with its value. */
  readonly digest: string;
}

/** Something that a task gets here in place of what it gets on AWS. */
export interface TaskStandIn {
  /**
   * - `secret`: a placeholder for a secret or an SSM parameter.
   * - `value`: a placeholder for a parameter, an import or an output, or an absent environment file.
   * - `database`: a local database or cache without data.
   * - `service`: something that is absent here, such as a host.
   */
  readonly kind: 'secret' | 'value' | 'database' | 'service';
  readonly name: string;
  readonly container?: string;
  /** The environment variable that has it. */
  readonly variable?: string;
  /** The text of a placeholder. */
  readonly value?: string;
  /** Both were written by release 0.12.0, and are no longer read. */
  readonly entryKey?: string;
  readonly containerVariables?: readonly string[];
  /** Decides which failures it can explain. */
  readonly dependency?: UnavailableDependency;
}

interface CpuWait {
  /** How much earlier the task would have come this far on AWS. */
  readonly lostMs: number;
  /** Whether it lost time in the latest interval. */
  readonly isWaiting: boolean;
  /** For how long the running task has used all the CPU time that it could get. */
  readonly busyMs?: number;
  /** Whether it did so in the latest interval. */
  readonly isBusy?: boolean;
  readonly isEmulated?: true;
}

export interface TaskAddress {
  readonly hostname: string;
  /** Omitted if the daemon chose the address. */
  readonly ipv4?: string;
}

/** A call that a container made to an AWS service. */
export interface ApplicationCall {
  /** The IAM prefix, such as `sqs`. */
  readonly service: string;
  readonly region: string;
  /** Omitted if the operation needs no permission, or an unknown one. */
  readonly action?: string;
  /** An ARN, in which `*` replaces a secret. Omitted if the action has no resource. */
  readonly resource?: string;
  /** Set instead of `resource` if that is not part of the deployment. */
  readonly isExternal?: true;
  /** Set if it was made during the smoke test of the command. */
  readonly isTested?: true;
  /** Set if a trial task failed when it was refused: its last output. */
  readonly crash?: readonly string[];
  /** Set if a trial task became healthy although the call would be refused. */
  readonly isSurvived?: true;
  /** Set if a trial task did not make it, so that nothing shows whether a task survives its refusal. */
  readonly isUntried?: true;
}

export interface DenialTrial {
  /** A call without an action has the name of its service. */
  readonly actions: readonly string[];
  /** Those of `actions` that the emulator never got to refuse. */
  readonly untried?: readonly string[];
  readonly crash?: readonly string[];
}

export interface MissingValue {
  /** A `path` stands for the parameters under it. */
  readonly kind: 'secret' | 'parameter' | 'path';
  readonly name: string;
}

export type TargetEvidence = 'configuration' | 'status';

/** What the backing services provided to a task. It decides whether a failure is the template's. */
export interface TaskDependencies {
  /** Host names that answer locally, such as a database endpoint. */
  readonly provided: readonly string[];
  /** IAM prefixes of the AWS services whose calls an emulator answers, such as `sqs`. */
  readonly emulated: readonly string[];
  readonly unavailable: readonly UnavailableDependency[];
  /** The proxies that the task's `/etc/hosts` points to. They must outlive the task. */
  readonly relays: readonly NameRelay[];
}

/** A proxy that answers at a host name. Tasks with the same values share it. */
export interface NameRelay {
  readonly host: string;
  /** The ID of the Service Connect namespace. Omitted for a name in DNS. */
  readonly namespace?: string;
  /** Whether it serves tasks that were not allowed to connect when they started. */
  readonly isGuarded: boolean;
}

/** Something that a task has on AWS but not on this machine. */
export interface UnavailableDependency {
  /** Undefined if it concerns every container of the task. */
  readonly container?: string;
  /** A host name, or a noun phrase such as `the queue Orders`. */
  readonly name: string;
  /** A clause without a final period, such as `postgres:16 cannot be pulled`. */
  readonly reason: string;
  /** A sentence with an instruction. */
  readonly hint: string;
  /** A regular expression. If set, the dependency explains only a log or health output that matches. */
  readonly symptom?: string;
  /** Whether it is reached over the network. It then explains only a crash that shows a failed request. */
  readonly isRemote?: true;
  /** Set for a value that could reach a live system. Without it, a client tries this machine. */
  readonly isWithheld?: true;
  /** Set for a server that would run here, but has not started. */
  readonly isUnstarted?: true;
  /** The database or cache that starts once a command has its user and password. */
  readonly awaitsLogin?: ResourceReference;
  /** The image of `serverImages` with which that server has never started. */
  readonly failedImage?: string;
  /** Set for an AWS service or resource. It explains only a crash that shows a call to AWS. */
  readonly isAws?: true;
  /** Set for a build argument that was left out: its name, and the variables that get its value. */
  readonly emptyVariables?: readonly string[];
  /** Set for a sidecar that does not run. */
  readonly omittedContainer?: string;
  /** The directory in the container that is empty without it. */
  readonly path?: string;
  /** Set if the container got a made-up value, in a variable or else in its command. */
  readonly placeholder?: {
    readonly kind: 'secret' | 'value';
    readonly variable?: string;
    readonly value?: string;
  };
  /** Set if that value is one of `AllowedValues`. It explains only an error that points to it. */
  readonly isRealValue?: true;
  /** Set if it can define any variable, as an environment file does. */
  readonly setsVariables?: true;
  /** Whether it can also explain a program that is missing or not executable. */
  readonly canPreventStart?: true;
  /** See `LocalProblem`. */
  readonly explainsAnyCheck?: true;
}

export interface TaskContainer {
  status: 'waiting' | 'starting' | 'running' | 'stopped';
  exitCode: number | null;
  reason: string | null;
  startedAtMs: EpochMs | null;
  healthStatus: HealthStatus;
  /** The last health check output of an unhealthy container. */
  healthOutput: string | null;
  logTail: readonly string[];
  onlyHere?: LocalProblem;
  taskMemoryUse?: NonNullable<ContainerView['taskMemoryUse']>;
  isPreStart?: true;
  preStartLine?: string;
  bindings: readonly NetworkBinding[];
  rejectedHost?: RejectedHost;
  /** Set if the last health check may have failed for lack of the `Host` header that AWS sends. */
  unknownHost?: UnavailableDependency;
  portsWithoutLoopback?: readonly number[];
  openPorts?: readonly number[];
  silentPort?: number;
  protocolMismatch?: ProtocolMismatch;
}

/** Asynchronous work for the driver, which reports the outcome as events. */
export type ContainerEffect =
  /** Pulls images and creates the pause container. A retry first removes leftover containers. */
  | { readonly type: 'prepare'; readonly task: TaskId; readonly isRetry: boolean }
  | { readonly type: 'start-container'; readonly task: TaskId; readonly container: string }
  /** Inspects the containers and reports missed exits. */
  | { readonly type: 'look'; readonly task: TaskId }
  /** Sends a load balancer health check to a published port. */
  | {
      readonly type: 'check-target';
      readonly task: TaskId;
      readonly check: TargetCheck;
      readonly at: TargetAddress;
      readonly askedAtMs: EpochMs;
    }
  /** Stops and removes all containers of the task. */
  | { readonly type: 'end'; readonly task: TaskId };

export interface TargetAddress {
  readonly host: string;
  readonly port: number;
  /** The request's `Host` header. By default, it names the host and port. */
  readonly authority?: string;
}

/** The outcome of an effect, or a change reported by the daemon. */
export type ContainerTaskEvent = {
  readonly task: TaskId;
  /** Set if it happened while no command was running. */
  readonly wasMissed?: true;
} & (
  | {
      readonly type: 'prepared';
      readonly assumed: readonly string[];
      readonly dependencies?: TaskDependencies;
      readonly address?: TaskAddress;
      /** Images whose platform differs from the requested one. */
      readonly platforms?: { readonly [image: string]: string };
    }
  | {
      readonly type: 'container-started';
      readonly container: string;
      readonly bindings: readonly NetworkBinding[];
    }
  | ({ readonly type: 'start-failed' } & ContainerStartFailure)
  | ({ readonly type: 'container-ended'; readonly container: string } & ContainerExit)
  | ({ readonly type: 'container-health'; readonly container: string } & ContainerHealth)
  /** A sentence for the result's assumptions. */
  | { readonly type: 'assumed'; readonly text: string }
  /** A liveness check finished. Any exits were reported before this event. */
  | { readonly type: 'liveness-checked' }
  /** The cluster ended or rejected the task. Its containers may be out of reach. */
  | { readonly type: 'interrupted'; readonly problem: Interruption }
  /** All its containers were stopped from outside, as by a restart of the daemon. */
  | { readonly type: 'halted' }
  | { readonly type: 'queued' }
  /** Repeated while the task waits for the cluster. */
  | { readonly type: 'delayed' }
  | { readonly type: 'probed'; readonly check: string; readonly failure: ProbeFailure | undefined }
  | { readonly type: 'output-read'; readonly retrying: RetryLoop | undefined }
  | { readonly type: 'cpu-wait'; readonly wait: CpuWait }
  | { readonly type: 'activity'; readonly activity: FailureSigns['activity'] }
  | {
      readonly type: 'target-answered';
      readonly targetGroup: string;
      readonly answer: ProbeResponse;
      readonly askedAtMs: EpochMs;
      readonly early?: true;
      readonly evidence?: TargetEvidence;
      readonly assumed?: string;
      /** An alternative path that returns 200. */
      readonly healthyPath?: { readonly container: string; readonly path: string };
      /** Where the container listens, if it refused the connection. */
      readonly listener?: {
        readonly container: string;
        readonly listens: NonNullable<DiscoveredImageFacts['listens']> | null;
      };
    }
  | ({ readonly type: 'host-examined'; readonly container: string } & HostFindings)
  | {
      readonly type: 'silent-port-found';
      readonly container: string;
      readonly port: number;
      readonly mismatch?: ProtocolMismatch;
    }
  | {
      readonly type: 'listeners-examined';
      readonly container: string;
      /** Open at the task's address, but not on localhost. */
      readonly ports: readonly number[];
      readonly openPorts?: readonly number[];
    }
  | {
      readonly type: 'task-gone';
      /** Containers that were still running when the task stopped. */
      readonly stopped: { readonly [container: string]: ContainerExit };
    }
);

/** What a health check has shown about the `Host` headers that a container accepts. */
export interface HostFindings {
  readonly assumed?: string;
  readonly rejectedHost?: RejectedHost;
  /** Set if the container may accept the header that AWS sends, which is unknown. */
  readonly unavailable?: UnavailableDependency;
}

/** `reason` starts with an ECS error name. */
export interface ContainerStartFailure {
  readonly container: string;
  readonly reason: string;
  readonly portTaken: boolean;
  readonly onlyHere?: LocalProblem;
}

export interface ContainerHealth {
  readonly status: Exclude<HealthStatus, 'UNKNOWN'>;
  readonly output: string; // of the last health check
}

export interface ContainerExit {
  readonly exitCode: number;
  readonly outOfMemory: boolean;
  /** See `ContainerView`. */
  readonly taskMemoryUse?: NonNullable<ContainerView['taskMemoryUse']>;
  readonly logTail: readonly string[];
  /** See `ContainerView`. */
  readonly isPreStart?: true;
  readonly preStartLine?: string;
  /** For how long the container ran, if the engine says so. */
  readonly ranMs?: number;
  /** Set if it had already exited when it was to be stopped. */
  readonly hadExited?: true;
  /** Set if the emulation of another architecture may have ended it. */
  readonly isEmulatorCrash?: true;
  /** Set if the engine cannot restart the container, whatever its restart policy. */
  readonly isFinal?: true;
  /** Set if the container needed something that exists only on AWS. */
  readonly onlyHere?: LocalProblem;
}

export function createContainerRuntimeState(): ContainerRuntimeState {
  return {
    tasks: {},
    due: createHeap(),
    seen: createQueue(),
    answers: createQueue(),
    assumed: {},
  };
}

/** Returns the time that is added to the task's limits. */
export function getExtraTimeMs({ cpuWait }: ContainerTask): number {
  return Math.min(cpuWait?.lostMs ?? 0, MAX_CPU_WAIT_MS);
}

/** A starved program uses as little CPU time as an idle one, so waiting counts as activity. */
export function describeCpuWait(task: ContainerTask): Partial<FailureSigns> {
  if (task.cpuWait === undefined) return {};
  const lostMs = getExtraTimeMs(task);
  const isStarved = lostMs === MAX_CPU_WAIT_MS;
  return { lostMs, isStarved, ...(task.cpuWait.isWaiting && { activity: 'busy' }) };
}

/** A new target gets requests from its first success, before it counts as healthy. */
export function getsRequests(
  task: ContainerTask | undefined,
  group: string,
  target: TargetState | undefined,
): boolean {
  if (task?.phase !== 'up' || target === undefined) return false;
  const { standing, early } = target;
  const isNew = early !== undefined && !early.scheduled;
  return standing.state === 'healthy' || (isNew && passesProbe(task, group));
}

/** @param check - A target group, or a container with a health check */
export function passesProbe({ probes }: ContainerTask, check: string): boolean {
  return probes?.[check] !== undefined && probes[check].failure === undefined;
}

export function isOmitted({ dependencies }: ContainerTask, container: string): boolean {
  return dependencies?.unavailable.some((one) => one.omittedContainer === container) ?? false;
}

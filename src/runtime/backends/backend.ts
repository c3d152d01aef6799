import type { LoadBalancingContext } from '../../aws/elbv2/index.ts';
import type { TaskRuntime } from '../../aws/task-runtime/index.ts';
import type { EnvironmentKey, EpochMs, TaskId } from '../../base/common/index.ts';
import type { Store } from '../../base/store/index.ts';
import type { CompiledTemplate } from '../../input/language/index.ts';
import type { ClusterLocation } from '../../output/result/index.ts';
import type { WarmUp } from '../backing/index.ts';
import type {
  CommandStreams,
  ContainerTask,
  DriverContext,
  TaskFailure,
} from '../containers/index.ts';
import type { BuildResult, ImageBuild, ImageHolders, OrphanedContainer } from '../docker/index.ts';
import type { Inbox } from '../loop/inbox.ts';
import type { Controller } from '../loop/loop.ts';
import type { RuntimeKind, World } from '../world/index.ts';
import type { KubernetesOptions } from './cluster-options.ts';
import type { Progress } from './progress.ts';
import type { SensitiveValues } from './sensitive-values.ts';

/** The capabilities and state of a runtime. Nothing here performs I/O. */
export interface RuntimeTraits {
  readonly kind: RuntimeKind;
  /**
   * Tasks run outside this process and outlive the command. The world follows the wall clock, is
   * saved continuously, ignores scenarios, and must be converted to a simulation for predictions.
   */
  readonly realTime: boolean;
  /** Defaults for waiting on a service (`decisions.md#stabilization-timeout`). */
  readonly stabilization: {
    /** The longest wait. CloudFormation's timeout for a service ends it sooner. */
    readonly timeoutMs: number;
    readonly pollSeconds: number;
    readonly failFast: boolean;
    /** How certain a hang must be before fail-fast ends the wait. */
    readonly hangCertainty: 'likely' | 'proven';
  };
  createWorld(wallTimeMs: EpochMs): World;
  /** Adds the runtime's state for an environment, unless it exists. */
  initState(world: World, key: EnvironmentKey): void;
  /** Lets the next operation report its assumptions again. */
  resetAssumptions(world: World): void;
  /** Drops unused state before a commit. */
  pruneState?(world: World): void;
  /** Whether a task of these stacks is starting or stopping, so the command should not exit yet. */
  hasTasksInTransition?(world: World, stackNames: ReadonlySet<string>): boolean;
}

/** A runtime for tasks. Every command loads this object, so its methods import their code lazily. */
export interface Backend extends RuntimeTraits {
  /** @throws UserError `EngineUnavailable` */
  open(options: ConnectOptions): Promise<RuntimeConnection>;
  /** The external system that runs the tasks, if any. */
  readonly server?: {
    /** For messages, such as "Docker daemon". */
    readonly name: string;
    /**
     * Checks that the server responds and can run the images. Changes nothing. Absent if the server
     * may only be contacted at the user's request.
     *
     * @param isRequested - whether the user chose this runtime, so that a slow server is awaited
     */
    probe?(images: readonly string[], isRequested?: boolean): Promise<Availability>;
    /**
     * Chooses the cluster for a world, and checks that it responds. Changes nothing.
     *
     * @throws UserError if it does not respond, or if the world has objects in another place
     */
    locate?(world: World, options: KubernetesOptions): Promise<ClusterLocation>;
    /** @throws UserError if it would refuse to run the tasks of these stacks */
    validateTasks?(stacks: readonly CompiledTemplate[], allowsPrivileged: boolean): Promise<void>;
    /** Lists the tags and digests of the images that it has. */
    listImages?(): Promise<readonly string[]>;
    /** Returns the ID of each of these images that it has. */
    identifyImages?(names: readonly string[]): Promise<{ readonly [name: string]: string }>;
    /** Builds the images that it lacks, and returns the results by image reference. */
    build?(
      builds: readonly NamedBuild[],
      options: BuildOptions,
    ): Promise<ReadonlyMap<string, BuildResult>>;
    /** Updates task statuses and logs in a world that was loaded for reading. */
    refresh(world: World, options: RefreshOptions): Promise<void>;
    /** @throws UserError `EngineUnavailable` */
    openContainers(world: World, stateDir: string): Promise<ContainerAccess>;
    /** Removes what a world no longer needs, at the end of a command that did not open it. */
    removeUnused?(options: ConnectOptions): Promise<void>;
    /**
     * Removes everything that was created for a world, whatever its state.
     *
     * @throws UserError `EngineUnavailable`
     */
    removeAll?(world: World): Promise<void>;
    /**
     * Lists the volumes that were created for a world.
     *
     * @throws UserError `EngineUnavailable`
     */
    listVolumes?(world: World, stateDir: string): Promise<readonly StoredVolume[]>;
    /** Lists, and optionally removes, objects that this tool created and no stack owns. */
    cleanUp(options: CleanupOptions): Promise<readonly OrphanedContainer[]>;
  };
}

export type Availability =
  | { readonly usable: true; readonly why: string }
  | {
      readonly usable: false;
      readonly why: string;
      readonly hint: string;
      readonly lacksImage?: true;
    };

export interface NamedBuild extends ImageBuild {
  /** For messages. */
  readonly name: string;
  /** What the image is for. It stays the same when the image's name or content changes. */
  readonly subject: string;
  /** When the image is built for this machine instead of `platform`. */
  readonly native?: 'never' | 'without-emulation' | 'always';
}

export interface BuildOptions extends Pick<Progress, 'note'> {
  readonly holders: ImageHolders;
  /** Is kept out of the images. */
  readonly stateDir?: string;
  readonly signal: AbortSignal;
  /** The repository prefix, for a server that pulls what this machine builds. */
  readonly registry?: string | undefined;
}

export interface ConnectOptions {
  readonly world: World;
  /** All worlds of the workspace, which may hold secrets and parameters that tasks read. */
  readonly worlds: readonly World[];
  readonly stateDir: string;
  /** Everything is removed when the command ends, including retained data. */
  readonly isEphemeral?: boolean;
  /** The new version of a service gets all requests once it serves, and not only its share. */
  readonly prefersNewTasks?: boolean;
  /** The command removes or reports the data that policies keep. */
  readonly removesVolumes?: boolean;
  readonly journal: Store<World>['journal'];
  readonly inbox: Inbox;
  readonly known: SensitiveValues;
  readonly progress: Pick<Progress, 'note' | 'output'>;
  readonly selectStdout?: DriverContext['selectStdout'];
  save(): void;
}

export interface RefreshOptions extends Pick<Progress, 'note'> {
  readonly stateDir: string;
  readonly nowMs: EpochMs;
  readonly withLogs: boolean;
}

/** A container of a task, or the server of a database by its key. */
export type ContainerReference =
  { readonly task: TaskId; readonly container: string } | { readonly server: string };

export interface TimedLine {
  readonly text: string;
  readonly atMs?: number;
}

/** Reaches the containers of tasks without changing the world. */
export interface ContainerAccess {
  isServerRunning(key: string): Promise<boolean>;
  /** Returns the mask for the secrets that the containers of the latest state have. */
  openMask?(world: World): Promise<(text: string) => string>;
  /** Returns the last lines, or none if the container is gone. */
  readLog(of: ContainerReference, lines: number): Promise<readonly TimedLine[]>;
  /** Starts to stream the output unless it already does. Returns false if the container is gone. */
  follow(
    of: ContainerReference,
    onLine: (text: string) => void,
    signal: AbortSignal,
    tail?: number,
  ): Promise<boolean>;
  /** Returns the command's exit code. */
  exec(
    of: ContainerReference,
    command: readonly string[],
    streams: CommandStreams,
  ): Promise<number>;
}

export interface StoredVolume {
  readonly key: string;
  readonly name: string;
  readonly sizeBytes: number | null;
  /** In a cluster, the state directory that created it. A copy of a directory has the same ID. */
  readonly folder?: string | undefined;
  /** Removes it without this tool. */
  readonly removeCommand: string;
  /** Returns false if a container uses it. */
  remove(): Promise<boolean>;
}

export interface CleanupOptions {
  readonly stateDir: string;
  readonly remove: boolean;
  /** Whether `remove` includes the data of state directories that are no longer at their paths. */
  readonly removesData?: boolean;
  readWorld(): World | undefined;
}

/** An open runtime, for the duration of one command. */
export interface RuntimeConnection {
  /** The reason the connection was lost, if it was. */
  readonly lost: string | undefined;
  /** Controllers that monitor the connection. */
  readonly controllers: readonly Controller[];
  attach(world: World, key: EnvironmentKey): TaskHost;
  /** Whether external work will start when this round ends. */
  hasQueuedWork(): boolean;
  isBusy(): boolean;
  /** Set if it runs containers. */
  readonly tasks?: TaskObserver;
  /** Resolves when backing services, such as load balancers, reflect the world. */
  flush?(): Promise<void>;
  /** Starts backing services in the background, ahead of their tasks. */
  warmUp?(request: WarmUp): void;
  /** Leaves tasks running. */
  close(): Promise<void>;
}

/** What a command can learn about the tasks in containers, apart from their state. */
export interface TaskObserver {
  /** The latest failures of the tasks of services since the connection was opened, oldest first. */
  readonly failures: readonly TaskFailure[];
  /** Runs the health checks of a task now. Resolves when the results, and any exit, are in the inbox. */
  probe(world: World, key: EnvironmentKey, task: ContainerTask): Promise<void>;
  /** Whether a port accepts connections. One that cannot be tried is assumed to. */
  isListening(task: ContainerTask, container: string, port: number): Promise<boolean>;
}

/** Runs the tasks of one environment. */
export interface TaskHost {
  readonly runtime: TaskRuntime;
  readonly balancing: LoadBalancingContext;
  readonly controller: Controller;
}

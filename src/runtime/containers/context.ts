import type { WorkloadOwner, WorkloadSpec } from '../../aws/task-runtime/index.ts';
import type { EnvironmentKey, EpochMs, TaskId } from '../../base/common/index.ts';
import type { HostPort } from './host-ports.ts';
import type { StateIdentity } from './labels.ts';
import type {
  ContainerEffect,
  ContainerRuntimeState,
  ContainerStackOptions,
  ContainerTask,
  ContainerTaskEvent,
  DiscoveredImageFacts,
} from './state.ts';
import type { FailureContext } from './tasks/failures.ts';
import type { SecretResolver } from './values.ts';

export type CheckEffect = Extract<ContainerEffect, { type: 'check-target' }>;

export interface OutputLine {
  readonly task: TaskId;
  readonly container: string;
  readonly text: string;
}

/** The driver's dependencies for the duration of one command. */
export interface DriverContext {
  readonly home: StateIdentity;
  readonly values: SecretResolver;
  emit(env: EnvironmentKey, event: ContainerTaskEvent): void;
  /** Called when the engine stops responding. No further events follow. */
  onLost(reason: string): void;
  /** Called when background work throws an unexpected error. */
  onDefect(error: unknown): void;
  /** Receives live container output. If omitted, output is not streamed. */
  onOutput?(line: OutputLine & { readonly isError?: true }): void;
  /** Returns the stream that gets a container's standard output unchanged, in place of `onOutput`. */
  selectStdout?(container: Omit<OutputLine, 'text'>): ByteSink | undefined;
}

/** A task and its pending operations. */
export interface TrackedTask {
  readonly env: EnvironmentKey;
  readonly task: ContainerTask;
  readonly pending: Set<Promise<void>>;
  /** Whether each container start succeeded. Awaited so that an exit never precedes its start. */
  readonly starts: Map<string, Promise<boolean>>;
  /** Aborted when the task starts to stop. */
  readonly ending: AbortController;
  /** Aborted when the command exits and leaves the task running. */
  readonly closing: AbortSignal;
  /** Whether its health checks are repeated between their scheduled times. */
  isProbing?: boolean;
  /** Whether the containers of an earlier command are being inspected for the first time. */
  isAdopting?: boolean;
  /** Host ports that the task failed to bind. */
  readonly refused: HostPort[];
  /** By target group. */
  readonly targets: Map<string, TargetHistory>;
  /** Set while its CPU use is measured. */
  isMeasured?: true;
  /** Set if one of its images has another architecture than the engine. */
  isEmulated?: true;
  /** The other tracked tasks of the state directory. */
  others(): readonly TrackedTask[];
}

/** The runtime's inputs for one iteration of the event loop. */
export interface ContainerStepContext extends Pick<FailureContext, 'onFailure'> {
  readonly state: ContainerRuntimeState;
  readonly nowMs: EpochMs;
  /** For messages. Docker by default. */
  readonly runtimeName?: string;
  getStackOptions(owner: WorkloadOwner | null, spec: WorkloadSpec): ContainerStackOptions;
  /** Queues an effect, which starts after the current iteration. */
  request(effect: ContainerEffect): void;
}

/** What this command's health checks have found out about a target. */
export interface TargetHistory {
  /** Whether the latest check could not connect. */
  isRefusing?: boolean;
  /** Whether a common path returned 200 while the health check path failed. */
  servesOtherPath?: boolean;
  /** When the latest early check was sent, by `performance.now()`. */
  earlyCheckMs?: number;
  /** The status codes that fail the check and are not a sign of a slow start. */
  definiteCodes?: readonly number[];
  /** Whether the latest check got a 5XX status or no response. */
  isFailing?: boolean;
  /** The latest check, which a probe repeats. `atMs` is by `performance.now()`. */
  latest?: { readonly effect: CheckEffect; readonly atMs: number };
  refusals: number;
  hasTriedPaths: boolean;
  listens?: DiscoveredImageFacts['listens'];
}

/** A task with what the configuration gives its containers. */
export interface ConfiguredTask
  extends Required<Pick<ContainerTask, 'spec' | 'local'>>,
    Pick<ContainerTask, 'isProbed' | 'isFirst'> {
  /** Sentences for the result's assumptions. */
  readonly assumed: readonly string[];
}

export type TaskConfigurer = (
  spec: WorkloadSpec,
  owner: ContainerStackOptions,
) => Pick<ContainerTask, 'spec' | 'guardVersion'> & Partial<ConfiguredTask>;

export interface ByteSink {
  write(chunk: Uint8Array, done: (error?: Error | null) => void): unknown;
}

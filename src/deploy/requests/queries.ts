import type { SetupStep } from '../../output/result/index.ts';
import type { CommandStreams } from '../../runtime/containers/index.ts';
import type { CommonOptions, Progress } from './common.ts';
import type { KubernetesOptions } from './operations.ts';
import type { Outcome } from './outcomes.ts';

/** Options for commands that read the state of services and tasks. */
export type ReadOptions = CommonOptions & Pick<Progress, 'note'>;

/** Selects containers. */
export interface ContainerRequest extends ReadOptions {
  /** A service, task, container, database or stack, by any name that a command prints. */
  readonly target: string;
  /** The name in the task definition. */
  readonly container?: string | undefined;
}

/**
 * Options for `exec`.
 *
 * @internal Only the CLI uses it, and its types would require those of Node.js.
 */
export interface ExecRequest extends ContainerRequest {
  /** The program and its arguments. No shell is involved. */
  readonly command: readonly string[];
  /** The command's input and output. */
  readonly streams: CommandStreams;
}

/**
 * Options for `logs --follow`.
 *
 * @internal Only the CLI uses it, and its types would require those of Node.js.
 */
export interface FollowRequest extends Omit<ContainerRequest, 'target'> {
  /** Omit it for the only stack that has services. */
  readonly target: string | undefined;
  /** Limits the earlier lines of each container. */
  readonly tail?: number | undefined;
  /** Ends the command. */
  readonly signal: AbortSignal;
  /** Receives each line of output. */
  onLine(line: LogLine): void;
  /** @internal If set, it is called in place of `onLine` for a health check that has passed. */
  onPassedCheck?(): void;
}

/**
 * A line of container output.
 *
 * @internal Only the CLI uses it.
 */
export interface LogLine {
  /** Null for a database. */
  readonly taskArn: string | null;
  readonly container: string;
  /** The service, if a stack is selected. */
  readonly service?: string;
  readonly text: string;
}

/** Options for `runTask`. */
export interface RunTaskRequest extends ReadOptions, Pick<Progress, 'interruptible'> {
  /** A task definition, an ECS service, a schedule, or a custom resource that runs a task. */
  readonly target: string;
  /** Replaces the container's command. Its entry point stays. */
  readonly command?: readonly string[];
  /** The container whose exit ends the task. @default - the only essential one */
  readonly container?: string | undefined;
  /** As for `deploy`, which does not save the file's values. */
  readonly secretsFile?: string | undefined;
  /** The values of the stack's `NoEcho` parameters, which are not saved either. */
  readonly parameterOverrides?: { readonly [name: string]: string } | undefined;
  /** Receives each line of the task's containers, as printed. `isError` marks standard error. */
  output?(line: {
    readonly container: string;
    readonly text: string;
    readonly isError?: true;
    readonly isSidecar?: true;
  }): void;
  /** Receives the standard output of the main container byte for byte, in place of `output`. It is not ended. */
  readonly stdout?: ByteSink | undefined;
}

/** How a one-off task ended. */
export interface TaskOutcome {
  readonly taskId: string;
  /** Null if the container did not start. */
  readonly exitCode: number | null;
  readonly stoppedReason: string;
  /** Set if something that this machine lacks can explain a failure. */
  readonly localProblem?: { readonly text: string; readonly hint: string };
  readonly interrupted: boolean;
  /** Set if the task has failed for lack of something that a setting can supply. */
  readonly setup?: SetupStep;
}

/** Options for `doctor`. */
export interface DoctorRequest extends ReadOptions {
  /** Remove containers that this tool created and no stack owns. @default false */
  readonly clean?: boolean;
  /** With `clean`, also remove the data of state directories that were deleted or moved. @default false */
  readonly volumes?: boolean;
}

/** Options for `stopStacks`. */
export interface StopRequest extends ReadOptions {
  /** By default, all stacks that run in Docker. */
  readonly stacks?: readonly string[];
}

/** Options for `restoreData`. */
export interface RestoreDataRequest extends ReadOptions {
  /** The name of a kept Docker volume, as `doctor` lists it. */
  readonly volume: string;
  /** The logical ID of the resource that gets it, or `<stack>/<logical ID>`. @default - the resource that took the place of the volume's own */
  readonly resource?: string | undefined;
}

/** Options for `serve`. */
export interface ServeRequest extends CommonOptions, KubernetesOptions, Pick<Progress, 'note'> {
  /** The port on 127.0.0.1, or 0 for a free one. @default 4566 */
  readonly port?: number;
  /** Where the tasks of the served account run. @default 'simulation' */
  readonly runtime?: 'simulation' | 'docker' | 'kubernetes';
  /** Simulation only: simulated seconds per second, from 0.001 to 100000. @default 60 */
  readonly speed?: number;
  /** Receives the result of each stack operation once it is saved. */
  onOutcome?(outcome: Outcome): void;
}

/** A running `serve`. */
export interface ApiServer {
  /** The endpoint, such as `http://127.0.0.1:4566`. */
  readonly url: string;
  /** The environment variables that direct an AWS client to the server, with dummy credentials. */
  readonly env: { readonly [name: string]: string };
  /** Resolves after `close`. Rejects if an error stopped the server. */
  readonly closed: Promise<void>;
  /** Stops the server. Operations in progress resume at the next start, and containers keep running. */
  close(): Promise<void>;
}

/** Receives bytes, as a writable stream of Node.js does. */
export interface ByteSink {
  write(chunk: Uint8Array, done: (error?: Error | null) => void): unknown;
}

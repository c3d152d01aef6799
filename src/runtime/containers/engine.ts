import type { ProbeResponse, TargetCheck } from '../../aws/elbv2/index.ts';
import type { TaskId } from '../../base/common/index.ts';
import type { CommandResult } from './backing/host.ts';
import type { TrackedTask } from './context.ts';
import type { ContainerTask, TargetAddress } from './state.ts';

/**
 * The system that runs containers, for one command. Its methods report to the tracker's context.
 * They throw `ContainerStartError` for a task that fails to start, and `TaskInterruptedError` for one
 * that the cluster rejects or loses.
 */
export interface ContainerEngine {
  readonly targets: TargetAccess;
  /** Set if the engine can run the starts of `check`. */
  readonly probes?: ContainerProbes;
  /** Makes a task ready for its containers to start, then emits `prepared`. */
  prepare(tracked: TrackedTask, isRetry: boolean): Promise<void>;
  /** Emits `container-started`, and later the container's health changes and exit. */
  startContainer(tracked: TrackedTask, container: string): Promise<void>;
  /** Emits missed exits, then `liveness-checked`. */
  checkLiveness(tracked: TrackedTask): Promise<void>;
  /** Asks whether the containers still run, because a busy engine reports an exit late. */
  reportExits(tracked: TrackedTask): Promise<void>;
  /** Emits `task-gone` when nothing of the task remains. */
  stopAndRemove(tracked: TrackedTask): Promise<void>;
  /** Watches a task of an earlier command, and emits what happened in the meantime. */
  adopt(tracked: TrackedTask): Promise<void>;
  /** Removes the labeled and journaled objects that belong to none of `tasks`. */
  removeUnknown(tasks: ReadonlySet<TaskId>, journaled: readonly string[]): Promise<void>;
}

/** How load balancer health checks reach and examine a task. */
export interface TargetAccess {
  /** Resolves as a timeout if `signal` aborts. */
  send(check: TargetCheck, address: TargetAddress, signal: AbortSignal): Promise<ProbeResponse>;
  /** Returns what `send` assumes, if it cannot make the check as a load balancer does. */
  describeAssumption?(check: TargetCheck): string | undefined;
  /** Returns /proc/net/tcp and tcp6, or an empty string if they cannot be read. */
  readSocketTable(task: ContainerTask, container: string, signal: AbortSignal): Promise<string>;
  /** Returns the CPU time that the task's containers have used, if it is known. */
  readCpuTimeMs(task: ContainerTask): Promise<number | undefined>;
}

export interface ContainerProbes {
  /** Runs a container's health check once. Undefined if the container is gone. */
  runHealthCheck(
    tracked: TrackedTask,
    container: string,
  ): Promise<CommandResult | 'timed-out' | undefined>;
  /** Returns the last lines that a container printed. */
  readOutput(task: ContainerTask, container: string): Promise<readonly string[]>;
}

import { HOUR_MS, truncateOutput } from '../../base/common/index.ts';
import {
  type ContainerView,
  getUptimeMs,
  parseDaemonRejection,
  parseDependencyError,
  parseMissingProgram,
  parseMissingSecretKey,
  type TaskView,
} from '../../base/events/index.ts';
import type { ImageBehavior, PullResult } from '../../input/scenario/index.ts';

export interface ContainerUnderObservation {
  readonly name: string;
  readonly memoryMebibytes: number | undefined; // The container's hard limit, or else the task's.
  readonly isEssential: boolean;
  /** Whether this container's exit stopped the task. */
  endedTask(task: TaskView): boolean;
}

const PLATFORM = /descriptor matching platform '(\w+\/\w+)'/;
const EXIT_SIGTERM = 143;
const EXIT_SIGKILL = 137;
const EXIT_CANNOT_EXECUTE = 126;
/** A container that timed out is assumed never to finish. */
const NEVER_MS = 24 * HOUR_MS;
/** A process that ran out of memory is assumed to need this multiple of its limit. */
const MEMORY_FACTOR = 1.5;
const OUTPUT_LINES = 20;

/**
 * Infers an image's behavior from the newest task in which its container failed, or else the newest
 * task.
 * @param tasks - Newest first.
 * @returns Undefined if no task has tried to run the container.
 */
export function inferImageBehavior(
  tasks: readonly TaskView[],
  defined: ContainerUnderObservation,
): ImageBehavior | undefined {
  const samples = tasks.flatMap((task) => {
    const container = task.containers.find((candidate) => candidate.name === defined.name);
    return container === undefined ? [] : [{ task, container }];
  });
  const sample = samples.find(({ task, container }) => showsFailure(task, container)) ?? samples[0];
  if (sample === undefined) return undefined;
  const { task, container } = sample;
  // No program of a task has run if its secret lacks a key.
  if (task.containers.some(({ reason }) => parseMissingSecretKey(reason ?? ''))) return undefined;
  const output = truncateOutput(container.logTail, OUTPUT_LINES);
  return { output, ...inferExit(task, container, defined), ...inferHealth(container, task) };
}

function showsFailure({ stopCode }: TaskView, { reason, exitCode, healthStatus }: ContainerView) {
  const hasFailed = stopCode === 'EssentialContainerExited' || stopCode === 'TaskFailedToStart';
  return healthStatus === 'UNHEALTHY' || (hasFailed && (reason !== null || exitCode !== null));
}

function inferExit(
  task: TaskView,
  { name, reason, exitCode, healthStatus, taskMemoryUse: taskUse }: ContainerView,
  { memoryMebibytes: limit, isEssential, endedTask }: ContainerUnderObservation,
): Partial<ImageBehavior> {
  const pull = parsePullOutcome(reason ?? '');
  if (pull !== undefined) return { pull: [pull] };
  const required = PLATFORM.exec(reason ?? '')?.[1];
  if (required !== undefined) {
    return { platforms: [required === 'linux/arm64' ? 'linux/amd64' : 'linux/arm64'] };
  }
  const program = parseMissingProgram(reason ?? '');
  if (program !== undefined) return { executables: inferExecutables(program) };
  const rejection = parseDaemonRejection(reason ?? '');
  if (rejection !== undefined)
    return { exits: { afterMs: 0, code: EXIT_CANNOT_EXECUTE }, output: [rejection] };
  const afterMs = getUptimeMs(task);
  if (taskUse !== undefined) {
    const mebibytes = Object.values(taskUse).reduce((sum, size) => sum + size, 0);
    return { memory: { mebibytes, afterMs, isGuessed: true, taskUse } };
  }
  if (reason?.startsWith('OutOfMemoryError') && limit !== undefined) {
    return { memory: { mebibytes: Math.ceil(limit * MEMORY_FACTOR), afterMs, isGuessed: true } };
  }
  // The exit code after a stop request says nothing about how long the container needed.
  const isAwaited = healthStatus === undefined && exceededStartTimeout(name, task);
  if (isAwaited) return { exits: { afterMs: NEVER_MS, code: 0 } };
  if (exitCode === null || exitCode === EXIT_SIGTERM) return {};
  // The run time of a nonessential container is unknown. A healthy one ran until it was stopped.
  if (!isEssential) {
    const ranUntilStopped = exitCode === EXIT_SIGKILL || healthStatus === 'HEALTHY';
    return ranUntilStopped ? {} : { exits: { afterMs: 0, code: exitCode } };
  }
  return endedTask(task) ? { exits: { afterMs, code: exitCode } } : {};
}

/** If the missing program is a whole command line, its first word probably exists. */
function inferExecutables(missing: string): readonly string[] {
  const [first = ''] = missing.split(/\s+/);
  return first === missing ? [] : [first];
}

/** Ignores IAM and network errors, which are not properties of the image. */
function parsePullOutcome(reason: string): PullResult | undefined {
  if (!reason.startsWith('CannotPullContainerError') || PLATFORM.test(reason)) return undefined;
  if (/is not authorized to perform|i\/o timeout|connection issue/.test(reason)) return undefined;
  return /not found|does not exist|manifest unknown/.test(reason) ? 'not-found' : 'denied';
}

function exceededStartTimeout(name: string, { containers }: TaskView): boolean {
  return containers
    .map(({ reason }) => parseDependencyError(reason))
    .some((error) => error?.awaited === name && error.isTimeout);
}

function inferHealth(
  { name, healthStatus, healthOutput }: ContainerView,
  task: TaskView,
): Partial<ImageBehavior> {
  if (healthStatus === 'HEALTHY') return { healthcheck: 'pass' };
  if (healthStatus === 'UNKNOWN' && exceededStartTimeout(name, task))
    return { healthcheck: 'fail' };
  // A command line used as a program name is a mistake in the template, not in the image.
  const isCommandLine = /\s/.test(parseMissingProgram(healthOutput ?? '') ?? '');
  if (healthStatus !== 'UNHEALTHY' || isCommandLine) return {};
  return {
    healthcheck: 'fail',
    ...(healthOutput === undefined ? {} : { healthcheckOutput: healthOutput }),
  };
}

import {
  type ContainerDefinition,
  computeTaskHealth,
  type FailedDependency,
  findWaitingDependents,
  formatDependencyError,
  iterateUnblocked,
  reportAssumption,
  shouldRestart,
} from '../../../aws/task-runtime/index.ts';
import { addMs, type EpochMs, enqueue, pushDue, type TaskId } from '../../../base/common/index.ts';
import type { NetworkBinding } from '../../../base/events/index.ts';
import type { ContainerStepContext } from '../context.ts';
import { recordStandIns } from '../stand-ins.ts';
import type { ContainerExit, ContainerHealth, ContainerTask } from '../state.ts';
import { getExtraTimeMs, isOmitted } from '../state.ts';
import {
  getContainerDefinition,
  getContainerState,
  toTaskContainerViews,
} from './container-views.ts';
import { recordFailure } from './failures.ts';
import { beginTaskShutdown, failTaskStart, recordExit } from './lifecycle.ts';

export function startReadyContainers(context: ContainerStepContext, task: ContainerTask): void {
  // Only the scheduled check makes a task healthy or ends a timeout, and only an essential container stops it.
  const isAhead = ({ name, essential, startTimeoutSeconds }: ContainerDefinition): boolean => {
    const probe = task.isFirst && task.probes?.[name];
    return !!probe && !probe.failure && essential && startTimeoutSeconds === undefined;
  };
  const unblocked = iterateUnblocked(task.spec.containers, task.containers, isAhead);
  for (const [container, failure] of unblocked) {
    if (failure === undefined) {
      getContainerState(task, container.name).status = 'starting';
      context.request({ type: 'start-container', task: task.spec.task, container: container.name });
    } else if (!failDependent(context, task, container, failure)) return;
  }
}

export function handleContainerStart(
  context: ContainerStepContext,
  task: ContainerTask,
  name: string,
  bindings: readonly NetworkBinding[],
): void {
  const container = getContainerState(task, name);
  if (container.status !== 'starting') return;
  const isRestart = container.startedAtMs !== null;
  container.status = 'running';
  container.startedAtMs = context.nowMs;
  container.bindings = bindings;
  if (task.phase !== 'up') return;
  const definition = getContainerDefinition(task, name);
  if (definition.startTimeoutSeconds !== undefined) {
    const at = addMs(context.nowMs, definition.startTimeoutSeconds * 1000);
    pushDue(context.state.due, at, { task: task.spec.task, container: name });
  }
  // Restarts are not visible (ECS rule 6.40), but a task that is still starting has waited for this one.
  if (isRestart && task.isRunning) return;
  advanceTask(context, task);
}

/** The daemon runs the checks and counts failures as ECS does (ECS rules 6.31, 6.72). */
export function handleContainerHealth(
  context: ContainerStepContext,
  task: ContainerTask,
  name: string,
  { status, output }: ContainerHealth,
): void {
  const container = getContainerState(task, name);
  if (task.phase !== 'up' || container.status !== 'running') return;
  if (container.healthStatus === status) return;
  const { containers } = task.spec;
  const before = computeTaskHealth(containers, task.containers);
  container.healthStatus = status;
  container.healthOutput = status === 'UNHEALTHY' ? output : null;
  const health = computeTaskHealth(containers, task.containers);
  const snapshot = { task: task.spec.task, containers: toTaskContainerViews(task) };
  enqueue(
    context.state.seen,
    health === before ? { type: 'changed', ...snapshot } : { type: 'health', health, ...snapshot },
  );
  if (status === 'HEALTHY') startReadyContainers(context, task); // unblocks dependents (ECS rule 6.28)
}

export function handleContainerExit(
  context: ContainerStepContext,
  task: ContainerTask,
  name: string,
  exit: ContainerExit,
): void {
  const container = getContainerState(task, name);
  if (container.status !== 'running') return;
  const definition = getContainerDefinition(task, name);
  const canRestart = task.phase === 'up' && !exit.isFinal;
  const isLeftOut = canRestart && omitRejectingSidecar(context, task, name, exit);
  const isFailure = task.phase === 'up' && definition.essential && !isLeftOut;
  if (isFailure) recordFailure(context, task, { kind: 'exit', container: name, exit });
  if (
    isLeftOut ||
    (canRestart && shouldRestart(definition, exit.exitCode, container.startedAtMs, context.nowMs))
  ) {
    if (isFailure) task.attemptAtMs = context.nowMs;
    delete task.wasFoundStopped;
    Object.assign(container, { status: 'starting', healthStatus: 'UNKNOWN', healthOutput: null });
    return context.request({ type: 'start-container', task: task.spec.task, container: name });
  }
  recordExit(task, name, exit);
  if (task.phase !== 'up') return;
  if (definition.essential) {
    const { exitCode, onlyHere } = exit;
    return beginTaskShutdown(context, task, {
      kind: 'essential-exited',
      container: name,
      exitCode,
      othersTookMs: 0,
      // A problem from before this command counts only if a replacement has it too.
      ...(onlyHere && !task.wasFoundStopped && { onlyHere }),
    });
  }
  delete task.wasFoundStopped;
  advanceTask(context, task);
}

/** A sidecar that may have rejected a placeholder starts again as an idle container, so that the application is judged. */
function omitRejectingSidecar(
  { state }: ContainerStepContext,
  task: ContainerTask,
  name: string,
  { onlyHere }: ContainerExit,
): boolean {
  const { dependencies, local } = task;
  const lacking = dependencies?.unavailable.find(
    (one) => one.container === name && one.placeholder,
  );
  const isOptional = local?.[name]?.isSidecar ?? local?.[name]?.isCompanion;
  if (!dependencies || !lacking || !isOptional || !onlyHere?.isDoubt) return false;
  if (isOmitted(task, name) || !getContainerDefinition(task, name).essential) return false;
  const reason = `it exits without ${lacking.name}`;
  const omitted = {
    name: `the container ${name}`,
    reason,
    hint: onlyHere.hint,
    omittedContainer: name,
    isRemote: true,
  } as const;
  task.dependencies = { ...dependencies, unavailable: [...dependencies.unavailable, omitted] };
  if (task.probes)
    task.probes = Object.fromEntries(
      Object.entries(task.probes).filter(([check]) => check !== name),
    );
  recordStandIns(state, task);
  reportAssumption(state, `Container ${name} works (${reason}, so the task ran without it)`);
  return true;
}

export function handleDependencyTimeout(
  context: ContainerStepContext,
  id: TaskId,
  dependency: string,
): void {
  const task = context.state.tasks[id];
  const endMs = task?.phase === 'up' ? getTimeoutEndMs(task, dependency) : undefined;
  if (task === undefined || endMs === undefined) return;
  if (context.nowMs < endMs)
    return pushDue(context.state.due, endMs, { task: id, container: dependency });
  const waiting = findWaitingDependents(task.spec.containers, task.containers, dependency);
  if (waiting.length === 0) return;
  for (const container of waiting) {
    if (!failDependent(context, task, container, { dependency, why: 'timed-out' })) return;
  }
  advanceTask(context, task);
}

/** The end moves if the task waits for CPU time, or restarts after a killed command. */
function getTimeoutEndMs(task: ContainerTask, name: string): EpochMs | undefined {
  const { status, startedAtMs } = getContainerState(task, name);
  if (status !== 'running' || startedAtMs === null) return undefined;
  const { startTimeoutSeconds = 0 } = getContainerDefinition(task, name);
  return addMs(startedAtMs, startTimeoutSeconds * 1000 + getExtraTimeMs(task));
}

/**
 * Stops a container whose dependency can never be met (ECS rule 6.23). Returns false if it is
 * essential, which fails the task.
 */
function failDependent(
  context: ContainerStepContext,
  task: ContainerTask,
  { name, essential }: ContainerDefinition,
  { dependency, why }: FailedDependency,
): boolean {
  const error = formatDependencyError(dependency, name, why);
  const container = getContainerState(task, name);
  if (essential) {
    failTaskStart(context, task, { container: name, reason: error, portTaken: false });
    return false;
  }
  container.status = 'stopped';
  container.reason = error;
  return true;
}

function advanceTask(context: ContainerStepContext, task: ContainerTask): void {
  startReadyContainers(context, task);
  if (task.because !== null) return;
  const waits = Object.values(task.containers).some(
    ({ status }) => status === 'waiting' || status === 'starting',
  );
  const type = task.isRunning || waits ? 'changed' : 'running';
  if (type === 'running') task.isRunning = true;
  enqueue(context.state.seen, {
    type,
    task: task.spec.task,
    containers: toTaskContainerViews(task),
  });
}

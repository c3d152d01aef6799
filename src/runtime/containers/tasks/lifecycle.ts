import {
  type ContainerDefinition,
  OUT_OF_MEMORY,
  reportAssumption,
  type TaskStopCause,
  type WorkloadSpec,
} from '../../../aws/task-runtime/index.ts';
import { assertDefined, enqueue, type TaskId } from '../../../base/common/index.ts';
import type { ContainerStepContext, TaskConfigurer } from '../context.ts';
import { findCpuShortage } from '../cpu-wait.ts';
import type {
  ContainerExit,
  ContainerStartFailure,
  ContainerTask,
  TaskContainer,
} from '../state.ts';
import {
  getContainerDefinition,
  getContainerState,
  toTaskContainerViews,
} from './container-views.ts';
import { isDeliberateExit, recordCrash, recordFailure, removeProof } from './failures.ts';
import { countInterruptedRounds } from './interruptions.ts';
import { listSurroundingsAssumptions } from './surroundings.ts';

const KEPT_PROBLEMS = 20;

export function startContainerTask(
  context: ContainerStepContext,
  spec: WorkloadSpec,
  configure?: TaskConfigurer,
): void {
  const interruptedRounds = countInterruptedRounds(context, spec);
  const owner = context.getStackOptions(spec.owner, spec);
  const { assumed = [], ...configured } = configure?.(spec, owner) ?? { spec };
  context.state.tasks[spec.task] = {
    ...configured,
    owner,
    phase: 'preparing',
    containers: Object.fromEntries(
      spec.containers.map(({ name }) => [name, createWaitingContainer()]),
    ),
    attemptAtMs: context.nowMs,
    isRunning: false,
    because: null,
    ...(interruptedRounds > 0 && { interruptedRounds }),
  };
  for (const text of [...assumed, ...listAssumptions(configured.spec, context.runtimeName)])
    reportAssumption(context.state, text);
  context.request({ type: 'prepare', task: spec.task, isRetry: false });
}

/**
 * Requests the effects that an earlier command left unfinished. Tasks that were starting start
 * over, and the driver inspects those that were running.
 */
export function resumeTasks(context: ContainerStepContext): void {
  delete context.state.interruptions; // The cluster may have been repaired.
  for (const task of Object.values(context.state.tasks)) {
    const id = task.spec.task;
    delete task.look;
    delete task.interruptedRounds;
    resumeReadings(task);
    if (task.phase === 'ending') {
      context.request({ type: 'end', task: id });
    } else if (task.phase === 'preparing' || isStarting(task)) {
      task.phase = 'preparing';
      for (const container of Object.values(task.containers))
        Object.assign(container, createWaitingContainer());
      context.request({ type: 'prepare', task: id, isRetry: true });
    }
  }
}

/** Nobody has measured the task since the last command, and a healthy container has passed its check. */
function resumeReadings(task: ContainerTask): void {
  if (task.cpuWait?.isBusy) task.cpuWait = { ...task.cpuWait, isBusy: false };
  for (const [name, { healthStatus, startedAtMs: atMs }] of Object.entries(task.containers))
    if (healthStatus === 'HEALTHY' && atMs !== null && !task.probes?.[name]?.hasPassed)
      task.probes = {
        ...task.probes,
        [name]: { sinceMs: atMs, hasPassed: true, passedAtMs: atMs },
      };
}

function isStarting({ containers }: ContainerTask): boolean {
  return Object.values(containers).some(({ status }) => status === 'starting');
}

function createWaitingContainer(): TaskContainer {
  return {
    status: 'waiting',
    exitCode: null,
    reason: null,
    startedAtMs: null,
    healthStatus: 'UNKNOWN',
    healthOutput: null,
    logTail: [],
    bindings: [],
  };
}

export function stopContainerTask(context: ContainerStepContext, id: TaskId): void {
  const task = context.state.tasks[id];
  if (task !== undefined) beginTaskShutdown(context, task, { kind: 'asked-to-stop' });
}

/** Ends a task for a reason of this machine. That is no failure, so its replacement does not wait. */
export function haltTask(context: ContainerStepContext, task: ContainerTask, text: string): void {
  const onlyHere = { text, hint: 'Deploy the stack again to start it.' };
  task.wasFoundStopped = true;
  beginTaskShutdown(context, task, { kind: 'interrupted', onlyHere, retryMs: 0 });
}

/** Inspects the task before confirming, because a busy daemon can report an exit seconds late. */
export function isStillUp(context: ContainerStepContext, id: TaskId): boolean | 'asked' {
  const task = context.state.tasks[id];
  if (task === undefined || task.phase === 'ending') return false;
  if (task.phase === 'preparing') return 'asked'; // restarting after a killed command
  const { look } = task;
  if (look === undefined) context.request({ type: 'look', task: id });
  if (look === 'up') delete task.look;
  else task.look = 'asked';
  return look === 'up' || 'asked';
}

/** Lists the parts of the spec that this runtime ignores or runs differently. */
function listAssumptions(spec: WorkloadSpec, runtime = 'Docker'): readonly string[] {
  const { unread, containers } = spec;
  return [
    ...listSurroundingsAssumptions(spec),
    ...unread.map((field) => `Task definition field ${field} is ignored with ${runtime}`),
    ...containers.flatMap(({ name, unread: fields }) =>
      fields.map(
        (field) =>
          `Field ${field} of container ${name} is ${field === 'environmentFiles' ? 'not fully applied' : 'ignored'} with ${runtime}`,
      ),
    ),
  ];
}

export function recordExit(task: ContainerTask, name: string, exit: ContainerExit): void {
  const container = getContainerState(task, name);
  container.status = 'stopped';
  if (task.because?.kind === 'interrupted') return; // The exit says nothing about the program.
  container.exitCode = exit.exitCode;
  container.reason ??= exit.outOfMemory ? OUT_OF_MEMORY : null;
  container.logTail = exit.logTail;
  if (exit.taskMemoryUse !== undefined) container.taskMemoryUse = exit.taskMemoryUse;
  if (exit.isPreStart) container.isPreStart = true;
  if (exit.preStartLine) container.preStartLine = exit.preStartLine;
  if (exit.onlyHere !== undefined) container.onlyHere = exit.onlyHere;
}

/** Only the failed container gets a reason. The others stop without one (ECS rule 6.14). */
export function failTaskStart(
  context: ContainerStepContext,
  task: ContainerTask,
  failure: ContainerStartFailure,
): void {
  if (task.phase === 'ending') return;
  getContainerState(task, failure.container).reason = failure.reason;
  const { container, reason, portTaken, onlyHere } = failure;
  recordFailure(context, task, { kind: 'start', container, reason });
  beginTaskShutdown(context, task, {
    kind: 'failed-to-start',
    reason,
    portTaken,
    ...(onlyHere && { onlyHere }),
  });
}

/** STOPPED is reported later, after all containers are removed. */
export function beginTaskShutdown(
  context: ContainerStepContext,
  task: ContainerTask,
  because: TaskStopCause,
): void {
  if (task.phase === 'ending') return;
  task.phase = 'ending';
  task.because = because;
  task.endsAtMs = context.nowMs;
  context.request({ type: 'end', task: task.spec.task });
}

export function completeTaskShutdown(
  context: ContainerStepContext,
  task: ContainerTask,
  stopped: { readonly [container: string]: ContainerExit },
): void {
  for (const [name, exit] of Object.entries(stopped)) {
    recordExit(task, name, exit);
    // `stop` ends a task without looking at it first.
    const hasCrashed = exit.hadExited && !isDeliberateExit(exit);
    if (!hasCrashed || !getContainerDefinition(task, name).essential) continue;
    removeProof(context.state, task);
    if (task.because?.kind === 'interrupted') recordCrash(context.state, task, name, exit);
  }
  for (const container of Object.values(task.containers)) container.status = 'stopped';
  const id = task.spec.task;
  delete context.state.tasks[id];
  const because = resolveStopCause(context, task);
  if (task.spec.owner === null && 'onlyHere' in because && because.onlyHere) {
    const { oneOffProblems = [] } = context.state;
    context.state.oneOffProblems = [
      ...oneOffProblems.slice(-KEPT_PROBLEMS),
      { task: id, onlyHere: because.onlyHere },
    ];
  }
  enqueue(context.state.seen, {
    type: 'stopped',
    task: id,
    because,
    containers: toTaskContainerViews(task),
  });
}

/** Adds details that are known only after all containers exit. */
function resolveStopCause(context: ContainerStepContext, task: ContainerTask): TaskStopCause {
  const because = assertDefined(task.because, 'a removed task has a stop cause');
  if (because.kind === 'interrupted') return because;
  if (because.kind === 'essential-exited') {
    return { ...because, othersTookMs: context.nowMs - (task.endsAtMs ?? context.nowMs) };
  }
  const isRelevant =
    because.kind === 'failed-to-start'
      ? ({ name }: ContainerDefinition) => because.reason.includes(` dependency [${name}] `)
      : createBlockerFilter(context, task);
  const relevant = task.spec.containers.filter(isRelevant);
  const problems = relevant.flatMap(({ name }) => getContainerState(task, name).onlyHere ?? []);
  const onlyHere =
    findCpuShortage(task) ?? problems.find((one) => one.explainsAnyCheck) ?? problems[0];
  return onlyHere === undefined ? because : { ...because, onlyHere };
}

/**
 * Matches containers that may have kept a task from becoming healthy: a pending dependency, or an
 * essential container that was not seen listening or may lack its content.
 */
function createBlockerFilter({ state }: ContainerStepContext, { spec, containers }: ContainerTask) {
  const waiting = spec.containers.filter(({ name }) => containers[name]?.startedAtMs === null);
  const awaited = waiting.flatMap(({ dependsOn }) =>
    dependsOn.map((dependency) => dependency.containerName),
  );
  return ({ name, image, essential }: ContainerDefinition) =>
    awaited.includes(name) ||
    (essential &&
      (!state.images?.[image]?.listens || containers[name]?.onlyHere?.explainsAnyCheck));
}

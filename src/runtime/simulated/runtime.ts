import type { TargetProbe } from '../../aws/elbv2/index.ts';
import {
  drainQueue,
  type TaskRuntime,
  type TaskSnapshot,
  type WorkloadSpec,
} from '../../aws/task-runtime/index.ts';
import {
  addMs,
  assertDefined,
  assertNever,
  enqueue,
  popDue,
  pushDue,
  type TaskId,
} from '../../base/common/index.ts';
import { scheduleHealth } from './container-health.ts';
import { toSimulatedContainerViews } from './container-views.ts';
import type { SimulatedRuntimeContext } from './context.ts';
import { acquireHostPorts } from './host-ports.ts';
import { canPullsVary, findDeniedImages } from './images.ts';
import {
  deprovisionTask,
  handleDependencyTimer,
  handleExitTimer,
  handleHealthTimer,
  removeSimulatedTask,
  startSimulatedTask,
  stopSimulatedTask,
} from './lifecycle.ts';
import type {
  RuntimeTimer,
  SimulatedContainer,
  SimulatedRuntimeState,
  SimulatedTask,
} from './state.ts';
import { simulateTargetCheck } from './target-checks.ts';

/**
 * Image behavior comes from the scenario, and status durations from the workload spec
 * (decisions.md#scheduler-details).
 */
export function createSimulatedRuntime(context: SimulatedRuntimeContext): TaskRuntime {
  const { state } = context;
  return {
    isOutcomeRepeatable: (group) => !canPullsVary(context, group),
    start: (spec) => scheduleStart(context, spec),
    stop: (task) => stopOnRequest(context, task),
    isStillUp: (task) => state.tasks[task]?.because === null,
    observations: () => drainQueue(state.seen),
  };
}

/** Simulated containers respond to load balancer health checks synchronously. */
export function createSimulatedProbe(context: SimulatedRuntimeContext): TargetProbe {
  return { send: (check) => simulateTargetCheck(context, check), takeResults: () => [] };
}

/** Fires all timers that are due. */
export function stepSimulatedRuntime(context: SimulatedRuntimeContext): void {
  for (;;) {
    const due = popDue(context.state.due, context.nowMs);
    if (due === undefined) return;
    const task = context.state.tasks[due.task];
    if (task !== undefined) handleTimer(context, task, due);
  }
}

function scheduleStart(context: SimulatedRuntimeContext, spec: WorkloadSpec): void {
  const { state, nowMs } = context;
  Object.assign(addTask(state, spec), findDeniedImages(context, spec));
  const { provisioningMs, activatingMs } = spec.times;
  const activatesAtMs = addMs(nowMs, provisioningMs);
  if (activatingMs > 0) pushDue(state.due, activatesAtMs, { type: 'activate', task: spec.task });
  pushDue(state.due, addMs(activatesAtMs, activatingMs), { type: 'begin', task: spec.task });
}

/**
 * Continues a task from another runtime. Running containers keep running until they are stopped. A
 * task that was still starting starts over.
 */
export function adoptTask(
  context: SimulatedRuntimeContext,
  { spec, phase, containers }: TaskSnapshot,
): void {
  if (phase === 'starting') return scheduleStart(context, spec);
  const task = addTask(context.state, spec);
  task.isRunning = true;
  for (const definition of spec.containers) {
    const container = assertDefined(
      task.containers[definition.name],
      'every defined container has state',
    );
    const observed = containers.find(({ name }) => name === definition.name);
    if (observed === undefined) continue;
    const { exitCode, reason, healthStatus = 'UNKNOWN' } = observed;
    const status = observed.lastStatus === 'RUNNING' ? 'running' : 'stopped';
    const started = { startedAtMs: context.nowMs, restartedAtMs: context.nowMs, starts: 1 };
    Object.assign(container, { status, exitCode, reason, healthStatus, ...started });
    if (status === 'running' && healthStatus !== 'HEALTHY') {
      scheduleHealth(context, task, definition, container);
    }
  }
  acquireHostPorts(context, task);
  if (phase === 'stopping') stopOnRequest(context, task.id);
}

function addTask(state: SimulatedRuntimeState, spec: WorkloadSpec): SimulatedTask {
  state.definitions[spec.taskDefinition] ??= spec.containers;
  const task: SimulatedTask = {
    id: spec.task,
    service: spec.owner,
    taskDefinition: spec.taskDefinition,
    host: spec.host,
    ...(spec.hostCount !== undefined && { hostCount: spec.hostCount }),
    sharesHostPorts: spec.sharesHostPorts,
    networkMode: spec.networkMode,
    platform: spec.instancePlatform ?? spec.platform,
    ...(spec.runsAnywhere && { runsAnywhere: spec.runsAnywhere }),
    memoryMebibytes: spec.memoryMebibytes ?? null,
    times: spec.times,
    refusals: spec.refusals,
    refused: 0,
    containers: Object.fromEntries(
      spec.containers.map(({ name }) => [name, createWaitingContainer()]),
    ),
    isRunning: false,
    because: null,
  };
  state.tasks[task.id] = task;
  return task;
}

function createWaitingContainer(): SimulatedContainer {
  return {
    status: 'waiting',
    exitCode: null,
    reason: null,
    healthStatus: 'UNKNOWN',
    startedAtMs: null,
    restartedAtMs: null,
    starts: 0,
  };
}

function handleTimer(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  due: RuntimeTimer,
): void {
  if (due.type === 'ended') return deprovisionTask(context, task);
  if (due.type === 'gone') return removeSimulatedTask(context, task);
  if (task.because !== null) return;
  switch (due.type) {
    case 'activate':
      return reportActivating(context, task);
    case 'begin':
      return startSimulatedTask(context, task);
    case 'exit':
      return handleExitTimer(context, task, due);
    case 'health':
      return handleHealthTimer(context, task, due);
    case 'dependency-timeout':
      return handleDependencyTimer(context, task, due.container);
    default:
      return assertNever(due);
  }
}

/** Images are pulled and containers are created in ACTIVATING (ECS rule 6.2). */
function reportActivating(context: SimulatedRuntimeContext, task: SimulatedTask): void {
  enqueue(context.state.seen, {
    type: 'status',
    task: task.id,
    lastStatus: 'ACTIVATING',
    containers: toSimulatedContainerViews(context, task),
  });
}

function stopOnRequest(context: SimulatedRuntimeContext, id: TaskId): void {
  const task = context.state.tasks[id];
  if (task !== undefined && task.because === null)
    stopSimulatedTask(context, task, { kind: 'asked-to-stop' });
}

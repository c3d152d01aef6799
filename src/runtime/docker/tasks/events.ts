import {
  type ContainerHealth,
  getContainerDefinition,
  type TrackedTask,
  toContainerName,
  toPauseName,
} from '../../containers/index.ts';
import { inspectContainer } from '../client/containers.ts';
import type { DieEvent } from '../client/events.ts';
import type { DockerContext } from '../context.ts';
import { createNetworkLostFailure } from './start-failure.ts';
import { createExitEvent } from './stop.ts';
import { waitForCpu } from './task-cpu.ts';
import { waitForSteadyMemory } from './task-memory.ts';

/** Inspects the running containers and reports missed exits. */
export async function checkLiveness(context: DockerContext, tracked: TrackedTask): Promise<void> {
  await waitForCpu(tracked);
  await waitForSteadyMemory(context, tracked);
  await reportExits(context, tracked);
  if (!tracked.ending.signal.aborted) {
    context.emit(tracked.env, { type: 'liveness-checked', task: tracked.task.spec.task });
  }
}

export async function reportExits(context: DockerContext, tracked: TrackedTask): Promise<void> {
  for (const [container, { status }] of Object.entries(tracked.task.containers)) {
    if (status === 'running') await emitExit(context, tracked, container);
  }
}

/** Emits an exit after the matching start. A stopping task reports its own exits. */
export async function emitExit(
  context: DockerContext,
  tracked: TrackedTask,
  container: string,
  event?: DieEvent,
): Promise<void> {
  const hasStarted = await tracked.starts.get(container); // undefined if adopted
  if (hasStarted === false || tracked.ending.signal.aborted) return;
  const name = toContainerName(context.home, tracked.task.spec.task, container);
  const inspected = await inspectContainer(context.daemon, name);
  // A frozen container does no work, and no health check may show that.
  if (inspected?.isPaused && event === undefined)
    return context.emit(tracked.env, { type: 'halted', task: tracked.task.spec.task });
  // The event may belong to an earlier container with the same name.
  const isAnother =
    inspected !== undefined &&
    (inspected.isRunning || (event?.id ?? inspected.id) !== inspected.id);
  if (isAnother) return;
  const exit = await createExitEvent(context, tracked.task, container, event?.exitCode);
  if (exit.type === 'container-ended' && exit.outOfMemory) reportCpuCount(context, tracked);
  context.emit(tracked.env, exit);
}

/** Servers often start a worker for each CPU, and a Fargate task sees at least two. */
function reportCpuCount(context: DockerContext, { env, task: { spec } }: TrackedTask): void {
  const { cpus } = context.daemon.info;
  if (!spec.onFargate || cpus <= Math.max(2, (spec.cpuUnits ?? 0) / 1024)) return;
  const text = `The memory use of containers does not depend on the number of CPUs (they see ${cpus} here, and fewer on Fargate)`;
  context.emit(env, { type: 'assumed', task: spec.task, text });
}

/** Emits health after the start. Only checks in the task definition count (ECS rule 6.32). */
export async function inspectHealth(
  context: DockerContext,
  tracked: TrackedTask,
  container: string,
): Promise<void> {
  await tracked.starts.get(container);
  const name = toContainerName(context.home, tracked.task.spec.task, container);
  const inspected = await inspectContainer(context.daemon, name);
  if (inspected !== undefined) emitHealth(context, tracked, container, inspected);
}

export function emitHealth(
  context: DockerContext,
  tracked: TrackedTask,
  container: string,
  { health }: { readonly health?: ContainerHealth },
): void {
  const { task } = tracked.task.spec;
  const hasHealthCheck = getContainerDefinition(tracked.task, container).healthCheck !== undefined;
  if (!health || !hasHealthCheck || tracked.ending.signal.aborted) return;
  const output = context.values.mask?.(health.output) ?? health.output;
  context.emit(tracked.env, { type: 'container-health', task, container, ...health, output });
}

/** Fails an awsvpc task whose pause container is no longer running. */
export async function checkPauseContainer(
  context: DockerContext,
  tracked: TrackedTask,
): Promise<void> {
  const { spec, phase } = tracked.task;
  const [first] = spec.containers;
  if (spec.networkMode !== 'awsvpc' || phase !== 'up' || first === undefined) return;
  const pause = await inspectContainer(context.daemon, toPauseName(context.home, spec.task));
  if (pause?.isRunning === true || tracked.ending.signal.aborted) return;
  context.emit(tracked.env, {
    type: 'start-failed',
    task: spec.task,
    ...createNetworkLostFailure(first.name),
  });
}

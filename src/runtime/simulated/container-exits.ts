import {
  type ContainerDefinition,
  groupByStopOrder,
  OUT_OF_MEMORY,
  SIGKILL_EXIT_CODE,
  SIGTERM_EXIT_CODE,
  STOP_TIMEOUT_SECONDS,
} from '../../aws/task-runtime/index.ts';
import { addMs, type EpochMs } from '../../base/common/index.ts';
import type { ImageBehavior } from '../../input/scenario/index.ts';
import { getTaskContainers, type SimulatedRuntimeContext } from './context.ts';
import { isPlatformMismatch, lookUpBehavior } from './images.ts';
import type { SimulatedContainer, SimulatedTask } from './state.ts';

interface ScheduledExit {
  readonly afterMs: number;
  readonly code: number;
  readonly outOfMemory: boolean;
}

/** Returns how and when after its start a process exits on its own, if it ever does. */
export function predictExit(
  { memoryMebibytes }: ContainerDefinition,
  image: ImageBehavior,
  task: SimulatedTask,
): ScheduledExit | undefined {
  if (isPlatformMismatch(image, task)) return { afterMs: 0, code: 1, outOfMemory: false };
  const { exits, memory } = image;
  const limit = (memory?.taskUse ? undefined : memoryMebibytes) ?? task.memoryMebibytes;
  const isKilled = memory !== undefined && limit !== null && memory.mebibytes > limit;
  if (isKilled && (exits === undefined || memory.afterMs < exits.afterMs)) {
    return { afterMs: memory.afterMs, code: SIGKILL_EXIT_CODE, outOfMemory: true };
  }
  return exits && { ...exits, outOfMemory: false };
}

/**
 * Stops the containers in reverse dependency order with SIGTERM, then SIGKILL after the stop
 * timeout (ECS rules 6.9, 6.22). Exit codes are set immediately, because nothing can change them.
 *
 * @returns the time at which the last container exits
 */
export function stopContainers(context: SimulatedRuntimeContext, task: SimulatedTask): EpochMs {
  let atMs = context.nowMs;
  for (const wave of groupByStopOrder(getTaskContainers(context, task))) {
    const signaledAtMs = atMs;
    for (const definition of wave) {
      const container = task.containers[definition.name];
      if (container?.status === 'running') {
        const endsAtMs = stopContainer(context, task, { definition, container, signaledAtMs });
        if (endsAtMs > atMs) atMs = endsAtMs;
      }
    }
  }
  for (const container of Object.values(task.containers)) container.status = 'stopped';
  return atMs;
}

interface StopRequest {
  readonly definition: ContainerDefinition;
  readonly container: SimulatedContainer;
  readonly signaledAtMs: EpochMs;
}

/** Returns the exit time. The process may exit on its own before it is stopped. */
function stopContainer(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  { definition, container, signaledAtMs }: StopRequest,
): EpochMs {
  const image = lookUpBehavior(context, task, definition).behavior;
  const { afterMs, code } = image.stops ?? { afterMs: 0, code: SIGTERM_EXIT_CODE };
  const timeoutMs = (definition.stopTimeoutSeconds ?? STOP_TIMEOUT_SECONDS) * 1000;
  const stopsAtMs = addMs(signaledAtMs, Math.min(afterMs, timeoutMs));
  const exit = predictExit(definition, image, task);
  const endsAtMs = exit && addMs(container.restartedAtMs ?? signaledAtMs, exit.afterMs);
  if (exit !== undefined && endsAtMs !== undefined && endsAtMs < stopsAtMs) {
    container.exitCode = exit.code;
    if (exit.outOfMemory) container.reason = OUT_OF_MEMORY;
    return endsAtMs;
  }
  container.exitCode = afterMs > timeoutMs ? SIGKILL_EXIT_CODE : code;
  return stopsAtMs;
}

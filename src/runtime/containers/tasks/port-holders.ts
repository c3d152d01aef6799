import { setTimeout as sleep } from 'node:timers/promises';
import { formatPortInUseError } from '../../../aws/task-runtime/index.ts';
import type { TrackedTask } from '../context.ts';
import { findSharedHostProblem, isHeldByTask, listStaticHostPorts } from '../host-ports.ts';
import { createStartError } from './start-failure.ts';

const POLL_MS = 50;

/**
 * Calls `start` when no stopping task has the task's static host ports. ECS would not place the task
 * before that, and would count no failure.
 */
export async function startAfterPortRelease(
  { task, others, ending, closing }: TrackedTask,
  start: () => Promise<void>,
): Promise<void> {
  const ports = listStaticHostPorts(task);
  const listStopping = () => others().filter((other) => other.task.phase === 'ending');
  while (ports.some((port) => isHeldByTask(port, listStopping()))) {
    await sleep(POLL_MS, undefined, { signal: closing });
    if (ending.signal.aborted) return;
  }
  return start();
}

/**
 * Fails a task whose static host port belongs to another task on its container instance. Call it
 * first when preparing a task whose ports the engine does not bind.
 */
export function requireHostPorts(
  tracked: Pick<TrackedTask, 'env' | 'task' | 'refused' | 'others'>,
): void {
  const { env, task } = tracked;
  const ports = listStaticHostPorts(task);
  if (!task.spec.sharesHostPorts || ports.length === 0) return;
  const neighbors = tracked
    .others()
    .filter((other) => other.env === env && other.task.spec.host === task.spec.host);
  for (const definition of task.spec.containers) {
    const own = listStaticHostPorts({ ...task, spec: { ...task.spec, containers: [definition] } });
    const taken = own.find((port) => isHeldByTask(port, neighbors));
    if (taken === undefined) continue;
    tracked.refused.push(...ports);
    const reason = formatPortInUseError(definition.name, taken.port);
    throw createStartError(
      definition.name,
      reason,
      findSharedHostProblem(task, taken.port, neighbors),
      true,
    );
  }
}

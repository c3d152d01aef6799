import { formatPortInUseError } from '../../../aws/task-runtime/index.ts';
import {
  createStartError,
  isHeldByTask,
  listStaticHostPorts,
  type TrackedTask,
} from '../../containers/index.ts';

/**
 * Fails a task whose static host port belongs to another task on its container instance. Pods open
 * no host ports, so the cluster would not notice. Call it as soon as the task is tracked.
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
    throw createStartError(definition.name, reason, undefined, true);
  }
}

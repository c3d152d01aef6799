import { reportAssumption } from '../../../aws/task-runtime/index.ts';
import type { ContainerStepContext } from '../context.ts';
import type { ContainerTask, HostFindings } from '../state.ts';
import { getContainerState } from './container-views.ts';

/** Replaces the findings of the container's previous check, which it may have failed while starting. */
export function recordHostFindings(
  { state }: ContainerStepContext,
  task: ContainerTask,
  name: string,
  { assumed, rejectedHost, unavailable }: HostFindings,
): void {
  if (assumed !== undefined) reportAssumption(state, assumed);
  const container = getContainerState(task, name);
  delete container.rejectedHost;
  delete container.unknownHost;
  if (rejectedHost !== undefined) container.rejectedHost = rejectedHost;
  if (unavailable !== undefined) container.unknownHost = unavailable;
}

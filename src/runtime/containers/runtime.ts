import type { TargetProbe } from '../../aws/elbv2/index.ts';
import { drainQueue, type TaskRuntime } from '../../aws/task-runtime/index.ts';
import { popDue } from '../../base/common/index.ts';
import type { ContainerStepContext, TaskConfigurer } from './context.ts';
import type { ContainerTaskEvent } from './state.ts';
import { describeTaskSigns, requestTargetCheck } from './target-checks.ts';
import { applyTaskEvent } from './tasks/apply-event.ts';
import { handleDependencyTimeout } from './tasks/container-lifecycle.ts';
import { recordFailure } from './tasks/failures.ts';
import { isStillUp, startContainerTask, stopContainerTask } from './tasks/lifecycle.ts';

/** Runs tasks as Docker containers in real time. */
export function createContainerRuntime(
  context: ContainerStepContext,
  configure?: TaskConfigurer,
): TaskRuntime {
  const { tasks } = context.state;
  return {
    isOutcomeRepeatable: () => false,
    hasQueuedTasks: (deployment) =>
      Object.values(tasks).some(
        ({ spec, isQueued }) => isQueued && spec.labels['deployment'] === deployment,
      ),
    describeFailure: (id) => tasks[id] && describeTaskSigns(tasks[id]),
    start: (spec) => startContainerTask(context, spec, configure),
    stop(id) {
      const task = tasks[id];
      const { activity, evidence } = task === undefined ? {} : describeTaskSigns(task);
      if (task && activity === 'idle' && evidence !== undefined) task.hasFailedEarly = true;
      stopContainerTask(context, id);
    },
    reportUnhealthy(id) {
      const task = tasks[id];
      if (task?.phase === 'up') recordFailure(context, task, { kind: 'check' });
    },
    isStillUp: (task) => isStillUp(context, task),
    observations: () => drainQueue(context.state.seen),
  };
}

/** Sends load balancer health checks to published ports. Results arrive asynchronously. */
export function createContainerProbe(context: ContainerStepContext): TargetProbe {
  return {
    isRealTime: true,
    send(check) {
      const { path, protocol } = check.request;
      const task = context.state.tasks[check.task];
      if (task !== undefined && protocol !== 'TCP' && !task.checkedPaths?.includes(path))
        task.checkedPaths = [...(task.checkedPaths ?? []), path];
      return requestTargetCheck(context, check);
    },
    takeResults: () => drainQueue(context.state.answers),
  };
}

/** Applies driver events, then expired dependency timeouts. */
export function stepContainerRuntime(
  context: ContainerStepContext,
  events: readonly ContainerTaskEvent[],
): void {
  for (const event of events) applyTaskEvent(context, event);
  for (;;) {
    const due = popDue(context.state.due, context.nowMs);
    if (due === undefined) return;
    handleDependencyTimeout(context, due.task, due.container);
  }
}

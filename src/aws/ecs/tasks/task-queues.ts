import { createQueue, dequeue, enqueue, type TaskId } from '../../../base/common/index.ts';
import type {
  DeploymentTasks,
  EcsState,
  StoppablePhase,
  TaskCounts,
  TaskPhase,
  TaskQueues,
  TaskState,
} from '../model.ts';

const COMPACTION_THRESHOLD = 64;

export function createTaskQueues(): TaskQueues {
  return {
    counts: { starting: 0, running: 0, counting: 0, unhealthy: 0, stopping: 0 },
    queues: {
      starting: createQueue(),
      running: createQueue(),
      counting: createQueue(),
      unhealthy: createQueue(),
    },
  };
}

export function enterPhase(state: EcsState, deployment: DeploymentTasks, task: TaskState): void {
  for (const tasks of getQueues(deployment, task)) addToPhase(state, tasks, task);
}

export function leavePhase(deployment: DeploymentTasks, task: TaskState, phase: TaskPhase): void {
  for (const { counts } of getQueues(deployment, task)) counts[phase] -= 1;
}

function getQueues(
  deployment: DeploymentTasks,
  { leaves: isDraining }: TaskState,
): readonly TaskQueues[] {
  const { leaving } = deployment;
  return isDraining && leaving !== null ? [deployment, leaving] : [deployment];
}

function addToPhase(state: EcsState, tasks: TaskQueues, { id, phase }: TaskState): void {
  tasks.counts[phase] += 1;
  if (phase !== 'stopping') enqueueTask(state, tasks, phase, id);
}

/** Compacts the queue once most of its entries are tasks that have left the phase. */
function enqueueTask(state: EcsState, tasks: TaskQueues, phase: StoppablePhase, id: TaskId): void {
  const queue = tasks.queues[phase];
  enqueue(queue, id);
  const waiting = queue.items.length - queue.head;
  if (waiting <= COMPACTION_THRESHOLD || waiting <= 2 * tasks.counts[phase]) return;
  queue.items = queue.items
    .slice(queue.head)
    .filter((taskId) => state.tasks[taskId]?.phase === phase);
  queue.head = 0;
}

export function setTaskDraining(
  state: EcsState,
  deployment: DeploymentTasks,
  task: TaskState,
  isDraining: boolean,
): void {
  if (task.leaves === isDraining) return;
  task.leaves = isDraining;
  deployment.leaving ??= createTaskQueues();
  if (isDraining) return addToPhase(state, deployment.leaving, task);
  deployment.leaving.counts[task.phase] -= 1;
  // The task may have been skipped and dequeued while its instance was draining.
  if (task.phase !== 'stopping') enqueueTask(state, deployment, task.phase, task.id);
}

export function countNonDraining({ counts, leaving }: DeploymentTasks): TaskCounts {
  if (leaving === null) return counts;
  const staying = { ...counts };
  for (const phase of Object.keys(counts) as TaskPhase[]) staying[phase] -= leaving.counts[phase];
  return staying;
}

/** Dequeues up to `count` tasks in a phase, oldest first, preferring draining instances. */
export function takeOldestTasks(
  state: EcsState,
  deployment: DeploymentTasks,
  phase: StoppablePhase,
  count: number,
  which: 'all' | 'leaving' | 'staying' = 'all',
): TaskState[] {
  const { leaving } = deployment;
  const first =
    which === 'staying' || leaving === null ? [] : dequeueTasks(state, leaving, phase, count, true);
  if (which === 'leaving') return first;
  return [...first, ...dequeueTasks(state, deployment, phase, count - first.length, false)];
}

/** A task whose instance was reactivated may be queued twice. */
function dequeueTasks(
  state: EcsState,
  { queues }: TaskQueues,
  phase: StoppablePhase,
  count: number,
  isDraining: boolean,
): TaskState[] {
  const taken = new Set<TaskState>();
  while (taken.size < count) {
    const id = dequeue(queues[phase]);
    if (id === undefined) break;
    const task = state.tasks[id];
    if (task?.phase === phase && task.leaves === isDraining) taken.add(task);
  }
  return [...taken];
}

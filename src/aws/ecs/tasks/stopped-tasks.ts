import { addMs, HOUR_MS, MINUTE_MS } from '../../../base/common/index.ts';
import { append, maskNumbers, type TaskView } from '../../../base/events/index.ts';
import type { EcsContext } from '../context.ts';
import { releasePlacement } from '../instances/task-placement.ts';
import type { ServiceState, TaskState, TaskStop } from '../model.ts';
import { findOwningService, removeTask } from '../state.ts';
import { toTaskView } from '../views/snapshots.ts';

const SAMPLE_SIZE = 3;
const RETENTION_MS = HOUR_MS; // ECS rule 6.5

/** Releases a STOPPED task's capacity, records the event and retains the task as a sample. */
export function finishTask(context: EcsContext, task: TaskState, stop: TaskStop): void {
  const { state, nowMs, record, env } = context;
  const service = findOwningService(state, task);
  releasePlacement(context, task);
  removeTask(state, task);
  append(record, {
    type: 'ecs-task-stopped',
    atMs: nowMs,
    service: task.service,
    deployment: task.deployment,
    task: task.id,
    stopCode: stop.code,
    stoppedReason: stop.reason,
    ...(stop.essentialExit !== undefined && { essentialExit: stop.essentialExit }),
  });
  pruneStoppedTasks(context);
  const isOrphan = service === undefined && task.service !== null;
  if (isOrphan) return;
  state.stoppedTasks[task.id] = { ...task, lastStatus: 'STOPPED', stop, stoppedAtMs: nowMs };
  if (service === undefined) return;
  const view: TaskView = { ...toTaskView(task, env), lastStatus: 'STOPPED', stoppedAtMs: nowMs };
  const dropped = addToSample(service, toStopCauseKey(view), view);
  if (dropped !== undefined) delete state.stoppedTasks[dropped.taskId];
}

/** Scans at most once a minute. Relies on tasks being stored in the order they stopped. */
function pruneStoppedTasks({ state, nowMs }: EcsContext): void {
  state.forgetsStopsAtMs ??= addMs(nowMs, RETENTION_MS);
  if (state.forgetsStopsAtMs >= nowMs) return;
  state.forgetsStopsAtMs = addMs(nowMs, MINUTE_MS);
  for (const { id, stoppedAtMs } of Object.values(state.stoppedTasks)) {
    if (addMs(stoppedAtMs, RETENTION_MS) >= nowMs) return;
    delete state.stoppedTasks[id];
  }
}

/** Removes expired samples when a new deployment starts. */
export function pruneStoppedGroups(context: EcsContext, service: ServiceState): void {
  for (const [cause, group] of Object.entries(service.stopped)) {
    const newest = (group.last.at(-1) ?? group.first.at(-1))?.stoppedAtMs ?? 0;
    if (newest + RETENTION_MS < context.nowMs) delete service.stopped[cause];
  }
}

/** Returns the evicted task, if any. */
function addToSample(service: ServiceState, cause: string, task: TaskView): TaskView | undefined {
  const group = service.stopped[cause] ?? { count: 0, first: [], last: [] };
  service.stopped[cause] = group;
  group.count += 1;
  const end = group.first.length < SAMPLE_SIZE ? group.first : group.last;
  end.push(task);
  return group.last.length > SAMPLE_SIZE ? group.last.shift() : undefined;
}

/** Groups tasks by deployment, stop code, exit codes and reason, ignoring numbers in the reason. */
export function toStopCauseKey({
  deployment,
  stopCode,
  stoppedReason,
  containers,
}: TaskView): string {
  const exits = containers.map(({ name, exitCode }) => `${name}:${exitCode}`).join(',');
  return [deployment, stopCode, exits, maskNumbers(stoppedReason ?? '')].join(' ');
}

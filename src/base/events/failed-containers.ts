/** Selects the tasks and containers whose output explains a failure. */
import { findErrorLines } from '../common/index.ts';
import type { EventRecord } from './record.ts';
import type { ContainerView, ServiceView, TaskView } from './service-view.ts';

/** Null for a container that has not exited, and the usual results of a request to stop. */
const STOP_EXIT_CODES: readonly (number | null)[] = [null, 0, 137, 143];
const FAILED_CHECKS = /^Task failed .*health checks/;
const PROXY_ERROR = /upstream|bad gateway|\b50[24]\b/i;

export function hasFailedChecks({ stoppedReason }: Pick<TaskView, 'stoppedReason'>): boolean {
  return FAILED_CHECKS.test(stoppedReason ?? '');
}

/** Whether a task stopped because it failed, and not because it was replaced or scaled in. */
export function isFailedTask(task: {
  readonly stopCode: string | null;
  readonly stoppedReason: string | null;
}): boolean {
  const { stopCode } = task;
  return (
    stopCode === 'EssentialContainerExited' ||
    stopCode === 'TaskFailedToStart' ||
    hasFailedChecks(task)
  );
}

/**
 * Lists the containers that made a task fail, as opposed to those that ECS stopped afterward.
 * Returns all of them if nothing distinguishes them.
 */
export function listFailedContainers({
  containers,
  stoppedBy,
}: TaskView): readonly ContainerView[] {
  const named = containers.filter(({ name }) => stoppedBy?.includes(name));
  const isProxy = named.some(({ logTail }) => logTail.some((line) => PROXY_ERROR.test(line)));
  const hasError = ({ logTail }: ContainerView) => findErrorLines(logTail).length > 0;
  // A proxy fails because of the container behind it.
  const behind = containers.filter((one) => isProxy && !named.includes(one) && hasError(one));
  if (named.length > 0) return [...named, ...behind];
  const flagged = containers.filter(
    (one) => one.healthStatus === 'UNHEALTHY' || one.reason !== null,
  );
  if (flagged.some(({ exitCode }) => exitCode !== null)) return flagged;
  // A container that never started may have waited for one that crashed.
  const failed = containers.filter(
    (one) => flagged.includes(one) || !STOP_EXIT_CODES.includes(one.exitCode),
  );
  return failed.length > 0 ? failed : containers;
}

/**
 * Tasks that stopped before the operation say nothing about a deployment that it started. In
 * containers, neither do those of a deployment that has ended. Evidence from AWS needs them.
 */
export function omitEarlierTasks(view: ServiceView, record: EventRecord): ServiceView {
  const sinceMs = record.startedAtMs ?? record.entries[0]?.atMs ?? 0;
  const started = view.deployments.filter(({ createdAtMs }) => createdAtMs >= sinceMs);
  if (started.length === 0 && record.startedAtMs === undefined) return view;
  const current = started.length > 0 ? started : view.deployments;
  // A command finds the crash of a container only when it starts, however long ago that was.
  const isOldFailure = (task: TaskView) => record.startedAtMs !== undefined && isFailedTask(task);
  const tasks = view.tasks.filter(
    (task) =>
      current.some(({ id }) => id === task.deployment) ||
      ((task.stoppingAtMs ?? task.stoppedAtMs ?? Number.POSITIVE_INFINITY) > sinceMs &&
        !isOldFailure(task)),
  );
  return { ...view, tasks };
}

/** Keeps a record from repeating every task that earlier operations have replaced. */
export function omitEarlierSoundTasks(view: ServiceView, record: EventRecord): ServiceView {
  const own = new Set(omitEarlierTasks(view, record).tasks);
  return { ...view, tasks: view.tasks.filter((task) => own.has(task) || isFailedTask(task)) };
}

import { HANG_THRESHOLD, IDLE_MS } from '../../analysis/evidence/index.ts';
import type { Aws } from '../../base/sdk/index.ts';
import type { RemoteService } from './stack-services.ts';
import type { StackSnapshot } from './stack-snapshot.ts';
import { flattenStacks, isInProgress, parseTime, type RemoteStack } from './stack-tree.ts';

/**
 * - `ended`: the operation is over.
 * - `lost`: it is still running, but can only fail.
 * - `stuck`: a service has failed for too long for the problem to be transient.
 * - `open`: it can still succeed.
 */
export type Outlook = 'ended' | 'lost' | 'stuck' | 'open';

export function assessDeployment({ root, services, atMs }: StackSnapshot): Outlook {
  if (!isInProgress(root.description)) return 'ended';
  // A failure during the cleanup does not fail the update.
  if (root.description.StackStatus === 'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS') return 'open';
  const awaited = services.filter(({ isAwaited }) => isAwaited);
  const startedAtMs = parseTime(root.events.at(-1)?.Timestamp);
  const hasTripped = ({ description }: RemoteService) =>
    description?.deployments?.some(
      ({ rolloutState, createdAt }) =>
        rolloutState === 'FAILED' && parseTime(createdAt) >= startedAtMs,
    );
  if (flattenStacks(root).some(hasFailed) || awaited.some(hasTripped)) return 'lost';
  return awaited.some((service) => isStuck(service, atMs)) ? 'stuck' : 'open';
}

function hasFailed({ description, events }: RemoteStack): boolean {
  return (
    (/ROLLBACK/.test(description.StackStatus ?? '') && isInProgress(description)) ||
    events.some((event) => /^(CREATE|UPDATE)_FAILED$/.test(event.ResourceStatus ?? ''))
  );
}

function isStuck(service: RemoteService, nowMs: number): boolean {
  const { primary, own, isRecovering } = inspectDeployment(service, nowMs);
  if (primary === undefined || primary.rolloutState === 'COMPLETED' || isRecovering) return false;
  const lastLaunchMs = Math.max(...[primary, ...own].map((item) => parseTime(item.createdAt)));
  return keepsFailing(service, nowMs) || nowMs - lastLaunchMs >= IDLE_MS;
}

/** Whether the tasks of the newest deployment have failed several times, and none has recovered. */
export function keepsFailing(service: RemoteService, nowMs: number): boolean {
  const { failed, isRecovering } = inspectDeployment(service, nowMs);
  return !isRecovering && countRounds(failed) >= HANG_THRESHOLD;
}

function inspectDeployment({ description, tasks }: RemoteService, nowMs: number) {
  const primary = description?.deployments?.find(({ status }) => status === 'PRIMARY');
  const isWanted = primary !== undefined && primary.desiredCount !== 0;
  const own = tasks.filter(({ startedBy }) => isWanted && startedBy === primary.id);
  const failed = own.filter(hasTaskFailed);
  // A task that has run for longer than any that failed may be the recovery.
  const lifetimeMs = Math.max(
    ...failed.map((task) => readStopTime(task) - parseTime(task.createdAt)),
  );
  const hasOutlived = (task: Aws.Task) =>
    task.desiredStatus !== 'STOPPED' &&
    task.lastStatus === 'RUNNING' &&
    nowMs - parseTime(task.createdAt) > lifetimeMs;
  return { primary, own, failed, isRecovering: failed.length > 0 && own.some(hasOutlived) };
}

function hasTaskFailed(task: Aws.Task): boolean {
  return (
    /^(TaskFailedToStart|EssentialContainerExited)$/.test(task.stopCode ?? '') ||
    /health checks/.test(task.stoppedReason ?? '')
  );
}

function readStopTime(task: Aws.Task): number {
  const times = [task.executionStoppedAt, task.stoppingAt, task.stoppedAt].map(parseTime);
  return Math.min(...times.filter(Number.isFinite));
}

/** Tasks that ran at the same time count as one failure. */
function countRounds(newestFirst: readonly Aws.Task[]): number {
  let rounds = 0;
  let endMs = Number.NEGATIVE_INFINITY;
  for (const task of newestFirst.toReversed()) {
    if (parseTime(task.createdAt) < endMs) continue;
    rounds += 1;
    endMs = readStopTime(task);
  }
  return rounds;
}

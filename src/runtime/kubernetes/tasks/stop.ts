import type { V1Pod } from '@kubernetes/client-node';
import { groupByStopOrder, STOP_TIMEOUT_SECONDS } from '../../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../../base/common/index.ts';
import {
  type ContainerExit,
  findLocalCause,
  isCheckedOnWrongPort,
  LABEL,
  type TargetAccess,
  type TrackedTask,
} from '../../containers/index.ts';
import { describeRejection, findClusterProblem } from '../cluster-problems.ts';
import type { EngineContext } from '../context.ts';
import { toDnsLabel, toLabelValue, toPodName } from '../names.ts';
import { readLogTail } from './exits.ts';
import { toExit } from './pod-events.ts';
import { hasExited, hasStarted, waitForPod } from './pod-status.ts';

/** How long after the grace period a kubelet may take to report, before its node counts as lost. */
const REPORT_LIMIT_MS = 30 * SECOND_MS;
/** Makes an image name invalid, so that the kubelet cannot start a replacement for its container. */
const STOPPED_SUFFIX = ':STOPPED:';

type Exits = { [container: string]: ContainerExit };

export async function stopAndRemoveTask(
  context: EngineContext,
  targets: TargetAccess,
  tracked: TrackedTask,
): Promise<void> {
  const { cluster, home, pods } = context;
  const { spec, because } = tracked.task;
  const pod = pods.find(toPodName(home, spec.task));
  let stopped: Exits = {};
  if (pod !== undefined && because?.kind === 'interrupted') await cluster.remove('pods', pod, 0);
  else if (pod !== undefined) stopped = await stopPod(context, targets, tracked, pod);
  const secrets = await cluster.list('secrets', toTaskSelector(tracked));
  await Promise.all(secrets.map((secret) => cluster.remove('secrets', secret)));
  context.emit(tracked.env, { type: 'task-gone', task: spec.task, stopped });
}

export function toTaskSelector({ task }: TrackedTask): string {
  return `${LABEL.task}=${toLabelValue(task.spec.task)}`;
}

/** Returns the exits of the containers that were running. */
async function stopPod(
  context: EngineContext,
  targets: TargetAccess,
  tracked: TrackedTask,
  pod: V1Pod,
): Promise<Exits> {
  const { task, closing } = tracked;
  const running = Object.entries(task.containers)
    .filter(
      ([name, { status }]) =>
        status === 'running' || (status === 'starting' && hasStarted(pod, name)),
    )
    .map(([name]) => name);
  const [first = ''] = running;
  const readTable = () => targets.readSocketTable(task, first, closing);
  const isMisconfigured = await isCheckedOnWrongPort(
    task,
    task.containers[first]?.healthOutput ?? '',
    readTable,
  );
  let last = pod;
  const unsubscribe = context.pods.subscribe((changed) => {
    if (changed.metadata?.uid === pod.metadata?.uid) last = changed;
  });
  try {
    const outcome = task.hasFailedEarly
      ? 'skipped'
      : await stopInOrder(context, tracked, pod, running);
    const isLost = outcome === 'lost';
    const logs = await Promise.all(
      running.map((name) => (isLost ? [] : readLogTail(context, task, name))),
    );
    const graceSeconds = outcome === 'refused' ? getGraceSeconds(pod) : 1;
    await removePod(context, tracked, last, isLost ? 0 : graceSeconds);
    const mayBeUnhealthy = task.because?.kind === 'asked-to-stop' && running.length > 0;
    const { findLoss, findLateName } = context.outages;
    const outage = mayBeUnhealthy
      ? ((await findLoss(task.spec.task)) ?? (await findLateName(task.spec.task, logs.flat())))
      : undefined;
    const exits = running.map((name, index) => {
      const exit = { ...toExit(last, name), logTail: logs[index] ?? [] };
      const cause = findLocalCause(name, exit, task) ?? outage;
      const onlyHere = isMisconfigured && !cause?.explainsAnyCheck ? undefined : cause;
      return [name, { ...exit, ...(onlyHere && { onlyHere }) }];
    });
    return Object.fromEntries(exits);
  } finally {
    unsubscribe();
  }
}

/**
 * Stops each container after those that depend on it (ECS rule 6.22), and keeps the pod for its logs.
 * The kubelet stops one container when its image changes, and all of them at the pod's deadline.
 */
async function stopInOrder(
  { cluster, pods }: EngineContext,
  { task, closing }: TrackedTask,
  pod: V1Pod,
  running: readonly string[],
): Promise<'stopped' | 'refused' | 'lost'> {
  const name = pod.metadata?.name ?? '';
  const waves = groupByStopOrder(task.spec.containers)
    .map((wave) =>
      wave.map((one) => one.name).filter((one) => running.includes(one) && !hasExited(pod, one)),
    )
    .filter((wave) => wave.length > 0);
  for (const wave of waves) {
    const isLast = wave === waves.at(-1);
    const current = pods.find(name);
    if (current === undefined || isLost(current)) return 'lost';
    const containers = current.spec?.containers.map((one) =>
      wave.map(toDnsLabel).includes(one.name) ? { ...one, image: one.image + STOPPED_SUFFIX } : one,
    );
    try {
      await cluster.patch('pods', current, {
        spec: isLast ? { activeDeadlineSeconds: 1 } : { containers },
      });
    } catch (error) {
      if (describeRejection(error) === undefined) throw error;
      return 'refused'; // by a policy. Deleting the pod stops all containers at once.
    }
    const hasStopped = (found: V1Pod | undefined) => wave.every((one) => hasExited(found, one));
    const isOver = (found: V1Pod | undefined) =>
      found === undefined || isLost(found) || hasStopped(found);
    const limitMs = (isLast ? 1 : wave.length) * getGraceSeconds(pod) * SECOND_MS + REPORT_LIMIT_MS;
    await waitForPod(pods, name, isOver, closing, limitMs);
    closing.throwIfAborted();
    if (!hasStopped(pods.find(name))) return 'lost';
  }
  return 'stopped';
}

/** Does not wait for a kubelet that has nothing left to stop, or that does not answer. */
async function removePod(
  { cluster, pods }: EngineContext,
  { closing }: TrackedTask,
  pod: V1Pod,
  graceSeconds: number,
): Promise<void> {
  const name = pod.metadata?.name ?? '';
  const isDone = (found: V1Pod | undefined) =>
    found === undefined ||
    isLost(found) ||
    found.status?.containerStatuses?.every(({ state }) => state?.terminated) === true;
  if (graceSeconds > 0 && !isDone(pod)) {
    await cluster.remove('pods', pod, graceSeconds);
    await waitForPod(pods, name, isDone, closing, graceSeconds * SECOND_MS + REPORT_LIMIT_MS);
    closing.throwIfAborted();
  }
  if (pods.find(name) !== undefined) await cluster.remove('pods', pod, 0);
}

/** Ignores the deletion and the deadline, which this tool has set. */
function isLost(pod: V1Pod): boolean {
  const { deletionTimestamp, ...metadata } = pod.metadata ?? {};
  if (pod.status?.reason === 'DeadlineExceeded') return false;
  return findClusterProblem({ ...pod, metadata }) !== undefined;
}

function getGraceSeconds(pod: V1Pod): number {
  return pod.spec?.terminationGracePeriodSeconds ?? STOP_TIMEOUT_SECONDS;
}

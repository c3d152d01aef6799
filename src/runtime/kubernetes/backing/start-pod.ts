import type { V1Pod } from '@kubernetes/client-node';
import { MINUTE_MS, SECOND_MS } from '../../../base/common/index.ts';
import { BackingError } from '../../containers/index.ts';
import { findClusterProblem } from '../cluster-problems.ts';
import { toObjectName } from '../names.ts';
import { ensureClaim, NoStorageError, removeUnboundClaim } from './claims.ts';
import { CLUSTER_HINT, type HostContext, waitForPod } from './context.ts';
import { type BackingPodSpec, buildBackingPod, CONTAINER, toBackingMetadata } from './pod-spec.ts';

const SCHEDULE_MS = 90 * SECOND_MS;
const START_MS = 10 * MINUTE_MS;
const STOP_MS = 15 * SECOND_MS;
const PULL_FAILURE = /^(ErrImage|ImagePullBackOff|InvalidImageName)/;

/** Whether the cluster has taken the pod away, which differs from an exit of its container. */
export function isTakenAway(pod: V1Pod | undefined): boolean {
  const problem = pod && findClusterProblem(pod);
  return pod === undefined || (problem !== undefined && !problem.isPersistent);
}

export function isPodRunning(pod: V1Pod | undefined): pod is V1Pod {
  return pod?.status?.phase === 'Running' && !isTakenAway(pod);
}

interface StartedPod {
  readonly pod: V1Pod;
  /** Why the pod has no claims. */
  readonly whyTransient?: string;
}

/** Replaces the key's pod and waits until it runs. Without storage, only a file system fails. */
export async function startPod(context: HostContext, spec: BackingPodSpec): Promise<StartedPod> {
  const { cluster, home, pods } = context;
  const { key, environment = [] } = spec;
  const existing = pods.find(toObjectName(home, key));
  if (existing !== undefined) await removePod(context, existing);
  if (environment.length > 0) {
    const entries = environment.map((one) => /^([^=]*)=(.*)$/s.exec(one)?.slice(1) ?? []);
    const secret = {
      metadata: toBackingMetadata(home, key),
      stringData: Object.fromEntries(entries),
    };
    await cluster.remove('secrets', secret);
    await cluster.create('secrets', secret);
  }
  try {
    for (const volume of Object.values(spec.volumes ?? {})) await ensureClaim(context, volume);
    return { pod: await runPod(context, spec, true) };
  } catch (error) {
    if (!(error instanceof NoStorageError) || spec.placement !== undefined) throw error;
    return { pod: await runPod(context, spec, false), whyTransient: error.message };
  }
}

async function runPod(
  context: HostContext,
  spec: BackingPodSpec,
  hasClaims: boolean,
  attempts = 3,
): Promise<V1Pod> {
  const { cluster, home, pods, closing } = context;
  closing.throwIfAborted();
  const created = await cluster.create('pods', buildBackingPod(home, spec, hasClaims));
  const { name = '', uid } = created.metadata ?? {};
  let isSeen = false;
  const waitUntil = (test: (pod: V1Pod) => unknown, limitMs: number) =>
    waitForPod(
      context,
      name,
      (pod) => {
        if (pod === undefined || pod.metadata?.uid !== uid) return isSeen || undefined;
        isSeen = true;
        return isTakenAway(pod) || test(pod) ? true : undefined;
      },
      limitMs,
    );
  const isScheduled = await waitUntil((pod) => pod.spec?.nodeName, SCHEDULE_MS);
  if (isScheduled)
    await waitUntil((pod) => pod.status?.phase !== 'Pending' || findStartError(pod), START_MS);
  const pod = pods.find(name);
  if (isPodRunning(pod)) return pod;
  const failure = await describeFailure(context, spec.image, pod);
  await removePod(context, pod ?? created);
  if (isTakenAway(pod) && attempts > 1) return runPod(context, spec, hasClaims, attempts - 1);
  for (const volume of hasClaims && !isScheduled ? Object.values(spec.volumes ?? {}) : []) {
    if (await removeUnboundClaim(context, volume))
      throw new NoStorageError(`no volume was provisioned within ${SCHEDULE_MS / SECOND_MS} s`);
  }
  throw failure;
}

function findStartError({ status }: V1Pod) {
  const { reason = '', message = reason } = status?.containerStatuses?.[0]?.state?.waiting ?? {};
  const isPull = PULL_FAILURE.test(reason);
  return isPull || reason.endsWith('Error') ? { isPull, message } : undefined;
}

async function describeFailure(
  { cluster }: HostContext,
  image: string,
  pod: V1Pod | undefined,
): Promise<BackingError> {
  const error = pod && findStartError(pod);
  if (error?.isPull) return new BackingError(`${image} cannot be pulled: ${error.message}`);
  const exit = pod?.status?.containerStatuses?.[0]?.state?.terminated;
  if (exit !== undefined && !isTakenAway(pod)) {
    const of = { pod: pod?.metadata?.name ?? '', container: CONTAINER };
    const [line = exit.message ?? exit.reason] = await cluster.readLog(of, 1);
    return new BackingError(`${image} exited at startup: ${line}`);
  }
  const { message, conditions = [] } = pod?.status ?? {};
  const unscheduled = conditions.find(({ type }) => type === 'PodScheduled')?.message;
  const reason = error?.message ?? message ?? unscheduled ?? 'the cluster gave no reason';
  return new BackingError(`the pod for ${image} did not start: ${reason}`, { hint: CLUSTER_HINT });
}

/** Waits until the name is free. A lost node never confirms that the container has stopped. */
async function removePod(context: HostContext, pod: V1Pod): Promise<void> {
  const { name = '', uid } = pod.metadata ?? {};
  const waitUntilGone = () =>
    waitForPod(context, name, (one) => one?.metadata?.uid !== uid || undefined, STOP_MS);
  // The node controller, unlike the kubelet, gives no reason for a pod that is not ready.
  const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status !== 'False' || ready.reason) {
    await context.cluster.remove('pods', pod);
    if (await waitUntilGone()) return;
  }
  await context.cluster.remove('pods', pod, 0);
  await waitUntilGone();
}

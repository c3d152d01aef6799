import { SECOND_MS } from '../../../base/common/index.ts';
import { BackingError, type StateIdentity } from '../../containers/index.ts';
import { type Cluster, ClusterError, type PodWatch } from '../client/cluster.ts';
import { parseClusterOutage } from '../client/errors.ts';

export interface HostContext {
  readonly cluster: Cluster;
  readonly home: StateIdentity;
  readonly pods: PodWatch;
  readonly closing: AbortSignal;
}

/** Kubernetes notices a lost node after about 50 seconds. */
export const NODE_LOSS_MS = 75 * SECOND_MS;

export const CLUSTER_HINT =
  "Check the namespace's quotas, policies and nodes, or choose another one with --namespace.";

/** The rejection of one object makes a backing service unavailable. An outage is rethrown. */
export function translateError(error: unknown): never {
  if (!(error instanceof ClusterError) || parseClusterOutage(error) !== undefined) throw error;
  throw new BackingError(error.message, { cause: error, hint: CLUSTER_HINT });
}

/** Like `PodWatch.waitFor`, but resolves to undefined after `limitMs`. */
export async function waitForPod<T>(
  { pods, closing }: HostContext,
  name: string,
  test: Parameters<typeof pods.waitFor<T>>[1],
  limitMs: number,
): Promise<T | undefined> {
  const expired = new AbortController();
  const timer = setTimeout(() => expired.abort(), limitMs);
  try {
    return await pods.waitFor(name, test, AbortSignal.any([closing, expired.signal]));
  } catch (error) {
    if (!expired.signal.aborted) throw error;
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

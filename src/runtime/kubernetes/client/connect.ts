import type { StateIdentity } from '../../containers/index.ts';
import { createChannelOpener } from './channels.ts';
import type { Cluster } from './cluster.ts';
import { hasStatus, toClusterUserError } from './errors.ts';
import { createExecMethods } from './exec.ts';
import { createForwarder } from './forward.ts';
import { type KubeconfigOptions, selectContext } from './kubeconfig.ts';
import { createObjectMethods, toHomeSelector } from './objects.ts';
import { loadClientPackage } from './package.ts';
import { createPodMethods } from './pod-requests.ts';
import { createTransport, readJson, type Timing, type Transport } from './transport.ts';
import { watchPods } from './watch.ts';

export interface ClusterOptions extends KubeconfigOptions {
  readonly home: StateIdentity;
  readonly timing?: Partial<Timing>;
}

/**
 * Checks that the user can list the pods of the namespace. The caller closes the cluster.
 *
 * @throws UserError `EngineUnavailable`
 */
export async function connectToCluster(options: ClusterOptions): Promise<Cluster> {
  const selected = selectContext(options);
  const transport = createTransport(selected, options.timing);
  const selector = toHomeSelector(options.home);
  try {
    await checkAccess(transport, selector);
  } catch (error) {
    transport.close();
    throw toClusterUserError(error);
  }
  const open = createChannelOpener(transport, loadClientPackage().WebSocket);
  return {
    context: selected.context,
    namespace: selected.namespace,
    server: selected.server,
    ...createObjectMethods(transport, options.home),
    ...createPodMethods(transport),
    ...createExecMethods(open),
    forward: createForwarder(open, transport.closing),
    watchPods: (signal, onError) => watchPods(transport, selector, signal, onError),
    close: transport.close,
  };
}

async function checkAccess(transport: Transport, labelSelector: string): Promise<void> {
  const retryForMs = Math.min(transport.timing.retryForMs, 1_500);
  const get = (path: string) => transport.send({ path, retryForMs }, readJson);
  await get(`/pods?${new URLSearchParams({ labelSelector, limit: '1' })}`);
  // Only a user with cluster-wide permissions gets here if the namespace is missing.
  await get('').catch((error) => {
    if (!hasStatus(error, 403)) throw error;
  });
}

import { assertDefined, UserError } from '../../../base/common/index.ts';
import type { ClusterLocation } from '../../../output/result/index.ts';
import { type Cluster, connectToCluster, selectContext } from '../../kubernetes/index.ts';
import { isChangeSetCurrent, type World } from '../../world/index.ts';
import { formatCluster, type KubernetesOptions } from '../cluster-options.ts';
import { listContainerTasks, toStateIdentity } from '../containers/connection.ts';

/**
 * Connects to the world's namespace, whatever the current context is. The caller closes the cluster.
 *
 * @throws UserError `EngineUnavailable`
 */
export function connectToWorld(world: World, stateDir: string): Promise<Cluster> {
  const location = assertDefined(world.cluster, 'a Kubernetes world has a cluster');
  return connectToCluster({
    ...location,
    home: toStateIdentity(world, stateDir),
    env: process.env,
  });
}

export async function locateWorld(
  world: World,
  options: KubernetesOptions,
): Promise<ClusterLocation> {
  const cluster = selectLocation(world, options);
  (await connectToWorld({ ...world, cluster }, '')).close();
  return cluster;
}

function selectLocation(world: World, options: KubernetesOptions): ClusterLocation {
  const { cluster: stored } = world;
  const contents = describeContents(
    world,
    (options.kubeContext ?? options.namespace) !== undefined,
  );
  if (stored === undefined || contents === undefined) {
    const requested = { context: options.kubeContext, namespace: options.namespace };
    const { context, namespace, server } = selectContext({ ...requested, env: process.env });
    return { context, namespace, server };
  }
  const { kubeContext = stored.context, namespace = stored.namespace } = options;
  if (kubeContext === stored.context && namespace === stored.namespace) return stored;
  const message = `The state directory has ${contents} in ${formatCluster(stored)}`;
  throw new UserError('NotAvailable', message, {
    hint: `A state directory uses one namespace at a time. Omit --kube-context and --namespace to use that one, or use another --state-dir for context ${kubeContext}, namespace ${namespace}.`,
  });
}

/**
 * Returns what ties the world to its namespace, if anything does.
 *
 * @param isExplicit - The user named a place, which may leave retained data behind
 */
function describeContents(world: World, isExplicit: boolean): string | undefined {
  const stacks = Object.values(world.engine.stacks).filter(
    ({ deletedAtMs }) => deletedAtMs === null,
  );
  const [first] = stacks;
  if (first !== undefined)
    return stacks.length === 1 ? `stack ${first.stackName}` : `${stacks.length} stacks`;
  if (world.changeSets.some((changeSet) => isChangeSetCurrent(world, changeSet)))
    return 'a change set';
  if (listContainerTasks(world).size > 0) return 'tasks';
  const states = Object.values(world.docker);
  if (
    states.some(({ dataVolumes = {} }) =>
      Object.values(dataVolumes).some(({ isKept }) => !(isKept && isExplicit)),
    )
  )
    return 'data volumes';
  return world.isCleanupPending && 'objects that are yet to be removed';
}

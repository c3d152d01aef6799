import { createBackingServices, hasReleasedVolumes } from '../../backing/index.ts';
import {
  type Cluster,
  createKubernetesDriver,
  parseClusterOutage,
  toClusterUserError,
} from '../../kubernetes/index.ts';
import type { ConnectOptions, RuntimeConnection } from '../backend.ts';
import {
  createDriverContext,
  removeUnneededBacking,
  resumeWorld,
} from '../containers/connection.ts';
import { connectToWorld } from './location.ts';

export async function openKubernetes(options: ConnectOptions): Promise<RuntimeConnection> {
  const cluster = await connectToWorld(options.world, options.stateDir);
  try {
    const driver = await createDriver(options, cluster);
    const connection = await resumeWorld(options, driver, parseClusterOutage);
    const { close } = connection;
    return Object.assign(connection, { close: () => close().finally(() => cluster.close()) });
  } catch (error) {
    cluster.close();
    throw toClusterUserError(error);
  }
}

/** Cleans up after a killed command, and after a simulated stack whose database ran in the cluster. */
export async function removeUnusedObjects(options: ConnectOptions): Promise<void> {
  const { world, stateDir } = options;
  if (!world.isCleanupPending && !hasReleasedVolumes(options)) return;
  let cluster: Cluster | undefined;
  const connect = async () => {
    cluster = await connectToWorld(world, stateDir);
    const driver = await createDriver(options, cluster);
    driver.close();
    return driver.backing;
  };
  await removeUnneededBacking(options, connect, parseClusterOutage).finally(() => cluster?.close());
}

function createDriver(options: ConnectOptions, cluster: Cluster) {
  const context = { ...createDriverContext(options), cluster };
  const { home, values } = context;
  return createKubernetesDriver(context, (host) =>
    createBackingServices({ ...options, home, values, host }),
  );
}

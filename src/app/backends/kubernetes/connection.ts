import {
  createKubernetesDriver,
  parseClusterOutage,
  toClusterUserError,
} from '../../../runtime/kubernetes/index.ts';
import type { ConnectOptions, RuntimeConnection } from '../backend.ts';
import { createBackingServices } from '../containers/backing/services.ts';
import { createDriverContext, resumeWorld } from '../containers/connection.ts';
import { connectToWorld } from './location.ts';

export async function openKubernetes(options: ConnectOptions): Promise<RuntimeConnection> {
  const cluster = await connectToWorld(options.world, options.stateDir);
  const context = { ...createDriverContext(options), cluster };
  const { home, values } = context;
  try {
    const driver = await createKubernetesDriver(context, (host) =>
      createBackingServices({ ...options, home, values, host }),
    );
    const connection = await resumeWorld(options, driver, parseClusterOutage);
    const { close } = connection;
    return Object.assign(connection, { close: () => close().finally(() => cluster.close()) });
  } catch (error) {
    cluster.close();
    throw toClusterUserError(error);
  }
}

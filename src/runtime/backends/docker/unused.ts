import { createBackingServices, hasReleasedVolumes } from '../../backing/index.ts';
import { createBackingCoordinator } from '../../containers/index.ts';
import { connectToDaemon, createBackingHost, parseDaemonOutage } from '../../docker/index.ts';
import type { ConnectOptions } from '../backend.ts';
import { removeUnneededBacking, toStateIdentity } from '../containers/connection.ts';
import { createValueSource } from '../containers/values.ts';
import { claimHome } from './copies.ts';

/** Cleans up after a killed command, and after a simulated stack whose database ran in Docker. */
export async function removeUnusedObjects(options: ConnectOptions): Promise<void> {
  const { world, worlds, stateDir, known } = options;
  if (!world.isCleanupPending && !hasReleasedVolumes(options)) return;
  await removeUnneededBacking(
    options,
    async () => {
      const daemon = await connectToDaemon(process.env);
      await claimHome(daemon, options);
      const home = toStateIdentity(world, stateDir);
      const context = { daemon, home, onPull: () => undefined };
      const host = createBackingHost(context, AbortSignal.abort());
      const values = createValueSource([world, ...worlds], known);
      const services = createBackingServices({ ...options, home, values, host });
      return createBackingCoordinator(host, services, () => undefined);
    },
    parseDaemonOutage,
  );
}

import { isObject } from '../../../base/common/index.ts';
import type { WarmingService } from '../../backing/index.ts';
import { createBackingServices, warmUpServices } from '../../backing/index.ts';
import {
  connectToDaemon,
  createDaemonUnavailableError,
  createDockerDriver,
  type DockerContext,
  isDaemonUnusable,
  type JournalEntry,
  parseDaemonOutage,
} from '../../docker/index.ts';
import type { ConnectOptions, RuntimeConnection } from '../backend.ts';
import { createDriverContext, resumeWorld } from '../containers/connection.ts';
import { endPreStarts } from './abandoned-pre-starts.ts';
import { removeAbandonedRuns } from './cleanup.ts';
import { claimHome } from './copies.ts';
import { createPreStartTasks } from './pre-start-tasks.ts';
import { createPullReporter } from './pull-progress.ts';
import { concealRunningSecrets } from './running-secrets.ts';

export async function openDocker(options: ConnectOptions): Promise<RuntimeConnection> {
  const daemon = await connectToDaemon(process.env);
  try {
    await claimHome(daemon, options);
    const preStarts = createPreStartTasks(options);
    const context: DockerContext = {
      ...createDriverContext(options),
      daemon,
      journal: (entry) => options.journal.append(entry),
      runPreStartTask: preStarts.run,
      onPull: createPullReporter(options.progress),
    };
    const { home, values } = context;
    await concealRunningSecrets(context, options.world, [options.world, ...options.worlds]);
    const journaled = readJournaledContainers(options);
    await removeAbandonedRuns(daemon, options.progress);
    await endPreStarts(context, options.world);
    let services: readonly WarmingService[] = [];
    const driver = await createDockerDriver(context, (host) => {
      services = createBackingServices({ ...options, home, values, host });
      return services;
    });
    const connection = await resumeWorld(options, driver, parseDaemonOutage, journaled);
    const { close } = connection;
    Object.assign(connection, {
      controllers: [...connection.controllers, preStarts.controller],
      async close() {
        await close();
        if (connection.lost === undefined) await endOwnPreStarts(context, options);
      },
    });
    connection.warmUp = (request) => void warmUpServices(services, request).catch(driver.fail);
    return connection;
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
}

async function endOwnPreStarts(
  context: DockerContext,
  { world, save, progress }: ConnectOptions,
): Promise<void> {
  try {
    if (await endPreStarts(context, world)) save();
  } catch (error) {
    const why = parseDaemonOutage(error);
    if (why === undefined) throw error;
    progress.note?.(`The preStart may run until the next command: ${why}`);
  }
}

/** Returns the containers that an unfinished command was about to create. */
function readJournaledContainers({ journal }: ConnectOptions): readonly string[] {
  return journal.entries().flatMap((entry) => {
    const { container } = isObject(entry) ? (entry as Partial<JournalEntry>) : {};
    return typeof container === 'string' ? [container] : [];
  });
}

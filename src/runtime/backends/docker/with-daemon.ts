import {
  connectToDaemon,
  createDaemonUnavailableError,
  type DockerDaemon,
  isDaemonUnusable,
} from '../../docker/index.ts';

/** @throws UserError `EngineUnavailable` */
export async function withDaemon<T>(action: (daemon: DockerDaemon) => Promise<T>): Promise<T> {
  const daemon = await connectToDaemon(process.env);
  try {
    return await action(daemon);
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
}

import { toContainerName } from '../../../runtime/containers/index.ts';
import {
  connectToDaemon,
  createDaemonUnavailableError,
  isDaemonUnusable,
  parseDaemonError,
  runAttached,
  streamOutput,
} from '../../../runtime/docker/index.ts';
import type { World } from '../../../world/index.ts';
import type { ContainerAccess } from '../backend.ts';
import { toStateIdentity } from '../containers/connection.ts';
import { createStoppedError } from '../containers/errors.ts';

export async function openContainers(world: World, stateDir: string): Promise<ContainerAccess> {
  const daemon = await connectToDaemon(process.env);
  const home = toStateIdentity(world, stateDir);
  const followed = new Set<string>();
  /** Returns undefined if the container has stopped or was removed. */
  async function call<Result>(action: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await action();
    } catch (error) {
      if (isDaemonUnusable(error)) throw createDaemonUnavailableError(daemon.address, error);
      const { status } = parseDaemonError(error);
      if (status === 404 || status === 409) return undefined;
      throw error;
    }
  }
  return {
    async follow({ task, container }, onLine, signal) {
      const exists = await call(async () => {
        // A restart policy creates a new container under the same name.
        const name = toContainerName(home, task, container);
        const { Id } = await daemon.docker.getContainer(name).inspect();
        if (followed.has(Id)) return true;
        followed.add(Id);
        const closing = AbortSignal.any([signal]); // a signal warns about more than ten listeners
        await streamOutput(daemon, Id, { fromStart: true, closing, onLine });
        return true;
      });
      return exists === true;
    },
    async exec({ task, container }, command, streams) {
      const name = toContainerName(home, task, container);
      const exitCode = await call(() => runAttached(daemon, name, command, streams));
      if (exitCode !== undefined) return exitCode;
      throw createStoppedError({ task, container });
    },
  };
}

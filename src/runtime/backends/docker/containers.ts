import { toBackingName, toContainerName } from '../../containers/index.ts';
import {
  createDaemonUnavailableError,
  inspectContainer,
  isDaemonUnusable,
  parseDaemonError,
  readLogTail,
  runAttached,
  streamOutput,
} from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { ContainerAccess, ContainerReference } from '../backend.ts';
import { createStoppedError } from '../containers/errors.ts';
import { parseTimedLine } from '../containers/log-lines.ts';
import { maskPrinted } from '../containers/saved-output.ts';
import { readHome } from './copies.ts';
import { concealRunningSecrets } from './running-secrets.ts';
import { withDaemon } from './with-daemon.ts';

export async function openContainers(world: World, stateDir: string): Promise<ContainerAccess> {
  const { daemon, home } = await withDaemon(async (daemon) => ({
    daemon,
    home: await readHome(daemon, world, stateDir),
  }));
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
  const toName = (of: ContainerReference) =>
    'server' in of ? toBackingName(home, of.server) : toContainerName(home, of.task, of.container);
  return {
    isServerRunning: async (server) =>
      (await call(() => inspectContainer(daemon, toName({ server }))))?.isRunning === true,
    async openMask(latest) {
      await call(() => concealRunningSecrets({ daemon, home }, latest, [world, latest]));
      return (text) => maskPrinted(world, text, true);
    },
    readLog: async (of, lines) =>
      (await call(() => readLogTail(daemon, toName(of), lines, true)))?.map(parseTimedLine) ?? [],
    async follow(of, onLine, signal, tail) {
      const exists = await call(async () => {
        // A restart policy creates a new container under the same name.
        const { Id } = await daemon.docker.getContainer(toName(of)).inspect();
        if (followed.has(Id)) return true;
        followed.add(Id);
        const closing = AbortSignal.any([signal]); // a signal warns about more than ten listeners
        await streamOutput(daemon, Id, { fromStart: true, tail, closing, onLine });
        return true;
      });
      return exists === true;
    },
    async exec(of, command, streams) {
      const exitCode = await call(() => runAttached(daemon, toName(of), command, streams));
      if (exitCode !== undefined) return exitCode;
      throw createStoppedError(of);
    },
  };
}

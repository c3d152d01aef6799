import { toBackingName, toContainerName } from '../../containers/index.ts';
import {
  createDaemonUnavailableError,
  inspectContainer,
  isDaemonUnusable,
  openOutputMask,
  parseDaemonError,
  readLogTail,
  runAttached,
  streamOutput,
} from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { ContainerAccess, ContainerReference } from '../backend.ts';
import { createStoppedError } from '../containers/errors.ts';
import { parseTimedLine } from '../containers/log-lines.ts';
import { readHome } from './copies.ts';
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
  async function openMask(of: ContainerReference): Promise<(text: string) => string> {
    if ('server' in of) return (text) => text;
    const [task] = Object.values(world.docker).flatMap(({ tasks }) => tasks[of.task] ?? []);
    const source = task && { daemon, dockerName: toName(of), task, container: of.container };
    return source ? openOutputMask(source, true) : (text) => text;
  }
  return {
    isServerRunning: async (server) =>
      (await call(() => inspectContainer(daemon, toName({ server }))))?.isRunning === true,
    async readLog(of, lines) {
      const read = async () => {
        const mask = await openMask(of);
        return (await readLogTail(daemon, toName(of), lines, true))
          .map(parseTimedLine)
          .map((line) => ({ ...line, text: mask(line.text) }));
      };
      return (await call(read)) ?? [];
    },
    async follow(of, onLine, signal, tail) {
      const exists = await call(async () => {
        // A restart policy creates a new container under the same name.
        const { Id } = await daemon.docker.getContainer(toName(of)).inspect();
        if (followed.has(Id)) return true;
        followed.add(Id);
        const closing = AbortSignal.any([signal]); // a signal warns about more than ten listeners
        const mask = await openMask(of);
        const onMasked: typeof onLine = (line) => onLine(mask(line));
        await streamOutput(daemon, Id, { fromStart: true, tail, closing, onLine: onMasked });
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

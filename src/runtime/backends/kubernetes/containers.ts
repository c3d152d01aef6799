import {
  BACKING_CONTAINER,
  hasStatus,
  toClusterUserError,
  toDnsLabel,
  toObjectName,
  toPodName,
} from '../../kubernetes/index.ts';
import type { World } from '../../world/index.ts';
import type { ContainerAccess, ContainerReference } from '../backend.ts';
import { toStateIdentity } from '../containers/connection.ts';
import { createStoppedError } from '../containers/errors.ts';
import { parseTimedLine } from '../containers/log-lines.ts';
import { connectToWorld } from './location.ts';

/** The cluster needs no closing here: idle connections do not keep the process alive. */
export async function openContainers(world: World, stateDir: string): Promise<ContainerAccess> {
  const cluster = await connectToWorld(world, stateDir);
  const home = toStateIdentity(world, stateDir);
  const locate = (of: ContainerReference) =>
    'server' in of
      ? { pod: toObjectName(home, of.server), container: BACKING_CONTAINER }
      : { pod: toPodName(home, of.task), container: toDnsLabel(of.container) };
  const rethrow = (error: unknown): never => {
    throw toClusterUserError(error);
  };
  const followed = new Set<string>();
  return {
    isServerRunning: async (server) =>
      (await cluster.list('pods').catch(rethrow)).some(
        ({ metadata, status }) =>
          metadata?.name === locate({ server }).pod && status?.phase === 'Running',
      ),
    readLog: async (of, lines) =>
      (await cluster.readLog(locate(of), lines, true).catch(rethrow)).map(parseTimedLine),
    async follow(of, onLine, signal, tail) {
      const key = JSON.stringify(of);
      if (followed.has(key)) return true;
      try {
        const exists = await cluster.followLog(locate(of), {
          fromStart: true,
          tail,
          signal,
          onLine,
        });
        if (exists) followed.add(key);
        return exists;
      } catch (error) {
        throw toClusterUserError(error);
      }
    },
    exec: (of, command, streams) =>
      cluster.attach(locate(of), command, streams).catch((error) => {
        throw hasStatus(error, 400, 404) ? createStoppedError(of) : toClusterUserError(error);
      }),
  };
}

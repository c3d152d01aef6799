import {
  hasStatus,
  toClusterUserError,
  toDnsLabel,
  toPodName,
} from '../../../runtime/kubernetes/index.ts';
import type { World } from '../../../world/index.ts';
import type { ContainerAccess, ContainerReference } from '../backend.ts';
import { toStateIdentity } from '../containers/connection.ts';
import { createStoppedError } from '../containers/errors.ts';
import { connectToWorld } from './location.ts';

/** The cluster needs no closing here: idle connections do not keep the process alive. */
export async function openContainers(world: World, stateDir: string): Promise<ContainerAccess> {
  const cluster = await connectToWorld(world, stateDir);
  const home = toStateIdentity(world, stateDir);
  const locate = ({ task, container }: ContainerReference) => ({
    pod: toPodName(home, task),
    container: toDnsLabel(container),
  });
  const followed = new Set<string>();
  return {
    async follow(of, onLine, signal) {
      const key = `${of.task}/${of.container}`;
      if (followed.has(key)) return true;
      try {
        const exists = await cluster.followLog(locate(of), { fromStart: true, signal, onLine });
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

import {
  readPodEvents,
  toClusterUserError,
  toDnsLabel,
  toPodName,
} from '../../kubernetes/index.ts';
import type { World } from '../../world/index.ts';
import type { RefreshOptions } from '../backend.ts';
import { toStateIdentity } from '../containers/connection.ts';
import { refreshTasks } from '../containers/refresh.ts';
import { connectToWorld } from './location.ts';

export function refreshPods(world: World, options: RefreshOptions): Promise<void> {
  return refreshTasks(world, options, async () => {
    const home = toStateIdentity(world, options.stateDir);
    const cluster = await connectToWorld(world, options.stateDir);
    const pods = await cluster.list('pods').catch((error) => {
      cluster.close();
      throw toClusterUserError(error);
    });
    return {
      async findExits(task, running) {
        const name = toPodName(home, task.spec.task);
        const pod = pods.find(({ metadata }) => metadata?.name === name);
        return (await readPodEvents({ cluster, home }, task, pod)).filter(
          (event) =>
            event.type === 'interrupted' ||
            (event.type === 'container-ended' && running.includes(event.container)),
        );
      },
      readLog: (task, container, lines) =>
        cluster.readLog({ pod: toPodName(home, task), container: toDnsLabel(container) }, lines),
      toUserError: toClusterUserError,
      close: cluster.close,
    };
  });
}

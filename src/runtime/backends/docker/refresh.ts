import { scaleTimeout } from '../../../base/common/index.ts';
import { toContainerName } from '../../containers/index.ts';
import {
  connectToDaemon,
  createDaemonUnavailableError,
  createExitEvent,
  findHalt,
  inspectContainer,
  isDaemonUnusable,
  readLogTail,
  readTaskOutput,
} from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { RefreshOptions } from '../backend.ts';
import { refreshTasks } from '../containers/refresh.ts';
import { readHome } from './copies.ts';

/** A command that only reads can show the saved state instead. */
const REFRESH_TIMEOUT_MS = 5_000;

export function refreshContainers(world: World, options: RefreshOptions): Promise<void> {
  return refreshTasks(world, options, async () => {
    const daemon = await connectToDaemon(process.env, scaleTimeout(REFRESH_TIMEOUT_MS));
    let reading: ReturnType<typeof readHome> | undefined;
    const getHome = (): ReturnType<typeof readHome> => {
      reading ??= readHome(daemon, world, options.stateDir);
      return reading;
    };
    return {
      async findExits(task, running) {
        const home = await getHome();
        if (home.isCopy) return [{ type: 'halted', task: task.spec.task }];
        const halt = await findHalt({ daemon, home }, task);
        if (halt) return [halt];
        const events = running.map(async (container) => {
          const name = toContainerName(home, task.spec.task, container);
          if ((await inspectContainer(daemon, name))?.isRunning === true) return [];
          return [await createExitEvent({ daemon, home }, task, container)];
        });
        return (await Promise.all(events)).flat();
      },
      async readLog(id, container, lines) {
        const dockerName = toContainerName(await getHome(), id, container);
        const [task] = Object.values(world.docker).flatMap(({ tasks }) => tasks[id] ?? []);
        return task
          ? readTaskOutput({ daemon, dockerName, task, container }, lines, true)
          : readLogTail(daemon, dockerName, lines);
      },
      toUserError: (error) =>
        isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error,
    };
  });
}

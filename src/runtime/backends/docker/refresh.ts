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
} from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import type { RefreshOptions } from '../backend.ts';
import { refreshTasks } from '../containers/refresh.ts';
import { maskPrinted } from '../containers/saved-output.ts';
import { readHome } from './copies.ts';
import { concealRunningSecrets } from './running-secrets.ts';

/** A command that only reads can show the saved state instead. */
const REFRESH_TIMEOUT_MS = 5_000;

export function refreshContainers(world: World, options: RefreshOptions): Promise<void> {
  return refreshTasks(world, options, async () => {
    const daemon = await connectToDaemon(process.env, scaleTimeout(REFRESH_TIMEOUT_MS));
    let reading: ReturnType<typeof readHome> | undefined;
    const getHome = (): ReturnType<typeof readHome> => {
      reading ??= readHome(daemon, world, options.stateDir).then(async (home) => {
        await concealRunningSecrets({ daemon, home }, world);
        return home;
      });
      return reading;
    };
    // This copy of the world is only shown.
    const values = { mask: (text: string): string => maskPrinted(world, text, true) };
    return {
      async findExits(task, running) {
        const home = await getHome();
        if (home.isCopy) return [{ type: 'halted', task: task.spec.task }];
        const halt = await findHalt({ daemon, home }, task);
        if (halt) return [halt];
        const events = running.map(async (container) => {
          const name = toContainerName(home, task.spec.task, container);
          if ((await inspectContainer(daemon, name))?.isRunning === true) return [];
          return [await createExitEvent({ daemon, home, values }, task, container)];
        });
        return (await Promise.all(events)).flat();
      },
      async readLog(id, container, lines) {
        const dockerName = toContainerName(await getHome(), id, container);
        return (await readLogTail(daemon, dockerName, lines)).map(values.mask);
      },
      toUserError: (error) =>
        isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error,
    };
  });
}

// A task without a health check counts as healthy before it listens, and a test would then fail.

import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS, SECOND_MS } from '../../../base/common/index.ts';
import type { StackWaiter } from '../../../deploy/containers/stack-waiter.ts';
import type { ContainerRuntimeState } from '../../../runtime/containers/index.ts';
import { listPublishedPorts } from './test-url.ts';

const LIMIT_MS = MINUTE_MS;
/** An older task is no longer starting. */
const STARTING_AGE_MS = 2 * MINUTE_MS;
const POLL_MS = 250;

/** @param urls - Those that the test gets */
export async function awaitListeners(
  { world, tasks, note, isCutOff }: StackWaiter,
  urls: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const untilMs = Date.now() + LIMIT_MS;
  const ports = urls.flatMap((url) => (URL.canParse(url) ? Number(new URL(url).port) : []));
  const waits = Object.values(world.docker).flatMap((state) =>
    listUncheckedPorts(state, ports).map(async ({ name, owners, port }) => {
      const isListening = async (): Promise<boolean> => {
        const own = Object.values(state.tasks).filter(({ spec }) =>
          owners.includes(spec.owner ?? ''),
        );
        const starting = own.filter(
          ({ attemptAtMs = 0 }) => world.nowMs - attemptAtMs < STARTING_AGE_MS,
        );
        const answers = starting.flatMap((task) =>
          task.spec.containers
            .filter(({ portMappings }) => portMappings.some((one) => one.containerPort === port))
            .map(
              (one) =>
                task.phase === 'up' && task.isRunning && tasks?.isListening(task, one.name, port),
            ),
        );
        return !(await Promise.all(answers)).includes(false);
      };
      if (await isListening()) return;
      note?.(
        `Waiting up to ${LIMIT_MS / SECOND_MS} s for ${name} to listen on port ${port}`,
        'wait',
      );
      while (!signal.aborted && !isCutOff() && Date.now() < untilMs && !(await isListening()))
        await sleep(POLL_MS);
    }),
  );
  await Promise.all(waits);
}

/** Lists the services that one of the local ports reaches without a load balancer. A load balancer checks its targets. */
function listUncheckedPorts(
  { loadBalancers = [], sites = [], tasks }: ContainerRuntimeState,
  ports: readonly number[],
): readonly { readonly name: string; readonly owners: readonly string[]; readonly port: number }[] {
  const behindSites = sites.flatMap(({ hostPort, proxies }) =>
    ports.includes(hostPort) ? proxies : [],
  );
  const proxied = loadBalancers.flatMap(({ key, name, resources, listeners: [listener] }) =>
    listener && (behindSites.includes(key) || ports.includes(listener.hostPort))
      ? { name, owners: resources, port: listener.port }
      : [],
  );
  const direct = Object.values(tasks).flatMap((task) =>
    listPublishedPorts(task)
      .filter(({ hostPort }) => ports.includes(hostPort))
      .map(({ containerPort }) => ({
        name: 'the service',
        owners: [task.spec.owner ?? ''],
        port: containerPort,
      })),
  );
  return [...proxied, ...direct];
}

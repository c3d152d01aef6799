// Starts proxies during a build. They have no routes until their load balancers exist.

import type { HaproxyRunner } from '../../containers/index.ts';
import type { BackingContext } from '../context.ts';
import { chooseHostPort } from './host-ports.ts';
import type { ProxyPlan } from './plan.ts';

export interface EarlyProxies {
  /** Starts the proxy of a rehearsed plan, unless it is running. */
  start(plan: ProxyPlan): Promise<void>;
  /** Returns the host port of a listener: the saved one, that of an early proxy, or a new one. */
  claimPort(plan: ProxyPlan, port: number): Promise<number>;
}

interface EarlyProxy {
  readonly key: string;
  /** The host ports that no real listener has claimed, by listener port. */
  readonly unclaimed: Map<number, number>;
  readonly started: Promise<unknown>;
}

export function createEarlyProxies(
  { host, world }: Pick<BackingContext, 'host' | 'world'>,
  runner: HaproxyRunner,
  takenPorts: Set<number>,
): EarlyProxies {
  const bySeed = new Map<string, EarlyProxy>();
  const findSaved = ({ env, key }: ProxyPlan, port: number): number | undefined =>
    world.docker[env]?.loadBalancers
      ?.find((one) => one.key === key)
      ?.listeners.find((one) => one.port === port)?.hostPort;
  const choosePort = ({ seed, publish }: ProxyPlan, port: number): Promise<number> =>
    chooseHostPort(`${seed} ${port}`, publish, takenPorts);
  const launch = async (plan: ProxyPlan, unclaimed: EarlyProxy['unclaimed']): Promise<void> => {
    const { key, images, hostnames: aliases, publish: address } = plan;
    if ((await host.isRunning?.(key)) !== false) return;
    const ports = await Promise.all(
      plan.listeners.map(async ({ port }) => {
        const saved = findSaved(plan, port);
        const hostPort = saved ?? (await choosePort(plan, port));
        if (saved === undefined) unclaimed.set(port, hostPort);
        return { port, hostPort, address };
      }),
    );
    await runner.apply({ key, images, aliases, ports, config: '' });
  };
  return {
    async start(plan) {
      const unclaimed = new Map<number, number>();
      const launched = launch(plan, unclaimed);
      bySeed.set(plan.env + plan.seed, {
        key: plan.key,
        unclaimed,
        started: Promise.allSettled([launched]),
      });
      await launched;
    },
    async claimPort(plan, port) {
      const early = bySeed.get(plan.env + plan.seed);
      await early?.started;
      const saved = findSaved(plan, port);
      if (saved !== undefined) return saved;
      const hostPort = early?.unclaimed.get(port);
      if (early === undefined || hostPort === undefined) return choosePort(plan, port);
      early.unclaimed.delete(port);
      // The rehearsal can generate another ID than the deployment.
      if (early.key !== plan.key) await host.removeContainer?.(early.key);
      return hostPort;
    },
  };
}

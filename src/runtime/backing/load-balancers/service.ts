import { getDrainingMs } from '../../../aws/elbv2/index.ts';
import { assertDefined, type EnvironmentKey, SECOND_MS } from '../../../base/common/index.ts';
import {
  type BackingContainer,
  BackingError,
  type ContainerTask,
  createHaproxyRunner,
  HAPROXY_IMAGE,
  type HaproxyRunner,
  type LocalLoadBalancer,
  parsePortConflict,
  type TaskAdditions,
  type UnavailableDependency,
} from '../../containers/index.ts';
import { createEcsContext, getAccount } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { createEntryProxy, saveConfiguredUrls } from '../public-urls/entry-proxy.ts';
import { listConfiguredNames } from '../public-urls/plan.ts';
import { listRehearsedStackIds, type WarmingService } from '../rehearsal.ts';
import { isAppRunnerInstance, listConnections } from '../workloads.ts';
import { planAppRunnerProxies, REQUEST_TIMEOUT_SECONDS } from './apprunner.ts';
import { planServiceProxies } from './direct-services.ts';
import { waitForConnections } from './draining.ts';
import { createEarlyProxies, type EarlyProxies } from './early-proxies.ts';
import { buildProxyConfig } from './haproxy-config.ts';
import { findInterface, type ProxyPlan, planProxies } from './plan.ts';

interface Proxy {
  readonly plan: ProxyPlan;
  /** After an error, the command does not try again, because each attempt may wait for a pull. */
  readonly outcome: Promise<BackingContainer | BackingError>;
}

interface ProxyContext extends BackingContext {
  readonly runner: HaproxyRunner;
  readonly early: EarlyProxies;
  /** By key. */
  readonly proxies: Map<string, Proxy>;
  readonly takenPorts: Set<number>;
  /** Target addresses by task. */
  readonly addresses: Map<string, string>;
}

const PROXY_HINT = `Pull ${HAPROXY_IMAGE}, or use a local image with --image ${HAPROXY_IMAGE}=<image>.`;
/** The sites of a stopped stack keep their ports, and lead to this address. */
const NOWHERE = '127.0.0.1';
const NO_TLS = {
  reason: 'local HTTPS and TLS listeners are not encrypted',
  hint: 'Use an HTTP URL in local deployments, or describe the image in a scenario and use --runtime simulation, which does not run the container.',
};

/** Runs one HAProxy container for each load balancer and App Runner service. */
export function createLoadBalancerService(base: BackingContext): WarmingService {
  const saved = Object.values(base.world.docker).flatMap((state) => state.loadBalancers ?? []);
  const runner = createHaproxyRunner(base.host);
  const takenPorts = new Set(
    saved.flatMap(({ listeners }) => listeners.map((one) => one.hostPort)),
  );
  const context: ProxyContext = {
    ...base,
    runner,
    early: createEarlyProxies(base, runner, takenPorts),
    proxies: new Map(),
    takenPorts,
    addresses: new Map(),
  };
  const entry = createEntryProxy(context);
  let updateEntry: (() => Promise<void>) | undefined;
  return {
    // The emulator, which serves the buckets of distributions, can have started since.
    observe: async () => updateEntry?.(),
    async warmUp({ rehearsal }) {
      if (rehearsal === undefined) return;
      const stackIds = listRehearsedStackIds(rehearsal);
      const plans = planAll({ ...base, world: { ...rehearsal.world, docker: base.world.docker } });
      const wanted = plans.filter(
        ({ key, stackId }) => stackIds.has(stackId) && !context.proxies.has(key),
      );
      await Promise.all(wanted.map(context.early.start));
    },
    prepareTask(task, env) {
      saveConfiguredUrls(context.world, task, env);
      return prepareClient(context, task, env);
    },
    drainTask: (task, env) => drainTarget(context, task, env),
    async sync() {
      // Where services are only tried, nobody but a task sends requests.
      const plans = planAll(context).filter(
        ({ key }) => !context.world.holdsServices || context.proxies.has(key),
      );
      const addresses = await Promise.all(
        plans.map(async (plan) => {
          if (plan.isPaused) return [[plan.key, NOWHERE] as const];
          const outcome = await updateProxy(context, plan);
          return outcome instanceof BackingError ? [] : [[plan.key, outcome.address] as const];
        }),
      );
      const keys = new Set(planAll(context).map(({ key }) => key));
      for (const env of Object.keys(context.world.docker) as EnvironmentKey[])
        saveLoadBalancers(context, env, (all) => all.filter(({ key }) => keys.has(key)));
      const running = plans.filter(({ isPaused }) => !isPaused);
      const isNeeded = running.length === plans.length || entry.listNeeded(running).length > 0;
      updateEntry = isNeeded
        ? () => entry.update(plans, Object.fromEntries(addresses.flat()))
        : undefined;
      await updateEntry?.();
    },
    listNeeded() {
      const plans = planAll(context).filter(({ isPaused }) => !isPaused);
      return [...plans.map(({ key }) => key), ...entry.listNeeded(plans)];
    },
  };
}

function planAll(context: BackingContext): readonly ProxyPlan[] {
  const loadBalancers = planProxies(context);
  const balanced = loadBalancers.flatMap(({ groups }) => Object.keys(groups));
  return [
    ...loadBalancers.map((plan) => ({ ...plan, aliases: listConfiguredNames(context, plan) })),
    ...planAppRunnerProxies(context),
    ...planServiceProxies(context, balanced),
  ];
}

function updateProxy(context: ProxyContext, plan: ProxyPlan): Proxy['outcome'] {
  const previous = context.proxies.get(plan.key);
  if (previous && JSON.stringify(previous.plan) === JSON.stringify(plan)) return previous.outcome;
  const outcome = Promise.resolve(previous?.outcome).then((last) =>
    last instanceof BackingError ? last : applyPlan(context, plan),
  );
  context.proxies.set(plan.key, { plan, outcome });
  return outcome;
}

async function applyPlan(context: ProxyContext, plan: ProxyPlan): Proxy['outcome'] {
  const { key, env, id, name, noun, hostnames, omitted, images, publish: address } = plan;
  const saved = context.world.docker[env]?.loadBalancers?.find((other) => other.key === key);
  const listeners = await Promise.all(
    plan.listeners.map(async (listener) => ({
      ...listener,
      hostPort: await context.early.claimPort(plan, listener.port),
    })),
  );
  const resources = [id, ...listeners.flatMap(({ rules }) => rules.map((rule) => rule.id))];
  const save = (fields: Pick<LocalLoadBalancer, 'listeners' | 'error'>) =>
    saveLoadBalancers(context, env, (all) =>
      [
        ...all.filter((other) => other.key !== key),
        { key, name, ...(noun && { noun }), hostnames, resources, address, omitted, ...fields },
      ].toSorted((a, b) => a.name.localeCompare(b.name)),
    );
  // Saved first, so that the command after a killed one does not mistake its ports for another's.
  save({
    listeners: listeners.map(({ rules, ...listener }) => {
      const command = context.host.cluster?.formatForwardCommand(key, { ...listener, address });
      return { ...listener, ...(command && { forwardCommand: command }) };
    }),
  });
  try {
    const targets = await resolveTargets(context, plan);
    const ports = listeners.map(({ port, hostPort }) => ({ port, hostPort, address }));
    const inner = (plan.innerListeners ?? []).map((listener) => ({ ...listener, hostPort: 0 }));
    const aliases = [...hostnames, ...(plan.aliases ?? [])];
    const config = buildProxyConfig({ ...plan, listeners: [...listeners, ...inner], targets });
    return await context.runner.apply({ key, images, aliases, ports, ...config });
  } catch (error) {
    if (!(error instanceof BackingError)) throw error;
    save({ listeners: [], error: error.message });
    // Another process can take a saved port while the proxy is stopped.
    const isTaken = parsePortConflict(error) !== undefined;
    if (isTaken && saved?.listeners.length && !context.host.closing.aborted)
      return applyPlan(context, plan);
    context.progress.note?.(
      `${noun ?? 'Load balancer'} ${name} does not forward requests: ${error.message}`,
    );
    return error;
  }
}

function saveLoadBalancers(
  { world, host, save }: ProxyContext,
  env: EnvironmentKey,
  change: (all: readonly LocalLoadBalancer[]) => readonly LocalLoadBalancer[],
): void {
  const state = assertDefined(world.docker[env], 'the environment has runtime state');
  const before = state.loadBalancers ?? [];
  const after = change(before);
  if (host.closing.aborted || JSON.stringify(after) === JSON.stringify(before)) return;
  state.loadBalancers = after;
  save();
}

async function resolveTargets({ host, addresses }: ProxyContext, { healthy }: ProxyPlan) {
  const targets: { [group: string]: string[] } = {};
  for (const { group, at, port } of healthy) {
    // The pause container keeps its address, but a container in bridge mode can restart.
    const isFixed = at.container === undefined;
    const address = addresses.get(at.task) ?? (await host.findAddress(at));
    if (address === undefined) continue;
    if (isFixed) addresses.set(at.task, address);
    targets[group] = [...(targets[group] ?? []), `${address}:${port}`];
  }
  return targets;
}

/** A task waits only for the load balancers that it refers to or can look up. */
async function prepareClient(
  context: ProxyContext,
  { spec }: ContainerTask,
  env: EnvironmentKey,
): Promise<TaskAdditions> {
  const connections = listConnections(context.world, createEcsContext(context.world, env), spec);
  const hosts = connections.map(({ endpoint }) => endpoint.host);
  const text = JSON.stringify([spec.containers, hosts]).toLowerCase();
  const provided: string[] = [];
  const unavailable: UnavailableDependency[] = [];
  for (const plan of planAll(context)) {
    // A configured name can be in a file of the image.
    const hostnames = [
      ...plan.hostnames.filter((name) => text.includes(name)),
      ...(plan.aliases ?? []),
    ];
    if (plan.env !== env || hostnames.length === 0) continue;
    const outcome = await updateProxy(context, plan);
    const hasOnlyTls = plan.listeners.every(({ protocol }) => /^(HTTPS|TLS)$/.test(protocol));
    for (const host of hostnames) {
      const needsTls = hasOnlyTls || ['https', 'wss'].some((s) => text.includes(`${s}://${host}`));
      if (outcome instanceof BackingError)
        unavailable.push({ name: host, reason: outcome.message, hint: outcome.hint ?? PROXY_HINT });
      else if (needsTls) unavailable.push({ name: host, ...NO_TLS });
      else provided.push(host);
    }
  }
  return { provided, unavailable };
}

/** Lets requests in progress finish. */
async function drainTarget(
  context: ProxyContext,
  task: ContainerTask,
  env: EnvironmentKey,
): Promise<void> {
  const { host, proxies, progress } = context;
  if (task.because?.kind !== 'asked-to-stop') return;
  for (const { group, name, getLimitMs } of listDrainingTargets(context, task, env)) {
    const at = findInterface(task, name);
    if (at === undefined) continue;
    for (const { plan, outcome } of [...proxies.values()].filter(
      (one) => group in one.plan.groups,
    )) {
      const proxy = await outcome;
      if (proxy instanceof BackingError) continue;
      const address = await host.findAddress(at);
      if (address === undefined) continue;
      const onWait = (seconds: number) =>
        progress.note?.(
          `Waiting up to ${seconds} s for connections from ${plan.noun ?? 'load balancer'} ${plan.name} to task ${task.spec.task} to close`,
          'wait',
        );
      await waitForConnections(proxy, address, getLimitMs(), onWait).catch((error: unknown) => {
        if (!(error instanceof BackingError)) throw error; // A stopped proxy has no connections.
      });
    }
  }
}

/** A task drains for the rest of the deregistration delay, and an instance for one request. */
function listDrainingTargets(
  { world }: ProxyContext,
  { spec, probes }: ContainerTask,
  env: EnvironmentKey,
) {
  if (isAppRunnerInstance(spec))
    return [
      { group: spec.owner ?? '', name: '', getLimitMs: () => REQUEST_TIMEOUT_SECONDS * SECOND_MS },
    ];
  const { ecs, other: store } = getAccount(world, env);
  const { health, stoppingAtMs, hasCounted } = ecs.tasks[spec.task] ?? {};
  return Object.entries(health?.targets ?? {})
    .filter(
      ([group, { status }]) => hasCounted || status === 'HEALTHY' || probes?.[group]?.hasPassed,
    )
    .map(([group, { container: name }]) => ({
      group,
      name,
      getLimitMs: () => getDrainingMs(store, group) - (world.nowMs - (stoppingAtMs ?? world.nowMs)),
    }));
}

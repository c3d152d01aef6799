// Lists the public names of all stacks that lead to a local proxy.

import { getOriginTopology } from '../../../aws/cloudfront/index.ts';
import type { NetworkTopology } from '../../../aws/ec2/index.ts';
import { listContainerSettings } from '../../../aws/ecs/index.ts';
import { listResourcesOfType, toKnownString } from '../../../aws/resources/index.ts';
import type { EnvironmentKey, ServiceArn } from '../../../base/common/index.ts';
import {
  containsWord,
  filterObjects,
  formatArn,
  listContainerKeys,
  parseEnvironmentKey,
  type StackId,
} from '../../../base/common/index.ts';
import type { World } from '../../world/index.ts';
import {
  createEcsContext,
  findInboxUrl,
  findServiceStack,
  getAccount,
  INBOX_ORIGIN,
  INBOX_PORT,
  listAllStacks,
} from '../../world/index.ts';
import { toEmulatorKey } from '../aws/emulator.ts';
import { MOTO_PORT } from '../aws/moto.ts';
import { listStackEndpoints } from '../aws/service.ts';
import type { BackingContext } from '../context.ts';
import type { ProxyPlan } from '../load-balancers/plan.ts';
import { listUserPools } from '../sign-in/pools.ts';
import { listApiSites } from './apis.ts';
import { listDistributionSites } from './distributions.ts';
import { type Applications, listNamedSites, toUpstream } from './names.ts';
import {
  ANY_PATH,
  type EdgeContext,
  listProxyKeys,
  type Site,
  splitOrigin,
  type Upstream,
} from './site.ts';

const INBOX: Site = {
  origin: INBOX_ORIGIN,
  resources: [],
  routes: [{ path: ANY_PATH, action: { upstream: { proxy: INBOX_ORIGIN, port: INBOX_PORT } } }],
  isEdge: true,
  omitted: [],
};

/** Distributions come first, then APIs, and then the names of what is behind them. */
export function planSites(
  { world, values }: Pick<BackingContext, 'world' | 'values'>,
  plans: readonly ProxyPlan[],
): readonly Site[] {
  const named = plans.flatMap((plan) =>
    listNamedSites(getAccount(world, plan.env).other, plan, describeApplications(world, plan)),
  );
  const hasOwnEmulator = listStackEndpoints(world).some(({ endpoint }) => endpoint);
  const listEdges = (
    read: (context: EdgeContext) => readonly Site[],
    behind: readonly Site[],
  ): readonly Site[] =>
    Object.entries(world.accounts).flatMap(([key, account]) => {
      const env = parseEnvironmentKey(key as EnvironmentKey);
      // Files alone are no application. A plan also has the address and the image of the entry proxy.
      const hasEmulator = plans.length > 0 && !hasOwnEmulator;
      let topology: NetworkTopology | undefined;
      return read({
        ...env,
        store: account.other,
        invented: listAllStacks([world]).flatMap(({ model }) => model.invented ?? []),
        get topology() {
          topology ??= getOriginTopology(createEcsContext(world, key as EnvironmentKey).account);
          return topology;
        },
        emulator: hasEmulator
          ? { proxy: toEmulatorKey(env.accountId), port: MOTO_PORT }
          : undefined,
        findUpstream: (name, port) => findUpstream(plans, behind, name, port),
        reveal(value) {
          // Only the Region and account of the ARN matter.
          const revealed = values.reveal(
            formatArn('ecs', env, 'service') as ServiceArn,
            String(value),
          );
          return typeof revealed === 'string' ? toKnownString(revealed) : undefined;
        },
      });
    });
  const apis = listEdges(listApiSites, named);
  const leadsToProxy = (site: Site): boolean => listProxyKeys(site).length > 0;
  const edges = [
    ...listEdges(listDistributionSites, [...apis.filter(leadsToProxy), ...named]),
    ...apis,
  ];
  const taken = new Set(edges.map(({ origin }) => splitOrigin(origin).host));
  const all = [
    ...edges.filter(leadsToProxy),
    ...named.filter(({ origin }) => !taken.has(splitOrigin(origin).host)),
  ];
  const hasInbox = all.length > 0 && Object.values(world.docker).some(findInboxUrl);
  return [
    ...all.filter((site) => site === all.find(({ origin }) => origin === site.origin)),
    ...(hasInbox ? [INBOX] : []),
  ];
}

function findUpstream(
  plans: readonly ProxyPlan[],
  sites: readonly Site[],
  name: string,
  port: number | undefined,
): Upstream | undefined {
  const host = name.toLowerCase().replace(/^dualstack\./, '');
  const site = sites.find(({ origin }) => splitOrigin(origin).host === host);
  if (site?.isEdge) return { site };
  return plans.flatMap((plan) => {
    const isNamed =
      plan.id === name || plan.hostnames.includes(host) || site?.resources[0] === plan.id;
    const listener = [...plan.listeners, ...(plan.innerListeners ?? [])].find((one) =>
      isNamed
        ? one.port === port || (port === undefined && plan.id === name)
        : one.rules.at(-1)?.id === name || plan.registries?.includes(name),
    );
    return listener ? toUpstream(plan, listener) : [];
  })[0];
}

/** Lists the hosts of `publicUrls` whose every URL a listener can answer. No local listener has TLS. */
export function listConfiguredNames(
  { world, known }: Pick<BackingContext, 'world' | 'known'>,
  plan: ProxyPlan,
): readonly string[] {
  // A caller can start before the service that has the entry.
  const urls = listServices(world, plan).flatMap(({ arn, containers }) => {
    const stack = findServiceStack(world, arn);
    const { stackName } = world.engine.stacks[stack?.rootId ?? ('' as StackId)] ?? stack ?? {};
    const service = Object.values(stack?.resources ?? {}).find(
      (one) => one.physicalId === arn,
    )?.logicalId;
    const entries = containers
      .flatMap(({ name }) => listContainerKeys({ stackName, service, container: name }))
      .flatMap((key) => known?.containers?.[key]?.publicUrls ?? []);
    return [...entries, ...(world.docker[plan.env]?.configuredUrls?.[arn] ?? [])];
  });
  const isAnswered = (url: string): boolean =>
    url.startsWith('http:') &&
    plan.listeners.some(
      (one) => one.port === splitOrigin(url).port && /^(HTTP|TCP)$/.test(one.protocol),
    );
  return [...new Set(urls.map((url) => splitOrigin(url).host))].filter(
    (host) =>
      !plan.hostnames.includes(host) &&
      host !== 'localhost' &&
      urls.every((url) => splitOrigin(url).host !== host || isAnswered(url)),
  );
}

function listServices(world: World, { id, env, groups }: ProxyPlan) {
  const { ecs } = getAccount(world, env);
  return Object.values(ecs.services).flatMap(({ arn, status, deployments: [primary] }) => {
    if (status !== 'ACTIVE' || !primary) return [];
    const { settings, taskDefinition } = primary.revision;
    const own = filterObjects(settings['loadBalancers']).map((one) =>
      String(one['targetGroupArn'] ?? one['loadBalancerName']),
    );
    if (arn !== id && !own.some((group) => group in groups)) return [];
    return {
      arn,
      own,
      containers: ecs.taskDefinitions[taskDefinition]?.containerDefinitions ?? [],
    };
  });
}

function describeApplications(world: World, plan: ProxyPlan): Applications {
  const { id, env } = plan;
  const services = listServices(world, plan);
  const containers = services.flatMap((one) => one.containers);
  const { account } = createEcsContext(world, env);
  const text = JSON.stringify(
    containers.map((one) => [one, listContainerSettings(account, one)]),
  ).toLowerCase();
  return {
    linksToAws:
      listResourcesOfType(account.other, 'AWS::S3::Bucket').some(([name]) =>
        containsWord(text, name),
      ) ||
      listUserPools([world]).some(
        ({ id, hosts }) =>
          hosts[0] && [id.toLowerCase(), ...hosts].some((name) => text.includes(name)),
      ),
    variables: containers.flatMap(({ environment }) => environment),
    text,
    groups: services.flatMap(({ own }) => own),
    configured: [id, ...services.map(({ arn }) => arn)].flatMap(
      (arn) => world.docker[env]?.configuredUrls?.[arn] ?? [],
    ),
  };
}

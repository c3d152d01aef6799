// Runs one proxy in front of all others, with a constant port for each public name.

import { isIP } from 'node:net';
import { findResource } from '../../../aws/resources/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { assertDefined } from '../../../base/common/index.ts';
import {
  BackingError,
  type ContainerTask,
  type HaproxyRunner,
  type LocalSite,
  parsePortConflict,
  toBackingKey,
} from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import { getAccount, INBOX_ORIGIN } from '../../world/index.ts';
import { listEmulatedResources } from '../aws/resources.ts';
import { listBucketHosts } from '../aws/variables.ts';
import type { BackingContext } from '../context.ts';
import { chooseHostPort } from '../load-balancers/host-ports.ts';
import type { ProxyPlan } from '../load-balancers/plan.ts';
import { buildEntryConfig, type EntryInput } from './entry-config.ts';
import { planSites } from './plan.ts';
import { listProxyKeys, parseOrigin, type Site } from './site.ts';

export interface EntryProxy {
  /** @param addresses - Those of the proxies that run, by key */
  update(plans: readonly ProxyPlan[], addresses: EntryInput['addresses']): Promise<void>;
  listNeeded(plans: readonly ProxyPlan[]): readonly string[];
}

interface EntryContext extends BackingContext {
  readonly runner: HaproxyRunner;
  readonly takenPorts: Set<number>;
}

type PublishedSite = Site & LocalSite & Pick<ProxyPlan, 'env'>;

const KEY = toBackingKey('entry', '');

export function createEntryProxy(context: EntryContext): EntryProxy {
  const { world, host, runner, takenPorts, progress } = context;
  // A site is absent until what it leads to runs again.
  const earlier = listSaved(world);
  for (const { hostPort } of earlier) takenPorts.add(hostPort);
  // Where services are only tried, no browser connects.
  const plan = (plans: readonly ProxyPlan[]): readonly Site[] =>
    host.cluster || world.holdsServices ? [] : planSites(context, plans);
  let applied = '';
  let hasRetried = false;
  const update: EntryProxy['update'] = async (plans, proxies) => {
    const addresses = { ...listServerAddresses(world), ...proxies };
    const wanted = plan(plans).filter(
      (site) =>
        site.buckets ||
        site.origin === INBOX_ORIGIN ||
        listProxyKeys(site).some((key) => key in proxies),
    );
    if (wanted.length === 0) {
      applied = '';
      return saveSites(context, []);
    }
    const rest = {
      addresses,
      listeners: listListeners(world),
      links: [...listBucketLinks(context), ...listPoolLinks(world)],
    };
    const digest = JSON.stringify([wanted, rest, plans.map(({ publish }) => publish)]);
    if (digest === applied) return;
    applied = digest;
    const sites = await Promise.all(
      wanted.map((site) => publishSite(context, site, plans, earlier)),
    );
    saveSites(context, sites);
    try {
      await runner.apply({
        key: KEY,
        images: Object.assign({}, ...plans.map(({ images }) => images)),
        ports: sites
          .map(({ hostPort, address }) => ({ port: hostPort, hostPort, address }))
          .sort((a, b) => a.port - b.port),
        ...buildEntryConfig({ ...rest, sites }),
      });
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      saveSites(
        context,
        sites.map((site) => ({ ...site, error: error.message })),
      );
      if (host.closing.aborted) return;
      // Another process can take a saved port while the proxy is stopped. The others are chosen again.
      if (parsePortConflict(error) === undefined || hasRetried)
        return progress.note?.(`Public names have no local URLs: ${error.message}`);
      [applied, hasRetried] = ['', true];
      await update(plans, proxies);
    }
  };
  return { update, listNeeded: (plans) => (plan(plans).length > 0 ? [KEY] : []) };
}

/** Keeps the `publicUrls` of a service for commands that read no configuration. */
export function saveConfiguredUrls(
  world: World,
  { spec, local }: ContainerTask,
  env: EnvironmentKey,
): void {
  const state = world.docker[env];
  if (!state || !local || spec.owner === null) return;
  const urls = Object.values(local).flatMap(({ publicUrls = [] }) => publicUrls);
  if (urls.length > 0) state.configuredUrls = { ...state.configuredUrls, [spec.owner]: urls };
  else delete state.configuredUrls?.[spec.owner];
}

function listSaved({ docker }: World): readonly LocalSite[] {
  return Object.values(docker).flatMap(({ sites = [] }) => sites);
}

async function publishSite(
  { world, takenPorts }: EntryContext,
  site: Site,
  plans: readonly ProxyPlan[],
  earlier: readonly LocalSite[],
): Promise<PublishedSite> {
  const proxies = listProxyKeys(site);
  const behind = plans.filter(({ key }) => proxies.includes(key));
  const [distribution = ''] = site.resources;
  const isBeside = (one: ProxyPlan): boolean =>
    findResource(
      getAccount(world, one.env).other,
      'AWS::CloudFront::Distribution',
      distribution,
    ) !== undefined;
  const { env, seed, publish } = assertDefined(
    behind[0] ?? plans.find(isBeside) ?? plans[0],
    'a site is beside a proxy',
  );
  // A site must not expose a stack that is published only on this machine.
  const address =
    site.origin !== INBOX_ORIGIN &&
    (site.buckets ? plans : behind).every((one) => one.publish === publish)
      ? publish
      : '127.0.0.1';
  const saved = [...listSaved(world), ...earlier].find(({ origin }) => origin === site.origin);
  if (saved?.error) takenPorts.delete(saved.hostPort);
  // A name that AWS generates changes when its stack is created again.
  const name = site.origin.replace(
    /\/\/[\w-]+(?=\..*\b(amazonaws|awsapprunner|cloudfront|on\.aws)\b)/,
    '',
  );
  const hostPort =
    saved && !saved.error
      ? saved.hostPort
      : await chooseHostPort(`${seed} ${name}`, address, takenPorts);
  return {
    ...site,
    env,
    proxies,
    address,
    hostPort,
    ...(behind.length === 0 && { servesOnlyFiles: true }),
  };
}

/** Routes can contain secrets, so they are not saved. */
function saveSites({ world, host, save }: EntryContext, sites: readonly PublishedSite[]): void {
  for (const [key, state] of Object.entries(world.docker)) {
    const own = sites
      .filter(({ env }) => env === key)
      .map(({ routes, errorPages, env, ...site }) => site);
    if (host.closing.aborted || JSON.stringify(own) === JSON.stringify(state.sites ?? [])) continue;
    state.sites = own;
    save();
  }
}

function listServerAddresses({ emulators = {}, docker }: World): EntryInput['addresses'] {
  const inbox = Object.values(docker).map(
    ({ inboxAddress = '' }) => [INBOX_ORIGIN, inboxAddress] as const,
  );
  const entries = Object.entries(emulators).flatMap(([key, { urls }]) =>
    (urls?.remote ?? []).map((url) => [key, new URL(url).hostname] as const),
  );
  return Object.fromEntries([...entries, ...inbox].filter(([, address]) => isIP(address) === 4));
}

function listListeners({ docker }: World): EntryInput['listeners'] {
  return Object.values(docker)
    .flatMap(({ loadBalancers = [] }) => loadBalancers)
    .flatMap(({ hostnames: [name = ''], listeners }) =>
      listeners.flatMap(({ protocol, port, hostPort }) => {
        const origin = parseOrigin(protocol === 'HTTPS' ? 'https' : 'http', name, port);
        return origin ? { origin, hostPort } : [];
      }),
    );
}

/** Links to objects, such as presigned URLs, lead to the emulator's port on this machine. */
function listBucketLinks({ world, worlds }: BackingContext): EntryInput['links'] {
  return Object.values(world.emulators ?? {}).flatMap(({ accountId, urls }) => {
    if (urls === undefined) return [];
    const { host } = new URL(urls.local);
    const buckets = listEmulatedResources([...worlds, world], accountId).filter(
      ({ kind }) => kind === 'bucket',
    );
    return [
      ...urls.remote.map((origin) => [origin, host] as const),
      ...buckets.flatMap((bucket) =>
        listBucketHosts(bucket)
          .flatMap((name) => parseOrigin('https', name) ?? [])
          .map((origin) => [origin, `${host}/${bucket.name}`] as const),
      ),
    ];
  });
}

/** The host of an issuer also serves pools outside the stacks, so its link has the path. */
function listPoolLinks({ emulators = {} }: World): EntryInput['links'] {
  return Object.values(emulators).flatMap(({ signIn }) =>
    (signIn?.hostPort ? signIn.pools : [])
      .flatMap(({ issuer, hosts }) => [issuer, ...hosts.map((name) => `https://${name}`)])
      .map((url) => [url, `127.0.0.1:${signIn?.hostPort}`] as const),
  );
}

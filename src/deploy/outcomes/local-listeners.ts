import { listGroupLoadBalancers } from '../../aws/elbv2/index.ts';
import { filterObjects, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { UrlResult } from '../../output/result/index.ts';
import {
  buildListenerResults,
  formatLocalHost,
  replaceAddresses,
  type StackResult,
  translateOutputs,
} from '../../output/result/index.ts';
import type { LocalSite } from '../../runtime/containers/index.ts';
import {
  findInboxUrl,
  findStackResource,
  getAccount,
  type World,
} from '../../runtime/world/index.ts';
import { listLocalDatabases } from './local-databases.ts';
import { listSignInAssumptions, listSignIns } from './local-sign-in.ts';

/** Returns the listeners, databases and outputs of a stack that answer on this machine. */
export function getLocalListeners(
  world: World,
  stack: Stack,
): Pick<
  StackResult,
  'listeners' | 'databases' | 'localOutputs' | 'urls' | 'browserOutputs' | 'mailUrl' | 'signIn'
> {
  const loadBalancers = listLocalLoadBalancers(world, stack);
  const published = buildListenerResults(
    loadBalancers,
    stack.outputs,
    listLocalDatabases(world, stack),
  );
  if (world.kind !== 'docker') return published;
  const sites = listLocalSites(world, stack).filter(({ error }) => !error);
  const signIn = listSignIns(world, stack);
  const named = [
    ...sites.map((site) => toSiteUrl(world, site)),
    ...signIn.flatMap(({ url, domains, logicalId }) =>
      domains.map((name) => ({ url, publicUrl: `https://${name}`, logicalId })),
    ),
  ];
  const hasOwnPages = sites.some(({ frontEnd, servesOnlyFiles }) => frontEnd && !servesOnlyFiles);
  const rank = ({ servesOnlyFiles }: LocalSite): number =>
    Number(hasOwnPages && servesOnlyFiles === true);
  // Without pages, a distribution of files has nothing to open.
  const shown = sites
    .toSorted((a, b) => rank(a) - rank(b))
    .filter(
      ({ servesOnlyFiles, frontEnd }) =>
        !servesOnlyFiles || (frontEnd && !isEmptyBucket(world, frontEnd)),
    )
    .map((site) => toSiteUrl(world, site));
  const ports = loadBalancers.flatMap((one) =>
    (buildListenerResults([one], {}).listeners ?? []).map(({ url }) => ({
      url,
      publicUrl: null,
      ...nameResource(world, one.resources, one.name),
    })),
  );
  const browserOutputs = translateOutputs(stack.outputs, named);
  const state = world.docker[toEnvironmentKey(stack.place)];
  const sendsMail = Object.values(state?.tasks ?? {}).some(
    ({ owner, local = {} }) =>
      owner.stackName === stack.stackName &&
      Object.values(local).some(({ servers }) => servers?.some(({ engine }) => engine === 'mail')),
  );
  const mailUrl = sendsMail && findInboxUrl(state);
  return {
    ...published,
    ...(mailUrl && { mailUrl }),
    ...(signIn.length > 0 && { signIn }),
    ...(shown.length + ports.length > 0 && { urls: [...shown, ...ports] }),
    ...(named.length > 0 && {
      browserOutputs,
      localOutputs: { ...browserOutputs, ...published.localOutputs },
    }),
  };
}

export function isEmptyBucket({ emulators = {} }: World, name: string): boolean {
  return Object.values(emulators)
    .flatMap(({ created }) => Object.values(created))
    .some((one) => one.kind === 'bucket' && one.name === name && one.isEmpty);
}

/** Puts local addresses in place of those in an output, and lists their hosts. */
export function localizeAddresses(
  world: World,
  stack: Stack,
  output: string,
): { readonly text: string; readonly hosts: readonly string[] } {
  const hosts: string[] = [];
  const text = replaceAddresses(output, (address) => {
    if (!address.includes('.')) return undefined;
    const { browserOutputs, localOutputs } = getLocalListeners(world, {
      ...stack,
      outputs: { address },
    });
    const url = { ...localOutputs, ...browserOutputs }['address'];
    if (url !== undefined) hosts.push(new URL(url).host);
    return url;
  });
  return { text, hosts };
}

/** Describes how the stack's local load balancers, distributions, APIs and user pools differ from those on AWS. */
export function listListenerAssumptions(world: World, stack: Stack): readonly string[] {
  const sites = listLocalSites(world, stack).flatMap(({ origin, resources, omitted, error }) => {
    if (error !== undefined) return `${origin} has no local URL: ${error}`;
    const { logicalId, constructPath = logicalId } = nameResource(world, resources, origin);
    return omitted.length > 0
      ? `${constructPath} runs locally without ${omitted.toReversed().join('; ')}`
      : [];
  });
  const loadBalancers = listLocalLoadBalancers(world, stack).flatMap(
    ({ name, noun = 'Load balancer', error, omitted }) => {
      if (error !== undefined) return `${noun} ${name} does not forward requests: ${error}`;
      return omitted.length > 0
        ? `Load balancer ${name} ignores ${omitted.join(', ')} locally`
        : [];
    },
  );
  return [...new Set(sites), ...loadBalancers, ...listSignInAssumptions(world, stack)];
}

export function toSiteUrl(
  world: World,
  { origin, path = '', address, hostPort, resources, servesOnlyFiles }: LocalSite,
): UrlResult {
  return {
    url: `http://${formatLocalHost(address, hostPort)}${path}`,
    publicUrl: `${origin}${path}`,
    ...nameResource(world, resources, new URL(origin).host),
    ...(servesOnlyFiles && { servesOnlyFiles }),
  };
}

/** On a shared load balancer, the names of the stack's own rules and outputs come first. */
export function listLocalSites(world: World, stack: Stack): readonly LocalSite[] {
  const all = Object.values(world.docker).flatMap(({ sites = [] }) => sites);
  if (all.length === 0 || stack.deletedAtMs !== null) return [];
  const keys = listLocalLoadBalancers(world, stack).map(({ key }) => key);
  const ids = new Set(Object.values(stack.resources).map(({ physicalId }) => physicalId));
  const outputs = Object.values(stack.outputs).join(' ').toLowerCase();
  const isOwn = ({ resources, origin }: LocalSite): boolean =>
    resources.some((id) => ids.has(id)) || outputs.includes(new URL(origin).hostname);
  const isFirst = (site: LocalSite): boolean => site.isEdge === true || isOwn(site);
  return all
    .filter((site) => isOwn(site) || site.proxies.some((key) => keys.includes(key)))
    .sort((a, b) => Number(isFirst(b)) - Number(isFirst(a)));
}

function nameResource(
  world: World,
  [id]: readonly string[],
  fallback: string,
): Pick<UrlResult, 'logicalId' | 'constructPath'> {
  const owner = findStackResource(world, ({ physicalId }) => physicalId === id);
  const constructPath = owner?.stack.model.resources[owner.resource.logicalId]?.constructPath;
  return {
    logicalId: owner?.resource.logicalId ?? fallback,
    ...(constructPath && { constructPath }),
  };
}

/** Includes those of other stacks that the stack adds a rule or targets to, or names in an output. */
function listLocalLoadBalancers(world: World, stack: Stack) {
  const { loadBalancers = [] } = world.docker[toEnvironmentKey(stack.place)] ?? {};
  if (loadBalancers.length === 0 || stack.deletedAtMs !== null) return [];
  const ids = new Set(Object.values(stack.resources).map(({ physicalId }) => physicalId));
  const { other } = getAccount(world, toEnvironmentKey(stack.place));
  const targets = Object.values(stack.resources).flatMap(({ properties }) =>
    filterObjects(properties['LoadBalancers']),
  );
  for (const { TargetGroupArn: group } of targets)
    for (const id of listGroupLoadBalancers(other, String(group))) ids.add(id);
  const outputs = Object.values(stack.outputs).join(' ').toLowerCase();
  return loadBalancers.filter(
    ({ resources, hostnames }) =>
      resources.some((id) => ids.has(id)) || hostnames.some((name) => outputs.includes(name)),
  );
}

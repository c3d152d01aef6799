// Finds the public names of a load balancer, or of a service that has a proxy of its own.

import { listRecordSets } from '../../../aws/ecs/index.ts';
import type { ListenerRouting } from '../../../aws/elbv2/index.ts';
import { parseRuleCondition } from '../../../aws/elbv2/index.ts';
import type { ResourceStore } from '../../../aws/resources/index.ts';
import {
  findResource,
  listKnownStrings,
  listResourcesOfType,
} from '../../../aws/resources/index.ts';
import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { filterObjects, matchesGlob, toArray } from '../../../base/common/index.ts';
import { listDomainNames } from '../load-balancers/host-candidates.ts';
import type { ProxyPlan } from '../load-balancers/plan.ts';
import { ANY_PATH, parseOrigin, type Site, splitOrigin, type Upstream } from './site.ts';

/** The services behind a proxy. */
export interface Applications {
  readonly variables: ContainerDefinition['environment'];
  /** All settings of their containers, in lowercase. They can contain secrets. */
  readonly text: string;
  readonly groups: readonly string[];
  /** Whether they send a browser to a bucket or to the hosted page of a user pool. */
  readonly linksToAws?: boolean;
  /** The `publicUrls` of the configuration. */
  readonly configured: readonly string[];
}

interface HostRule {
  readonly id: string;
  readonly pattern: string;
}

/** The variables with which applications learn their own address. `BASE_URL` is often another's. */
const OWN_ADDRESS =
  /(^|_)(ALLOWED_HOSTS|WP_HOME|WP_SITEURL)$|^((APP|SITE|PUBLIC|ROOT|NEXTAUTH|GF_SERVER_ROOT)_URL|(APP|PHX)_HOST|(APP_|SITE_)?DOMAIN(_NAME)?|SERVER_NAME)$/;

/** Returns the sites of a proxy, with the likeliest one for a browser first. */
export function listNamedSites(
  store: ResourceStore,
  plan: ProxyPlan,
  applications: Applications,
): readonly Site[] {
  const listeners = listWebListeners(plan);
  const rules = listHostRules(store, applications.groups, plan);
  const toSite = (origin: string, listener: ListenerRouting): Site => ({
    origin,
    resources: [
      plan.id,
      ...rules
        .filter((one) => matchesHost(one.pattern, splitOrigin(origin).host))
        .map(({ id }) => id),
    ],
    routes: [{ path: ANY_PATH, action: { upstream: toUpstream(plan, listener) } }],
    omitted: [],
  });
  const configured = applications.configured.flatMap((url) => {
    const { host, port } = splitOrigin(url);
    const origin = parseOrigin(url.replace(/:.*/, ''), host, port);
    const listener =
      [...listeners, ...plan.listeners].find((one) => one.port === port) ?? listeners[0];
    return origin && listener ? toSite(origin, listener) : [];
  });
  const found = listHosts(store, plan, rules, applications).flatMap((host) =>
    listeners.flatMap((listener) => {
      // A listener outside the stacks is taken to use HTTPS, unless the application says otherwise.
      const outerPort = applications.text.includes(`http://${host}`) ? 80 : 443;
      if (plan.innerListeners && listener.port !== outerPort) return [];
      const origin = parseOrigin(isEncrypted(listener) ? 'https' : 'http', host, listener.port);
      return origin
        ? { site: toSite(origin, listener), isServed: forwardsHost(listener, host) }
        : [];
    }),
  );
  return [
    ...configured,
    ...found.sort((a, b) => Number(b.isServed) - Number(a.isServed)).map(({ site }) => site),
  ];
}

/** A TCP listener on port 443 leaves TLS to the container. */
export function toUpstream({ key }: ProxyPlan, { protocol, port }: ListenerRouting): Upstream {
  return { proxy: key, port, usesTls: protocol === 'TCP' && port === 443 };
}

function listWebListeners({
  listeners,
  innerListeners = [],
}: ProxyPlan): readonly ListenerRouting[] {
  return [...innerListeners, ...listeners]
    .filter(({ protocol, port }) => protocol.startsWith('HTTP') || port === 80 || port === 443)
    .filter(({ rules }) => rules.some(({ action }) => action.type === 'forward'))
    .sort((a, b) => Number(isEncrypted(b)) - Number(isEncrypted(a)));
}

function isEncrypted({ protocol, port }: ListenerRouting): boolean {
  return protocol === 'HTTPS' || protocol === 'TLS' || (protocol === 'TCP' && port === 443);
}

function listHosts(
  store: ResourceStore,
  plan: ProxyPlan,
  rules: readonly HostRule[],
  { variables, text, linksToAws }: Applications,
): readonly string[] {
  const [own, ...records] = plan.hostnames;
  const recorded = listRecordSets(store)
    .filter(({ Type }) => /^(A|AAAA|CNAME)$/.test(String(Type)))
    .map(({ Name }) => String(Name).toLowerCase().replace(/\.$/, ''));
  // One certificate often covers the names of other resources.
  const certified = listCertificateNames(store, plan).filter(
    (name) => isPattern(name) || !recorded.includes(name),
  );
  const ruled = rules.map(({ pattern }) => pattern);
  const declared = [...records, ...ruled, ...certified];
  const stated = variables
    .filter(({ name, value }) => OWN_ADDRESS.test(name) && !value.includes('{{'))
    .flatMap(({ value }) => listDomainNames(value.toLowerCase()))
    .filter((name) => !/\.(amazonaws\.com|internal|local|localhost|invalid)$/.test(name))
    .filter((name) => declared.length === 0 || declared.some((one) => matchesHost(one, name)));
  const names = [...stated, ...declared.filter((name) => !isPattern(name))];
  const examples = ruled
    .filter((pattern) => !names.some((name) => matchesHost(pattern, name)))
    .map((pattern) => pattern.replace(/^\*\./, 'www.').replace(/\.\*$/, '.example.com'));
  // On a plain listener, the port of the listener will do for an application that does not know the name.
  const needsOwn =
    own !== undefined &&
    (text.includes(own) ||
      // Only a public name translates such links. A presigned URL has the address of a container.
      (linksToAws && names.length + examples.length === 0) ||
      variables.some(
        ({ name, value }) => OWN_ADDRESS.test(name) && value.includes('.amazonaws.com'),
      ) ||
      (names.every((name) => ruled.includes(name)) &&
        plan.listeners.some((one) => one.protocol === 'HTTPS' && forwardsHost(one, own))));
  return [...new Set([...names, ...examples, ...(needsOwn ? [own] : [])])];
}

/** Reads the stored rules, because those of the plan have secrets in clear. Their listener can be outside the stacks. */
function listHostRules(
  store: ResourceStore,
  groups: readonly string[],
  { listeners, innerListeners }: ProxyPlan,
): readonly HostRule[] {
  const own = listeners
    .flatMap(({ rules }) => rules)
    .filter(({ conditions }) => conditions.length > 0);
  return listResourcesOfType(store, 'AWS::ElasticLoadBalancingV2::ListenerRule')
    .filter(([id, { Actions = [] }]) =>
      innerListeners
        ? groups.some((group) => JSON.stringify(Actions).includes(group))
        : own.some((one) => one.id === id),
    )
    .flatMap(([id, { Conditions }]) =>
      filterObjects(Conditions)
        .map(parseRuleCondition)
        .flatMap((condition) => (condition.field === 'host-header' ? condition.values : []))
        .map((pattern) => ({ id, pattern: pattern.toLowerCase() })),
    );
}

function listCertificateNames(store: ResourceStore, { listeners }: ProxyPlan): readonly string[] {
  const ids: readonly unknown[] = listeners.map(({ rules }) => rules.at(-1)?.id);
  return ['Listener', 'ListenerCertificate']
    .flatMap((type) => listResourcesOfType(store, `AWS::ElasticLoadBalancingV2::${type}`))
    .filter(([id, { ListenerArn = id }]) => ids.includes(ListenerArn))
    .flatMap(([, { Certificates }]) => filterObjects(Certificates))
    .map(
      ({ CertificateArn }) =>
        findResource(store, 'AWS::CertificateManager::Certificate', String(CertificateArn)) ?? {},
    )
    .flatMap(({ DomainName = null, SubjectAlternativeNames }) =>
      listKnownStrings([DomainName, ...toArray(SubjectAlternativeNames)]),
    )
    .map((name) => name.toLowerCase());
}

/** Whether some request for the host reaches a target. */
function forwardsHost({ rules }: ListenerRouting, host: string): boolean {
  const decisive = rules.find(({ conditions, action }) =>
    conditions.every((one) =>
      one.field === 'host-header'
        ? one.values.some((pattern) => matchesHost(pattern, host))
        : action.type === 'forward',
    ),
  );
  return decisive?.action.type === 'forward';
}

function isPattern(name: string): boolean {
  return /[*?]/.test(name);
}

function matchesHost(pattern: string, host: string): boolean {
  return matchesGlob(pattern.toLowerCase(), host.toLowerCase());
}

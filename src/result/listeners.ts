import type { ListenerResult, StackResult } from './document.ts';

/** A load balancer whose listeners are published on this machine. */
interface PublishedLoadBalancer {
  readonly name: string;
  /** The DNS name first, in lowercase. */
  readonly hostnames: readonly string[];
  readonly address: string;
  readonly listeners: readonly (Pick<ListenerResult, 'protocol' | 'port' | 'forwardCommand'> & {
    readonly hostPort: number;
  })[];
}

/** The scheme, hostname, port and remainder of a URL or a bare hostname. */
const URL_PARTS = /(?:([a-z]+):\/\/)?(?:dualstack\.)?([\w.-]*\w)(?::(\d+))?([/?][^\s"'<>]*)?/gi;
const DEFAULT_PORTS = new Map([
  ['http', 80],
  ['ws', 80],
  ['https', 443],
  ['wss', 443],
]);

/** Builds the local URLs of listeners, and of the outputs that refer to them. */
export function buildListenerResults(
  loadBalancers: readonly PublishedLoadBalancer[],
  outputs: StackResult['outputs'],
): Pick<StackResult, 'listeners' | 'localOutputs'> {
  const listeners = loadBalancers.flatMap(listListeners);
  if (listeners.length === 0) return {};
  const localOutputs = Object.entries(outputs).flatMap(([name, value]) => {
    const [url] = [...value.matchAll(URL_PARTS)].flatMap((parts) =>
      loadBalancers.flatMap((loadBalancer) => findLocalUrl(loadBalancer, parts) ?? []),
    );
    return url === undefined ? [] : [[name, url] as const];
  });
  return { listeners, localOutputs: Object.fromEntries(localOutputs) };
}

function listListeners(loadBalancer: PublishedLoadBalancer): readonly ListenerResult[] {
  const { name, hostnames, address, listeners } = loadBalancer;
  const loopback = { '0.0.0.0': '127.0.0.1', '::': '::1' }[address] ?? address;
  const host = loopback.includes(':') ? `[${loopback}]` : loopback;
  return listeners.map(({ protocol, port, hostPort, forwardCommand }) => ({
    loadBalancer: name,
    dnsName: hostnames[0] ?? null,
    protocol,
    port,
    url: `${protocol.startsWith('HTTP') ? 'http' : 'tcp'}://${host}:${hostPort}`,
    ...(forwardCommand && { forwardCommand }),
  }));
}

/** A bare hostname stands for the listener with the lowest port. */
function findLocalUrl(
  loadBalancer: PublishedLoadBalancer,
  [, scheme = '', host = '', port, rest = '']: RegExpMatchArray,
): string | undefined {
  if (!loadBalancer.hostnames.includes(host.toLowerCase())) return undefined;
  const wanted = port === undefined ? DEFAULT_PORTS.get(scheme.toLowerCase()) : Number(port);
  const listener = listListeners(loadBalancer).find((one) => one.port === (wanted ?? one.port));
  const plain = scheme.toLowerCase().replace(/^(http|ws)s$/, '$1');
  return listener && `${listener.url.replace(/^\w+/, (own) => plain || own)}${rest}`;
}

/** A port of a relay, and where its connections go. */
export interface RelayListener {
  readonly port: number;
  readonly isHttp: boolean;
  /** `host` is an address, or a name that the shared network resolves. */
  readonly servers: readonly { readonly host: string; readonly port: number }[];
}

/** A task that has just started may not listen yet, so a failed attempt moves to another task. */
const DEFAULTS = `resolvers network
  parse-resolv-conf

defaults
  timeout connect 2s
  timeout client 1h
  timeout server 1h
  retries 3
  option redispatch 1
  balance roundrobin
  default-server resolvers network resolve-prefer ipv4 init-addr libc,none`;

const isPort = (port: number) => Number.isInteger(port) && port > 0 && port < 2 ** 16;

/**
 * Formats the HAProxy configuration of a relay.
 *
 * @param clients - the only addresses that may connect; undefined allows all
 */
export function formatRelayConfig(
  listeners: readonly RelayListener[],
  clients?: readonly string[],
): string {
  // Without a listener, even a program that only tests the port is refused.
  const open = clients?.length === 0 ? [] : listeners.filter(({ port }) => isPort(port));
  const sections = [...new Set(open.map(({ port }) => port))].map((port) => {
    const own = open.filter((listener) => listener.port === port);
    const servers = own
      .flatMap((listener) => listener.servers)
      .filter((server) => isPort(server.port) && /^\w[\w.-]*$/.test(server.host));
    const lines = [
      `listen port-${port}`,
      `bind :${port}`,
      `mode ${own.every(({ isHttp }) => isHttp) ? 'http' : 'tcp'}`,
      ...(clients ?? []).map((address) => `acl allowed src ${address}`),
      ...(clients === undefined ? [] : ['tcp-request connection reject unless allowed']),
      ...servers.map((server, index) => `server s${index} ${server.host}:${server.port}`),
    ];
    return lines.join('\n  ');
  });
  return [DEFAULTS, ...sections].join('\n\n');
}

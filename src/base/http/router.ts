import { setMaxListeners } from 'node:events';
import type { Agent, ClientRequest } from 'node:http';
import type { ConnectionOptions, SecureContext } from 'node:tls';
import { ConnectionError, ProxyRefusal } from './connection-error.ts';
import { findProxy, isLoopback, type ProxySetting } from './proxy-settings.ts';
import { type CaBundle, createTrust } from './trust.ts';

export interface RouterOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly bundle: CaBundle | undefined;
  /** Whether the bundle adds to the default authorities. In the AWS CLI, it replaces them. */
  readonly keepsDefaultTrust: boolean;
}

/** How requests reach one origin. */
export interface Route {
  readonly agent: Agent;
  /** Adds the proxy and a hint to the error of a request. */
  explain(error: Error): ConnectionError;
  /** @throws ConnectionError if the status is a proxy's request for a login */
  checkStatus(status: number): void;
}

export interface Router {
  /** @throws UserError if a proxy URL or bundle that applies to the URL is invalid */
  findRoute(url: URL): Promise<Route>;
  /** Ends all connections. A later request opens new ones. */
  close(): void;
}

/** Reads settings and loads the proxy agents only when a request needs them. */
export function createRouter({ env, bundle, keepsDefaultTrust }: RouterOptions): Router {
  const routes = new Map<string, Promise<Route>>();
  const closers: (() => void)[] = [];
  let trust: SecureContext | undefined;

  async function openRoute(target: URL): Promise<Route> {
    const proxy = findProxy(target, env);
    const usesTls = [target, proxy?.url].some((url) => url?.protocol === 'https:');
    if (usesTls && bundle !== undefined) trust ??= createTrust(bundle, keepsDefaultTrust);
    const options = { keepAlive: true, ...(trust && { secureContext: trust }) };
    const closing = new AbortController();
    setMaxListeners(0, closing.signal);
    const agent =
      proxy === undefined
        ? new (await (usesTls ? import('node:https') : import('node:http'))).Agent(options)
        : await createProxyAgent(target, proxy, options, closing.signal);
    closers.push(() => {
      agent.destroy();
      closing.abort();
    });
    const explain = (error: Error) =>
      new ConnectionError(error, { target, proxy, bundle }, isLoopback(target));
    return {
      agent,
      explain,
      checkStatus(status) {
        if (status === 407 && proxy !== undefined) throw explain(new ProxyRefusal(status));
      },
    };
  }

  return {
    findRoute(url) {
      const route = routes.get(url.origin) ?? openRoute(url);
      routes.set(url.origin, route);
      return route;
    },
    close() {
      routes.clear();
      for (const close of closers.splice(0)) close();
    },
  };
}

/** @param signal - ends connections that still wait for the proxy, which the agent does not track */
async function createProxyAgent(
  target: URL,
  { url, authorization }: ProxySetting,
  options: Pick<ConnectionOptions, 'secureContext'>,
  signal: AbortSignal,
): Promise<Agent> {
  const headers = authorization === undefined ? {} : { 'Proxy-Authorization': authorization };
  if (target.protocol === 'http:') {
    const { HttpProxyAgent } = await import('http-proxy-agent');
    return new HttpProxyAgent(url, { ...options, headers, signal });
  }
  const { HttpsProxyAgent } = await import('https-proxy-agent');
  const { checkServerIdentity } = await import('node:tls');
  const agent = new HttpsProxyAgent(url, { ...options, headers, signal });
  // The constructor's options apply to the proxy, and these to the server behind it. For an IP
  // address, the agent would compare the server's certificate with the name of the proxy.
  const host = target.hostname.replace(/^\[|\]$/g, '');
  Object.assign(agent.options, options, {
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  } satisfies ConnectionOptions);
  // The agent would present a refusal as a response of the server.
  agent.on('proxyConnect', ({ statusCode }: { statusCode: number }, request: ClientRequest) => {
    if (statusCode !== 200) request.destroy(new ProxyRefusal(statusCode));
  });
  return agent;
}

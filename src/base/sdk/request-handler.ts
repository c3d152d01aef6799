import { devNull } from 'node:os';
import type { NodeHttpHandler } from '@smithy/node-http-handler';
import { isError, SECOND_MS, scaleTimeout } from '../common/index.ts';
import { type CaBundle, createRouter, findCaBundle, type Route } from '../http/index.ts';
import { loadSdk } from './bundle.ts';

export type RequestHandler = Pick<
  NodeHttpHandler,
  'handle' | 'destroy' | 'updateHttpClientConfig' | 'httpHandlerConfigs'
>;

/** Includes the proxy's answer to `CONNECT`. */
const CONNECTION_TIMEOUT_MS = 5 * SECOND_MS;

/** Returns `AWS_CA_BUNDLE`, or else the profile's `ca_bundle`. Reads no credentials. */
export async function resolveCaBundle(profile?: string): Promise<CaBundle | undefined> {
  const fromVariable = findCaBundle(process.env);
  if (fromVariable !== undefined) return fromVariable;
  const { getProfileName, loadSharedConfigFiles } = loadSdk().config();
  const name = getProfileName({ ...(profile && { profile }) });
  const { configFile } = await loadSharedConfigFiles({ filepath: devNull, ignoreCache: true });
  const path = configFile[name]?.['ca_bundle'];
  return path ? { path, setting: `ca_bundle of profile ${name}` } : undefined;
}

/**
 * Sends each request of the SDK through the proxy for its host. The providers of instance and
 * container credentials have their own connections, which are always direct.
 */
export function createRequestHandler(
  bundle: CaBundle | undefined,
  timeoutMs: number,
): RequestHandler {
  const router = createRouter({ env: process.env, bundle, keepsDefaultTrust: false });
  const createHandler = ({ agent }: Route) =>
    new (loadSdk().http().NodeHttpHandler)({
      httpAgent: agent,
      httpsAgent: agent,
      connectionTimeout: scaleTimeout(CONNECTION_TIMEOUT_MS),
      requestTimeout: timeoutMs,
      socketTimeout: timeoutMs,
      throwOnRequestTimeout: true,
    });
  return {
    async handle(request, options) {
      const { protocol, hostname, port } = request;
      const route = await router.findRoute(new URL(`${protocol}//${hostname}:${port ?? ''}`));
      const result = await createHandler(route)
        .handle(request, options)
        .catch((error: unknown) => Promise.reject(isError(error) ? route.explain(error) : error));
      route.checkStatus(result.response.statusCode);
      return result;
    },
    destroy: router.close,
    // Clients pass their defaults here. The fixed settings above take precedence.
    updateHttpClientConfig: () => undefined,
    httpHandlerConfigs: () => ({}),
  };
}

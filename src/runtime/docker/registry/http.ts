import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isError, type JsonObject, parseObject } from '../../../base/common/index.ts';
import { ConnectionError, isLoopback, type Route, type Router } from '../../../base/http/index.ts';

/** The registry gave no usable answer. The message never quotes the response or a credential. */
export class RegistryError extends Error {}

export interface RegistryRequest {
  readonly url: URL;
  readonly headers: { readonly [name: string]: string };
  /** Makes the request a POST. */
  readonly form?: URLSearchParams;
}

export interface RegistryResponse {
  /** After redirects. */
  readonly url: URL;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  /** Undefined unless the body is a JSON object. */
  readonly json: JsonObject | undefined;
}

export interface RequestLimits {
  readonly signal: AbortSignal;
  readonly router: Router;
  /** Set if the registry itself is on this machine. */
  readonly allowsLoopback: boolean;
}

const FORM = 'application/x-www-form-urlencoded';
const MAX_REDIRECTS = 5;
/** The manifest size that the OCI distribution specification asks clients to support. */
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

/**
 * Sends a request and follows redirects. Credentials are never forwarded to another origin.
 *
 * @throws RegistryError if there is no response within the limits
 */
export async function sendRequest(
  request: RegistryRequest,
  limits: RequestLimits,
): Promise<RegistryResponse> {
  const { authorization: _, ...anonymous } = request.headers;
  let { url } = request;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    if (!isAllowed(url, limits)) {
      throw new RegistryError(`it refers to ${url.protocol}//${url.host}, which is not allowed`);
    }
    const headers = url.origin === request.url.origin ? request.headers : anonymous;
    const response = await exchange({ ...request, url, headers }, limits);
    const { location } = response.headers;
    const isRedirect = response.status >= 300 && response.status < 400 && location !== undefined;
    if (!isRedirect || request.form !== undefined) return response;
    if (!URL.canParse(location, url.href)) throw new RegistryError('it sent an invalid redirect');
    url = new URL(location, url);
  }
  throw new RegistryError('it redirects too often');
}

/** Only a registry on this machine may use plain HTTP or refer to a loopback address. */
export function isAllowed(
  url: URL,
  { allowsLoopback }: Pick<RequestLimits, 'allowsLoopback'>,
): boolean {
  if (!isLoopback(url)) return url.protocol === 'https:';
  return allowsLoopback && (url.protocol === 'https:' || url.protocol === 'http:');
}

async function exchange(
  request: RegistryRequest,
  { signal, router }: RequestLimits,
): Promise<RegistryResponse> {
  const { url } = request;
  const route = await router.findRoute(url);
  try {
    const response = await openResponse(request, route, signal);
    const { statusCode: status = 0, headers } = response;
    route.checkStatus(status);
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of response) {
      size += chunk.length;
      if (size > MAX_RESPONSE_BYTES) throw new RegistryError('its response is larger than 4 MiB');
      chunks.push(chunk);
    }
    const bytes = Buffer.concat(chunks);
    return { url, status, headers, bytes, json: parseObject(bytes.toString('utf8')) };
  } catch (error) {
    if (error instanceof RegistryError || !isError(error)) throw error;
    // Only the code is shown, because a message can quote a header.
    const { code, via, hint } = error instanceof ConnectionError ? error : route.explain(error);
    const outcome = signal.aborted ? 'timed out' : `failed (${code ?? 'no response'})`;
    const advice = hint === undefined ? '' : `. ${hint.slice(0, -1)}`;
    throw new RegistryError(`the request to ${url.host}${via} ${outcome}${advice}`);
  }
}

async function openResponse(
  { url, headers, form }: RegistryRequest,
  { agent }: Route,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { request } = await (url.protocol === 'https:'
    ? import('node:https')
    : import('node:http'));
  signal.throwIfAborted();
  const options = {
    method: form === undefined ? 'GET' : 'POST',
    headers: { 'user-agent': 'overcast-cfn', ...(form && { 'content-type': FORM }), ...headers },
    // A redirect or a token service must not add a login through its URL.
    auth: null,
  };
  const pending = request(url, { ...options, agent, signal }).end(form?.toString());
  // A request that still waits for the proxy does not react to its own signal.
  // Errors after the response has arrived are reported by the response.
  const [response] = await once(
    pending.on('error', () => undefined),
    'response',
    { signal },
  );
  return response;
}

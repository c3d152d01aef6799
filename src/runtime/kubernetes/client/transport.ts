import { setMaxListeners } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseObject } from '../../../base/common/index.ts';
import { ClusterError, ClusterTimeoutError } from './cluster.ts';
import type { SelectedContext } from './kubeconfig.ts';

export interface Timing {
  /** The limit for one attempt. */
  readonly timeoutMs: number;
  /** No attempt starts later than this after the first. */
  readonly retryForMs: number;
  /** The first delay, which doubles four times. */
  readonly backoffMs: number;
  /** A watch that is silent for this long is reopened, because its connection may be dead. */
  readonly idleMs: number;
}

export interface ApiRequest extends Partial<Timing> {
  readonly method?: 'POST' | 'PATCH' | 'DELETE';
  /** Relative to the namespace, such as `/pods`. */
  readonly path: string;
  readonly body?: object;
  readonly signal?: AbortSignal;
}

/** Requests to one namespace. The package's own calls open a connection each and never time out. */
export interface Transport {
  readonly url: string;
  readonly timing: Timing;
  readonly closing: AbortSignal;
  /** Returns the headers and TLS options of the context's user. */
  authenticate(): Promise<RequestOptions>;
  /** Repeats an action with backoff while it throws a transient `ClusterError`. */
  retry<T>(
    limits: Pick<ApiRequest, 'retryForMs' | 'signal'>,
    action: (delayAtLeast: (minimumMs: number) => void) => Promise<T>,
  ): Promise<T>;
  /** The timeout ends when `read` returns. After that, only the signal and `close` end a stream. */
  send<T>(request: ApiRequest, read: (response: IncomingMessage) => Promise<T>): Promise<T>;
  close(): void;
}

const TIMING: Timing = { timeoutMs: 20_000, retryForMs: 30_000, backoffMs: 250, idleMs: 30_000 };
/** Spares a credential plugin from running for each request. */
const CREDENTIALS_MS = 30_000;
/** Failures that another attempt cannot fix. */
const TLS_FAILURE = /CERT|SIGNATURE|^ERR_(SSL|TLS|OSSL)|^EPROTO$/;
const TIMESTAMP = /^(\w+Timestamp|(started|finished)At|(start|lastProbe|lastTransition)Time)$/;

export function createTransport(
  { config, server, namespace }: SelectedContext,
  overrides: Partial<Timing> = {},
): Transport {
  const timing = { ...TIMING, ...overrides };
  const url = `${server}/api/v1/namespaces/${namespace}`;
  const http = process.getBuiltinModule(server.startsWith('https') ? 'node:https' : 'node:http');
  const agent = new http.Agent({ keepAlive: true });
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  let credentials:
    | { readonly untilMs: number; readonly value: Promise<RequestOptions> }
    | undefined;

  async function loadCredentials(): Promise<RequestOptions> {
    const options: RequestOptions = {};
    const timeout = sleep(timing.timeoutMs, undefined, { ref: false }).then(() => {
      throw new Error('the credential plugin timed out');
    });
    try {
      await Promise.race([config.applyToHTTPSOptions(options), timeout]);
    } catch (error) {
      // A syntax error quotes the plugin's output, which contains the token.
      const { name, message } = error as Error;
      const reason = name === 'SyntaxError' ? 'the plugin returned invalid JSON' : message.trim();
      throw new ClusterError(`the credentials cannot be loaded: ${reason.split('\n').at(-1)}`, 401);
    }
    return config.getCurrentCluster()?.proxyUrl ? options : { ...options, agent };
  }

  function authenticate(): Promise<RequestOptions> {
    if (credentials === undefined || credentials.untilMs < Date.now())
      credentials = { untilMs: Date.now() + CREDENTIALS_MS, value: loadCredentials() };
    return credentials.value;
  }

  async function attempt<T>(
    { method, path, body, signal, timeoutMs = timing.timeoutMs }: ApiRequest,
    read: (response: IncomingMessage) => Promise<T>,
  ): Promise<T> {
    const options = await authenticate();
    signal?.throwIfAborted();
    closing.signal.throwIfAborted();
    const content = body && JSON.stringify(body);
    const headers = {
      ...options.headers,
      'User-Agent': 'overcast-cfn',
      ...(content !== undefined && {
        'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
        'Content-Length': Buffer.byteLength(content),
      }),
    };
    const request = http.request(`${url}${path}`, { ...options, method, headers });
    const abort = () => request.destroy();
    for (const source of [signal, closing.signal]) {
      source?.addEventListener('abort', abort);
      request.once('close', () => source?.removeEventListener('abort', abort));
    }
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      abort();
    }, timeoutMs);
    try {
      return await read(
        await new Promise<IncomingMessage>((resolve, reject) => {
          request.on('response', resolve).on('error', reject).end(content);
        }),
      );
    } catch (cause) {
      signal?.throwIfAborted();
      closing.signal.throwIfAborted();
      if (cause instanceof ClusterError) throw cause;
      const { message, code } = cause as NodeJS.ErrnoException;
      const reason = isLate ? `no response within ${timeoutMs / 1000} s` : message || code;
      throw new (isLate ? ClusterTimeoutError : ClusterError)(`${server}: ${reason}`, undefined, {
        cause,
      });
    } finally {
      clearTimeout(timer);
    }
  }

  const retry: Transport['retry'] = async ({ retryForMs, signal }, action) => {
    const deadlineMs = Date.now() + (retryForMs ?? timing.retryForMs);
    for (let count = 0; ; count += 1) {
      let delayMs = timing.backoffMs * 2 ** Math.min(count, 4) * (1 + Math.random() / 4);
      try {
        return await action((minimumMs) => {
          delayMs = Math.max(delayMs, minimumMs);
        });
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error;
        if (error.status === 401) credentials = undefined; // They may have expired.
        const isRetried = error.status === 401 ? count === 0 : isTransient(error);
        if (!isRetried || Date.now() + delayMs > deadlineMs) throw error;
      }
      const stopping = AbortSignal.any([closing.signal, signal ?? closing.signal]);
      await sleep(delayMs, undefined, { signal: stopping });
    }
  };

  return {
    url,
    timing,
    closing: closing.signal,
    authenticate,
    retry,
    send(request, read) {
      return retry(request, (delayAtLeast) =>
        attempt(request, (response) => {
          delayAtLeast(1000 * Number(response.headers['retry-after']) || 0);
          return read(response);
        }),
      );
    },
    close() {
      closing.abort();
      agent.destroy();
    },
  };
}

function isTransient({ status, message, cause }: ClusterError): boolean {
  if (status === undefined) return !TLS_FAILURE.test((cause as NodeJS.ErrnoException)?.code ?? '');
  // Concurrent requests conflict when they update the usage of a quota.
  return status === 429 || status >= 500 || (status === 409 && message.includes('resourcequotas'));
}

/** Returns the response if it is successful. */
export async function requireSuccess(response: IncomingMessage): Promise<IncomingMessage> {
  if ((response.statusCode ?? 0) < 300) return response;
  throw await readFailure(response);
}

/** Another body than a Status object is omitted, because a proxy's page may repeat our headers. */
export async function readFailure(response: IncomingMessage): Promise<ClusterError> {
  const { statusCode, statusMessage } = response;
  const message = parseStatusMessage(await text(response));
  return new ClusterError(message ?? `HTTP ${statusCode} ${statusMessage}`, statusCode);
}

export function parseStatusMessage(body: string): string | undefined {
  const { kind, message } = parseObject(body) ?? {};
  return kind === 'Status' && typeof message === 'string' ? message : undefined;
}

export async function readJson<T>(response: IncomingMessage): Promise<T> {
  return parseJson(await text(await requireSuccess(response)));
}

/** Converts timestamps to dates, as the package's types declare. */
export function parseJson<T>(json: string): T {
  try {
    return JSON.parse(json, (key, value) =>
      typeof value === 'string' && TIMESTAMP.test(key) ? new Date(value) : value,
    );
  } catch {
    // The parser's message quotes the text, which can contain a Secret.
    throw new Error('the response is not JSON');
  }
}

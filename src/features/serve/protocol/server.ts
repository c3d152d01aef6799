import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { isError, UserError } from '../../../base/common/index.ts';
import { ApiError, type ApiHandlers } from './api.ts';
import { checkSender, RESPONSE_GUARDS, readBody } from './guards.ts';
import { JSON_PROTOCOL } from './json-protocol.ts';
import { getErrorType, type ServiceModel } from './model.ts';
import type { Call, Protocol, WireRequest, WireResponse } from './protocol.ts';
import { QUERY_PROTOCOL } from './query-protocol.ts';
import { S3_PROTOCOL } from './s3-protocol.ts';
import { checkInput, InputError } from './values.ts';

export interface ServerOptions {
  readonly handlers: ApiHandlers;
  /** 0 selects a free port. */
  readonly port: number;
  /** Receives unexpected exceptions, which clients see as status 500. Default: standard error. */
  readonly onError?: (error: unknown) => void;
}

export interface RunningServer {
  readonly url: string;
  /** Stops listening, lets running handlers finish, and closes all connections. */
  close(): Promise<void>;
}

/**
 * Listens on the loopback interface.
 *
 * @throws UserError if the port is not available
 */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { handlers, onError = printError } = options;
  // A client that reuses a connection just as the server closes it gets an error.
  const server = createServer({ keepAliveTimeout: 600_000 });
  try {
    await once(server.listen(options.port, '127.0.0.1'), 'listening');
  } catch (error) {
    if (!isError(error)) throw error;
    throw new UserError(
      'InvalidOption',
      `Cannot listen on port ${options.port}: ${error.message}`,
      {
        hint: 'Specify another port with --port, or --port 0 for a free one.',
      },
    );
  }
  const { port } = server.address() as AddressInfo;
  const context: Context = { handlers, onError, port, running: new Set() };
  const listener = (message: IncomingMessage, response: ServerResponse) => {
    respond(context, message, response).catch((error) => {
      onError(error);
      response.destroy();
    });
  };
  server.on('request', listener).on('checkContinue', listener).on('error', onError);
  return {
    url: `http://127.0.0.1:${port}`,
    async close() {
      const closed = new Promise((resolve) => server.close(resolve));
      await Promise.allSettled(context.running);
      await new Promise(setImmediate);
      server.closeAllConnections();
      await closed;
    },
  };
}

interface Context extends Required<ServerOptions> {
  readonly running: Set<Promise<unknown>>;
}

function printError(error: unknown): void {
  process.stderr.write(`Internal error: ${isError(error) ? error.stack : error}\n`);
}

async function respond(context: Context, message: IncomingMessage, response: ServerResponse) {
  const request = readRequest(message);
  const protocol = selectProtocol(request);
  let model: ServiceModel | undefined;
  let result: WireResponse;
  try {
    checkSender(request.headers, context.port);
    const body = await readBody(message, protocol.maxBodyBytes, () => {
      if (request.headers.expect !== undefined) response.writeContinue();
    });
    if (body === undefined) return;
    const call = protocol.readCall(request, body);
    model = call.model;
    const running = invoke(context, protocol, request, call);
    context.running.add(running);
    result = await running.finally(() => context.running.delete(running));
  } catch (cause) {
    const error = toApiError(context, protocol, cause);
    result = protocol.writeError(request, {
      ...getErrorType(model, error),
      message: error.message,
    });
  }
  response.writeHead(result.status, {
    'content-length': Buffer.byteLength(result.body),
    ...result.headers,
    ...RESPONSE_GUARDS,
    [protocol === S3_PROTOCOL ? 'x-amz-request-id' : 'x-amzn-requestid']: request.id,
  });
  response.end(result.body);
}

function readRequest({ method = '', url = '', headers }: IncomingMessage): WireRequest {
  const [, path = '', search] = /^([^?]*)(.*)$/s.exec(url) ?? [];
  const query = new URLSearchParams(search);
  const credential = headers.authorization ?? query.get('X-Amz-Credential') ?? '';
  const [, region, service] = /\/\d{8}\/([a-z\d-]+)\/([\w-]+)\/aws4_request/.exec(credential) ?? [];
  const scope = region === undefined || service === undefined ? undefined : { region, service };
  return { id: randomUUID(), method, path, query, headers, scope };
}

function selectProtocol({ method, path, headers, scope }: WireRequest): Protocol {
  if (scope?.service === 's3') return S3_PROTOCOL;
  if (headers['x-amz-target'] !== undefined) return JSON_PROTOCOL;
  const isForm = headers['content-type']?.startsWith('application/x-www-form-urlencoded');
  if (method === 'POST' && path === '/' && isForm) return QUERY_PROTOCOL;
  if (scope === undefined) return S3_PROTOCOL;
  // These REST services have the error format of the Query protocol.
  return ['cloudfront', 'route53'].includes(scope.service) ? QUERY_PROTOCOL : JSON_PROTOCOL;
}

async function invoke(context: Context, protocol: Protocol, request: WireRequest, call: Call) {
  const { model } = call;
  const operation = model?.operations.get(call.operation);
  const handler = model && operation && context.handlers[model.name]?.[operation.name];
  if (model === undefined || operation === undefined || handler === undefined) {
    const service = model?.name ?? request.scope?.service ?? '(unknown service)';
    const message = `overcast-cfn does not support the operation ${service}:${call.operation.slice(0, 200)}. See docs/reference/api-operations.md for the supported operations.`;
    throw new ApiError(protocol.unsupported.code, message, protocol.unsupported.status);
  }
  const output = await handler(checkInput(operation.input, call.readInput(operation)), {
    region: request.scope?.region,
    origin: `http://127.0.0.1:${context.port}`,
  });
  return protocol.writeOutput(request, model, operation, output);
}

function toApiError({ onError }: Context, protocol: Protocol, error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  if (error instanceof InputError) return new ApiError(protocol.invalidInputCode, error.message);
  onError(error);
  const message = 'overcast-cfn failed with an internal error. See the output of the server.';
  return new ApiError('InternalFailure', message, 500);
}

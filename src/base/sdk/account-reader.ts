import {
  assertDefined,
  createLimiter,
  isError,
  type JsonObject,
  SECOND_MS,
  toArray,
  UserError,
} from '../common/index.ts';
import { type ClientModule, loadSdk, type SdkClient } from './bundle.ts';
import { createCredentialProvider } from './credentials.ts';
import type { ReadInput, ReadOutput, ReadService } from './operations.ts';
import { ReadError } from './read-error.ts';
import { createRequestHandler, resolveCaBundle } from './request-handler.ts';
import type { ReadOperation, ServiceName } from './services.ts';

/** Selects an AWS account. Omitted values come from the SDK's usual sources. */
export interface AccountOptions {
  readonly profile?: string | undefined;
  readonly region?: string | undefined;
  readonly endpointUrl?: string | undefined;
  /** Called for a profile with `mfa_serial`. Readers with the same function share the session. */
  readonly mfaCodeProvider?: ((serial: string) => Promise<string>) | undefined;
}

/** Sends read operations. Timestamps in responses are ISO 8601 strings, as in AWS CLI output. */
export interface AccountReader {
  readonly region: string;
  /** @throws ReadError */
  read<Service extends ReadService, Operation extends ReadOperation<Service>>(
    service: Service,
    operation: Operation,
    input: ReadInput<Service, Operation>,
  ): Promise<ReadOutput<Service, Operation>>;
  /** @throws ReadError */
  readPages<Service extends ReadService, Operation extends ReadOperation<Service>>(
    service: Service,
    operation: Operation,
    input: ReadInput<Service, Operation>,
  ): AsyncIterable<ReadOutput<Service, Operation>>;
  close(): void;
}

export interface Reading {
  readonly reader: AccountReader;
  /** One sentence for each read that failed or was cut short. */
  readonly gaps: string[];
}

interface OpenedService extends ClientModule {
  readonly client: SdkClient;
  readonly limit: ReturnType<typeof createLimiter>;
}

/** For each service, because AWS throttles them separately. */
export const MAX_CONCURRENT_READS = 8;
const REQUEST_TIMEOUT_MS = 20 * SECOND_MS;

/**
 * Callers may start any number of reads at once. The reader queues them.
 *
 * @throws UserError if the endpoint is invalid or no Region is configured
 */
export async function openAccountReader(
  options: AccountOptions,
  timeoutMs = REQUEST_TIMEOUT_MS,
): Promise<AccountReader> {
  const { profile, region, endpointUrl: endpoint } = options;
  if (endpoint !== undefined) checkEndpoint(endpoint);
  const requestHandler = createRequestHandler(await resolveCaBundle(profile), timeoutMs);
  const credentials = createCredentialProvider(profile, options.mfaCodeProvider, requestHandler);
  // A custom endpoint has no host names for buckets.
  const forcePathStyle = endpoint !== undefined;
  const config = { profile, region, endpoint, forcePathStyle, requestHandler, credentials };
  const opened = new Map<ServiceName, OpenedService>();
  const open = (service: ServiceName) => {
    const module = assertDefined(loadSdk().clients[service], 'the service has read operations')();
    const entry = opened.get(service) ?? {
      ...module,
      limit: createLimiter(MAX_CONCURRENT_READS),
      client: new module.Client(config),
    };
    opened.set(service, entry);
    return entry;
  };
  return {
    region: await resolveRegion(open('sts').client),
    async read(service, operation, input) {
      const { client, commands, limit } = open(service);
      const Command = assertDefined(commands[operation], 'the bundle contains each read operation');
      try {
        return toJson(await limit(() => client.send(new Command(input))));
      } catch (error) {
        throw toReadError(`${service}:${operation}`, error);
      }
    },
    async *readPages(service, operation, input) {
      const { client, paginators, limit } = open(service);
      const paginate = assertDefined(paginators[operation], 'the operation has a paginator');
      try {
        // A paginator stores its token in the input.
        const pages = paginate({ client, stopOnSameToken: true }, structuredClone(input))[
          Symbol.asyncIterator
        ]();
        const readPage = () => limit(() => pages.next());
        for (let page = await readPage(); !page.done; page = await readPage()) {
          yield toJson(page.value);
        }
      } catch (error) {
        throw toReadError(`${service}:${operation}`, error);
      }
    },
    close() {
      for (const { client } of opened.values()) client.destroy();
    },
  };
}

/**
 * Reads all pages into one response. Lists are joined, and other members come from the first page.
 *
 * @throws ReadError
 */
export async function readAll<
  Service extends ReadService,
  Operation extends ReadOperation<Service>,
>(
  reader: AccountReader,
  service: Service,
  operation: Operation,
  input: ReadInput<Service, Operation>,
): Promise<ReadOutput<Service, Operation>> {
  const all: JsonObject = {};
  for await (const page of reader.readPages(service, operation, input)) {
    for (const [name, value] of Object.entries(page as JsonObject)) {
      all[name] = Array.isArray(value) ? [...toArray(all[name]), ...value] : (all[name] ?? value);
    }
  }
  return all as ReadOutput<Service, Operation>;
}

/** An invalid setting or a missing MFA code affects every read, so it ends the command. */
function toReadError(action: string, error: unknown): unknown {
  return isError(error) && !(error instanceof UserError) ? new ReadError(action, error) : error;
}

/** The error does not quote the URL, because it may hold a password. */
function checkEndpoint(text: string): void {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol) && url.username + url.password === '')
    return;
  throw new UserError('InvalidOption', '--endpoint-url must be an HTTP URL without a user name', {
    hint: 'Specify a URL such as http://localhost:4566.',
  });
}

async function resolveRegion(client: SdkClient): Promise<string> {
  try {
    return await client.config.region();
  } catch (error) {
    if (!isError(error)) throw error;
    throw new UserError('InvalidOption', `Cannot determine the AWS Region: ${error.message}`, {
      hint: 'Specify --region, set AWS_REGION, or add a Region to the profile.',
    });
  }
}

function toJson<Output>(response: object): Output {
  return JSON.parse(JSON.stringify({ ...response, $metadata: undefined }));
}

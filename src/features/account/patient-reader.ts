import { setTimeout as sleep } from 'node:timers/promises';
import { type JsonObject, SECOND_MS, toArray } from '../../base/common/index.ts';
import { type AccountReader, ReadError } from '../../base/sdk/index.ts';
import type { AwsExplainRequest } from '../../deploy/requests/index.ts';

export const POLL_INTERVAL_MS = 10 * SECOND_MS;

/** The waits between the attempts of a read, in poll intervals. */
const WAITS = [0.1, 0.2, 0.4, 0.8];
const WATCH_WAITS = [...WAITS, 1.6, 3, 3];
const MAX_SHORT_PAGES = 20;

/** The member of a response that continues it, and the member of the request that takes it. */
const TOKENS = [
  ['nextToken', 'nextToken'],
  ['NextToken', 'NextToken'],
  ['NextMarker', 'Marker'],
  ['Marker', 'Marker'],
  ['nextBackwardToken', 'nextToken'],
] as const;

type Read = (service: string, operation: string, input: JsonObject) => Promise<JsonObject>;

/**
 * Wraps a reader. A throttled request is repeated, and so is one that fails to reach
 * a service that has answered before. `read` follows a page that is empty or has fewer items than
 * the request's maximum.
 */
export function createPatientReader(
  reader: AccountReader,
  options: {
    readonly [Key in 'watch' | 'note' | 'pollIntervalMs']?: AwsExplainRequest[Key] | undefined;
  },
): AccountReader {
  const { watch, note, pollIntervalMs = POLL_INTERVAL_MS } = options;
  // The wrapper treats all operations alike, so it does without their types.
  const readOnce = reader.read as unknown as Read;
  const answered = new Set<string>();
  /** An action that has used up its attempts gets only one until it succeeds again. */
  const exhausted = new Set<string>();
  const noted = new Set<string>();

  const send: Read = async (service, operation, input) => {
    const action = `${service}:${operation}`;
    for (let attempt = 0; ; attempt += 1) {
      try {
        const response = await readOnce(service, operation, input);
        answered.add(service);
        exhausted.delete(action);
        noted.delete(action);
        return response;
      } catch (error) {
        if (!(error instanceof ReadError)) throw error;
        const isTransient =
          error.kind === 'throttled' || (error.kind === 'unreachable' && answered.has(service));
        const wait = (watch ? WATCH_WAITS : WAITS)[attempt];
        if (wait === undefined) exhausted.add(action);
        if (!isTransient || wait === undefined || exhausted.has(action)) throw error;
        if (!noted.has(action)) note?.(`${error.describe('from AWS')}. Trying again`);
        noted.add(action);
        await sleep(wait * pollIntervalMs);
      }
    }
  };

  async function* readPages(service: string, operation: string, first: JsonObject) {
    for (let input: JsonObject | undefined = first; input !== undefined;) {
      const page = await send(service, operation, input);
      yield page;
      input = toNextInput(input, page);
    }
  }

  const read: Read = async (service, operation, input) => {
    const wanted = Number(input['maxResults'] ?? input['MaxResults'] ?? 1);
    let all: JsonObject = {};
    let pages = 0;
    for await (const page of readPages(service, operation, input)) {
      const lists = Object.entries(page)
        .filter(([, value]) => Array.isArray(value))
        .map(([name, value]) => [name, [...toArray(all[name]), ...toArray(value)]]);
      all = { ...all, ...page, ...Object.fromEntries(lists) };
      if (Object.values(all).some((value) => toArray(value).length >= wanted)) break;
      if (++pages < MAX_SHORT_PAGES) continue;
      const cause = new Error(`${pages} pages did not complete the response`);
      throw new ReadError(`${service}:${operation}`, Object.assign(cause, { name: 'Incomplete' }));
    }
    return all;
  };

  return { ...reader, read, readPages } as unknown as AccountReader;
}

/** Returns undefined after the last page, which has no token or repeats that of its request. */
function toNextInput(input: JsonObject, page: JsonObject): JsonObject | undefined {
  for (const [from, to] of TOKENS) {
    const token = page[from];
    if (token) return token === input[to] ? undefined : { ...input, [to]: token };
  }
  return undefined;
}

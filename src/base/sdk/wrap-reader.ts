import type { AccountReader } from './account-reader.ts';
import { ReadError } from './read-error.ts';
import type { ReadAction } from './services.ts';

/**
 * Returns a reader that throws for any other action.
 *
 * @param convert - Replaces the error of a read that fails
 */
export function restrictReader(
  reader: AccountReader,
  actions: readonly ReadAction[],
  convert = (error: ReadError) => error,
): AccountReader {
  const check = (action: string) => {
    if (!actions.some((allowed) => allowed === action))
      throw new Error(`The reader does not declare ${action}`);
  };
  const rethrow = (error: unknown): never => {
    throw error instanceof ReadError ? convert(error) : error;
  };
  return {
    ...reader,
    async read(service, operation, input) {
      check(`${service}:${operation}`);
      return reader.read(service, operation, input).catch(rethrow);
    },
    async *readPages(service, operation, input) {
      check(`${service}:${operation}`);
      try {
        yield* reader.readPages(service, operation, input);
      } catch (error) {
        rethrow(error);
      }
    },
  };
}

/** Returns a reader whose `read` sends equal requests once, unless the failure is transient. */
export function shareReads(reader: AccountReader): AccountReader {
  const sent = new Map<string, Promise<unknown>>();
  return {
    ...reader,
    read(service, operation, input) {
      const key = JSON.stringify([service, operation, input]);
      const response =
        sent.get(key) ??
        reader.read(service, operation, input).catch((error) => {
          if (error.kind === 'throttled' || error.kind === 'unreachable') sent.delete(key);
          throw error;
        });
      sent.set(key, response);
      return response as Promise<never>;
    },
  };
}

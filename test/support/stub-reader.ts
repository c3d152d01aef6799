import type { JsonObject } from '../../src/base/common/index.ts';
import type { AccountReader } from '../../src/base/sdk/index.ts';

type Read = (service: string, operation: string, input: JsonObject) => Promise<JsonObject>;

/** Creates a reader whose responses have one page, and need not match the SDK's types. */
export function createStubReader(region: string, read: Read): AccountReader {
  async function* readPages(...call: Parameters<Read>) {
    yield await read(...call);
  }
  return { region, read, readPages, close() {} } as unknown as AccountReader;
}

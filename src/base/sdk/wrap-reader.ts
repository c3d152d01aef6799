import type { AccountReader } from './account-reader.ts';
import type { ReadAction } from './services.ts';

/** Returns a reader that throws for any other action. */
export function restrictReader(
  reader: AccountReader,
  actions: readonly ReadAction[],
): AccountReader {
  const check = (action: string) => {
    if (!actions.some((allowed) => allowed === action))
      throw new Error(`The reader does not declare ${action}`);
  };
  return {
    ...reader,
    read(service, operation, input) {
      check(`${service}:${operation}`);
      return reader.read(service, operation, input);
    },
    readPages(service, operation, input) {
      check(`${service}:${operation}`);
      return reader.readPages(service, operation, input);
    },
  };
}

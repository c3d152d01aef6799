/** The bundled AWS SDK: a read-only client for an account, and the schemas of the wire protocols. */
export type { AccountOptions, AccountReader, Reading } from './account-reader.ts';
export { openAccountReader, readAll } from './account-reader.ts';
export type { ServiceSchemas } from './bundle.ts';
export { loadSdk } from './bundle.ts';
export type { ReadInput, ReadOutput } from './operations.ts';
export { ReadError, tryRead, unlessNotFound } from './read-error.ts';
export { resolveCaBundle } from './request-handler.ts';
export type { ReadAction, ServiceName } from './services.ts';
export { SDK_SERVICES } from './services.ts';
export type * as Aws from './shapes.ts';
export { restrictReader, shareReads } from './wrap-reader.ts';

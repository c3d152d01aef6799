/** Proxies and certificate authorities for requests to AWS and to registries. */
export { ConnectionError } from './connection-error.ts';
export { isLoopback } from './proxy-settings.ts';
export type { Route, Router } from './router.ts';
export { createRouter } from './router.ts';
export type { CaBundle } from './trust.ts';
export { findCaBundle } from './trust.ts';

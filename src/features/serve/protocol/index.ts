/** An HTTP server for the wire protocols of AWS. It knows no service behavior. */
export type { ApiHandlers, ApiRequest, OperationHandler, ServiceHandlers } from './api.ts';
export { ApiError } from './api.ts';
export type { Page, PageRequest } from './paging.ts';
export { getPage } from './paging.ts';
export type { RunningServer, ServerOptions } from './server.ts';
export { startServer } from './server.ts';

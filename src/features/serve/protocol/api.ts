import type { JsonObject } from '../../../base/common/index.ts';
import type { ServiceName } from '../../../base/sdk/index.ts';

export interface ApiRequest {
  /** The Region of the request's signature, if it has one. */
  readonly region: string | undefined;
  /** The server's own URL, such as `http://127.0.0.1:4566`. */
  readonly origin: string;
}

/**
 * Input and output use the member names of the API, with timestamps in epoch seconds and blobs in
 * Base64. Output members that the API does not define are not sent.
 *
 * @throws ApiError
 */
export type OperationHandler = (
  input: JsonObject,
  request: ApiRequest,
) => JsonObject | Promise<JsonObject>;

/** The handlers of one service, by operation name such as `DescribeStacks`. */
export type ServiceHandlers = { readonly [operation: string]: OperationHandler };

export type ApiHandlers = { readonly [Service in ServiceName]?: ServiceHandlers };

/** An error response. The service's schema for `code` supplies the HTTP status, by default 400. */
export class ApiError extends Error {
  /** The name of an error in the service's model, or a general code such as `ValidationError`. */
  readonly code: string;
  /** The HTTP status of a code that the model does not define. */
  readonly status: number | undefined;

  constructor(code: string, message: string, status?: number) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

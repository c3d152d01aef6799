import type { IncomingHttpHeaders } from 'node:http';
import type { JsonObject, JsonValue } from '../../../base/common/index.ts';
import type { Operation, ServiceModel } from './model.ts';

export interface WireRequest {
  readonly id: string;
  readonly method: string;
  /** Still percent-encoded, and not normalized: `..` is valid in an S3 key. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  /** The service and Region of the signature, which is not verified. */
  readonly scope: { readonly service: string; readonly region: string } | undefined;
}

export interface WireResponse {
  readonly status: number;
  readonly headers: { readonly [name: string]: string };
  readonly body: string | Buffer;
}

export interface WireError {
  readonly code: string;
  readonly status: number;
  readonly message: string;
}

/** The operation that a request names. Without a model, the service is not served. */
export interface Call {
  readonly model: ServiceModel | undefined;
  readonly operation: string;
  /** Returns the input before validation. */
  readInput(operation: Operation): JsonValue;
}

export interface Protocol {
  readonly maxBodyBytes: number;
  readonly invalidInputCode: string;
  readonly unsupported: Omit<WireError, 'message'>;
  readCall(request: WireRequest, body: Buffer): Call;
  writeOutput(
    request: WireRequest,
    model: ServiceModel,
    operation: Operation,
    output: JsonObject,
  ): WireResponse;
  writeError(request: WireRequest, error: WireError): WireResponse;
}

export const MIB = 1024 * 1024;

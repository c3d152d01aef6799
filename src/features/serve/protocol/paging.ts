import type { JsonValue } from '../../../base/common/index.ts';
import { ApiError } from './api.ts';

export interface PageRequest<T> {
  /** The token of the request, such as `input.NextToken`. */
  readonly token: JsonValue | undefined;
  readonly size: number;
  /** The error code for an invalid token. Default: `ValidationError`. */
  readonly errorCode?: string;
  readonly errorMessage?: string;
  /** Identifies an item, so that items added between two requests do not shift the next page. */
  readonly getKey?: (item: T) => string;
}

export interface Page<T> {
  readonly items: T[];
  readonly nextToken: string | undefined;
}

/**
 * Returns the page of `items` that the token selects.
 *
 * @throws ApiError if this function did not create the token
 */
export function getPage<T>(items: readonly T[], request: PageRequest<T>): Page<T> {
  const start = findStart(items, request);
  const end = start + Math.max(1, request.size);
  const next = items[end];
  return {
    items: items.slice(start, end),
    nextToken:
      next === undefined
        ? undefined
        : Buffer.from(`page:${end}:${request.getKey?.(next) ?? ''}`).toString('base64url'),
  };
}

function findStart<T>(items: readonly T[], request: PageRequest<T>): number {
  const { token, errorCode, errorMessage = 'The pagination token is not valid.', getKey } = request;
  if (token === undefined || token === '') return 0;
  const match = /^page:(\d{1,9}):(.*)$/s.exec(Buffer.from(String(token), 'base64url').toString());
  if (match === null) {
    throw new ApiError(errorCode ?? 'ValidationError', errorMessage);
  }
  const index = getKey === undefined ? -1 : items.findIndex((item) => getKey(item) === match[2]);
  return index >= 0 ? index : Number(match[1]);
}

import type { JsonValue } from '../../base/common/index.ts';
import { ApiError } from './protocol/index.ts';

/** Returns the requested page size, or `max` if there is none. */
export function parsePageSize(size: JsonValue | undefined, max: number, errorCode: string): number {
  if (size === undefined) return max;
  if (typeof size === 'number' && Number.isInteger(size) && size >= 1 && size <= max) return size;
  throw new ApiError(errorCode, `The page size must be between 1 and ${max}.`);
}

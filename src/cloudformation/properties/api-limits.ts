// Decides whether a service's API model allows a value that the resource schema forbids.

import type { JsonObject, JsonValue, Path } from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';

/** A model that states no limit says nothing, because many services validate outside their models. */
export function isAllowedByApi(
  { apiLimits }: TypeFacts,
  keyword: string,
  path: Path,
  value: JsonValue | undefined,
): boolean {
  const limit = apiLimits?.[path.filter((step) => typeof step === 'string').join('.')]?.[keyword];
  if (limit === undefined) return false;
  if (typeof limit === 'string')
    return new RegExp(`^(?:${limit})$`, limit.includes('\\p{') ? 'u' : '').test(String(value));
  const size = typeof value === 'string' || Array.isArray(value) ? value.length : Number(value);
  return keyword.startsWith('min') ? size >= limit : size <= limit;
}

/** A quick test that spares most resources a second validation. */
export function hasApiLimit({ apiLimits = {} }: TypeFacts, properties: JsonObject): boolean {
  return Object.keys(apiLimits).some((path) => (path.split('.')[0] ?? '') in properties);
}

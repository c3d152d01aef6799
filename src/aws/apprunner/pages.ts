import type { JsonObject, JsonValue } from '../../base/common/index.ts';
import { invalidRequest } from './exception.ts';

/** Returns one page of a list operation. Without `MaxResults`, it has all items. */
export function toPage(
  { MaxResults, NextToken = '0' }: JsonObject,
  member: string,
  items: readonly JsonValue[],
): JsonObject {
  const size = Number(MaxResults ?? items.length);
  if (!/^\d+$/.test(String(NextToken))) throw invalidRequest('NextToken is not valid.');
  const end = Number(NextToken) + size;
  return {
    [member]: items.slice(Number(NextToken), end),
    ...(end < items.length && { NextToken: String(end) }),
  };
}

import { hasAuthorizationTags } from '../../../aws/iam/index.ts';
import {
  type ResourceStore,
  setResourceTags,
  toKnownString,
} from '../../../aws/resources/index.ts';
import { containsPlaceholder, filterObjects, isObject } from '../../../base/common/index.ts';
import type { HandlerRequest, TypeFacts } from '../../schemas/index.ts';

/** Records the tags that IAM conditions can test. A resource's own tags override its stack's. */
export function recordTags(
  store: ResourceStore,
  { typeName, tagProperty = 'Tags' }: TypeFacts,
  identifier: string,
  { desired, stackTags, unknownPaths = [], placeholders = [] }: HandlerRequest,
): void {
  if (!hasAuthorizationTags(typeName)) return;
  const declared = desired[tagProperty];
  const own = isObject(declared)
    ? Object.entries(declared)
    : filterObjects(declared).map(({ Key, Value }) => [String(Key), Value ?? ''] as const);
  const isKnown =
    !unknownPaths.some(([property]) => property === tagProperty) &&
    own.every(
      ([key]) => toKnownString(key) !== undefined && !containsPlaceholder(key, placeholders),
    );
  const values = {
    ...stackTags,
    ...Object.fromEntries(own.map(([key, value]) => [key, String(value)])),
  };
  setResourceTags(store, typeName, identifier, isKnown ? { values, placeholders } : undefined);
}

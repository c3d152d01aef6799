import { filterObjects, type JsonObject, mapPairs } from '../../base/common/index.ts';
import { findResource, listKnownStrings } from '../resources/index.ts';
import type { AppRunnerContext } from './context.ts';
import { resourceNotFound } from './exception.ts';
import { TYPES } from './model.ts';
import { getBuiltInScalingArn } from './references.ts';

function requireTags(context: AppRunnerContext, arn: string): { [key: string]: string } {
  const { state, account } = context;
  const model = Object.values(TYPES)
    .map((type) => findResource(account.other, type, arn))
    .find((found) => found !== undefined);
  const isService = Object.hasOwn(state.services, arn);
  if (!model && !isService && arn !== getBuiltInScalingArn(context)) throw resourceNotFound(arn);
  return state.tags[arn] ?? mapPairs(filterObjects(model?.['Tags']), 'Key', 'Value');
}

/** A resource's own tags override those of its stack. */
export function addStackTags(
  context: AppRunnerContext,
  arn: string,
  stackTags: { readonly [key: string]: string } = {},
): void {
  if (Object.keys(stackTags).length === 0) return;
  context.state.tags[arn] = { ...stackTags, ...requireTags(context, arn) };
}

export function tagResource(
  context: AppRunnerContext,
  { ResourceArn, Tags }: JsonObject,
): JsonObject {
  const arn = String(ResourceArn);
  context.state.tags[arn] = {
    ...requireTags(context, arn),
    ...mapPairs(filterObjects(Tags), 'Key', 'Value'),
  };
  return {};
}

export function untagResource(
  context: AppRunnerContext,
  { ResourceArn, TagKeys }: JsonObject,
): JsonObject {
  const arn = String(ResourceArn);
  const removed = listKnownStrings(TagKeys);
  const kept = Object.entries(requireTags(context, arn)).filter(([key]) => !removed.includes(key));
  context.state.tags[arn] = Object.fromEntries(kept);
  return {};
}

export function listTagsForResource(
  context: AppRunnerContext,
  { ResourceArn }: JsonObject,
): JsonObject {
  const tags = Object.entries(requireTags(context, String(ResourceArn)));
  return { Tags: tags.map(([Key, Value]) => ({ Key, Value })) };
}

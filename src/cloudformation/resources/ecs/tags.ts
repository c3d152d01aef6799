import type { Ecs } from '../../../aws/ecs/index.ts';
import { filterObjects, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import { toEcsRequest } from './property-names.ts';

/** Replaces the resource's tags with the template's (CloudFormation rule R7). */
export function syncEcsTags(ecs: Ecs, resourceArn: string, desired: JsonObject): void {
  const { tags = [] } = toEcsRequest(desired);
  const before = getKeys(ecs.api.listTagsForResource({ resourceArn })['tags']);
  const desiredKeys = new Set(getKeys(tags));
  const tagKeys = before.filter((key) => !desiredKeys.has(key) && !key.startsWith('aws:'));
  if (tagKeys.length > 0) ecs.api.untagResource({ resourceArn, tagKeys });
  if (desiredKeys.size > 0) ecs.api.tagResource({ resourceArn, tags });
}

function getKeys(tags: JsonValue | undefined): string[] {
  const list = filterObjects(tags);
  return list.map(({ key }) => String(key));
}

/**
 * Adds the stack's tags to those of the resource, whose own take precedence (CloudFormation rule
 * R14). The resource's model keeps the tags that the template declares.
 */
export function withStackTags(provider: ResourceProvider): ResourceProvider {
  const wrapped = { ...provider };
  for (const name of ['create', 'update'] as const) {
    const handler = provider[name]?.bind(provider);
    if (handler !== undefined) wrapped[name] = (request) => callWithStackTags(handler, request);
  }
  return wrapped;
}

function callWithStackTags(
  handler: (request: HandlerRequest) => ProgressEvent,
  request: HandlerRequest,
): ProgressEvent {
  const { desired, stackTags = {} } = request;
  const { Tags: declared } = desired;
  const own = filterObjects(declared);
  const inherited = Object.entries(stackTags)
    .filter(([key]) => own.every(({ Key }) => Key !== key))
    .map(([Key, Value]) => ({ Key, Value }));
  if (inherited.length === 0) return handler(request);
  const event = handler({ ...request, desired: { ...desired, Tags: [...own, ...inherited] } });
  if (event.model === undefined) return event;
  const { Tags: _, ...model } = event.model;
  return { ...event, model: { ...model, ...(declared !== undefined && { Tags: declared }) } };
}

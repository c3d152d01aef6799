// Decides which tags of an App Runner service its new resources get.

import type { Source, Tag } from './source.ts';

/** App Runner allows any character. IAM, ECS and Elastic Load Balancing allow only these. */
const PORTABLE = /^[\p{L}\p{Z}\p{N}_.:/=+\-@]*$/u;

/** Copilot finds the resources that it manages by these tags. */
const COPILOT = /^copilot-(application|environment|service)$/;

function listOwnTags({ Tags, stack }: Source): readonly Tag[] {
  return (Tags ?? stack?.tags ?? [])
    .filter(({ Key }) => !Key.startsWith('aws:'))
    .map(({ Key, Value = '' }) => ({ Key, Value }));
}

export function listCarriedTags(source: Source): readonly Tag[] {
  return listOwnTags(source).filter(
    ({ Key, Value }) => !COPILOT.test(Key) && PORTABLE.test(Key + Value),
  );
}

export function* describeLostTags(source: Source): Generator<string> {
  const tags = listOwnTags(source);
  if (tags.some(({ Key }) => COPILOT.test(Key)))
    yield "Copilot's own tags are not carried over, because Copilot does not manage the new resources. Update any cost reports and policies that use them.";
  for (const { Key, Value } of tags)
    if (!PORTABLE.test(Key + Value))
      yield `The tag ${Key} is not carried over, because it has a character that ECS does not allow.`;
}

import { flattenPath, type LinkedPath } from './linked-path.ts';
import type { TemplateSections } from './sections/sections.ts';

type Mentions = ReadonlyMap<string, readonly string[]>;

const cache = new WeakMap<TemplateSections, Mentions>();

/**
 * Omits the resources to which a reference at `at` would be circular, so that no hint suggests one.
 * The template does not compile, so any mention of a resource's name counts as a dependency.
 */
export function omitCircularNames(
  names: Iterable<string>,
  at: LinkedPath,
  sections: TemplateSections,
): readonly string[] {
  const [section, owner] = flattenPath(at);
  if (section !== 'Resources') return [...names];
  const mentions = cache.get(sections) ?? indexMentions(sections);
  cache.set(sections, mentions);
  const dependents = new Set([String(owner)]);
  // Iterating over a set also visits the entries added along the way.
  for (const id of dependents) for (const user of mentions.get(id) ?? []) dependents.add(user);
  return [...names].filter((name) => !dependents.has(name));
}

/** Lists, for each resource, the resources that mention it. */
function indexMentions({ resources }: TemplateSections): Mentions {
  const mentions = new Map([...resources.keys()].map((id): [string, string[]] => [id, []]));
  for (const [id, { properties, dependsOn }] of resources) {
    const text = JSON.stringify([properties, dependsOn.map(({ name }) => name)]);
    // A key ends in a quote and a colon, and is not a mention.
    for (const word of new Set(text.match(/(?<="|\$\{)\w+(?=[.}]|"(?!:))/g)))
      mentions.get(word)?.push(id);
  }
  return mentions;
}

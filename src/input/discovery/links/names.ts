// Links a stack with the one that creates a resource which it only names.

import type { ProjectChoice } from '../model.ts';
import { findEnvironmentWord, keepBest, rankEnvironment } from '../path-words.ts';
import { describeAmbiguity } from './ambiguity.ts';
import type { Pattern } from './patterns.ts';
import { takesPrecedence } from './precedence.ts';
import type { ResourceName } from './resource-names.ts';
import type { StackInterface } from './stack-interface.ts';

/** An ARN with a literal account can be that of another one. */
const OWN_ARN = /^arn:[^:]*:(?:ecs|iam):[^:]*:[^:\d]+:.*\//;
/** Any other image is in a registry, and any other `ValueFrom` names an SSM parameter. */
const OWN_NAMES: { readonly [noun in ResourceName['noun']]?: RegExp } = {
  repository: /^[^.\d]+\.dkr\.ecr\.[^/]+\/([^:@]+)/,
  secret: /^arn:[^:]*:secretsmanager:[^:]*:[^:\d]+:secret:([^:]+)/,
};

interface NameLink {
  readonly provider: StackInterface;
  readonly reason: string;
  readonly relation: ResourceName['relation'];
}

/** Finds, for each name that the consumer uses, the only stack of its environment that creates it. */
export function linkNames(
  consumer: StackInterface,
  stacks: readonly StackInterface[],
  resolve: (pattern: Pattern) => Pattern,
): { readonly links: readonly NameLink[]; readonly ambiguities: readonly ProjectChoice[] } {
  const links: NameLink[] = [];
  const ambiguities = new Map<string, ProjectChoice>();
  const listClaims = ({ claims }: StackInterface): readonly string[] =>
    claims.flatMap((one) =>
      one.isName && one.pattern ? `${one.what} ${resolve(one.pattern)}` : [],
    );
  for (const { relation, noun, pattern } of consumer.names) {
    const form = OWN_NAMES[noun];
    const name = form ? form.exec(resolve(pattern))?.[1] : resolve(pattern).replace(OWN_ARN, '');
    if (relation === 'creates' || !name) continue;
    const owners = stacks.filter(
      (stack) =>
        stack.names.some(
          (one) => one.relation === 'creates' && one.noun === noun && resolve(one.pattern) === name,
        ) && mayShareEnvironment(stack, consumer),
    );
    const creators = keepBest(
      owners,
      (stack) =>
        2 * Number(stack === consumer || takesPrecedence(stack, consumer)) +
        Number(consumer.parsed.earlierProviders?.includes(stack.parsed.stack.name) === true),
    );
    const [provider] = creators;
    if (!provider || creators.includes(consumer) || provider.parsed.isUnused) continue;
    // Templates that claim the same name are alternatives.
    const taken = listClaims(consumer);
    if (listClaims(provider).some((claim) => taken.includes(claim))) continue;
    if (creators.length > 1) {
      ambiguities.set(noun, describeAmbiguity(consumer, creators, `the ${noun} that it names`));
      continue;
    }
    links.push({
      provider,
      relation,
      reason: `${noun === 'stack' ? 'is' : 'creates'} the ${noun} that it names`,
    });
  }
  return { links, ambiguities: [...ambiguities.values()] };
}

export function mayShareEnvironment(...stacks: readonly StackInterface[]): boolean {
  const words = stacks.flatMap(({ parsed }) => findEnvironmentWord(parsed.stack.template) ?? []);
  return new Set(words.map(rankEnvironment)).size <= 1;
}

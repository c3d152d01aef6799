// Links a stack with the one that creates a resource which it only names.

import { findEnvironmentWord, rankEnvironment } from '../path-words.ts';
import type { Pattern } from './patterns.ts';
import type { ResourceName } from './resource-names.ts';
import type { StackInterface } from './stack-interface.ts';

/** An ARN with a literal account can be that of another one. */
const OWN_ARN = /^arn:[^:]*:(?:ecs|iam):[^:]*:[^:\d]+:.*\//;

/** Finds, for each name that the consumer uses, the only stack of its environment that defines it. */
export function linkNames(
  consumer: StackInterface,
  stacks: readonly StackInterface[],
  resolve: (pattern: Pattern) => Pattern,
): readonly { readonly provider: StackInterface; readonly noun: string }[] {
  return consumer.names
    .filter(({ relation }) => relation === 'uses')
    .flatMap(({ noun, pattern }) => {
      const name = resolve(pattern).replace(OWN_ARN, '');
      const has = ({ names }: StackInterface, relation: ResourceName['relation']) =>
        names.some(
          (one) => one.relation === relation && one.noun === noun && resolve(one.pattern) === name,
        );
      const [provider, other] = stacks
        .filter((one) => has(one, 'creates') || (one !== consumer && has(one, 'extends')))
        .filter((one) => mayShareEnvironment(one, consumer));
      if (!name || !provider || other || !has(provider, 'creates') || provider.parsed.isUnused)
        return [];
      // Templates that claim the same name are alternatives.
      const listClaims = ({ claims }: StackInterface) =>
        claims.flatMap((one) =>
          one.isName && one.pattern ? `${one.what} ${resolve(one.pattern)}` : [],
        );
      const taken = listClaims(consumer);
      return listClaims(provider).some((claim) => taken.includes(claim)) ? [] : { provider, noun };
    });
}

function mayShareEnvironment(...stacks: readonly StackInterface[]): boolean {
  const words = stacks.flatMap(({ parsed }) => findEnvironmentWord(parsed.stack.template) ?? []);
  return new Set(words.map(rankEnvironment)).size <= 1;
}

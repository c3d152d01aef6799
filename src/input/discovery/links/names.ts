// Links a stack with the one that creates a resource which it only names.

import { viewTemplate } from '../../language/index.ts';
import type { ProjectChoice } from '../model.ts';
import { findEnvironmentWord, keepBest, rankEnvironment } from '../path-words.ts';
import { describeAmbiguity } from './ambiguity.ts';
import type { Pattern } from './patterns.ts';
import { isStated, takesPrecedence } from './precedence.ts';
import type { ResourceName } from './resource-names.ts';
import type { StackInterface } from './stack-interface.ts';

/** An ARN with a literal account can be that of another one. */
const OWN_ARN = /^arn:[^:]*:(?:ecs|iam):[^:]*:[^:\d]+:.*\//;

interface NameLink {
  readonly provider: StackInterface;
  readonly reason: string;
  /** Set if the project deploys the consumer, but not this provider. Its own faults then fail nothing. */
  readonly isOptional?: boolean;
}

/**
 * Finds, for each name that the consumer uses, the only stack of its environment that creates it,
 * and the stacks that add to it.
 */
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
    const name = resolve(pattern).replace(OWN_ARN, '');
    if (relation === 'creates' || !name) continue;
    const listStacks = (wanted: ResourceName['relation']): readonly StackInterface[] =>
      stacks.filter(
        (stack) =>
          stack.names.some(
            (one) => one.relation === wanted && one.noun === noun && resolve(one.pattern) === name,
          ) && mayShareEnvironment(stack, consumer),
      );
    const creators = keepBest(
      listStacks('creates'),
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
    const all = relation === 'uses' ? listStacks('extends') : [];
    const extenders = all.filter(
      (one) =>
        one !== consumer &&
        !listStacks('creates').includes(one) &&
        !all.some((other) => isCopyOf(one, other)),
    );
    // A policy that no command deploys can be deployed by hand, so it counts too.
    links.push(
      { provider, reason: `creates the ${noun} that it names` },
      ...extenders.map((one) => ({
        provider: one,
        reason: `adds to the ${noun} that it names`,
        isOptional: isStated(consumer) && !isStated(one),
      })),
    );
  }
  return { links, ambiguities: [...ambiguities.values()] };
}

/** A template that nothing deploys is a copy of a deployed one that has one of its policies. */
function isCopyOf(copy: StackInterface, original: StackInterface): boolean {
  const listPolicies = ({ parsed }: StackInterface): readonly string[] =>
    viewTemplate(parsed.template)
      .listResources()
      .flatMap(({ type, logicalId }) => (/^AWS::IAM::\w*Policy$/.test(type) ? logicalId : []));
  const policies = listPolicies(original);
  return (
    !isStated(copy) && isStated(original) && listPolicies(copy).some((id) => policies.includes(id))
  );
}

function mayShareEnvironment(...stacks: readonly StackInterface[]): boolean {
  const words = stacks.flatMap(({ parsed }) => findEnvironmentWord(parsed.stack.template) ?? []);
  return new Set(words.map(rankEnvironment)).size <= 1;
}

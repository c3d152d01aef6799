// A template that the project deploys wins over one that nothing deploys.

import { posix } from 'node:path';
import type { StackInterface } from './stack-interface.ts';
import { getDeclaration, resolvePattern, type Variables } from './variables.ts';

/** Whether a command deploys the stack, or a configuration names it. */
export function isStated({ parsed }: Pick<StackInterface, 'parsed'>): boolean {
  return parsed.deployment !== undefined || !parsed.isNameDerived || parsed.isRenamed === true;
}

/** A consumer that nothing deploys can be an example with its own providers beside it. */
export function takesPrecedence(provider: StackInterface, consumer: StackInterface): boolean {
  const getFolder = ({ parsed }: StackInterface): string => posix.dirname(parsed.stack.template);
  return isStated(provider) && (isStated(consumer) || getFolder(provider) === getFolder(consumer));
}

/**
 * Maps each template that nothing deploys to the deployed ones that have one of its exports or SSM
 * parameters. Both cannot exist, so such a copy does not provide its other names either.
 */
export function findCopies(
  stacks: readonly StackInterface[],
  variables: Variables,
): ReadonlyMap<StackInterface, readonly StackInterface[]> {
  const stated = stacks.filter(isStated);
  return new Map(
    stacks
      .filter((one) => !isStated(one))
      .map((one) => [one, stated.filter((other) => isCopy(one, other, variables))] as const)
      .filter(([, originals]) => originals.length > 0),
  );
}

function isCopy(copy: StackInterface, original: StackInterface, variables: Variables): boolean {
  // A parameter without a value could have that of the original.
  const bindings = new Map(
    [...copy.parameters].flatMap(([name, symbol]) => {
      const value = original.parameters.get(name) ?? original.parsed.parameters[name];
      const isOpen = getDeclaration(variables, symbol)?.defaultValue === undefined;
      return isOpen && value !== undefined ? [[symbol, value] as const] : [];
    }),
  );
  const listNames = ({ offers }: StackInterface): readonly string[] =>
    offers.flatMap(({ kind, pattern }) =>
      kind === 'output' ? [] : `${kind} ${resolvePattern(pattern, variables, bindings)}`,
    );
  const taken = new Set(listNames(original));
  return listNames(copy).some((name) => taken.has(name));
}

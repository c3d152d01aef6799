// Gives an unset parameter the value that it has in the linked stacks.

import { getOwnMember } from '../../../base/common/index.ts';
import { findConstraintViolation } from '../../language/index.ts';
import { isEnvironmentKey } from '../environments/selectors.ts';
import type { Dependencies } from './groups.ts';
import { type Bindings, listVariables } from './patterns.ts';
import type { StackInterface } from './stack-interface.ts';
import { getDeclaration, resolvePattern, type Variables } from './variables.ts';

/**
 * Binds the parameters that select an environment, or that a linked stack uses in the name of an import.
 * Any other name, such as `Port`, can mean something else in each stack.
 */
export function shareParameters(
  dependencies: Dependencies,
  variables: Variables,
  bindings: Bindings,
): Bindings {
  const shared = new Map(bindings);
  const links = [...dependencies].flatMap(([user, providers]) =>
    providers.flatMap((provider) => [[user, provider] as const, [provider, user] as const]),
  );
  const findValue = (
    { parameters, parsed, needs }: StackInterface,
    name: string,
  ): string | undefined => {
    const symbol = parameters.get(name);
    if (!isEnvironmentKey(name) && !needs.some(({ pattern }) => symbol && pattern.includes(symbol)))
      return undefined;
    if (symbol === undefined) return getOwnMember(parsed.parameters, name)?.toString();
    const value = resolvePattern(symbol, variables, shared);
    return listVariables(value).length > 0 || getDeclaration(variables, symbol)?.noEcho
      ? undefined
      : value;
  };
  const pending = new Set(dependencies.keys());
  for (const stack of pending) {
    pending.delete(stack);
    const linked = links.flatMap(([one, other]) => (one === stack ? other : []));
    for (const [name, symbol] of stack.parameters) {
      const declaration = getDeclaration(variables, symbol);
      if (declaration?.type !== 'String' || resolvePattern(symbol, variables, shared) !== symbol)
        continue;
      const [value, other] = new Set(linked.flatMap((one) => findValue(one, name) || []));
      if (!value || other || findConstraintViolation(value, declaration)) continue;
      shared.set(symbol, value);
      for (const one of linked) pending.add(one);
    }
  }
  return shared;
}

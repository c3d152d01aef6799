// Finds the values with which one stack provides the most names that another needs.

import {
  type Bindings,
  listVariables,
  mayUnify,
  type Pattern,
  substitute,
  unify,
} from './patterns.ts';
import type { SharedName, StackInterface } from './stack-interface.ts';
import { completeBindings, getDeclaration, resolvePattern, type Variables } from './variables.ts';

export interface Match {
  readonly provider: StackInterface;
  readonly covered: readonly SharedName[];
  /** Includes the earlier bindings. */
  readonly bindings: Bindings;
  /** 0 if the names already agree, 1 if open values were chosen, 2 if a default was replaced. */
  readonly cost: number;
}

export interface MatchContext {
  readonly variables: Variables;
  readonly bindings: Bindings;
  /** Whether a parameter with a default may be set to the provider's name. */
  readonly replacesDefaults: boolean;
}

/** Less common text than this does not show that two names belong together. */
const MIN_COMMON_LETTERS = 3;

export function matchProvider(
  needs: readonly SharedName[],
  provider: StackInterface,
  context: MatchContext,
): Match | undefined {
  const { variables } = context;
  const offers = provider.offers.filter(({ kind, pattern }) =>
    needs.some((need) => need.kind === kind && mayUnify(need.pattern, pattern)),
  );
  if (offers.length === 0) return undefined;
  let best: Match | undefined;
  for (const { bindings, cost } of proposeBindings(needs, { ...provider, offers }, context)) {
    const toKey = ({ kind, pattern }: SharedName) =>
      `${kind} ${resolvePattern(pattern, variables, bindings)}`;
    const offered = new Set(offers.map(toKey));
    const covered = needs.filter((need) => offered.has(toKey(need)));
    if (covered.length <= (best?.covered.length ?? 0)) continue;
    if (cost > 0 && completeBindings(variables, bindings) === undefined) continue;
    // No stack imports its own export, so these values would give it the name of its provider.
    if (
      cost > 0 &&
      covered.some(
        (need) =>
          need.kind === 'export' && provider.needs.some((own) => toKey(own) === toKey(need)),
      )
    )
      continue;
    best = { provider, covered, bindings, cost };
    if (covered.length === needs.length) break;
  }
  return best;
}

/** Proposes the cheapest bindings first. */
function* proposeBindings(
  needs: readonly SharedName[],
  provider: StackInterface,
  { variables, bindings, replacesDefaults }: MatchContext,
): Generator<Pick<Match, 'bindings' | 'cost'>> {
  yield { bindings, cost: 0 };
  const resolve = (pattern: Pattern) => resolvePattern(pattern, variables, bindings);
  const offers = provider.offers.map((offer) => ({ ...offer, resolved: resolve(offer.pattern) }));
  const tried = new Set<string>();
  for (const need of needs) {
    const wanted = resolve(need.pattern);
    for (const { kind, resolved } of offers) {
      if (kind !== need.kind || !mayUnify(wanted, resolved)) continue;
      const found = unify(wanted, resolved, (added) => isPlausible(wanted, resolved, added));
      const key = JSON.stringify([...(found ?? [])]);
      if (found === undefined || tried.has(key)) continue;
      tried.add(key);
      yield { bindings: new Map([...bindings, ...found]), cost: 1 };
    }
  }
  if (!replacesDefaults) return;
  for (const symbol of new Set(needs.flatMap(({ pattern }) => listVariables(pattern)))) {
    if (bindings.has(symbol) || getDeclaration(variables, symbol)?.defaultValue === undefined)
      continue;
    yield { bindings: new Map(bindings).set(symbol, provider.name), cost: 2 };
  }
}

/**
 * `${A}-Group` also equals `${B}-Admin-Group` if `A` takes a part of the other name. That is a
 * coincidence, and so is a match of names that are almost only variables.
 */
function isPlausible(a: Pattern, b: Pattern, added: Bindings): boolean {
  const countLetters = (pattern: Pattern) => pattern.replace(/[^a-z0-9]/gi, '').length;
  if (Math.min(countLetters(a), countLetters(b)) < MIN_COMMON_LETTERS) return false;
  return [...added.keys()].every((symbol) => {
    const value = substitute(symbol, (variable) => added.get(variable));
    const isMixed = listVariables(value).length > 0 && /[a-z0-9]$/i.test(value);
    return !isMixed && !/^[-:/_.]|[-:/_.]$/.test(value);
  });
}

// Chooses the stacks that provide what a stack needs.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ProjectChoice } from '../model.ts';
import { describeAmbiguity, describeCoincidence } from './ambiguity.ts';
import { type Match, matchProvider } from './match.ts';
import { type Bindings, listVariables } from './patterns.ts';
import { isStated, takesPrecedence } from './precedence.ts';
import type { SharedName, StackInterface } from './stack-interface.ts';
import { getDeclaration, keepDefaults, resolvePattern, type Variables } from './variables.ts';

export interface SelectedMatch extends Match {
  /** Whether another template fits too, or a default had to be replaced. */
  readonly isGuess: boolean;
}

export interface Selection {
  readonly matches: readonly SelectedMatch[];
  readonly bindings: Bindings;
  readonly choices: readonly ProjectChoice[];
}

interface SelectionContext {
  readonly consumer: StackInterface;
  readonly candidates: readonly StackInterface[];
  /** The stacks that will be deployed with the consumer in any case. */
  readonly related: ReadonlySet<StackInterface>;
  readonly variables: Variables;
}

interface Preference {
  readonly reason: string;
  score(match: Match, context: SelectionContext, needs: readonly SharedName[]): number;
}

/** The first preference that tells the candidates apart decides. */
const PREFERENCES: readonly Preference[] = [
  {
    reason: 'is deployed by the project',
    score: ({ provider }, { consumer }) => Number(takesPrecedence(provider, consumer)),
  },
  {
    reason: 'provides its imports in the base',
    score: ({ provider }, { consumer }) =>
      Number(consumer.parsed.earlierProviders?.includes(provider.parsed.stack.name) === true),
  },
  {
    reason: 'is in the same directory',
    score: ({ provider, covered }, { consumer }, needs) =>
      Number(
        covered.length * 2 > needs.length &&
          posix.dirname(getPath(provider)) === posix.dirname(getPath(consumer)),
      ),
  },
  { reason: 'provides the most imports', score: ({ covered }) => covered.length },
  {
    reason: 'is already used by a linked stack',
    score: ({ provider }, { related }) => Number(related.has(provider)),
  },
  {
    reason: 'is in the closest directory',
    score: ({ provider }, { consumer }) => scoreDirectory(getPath(consumer), getPath(provider)),
  },
  { reason: 'is deployed by the project', score: ({ provider }) => Number(isStated(provider)) },
  { reason: 'fits with the fewest chosen values', score: ({ cost }) => -cost },
  { reason: 'has the closest file name', score: scoreFileName },
];

export function selectProviders(context: SelectionContext, initial: Bindings): Selection {
  let selection: Selection = { matches: [], bindings: initial, choices: [] };
  for (const needs of groupNeeds(context, initial))
    selection = selectForGroup(needs, selection, context);
  return selection;
}

/** Names that are built from the same parameters belong together. The largest group is first. */
function groupNeeds({ consumer, variables }: SelectionContext, bindings: Bindings) {
  const toKey = ({ kind, pattern }: SharedName) =>
    `${kind} ${resolvePattern(pattern, variables, bindings)}`;
  const own = new Set(consumer.offers.map(toKey));
  const groups = new Map<string, SharedName[]>();
  for (const need of consumer.needs.filter((name) => !own.has(toKey(name)))) {
    const key = [...new Set(listVariables(need.pattern))].sort().join('');
    groups.set(key, [...(groups.get(key) ?? []), need]);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

function selectForGroup(
  needs: readonly SharedName[],
  before: Selection,
  context: SelectionContext,
  maxCost = Number.POSITIVE_INFINITY,
): Selection {
  const { consumer, candidates, variables } = context;
  const matches: SelectedMatch[] = [];
  const choices: ProjectChoice[] = [];
  const undecided: ProjectChoice[] = [];
  let { bindings } = before;
  let open = needs;
  while (open.length > 0) {
    const found = candidates.flatMap((provider) => {
      const replacesDefaults =
        matches.length === 0 && !before.matches.some((match) => match.provider === provider);
      const match = matchProvider(open, provider, { variables, bindings, replacesDefaults });
      return match && match.cost <= maxCost ? match : [];
    });
    const used = [...before.matches, ...matches].map(({ provider }) => provider);
    const contenders = listContenders(found, used, context);
    const { best, reason } = rank(contenders, context, open);
    const [match] = best;
    if (match === undefined) break;
    open = open.filter((need) => !match.covered.includes(need));
    const choice = { kind: 'dependency', subject: getPath(consumer) } as const;
    const listPaths = (all: readonly Match[]) => all.map(({ provider }) => getPath(provider));
    if (best.length > 1) {
      const providers = best.map(({ provider }) => provider);
      undecided.push(describeAmbiguity(consumer, providers, 'the same imports'));
      continue;
    }
    const isDecided = takesPrecedence(match.provider, consumer);
    const rivals = contenders.filter(
      (other) => other !== match && (isStated(other.provider) || !isDecided),
    );
    if (!used.includes(match.provider)) {
      const alternatives = rivals.length > 0 && { alternatives: listPaths(rivals) };
      const why = alternatives ? reason : 'provides its imports';
      choices.push({ ...choice, chosen: getPath(match.provider), ...alternatives, reason: why });
    }
    matches.push({ ...match, isGuess: rivals.length > 0 || match.cost > 1 });
    const patterns = [...match.covered, ...match.provider.offers].map(({ pattern }) => pattern);
    bindings = keepDefaults(patterns, variables, match.bindings);
  }
  // A choice of values that explains only a few of the names is a coincidence.
  const covered = matches.flatMap((match) => match.covered).length;
  if (covered * 2 <= needs.length && matches.some(({ cost }) => cost > 0)) {
    const exact = selectForGroup(needs, before, context, 0);
    const dropped = matches
      .map(({ provider }) => provider)
      .filter((provider) => !exact.matches.some((match) => match.provider === provider));
    const added = [...undecided, ...describeCoincidence(consumer, dropped)];
    const isNew = (one: ProjectChoice) => !exact.choices.some((own) => isDeepStrictEqual(own, one));
    return { ...exact, choices: [...exact.choices, ...added.filter(isNew)] };
  }
  return {
    matches: [...before.matches, ...matches],
    bindings,
    choices: [...before.choices, ...choices, ...undecided],
  };
}

/** Lists the match that covers the most, and those that provide some of the same names. */
function listContenders(
  found: readonly Match[],
  used: readonly StackInterface[],
  { consumer, variables }: SelectionContext,
): readonly Match[] {
  const certain = found.find(({ provider, cost }) => cost === 0 && used.includes(provider));
  if (certain !== undefined) return [certain];
  const possible = found.filter(({ provider, bindings }) => {
    const listNames = ({ claims }: StackInterface) =>
      claims.flatMap(({ what, pattern, isName }) =>
        isName && pattern ? [`${what} ${resolvePattern(pattern, variables, bindings)}`] : [],
      );
    const taken = new Set(
      [consumer, ...used].filter((stack) => stack !== provider).flatMap(listNames),
    );
    return !listNames(provider).some((name) => taken.has(name));
  });
  const [largest] = possible.sort((a, b) => b.covered.length - a.covered.length);
  return possible.filter(({ covered }) => covered.some((need) => largest?.covered.includes(need)));
}

function rank(matches: readonly Match[], context: SelectionContext, needs: readonly SharedName[]) {
  let best = matches;
  let reason = 'provides its imports';
  for (const preference of PREFERENCES) {
    if (best.length < 2) break;
    const scores = best.map((match) => preference.score(match, context, needs));
    const highest = Math.max(...scores);
    best = best.filter((_, index) => scores[index] === highest);
    reason = preference.reason;
  }
  return { best, reason };
}

export function getPath({ parsed }: StackInterface): string {
  return parsed.stack.template;
}

/** Counts the common directories. The same directory beats its subdirectories. */
function scoreDirectory(a: string, b: string): number {
  const [left = [], right = []] = [a, b].map((path) => `./${path}`.split('/').slice(0, -1));
  const index = left.findIndex((segment, at) => segment !== right[at]);
  if (index >= 0) return index;
  return left.length + (left.length === right.length ? 1 : 0);
}

/** Counts the words of the provider's file name that occur in the imports or the consumer's name. */
function scoreFileName({ provider, covered }: Match, { consumer, variables }: SelectionContext) {
  const [first] = covered;
  const parameters = listVariables(first?.pattern ?? '').flatMap((symbol) => {
    const { name = '', defaultValue = '' } = getDeclaration(variables, symbol) ?? {};
    return [name, defaultValue];
  });
  const getStem = (stack: StackInterface) => posix.parse(getPath(stack)).name;
  const known = splitWords([getStem(consumer), first?.pattern, ...parameters].join(' '));
  return splitWords(getStem(provider)).filter((word) => known.includes(word)).length;
}

export function splitWords(text: string): readonly string[] {
  return (text.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).map((word) => word.toLowerCase());
}

// Follows the links from the stacks with a service to all stacks that belong with them.

import type { ProjectChoice } from '../../../base/common/index.ts';
import type { Steps } from '../../../base/host/index.ts';
import type { ProjectStack } from '../model.ts';
import { listAttachable, listExtendedStacks, mayJoin, type StackLinks } from './attached-stacks.ts';
import { listInOrder } from './groups.ts';
import { linkNames } from './names.ts';
import { linkOutputs, type OutputLink } from './outputs.ts';
import type { Bindings, Pattern } from './patterns.ts';
import { findCopies, takesPrecedence } from './precedence.ts';
import { getPath, type SelectedMatch, selectProviders } from './providers.ts';
import type { StackInterface } from './stack-interface.ts';
import { resolvePattern, type Variables } from './variables.ts';

/** The links that are known so far. */
interface Graph {
  readonly all: readonly StackInterface[];
  readonly variables: Variables;
  readonly copies: ReturnType<typeof findCopies>;
  readonly dependencies: Map<StackInterface, readonly StackInterface[]>;
  readonly dependents: Map<StackInterface, readonly StackInterface[]>;
  /** The dependencies that provide a value, without those that only the name of an output suggests. */
  readonly certain: Map<StackInterface, readonly StackInterface[]>;
  readonly found: Map<StackInterface, readonly Pick<SelectedMatch, 'provider' | 'isGuess'>[]>;
  readonly passed: Map<StackInterface, readonly OutputLink[]>;
  /** The stacks that add to what a service uses. */
  readonly attached: Set<StackInterface>;
  readonly choices: ProjectChoice[];
  bindings: Bindings;
}

export function isRoot({ parsed }: StackInterface): boolean {
  return parsed.hasService || parsed.isDeployed === true;
}

export function* findDependencies(
  all: readonly StackInterface[],
  variables: Variables,
): Steps<Graph> {
  const named = all.filter(({ parsed }) => !parsed.isNameDerived);
  const graph: Graph = {
    all,
    variables,
    copies: findCopies(all, variables),
    dependencies: new Map(),
    dependents: new Map(),
    certain: new Map(),
    found: new Map(),
    passed: new Map(),
    attached: new Set(),
    choices: [],
    bindings: new Map(named.map(({ name, parsed }) => [name, parsed.stack.name])),
  };
  yield* addStacks(all.filter(isRoot), graph);
  const attachable = listAttachable(all).filter((one) => !graph.copies.has(one));
  // One addition can be the parent of another, as a listener is of a rule.
  for (let count = -1; count < graph.attached.size;) {
    count = graph.attached.size;
    for (const stack of attachable)
      if (!graph.attached.has(stack)) yield* attachStack(stack, graph);
  }
  addEarlierDependencies(all, graph.dependencies);
  return graph;
}

function proposeLinks(consumer: StackInterface, graph: Graph): StackLinks {
  const { all, variables, copies } = graph;
  // A stack that depends on the consumer would close a cycle.
  const excluded = new Set(listInOrder([consumer], graph.dependents));
  const isUsable = (stack: StackInterface): boolean =>
    mayShareExports(stack.parsed.stack, consumer.parsed.stack);
  const nearby = all.filter(
    (stack) =>
      isUsable(stack) &&
      !copies.get(stack)?.some((one) => isUsable(one) && takesPrecedence(one, consumer)),
  );
  const candidates = nearby.filter((stack) => !excluded.has(stack));
  const users = [...excluded].some(isRoot) ? excluded : graph.dependencies.keys();
  const related = new Set(listInOrder([...users], graph.dependencies));
  const selection = selectProviders({ consumer, candidates, related, variables }, graph.bindings);
  const { links, ambiguities } = linkNames(consumer, nearby, (pattern) =>
    resolvePattern(pattern, variables, selection.bindings),
  );
  return {
    selection,
    outputs: linkOutputs(consumer, candidates),
    byName: { links: links.filter(({ provider }) => !excluded.has(provider)), ambiguities },
  };
}

/** Adds stacks, and those that provide what they need. */
function* addStacks(stacks: readonly StackInterface[], graph: Graph): Steps<void> {
  const pending = new Set(stacks);
  for (const consumer of pending) {
    if (graph.dependencies.has(consumer)) continue;
    yield;
    const { selection, outputs, byName } = proposeLinks(consumer, graph);
    const { dependsOn } = consumer.parsed.stack;
    const declared = dependsOn
      ? graph.all.filter(({ parsed }) => dependsOn.includes(parsed.stack.name))
      : [];
    const matches = selection.matches.map(({ provider, isGuess }) => ({ provider, isGuess }));
    for (const { provider, reason } of byName.links) {
      if (matches.some((one) => one.provider === provider)) continue;
      matches.push({ provider, isGuess: false });
      graph.choices.push(describeLink(consumer, provider, reason));
    }
    const needed = [...matches, ...outputs.links.filter(({ isGuess }) => !isGuess)];
    const known = [...declared, ...needed.map(({ provider }) => provider)];
    graph.certain.set(consumer, known);
    graph.passed.set(consumer, outputs.links);
    graph.found.set(
      consumer,
      matches.filter(({ provider }) => !declared.includes(provider)),
    );
    graph.bindings = selection.bindings;
    graph.choices.push(...selection.choices, ...outputs.ambiguities, ...byName.ambiguities);
    addEdges(consumer, [...known, ...outputs.links.map(({ provider }) => provider)], graph);
    for (const provider of graph.dependencies.get(consumer) ?? []) pending.add(provider);
  }
}

function addEdges(
  user: StackInterface,
  providers: readonly StackInterface[],
  { dependencies, dependents }: Graph,
): void {
  dependencies.set(
    user,
    [...new Set([...(dependencies.get(user) ?? []), ...providers])].sort(compareCommands),
  );
  for (const provider of providers)
    dependents.set(provider, [...(dependents.get(provider) ?? []), user]);
}

/** An addition precedes each service that it concerns, unless it needs that service or a script deploys it later. */
function* attachStack(stack: StackInterface, graph: Graph): Steps<void> {
  const links = proposeLinks(stack, graph);
  const parents = listExtendedStacks(stack, links).filter((one) => graph.dependencies.has(one));
  if (parents.length === 0) return;
  const resolve = (pattern: Pattern): Pattern =>
    resolvePattern(pattern, graph.variables, links.selection.bindings);
  for (const service of graph.all.filter(({ parsed }) => parsed.hasService)) {
    const additions = (graph.dependencies.get(service) ?? []).filter((one) =>
      graph.attached.has(one),
    );
    const used = listInOrder([service, ...additions], graph.certain);
    if (
      used.includes(stack) ||
      !parents.some((one) => used.includes(one)) ||
      !mayJoin(stack, used, resolve)
    )
      continue;
    yield* addStacks([stack], graph);
    graph.attached.add(stack);
    graph.choices.push(describeLink(service, stack, 'adds to what it uses'));
    const needed = listInOrder([stack], graph.dependencies);
    if (
      !needed.some((one) => one.parsed.hasService && (one === service || !used.includes(one))) &&
      !isCommandedBefore(service, stack)
    )
      addEdges(service, [stack], graph);
  }
}

function describeLink(
  user: StackInterface,
  provider: StackInterface,
  reason: string,
): ProjectChoice {
  return { kind: 'dependency', subject: getPath(user), chosen: getPath(provider), reason };
}

function isCommandedBefore(a: StackInterface, b: StackInterface): boolean {
  return a.parsed.deployment?.entry === b.parsed.deployment?.entry && compareCommands(a, b) < 0;
}

/** A link that only the base has keeps its direction, unless the work tree states another order. */
function addEarlierDependencies(
  all: readonly StackInterface[],
  dependencies: Map<StackInterface, readonly StackInterface[]>,
): void {
  const follows = (later: StackInterface, earlier: StackInterface): boolean =>
    listInOrder([later], dependencies).includes(earlier);
  for (const user of all) {
    const { earlierProviders = [] } = user.parsed;
    for (const provider of all.filter(({ parsed }) =>
      earlierProviders.includes(parsed.stack.name),
    )) {
      const [first, second] = isCommandedBefore(user, provider)
        ? [user, provider]
        : [provider, user];
      if (follows(first, second)) continue;
      const own = new Set([...(dependencies.get(second) ?? []), first]);
      dependencies.set(second, [...own].sort(compareCommands));
    }
  }
}

export function compareCommands(
  { parsed: a }: StackInterface,
  { parsed: b }: StackInterface,
): number {
  return (a.deployment?.position ?? -1) - (b.deployment?.position ?? -1);
}

/** Exports are only visible in their own account and Region. */
export function mayShareExports(a: ProjectStack, b: ProjectStack): boolean {
  return (['account', 'region'] as const).every((key) => !a[key] || !b[key] || a[key] === b[key]);
}

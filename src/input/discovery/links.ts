// Finds the stacks that a stack with a service depends on.

import { assertDefined, type Origin } from '../../base/common/index.ts';
import { mapInSteps, type Steps } from '../../base/host/index.ts';
import { assignGroups, listInOrder } from './links/groups.ts';
import { linkNames } from './links/names.ts';
import { linkOutputs, type OutputLink } from './links/outputs.ts';
import { type Bindings, listVariables } from './links/patterns.ts';
import { findCopies, takesPrecedence } from './links/precedence.ts';
import { getPath, type SelectedMatch, selectProviders } from './links/providers.ts';
import { shareParameters } from './links/shared-parameters.ts';
import { readInterface, type StackInterface } from './links/stack-interface.ts';
import {
  addVariable,
  completeBindings,
  getDeclaration,
  resolvePattern,
  type Variables,
} from './links/variables.ts';
import type {
  ParameterSource,
  ParsedStack,
  Project,
  ProjectChoice,
  ProjectExport,
  ProjectFiles,
  ProjectStack,
} from './model.ts';
import { getProjectSources } from './project-sources.ts';

export interface LinkedStacks {
  readonly stacks: ProjectStack[];
  readonly choices: ProjectChoice[];
  readonly exports: ProjectExport[];
  readonly copies: readonly string[];
  readonly linking: NonNullable<Project['linking']>;
}

const PSEUDO_PARAMETERS = ['AWS::AccountId', 'AWS::Partition', 'AWS::Region', 'AWS::URLSuffix'];

/**
 * Returns the stacks with a service and those that they depend on, with dependencies first. Derived
 * stack names and unset parameters get values with which imports and exports agree.
 */
export function* linkStacks(
  parsed: readonly ParsedStack[],
  files: ProjectFiles,
): Steps<LinkedStacks> {
  const variables: Variables = new Map();
  const pseudoParameters = new Map(
    PSEUDO_PARAMETERS.map((name) => [name, addVariable(variables, { kind: 'fixed' })]),
  );
  const context = { variables, pseudoParameters, sources: getProjectSources(files) };
  const all = (yield* mapInSteps(parsed, (stack) => readInterface(stack, context))).sort(
    compareCommands,
  );
  const { dependencies, found, passed, choices, ...links } = yield* findDependencies(
    all,
    variables,
  );
  const ordered = listInOrder(all.filter(isRoot), dependencies);
  const required = new Set(listInOrder(all.filter(isRoot), links.certain));
  const derived = ordered.filter((stack) => stack.parsed.isNameDerived).map(({ name }) => name);
  const complete = assertDefined(
    completeBindings(variables, links.bindings, derived),
    'accepted bindings can be completed',
  );
  const bindings = shareParameters(dependencies, variables, complete);
  const resolve = (pattern: string) => resolvePattern(pattern, variables, bindings);
  const getName = (stack: StackInterface) =>
    stack.parsed.isNameDerived ? resolve(stack.name) : stack.parsed.stack.name;
  const separated = assignGroups(ordered, dependencies, resolve);
  const stacks = ordered.map((stack): ProjectStack => {
    const chosen = [...stack.parameters]
      .filter(([, symbol]) => bindings.has(symbol))
      .filter(([, symbol]) => resolve(symbol) !== getDeclaration(variables, symbol)?.defaultValue)
      .map(([key, symbol]) => [key, resolve(symbol)] as const);
    const dependsOn = (dependencies.get(stack) ?? []).map(getName);
    const group = separated.groups.get(stack);
    const rivals = separated.rivals.get(stack)?.map(getName) ?? [];
    const given = stack.parsed.stack;
    const outputs = passed.get(stack) ?? [];
    const sources = outputs.map((link) => [link.parameter, toSource(link, getName(link.provider))]);
    choices.push(...describeOutputLinks(stack, outputs));
    if (chosen.length > 0) {
      const keys = chosen.map(([key]) => key).join(', ');
      const reason = 'set so that the linked stacks agree';
      choices.push({ kind: 'parameters', subject: given.template, chosen: keys, reason });
    }
    const origins: readonly Origin[] = [
      ...chosen.map(([name]) => ({ kind: 'assumed', input: 'parameter', name }) as const),
      ...(given.origins ?? []),
      ...(found.get(stack) ?? []).map(
        ({ provider, isGuess }): Origin => ({
          kind: isGuess || provider.parsed.isRenamed ? 'assumed' : 'discovered',
          input: 'link',
          name: getName(provider),
          source: provider.parsed.stack.template,
        }),
      ),
    ];
    return {
      ...given,
      name: getName(stack),
      ...(origins.length > 0 && { origins }),
      ...(chosen.length > 0 && {
        parameters: { ...Object.fromEntries(chosen), ...given.parameters },
      }),
      ...(sources.length > 0 && {
        parameterSources: { ...Object.fromEntries(sources), ...given.parameterSources },
      }),
      ...(!required.has(stack) && { isOptional: true }),
      ...(dependsOn.length > 0 && { dependsOn }),
      ...(group && { group: getName(group) }),
      ...(rivals.length > 0 && { rivals }),
    };
  });
  const copies = [...links.copies.keys()].filter((one) => !ordered.includes(one)).map(getPath);
  const exports = all
    .filter((one) => !copies.includes(getPath(one)))
    .flatMap(({ name: variable, offers, parsed: { stack } }) =>
      offers
        .filter(({ kind }) => kind === 'export')
        .map(({ pattern }) => resolve(pattern).replaceAll(variable, stack.name))
        .filter((name) => listVariables(name).length === 0)
        .map((name) => ({ name, template: stack.template })),
    );
  choices.push(...separated.choices);
  return { stacks, choices, exports, copies, linking: { inputs: parsed, choices } };
}

function isRoot({ parsed }: StackInterface): boolean {
  return parsed.hasService || parsed.isDeployed === true;
}

function toSource({ outputs, isGuess }: OutputLink, stack: string): ParameterSource {
  const [output = '', ...more] = outputs;
  return { stack, output, ...(more.length > 0 && { more }), ...(isGuess && { isGuess }) };
}

function describeOutputLinks(
  consumer: StackInterface,
  links: readonly OutputLink[],
): readonly ProjectChoice[] {
  return [...new Set(links.map(({ provider }) => provider))].map((provider) => {
    const own = links.filter((link) => link.provider === provider);
    const names = own.map(({ parameter }) => parameter).join(', ');
    const guessed = own.some(({ isGuess }) => isGuess);
    const reason = guessed
      ? `assumed to provide ${names}, because its outputs have such names`
      : `its outputs provide ${names}`;
    return {
      kind: 'dependency',
      subject: getPath(consumer),
      chosen: getPath(provider),
      reason,
      ...(guessed && { guessed }),
    };
  });
}

function* findDependencies(all: readonly StackInterface[], variables: Variables) {
  const named = all.filter(({ parsed }) => !parsed.isNameDerived);
  let bindings: Bindings = new Map(named.map(({ name, parsed }) => [name, parsed.stack.name]));
  const dependencies = new Map<StackInterface, readonly StackInterface[]>();
  const dependents = new Map<StackInterface, readonly StackInterface[]>();
  const found = new Map<StackInterface, readonly Pick<SelectedMatch, 'provider' | 'isGuess'>[]>();
  const certain = new Map<StackInterface, readonly StackInterface[]>();
  const passed = new Map<StackInterface, readonly OutputLink[]>();
  const choices: ProjectChoice[] = [];
  const copies = findCopies(all, variables);
  const pending = new Set(all.filter(isRoot));
  for (const consumer of pending) {
    yield;
    // A stack that depends on the consumer would close a cycle.
    const excluded = new Set(listInOrder([consumer], dependents));
    const isUsable = (stack: StackInterface) =>
      mayShareExports(stack.parsed.stack, consumer.parsed.stack);
    const nearby = all.filter(
      (stack) =>
        isUsable(stack) &&
        !copies.get(stack)?.some((one) => isUsable(one) && takesPrecedence(one, consumer)),
    );
    const candidates = nearby.filter((stack) => !excluded.has(stack));
    const related = new Set(listInOrder([...excluded], dependencies));
    const selection = selectProviders({ consumer, candidates, related, variables }, bindings);
    const { dependsOn } = consumer.parsed.stack;
    const declared = dependsOn
      ? all.filter(({ parsed }) => dependsOn.includes(parsed.stack.name))
      : [];
    const { links: outputs, ambiguities } = linkOutputs(consumer, candidates);
    const byName = linkNames(consumer, nearby, (pattern) =>
      resolvePattern(pattern, variables, selection.bindings),
    );
    const matches = selection.matches.map(({ provider, isGuess }) => ({ provider, isGuess }));
    const optional = new Set<StackInterface>();
    for (const { provider, reason, isOptional } of byName.links) {
      if (excluded.has(provider) || matches.some((one) => one.provider === provider)) continue;
      matches.push({ provider, isGuess: false });
      if (isOptional) optional.add(provider);
      choices.push({
        kind: 'dependency',
        subject: getPath(consumer),
        chosen: getPath(provider),
        reason,
      });
    }
    const needed = [
      ...matches.filter(({ provider }) => !optional.has(provider)),
      ...outputs.filter(({ isGuess }) => !isGuess),
    ];
    const known = [...declared, ...needed.map(({ provider }) => provider)];
    const providers = [
      ...new Set([...known, ...optional, ...outputs.map(({ provider }) => provider)]),
    ];
    certain.set(consumer, known);
    passed.set(consumer, outputs);
    found.set(
      consumer,
      matches.filter(({ provider }) => !declared.includes(provider)),
    );
    bindings = selection.bindings;
    choices.push(...selection.choices, ...ambiguities, ...byName.ambiguities);
    dependencies.set(consumer, providers.sort(compareCommands));
    for (const provider of providers) {
      dependents.set(provider, [...(dependents.get(provider) ?? []), consumer]);
      pending.add(provider);
    }
  }
  addEarlierDependencies(all, dependencies);
  return { dependencies, certain, found, passed, bindings, choices, copies };
}

/** A link that only the base has keeps its direction, unless the work tree states another order. */
function addEarlierDependencies(
  all: readonly StackInterface[],
  dependencies: Map<StackInterface, readonly StackInterface[]>,
): void {
  const follows = (later: StackInterface, earlier: StackInterface): boolean =>
    listInOrder([later], dependencies).includes(earlier);
  for (const user of all) {
    const { earlierProviders = [], deployment } = user.parsed;
    for (const provider of all.filter(({ parsed }) =>
      earlierProviders.includes(parsed.stack.name),
    )) {
      const isReversed =
        deployment?.entry === provider.parsed.deployment?.entry &&
        compareCommands(user, provider) < 0;
      const [first, second] = isReversed ? [user, provider] : [provider, user];
      if (follows(first, second)) continue;
      const own = new Set([...(dependencies.get(second) ?? []), first]);
      dependencies.set(second, [...own].sort(compareCommands));
    }
  }
}

function compareCommands({ parsed: a }: StackInterface, { parsed: b }: StackInterface): number {
  return (a.deployment?.position ?? -1) - (b.deployment?.position ?? -1);
}

/** Exports are only visible in their own account and Region. */
export function mayShareExports(a: ProjectStack, b: ProjectStack): boolean {
  return (['account', 'region'] as const).every((key) => !a[key] || !b[key] || a[key] === b[key]);
}

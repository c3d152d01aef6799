// Finds the stacks that a stack with a service depends on.

import { assertDefined, type Origin } from '../../base/common/index.ts';
import { mapInSteps, type Steps } from '../../base/host/index.ts';
import { findPossibleDeployer } from './deploy/template-mentions.ts';
import { compareCommands, findDependencies, isRoot } from './links/dependencies.ts';
import { assignGroups, listInOrder } from './links/groups.ts';
import { mayShareEnvironment } from './links/names.ts';
import type { OutputLink } from './links/outputs.ts';
import { listVariables } from './links/patterns.ts';
import { getPath } from './links/providers.ts';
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
  const roots = all.filter(isRoot);
  const ordered = listInOrder([...roots, ...links.attached], dependencies);
  const required = new Set(listInOrder(roots, links.certain));
  const needed = new Set(
    listInOrder(
      roots.filter(({ parsed }) => parsed.hasService),
      links.certain,
    ),
  );
  const added = new Set(
    listInOrder([...links.attached], links.certain).filter((one) => !needed.has(one)),
  );
  const derived = ordered.filter((stack) => stack.parsed.isNameDerived).map(({ name }) => name);
  const complete = assertDefined(
    completeBindings(variables, links.bindings, derived),
    'accepted bindings can be completed',
  );
  const bindings = shareParameters(dependencies, variables, complete);
  const resolve = (pattern: string) => resolvePattern(pattern, variables, bindings);
  const getName = (stack: StackInterface) =>
    stack.parsed.isNameDerived ? resolve(stack.name) : stack.parsed.stack.name;
  const separated = assignGroups(ordered, dependencies, resolve, (...pair) =>
    areDeployedTogether(pair, files),
  );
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
      ...(added.has(stack) && { isAttached: true }),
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

/** Whether one script or job deploys different templates to the same place. */
function areDeployedTogether(pair: readonly StackInterface[], files: ProjectFiles): boolean {
  const [one, other] = pair.map(({ parsed: { stack, deployment } }) => {
    const deployer = deployment?.entry ?? findPossibleDeployer(files, stack.template);
    return {
      template: stack.template,
      key: deployer && [deployer, stack.account, stack.region].join(),
    };
  });
  return (
    one?.key !== undefined &&
    one.key === other?.key &&
    one.template !== other.template &&
    mayShareEnvironment(...pair)
  );
}

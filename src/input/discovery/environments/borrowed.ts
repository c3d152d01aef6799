// An environment that only another stack has is a guess for this one, unless something links the two.

import { listSpecificSettings } from '../choose-settings.ts';
import type { ChosenStack } from '../deploy/choose-stacks.ts';
import type { Project, ProjectStack } from '../model.ts';
import { findChildren } from '../nested-children.ts';
import { namesEnvironment } from '../path-words.ts';
import type { RootTemplate } from '../root-templates.ts';
import { listSources } from './list-deployments.ts';
import { findValue, listSelectors } from './selectors.ts';
import type { NamedSurvey } from './survey.ts';

type Stack = RootTemplate & ChosenStack;

/** @param given - The stacks whose selecting parameter has got the name of the environment */
export function markBorrowers<One extends Stack>(
  stacks: readonly One[],
  given: readonly One[],
  { environment, survey }: { readonly environment: string; readonly survey: NamedSurvey },
): readonly One[] {
  if (given.length === 0) return stacks;
  const byPath = new Map(survey.templates.map((one) => [one.path, one]));
  const hasOwn = ({ path, environment: named, deployment }: Stack): boolean => {
    const tree = new Set([byPath.get(path)]);
    for (const one of tree)
      for (const child of one ? findChildren(one, byPath) : []) tree.add(child);
    const { own = [], options = [] } = survey.jobs[deployment?.position ?? -1] ?? {};
    return (
      [named ?? [], own, options].flat().some((name) => namesEnvironment(environment, name)) ||
      listSpecificSettings(listSources(survey, path), environment).length > 0 ||
      [...tree]
        .flatMap((one) => listSelectors(one?.template))
        .some(({ values }) => findValue(values, environment) !== undefined)
    );
  };
  const owners = stacks.filter(hasOwn);
  const isOwn = (one: One): boolean =>
    owners.some(
      (owner) =>
        owner === one || (one.deployment && owner.deployment?.file === one.deployment.file),
    );
  if (given.every(isOwn)) return stacks;
  return stacks.map((one) => {
    const isAllowed = listSelectors(one.template).every(
      ({ name, accepts }) => one.values[name] === undefined || accepts(one.values[name]),
    );
    const borrowed = given.includes(one) && (isAllowed ? 'borrowed' : 'rejected');
    const environmentIs = isOwn(one) ? 'own' : borrowed;
    return environmentIs ? { ...one, fields: { ...one.fields, environmentIs } } : one;
  });
}

/**
 * Takes from a stack an environment that no linked stack has either.
 *
 * @param isFurther - Leaves such a stack out, because the first environment has checked it
 */
export function doubtBorrowedEnvironment(project: Project, isFurther: boolean): Project {
  const { stacks, environment } = project;
  if (stacks.every(({ environmentIs }) => environmentIs === undefined)) return project;
  const isLinked = (a: ProjectStack, b: ProjectStack): boolean =>
    Boolean(a.dependsOn?.includes(b.name) || b.dependsOn?.includes(a.name));
  const listLinked = (...kinds: ProjectStack['environmentIs'][]): ReadonlySet<ProjectStack> => {
    const found = new Set(stacks.filter(({ environmentIs }) => kinds.includes(environmentIs)));
    for (const one of found) for (const other of stacks) if (isLinked(one, other)) found.add(other);
    return found;
  };
  const stated = listLinked('own');
  const foreign = [...listLinked('rejected', 'borrowed')].filter((one) => !stated.has(one));
  const omitted = isFurther ? foreign : [];
  const reason = `it is not for ${environment}`;
  return {
    ...project,
    stacks: stacks
      .filter((one) => !omitted.includes(one))
      .map((one) => (foreign.includes(one) ? omitEnvironment(one, environment) : one)),
    choices: [
      ...project.choices,
      ...omitted.map(
        ({ template }) => ({ kind: 'template', subject: template, chosen: null, reason }) as const,
      ),
    ],
  };
}

/** @param kept - The parameters that keep the name of the environment */
export function omitEnvironment(
  stack: ProjectStack,
  environment: string | undefined,
  kept: readonly string[] = [],
): ProjectStack {
  const { origins = [], parameters = {} } = stack;
  const given = origins.filter(
    ({ name, source }) => source === `environment ${environment}` && !kept.includes(name),
  );
  if (given.length === 0) return stack;
  return {
    ...stack,
    origins: origins.filter((one) => !given.includes(one)),
    parameters: Object.fromEntries(
      Object.entries(parameters).filter(([key]) => given.every(({ name }) => name !== key)),
    ),
  };
}

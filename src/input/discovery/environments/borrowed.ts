// An environment that only another stack has is a guess for this one, unless something links the two.

import type { Origin } from '../../../base/common/index.ts';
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
 * Makes a guess of each environment that no linked stack has either.
 *
 * @param omitsRejected - Leaves out a stack whose template does not allow the name
 */
export function doubtBorrowedEnvironment(project: Project, omitsRejected: boolean): Project {
  const { stacks, environment } = project;
  if (stacks.every(({ environmentIs }) => environmentIs === undefined)) return project;
  const isLinked = (a: ProjectStack, b: ProjectStack): boolean =>
    Boolean(a.dependsOn?.includes(b.name) || b.dependsOn?.includes(a.name));
  const listLinked = (kind: ProjectStack['environmentIs']): ReadonlySet<ProjectStack> => {
    const found = new Set(stacks.filter(({ environmentIs }) => environmentIs === kind));
    for (const one of found) for (const other of stacks) if (isLinked(one, other)) found.add(other);
    return found;
  };
  const stated = listLinked('own');
  const omitted = [...listLinked('rejected')].filter((one) => omitsRejected && !stated.has(one));
  const toGuess = (origin: Origin): Origin =>
    origin.source === `environment ${environment}` ? { ...origin, kind: 'assumed' } : origin;
  const reason = `it is not for ${environment}`;
  return {
    ...project,
    stacks: stacks
      .filter((one) => !omitted.includes(one))
      .map((one) =>
        stated.has(one) || !one.origins ? one : { ...one, origins: one.origins.map(toGuess) },
      ),
    choices: [
      ...project.choices,
      ...omitted.map(
        ({ template }) => ({ kind: 'template', subject: template, chosen: null, reason }) as const,
      ),
    ],
  };
}

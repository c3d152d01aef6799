// Finds the imports of the stacks that the project deploys, but that a check does not simulate.

import { listVariables } from './links/patterns.ts';
import { readInterface } from './links/stack-interface.ts';
import { resolvePattern, type Variables } from './links/variables.ts';
import type { OtherImporter } from './model.ts';
import type { ProjectVersion } from './pair-projects.ts';
import { getProjectSources } from './project-sources.ts';

/**
 * Lists the imports that both versions have. An import that the change removes
 * does not count, because nothing says which of the two stacks is deployed first.
 */
export function findOtherImporters(
  head: ProjectVersion,
  base: ProjectVersion,
): readonly OtherImporter[] {
  const current = listImporters(head);
  const earlier = current.length === 0 ? [] : listImporters(base);
  return current.flatMap((one) => {
    const old = earlier.find(({ stack }) => stack.name === one.stack.name);
    const names = one.names.filter((name) => old?.names.includes(name));
    return names.length > 0 ? { ...one, names } : [];
  });
}

function listImporters({ project, files }: ProjectVersion): readonly OtherImporter[] {
  const sources = getProjectSources(files);
  return (project.candidates ?? []).flatMap((parsed) => {
    const { stack, deployment, isNameDerived } = parsed;
    if (
      (isNameDerived && !deployment) ||
      project.stacks.some(({ template }) => template === stack.template)
    )
      return [];
    const variables: Variables = new Map();
    const pseudoParameters = new Map([
      ['AWS::Region', stack.region],
      ['AWS::AccountId', stack.account],
    ]);
    const { needs, parameters } = readInterface(parsed, { variables, pseudoParameters, sources });
    const guessed = (stack.origins ?? []).flatMap(
      ({ kind, name }) => (kind === 'assumed' && parameters.get(name)) || [],
    );
    const names = needs
      .filter(
        ({ kind, pattern }) => kind === 'export' && !guessed.some((one) => pattern.includes(one)),
      )
      .map(({ pattern }) => resolvePattern(pattern, variables, new Map()))
      .filter((name) => listVariables(name).length === 0);
    return names.length > 0 ? { stack, names } : [];
  });
}

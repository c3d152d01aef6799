// Links the stacks of the work tree together with those of an earlier revision. A stack that loses
// its last link to another still shares an account with it during the update.

import { finishSteps } from '../../base/host/index.ts';
import { linkStacks } from './links.ts';
import type { ParsedStack, Project, ProjectStack } from './model.ts';
import { findSuccessors, type ProjectVersion } from './pair-projects.ts';
import { sharePlaces } from './stack-places.ts';

/** Returns the work tree's project with the links of both versions. */
export function addEarlierLinks(head: ProjectVersion, base: ProjectVersion): Project {
  const { project, files } = head;
  const { linking } = project;
  if (linking === undefined) return project;
  const versions = findVersions(head, base, linking.inputs);
  const listProviders = ({ dependsOn = [] }: ProjectStack): readonly Version[] =>
    versions.filter(({ old }) => dependsOn.includes(old.name));
  const unlinked = versions.flatMap((user) =>
    listProviders(user.old)
      .filter(({ next }) => !next || !user.next?.dependsOn?.includes(next.name))
      .flatMap((provider) => [user, provider]),
  );
  if (unlinked.length === 0) return project;
  const keep = (version: Version): ParsedStack =>
    unlinked.includes(version) ? keepChosenValues(version, project, linking.inputs) : version.input;
  const inputs = linking.inputs.map((input): ParsedStack => {
    const version = versions.find((one) => one.input === input);
    if (version === undefined) return input;
    const earlierProviders = listProviders(version.old).map((one) => keep(one).stack.name);
    const isDeployed = !(version.next?.isAttached && version.next.isOptional);
    return { ...keep(version), isDeployed, earlierProviders };
  });
  const linked = finishSteps(linkStacks(inputs, files));
  const markFormer = (stack: ProjectStack): ProjectStack => {
    const { old, next } = unlinked.find((one) => keep(one).stack.name === stack.name) ?? {};
    const formerDependencies = stack.dependsOn?.filter(
      (name) => old?.dependsOn?.includes(name) && !next?.dependsOn?.includes(name),
    );
    return formerDependencies?.[0] ? { ...stack, formerDependencies } : stack;
  };
  const malformed = project.stacks.filter(({ template }) =>
    inputs.every(({ stack }) => stack.template !== template),
  );
  const replaced = new Set(linking.choices.map((choice) => JSON.stringify(choice)));
  const kept = project.choices.filter((choice) => !replaced.has(JSON.stringify(choice)));
  return {
    ...project,
    stacks: [...sharePlaces(linked.stacks, inputs).map(markFormer), ...malformed],
    choices: [...kept, ...linked.choices],
  };
}

/** One stack in both versions. */
interface Version {
  readonly old: ProjectStack;
  /** Undefined if nothing in the work tree needs the stack. */
  readonly next: ProjectStack | undefined;
  readonly input: ParsedStack;
}

function findVersions(
  head: ProjectVersion,
  base: ProjectVersion,
  inputs: readonly ParsedStack[],
): readonly Version[] {
  const successors = findSuccessors(head, base);
  const findInput = ({ name, template }: ProjectStack): ParsedStack | undefined => {
    const own = inputs.filter(({ stack }) => stack.template === template);
    return own.length === 1 ? own[0] : own.find(({ stack }) => stack.name === name);
  };
  const versions = base.project.stacks.flatMap((old): Version | [] => {
    const next = successors.get(old);
    const [input, same] = [next && findInput(next), findInput(old)];
    // Linking can give the name of a stack to a copy of its template.
    if (input && (input === same || !same || !input.isNameDerived)) return { old, next, input };
    return same ? { old, next: undefined, input: same } : [];
  });
  // The work tree can deploy fewer stacks from a template.
  return versions.filter((one) =>
    versions.every((other) => other === one || other.input !== one.input || !other.next),
  );
}

/** Keeps the name and the values that linking chose for the base, unless a link still decides them. */
function keepChosenValues(
  { old, next, input }: Version,
  { stacks }: Project,
  inputs: readonly ParsedStack[],
): ParsedStack {
  const { stack, parameters, template } = input;
  const declared = Object.keys(template.body['Parameters'] ?? {});
  const origins = (old.origins ?? []).filter(
    (one) =>
      one.kind === 'assumed' &&
      one.input === 'parameter' &&
      declared.includes(one.name) &&
      old.parameters?.[one.name] !== undefined &&
      (next?.parameters?.[one.name] ?? parameters[one.name]) === undefined,
  );
  const chosen = Object.fromEntries(
    origins.map(({ name }) => [name, old.parameters?.[name] ?? '']),
  );
  const isOpen =
    input.isNameDerived &&
    !stacks.some(({ dependsOn }) => next && dependsOn?.includes(next.name)) &&
    inputs.every((one) => one === input || one.stack.name !== old.name);
  return {
    ...input,
    ...(isOpen && { isNameDerived: false }),
    parameters: { ...parameters, ...chosen },
    stack: {
      ...stack,
      ...(isOpen && { name: old.name }),
      ...(old.isAttached && !next && { isAttached: true }),
      ...(origins.length > 0 && {
        parameters: { ...stack.parameters, ...chosen },
        origins: [...origins, ...(stack.origins ?? [])],
      }),
    },
  };
}

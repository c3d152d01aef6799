// A guessed stack name is only a label, and `check` and `deploy` can show another one for a template.

import {
  type ContainerEntries,
  getMember,
  mergeContainerEntries,
  toObject,
} from '../../base/common/index.ts';
import type { Project, ProjectConfig } from '../../input/discovery/index.ts';
import { selectNamedStacks } from '../targets/stack-labels.ts';

/** Marks the guessed names, and makes the keys of `containers` use the names of the project. */
export function labelStacks(project: Project, config: ProjectConfig | undefined): Project {
  const { candidates = [], containers, containerSpans = {} } = project;
  const stacks = project.stacks.map((stack) =>
    candidates.some((one) => one.isNameDerived && one.stack.template === stack.template) &&
    !Object.hasOwn(config?.settings.stacks ?? {}, stack.name)
      ? { ...stack, isNameGuessed: true as const }
      : stack,
  );
  if (containers === undefined) return { ...project, stacks };
  const rename = (label: string): string => {
    const isLogicalId = candidates.some(
      ({ template }) => getMember(toObject(template.body['Resources']), label) !== undefined,
    );
    const [only, other] = selectNamedStacks(stacks, label);
    return only && !other && !isLogicalId ? only.name : label;
  };
  const spans = Object.entries(containerSpans).map(([key, span]) => [renameKey(key, rename), span]);
  return {
    ...project,
    stacks,
    containers: renameEntries(containers, rename),
    containerSpans: Object.fromEntries(spans),
  };
}

/** An entry that already has the new name takes precedence. */
export function renameEntries(
  entries: ContainerEntries,
  rename: (label: string) => string,
): ContainerEntries {
  const renamed = new Map(
    Object.entries(entries).filter(([key]) => renameKey(key, rename) === key),
  );
  for (const [key, entry] of Object.entries(entries)) {
    const next = renameKey(key, rename);
    const own = renamed.get(next);
    if (next !== key) renamed.set(next, own ? mergeContainerEntries(entry, own) : entry);
  }
  return Object.fromEntries(renamed);
}

export function renameKey(key: string, rename: (label: string) => string): string {
  return key.replace(/^[^/]+(?=\/)/, rename);
}

// A guessed stack name is only a label, and `check` and `deploy` can show another one for a template.

import type { Path } from '../../base/common/index.ts';
import {
  type ContainerEntries,
  getMember,
  mergeContainerEntries,
  omitUndefined,
  toObject,
  UserError,
} from '../../base/common/index.ts';
import type { NamedValues, Project, ProjectConfig } from '../../input/discovery/index.ts';
import { listsStacks } from '../../input/discovery/index.ts';
import { selectNamedStacks } from '../targets/stack-labels.ts';

/**
 * Makes the entries that amend a discovered stack use its name.
 *
 * @throws UserError if a name fits several templates
 */
export function resolveStackKeys(config: ProjectConfig, discovered: Project): ProjectConfig {
  const { stacks: entries } = config.settings;
  if (entries === undefined || listsStacks(config)) return config;
  const { stacks, unused = [], candidates = [] } = discovered;
  const resolve = (label: string, setting: Path): string => {
    if (candidates.some(({ stack, alias }) => label === stack.name || label === alias))
      return label;
    const names = selectNamedStacks([...stacks, ...unused], label).map(({ name }) => name);
    if (names.length < 2) return names[0] ?? label;
    throw new UserError('InvalidOption', `The name ${label} fits several templates`, {
      hint: `Use one of ${names.join(', ')}.`,
      span: config.locate(['stacks', ...setting]),
    });
  };
  const labels = new Map<unknown, string>();
  const renamed = Object.entries(entries).map(([label, entry]) => {
    const found = resolve(label, [label]);
    const name = Object.hasOwn(entries, found) ? label : found;
    labels.set(name, label);
    const dependsOn = entry.dependsOn?.map((one) => resolve(one, [label, 'dependsOn']));
    const values = Object.entries(entry.parameters ?? {}).map(([key, value]) => [
      key,
      typeof value === 'string'
        ? value
        : { ...value, stack: resolve(value.stack, [label, 'parameters', key]) },
    ]);
    const parameters = entry.parameters && Object.fromEntries(values);
    return [name, { ...entry, ...omitUndefined({ dependsOn, parameters }) }];
  });
  return {
    ...config,
    settings: { ...config.settings, stacks: Object.fromEntries(renamed) },
    locate: (path) =>
      config.locate(
        path.map((step, at) => (at === 1 && path[0] === 'stacks' && labels.get(step)) || step),
      ),
  };
}

/** Marks the guessed names, and makes the other keys of the configuration use the names of the project. */
export function labelStacks(project: Project, config: ProjectConfig | undefined): Project {
  const { candidates = [], containers, containerSpans = {}, waivers, images } = project;
  const stacks = project.stacks.map((stack) =>
    candidates.some((one) => one.isNameDerived && one.stack.template === stack.template) &&
    !Object.hasOwn(config?.settings.stacks ?? {}, stack.name)
      ? { ...stack, isNameGuessed: true as const }
      : stack,
  );
  if (config === undefined) return { ...project, stacks };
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
    ...(containers && {
      containers: renameEntries(containers, rename),
      containerSpans: Object.fromEntries(spans),
    }),
    // A waiver keeps its key too, which can be an environment or the name that `deploy` shows.
    ...(waivers && { waivers: { ...renameWaivers(waivers, rename), ...waivers } }),
    ...(images && {
      images: images.map((one) => (one.stack ? { ...one, stack: rename(one.stack) } : one)),
    }),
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

function renameWaivers(waivers: NamedValues, rename: (label: string) => string): NamedValues {
  return Object.fromEntries(
    Object.entries(waivers).map(([key, reason]) => [key.replace(/^[^/]+/, rename), reason]),
  );
}

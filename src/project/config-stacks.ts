// Applies the `stacks` and `parameters` of a configuration.

import { type Path, suggestName, UserError } from '../base/index.ts';
import { getEntry, type ProjectConfig } from './config.ts';
import type { StackSettings } from './config-format.ts';
import type { Project, ProjectFiles, ProjectStack } from './model.ts';

export function configureStacks(
  discovered: Project,
  config: ProjectConfig,
  _files: ProjectFiles,
): Pick<Project, 'stacks' | 'choices'> {
  const entries = config.settings.stacks;
  const listed = Object.entries(entries ?? {}).map(([name, entry]) => {
    const found = discovered.stacks.find((stack) => stack.name === name);
    const template = entry.template ?? found?.template;
    if (template === undefined)
      throw createUnknownStackError(config, ['stacks', name], name, discovered.stacks);
    return applyEntry({ ...(found?.template === template && found), name, template }, entry);
  });
  const isComplete =
    listed.length === 0
      ? entries !== undefined
      : listed.some(({ name }) => getEntry(entries, name)?.template);
  const stacks = isComplete
    ? listed
    : discovered.stacks.map((stack) => listed.find(({ name }) => name === stack.name) ?? stack);
  return { stacks, choices: discovered.choices };
}

function applyEntry(
  stack: ProjectStack,
  { parameters = {}, ...entry }: StackSettings,
): ProjectStack {
  const values = { ...stack.parameters };
  const sources = { ...stack.parameterSources };
  for (const [name, value] of Object.entries(parameters)) {
    delete values[name];
    delete sources[name];
    if (typeof value === 'string') values[name] = value;
    else sources[name] = value;
  }
  return { ...stack, ...entry, parameters: values, parameterSources: sources };
}

function createUnknownStackError(
  config: ProjectConfig,
  setting: Path,
  name: string,
  stacks: readonly ProjectStack[],
): UserError {
  const names = stacks.map((stack) => stack.name);
  const suggestion = suggestName(name, names);
  return new UserError('InvalidOption', `The project has no stack named ${name}`, {
    hint: suggestion
      ? `Did you mean "${suggestion}"?`
      : `List it under "stacks" with its template. Known stacks: ${names.join(', ') || 'none'}.`,
    span: config.locate(setting),
  });
}

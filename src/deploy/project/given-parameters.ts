// Applies `check --parameters-file`.

import { isAbsolute } from 'node:path';
import { getMember, toObject, UserError } from '../../base/common/index.ts';
import { existsSync, join, relative, resolve } from '../../base/host/index.ts';
import {
  type Project,
  type ProjectStack,
  type ProjectVersion,
  readTemplate,
} from '../../input/discovery/index.ts';
import type { CheckRequest } from '../requests/index.ts';
import { readParameters } from '../targets/parameters-file.ts';

/**
 * Replaces the discovered values of the named template, or else of each stack that declares one of
 * the file's names. A base uses its own version of the file, if it has one.
 *
 * @throws UserError if the file is invalid, or if no stack of the work tree can use it
 */
export function applyParametersFile(
  { project, files }: ProjectVersion,
  { parametersFile: given, directory = '.', templates }: CheckRequest,
  isBase = false,
): Project {
  if (given === undefined) return project;
  const path = relative(directory, given);
  const isOwn = !isAbsolute(path) && !path.startsWith('../');
  const parametersFile = isOwn && existsSync(join(project.directory, path)) ? path : resolve(given);
  const read = (name: string) =>
    readParameters(isBase ? resolve(project.directory, parametersFile) : given, name).values;
  const replace = (stack: ProjectStack): ProjectStack => {
    const values = read(stack.name);
    const declared = toObject(getMember(readTemplate(files, stack.template)?.body, 'Parameters'));
    const isUser = templates
      ? templates.includes(stack.template) ||
        (isBase && !existsSync(join(directory, stack.template)))
      : Object.keys(values).some((name) => Object.hasOwn(declared, name));
    return isUser ? { ...omitValues(stack, Object.keys(values)), parametersFile } : stack;
  };
  const stacks = project.stacks.map(replace);
  const changed = stacks.filter((one) => !project.stacks.includes(one));
  if (!isBase && changed.length + project.apps.length === 0 && stacks.length > 0) {
    throw new UserError(
      'InvalidOption',
      `--parameters-file: no stack declares a name in ${given}`,
      {
        hint: 'Specify the file of a stack in the project, or name its template as the argument.',
      },
    );
  }
  const isChanged = (subject: string) => changed.some((one) => one.template === subject);
  const { linking } = project;
  return {
    ...project,
    stacks,
    apps: project.apps.map((app) => ({ ...app, parameters: { ...app.parameters, ...read('') } })),
    choices: project.choices.filter((one) => one.kind !== 'parameters' || !isChanged(one.subject)),
    selectedBy: '--parameters-file',
    ...(linking && {
      linking: {
        ...linking,
        inputs: linking.inputs.map((one) =>
          isChanged(one.stack.template) ? { ...one, stack: replace(one.stack) } : one,
        ),
      },
    }),
  };
}

/** Removes the named values, and those that discovery took from a file. */
function omitValues({ unread, ...stack }: ProjectStack, names: readonly string[]): ProjectStack {
  const { origins = [], parameters = {}, parameterSources = {} } = stack;
  const found = origins.flatMap((one) => (one.input === 'parameter' && one.source ? one.name : []));
  const omit = <T>(entries: { readonly [name: string]: T }, keys: readonly string[]) =>
    Object.fromEntries(Object.entries(entries).filter(([key]) => !keys.includes(key)));
  const replaced = [...names, ...found];
  return {
    ...stack,
    parameters: omit(parameters, replaced),
    parameterSources: omit(parameterSources, names),
    origins: origins.filter((one) => one.input !== 'parameter' || !replaced.includes(one.name)),
  };
}

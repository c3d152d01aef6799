// Decides whether `--environment` names something in the project.

import { isMisspelling, suggestName, UserError } from '../../base/common/index.ts';
import type { ProjectSettings } from './config-format.ts';
import { findValue, listSelectors, nameValue } from './environments/selectors.ts';
import type { Project, ProjectChoice, ProjectFiles } from './model.ts';
import {
  findEnvironmentName,
  getStem,
  isSameName,
  listOwnWords,
  listSpellings,
  namesEnvironment,
} from './path-words.ts';
import { SAM_CONFIG } from './sam-config.ts';
import { isTestData } from './test-data.ts';

const PARAMETER_FILE = /param.*\.(json|ya?ml|properties)$|\.param(eter)?s$/i;

/**
 * Settles the environment of a project whose configuration lists none.
 *
 * @throws UserError `InvalidOption` if the name would check another environment
 */
export function checkEnvironment(
  configured: Project,
  settings: ProjectSettings,
  name: string | undefined,
  files: ProjectFiles,
): Project {
  const fixed = findFixedEnvironment(configured, settings);
  if (fixed && name !== undefined && !namesEnvironment(name, fixed)) {
    throw new UserError(
      'InvalidOption',
      `The configuration has the values of "${fixed}", not of "${name}"`,
      {
        hint: 'Move the values of each environment under "environments" in overcast-cfn.yml.',
      },
    );
  }
  const { environment, deployments, apps } = configured;
  if (fixed) {
    const own = deployments.filter((one) => namesEnvironment(one.environment, fixed));
    const isOwn = own.some((one) => one.environment === environment);
    return { ...configured, environment: isOwn ? environment : fixed, deployments: own };
  }
  if (
    name === undefined ||
    environment !== undefined ||
    apps.some(({ directory }) => namesEnvironment(directory, name))
  )
    return configured;
  const names = [
    ...new Set([
      ...deployments.map((one) => one.environment),
      ...apps.flatMap(({ directory }) => findEnvironmentName(directory) ?? []),
    ]),
  ].sort();
  const isUsual = findEnvironmentName(name) === name.toLowerCase();
  const intended = names.find(
    (own) => !isUsual && listSpellings(own).some((one) => isMisspelling(name, one)),
  );
  if (
    // Such a project deploys the same stacks everywhere, so no other environment can be meant.
    names.length === 0 ||
    (apps.length > 0 && intended === undefined && !(configured.isStage && names.length > 1)) ||
    (allowsName(configured, name) && isMentioned(name, files))
  ) {
    const reason = 'no template or parameter value is specific to it';
    const choice: ProjectChoice = {
      kind: 'configuration',
      subject: `--environment ${name}`,
      chosen: null,
      reason,
    };
    return { ...configured, choices: [choice, ...configured.choices] };
  }
  const suggestion = intended ?? (isUsual ? undefined : suggestName(name, names));
  throw new UserError('InvalidOption', `The project has no environment "${name}"`, {
    hint: suggestion
      ? `Did you mean "${suggestion}"?`
      : `Use one of: ${names.join(', ')}. To add one, list it under "environments" in overcast-cfn.yml.`,
  });
}

function allowsName({ candidates = [] }: Project, name: string): boolean {
  return candidates
    .flatMap(({ template, hasService }) => (hasService ? listSelectors(template) : []))
    .every(({ isClosed, values }) => !isClosed || findValue(values, name) !== undefined);
}

/** An environment can exist without setting a parameter, as with an empty file. */
function isMentioned(name: string, files: ProjectFiles): boolean {
  const listNames = (path: string): readonly string[] =>
    SAM_CONFIG.test(path)
      ? (files.read(path)?.match(/^(\[[\w-]+|[\w-]+:)/gm) ?? [])
      : PARAMETER_FILE.test(path)
        ? [findEnvironmentName(path) ?? listOwnWords(getStem(path)).join('-')]
        : [];
  return files.paths.some(
    (path) => listNames(path).some((one) => isSameName(one, name)) && !isTestData(path, files),
  );
}

/** Finds the environment whose parameter file or selecting value the configuration sets. */
function findFixedEnvironment(
  { candidates = [], deployments }: Project,
  { parameters: shared, stacks: entries = {} }: ProjectSettings,
): string | undefined {
  const names = deployments.map(({ environment }) => environment);
  const fixed = candidates
    .filter(({ hasService }) => hasService)
    .flatMap(({ stack, alias, template }) => {
      const own = Object.entries(entries)
        .filter(([key, entry]) =>
          entry.template ? entry.template === stack.template : key === stack.name || key === alias,
        )
        .map(([, entry]) => entry);
      return (own.length > 0 ? own : [{}]).flatMap(({ parameters, parametersFile = '' }) => {
        const values = listSelectors(template).map(
          ({ name }) => parameters?.[name] ?? shared?.[name],
        );
        const [passed] = values.flatMap(
          (value) => (typeof value === 'string' && nameValue(value)) || [],
        );
        return (
          names.find((one) => isSameName(one, passed)) ??
          findEnvironmentName(passed ?? '') ??
          names.find((one) => namesEnvironment(parametersFile, one)) ??
          []
        );
      });
    });
  return fixed.every((one) => one === fixed[0]) ? fixed[0] : undefined;
}

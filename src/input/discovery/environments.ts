// Decides whether `--environment` names something in the project.

import { isMisspelling, suggestName, UserError } from '../../base/common/index.ts';
import type { Project, ProjectChoice, ProjectEnvironments, ProjectFiles } from './model.ts';
import { isExample } from './parameter-files.ts';
import type { StackSettings } from './parameter-values.ts';
import {
  findEnvironmentWord,
  getStem,
  listOwnWords,
  listSpellings,
  namesEnvironment,
  rankEnvironment,
} from './path-words.ts';
import { SAM_CONFIG } from './sam-config.ts';
import { isTestData } from './test-data.ts';

const SETTINGS_FILE = /\.(json|ya?ml|toml|properties|param(eter)?s|sh)$/i;

/** @param templates - The sources of each checked template, by its path */
export function listEnvironments(
  templates: ReadonlyMap<string, readonly StackSettings[]>,
  apps: Project['apps'],
): ProjectEnvironments {
  const paths = [...templates.keys()];
  const ofPaths = paths.map(findEnvironmentWord);
  const ofSources = [...templates].flatMap(([path, sources]) => nameSources(path, sources));
  // One directory named `demo` does not make a project specific to an environment.
  const hasSpecificTemplates = new Set(ofPaths).size > 1 && !ofPaths.includes(undefined);
  const hasSpecificSources = ofSources.length > 0 && !ofSources.includes(undefined);
  const directories = apps.map(({ directory }) => directory);
  const names = [...ofSources, ...ofPaths, ...directories.map(findEnvironmentWord)];
  return {
    labels: [...paths, ...directories, ...[...templates.values()].flat().map(({ label }) => label)],
    names: [...new Set(names.flatMap((name) => name ?? []))].sort(),
    acceptsOthers: apps.length > 0 || !(hasSpecificTemplates || hasSpecificSources),
  };
}

/**
 * Returns the environment of each source, or undefined for a general one. An unusual name, such as
 * `blue`, is what distinguishes a source from the others.
 */
function nameSources(template: string, all: readonly StackSettings[]) {
  const sources = all.filter(({ match, label }) => match !== 'taskcat' && !isExample(label));
  const others = sources.filter(({ label }) => findEnvironmentWord(label) === undefined);
  const isShared = (word: string) =>
    word === 'default' ||
    listOwnWords(getStem(template)).includes(word) ||
    others.every(({ label }) => listOwnWords(label).includes(word));
  return sources.map(({ label, match }) => {
    const words = listOwnWords(label.replace(/\.\w+$/, '')).filter((word) =>
      match === 'samconfig' ? word !== 'default' : match !== 'command' && !isShared(word),
    );
    return findEnvironmentWord(label) ?? (words.join('-') || undefined);
  });
}

/** An environment can exist without setting a parameter, as with an empty file. */
function isMentioned(environment: string, files: ProjectFiles): boolean {
  const listSections = (path: string) =>
    (SAM_CONFIG.test(path) && files.read(path)?.match(/^(\[[\w-]+|[\w-]+:)/gm)) || [];
  return files.paths.some(
    (path) =>
      SETTINGS_FILE.test(path) &&
      [path, ...listSections(path)].some((text) => namesEnvironment(text, environment)) &&
      !isTestData(path, files),
  );
}

/**
 * @returns a choice if the name is accepted although it selects nothing
 * @throws UserError `InvalidOption` if it is misspelled, or if all files are for other environments
 */
export function checkEnvironment(
  { environments }: Project,
  environment: string | undefined,
  files: ProjectFiles,
): readonly ProjectChoice[] {
  if (environment === undefined || environments === undefined) return [];
  const { labels, names, acceptsOthers } = environments;
  if (labels.some((label) => namesEnvironment(label, environment))) return [];
  const isUsual = rankEnvironment(environment.toLowerCase()) >= 0;
  const intended = names.find(
    (name) => !isUsual && listSpellings(name).some((one) => isMisspelling(environment, one)),
  );
  if ((acceptsOthers && intended === undefined) || isMentioned(environment, files)) {
    const subject = `--environment ${environment}`;
    const reason = 'no template or parameter value is specific to it';
    return [{ kind: 'configuration', subject, chosen: null, reason }];
  }
  const suggestion = intended ?? (isUsual ? undefined : suggestName(environment, names));
  throw new UserError('InvalidOption', `The project has no environment "${environment}"`, {
    hint: suggestion
      ? `Did you mean "${suggestion}"?`
      : `Use one of: ${names.join(', ')}. To add one, list it under "environments" in overcast-cfn.yml.`,
  });
}

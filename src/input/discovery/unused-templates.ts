// Finds the templates with a service that nothing in the project deploys.

import { posix } from 'node:path';
import type { DeployCommand } from './deploy-commands.ts';
import type { ProjectFiles } from './model.ts';
import { getStem, rankEnvironment, splitWords } from './path-words.ts';
import type { RootTemplate } from './root-templates.ts';

/** More files cannot be searched quickly, so every template counts as used. */
const SEARCHED_FILES_MAX = 5000;

/**
 * Lists the templates that no other file mentions, if the project's commands deploy something else.
 * A template for an environment is often deployed by hand, so it counts as used.
 */
export function listUnusedTemplates(
  roots: readonly RootTemplate[],
  commands: readonly DeployCommand[],
  files: ProjectFiles,
): readonly string[] {
  const checked = roots.filter(({ isChecked }) => isChecked).map(({ path }) => path);
  const deployed = new Set(commands.map(({ template }) => template?.path));
  // A command with a computed path may deploy any template.
  if (files.paths.length > SEARCHED_FILES_MAX || deployed.has(undefined)) return [];
  if (commands.length === 0) return [];
  const unused = checked.filter(
    (path) =>
      !files.named?.includes(path) &&
      !deployed.has(path) &&
      splitWords(path).every((word) => rankEnvironment(word) < 0) &&
      !isMentioned(
        path,
        [...deployed].flatMap((one) => one ?? []),
        files,
      ),
  );
  // If no service is left, the project deploys its services in a way that is not known.
  return unused.length === checked.length ? [] : unused;
}

/** A name that several files have needs its directory, except in a file of that directory. */
function isMentioned(path: string, deployed: readonly string[], files: ProjectFiles): boolean {
  const { base, dir } = posix.parse(path);
  const stem = getStem(path);
  const name = splitWords(stem).length > 1 ? stem : base;
  const isUnique = files.paths.every((other) => other === path || posix.basename(other) !== base);
  return files.paths.some((other) => {
    const whole = other === path ? '' : `${other}\n${files.read(other) ?? ''}`;
    // The path of a deployed template can contain the name of its copy.
    const text = deployed
      .filter((one) => one.includes(stem) && !(path.endsWith(one) && whole.includes(path)))
      .filter((one) => posix.join(posix.dirname(other), one) !== path)
      .reduce((rest, one) => rest.replaceAll(one, ''), whole);
    if (isUnique || posix.dirname(other) === (dir || '.')) return text.includes(name);
    return dir === '' ? text.includes(name) : text.includes(`${posix.basename(dir)}/${stem}`);
  });
}

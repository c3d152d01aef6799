// Finds leftover variants of a template that the project deploys.

import { posix } from 'node:path';
import { filterObjects, getAtPath, toObject } from '../../base/common/index.ts';
import type { DeployCommand } from './deploy-commands.ts';
import type { ProjectChoice, ProjectFiles } from './model.ts';
import { getStem, rankEnvironment, splitWords } from './path-words.ts';
import type { RootTemplate } from './root-templates.ts';

/** More files cannot be searched quickly, so every variant counts as used. */
const SEARCHED_FILES_MAX = 5000;

/**
 * Omits a template such as `web-https.yml` if a command deploys `web.yml` with the same containers
 * and no other file mentions the variant.
 */
export function omitUnusedVariants(
  roots: readonly RootTemplate[],
  commands: readonly DeployCommand[],
  files: ProjectFiles,
): { roots: readonly RootTemplate[]; choices: readonly ProjectChoice[] } {
  // A command with a computed path may deploy any template.
  if (files.paths.length > SEARCHED_FILES_MAX || commands.some(({ template }) => !template))
    return { roots, choices: [] };
  const choices = roots.flatMap((root): ProjectChoice[] => {
    const { file, template } =
      commands.findLast(({ template }) => template && isVariant(root, template)) ?? {};
    if (template === undefined || isMentioned(root.path, files)) return [];
    const reason = `no file mentions this variant of ${template.path}, which ${file} deploys`;
    return [{ kind: 'template', subject: root.path, chosen: null, reason }];
  });
  const kept = roots.filter(({ path }) => !choices.some(({ subject }) => subject === path));
  return { roots: kept, choices };
}

/** A variant for an environment is often deployed by hand, so it is not a leftover. */
function isVariant(root: RootTemplate, original: Pick<RootTemplate, 'path' | 'template'>): boolean {
  const start = posix.join(posix.dirname(original.path), getStem(original.path));
  const suffix = /^[-_.]([^/]+)\.\w+$/.exec(root.path.slice(start.length))?.[1];
  if (!root.isChecked || !root.path.startsWith(start) || suffix === undefined) return false;
  const containers = listContainerNames(root);
  return (
    splitWords(suffix).every((word) => rankEnvironment(word) < 0) &&
    containers.length > 0 &&
    containers.every((name) => typeof name === 'string') &&
    containers.join() === listContainerNames(original).join()
  );
}

function listContainerNames({ template }: Pick<RootTemplate, 'template'>) {
  return Object.values(toObject(template?.body['Resources']))
    .flatMap((item) => filterObjects(getAtPath(item, ['Properties', 'ContainerDefinitions'])))
    .map((container) => container['Name']);
}

function isMentioned(path: string, files: ProjectFiles): boolean {
  const stem = getStem(path);
  return files.paths.some(
    (other) => other !== path && (other.includes(stem) || files.read(other)?.includes(stem)),
  );
}

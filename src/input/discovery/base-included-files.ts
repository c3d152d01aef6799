// Gives the base the included files that Git ignores. Without them, its templates would be invalid.

import { copyFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { existsSync, isOutside, join } from '../../base/host/index.ts';
import type { BaseGap } from './base-gap.ts';
import { findSurvey } from './environments/survey.ts';
import { isInCheckout, isLeftOut } from './files.ts';
import type { ProjectFiles } from './model.ts';
import { listIncludedPaths } from './nested-tree.ts';
import { readSmallFile } from './read-file.ts';
import { DATA_FILE } from './scan-files.ts';
import { findFreeTarget } from './work-tree-copy.ts';

interface MissingInclude {
  readonly template: string;
  readonly path: string;
}

function listMissingIncludes(base: ProjectFiles): readonly MissingInclude[] {
  return (findSurvey(base)?.templates ?? []).flatMap(({ path: template }) =>
    listIncludedPaths(template, base.read(template) ?? '')
      .filter((path) => DATA_FILE.test(path) && !existsSync(join(base.directory, path)))
      .map((path) => ({ template, path })),
  );
}

/**
 * @param project - The project's directory in the work tree
 * @param root - The top directory of the base
 * @returns the paths that were copied
 */
export function copyIgnoredIncludes(
  base: ProjectFiles,
  project: string,
  root: string,
): readonly string[] {
  const copied: string[] = [];
  for (const { path } of listMissingIncludes(base)) {
    const source = join(project, path);
    if (isOutside(source) || ![project, base.directory].some((one) => isLeftOut(one, path)))
      continue;
    const target = findFreeTarget(join(base.directory, path), root);
    if (target === undefined || readSmallFile(source) === undefined) continue;
    mkdirSync(dirname(target), { recursive: true });
    copyFileSync(source, target);
    copied.push(path);
  }
  return copied;
}

/** Lists the included files that no commit has, and that could not be copied. The base was deployed with them. */
export function listIncludeGaps(base: ProjectFiles, project: string): readonly BaseGap[] {
  return listMissingIncludes(base).flatMap(({ template: reader, path }): BaseGap | [] => {
    const template = join(project, reader);
    const file = join(project, path);
    if (
      !isOutside(file) &&
      existsSync(file) &&
      !isInCheckout({ directory: project, paths: [] }, path)
    ) {
      const text = `The base includes ${path}, which is outside the repository`;
      return { text, remedy: `Move ${path} into the repository.`, template };
    }
    const text = `The base includes ${path}, which Git ignores`;
    return isLeftOut(base.directory, path)
      ? { text, remedy: `Create ${path} before the check.`, template }
      : [];
  });
}

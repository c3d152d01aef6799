// Gives the base the included files that Git ignores. Without them, its templates would be invalid.

import { copyFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { existsSync, isOutside, join } from '../../base/host/index.ts';
import { findSurvey } from './environments/survey.ts';
import { isLeftOut } from './files.ts';
import type { ProjectFiles } from './model.ts';
import { listIncludedPaths } from './nested-tree.ts';
import { readSmallFile } from './read-file.ts';
import { findFreeTarget } from './work-tree-copy.ts';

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
  const templates = findSurvey(base)?.templates ?? [];
  const included = templates.flatMap(({ path }) => listIncludedPaths(path, base.read(path) ?? ''));
  const copied: string[] = [];
  for (const path of included) {
    const [source, own] = [join(project, path), join(base.directory, path)];
    if (existsSync(own) || isOutside(source) || !isLeftOut(project, path)) continue;
    const target = findFreeTarget(own, root);
    if (target === undefined || readSmallFile(source) === undefined) continue;
    mkdirSync(dirname(target), { recursive: true });
    copyFileSync(source, target);
    copied.push(path);
  }
  return copied;
}

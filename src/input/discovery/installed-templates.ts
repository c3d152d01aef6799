// Follows nested stacks into installed packages, which are not among the files of a project.

import { cpSync, lstatSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { existsSync, relative, type Steps } from '../../base/host/index.ts';
import { listNestedReferences } from '../template/index.ts';
import { type FoundTemplate, findTemplates } from './find-templates.ts';
import type { ProjectFiles } from './model.ts';
import { markUnread } from './unread.ts';
import { findRealPath, isFree, isInside } from './work-tree-copy.ts';

const PACKAGE = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/;
/** Packages can link to each other in a cycle. */
const TEMPLATES_MAX = 500;

export function isInstalled(path: string): boolean {
  return PACKAGE.test(path);
}

/** Adds the templates of packages that the given ones nest, at any depth. */
export function* addInstalledTemplates(
  files: ProjectFiles,
  own: readonly FoundTemplate[],
): Steps<readonly FoundTemplate[]> {
  const all = [...own];
  const seen = new Set<string>();
  for (const parent of all) {
    for (const { location } of listNestedReferences(parent.template?.body ?? {})) {
      if (typeof location !== 'string' || location.includes('://')) continue;
      const path = posix.join(posix.dirname(parent.path), location);
      const folder = PACKAGE.exec(path)?.[0];
      if (folder === undefined || seen.has(path) || seen.size >= TEMPLATES_MAX) continue;
      seen.add(path);
      files.providePackage?.(folder);
      if (existsSync(join(files.directory, folder)))
        all.push(...(yield* findTemplates(files, [path], false)));
      else markUnread(files, { path, reason: 'its package is not installed' });
    }
  }
  return all;
}

/**
 * Gives the base a copy of a package of the work tree. A workspace package is taken from the base.
 *
 * @param folder - Relative to both roots
 */
export function copyPackage(workTree: string, baseRoot: string, folder: string): void {
  const [top, root, real] = [workTree, baseRoot, join(workTree, folder)].map(findRealPath);
  if (!top || !root || !real) return;
  const target = join(root, folder);
  let parent = target;
  while (isFree(parent)) parent = dirname(parent);
  if (parent === target || !isInside(root, findRealPath(parent) ?? '')) return;
  const inner = relative(top, real);
  const source = isInside(top, real) && !inner.includes('node_modules') ? join(root, inner) : real;
  if (isFree(source) || isInside(source, target)) return;
  cpSync(source, target, {
    recursive: true,
    // A link would lead back to the original.
    filter: (path) => basename(path) !== 'node_modules' && !lstatSync(path).isSymbolicLink(),
  });
}

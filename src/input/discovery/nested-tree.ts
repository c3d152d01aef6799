// Finds the files that a template nests or includes by a relative path.

import { posix } from 'node:path';
import type { Template } from '../template/index.ts';
import { listLocalChildren, NESTED_TYPE, tryParse } from './find-templates.ts';
import type { ProjectFiles } from './model.ts';

/** An included file need not be valid by itself, so it is not parsed. */
const LOCATION = /\bLocation["']?\s*:\s*["']?([\w.][\w./-]*)/g;

/** The paths need not exist. */
export function listIncludedPaths(template: string, text: string): readonly string[] {
  const matches = text.includes('AWS::Include') ? [...text.matchAll(LOCATION)] : [];
  return matches.map(([, location = '']) => posix.join(posix.dirname(template), location));
}

/** Maps the templates, and the files that they nest or include at any depth, to the content of each parent. */
export function mapNestedTree(
  roots: readonly string[],
  files: ProjectFiles,
): ReadonlyMap<string, Template | undefined> {
  const tree = new Map<string, Template | undefined>(roots.map((path) => [path, undefined]));
  for (const path of tree.keys()) {
    const text = files.read(path) ?? '';
    for (const file of listIncludedPaths(path, text))
      if (!tree.has(file) && files.read(file) !== undefined) tree.set(file, undefined);
    if (!NESTED_TYPE.test(text)) continue;
    const { template } = tryParse(text, path);
    tree.set(path, template);
    for (const { file } of listLocalChildren(path, template))
      if (!tree.has(file)) tree.set(file, undefined);
  }
  return tree;
}

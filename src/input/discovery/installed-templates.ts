import { posix } from 'node:path';
import { existsSync, join, type Steps } from '../../base/host/index.ts';
import { viewTemplate } from '../language/index.ts';
import { listNestedReferences } from '../template/index.ts';
import { type FoundTemplate, findTemplates } from './find-templates.ts';
import type { ProjectFiles } from './model.ts';
import { markUnread } from './unread.ts';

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
  for (const [index, parent] of all.entries()) {
    for (const { location } of listNestedReferences(
      parent.template ? viewTemplate(parent.template).template.body : {},
    )) {
      if (typeof location !== 'string' || location.includes('://')) continue;
      const path = posix.join(posix.dirname(parent.path), location);
      const folder = PACKAGE.exec(path)?.[0];
      if (folder === undefined || seen.has(path) || seen.size >= TEMPLATES_MAX) continue;
      files.providePackage?.(folder);
      if (existsSync(join(files.directory, folder))) {
        seen.add(path);
        all.push(...(yield* findTemplates(files, [path], false)));
      } else {
        markUnread(files, { path, reason: 'its package is not installed' });
        // The missing template can have a service, so its parent must not pass unchecked.
        all[index] = { ...parent, hasService: true };
      }
    }
  }
  return all;
}

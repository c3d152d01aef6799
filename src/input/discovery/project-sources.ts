// Finds nested templates and included files among the files of a project.

import { posix } from 'node:path';
import { memoize, memoizeWeakly, UNKNOWN_PART, UserError } from '../../base/common/index.ts';
import type { TemplateSources } from '../language/index.ts';
import { listNestedCandidates, parseTemplate, type Template } from '../template/index.ts';
import { toListedPath } from './deploy/named-files.ts';
import { isInstalled } from './installed-templates.ts';
import type { ProjectFiles } from './model.ts';

/** A location means the file at that relative path, or else those that `deploy` would match. */
export const getProjectSources = memoizeWeakly((files: ProjectFiles): TemplateSources => {
  const read = memoize((path: string) => readTemplate(files, path));
  const listPaths = (location: string, parent: Template): readonly string[] => {
    const relative = toListedPath(posix.join(posix.dirname(parent.file), location), files);
    if (isInstalled(relative) || files.paths.includes(relative)) return [relative];
    const url = location.replace(/[?#].*/, '').replaceAll(UNKNOWN_PART, '/');
    const others = files.paths.filter(
      (path) =>
        path !== parent.file &&
        (/\.(ya?ml|json|template)$/.test(path) || url.endsWith(posix.basename(path))),
    );
    return listNestedCandidates([url], others, parent.file);
  };
  return {
    listNested: (location, parent) =>
      listPaths(location, parent).flatMap((path) => read(path) ?? []),
    readIncluded(location, parent) {
      const [file, other] = listPaths(location, parent);
      const text = file && !other && files.read(file);
      return text ? { text, file } : 'unknown';
    },
  };
});

/** Deploying the parent reports a template that cannot be parsed. */
function readTemplate(files: ProjectFiles, path: string): Template | undefined {
  try {
    return parseTemplate(files.read(path) ?? '', path);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

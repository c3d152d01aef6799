// Compares two versions of a project by content. "git diff" would run the repository's filters.

import { ignoreUnreadable, join, readFileSync } from '../../base/host/index.ts';
import type { ProjectFiles } from './model.ts';
import { listUnlistedInputs } from './unlisted-inputs.ts';

/** Lists the files of both versions. The work tree can use another unlisted file only if one of these changes. */
export function listComparedFiles(base: ProjectFiles, head: ProjectFiles): readonly string[] {
  return [...new Set([...head.paths, ...base.paths, ...listUnlistedInputs(base)])];
}

/** Lists the selected files that were added, edited or removed. */
export function listChangedFiles(
  base: ProjectFiles,
  head: ProjectFiles,
  isSelected: (path: string) => boolean,
): readonly string[] {
  return listComparedFiles(base, head)
    .filter(isSelected)
    .filter((path) => {
      const [before, after] = [base, head].map(({ directory }) =>
        ignoreUnreadable(() => readFileSync(join(directory, path))),
      );
      return before && after ? !before.equals(after) : before !== after;
    });
}

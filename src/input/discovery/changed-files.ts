// Compares two versions of a project by content. "git diff" would run the repository's filters.

import { ignoreUnreadable, join, readFileSync } from '../../base/host/index.ts';
import type { ProjectFiles } from './model.ts';

/** Lists the selected files that were added, edited or removed. */
export function listChangedFiles(
  base: ProjectFiles,
  head: ProjectFiles,
  isSelected: (path: string) => boolean,
): readonly string[] {
  return [...new Set([...head.paths, ...base.paths])].filter(isSelected).filter((path) => {
    const [before, after] = [base, head].map(({ directory }) =>
      ignoreUnreadable(() => readFileSync(join(directory, path))),
    );
    return before && after ? !before.equals(after) : before !== after;
  });
}

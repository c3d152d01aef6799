import { memoizeWeakly } from '../../../base/common/index.ts';
import { listChangedFiles, mayBeAppInput, mayBeInput } from '../../../input/discovery/index.ts';
import type { Command } from './command.ts';

/** Whether every changed file is one that no stack of any environment can read. */
export const changesNoInput = memoizeWeakly(({ base, loaded, request }: Command): boolean => {
  if (!base || base.isGiven || base.revision.prefix || !request.onlyNew) return false;
  const { project, files } = loaded;
  const hasApp = project.apps.length > 0;
  return !listChangedFiles(base.files, files, (path) => hasApp || mayBeInput(path)).some(
    (path) => !hasApp || mayBeAppInput(path, files),
  );
});

import { dirname, isAbsolute } from 'node:path';
import { CONFIG_FILES } from '../../base/common/index.ts';
import { existsSync, isOutside, join, relative, resolve } from '../../base/host/index.ts';

/**
 * Finds the project around a folder: the nearest directory with a configuration, or else the nearer
 * of the working directory and the root of the repository, or else the folder itself.
 *
 * @returns a path that is relative if `path` is
 */
export function findProjectDirectory(path: string): string {
  const folder = resolve(path);
  const ancestors = listAncestors(folder).filter((one) => !isOutside(one));
  const root = ancestors.find((one) => existsSync(join(one, '.git')));
  const cwd = ancestors.find((one) => one === resolve('.'));
  const searched = ancestors.slice(0, ancestors.indexOf(root ?? cwd ?? folder) + 1);
  const found =
    searched.find((one) => CONFIG_FILES.some((name) => existsSync(join(one, name)))) ??
    searched.find((one) => one === cwd || one === root);
  return isAbsolute(path) ? (found ?? folder) : relative('.', found ?? folder) || '.';
}

function listAncestors(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...listAncestors(dirname(folder))];
}

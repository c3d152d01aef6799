import { normalize, sep } from 'node:path';
import { existsSync, isOutside, join, listFolder, resolve } from '../../../base/host/index.ts';
import { listProjectFiles } from '../files.ts';
import { findRepository } from '../git-index.ts';
import { readSmallFile } from '../read-file.ts';

const COMPARED_FILES_MAX = 500;

/**
 * Finds the directory that the CDK copied into an assembly. The assembly does not record it, so this
 * compares the files.
 *
 * @param copy - the `asset.<hash>` directory
 * @param directories - where to search, in order; each stands for its whole repository
 */
export function findAssetSource(
  copy: string,
  dockerFile: string,
  directories: readonly string[],
): string | undefined {
  const text = readSmallFile(join(copy, dockerFile));
  if (text === undefined) return undefined;
  const roots = directories.flatMap(
    (path) =>
      [findRepository(resolve(path))?.root, resolve(path)].find((one) => one && !isOutside(one)) ??
      [],
  );
  const suffix = sep + normalize(dockerFile);
  const entries = listPaths(copy);
  const countEqual = (source: string): number =>
    entries
      .slice(0, COMPARED_FILES_MAX)
      .filter((path) => existsSync(join(source, path)))
      .filter((path) => readSmallFile(join(source, path)) === readSmallFile(join(copy, path)))
      .length;
  for (const root of new Set(roots.filter((path) => existsSync(path)))) {
    const [best] = listProjectFiles(root)
      .paths.map((path) => join(root, path))
      .filter((file) => file.endsWith(suffix) && readSmallFile(file) === text)
      .map((file) => file.slice(0, -suffix.length))
      .map((source) => ({ source, equal: countEqual(source), size: listFolder(source).length }))
      .toSorted((a, b) => b.equal - a.equal || a.size - b.size);
    if (best !== undefined) return best.source;
  }
  return undefined;
}

function listPaths(directory: string): readonly string[] {
  const paths: string[] = [];
  const folders = [''];
  for (const folder of folders) {
    for (const entry of listFolder(join(directory, folder))) {
      paths.push(join(folder, entry.name));
      if (entry.isDirectory()) folders.push(join(folder, entry.name));
    }
  }
  return paths;
}

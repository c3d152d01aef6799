// Finds the project of a target, and the part of it that is cheap to search.

import { dirname } from 'node:path';
import { CONFIG_FILES } from '../../base/common/index.ts';
import {
  type DirectoryEntry,
  existsSync,
  join,
  listFolder,
  resolve,
} from '../../base/host/index.ts';
import { isCdkProject } from '../../deploy/targets/open-app.ts';
import { findProjectDirectory, isDockerfile } from '../../input/discovery/own-images.ts';

/** Paths are absolute. */
export interface ProjectLocation {
  readonly root: string;
  /** The directory of the target and its parents, up to the root. */
  readonly path: readonly string[];
  readonly hasConfig: boolean;
}

export interface SearchArea {
  /** The only directories to search. Undefined if the whole project is small enough. */
  readonly folders?: ReadonlySet<string>;
  readonly hasDockerfile: boolean;
}

interface ListedFolder {
  readonly folder: string;
  readonly depth: number;
  readonly entries: readonly DirectoryEntry[];
}

const ENTRIES_MAX = 2000;
const SKIPPED_FOLDER = /^(\.git|node_modules|\.?venv|\.terraform|\.overcast-cfn|cdk\.out)$/;

/** @param directory - The project, if the command names it */
export function locateProject(target: string, directory: string | undefined): ProjectLocation {
  const start = isCdkProject(target) ? resolve(target) : dirname(resolve(target));
  const root = resolve(directory ?? findProjectDirectory(start));
  const path = [start];
  for (const folder of path)
    if (folder !== root && dirname(folder) !== folder) path.push(dirname(folder));
  return { root, path, hasConfig: CONFIG_FILES.some((name) => existsSync(join(root, name))) };
}

/** In a large project, only the directories on the path and those directly in them are searched. */
export function findSearchArea({ path }: ProjectLocation): SearchArea {
  const queue: ListedFolder[] = [];
  const near = { folders: new Set(path), hasDockerfile: false };
  let hasDockerfile = false;
  let count = 0;
  for (const { folder, depth } of listFolders(path, queue)) {
    const entries = listFolder(folder);
    count += entries.length;
    if (count > ENTRIES_MAX && depth > 0) return near;
    queue.push({ folder, depth, entries });
    const files = entries.filter((entry) => !entry.isDirectory() || entry.name === 'cdk.out');
    hasDockerfile ||= files.some(({ name }) => isDockerfile(name));
    // A directory that has only directories adds nothing to the search.
    if (depth > 1 || files.length === 0) continue;
    near.folders.add(folder);
    near.hasDockerfile = hasDockerfile;
  }
  return { hasDockerfile };
}

/** Yields the path, and then the subdirectories of each directory that the caller adds to the queue. */
function* listFolders(
  path: readonly string[],
  queue: readonly ListedFolder[],
): Generator<Omit<ListedFolder, 'entries'>> {
  for (const folder of path) yield { folder, depth: 0 };
  for (const { folder: parent, depth, entries } of queue) {
    for (const entry of entries) {
      if (!entry.isDirectory() || SKIPPED_FOLDER.test(entry.name)) continue;
      const folder = join(parent, entry.name);
      if (!path.includes(folder)) yield { folder, depth: depth + 1 };
    }
  }
}

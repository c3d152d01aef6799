// Finds the project of a target, and the part of it that is cheap to search.

import { dirname } from 'node:path';
import { CONFIG_FILES } from '../../base/common/index.ts';
import {
  type DirectoryEntry,
  existsSync,
  join,
  readdirSync,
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
  const queue = path.map((parent) => ({ parent, name: '', depth: 0 }));
  const near = { folders: new Set(path), hasDockerfile: false };
  let hasDockerfile = false;
  let count = 0;
  for (const { parent, name, depth } of queue) {
    const folder = depth === 0 ? parent : join(parent, name);
    if (depth > 0 && path.includes(folder)) continue;
    const entries = readFolder(folder);
    count += entries.length;
    if (count > ENTRIES_MAX && depth > 0) return near;
    for (const entry of entries) {
      if (!entry.isDirectory()) hasDockerfile ||= isDockerfile(entry.name);
      else if (!SKIPPED_FOLDER.test(entry.name))
        queue.push({ parent: folder, name: entry.name, depth: depth + 1 });
    }
    if (depth > 1) continue;
    near.folders.add(folder);
    near.hasDockerfile = hasDockerfile;
  }
  return { hasDockerfile };
}

/** The user did not name the directory, so one that cannot be read is not an error. */
function readFolder(folder: string): readonly DirectoryEntry[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    if (error instanceof Error && 'code' in error) return [];
    throw error;
  }
}

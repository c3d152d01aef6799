import { existsSync, realpathSync } from 'node:fs';
import * as path from 'node:path';
import { getContext } from './context.ts';

export function getWorkingDirectory(): string {
  return getContext().cwd ?? process.cwd();
}

/** `path.resolve` in the working directory of the call. */
export function resolve(...segments: readonly string[]): string {
  return path.resolve(getContext().cwd ?? '', ...segments);
}

/** `path.relative` in the working directory of the call. */
export function relative(from: string, to: string): string {
  return path.relative(resolve(from), resolve(to));
}

/** Follows the links in the part of an absolute path that exists. */
export function toRealPath(file: string): string {
  const parent = path.dirname(file);
  try {
    // An exception for each missing file would take much longer than this test.
    if (parent === file || existsSync(file)) return realpathSync.native(file);
  } catch (error) {
    if (parent === file) throw error;
  }
  return path.join(toRealPath(parent), path.basename(file));
}

/** Whether a path is a directory or lies below it. Both are absolute and normalized. */
export function isWithin(directory: string, file: string): boolean {
  return file === directory || file.startsWith(path.join(directory, path.sep));
}

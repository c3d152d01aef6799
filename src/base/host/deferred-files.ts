// Lets the copy of a directory tree have files that are not on disk until a program needs them.
// Only the functions of `files.ts` see such a file. Its directory always exists.

import { basename, dirname, resolve } from 'node:path';
import { type DeferredFile, getContext, runInContext } from './context.ts';

/** Everything that the action starts must read files through `base/host`, or write them first. */
export function runWithDeferredFiles<T>(action: () => Promise<T>): Promise<T> {
  return runInContext({ deferred: new Map() }, action);
}

export function canDeferFiles(): boolean {
  return getContext().deferred !== undefined;
}

/**
 * @internal Returns a function that ends the deferral, or undefined if the file must be written now.
 *
 * @param paths - The absolute names of the file, with and without links
 */
export function deferFile(paths: readonly string[], file: DeferredFile): (() => void) | undefined {
  const { deferred } = getContext();
  if (deferred === undefined) return undefined;
  const key = fold(file.name);
  const folders = paths.map((path) =>
    deferred.getOrInsertComputed(foldDirectory(dirname(path)), () => new Map()),
  );
  if (folders.some((folder) => folder.has(key))) return undefined;
  for (const folder of folders) folder.set(key, file);
  return () => {
    for (const folder of folders) folder.delete(key);
  };
}

/** @internal */
export function listDeferred(directory: string): readonly DeferredFile[] {
  return [...(findFolder(directory)?.values() ?? [])];
}

/** @internal A file that cannot be served is written, so that the file system answers. */
export function findDeferred(path: string): DeferredFile | undefined {
  if (!getContext().deferred?.size || path === '') return undefined;
  const name = basename(path);
  const file = findFolder(dirname(path))?.get(fold(name));
  if (file === undefined || (file.name === name && file.isAtHand())) return file;
  file.write();
  return undefined;
}

function findFolder(directory: string): ReadonlyMap<string, DeferredFile> | undefined {
  const { deferred } = getContext();
  return deferred?.size ? deferred.get(foldDirectory(resolve(directory))) : undefined;
}

/** On Linux, two directories can differ only in case. */
function foldDirectory(path: string): string {
  return process.platform === 'linux' ? path : fold(path);
}

/** Some file systems ignore case and the composition of characters. */
function fold(name: string): string {
  return name.normalize().toLowerCase();
}

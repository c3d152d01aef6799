import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decodeText } from '../../base/common/index.ts';
import { tryFileOperation } from '../watch/file-state.ts';

/** The limit of the template parser and of discovery. */
export const DOCUMENT_LENGTH_MAX = 5_000_000;

/** Clients encode a path in different ways, so files are identified by path. Other URIs have none. */
export function toPath(uri: string): string | undefined {
  try {
    return resolve(fileURLToPath(uri)).replace(/^[a-z]:/, (drive) => drive.toUpperCase());
  } catch (error) {
    if (error instanceof TypeError || error instanceof URIError) return undefined;
    throw error;
  }
}

export function readSavedText(path: string): string | undefined {
  return tryFileOperation(() => {
    const stats = statSync(path);
    const isReadable = stats.isFile() && stats.size <= DOCUMENT_LENGTH_MAX;
    return isReadable ? decodeText(readFileSync(path)) : undefined;
  });
}

/** Returns the nearest directory, from `directory` up to `limit`, that has one of the entries. */
export function findAncestor(
  directory: string,
  names: readonly string[],
  limit: string,
): string | undefined {
  if (names.some((name) => existsSync(join(directory, name)))) return directory;
  const parent = dirname(directory);
  return directory === limit || parent === directory
    ? undefined
    : findAncestor(parent, names, limit);
}

/** Whether a template belongs to a cloud assembly, which the next synthesis overwrites. */
export function isGenerated(path: string): boolean {
  const isAssembly = ['cdk.out', 'manifest.json'].every((name) =>
    existsSync(join(dirname(path), name)),
  );
  return isAssembly || /[\\/]cdk\.out[\\/]/.test(path);
}

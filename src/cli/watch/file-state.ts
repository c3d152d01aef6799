import { readFileSync, statSync } from 'node:fs';
import { computeDigest } from '../../base/common/index.ts';

/** Returns undefined if the file is missing or unreadable, which is a state like any other. */
export function tryFileOperation<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return undefined;
  }
}

/** Returns a value that changes when a file is written, replaced, created or removed. */
export function readVersion(file: string): string {
  const stats = tryFileOperation(() => statSync(file));
  return stats?.isFile() ? `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}` : '';
}

export function readDigest(file: string): string {
  const bytes = readVersion(file) === '' ? undefined : tryFileOperation(() => readFileSync(file));
  return bytes === undefined ? '' : computeDigest('sha256', bytes);
}

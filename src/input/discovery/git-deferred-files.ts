// A file that a revision shares with the work tree is read there, and is not copied.

import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { deferFile, ignoreUnreadable, join, readUnconfined } from '../../base/host/index.ts';

export interface Blob {
  readonly id: string;
  readonly path: string;
  readonly bytes: number;
  readonly mode: string;
}

/** If this many files of the work tree differ from their commit, Git supplies all others at once. */
const SINGLE_READS_MAX = 8;
const SHA1_LENGTH = 40;

/**
 * @param write - Writes files as Git has them
 * @returns a function that writes all files that are still deferred
 */
export function deferBlobs<File extends Blob>(
  blobs: readonly File[],
  workTree: string,
  target: string,
  write: (files: readonly File[]) => void,
): () => void {
  const pending = new Map<File, () => void>();
  const roots = [...new Set([target, realpathSync.native(target)])];
  let reads = 0;
  const flush = (files: readonly File[]): void => {
    for (const file of files) {
      pending.get(file)?.();
      pending.delete(file);
    }
    if (files.length > 0) readUnconfined(() => write(files));
  };
  const complete = (): void => flush([...pending.keys()]);
  const refused = blobs.filter((blob) => {
    const original = join(workTree, blob.path);
    const writeOne = (): undefined =>
      void (++reads > SINGLE_READS_MAX ? complete() : flush([blob]));
    const isAtHand = (): boolean => {
      const stats = ignoreUnreadable(() => lstatSync(original));
      return stats?.isFile() === true && stats.size === blob.bytes;
    };
    const end = deferFile(
      roots.map((root) => join(root, blob.path)),
      {
        name: posix.basename(blob.path),
        size: blob.bytes,
        mode: Number.parseInt(blob.mode, 8),
        isAtHand,
        read: () => readIfSame(original, blob) ?? writeOne(),
        write: writeOne,
      },
    );
    if (end) pending.set(blob, end);
    return end === undefined;
  });
  flush(refused);
  return complete;
}

function readIfSame(file: string, { id }: Blob): Buffer | undefined {
  const bytes = ignoreUnreadable(() => readFileSync(file));
  if (bytes === undefined) return undefined;
  const hash = createHash(id.length === SHA1_LENGTH ? 'sha1' : 'sha256');
  return hash.update(`blob ${bytes.length}\0`).update(bytes).digest('hex') === id
    ? bytes
    : undefined;
}

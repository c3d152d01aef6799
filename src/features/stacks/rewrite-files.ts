import { closeSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { UserError } from '../../base/common/index.ts';

export interface Rewrite {
  readonly file: string;
  readonly before: Uint8Array;
  readonly after: Uint8Array;
}

type OpenedRewrite = Rewrite & { readonly handle: number };

/**
 * Changes all of the files or none. They are written in place, which keeps their links, owners and
 * permissions. They are not emptied first, so the old content still has its space if the disk is full.
 *
 * @throws UserError if a file cannot be written or no longer has the content `before`
 */
export function rewriteFiles(rewrites: readonly Rewrite[]): void {
  const opened: OpenedRewrite[] = [];
  try {
    for (const rewrite of rewrites) opened.push({ ...rewrite, handle: openFile(rewrite.file) });
    const changed = opened.find(({ handle, before }) => !readFileSync(handle).equals(before));
    if (changed !== undefined) throw createStaleFixError(changed.file);
    for (const [index, { file, handle, after }] of opened.entries()) {
      try {
        overwrite(handle, after);
      } catch (cause) {
        throw createWriteError(file, cause, restore(opened.slice(0, index + 1)));
      }
    }
  } finally {
    for (const { handle } of opened) closeSync(handle);
  }
}

export function createStaleFixError(file: string): UserError {
  return new UserError(
    'InvalidTarget',
    `Cannot use --apply: the affected lines of ${file} have changed`,
    {
      hint: 'Nothing was written. Deploy again to get a fix for the current template.',
    },
  );
}

function openFile(file: string): number {
  try {
    return openSync(file, 'r+');
  } catch (cause) {
    throw createWriteError(file, cause, []);
  }
}

function overwrite(handle: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;)
    done += writeSync(handle, bytes, done, bytes.length - done, done);
  ftruncateSync(handle, bytes.length);
  fsyncSync(handle);
}

/** @returns the files that could not be restored */
function restore(written: readonly OpenedRewrite[]): readonly string[] {
  return written.toReversed().flatMap(({ file, handle, before }) => {
    try {
      overwrite(handle, before);
      return [];
    } catch {
      return [file];
    }
  });
}

function createWriteError(file: string, cause: unknown, damaged: readonly string[]): UserError {
  const { code } = cause as NodeJS.ErrnoException;
  return new UserError('InvalidTarget', `Cannot use --apply: cannot write ${file} (${code})`, {
    hint:
      damaged.length === 0
        ? 'No file was changed. Make sure that the file is writable and that its disk has space.'
        : `The earlier content could not be restored. Review ${damaged.join(', ')}.`,
    cause,
  });
}

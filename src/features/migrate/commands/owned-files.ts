/** Writes to a path that the user chose, where another migration can have its files. */

import { existsSync } from 'node:fs';
import { parse } from 'node:path';
import { join } from '../../../base/host/index.ts';
import { readBytes } from '../../internal/index.ts';
import type { Blocker } from '../index.ts';
import { ignoreInGit } from './ignore-in-git.ts';
import { type Claim, findOtherOwner } from './owners.ts';
import { type GeneratedFile, type Owner, writeGeneratedFiles } from './write-files.ts';

interface OwnedFile extends GeneratedFile {
  /** The next command expects the file under this name, so that of another migration is renamed. */
  readonly takesName?: boolean;
}

const readFile = (path: string) => Buffer.from(readBytes(path, 'Specify another path with --out.'));

/**
 * Writes all files or none. A file of another migration blocks, or is kept under a new name.
 *
 * @param prepare - Runs before the first write, unless another migration blocks.
 * @throws UserError if the directory cannot be written
 */
export function writeOwnedFiles(
  directory: string,
  claim: Claim,
  files: readonly OwnedFile[],
  prepare?: () => void,
): { readonly blockers: readonly Blocker[]; readonly notes: readonly string[] } {
  const { formerName, ...owner } = claim;
  const copies: GeneratedFile[] = [];
  const own: GeneratedFile[] = [];
  const notes: string[] = [];
  for (const file of files) {
    const path = join(directory, file.name);
    const other = findOtherOwner(directory, file.name, claim);
    if (other && readFile(path).equals(Buffer.from(file.content))) continue;
    own.push({ ...file, owner });
    if (other === undefined) continue;
    if (other.root || !file.takesName) {
      const message = `${path} belongs to the migration of ${describeOwner(other)}, so it was not overwritten.`;
      const hint = 'Each migration needs its own directory. Specify another one with --out.';
      return { blockers: [{ key: 'other_migration', message, hint }], notes: [] };
    }
    const content = readFile(path);
    const name = chooseCopyName(directory, file.name, other, content);
    copies.push({ ...file, name, content, owner: other });
    notes.push(`The earlier ${path} of ${describeOwner(other)} is now ${join(directory, name)}.`);
  }
  prepare?.();
  const blockers = writeGeneratedFiles(directory, [...copies, ...own]);
  if (blockers.length > 0) return { blockers, notes: [] };
  for (const { name, isPrivate } of copies)
    if (isPrivate) notes.push(...ignoreInGit(directory, name));
  return { blockers, notes };
}

function chooseCopyName(directory: string, file: string, owner: Owner, content: Buffer): string {
  const { name: stem, ext } = parse(file);
  for (let count = 1; ; count++) {
    const name = `${stem}-${owner.name.replace(/[^\w-]/g, '-')}${count > 1 ? `-${count}` : ''}${ext}`;
    const path = join(directory, name);
    if (!existsSync(path) || readFile(path).equals(content)) return name;
  }
}

function describeOwner({ name, account, region }: Owner): string {
  return account ? `${name} in account ${account} (${region})` : name;
}

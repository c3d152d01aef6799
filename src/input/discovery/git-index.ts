// Reads Git's own files. Running `git` could start programs that the repository configures.

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ignoreUnreadable, readSmallFile } from './read-file.ts';

export interface Repository {
  readonly root: string;
  readonly gitDirectory: string;
  /** Differs from `gitDirectory` in a linked work tree. */
  readonly commonDirectory: string;
}

const HEADER_BYTES = 12;
/** Times, device, inode, mode, owner and size. */
const STAT_BYTES = 40;
const EXTENDED_FLAG = 0x4000;

/** Finds the work tree that contains an absolute path. */
export function findRepository(folder: string): Repository | undefined {
  const marker = join(folder, '.git');
  if (!existsSync(marker)) {
    return dirname(folder) === folder ? undefined : findRepository(dirname(folder));
  }
  const link = /^gitdir: (.+)/.exec(readSmallFile(marker) ?? '')?.[1];
  const gitDirectory = resolve(folder, link ?? '.git');
  const common = readSmallFile(join(gitDirectory, 'commondir'))?.trim() ?? '.';
  return { root: folder, gitDirectory, commonDirectory: resolve(gitDirectory, common) };
}

/** Lists the paths in the index, relative to the root. */
export function listTrackedPaths({ gitDirectory, commonDirectory }: Repository): string[] {
  const file = join(gitDirectory, 'index');
  const index = ignoreUnreadable(() => (statSync(file).isFile() ? readFileSync(file) : undefined));
  const config = readSmallFile(join(commonDirectory, 'config')) ?? '';
  return index ? parseIndex(index, /objectformat\s*=\s*sha256/i.test(config) ? 32 : 20) : [];
}

/** Reads versions 2 to 4 of gitformat-index, and stops at an entry that is cut off. */
function parseIndex(index: Buffer, hashBytes: number): string[] {
  if (index.length < HEADER_BYTES || index.toString('latin1', 0, 4) !== 'DIRC') return [];
  const isCompressed = index.readUInt32BE(4) === 4;
  const count = index.readUInt32BE(8);
  const paths: string[] = [];
  let previous = Buffer.alloc(0);
  let start = HEADER_BYTES;
  while (paths.length < count) {
    const flags = start + STAT_BYTES + hashBytes;
    if (flags + 2 > index.length) break;
    const name = flags + (index.readUInt16BE(flags) & EXTENDED_FLAG ? 4 : 2);
    const { value: removed, next } = isCompressed
      ? readVariableInteger(index, name)
      : { value: 0, next: name };
    const end = index.indexOf(0, next);
    if (end < 0 || removed > previous.length) break;
    if (isCompressed) {
      const kept = previous.subarray(0, previous.length - removed);
      previous = Buffer.concat([kept, index.subarray(next, end)]);
    }
    paths.push(isCompressed ? previous.toString() : index.toString('utf8', next, end));
    start = isCompressed ? end + 1 : start + ((end - start + 8) & ~7);
  }
  return paths;
}

function readVariableInteger(bytes: Buffer, start: number): { value: number; next: number } {
  let value = -1;
  for (let next = start + 1; ; next++) {
    const byte = bytes[next - 1] ?? 0;
    value = (value + 1) * 128 + (byte & 127);
    if (byte < 128) return { value, next };
  }
}

// Reads Git's own files. Running `git` could start programs that the repository configures.

import { dirname } from 'node:path';
import {
  existsSync,
  ignoreUnreadable,
  join,
  readFileSync,
  readUnconfined,
  resolve,
  statSync,
} from '../../base/host/index.ts';
import { readSmallFile } from './read-file.ts';

export interface Repository {
  readonly root: string;
  readonly gitDirectory: string;
  /** Differs from `gitDirectory` in a linked work tree. */
  readonly commonDirectory: string;
  /** The setting `core.ignorecase`, which Git turns on for the usual macOS and Windows disks. */
  readonly ignoresCase: boolean;
  readonly hashBytes: number;
}

const HEADER_BYTES = 12;
/** Times, device, inode, mode, owner and size. */
const STAT_BYTES = 40;
const EXTENDED_FLAG = 0x4000;

/** Finds the work tree that contains an absolute path. */
export function findRepository(folder: string): Repository | undefined {
  if (existsSync(join(folder, '.git'))) return openRepository(folder);
  return dirname(folder) === folder ? undefined : findRepository(dirname(folder));
}

/** @param root - a directory that has a `.git` entry */
export function openRepository(root: string): Repository {
  const link = /^gitdir: (.+)/.exec(readGitFile(join(root, '.git')) ?? '')?.[1];
  const gitDirectory = resolve(root, link ?? '.git');
  const common = readGitFile(join(gitDirectory, 'commondir'))?.trim() ?? '.';
  const commonDirectory = resolve(gitDirectory, common);
  const config = readGitFile(join(commonDirectory, 'config')) ?? '';
  return {
    root,
    gitDirectory,
    commonDirectory,
    ignoresCase: readIgnoreCase(config),
    hashBytes: /objectformat\s*=\s*"?sha256/i.test(config) ? 32 : 20,
  };
}

function readGitFile(file: string): string | undefined {
  return readUnconfined(() => readSmallFile(file));
}

/** The last value applies, and a name without a value is true. */
function readIgnoreCase(config: string): boolean {
  const core = config.split(/^[ \t]*\[/m).filter((section) => /^core\]/i.test(section));
  const lines = core.flatMap((section) => section.slice('core]'.length).split('\n'));
  const line = lines.map((one) => one.trim()).findLast((one) => /^ignorecase\b/i.test(one));
  return /^ignorecase\s*($|[#;]|=\s*"?(true|yes|on|[1-9]))/i.test(line ?? '');
}

/** Lists the files and submodules in the index, relative to the root. */
export function listTrackedPaths({ gitDirectory, hashBytes }: Repository): string[] {
  const read = (name: string) => {
    const file = join(gitDirectory, name);
    const bytes = ignoreUnreadable(() =>
      statSync(file).isFile() ? readUnconfined(() => readFileSync(file)) : null,
    );
    return parseIndex(bytes ?? Buffer.alloc(0), hashBytes);
  };
  const { paths, extensions } = read('index');
  const link = findExtension(extensions, 'link');
  if (link === undefined) return paths;
  // A split index names its shared part, and the positions of the entries that are deleted there.
  const shared = read(`sharedindex.${link.toString('hex', 0, hashBytes)}`).paths;
  const deleted = readBitmap(link.subarray(hashBytes), shared.length);
  // An entry that replaces a shared one has no name.
  return [...shared.filter((_, position) => !deleted[position]), ...paths.filter(Boolean)];
}

/** Reads versions 2 to 4 of gitformat-index, and stops at an entry that is cut off. */
function parseIndex(index: Buffer, hashBytes: number): { paths: string[]; extensions: Buffer } {
  const paths: string[] = [];
  const cutOff = { paths, extensions: Buffer.alloc(0) };
  if (index.length < HEADER_BYTES || index.toString('latin1', 0, 4) !== 'DIRC') return cutOff;
  const isCompressed = index.readUInt32BE(4) === 4;
  const count = index.readUInt32BE(8);
  let previous = Buffer.alloc(0);
  let start = HEADER_BYTES;
  while (paths.length < count) {
    const flags = start + STAT_BYTES + hashBytes;
    if (flags + 2 > index.length) return cutOff;
    const name = flags + (index.readUInt16BE(flags) & EXTENDED_FLAG ? 4 : 2);
    const { value: removed, next } = isCompressed
      ? readVariableInteger(index, name)
      : { value: 0, next: name };
    const end = index.indexOf(0, next);
    if (end < 0 || removed > previous.length) return cutOff;
    if (isCompressed) {
      const kept = previous.subarray(0, previous.length - removed);
      previous = Buffer.concat([kept, index.subarray(next, end)]);
    }
    paths.push(isCompressed ? previous.toString() : index.toString('utf8', next, end));
    start = isCompressed ? end + 1 : start + ((end - start + 8) & ~7);
  }
  return { paths, extensions: index.subarray(start, -hashBytes) };
}

function readVariableInteger(bytes: Buffer, start: number): { value: number; next: number } {
  let value = -1;
  for (let next = start + 1; ; next++) {
    const byte = bytes[next - 1] ?? 0;
    value = (value + 1) * 128 + (byte & 127);
    if (byte < 128) return { value, next };
  }
}

/** Each extension starts with its signature and its size, of four bytes each. */
function findExtension(extensions: Buffer, signature: string): Buffer | undefined {
  for (let start = 0; start + 8 <= extensions.length;) {
    const end = start + 8 + extensions.readUInt32BE(start + 4);
    if (extensions.toString('latin1', start, start + 4) === signature)
      return extensions.subarray(start + 8, end);
    start = end;
  }
  return undefined;
}

/**
 * Expands an EWAH bitmap of 64-bit words. A marker word holds, from its lowest bit, a bit to repeat,
 * the number of words that repeat it (32 bits), and the number of literal words that follow.
 */
function readBitmap(bytes: Buffer, length: number): Uint8Array {
  const bits = new Uint8Array(length);
  const end = bytes.length < 8 ? 0 : Math.min(bytes.length, 8 + bytes.readUInt32BE(4) * 8);
  let position = 0;
  let literals = 0;
  for (let start = 8; start + 8 <= end && position < length; start += 8) {
    const word = bytes.readBigUInt64BE(start);
    if (literals-- > 0) {
      for (let bit = 0n; bit < 64n; bit++) bits[position++] = Number((word >> bit) & 1n);
      continue;
    }
    const repeated = Number((word >> 1n) & 0xffffffffn) * 64;
    bits.fill(Number(word & 1n), position, position + repeated);
    position += repeated;
    literals = Number(word >> 33n);
  }
  return bits;
}

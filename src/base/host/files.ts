// The functions of `node:fs` that read a project, with the call's directory, overlays and confinement.
// Confinement covers contents and listings. A path outside still exists, so reading it gives an error.

import * as fs from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { memoize, memoizeWeakly } from '../common/index.ts';
import { requireInside } from './confinement.ts';
import { getContext, type ReadKind } from './context.ts';
import { findDeferred, listDeferred } from './deferred-files.ts';
import { reportRead } from './observe-reads.ts';
import { isWithin, resolve, toRealPath } from './paths.ts';
import { logRead } from './read-log.ts';

type FileKind = Pick<fs.Stats, 'isFile' | 'isDirectory' | 'isSymbolicLink'>;
export type FileStats = FileKind &
  Pick<fs.Stats, 'size' | 'mtimeMs'> &
  Partial<Pick<fs.Stats, 'mode' | 'ctimeMs'>>;
export type DirectoryEntry = FileKind & { readonly name: string };

type OptionalEntry = { readonly throwIfNoEntry: false };

const READ_KINDS: { readonly [operation: string]: ReadKind } = {
  exists: 'existence',
  realpath: 'existence',
  list: 'listing',
};

export function existsSync(path: string): boolean {
  const file = locate(path);
  return logFileRead('exists', file, () => statOverlay(file) !== undefined || fs.existsSync(file));
}

export function statSync(path: string): FileStats;
export function statSync(path: string, options: OptionalEntry): FileStats | undefined;
export function statSync(path: string, options?: OptionalEntry): FileStats | undefined {
  const file = locate(path);
  const read = () =>
    statOverlay(file) ?? (options ? fs.statSync(file, options) : fs.statSync(file));
  return logFileRead('stat', file, read, summarizeStats);
}

export function lstatSync(path: string): FileStats {
  const file = locate(path);
  const read = () => {
    const saved = fs.lstatSync(file, { throwIfNoEntry: false });
    return saved?.isSymbolicLink() ? saved : (statOverlay(file) ?? saved ?? fs.lstatSync(file));
  };
  return logFileRead('lstat', file, read, summarizeStats);
}

/** @param options - `native` also corrects the case of each name */
export function realpathSync(path: string, options?: { readonly native: true }): string {
  const file = locate(path);
  const follow = options?.native ? fs.realpathSync.native : fs.realpathSync;
  return logFileRead('realpath', file, () => (statOverlay(file) ? toRealPath(file) : follow(file)));
}

export function readFileSync(path: string): Buffer;
export function readFileSync(path: string, encoding: BufferEncoding): string;
export function readFileSync(path: string, encoding?: BufferEncoding): Buffer | string {
  const file = locate(path);
  const bytes = logFileRead('read', file, () => {
    requireInside(file);
    return findOverlay(file) ?? findDeferred(file)?.read() ?? fs.readFileSync(file);
  });
  return encoding === undefined ? bytes : bytes.toString(encoding);
}

/** Reads the start of a file. It does not wait for the writer of a pipe. */
export function readFirstBytes(path: string, count: number): Buffer {
  const file = locate(path);
  return logFileRead(`start ${count}`, file, () => {
    requireInside(file);
    const overlay = findOverlay(file) ?? findDeferred(file)?.read();
    if (overlay !== undefined) return overlay.subarray(0, count);
    const handle = fs.openSync(file, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK);
    try {
      const bytes = Buffer.allocUnsafe(count);
      return bytes.subarray(0, fs.readSync(handle, bytes, 0, count, null));
    } finally {
      fs.closeSync(handle);
    }
  });
}

export function readdirSync(path: string): string[];
export function readdirSync(path: string, options: { withFileTypes: true }): DirectoryEntry[];
export function readdirSync(path: string, options?: object): (string | DirectoryEntry)[] {
  const directory = locate(path);
  const entries = logFileRead(
    'list',
    directory,
    () => {
      const all = listEntries(directory);
      return getContext().absent ? all.filter(({ name }) => !isAbsent(directory, name)) : all;
    },
    (all) => all.map((entry) => [entry.name, entry.isFile(), entry.isDirectory()]),
  );
  return options ? entries : entries.map(({ name }) => name);
}

/** For a path that the user did not name, which can be protected or have just been removed. */
export function ignoreUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof Error && 'code' in error) return undefined;
    throw error;
  }
}

/** Lists a directory that the user did not name. One that cannot be read has no entries. */
export function listFolder(path: string): readonly DirectoryEntry[] {
  return ignoreUnreadable(() => readdirSync(path, { withFileTypes: true })) ?? [];
}

/** A read that a cache repeats is reported too. */
function logFileRead<T>(
  operation: string,
  file: string,
  read: () => T,
  summarize?: (value: T) => unknown,
): T {
  const reportAndRead = () => {
    reportRead(file, READ_KINDS[operation] ?? 'content');
    return read();
  };
  return logRead(`${operation} ${file}`, reportAndRead, summarize);
}

function listEntries(directory: string): DirectoryEntry[] {
  requireInside(directory);
  const unsaved = listOverlays(directory);
  for (const { name } of listDeferred(directory)) unsaved.set(name, true);
  const isNew = unsaved.size > 0 && !fs.existsSync(directory);
  const saved = isNew ? [] : fs.readdirSync(directory, { withFileTypes: true });
  if (unsaved.size > 0) for (const { name } of saved) unsaved.delete(name);
  if (unsaved.size === 0) return saved;
  const added = [...unsaved].map(([name, isFile]) => ({ name, ...createKind(isFile) }));
  return [...saved, ...added].sort((a, b) => (a.name < b.name ? -1 : 1));
}

function isAbsent(...parts: string[]): boolean {
  return getContext().absent?.has(toRealPath(resolve(join(...parts)))) === true;
}

/** An empty path names no file. An absent file gets an unused name, so that each read fails as usual. */
function locate(path: string): string {
  if (isAbsent(path)) return `${resolve(path)}.overcast-cfn-absent`;
  return getContext().cwd === undefined || path === '' ? path : resolve(path);
}

/** Each call has its own overlays, and looks up most paths several times. */
const getLinkFollower = memoizeWeakly((_overlays: object) => memoize(toRealPath));

function findOverlay(file: string): Buffer | undefined {
  const { overlays } = getContext();
  return overlays && file !== '' ? overlays.get(getLinkFollower(overlays)(file)) : undefined;
}

/** Returns the names in a directory that lead to an overlay, and whether each is the file itself. */
function listOverlays(directory: string): Map<string, boolean> {
  const names = new Map<string, boolean>();
  const { overlays } = getContext();
  if (overlays === undefined || directory === '') return names;
  const real = getLinkFollower(overlays)(directory);
  for (const file of overlays.keys()) {
    if (!isWithin(real, dirname(file))) continue;
    const [name = basename(file)] = file.slice(join(real, sep).length).split(sep);
    names.set(name, dirname(file) === real);
  }
  return names;
}

/** Describes an overlay, a directory that exists only because an overlay is in it, or a deferred file. */
function statOverlay(file: string): FileStats | undefined {
  const { size, mode } = findDeferred(file) ?? {};
  if (size !== undefined && mode !== undefined && findOverlay(file) === undefined)
    return { ...createKind(true), size, mode, mtimeMs: 0 };
  if (getContext().overlays === undefined) return undefined;
  const bytes = findOverlay(file);
  if (bytes === undefined && (fs.existsSync(file) || listOverlays(file).size === 0))
    return undefined;
  return { ...createKind(bytes !== undefined), size: bytes?.length ?? 0, mtimeMs: 0 };
}

function createKind(isFile: boolean): FileKind {
  return { isFile: () => isFile, isDirectory: () => !isFile, isSymbolicLink: () => false };
}

function summarizeStats(stats: FileStats | undefined): unknown {
  return stats && [stats.isDirectory(), stats.isFile() && stats.size];
}

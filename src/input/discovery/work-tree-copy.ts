// Copies files of the work tree into the base, so that no link or path leads back to the originals.
// Hard links would not do: they share a write to an existing file.

import {
  constants,
  copyFileSync,
  cpSync,
  type Dirent,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  type Stats,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, sep } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { ignoreUnreadable, join, relative, resolve } from '../../base/host/index.ts';
import { type Move, toEarlierPath } from './git-moves.ts';
import { relocateLauncher } from './python-launcher.ts';

/** Paths are absolute and real. Except for `root`, they name the originals. */
export interface WorkTreeCopy {
  readonly workTree: string;
  /** The top directory of the base. */
  readonly root: string;
  /** The directories that the base has at another path. */
  readonly moves: readonly Move[];
  /** Set if a build runs in the copy. It would skip an output that looks newer than its source. */
  keepsTimes?: boolean;
  /** Virtual environments that variables name. They can be outside the work tree. */
  readonly environments: readonly string[];
  /** What was copied as a whole. */
  readonly copied: Set<string>;
  /** The installed packages that are left out until the base needs them. */
  readonly deferred: Set<string>;
  /** What the links and editable installs in the copy refer to. */
  readonly referenced: Set<string>;
  /** The references whose targets the base already has. */
  readonly followed: Set<string>;
  /** The copied files that describe a package or a virtual environment. */
  readonly manifests: string[];
  shared?: CopiedPackages | undefined;
}

/** By its original, each `node_modules` that one revision has copied, and to which the others link. */
export type CopiedPackages = Map<string, { readonly owner: WorkTreeCopy; readonly atMs: number }>;

const SKIPPED = /[\\/](\.git|node_modules[\\/]\.cache)$/;
/** Launchers, editable installs and the records of package managers hold absolute paths. */
const HAS_PATHS =
  /[\\/]((\.bin|site-packages)[\\/][^\\/]+|node_modules[\\/]\.[^\\/]+|direct_url\.json)$/;
const EDITABLE_INSTALL = /(\.pth|\.egg-link|__editable__\w+\.py)$/;
const MANIFEST = /[\\/](package\.json|direct_url\.json|pyvenv\.cfg)$/;
const INTERPRETER = /^(python|pypy)[\d.]*\w?$/;
const PATH_START = sep === '/' ? '/' : '[A-Za-z]:[\\\\/]';
const PATH_CHARACTER = `[^\\s'":;,]`;

export function isInside(directory: string, path: string): boolean {
  return (
    path === directory || path.startsWith(directory.endsWith(sep) ? directory : directory + sep)
  );
}

export function isFree(path: string): boolean {
  return ignoreUnreadable(() => lstatSync(path, { throwIfNoEntry: false })) === undefined;
}

export function findRealPath(path: string): string | undefined {
  return ignoreUnreadable(() => realpathSync.native(path));
}

/** What is outside the work tree keeps its layout in a directory next to the base. */
export function toBasePath({ workTree, root, moves }: WorkTreeCopy, path: string): string {
  return isInside(workTree, path)
    ? join(root, toEarlierPath(moves, relative(workTree, path)))
    : join(`${root}-outside`, path.replace(':', ''));
}

export function isCopied({ copied }: WorkTreeCopy, path: string): boolean {
  return [...copied].some((one) => isInside(one, path));
}

/** Copies a file, link or directory if it exists. Files that the base already has are kept. */
export async function copyToBase(copy: WorkTreeCopy, source: string): Promise<void> {
  if (isFree(source) || isInside(source, copy.root)) return;
  if (isCopied(copy, source) || isInside(join(copy.workTree, '.git'), source)) return;
  copy.copied.add(source);
  const target = toBasePath(copy, source);
  mkdirSync(dirname(target), { recursive: true });
  const { owner, atMs = 0 } = copy.shared?.get(source) ?? {};
  if (owner && isFree(target) && !hasWrites(toBasePath(owner, source), atMs))
    return linkPackages(copy, owner, source);
  const referenced = new Set<string>();
  const entry = lstatSync(source);
  const isPackages = basename(source) === 'node_modules' && entry.isDirectory() && isFree(target);
  await copyEntry({ ...copy, referenced }, source, target, entry, false);
  for (const path of referenced) copy.referenced.add(path);
  // Each revision has its own version of a linked package.
  const isClosed = referenced.values().every((one) => isInside(source, one));
  if (isPackages && isClosed) copy.shared?.set(source, { owner: copy, atMs: Date.now() + 1 });
}

/** Whether an app has changed its packages, which another revision must not see. */
function hasWrites(directory: string, sinceMs: number): boolean {
  return readdirSync(directory, { withFileTypes: true }).some((entry) => {
    const path = directory + sep + entry.name;
    if (SKIPPED.test(path)) return false;
    return lstatSync(path).ctimeMs > sinceMs || (entry.isDirectory() && hasWrites(path, sinceMs));
  });
}

function linkPackages(copy: WorkTreeCopy, owner: WorkTreeCopy, source: string): void {
  symlinkSync(toBasePath(owner, source), toBasePath(copy, source), 'junction');
  copy.manifests.push(...owner.manifests.filter((one) => isInside(source, one)));
  for (const path of owner.deferred) if (isInside(source, path)) copy.deferred.add(path);
}

/** Adds installed packages that were left out. */
export async function copyDeferred(copy: WorkTreeCopy, packages: readonly string[]): Promise<void> {
  for (const source of packages) copy.deferred.delete(source);
  for (const source of packages)
    await copyEntry(copy, source, toBasePath(copy, source), lstatSync(source), false);
}

/** @param isNew - Whether the directory of the target was just created */
async function copyEntry(
  copy: WorkTreeCopy,
  source: string,
  target: string,
  entry: Dirent | Stats,
  isNew: boolean,
): Promise<void> {
  if (SKIPPED.test(source) || copy.deferred.has(source)) return;
  const existing = isNew ? undefined : lstatSync(target, { throwIfNoEntry: false });
  if (entry.isDirectory() && (existing?.isDirectory() ?? true)) {
    mkdirSync(target, { recursive: true });
    await setImmediate(); // Lets signal handlers run.
    for (const child of readdirSync(source, { withFileTypes: true })) {
      await copyEntry(copy, source + sep + child.name, target + sep + child.name, child, !existing);
    }
  } else if (existing === undefined && entry.isSymbolicLink()) copyLink(copy, source, target);
  else if (existing === undefined && entry.isFile()) copyFile(copy, source, target);
}

function copyLink(copy: WorkTreeCopy, source: string, link: string): void {
  const real = findRealPath(source);
  if (real === undefined) return;
  // The interpreter of a virtual environment only runs where it is installed.
  if (INTERPRETER.test(basename(source)) && isInEnvironment(source)) {
    symlinkSync(real, link);
  } else linkInBase(copy, real, link);
}

/** Creates a link to the base's counterpart of a path. */
export function linkInBase(copy: WorkTreeCopy, real: string, link: string): void {
  copy.referenced.add(real);
  const type = statSync(real).isDirectory() ? 'junction' : 'file';
  symlinkSync(relative(dirname(link), toBasePath(copy, real)) || '.', link, type);
}

function isInEnvironment(program: string): boolean {
  return (
    /[\\/](bin|Scripts)[\\/][^\\/]+$/.test(program) && !isFree(join(program, '../../pyvenv.cfg'))
  );
}

function copyFile(copy: WorkTreeCopy, source: string, target: string): void {
  if (MANIFEST.test(source)) copy.manifests.push(source);
  if (HAS_PATHS.test(source) || isInEnvironment(source)) {
    const bytes = readFileSync(source);
    if (sep !== '/' && source.endsWith('.exe'))
      return writeFileSync(
        target,
        relocateLauncher(bytes, (path) => relocatePaths(copy, path)),
      );
    const text = bytes.includes(0) ? '' : bytes.toString();
    const found = EDITABLE_INSTALL.test(source) ? copy.referenced : undefined;
    const relocated = relocatePaths(copy, text, found);
    if (relocated !== text)
      return writeFileSync(target, relocated, { mode: statSync(source).mode });
  }
  copyFileSync(source, target, constants.COPYFILE_FICLONE);
  const isOutput = copy.keepsTimes && !source.includes(`${sep}node_modules${sep}`);
  // Python compiles a module again if its time has changed.
  if (!source.endsWith('.py') && !isOutput) return;
  const { atime, mtimeMs } = statSync(source);
  utimesSync(target, atime, Math.floor(mtimeMs / 1000));
}

/**
 * Replaces the absolute paths in a text that lead to the work tree or to a virtual environment.
 *
 * @param found - Receives the originals
 */
export function relocatePaths(copy: WorkTreeCopy, text: string, found?: Set<string>): string {
  const roots = [copy.workTree, ...copy.environments];
  // A root can contain characters that otherwise end a path.
  const starts = [...roots.map(RegExp.escape), PATH_START].join('|');
  const paths = new RegExp(
    `(?<=^|[^\\w.})/]|file:///?)(?:${starts})(?<!file:/)${PATH_CHARACTER}*(?=((?: ${PATH_CHARACTER}+){0,4}))`,
    'g',
  );
  let [relocated, end] = ['', 0];
  for (const { 0: first, 1: rest = '', index } of text.matchAll(paths)) {
    const match = index < end ? undefined : findOriginal(roots, first, rest.split(' ').slice(1));
    if (match === undefined) continue;
    const { path, original } = match;
    found?.add(original);
    // A Windows path can have forward slashes, or the doubled backslashes of a string literal.
    const separator = /^\w:(\/|\\\\)/.exec(path)?.[1] ?? sep;
    relocated += text.slice(end, index) + toBasePath(copy, original).replaceAll(sep, separator);
    end = index + path.length - (path.endsWith(separator) ? separator.length : 0);
  }
  return relocated + text.slice(end);
}

/** @param words - The words after the path. They are part of it if one of its names has spaces */
function findOriginal(
  roots: readonly string[],
  path: string,
  words: readonly string[],
): { readonly path: string; readonly original: string } | undefined {
  const parent = findRealPath(dirname(path));
  const original = [parent && join(parent, basename(path)), findRealPath(path), resolve(path)].find(
    (one) => one !== undefined && roots.some((root) => isInside(root, one)),
  );
  if (original !== undefined) return { path, original };
  if (parent === undefined || words.length === 0) return undefined;
  return findOriginal(roots, `${path} ${words[0]}`, words.slice(1));
}

/** Returns where to write a path of the base, unless it exists or leads out of the base. */
export function findFreeTarget(path: string, baseRoot: string): string | undefined {
  const root = findRealPath(baseRoot);
  if (root === undefined) return undefined;
  const target = join(root, relative(baseRoot, path));
  let parent = target;
  while (isFree(parent)) parent = dirname(parent);
  return parent !== target && isInside(root, findRealPath(parent) ?? '') ? target : undefined;
}

/**
 * Gives the base a copy of a package of the work tree. A workspace package is taken from the base.
 */
export function copyPackage(own: string, copy: string, workTree: string, baseRoot: string): void {
  const [top, root, real] = [workTree, baseRoot, own].map(findRealPath);
  const target = findFreeTarget(copy, baseRoot);
  if (!top || !root || !real || !target) return;
  const inner = relative(top, real);
  const source = isInside(top, real) && !inner.includes('node_modules') ? join(root, inner) : real;
  if (isFree(source) || isInside(source, target)) return;
  cpSync(source, target, {
    recursive: true,
    // A link would lead back to the original.
    filter: (path) => basename(path) !== 'node_modules' && !lstatSync(path).isSymbolicLink(),
  });
}

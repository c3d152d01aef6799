import { dirname, sep } from 'node:path';
import { isDotenvFile, reportInput, UserError } from '../../base/common/index.ts';
import {
  existsSync,
  ignoreUnreadable,
  isOutside,
  isWithin,
  join,
  lstatSync,
  readdirSync,
  readUnconfined,
  realpathSync,
  relative,
  resolve,
  statSync,
} from '../../base/host/index.ts';
import { findRepository, listTrackedPaths, openRepository, type Repository } from './git-index.ts';
import { createIgnoreTest, type IgnoreRules, parseIgnoreRules } from './ignore-rules.ts';
import type { ProjectFiles } from './model.ts';
import { readSmallFile } from './read-file.ts';
import { markUnread } from './unread.ts';

/** Dependencies and the output of tools, which hold copies of templates. */
const SKIPPED_FOLDER =
  /(?:^|\/)(?:\.git|node_modules|site-packages|\.?venv|\.aws-sam|\.serverless|\.terraform|\.overcast-cfn|cdk\.out|asset\.[0-9a-f]{64})\//;
const VIRTUAL_ENVIRONMENT_MARKERS = new Set(['pyvenv.cfg', 'conda-meta']);

/**
 * The part of the walk in one repository. Paths are relative to `root`, which is that of the outermost
 * repository, and those of directories end with a slash.
 */
interface Walk extends Pick<ProjectFiles, 'unread'> {
  readonly root: string;
  readonly start: string;
  readonly paths: string[];
  readonly repository: Repository | undefined;
  /** The directory of `repository`. */
  readonly base: string;
  readonly ignored: Set<string>;
  /** Limits the walk to some directories. */
  readonly listed: ReadonlySet<string> | undefined;
  /** Read on first use. */
  tracked?: readonly string[];
}

/**
 * Lists the files that Git tracks or does not ignore, with those of submodules. Of a `cdk.out`
 * directory, it lists only the manifest, even if that is ignored. Links to directories are not followed.
 *
 * @param folders - The absolute paths of the only directories to list. Git's index then adds no files
 * @throws UserError if `directory` is not a readable directory
 */
export function listProjectFiles(directory: string, folders?: ReadonlySet<string>): ProjectFiles {
  if (ignoreUnreadable(() => readdirSync(directory)) === undefined) {
    throw new UserError('InvalidTarget', `Cannot read the directory ${directory}`, {
      hint: 'Specify the directory of a project.',
    });
  }
  const absolute = realpathSync(directory);
  const repository = findRepository(absolute);
  const root = repository?.root ?? absolute;
  const segments = relative(root, absolute).split('/').filter(Boolean);
  const start = segments.map((segment) => `${segment}/`).join('');
  const own = { repository, base: '', ignored: new Set<string>() };
  const listed =
    folders && new Set([...folders].map((one) => `${start}${relative(directory, one)}/`));
  const walk: Walk = { root, start, paths: [], unread: new Map(), listed, ...own };
  visitRepository(walk, start);
  return {
    directory,
    paths: walk.paths.map((path) => path.slice(start.length)).sort(),
    unread: walk.unread,
    read(path: string): string | undefined {
      const file = resolve(directory, path);
      reportInput(file);
      return readSmallFile(file);
    },
  };
}

/** Marks the template that the user named, which Git may ignore. */
export function nameTemplate(files: ProjectFiles, given: readonly string[] = []): ProjectFiles {
  const named = given.filter((path) => existsSync(join(files.directory, path)));
  if (named.length === 0) return files;
  return { ...files, named, paths: [...new Set([...files.paths, ...named])].sort() };
}

export function isTracked(file: string): boolean {
  const absolute = realpathSync(file);
  const repository = findRepository(dirname(absolute));
  return !!repository && listTrackedPaths(repository).includes(relative(repository.root, absolute));
}

/** Whether a checkout has a file, which can be outside the project's directory or behind a link. */
export function isInCheckout(
  { directory, paths }: Pick<ProjectFiles, 'directory' | 'paths'>,
  path: string,
): boolean {
  if (paths.includes(path)) return true;
  const file = resolve(directory, path);
  if (isOutside(file)) return false;
  const root = findRepository(realpathSync(directory))?.root;
  const real = ignoreUnreadable(() => realpathSync(file));
  if (root === undefined || real === undefined || !isWithin(root, real)) return false;
  return !isLeftOut(root, relative(root, real)) && readSmallFile(real) !== undefined;
}

/** Whether a checkout can lack a file: it is ignored, the output of a tool, or in a submodule. */
export function isLeftOut(directory: string, path: string): boolean {
  if (SKIPPED_FOLDER.test(path)) return true;
  const absolute = realpathSync(directory);
  const repository = findRepository(absolute);
  const root = repository?.root ?? absolute;
  const read = (file: string) => readUnconfined(() => readSmallFile(join(root, file))) ?? '';
  const submodules = read('.gitmodules').split(/\s+/);
  const segments = relative(root, join(absolute, path)).split('/');
  const rules: IgnoreRules[] = [];
  let folder = '';
  for (const [index, name] of segments.entries()) {
    rules.push(parseIgnoreRules(read(`${folder}.gitignore`), folder, repository?.ignoresCase));
    const isIgnored = createIgnoreTest(rules, folder)(name, index < segments.length - 1);
    if (isIgnored || submodules.includes(folder + name)) return true;
    folder += `${name}/`;
  }
  // A sparse checkout lacks files that Git tracks.
  const patterns = repository && join(repository.gitDirectory, 'info', 'sparse-checkout');
  const isSparse = patterns !== undefined && readUnconfined(() => existsSync(patterns));
  return isSparse && !existsSync(dirname(join(absolute, path)));
}

function visitRepository(walk: Walk, folder: string): void {
  visitFolder(walk, folder, readInheritedRules(walk, folder));
  if (walk.ignored.size > 0 && !walk.listed) addTrackedFiles(walk);
}

/** The user named the directory, so rules that ignore all of it do not apply. */
function readInheritedRules(walk: Walk, start: string): readonly IgnoreRules[] {
  if (walk.repository === undefined) return [];
  let folder = walk.base;
  let rules = readRules(walk, join(walk.repository.commonDirectory, 'info', 'exclude'), folder);
  for (const segment of start.slice(folder.length).split('/').filter(Boolean)) {
    rules = [...rules, ...readRules(walk, join(walk.root, folder, '.gitignore'), folder)];
    if (createIgnoreTest(rules, folder)(segment, true)) rules = [];
    folder += `${segment}/`;
  }
  return rules;
}

function readRules({ repository }: Walk, file: string, base: string): readonly IgnoreRules[] {
  const text = readUnconfined(() => readSmallFile(file));
  return text === undefined ? [] : [parseIgnoreRules(text, base, repository?.ignoresCase)];
}

function visitFolder(walk: Walk, folder: string, inherited: readonly IgnoreRules[]): void {
  if (folder !== walk.start && walk.listed?.has(folder) === false) return;
  const location = join(walk.root, folder);
  const entries = ignoreUnreadable(() => readdirSync(location, { withFileTypes: true }));
  if (entries === undefined) return skipFolder(walk, folder, 'it cannot be opened');
  if (folder !== walk.start && folder !== walk.base) {
    if (entries.some(({ name }) => VIRTUAL_ENVIRONMENT_MARKERS.has(name))) return;
    const inner = entries.some(({ name }) => name === '.git') && findInnerRepository(walk, folder);
    if (inner) return visitInnerRepository(walk, folder, inner);
  }
  const rules = entries.some(({ name }) => name === '.gitignore')
    ? [...inherited, ...readRules(walk, join(location, '.gitignore'), folder)]
    : inherited;
  const isIgnored = createIgnoreTest(rules, folder);
  for (const entry of entries) {
    const { name } = entry;
    const path = folder + name;
    if (!entry.isDirectory()) {
      if (isIgnored(name, false)) walk.ignored.add(foldCase(walk, path));
      else if (name !== '.git' && (entry.isFile() || isOwnFile(walk, path))) walk.paths.push(path);
    } else if (name === 'cdk.out') {
      if (existsSync(join(location, name, 'manifest.json')))
        walk.paths.push(`${path}/manifest.json`);
    } else if (!SKIPPED_FOLDER.test(`${name}/`)) {
      if (isIgnored(name, true)) walk.ignored.add(foldCase(walk, `${path}/`));
      else visitFolder(walk, `${path}/`, rules);
    }
  }
}

function skipFolder(walk: Walk, folder: string, reason: string): void {
  markUnread(walk, { path: folder.slice(walk.start.length), reason });
}

/** For Git, a directory is an ordinary one if its `.git` is invalid, or if it has tracked files. */
function findInnerRepository(walk: Walk, folder: string): Repository | undefined {
  const inner = openRepository(join(walk.root, folder));
  const isValid = existsSync(join(inner.gitDirectory, 'HEAD'));
  return isValid && !hasTrackedFiles(walk, folder) ? inner : undefined;
}

/** The ignore rules and the index of the outer repository do not apply in the inner one. */
function visitInnerRepository(walk: Walk, folder: string, repository: Repository): void {
  const reason = findReasonToSkip(walk, folder, repository);
  if (reason !== undefined) return skipFolder(walk, folder, reason);
  const { root, start, paths, unread, listed } = walk;
  const own = { repository, base: folder, ignored: new Set<string>() };
  visitRepository({ root, start, paths, unread, listed, ...own }, folder);
}

function findReasonToSkip(walk: Walk, folder: string, inner: Repository): string | undefined {
  if (isOtherWorkTree(walk, inner)) return 'it is another work tree of the repository';
  // A directory of clones can lie in a repository that tracks nothing of it, such as a home directory.
  const isInRepository =
    walk.repository !== undefined &&
    (walk.base.length >= walk.start.length || hasTrackedFiles(walk, walk.start));
  const path = foldCase(walk, folder.slice(0, -1));
  return isInRepository && !getTrackedPaths(walk).some((one) => foldCase(walk, one) === path)
    ? 'it is another repository, and not a submodule; check it separately'
    : undefined;
}

/** Whether a work tree is linked to the enclosing repository, or to a clone in the project. */
function isOtherWorkTree({ root, start, repository }: Walk, inner: Repository): boolean {
  if (inner.gitDirectory === inner.commonDirectory) return false;
  const [own, other] = [repository, inner].map(
    (one) => one && ignoreUnreadable(() => realpathSync(one.commonDirectory)),
  );
  if (other === undefined) return false;
  const isOfClone = other === join(dirname(other), '.git');
  return other === own || (isOfClone && other.startsWith(join(root, start, sep)));
}

/** Whether a path leads to a regular file inside the repository. A link to `.env` does not count. */
function isOwnFile({ root }: Walk, path: string): boolean {
  const target = ignoreUnreadable(() => realpathSync(join(root, path), { native: true }));
  if (!target?.startsWith(join(root, sep))) return false;
  if (isDotenvFile(target) && !isDotenvFile(path)) return false;
  return ignoreUnreadable(() => statSync(target).isFile()) === true;
}

function getTrackedPaths(walk: Walk): readonly string[] {
  const { repository, base } = walk;
  walk.tracked ??= repository ? listTrackedPaths(repository).map((path) => base + path) : [];
  return walk.tracked;
}

function hasTrackedFiles(walk: Walk, folder: string): boolean {
  const prefix = foldCase(walk, folder);
  return getTrackedPaths(walk).some((path) => foldCase(walk, path).startsWith(prefix));
}

function foldCase({ repository }: Walk, path: string): string {
  return repository?.ignoresCase ? path.toLowerCase() : path;
}

function addTrackedFiles(walk: Walk): void {
  const folders = new Map<string, boolean>([['', false]]);
  const isInIgnoredFolder = (path: string): boolean => {
    const folder = path.slice(0, path.lastIndexOf('/', path.length - 2) + 1);
    const known = folders.get(folder);
    if (known !== undefined) return known;
    const result = walk.ignored.has(folder) || (folder !== path && isInIgnoredFolder(folder));
    folders.set(folder, result);
    return result;
  };
  const isIgnored = (path: string) =>
    walk.ignored.has(path) || walk.ignored.has(`${path}/`) || isInIgnoredFolder(path);
  const tracked = getTrackedPaths(walk).filter((path) => isIgnored(foldCase(walk, path)));
  // A merge conflict lists a path several times.
  for (const path of new Set(tracked)) {
    if (SKIPPED_FOLDER.test(path.slice(walk.start.length))) continue;
    if (isOwnFile(walk, path)) walk.paths.push(path);
    else if (isSubmodule(join(walk.root, path))) visitFolder(walk, `${path}/`, []);
  }
}

/** @param location - a tracked path, which can also be a link to a directory */
function isSubmodule(location: string): boolean {
  return existsSync(join(location, '.git')) && lstatSync(location).isDirectory();
}

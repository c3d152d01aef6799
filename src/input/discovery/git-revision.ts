// Copies a commit out of a Git repository. Only commands that read objects are used, because
// checkout, archive and diff run hooks or filters, and apply attributes such as export-ignore.

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import {
  canDeferFiles,
  existsSync,
  ignoreUnreadable,
  isWithin,
  join,
  readdirSync,
  resolve,
} from '../../base/host/index.ts';
import { createBaseRepository } from './base-repository.ts';
import { type Blob, deferBlobs } from './git-deferred-files.ts';
import { matchLineEndings } from './git-line-endings.ts';
import { isDeployInput, sortMissingFiles } from './git-missing-files.ts';
import { reportRefs } from './git-refs.ts';
import { queryGit, runGit } from './run-git.ts';
import { createCheckoutTest } from './sparse-checkout.ts';

const BATCH_BYTES = 64 * 1024 * 1024;
const SYMBOLIC_LINK = '120000';
const EXECUTABLE = '100755';
const SUBMODULE = '160000';
const FETCH_HINT =
  'Run "git fetch origin <branch or commit>" and use --base FETCH_HEAD. With actions/checkout, set fetch-depth: 0.';
const UNSHALLOW_HINT =
  'Run "git fetch --unshallow origin <branch>" and use "--base FETCH_HEAD...". With actions/checkout, set fetch-depth: 0. In GitLab CI, set GIT_DEPTH: 0.';

export interface Revision {
  /** As the user wrote it. */
  readonly name: string;
  readonly commit: string;
  /** The top directory of the work tree. */
  readonly root: string;
  /** The path from `root` to the project. Empty, or ends with `/`. */
  readonly prefix: string;
}

export interface ExportedRevision {
  /** The files of the copy, from the root, without those of submodules. */
  readonly paths: readonly string[];
  /** The symbolic links that were written. */
  readonly links: readonly string[];
  /** The directories in the work tree of the submodules that were written. */
  readonly submodules: readonly string[];
  /** Those of the submodules that are missing, or have another commit. */
  readonly unavailable: readonly string[];
  /** The changed files that a partial clone has not downloaded, and that do not stop the check. */
  readonly missing: readonly string[];
  /** Puts every file on disk, for a program that reads the copy. */
  complete(): void;
}

interface TreeEntry {
  readonly mode: string;
  readonly id: string;
  readonly path: string;
}

/** @throws UserError `InvalidOption` if Git, the repository or the revision is missing */
export function resolveRevision(directory: string, name: string): Revision {
  reportRefs(directory);
  const query = ['rev-parse', '--is-shallow-repository', '--show-toplevel', '--show-prefix'];
  const repository = runGit(directory, query);
  if (repository.status !== 0) {
    throw new UserError(
      'InvalidOption',
      `--base: ${resolve(directory)} is not in a Git work tree`,
      {
        hint: `Run the command in a clone of the project. Git reports: ${summarize(repository.stderr)}`,
      },
    );
  }
  const [shallow, root = '', prefix = ''] = repository.stdout.toString().split('\n');
  const isShallow = shallow === 'true';
  // As in Git, `a...b` is the merge base, and a side that is left out is HEAD.
  const sides = /^(.*?)\.\.\.(.*)$/.exec(name)?.slice(1);
  if (sides === undefined || findCommit(root, name) !== undefined) {
    return { name, commit: requireCommit(root, name, isShallow && FETCH_HINT), root, prefix };
  }
  const names = sides.map((side) => side || 'HEAD');
  const commit = findMergeBase(
    root,
    names.map((side) => requireCommit(root, side, isShallow && UNSHALLOW_HINT)),
  );
  if (commit !== undefined) return { name, commit, root, prefix };
  const problem = `--base: ${names.join(' and ')} have no common commit`;
  throw isShallow
    ? new UserError('InvalidOption', `${problem} in this shallow clone`, { hint: UNSHALLOW_HINT })
    : new UserError('InvalidOption', problem, {
        hint: `Specify the branch that this one started from. To update ${names[0]} itself, remove the three dots.`,
      });
}

/** Counts the commits of the revision that HEAD lacks. Without a common commit, there are none. */
export function countCommitsBehind({ root, commit }: Revision): number {
  const common = findMergeBase(root, [commit, 'HEAD']);
  if (common === undefined || common === commit) return 0;
  return Number(queryGit(root, ['rev-list', '--count', `HEAD..${commit}`, '--'])[0] ?? 0);
}

function findMergeBase(root: string, commits: readonly string[]): string | undefined {
  return queryGit(root, ['merge-base', ...commits])[0];
}

function requireCommit(root: string, name: string, shallowHint: string | false): string {
  const commit = findCommit(root, name);
  if (commit !== undefined) return commit;
  const problem = `--base: "${name}" is not a revision of this repository`;
  if (existsSync(name)) {
    throw new UserError('InvalidOption', problem, {
      hint: 'Specify a branch, tag or commit. To compare with a file, use "overcast-cfn deploy --base".',
    });
  }
  throw shallowHint
    ? new UserError('InvalidOption', `${problem}, which is a shallow clone`, { hint: shallowHint })
    : new UserError('InvalidOption', problem, {
        hint: 'Specify a branch, tag or commit, such as origin/main or HEAD. You might need to fetch it first.',
      });
}

function findCommit(root: string, name: string): string | undefined {
  // On standard input, the name cannot be taken for an option.
  const answer = /^[^\0\r\n]+$/.test(name)
    ? runGit(root, ['cat-file', '--batch-check'], `${name}^{commit}\n`).stdout.toString()
    : '';
  return /^([0-9a-f]+) commit \d+\n$/.exec(answer)?.[1];
}

/**
 * Gives an empty directory the files of the revision and of its submodules, and makes that a
 * repository. A sparse checkout applies to the revision too.
 *
 * @throws UserError `InvalidOption` if the clone lacks a file that can define the project's stacks
 */
export function exportRevision(revision: Revision, target: string): ExportedRevision {
  const listing = readObjects(revision, ['ls-tree', '-r', '-z', revision.commit]);
  const all = listing.toString().split('\0').flatMap(parseTreeEntry);
  const isCheckedOut = createCheckoutTest(revision.root);
  const wanted = new Set(all.filter(({ path }) => isCheckedOut(path)));
  const absent = listMissingObjects(revision.root, revision.commit);
  const { intact, changed } = sortMissingFiles(
    revision.root,
    [...wanted].filter(({ id }) => absent.has(id)),
  );
  const missing = changed.map(({ path }) => path);
  const needed = missing.find((path) => path.startsWith(revision.prefix) && isDeployInput(path));
  if (needed !== undefined) throw createMissingObjectError(revision, `${needed} is missing`);
  const entries = [...wanted].filter(({ id }) => !absent.has(id));
  const skipped = all.filter((entry) => !wanted.has(entry)).map(({ path }) => path);
  createBaseRepository(revision, target, skipped);
  // With all directories in place first, nothing can be written through a link.
  for (const parent of new Set([...entries, ...intact].map(({ path }) => dirname(path)))) {
    mkdirSync(join(target, parent), { recursive: true });
  }
  for (const { path, mode, content } of intact) writeFile(join(target, path), mode, content);
  matchLineEndings(
    revision.root,
    target,
    new Map(intact.map((one) => [one.path, one.content.length])),
  );
  const files = addSizes(
    revision,
    entries.filter(({ mode }) => mode !== SUBMODULE),
  );
  // Like Git for Windows, which needs a privilege for links, write the target as a file.
  const isLink = ({ mode }: Blob): boolean =>
    mode === SYMBOLIC_LINK && process.platform !== 'win32';
  const links = [...readBlobs(revision, files.filter(isLink))].map(
    ([{ path }, content]) => [Buffer.from(content), join(target, path)] as const,
  );
  const write = (blobs: readonly Blob[]): void => {
    for (const [{ path, mode }, content] of readBlobs(revision, blobs))
      writeFile(join(target, path), mode, content);
    matchLineEndings(revision.root, target, new Map(blobs.map((one) => [one.path, one.bytes])));
  };
  const canWait = createDeferralTest(revision, target, links);
  const { now = [], later = [] } = Object.groupBy(
    files.filter((one) => !isLink(one)),
    (one) => (canWait(one) ? 'later' : 'now'),
  );
  write(now);
  const complete = deferBlobs(later, revision.root, target, write);
  const parts = entries
    .filter(({ mode }) => mode === SUBMODULE)
    .map((entry) => exportSubmodule(revision, entry, target));
  for (const [content, file] of links) if (!existsSync(file)) symlinkSync(content, file);
  return {
    paths: [...files, ...intact].map(({ path }) => path),
    links: [...links.map(([, file]) => file), ...parts.flatMap((part) => part.links)],
    submodules: parts.flatMap((part) => part.submodules),
    unavailable: parts.flatMap((part) => part.unavailable),
    missing,
    complete() {
      complete();
      for (const part of parts) part.complete?.();
    },
  };
}

/** A file can wait if the work tree probably has it too. Git reads its own files, and a link reads its target. */
function createDeferralTest(
  { root }: Revision,
  target: string,
  links: readonly (readonly [content: Buffer, file: string])[],
): (file: Blob) => boolean {
  if (!canDeferFiles()) return () => false;
  const listing = runGit(root, ['ls-tree', '-r', '-z', 'HEAD']).stdout.toString().split('\0');
  const current = new Map(listing.flatMap(parseTreeEntry).map(({ path, id }) => [path, id]));
  const linked = links.map(([content, file]) => resolve(dirname(file), content.toString()));
  return ({ path, id }) =>
    current.get(path) === id &&
    !basename(path).startsWith('.git') &&
    !linked.some((one) => isWithin(one, join(target, path)));
}

function writeFile(file: string, mode: string, content: Buffer): void {
  writeFileSync(file, content, { mode: mode === EXECUTABLE ? 0o777 : 0o666 });
}

/** Uses the submodule's current commit if its clone lacks the recorded one. */
function exportSubmodule(
  parent: Revision,
  { id, path }: TreeEntry,
  top: string,
): Pick<ExportedRevision, 'links' | 'submodules' | 'unavailable'> &
  Partial<Pick<ExportedRevision, 'complete'>> {
  const [root, target] = [join(parent.root, path), join(top, path)];
  mkdirSync(target, { recursive: true });
  for (const name of existsSync(join(root, '.git')) ? [id, 'HEAD'] : []) {
    const commit = findCommit(root, name);
    if (commit === undefined || listMissingObjects(root, commit).size > 0) continue;
    const { submodules, unavailable, ...part } = exportRevision(
      { ...parent, root, commit },
      target,
    );
    const own = commit === id ? [] : [root];
    return { ...part, submodules: [root, ...submodules], unavailable: [...own, ...unavailable] };
  }
  // If it is not checked out, neither version has it.
  const isEmpty = ignoreUnreadable(() => readdirSync(root))?.length === 0;
  return { links: [], submodules: [], unavailable: isEmpty ? [] : [root] };
}

function listMissingObjects(root: string, commit: string): ReadonlySet<string> {
  const tree = `${commit}^{tree}`;
  const { status, stdout } = runGit(root, ['rev-list', '--objects', '--missing=print', tree]);
  return new Set(status === 0 ? stdout.toString().match(/(?<=^\?)\w+$/gm) : [tree]);
}

/** Omits the paths that Git refuses to check out. */
function parseTreeEntry(line: string): readonly TreeEntry[] {
  const [, mode, id = '', path = ''] = /^(\d+) \w+ (\w+)\t(.+)$/s.exec(line) ?? [];
  const isUnsafe = path.split(/[/\\]/).some((name) => /^(\.\.?|\.git)$/i.test(name));
  return mode === undefined || isUnsafe ? [] : [{ mode, id, path }];
}

function formatIds(entries: readonly TreeEntry[]): string {
  return entries.map(({ id }) => `${id}\n`).join('');
}

function addSizes(revision: Revision, entries: readonly TreeEntry[]): readonly Blob[] {
  const query = ['cat-file', '--batch-check=%(objectsize)'];
  const sizes = readObjects(revision, query, formatIds(entries)).toString().split('\n');
  return entries.map((entry, index) => ({ ...entry, bytes: Number(sizes[index]) || 0 }));
}

function* readBlobs(revision: Revision, blobs: readonly Blob[]): Generator<[Blob, Buffer]> {
  for (const batch of splitBySize(blobs)) {
    const output = readObjects(revision, ['cat-file', '--batch'], formatIds(batch));
    let offset = 0;
    for (const blob of batch) {
      const header = `${blob.id} blob ${blob.bytes}\n`;
      const start = offset + header.length;
      if (output.toString('latin1', offset, start) !== header)
        throw createMissingObjectError(revision, `${blob.path} is missing`);
      yield [blob, output.subarray(start, start + blob.bytes)];
      offset = start + blob.bytes + 1;
    }
  }
}

function* splitBySize(blobs: readonly Blob[]): Generator<readonly Blob[]> {
  let batch: Blob[] = [];
  let bytes = 0;
  for (const blob of blobs) {
    batch.push(blob);
    bytes += blob.bytes;
    if (bytes < BATCH_BYTES) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}

function readObjects(revision: Revision, args: readonly string[], input?: string): Buffer {
  const { status, stdout, stderr } = runGit(revision.root, args, input);
  if (status !== 0) throw createMissingObjectError(revision, summarize(stderr));
  return stdout;
}

/** In a partial clone, Git downloads the files that it compares. */
export function formatDownloadCommand({ commit }: Revision): string {
  return `git diff --shortstat ${commit.slice(0, 12)}`;
}

function createMissingObjectError(revision: Revision, reason: string): UserError {
  const { name } = revision;
  return new UserError('InvalidOption', `--base: cannot read the files of ${name}: ${reason}`, {
    hint: `The command downloads nothing. In a partial clone, first run "${formatDownloadCommand(revision)}", which downloads them.`,
  });
}

function summarize(stderr: Buffer): string {
  return stderr.toString().trim().split('\n', 1).join('');
}

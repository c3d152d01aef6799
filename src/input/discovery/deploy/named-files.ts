// Finds the files that a command names, and decides whether one is missing.

import { posix } from 'node:path';
import { isDotenvFile, isMisspelling, memoize, memoizeWeakly } from '../../../base/common/index.ts';
import { existsSync, isOutside, resolve } from '../../../base/host/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import {
  listAllCommandPaths,
  listCommandPaths,
  listProjectCommands,
  listReceived,
  type ProjectCommand,
  readCommandFile,
} from '../commands/index.ts';
import { isInCheckout, isLeftOut } from '../files.ts';
import type { ProjectFiles } from '../model.ts';

export interface MissingFile {
  readonly paths: readonly string[];
  /** Whether an unread program may create it, or the command may mean another path. */
  readonly isDoubtful: boolean;
}

/** Commands and actions that create no template or parameter file, except through a redirection. */
const WRITES_NOTHING =
  /^((echo|printf|cat|jq|grep|cut|tr|head|tail|xargs|date|sleep|ls|pwd|dirname|basename|which|set|cfn-lint|yamllint|git (rev-parse|describe|log|diff)|docker (buildx|build|push|pull|tag|login)|sam (deploy|validate))( |$)|aws (?!.*(\bs3(api)? |--output-template))|aws s3 (cp|sync) [^-\s]\S* s3:|aws-actions\/|docker\/|actions\/(checkout$|setup-))/;
const REDIRECTION = /(?<![-=>2])>>?[ \t]*((?:\$\{\{.*?\}\}|[^\s;&|<>])+)/g;
const VARIABLE = /\$(\{\{.*?\}\}|\{.*?\}|\(.*?\)|\w+|@)|%\w+%/g;
export const TESTS_FILE = /(\[|\btest) +(! +)?-[defrs] |hashFiles|wildcard|Test-Path|\bexists?\b/i;
const PROGRAM = /\.([cm]?[jt]s|py|rb|go|(ba)?sh|ps1|bat|cmd|gradle|mk)$|(make|jenkins|just)file$/i;
const PROGRAMS_MAX = 2000;

/** Lists the paths that a word can mean. Like `deploy`, it lets the file system decide about case. */
export function listNamedPaths(
  command: ProjectCommand,
  written: string,
  files: ProjectFiles,
  listPaths: typeof listCommandPaths = listCommandPaths,
): readonly string[] {
  const path = written.replace(/^fileb?:\/\//, '');
  if (path === '' || path.includes('://')) return [];
  // On Windows, npm runs scripts with cmd.exe, which keeps backslashes.
  const text = command.file.endsWith('package.json') ? readCommandFile(files, command.file) : '';
  const original = text.split(/file:\/\/|[\s"=]/).find((one) => one.replaceAll('\\', '') === path);
  return listPaths(command, (original ?? path).replace(/\\+/g, '/')).map((one) =>
    toListedPath(one, files),
  );
}

/** Lists the parameter files that a command passes, wherever they are in the repository. */
export function listPassedFiles(
  { command, paths }: { readonly command: ProjectCommand; readonly paths: readonly string[] },
  files: ProjectFiles,
): readonly string[] {
  return paths.flatMap((written) => {
    const named = listNamedPaths(command, written, files, listAllCommandPaths).filter(
      (path) => !isDotenvFile(path),
    );
    const listed = named.find((path) => files.paths.includes(path));
    return listed ?? named.find((path) => isInCheckout(files, path)) ?? [];
  });
}

/** Returns the project's spelling of a path that this file system accepts. */
export function toListedPath(path: string, files: ProjectFiles): string {
  if (files.paths.includes(path) || !mayExist(path, files)) return path;
  const key = posix.normalize(path.replaceAll('\\', '/')).toLowerCase();
  return files.paths.find((other) => other.toLowerCase() === key) ?? path;
}

function mayExist(path: string, { directory }: ProjectFiles): boolean {
  const file = resolve(directory, path);
  return isOutside(file) || existsSync(file);
}

/** Whether a path leads nowhere, although a checkout would have such a file. */
export function isAbsent(path: string, files: ProjectFiles): boolean {
  return !mayExist(path, files) && !isLeftOut(files.directory, path);
}

/** Whether the file name of a path with unknown parts or wildcards can be that of `path`. */
export function matchesPath(written: string, path: string): boolean {
  const name = posix.basename(path);
  const [first = '', ...parts] = posix.basename(written).split(new RegExp(`[*${UNKNOWN}]`));
  if (parts.length === 0) return name === first;
  return name.startsWith(first) && name.endsWith(parts.at(-1) ?? '');
}

/** Lists the commands that can write files and name this one. */
const indexWriters = memoizeWeakly((commands: readonly ProjectCommand[]) => {
  const writers = commands.filter(mayWrite);
  return memoize((name: string): readonly ProjectCommand[] =>
    writers.filter(({ words, action }) =>
      [...words, ...Object.values(action?.inputs ?? {}).map(({ text }) => text)].some(
        (word, index) => word.includes(name) && !/^(-t$|--template)/.test(words[index - 1] ?? ''),
      ),
    ),
  );
});

const indexRedirections = memoizeWeakly((files: ProjectFiles) =>
  memoize((file: string): readonly string[] =>
    [...readCommandFile(files, file).matchAll(REDIRECTION)]
      .filter(([, target = '']) => !/GITHUB_|BASH_ENV/.test(target))
      .map(([, target = '']) => target.replace(VARIABLE, '*').replace(/["',)\]}]/g, '')),
  ),
);

/**
 * Whether a command that can write files names this one, or output is redirected to it.
 *
 * @param user - The command that reads the file. Without one, a redirection must state part of the name
 */
export function isWritten(
  path: string,
  user: ProjectCommand | undefined,
  files: ProjectFiles,
): boolean {
  const { commands } = listProjectCommands(files);
  if (indexWriters(commands)(posix.basename(path)).some((one) => one !== user)) return true;
  const scripts = commands
    .filter(({ entry }) => entry === (user?.entry ?? entry))
    .flatMap(({ entry, file }) => [entry.file, file]);
  return [...new Set(scripts)].some((file) =>
    indexRedirections(files)(file).some(
      (target) => (user || /\w/.test(posix.basename(target))) && matchesPath(target, path),
    ),
  );
}

export function mayWrite({ words, action }: ProjectCommand): boolean {
  const isOtherCheckout = action?.inputs['path'] ?? action?.inputs['repository'];
  return isOtherCheckout !== undefined || !WRITES_NOTHING.test(action?.name ?? words.join(' '));
}

/** Returns undefined if the file exists, is ignored, generated or handed over, or has an unknown path. */
export function findMissingFile(
  command: ProjectCommand,
  written: string,
  files: ProjectFiles,
): MissingFile | undefined {
  const paths = listNamedPaths(command, written, files);
  const [path] = paths;
  if (path === undefined || /[*?~$%{<:]/.test(path)) return undefined;
  if (!paths.every((one) => isAbsent(one, files)) || isWritten(path, command, files))
    return undefined;
  const received = paths.flatMap((one) => listReceived(command, one));
  if (received.some(({ origin, isNamed }) => isNamed || !isAbsent(origin, files))) return undefined;
  const text = readCommandFile(files, command.file);
  if (command.isConditional && TESTS_FILE.test(text)) return undefined;
  const { commands } = listProjectCommands(files);
  const earlier = commands.slice(0, commands.indexOf(command));
  const isDoubtful =
    written.includes(UNKNOWN) ||
    received.some(({ origin }) => findSimilarPath(origin, files) === undefined) ||
    earlier.some((one) => one.entry === command.entry && mayWrite(one)) ||
    (!(command.entry.file.startsWith('.github/') && command.directory) &&
      dependsOnCaller(command, written.replace(/^(fileb?:\/\/)?(\.+\/)*/, ''), files));
  return { paths: [...paths, ...received.map(({ origin }) => origin)], isDoubtful };
}

/** A compiler's output can differ from its source in the extension alone, so that is no misspelling. */
export function findSimilarPath(path: string, { paths }: ProjectFiles): string | undefined {
  const { dir, name, ext } = posix.parse(path);
  return paths.find((one) => {
    if (!one.startsWith(dir) || !one.endsWith(ext)) return false;
    const other = posix.parse(one);
    return other.dir === dir && other.ext === ext && isMisspelling(name, other.name);
  });
}

/** A user chooses the directory and the variables of a script, and can run a generator first. */
function dependsOnCaller(command: ProjectCommand, path: string, files: ProjectFiles): boolean {
  const name = posix.basename(path);
  const lines = readCommandFile(files, command.file).split('\n');
  if (!lines.some((line) => line.includes(name) && !/:-|\?=/.test(line.split(name)[0] ?? '')))
    return true;
  const isElsewhere = (one: string) => `/${one}`.endsWith(`/${path}`) || path.endsWith(`/${one}`);
  const isSample = (one: string) =>
    one.includes(posix.parse(name).name) && /[._-](example|sample|dist|te?mpl|j2)\b/.test(one);
  if (files.paths.some((one) => isElsewhere(one) || isSample(one))) return true;
  const programs = files.paths.filter((one) => PROGRAM.test(one) && one !== command.file);
  const mentions = (line: string) => line.includes(name) && !/--template|file:\/\//.test(line);
  return (
    programs.length > PROGRAMS_MAX ||
    programs.some((one) => files.read(one)?.split('\n').some(mentions))
  );
}

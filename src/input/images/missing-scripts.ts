// Finds the scripts that a command names, and that no instruction puts into the image.

import { posix } from 'node:path';
import { type ContextReader, readPackageScriptNames } from './build-context.ts';
import type { CopiedSource } from './line-endings.ts';
import type { MissingScript } from './profile.ts';
import { type ShellScript, UNKNOWN } from './shell.ts';

/** What the instructions of a stage do to its files. */
export interface StageFiles {
  readonly directory: string;
  /** Undefined once an instruction, or the base image, may have added any file. */
  readonly copies: readonly CopiedSource[] | undefined;
}

const SCRIPT = /^(\/|\.\/)?(\w[\w.-]*\/)*\w[\w.-]*\.([cm]?js|py|rb|sh)$/;
/** The directories of base images, and those into which packages are installed. */
const INSTALLED =
  /^\/(usr\/(?!src\/)|opt\/(?!app\/)|(s?bin|etc|lib|var)\/|[^/]*\.sh$)|\/(node_modules|venv|vendor|\.\w+)\//;
/** A pipeline may fill these directories of the build context before it builds the image. */
const GENERATED = /(^|\/)(dist|build|out|output|lib|bin|target|bundle|public|server|\.\w+)\//;
const MANIFESTS = ['package.json', 'requirements.txt', 'pyproject.toml', 'Pipfile', 'Gemfile'];
const USUAL_FOLDERS = ['', 'src', 'app', 'server'];
const ADDS_NO_SCRIPT =
  /^(ch(mod|own)|mkdir|rm|set|ap[kt]|apt-get|pip3?|(add)?(user|group)(add)?|npm (ci|i|install|cache)|(yarn|pnpm) install)( |$)/;
const INSTALL_HOOK = /^((pre|post)?install|(pre|post)?prepare|prepublish|prestart)$/;
const SCRIPTS_MAX = 20;

/** Whether a `RUN` instruction only installs packages or changes permissions. */
export function addsNoScript(text: string, { commands }: ShellScript): boolean {
  return (
    !/>|\s(-t|--target)\b/.test(text) &&
    commands.every(({ words }) => ADDS_NO_SCRIPT.test(words.join(' ')))
  );
}

/** @param words - What commands may run, relative to the image's working directory */
export function findMissingScripts(
  words: readonly string[],
  { directory, copies }: StageFiles,
  read: ContextReader,
): readonly MissingScript[] {
  const usesContext = copies?.some(({ source }) => source !== undefined);
  if (copies === undefined || !usesContext || directory.includes(UNKNOWN)) return [];
  const names = [...new Set(words)].filter((word) => word.length < 200 && SCRIPT.test(word));
  if (names.length === 0 || readPackageScriptNames(read).some((name) => INSTALL_HOOK.test(name)))
    return [];
  // A script that is found shows, like a manifest, that the directory is the one that the build uses.
  const isContext = names
    .slice(0, SCRIPTS_MAX)
    .some((name) =>
      copies.some((copy) => isFile(locateSource(posix.resolve(directory, name), copy, read), read)),
    );
  return names.slice(0, SCRIPTS_MAX).flatMap((name) => {
    const path = posix.resolve(directory, name);
    const absence = INSTALLED.test(path) ? undefined : findAbsence(path, copies, read, isContext);
    if (absence === undefined) return [];
    const folders = [directory, ...copies.map(({ destination }) => destination)];
    const found = folders
      .flatMap((folder) =>
        USUAL_FOLDERS.map((one) => posix.join(folder, one, posix.basename(path))),
      )
      .find((other) => copies.some((copy) => isFile(locateSource(other, copy, read), read)));
    return { name, path, isCertain: absence === 'not-copied', ...(found && { found }) };
  });
}

/** Returns undefined if the image may have the file. */
function findAbsence(
  path: string,
  copies: readonly CopiedSource[],
  read: ContextReader,
  isContext: boolean,
): 'not-copied' | 'not-in-context' | undefined {
  const sources = copies.flatMap((copy) => {
    const source = locateSource(path, copy, read);
    return source === undefined ? [] : { source, folder: copy.source ?? '' };
  });
  if (sources.length === 0) return 'not-copied';

  const isAbsent = sources.every(
    ({ source, folder }) =>
      source !== UNKNOWN &&
      !GENERATED.test(source) &&
      [source, source.replace(/js$/, 'ts')].every((file) => !isFile(file, read)) &&
      (isContext ||
        MANIFESTS.some((file) => isFile(file, read) || isFile(posix.join(folder, file), read))),
  );
  return isAbsent ? 'not-in-context' : undefined;
}

/** Returns the file of the build context that an instruction would copy to a path. */
function locateSource(
  path: string,
  { source, destination }: CopiedSource,
  read: ContextReader,
): string | undefined {
  if (destination.includes(UNKNOWN)) return UNKNOWN;
  const rest = posix.relative(destination, path);
  if (rest.startsWith('..')) return undefined;
  if (source === undefined || /[\uFFFD:]|\.t(ar|gz)\b/.test(source)) return UNKNOWN;
  if (/^(\.\/)?[\w.*-]*\*[\w.*-]*\.(json|txt|lock|toml|ya?ml)$/.test(source)) return undefined;
  if (/[*?[]/.test(source)) return UNKNOWN;
  if (rest === '' || rest === posix.basename(source)) {
    if (isFile(source, read)) return source;
    if (SCRIPT.test(source)) return UNKNOWN;
  }
  return isFile(source, read) ? undefined : posix.join('/', source, rest).slice(1);
}

function isFile(path: string | undefined, read: ContextReader): boolean {
  return path !== undefined && path !== UNKNOWN && read(path) !== undefined;
}

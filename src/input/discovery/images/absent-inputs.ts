// Decides whether an input of a build that is not in the project can still exist when the build runs.

import { posix } from 'node:path';
import {
  type Handover,
  listProjectCommands,
  listReceived,
  type ProjectCommand,
  readCommandFile,
} from '../commands/index.ts';
import {
  findSimilarPath,
  isAbsent,
  isWritten,
  mayWrite,
  TESTS_FILE,
} from '../deploy/named-files.ts';
import type { ProjectFiles } from '../model.ts';
import { SCRIPT, USUAL_OUTPUT } from './build-inputs.ts';
import { isDockerfile } from './dockerfiles.ts';

/** These create files that they do not name. */
const UNPACKS =
  /^(tar|unzip|rsync|git (clone|checkout|submodule)|(cp|mv) .*([*\uFFFD]|\/\.? ))|\bs3 |download|checkout|cache\b(?!-)/;
const WRITES = />|\b(cp|mv|ln|curl|wget|touch|tee|open)\b|\s-o\b|copy|writ|\bout|generat|dest/i;
/** A workflow with these can have files that no listed command creates. */
const UNREAD_STEPS =
  /workflow_call|shell: *["']?(pwsh|powershell|python|cmd|node)|type=local|docker .* (-o|--output)\b/;
const PROGRAMS_MAX = 2000;

/**
 * Returns `certain` if all steps from the checkout to the build are known and create no files, and
 * `likely` if nothing in the project appears to create this one. Otherwise it exists or may exist.
 */
export function judgeAbsence(
  path: string,
  context: string,
  command: ProjectCommand | undefined,
  files: ProjectFiles,
): 'certain' | 'likely' | undefined {
  // An ignore rule can apply only to a directory, or only to its content.
  if (!isAbsent(path, files) || !isAbsent(`${path}/_`, files)) return undefined;
  const absent = path
    .split('/')
    .map((_, end, all) => all.slice(0, end + 1).join('/'))
    .filter((one) => isAbsent(one, files));
  let { paths } = files;
  if (command !== undefined) {
    const { commands } = listProjectCommands(files);
    const { entry, file, directory, isConditional } = command;
    const earlier = commands
      .slice(0, commands.indexOf(command))
      .filter((one) => one.entry === entry);
    const writers = earlier.filter(mayWrite);
    if (
      (isConditional && TESTS_FILE.test(readCommandFile(files, file))) ||
      absent.some((one) => isWritten(one, command, files)) ||
      isReceived(path, command, files) ||
      writers.some(({ words, action }) => UNPACKS.test(action?.name ?? words.join(' ')))
    )
      return undefined;
    const isFresh =
      entry.file.startsWith('.github/') &&
      earlier.some(({ action }) => action?.name === 'actions/checkout');
    if (
      isFresh &&
      directory &&
      writers.length === 0 &&
      !UNREAD_STEPS.test(readCommandFile(files, entry.file))
    )
      return 'certain';
    // Only the build spec of an earlier stage can run before this one.
    if (entry.kind === 'buildspec' && writers.length === 0)
      paths = paths.filter((one) => /\.(ya?ml|sh)$/.test(one));
  }
  const isOutput =
    USUAL_OUTPUT.test(posix.relative(context, path)) || /[.-]lock\b|go\.sum$/.test(path);
  return isOutput ||
    hasGenerator(
      absent.map((one) => posix.basename(one)),
      { ...files, paths },
    )
    ? undefined
    : 'likely';
}

/** Whether another job hands over the path, or a file in it. */
function isReceived(path: string, command: ProjectCommand, files: ProjectFiles): boolean {
  const isInside = ({ to = '.', path: inner }: Handover) =>
    `${posix.join(to, inner)}/`.startsWith(`${path}/`);
  return (
    (command.received ?? []).some(isInside) ||
    listReceived(command, path).some(
      ({ origin }) => !isAbsent(origin, files) || !findSimilarPath(origin, files),
    )
  );
}

/** A command names its output on the same line. A program can name it anywhere. */
function hasGenerator(names: readonly string[], files: ProjectFiles): boolean {
  const programs = files.paths.filter(
    (one) => (SCRIPT.test(one) || /\.(go|rb)$/.test(one)) && !isDockerfile(one),
  );
  return (
    programs.length > PROGRAMS_MAX ||
    programs.some((one) => {
      const text = files.read(one) ?? '';
      const parts = /\.(ya?ml|json|md)$/.test(one)
        ? text.split('\n')
        : [text.replace(/^.*docker .*build .*/gm, '')];
      return parts.some((part) => names.some((name) => part.includes(name)) && WRITES.test(part));
    })
  );
}

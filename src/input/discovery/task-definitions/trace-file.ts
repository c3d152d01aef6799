// Finds the project's file from which a script makes the task definition that it registers.

import { posix } from 'node:path';
import { UNKNOWN } from '../../images/index.ts';
import { type ProjectCommand, readCommandFile } from '../commands/index.ts';
import { listNamedPaths, matchesPath } from '../deploy/named-files.ts';
import type { ProjectFiles } from '../model.ts';
import { countSharedFolders, keepBest } from '../path-words.ts';
import type { TracedFile } from './model.ts';

/** A simple command or a pipeline. A quoted text ends on its line. */
const STATEMENT = /(?:"[^"\n]*"|'[^'\n]*'|[^;&\n])+/g;
const WORD = /(?:"[^"]*"|'[^']*'|[^\s<>|])+|[<>|]/g;
const VARIABLE = /\$(\{\{.*?\}\}|\{.*?\}|\(\w+\)|\w+)/g;
const SUBSTITUTION = /(?:^|;)\s*s([^\w\s\\])((?:\\.|(?!\1)[^\\])+)\1/g;
/** The parts of a jq filter that set an image, or that delete what ECS does not accept. */
const HARMLESS_FILTER =
  /^\s*(del\([\s\w.,]*\)|\.|[^=]*\.image\)?\s*=[^=]*|\(?\.containerDefinitions\[\]|select\(.*\))\s*$/;
/** These programs and actions add nothing to a file that they name, or are followed. */
const KNOWN_STEP =
  /^(g?sed|envsubst|cat|cp|mv|tee|jq|echo|printf|ls|rm|grep|git|zip|aws|(aws-)?actions\/.*|.*\/.*(token|subst|replace).*)$/;
const DEPTH_MAX = 4;

/**
 * @param steps - The commands that run before the file is read
 * @param user - The command that reads it, unless a service does
 * @returns nothing for a file that does not come from the project, such as a download
 */
export function traceFile(
  written: string,
  steps: readonly ProjectCommand[],
  user: ProjectCommand | undefined,
  files: ProjectFiles,
): readonly TracedFile[] {
  const scripts = new Set([...steps, ...(user ? [user] : [])].map(({ file }) => file));
  const statements = [...scripts].flatMap((file) => listStatements(readCommandFile(files, file)));
  const trace = (
    name: string,
    edits: readonly string[][],
    seen: readonly string[],
  ): TracedFile[] => {
    const isIt = (word = '') => posix.basename(word) === posix.basename(name);
    const own = statements.filter((words) => words.some((word) => isIt(word)));
    const all = [...edits, ...own.filter((words) => words.some((word) => /^-\w*i/.test(word)))];
    const isRepeated = seen.length > DEPTH_MAX || seen.some((word) => isIt(word));
    const writers = isRepeated ? [] : own.filter((words) => isIt(findOutput(words)));
    if (writers.length === 0) {
      const other = findOtherProgram([name, ...seen], steps);
      return findFiles(name, user, files).map((path) => describeEdits(path, all, other));
    }
    return writers.flatMap((words) => {
      if (words.includes('describe-task-definition')) return [];
      const inputs = words.filter(
        (word) => /^[^-\s][^\s]*\.\w+$/.test(word) && word !== findOutput(words),
      );
      return inputs.flatMap((input) => trace(input, [...all, words], [...seen, name]));
    });
  };
  return trace(written.replace(/^fileb?:\/\//, ''), [], []);
}

function listStatements(script: string): readonly string[][] {
  const joined = script.replace(/\\\r?\n/g, ' ').replace(/^\s*#.*/gm, '');
  return (joined.match(STATEMENT) ?? []).map((statement) =>
    (statement.replace(/\$\{\{.*?\}\}/g, UNKNOWN).match(WORD) ?? []).map((word) =>
      word.replace(/"([^"]*)"|'([^']*)'|([^"']+)/g, (_, double, single, plain) =>
        single === undefined
          ? String(double ?? plain).replace(/\\.|\$[^/|#,\s]*/g, expandVariable)
          : single,
      ),
    ),
  );
}

function expandVariable(text: string): string {
  return text.startsWith('\\') ? text : text.replace(VARIABLE, UNKNOWN);
}

function findOutput(words: readonly string[]): string | undefined {
  const index = words.findLastIndex((word) => word === '>' || word === 'tee');
  if (index >= 0) return words[index + 1];
  return words.some((word) => word === 'cp' || word === 'mv') && !words.includes('s3')
    ? words.at(-1)
    : undefined;
}

/** A name with unknown parts stands for each task definition that it fits. */
function findFiles(
  name: string,
  user: ProjectCommand | undefined,
  files: ProjectFiles,
): readonly string[] {
  const named = user ? listNamedPaths(user, name, files) : [posix.normalize(name)];
  const exact = named.find((path) => files.paths.includes(path));
  if (exact !== undefined) return [exact];
  if (!/\w/.test(posix.parse(name).name) && !/\w/.test(posix.dirname(name))) return [];
  const folders = posix.dirname(name).match(/[\w-]+/g) ?? [];
  const fitting = files.paths.filter(
    (path) =>
      matchesPath(name, path) &&
      folders.every((folder) => path.includes(folder)) &&
      files.read(path)?.includes('containerDefinitions'),
  );
  return user ? keepBest(fitting, (path) => countSharedFolders(path, user.file)) : fitting;
}

function findOtherProgram(
  names: readonly string[],
  steps: readonly ProjectCommand[],
): string | undefined {
  const known = names.map((name) => posix.basename(name));
  return steps
    .filter(({ words, action }) =>
      [...words, ...Object.values(action?.inputs ?? {}).map(({ text }) => text)].some((word) =>
        known.includes(posix.basename(word)),
      ),
    )
    .map(({ words, action }) => action?.name ?? posix.basename(words[0] ?? ''))
    .find((program) => !KNOWN_STEP.test(program));
}

function describeEdits(
  path: string,
  statements: readonly string[][],
  otherProgram: string | undefined,
): TracedFile {
  const listArguments = (program: RegExp) =>
    statements.filter((words) => words.some((word) => program.test(word))).flat();
  const patterns = listArguments(/^g?sed$/).flatMap((word) =>
    [...word.matchAll(SUBSTITUTION)].map(([, , pattern = '']) => pattern),
  );
  const isLiteral = (pattern: string) => !/["*[\uFFFD]/.test(pattern);
  const filters = listArguments(/^jq$/).filter((word) => /^\s*(\(|\.[a-z]|del\()/.test(word));
  const imageEdits = [...patterns.filter((one) => !isLiteral(one)), ...filters].filter((one) =>
    /image|\.ecr\\?\./i.test(one),
  );
  const program =
    otherProgram ??
    (patterns.some((one) => !isLiteral(one) && !imageEdits.includes(one)) ? 'sed' : undefined) ??
    (filters.some((one) => !one.split('|').every((part) => HARMLESS_FILTER.test(part)))
      ? 'jq'
      : undefined);
  return {
    path,
    replaced: patterns.filter(isLiteral).map((one) => one.replaceAll('\\', '')),
    reimaged: imageEdits.map(
      (one) => /\[(\d+)\]|== *"([\w-]+)"/.exec(one)?.slice(1).join('') ?? '0',
    ),
    obstacle: program && `${program} can change it before it is registered`,
  };
}

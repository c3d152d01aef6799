// What a Dockerfile takes from its build context.

import { posix } from 'node:path';
import picomatch from 'picomatch';
import { type DockerfileInstruction, WILDCARDS_MAX } from '../../images/index.ts';

const COPY = /^(?:COPY|ADD)(?: --(?:chown|chmod|link)\S*)* (?!--)(.*)/;
const INSTRUCTION = /^(\w+)((?: --\S+)*) ?(.*)/;

/** Lists the literal sources of a stage and of those that it needs. BuildKit skips the other stages. */
export function listContextSources(
  instructions: readonly DockerfileInstruction[],
  target: string | undefined,
): readonly { readonly source: string; readonly line: number }[] {
  const needed = listNeededStages(instructions, target);
  return instructions.flatMap(({ text, line, stage }) => {
    const paths = COPY.exec(text)?.[1];
    if (paths === undefined || !needed.has(stage) || /<<|\\|\s#/.test(paths)) return [];
    const words = paths.match(/^\[\s*"/.test(paths) ? /"[^"]*"/g : /\S+/g) ?? [];
    return words
      .slice(0, -1)
      .map((word) => word.replace(/^"(.*)"$/, '$1'))
      .filter((word) => !/[$*?[\]{}%:'"<]/.test(word))
      .map((source) => ({ source, line }));
  });
}

function listNeededStages(
  instructions: readonly DockerfileInstruction[],
  target: string | undefined,
): ReadonlySet<string | undefined> {
  const stages = instructions
    .filter(({ text }) => text.startsWith('FROM '))
    .map(({ stage }) => stage);
  const needed = new Set([target ?? stages.at(-1)]);
  for (const { text, stage } of instructions.toReversed()) {
    if (!needed.has(stage)) continue;
    for (const [, name = ''] of text.matchAll(/(?:^FROM (?:--\S+ )*|[-,]from=)([^\s,]+)/g))
      needed.add(stages[Number(name)] ?? name.toLowerCase());
  }
  return needed;
}

/** A path or pattern that a build reads from its context. */
export interface ContextCopy {
  /** Without a leading or trailing slash. Empty for the whole context. */
  readonly source: string;
  /** Undefined if the pattern is not understood, so that it can match any path. */
  readonly pattern: RegExp | undefined;
  /** The absolute path in the stage, if it is known. */
  readonly destination?: string | undefined;
  readonly stage?: string | undefined;
}

/** Lists all that a build can read. Unlike `listContextSources`, it omits nothing that is in doubt. */
export function listCopies(
  instructions: readonly DockerfileInstruction[],
  target: string | undefined,
): readonly ContextCopy[] {
  const needed = listNeededStages(instructions, target?.toLowerCase());
  const stages = new Set(instructions.map(({ stage }) => stage));
  // A variable can select any stage.
  const needsAll = [...needed].some((name) => name?.includes('$')) && stages.size > 1;
  const directories = new Map<string, string>();
  const toCopy = (written: string, destination?: string): ContextCopy => {
    const source = posix.join('/', written).replace(/^\/|\/$/g, '');
    const pattern = source === '' ? /^/ : toSourcePattern(source);
    return { source, pattern: source.includes('$') ? undefined : pattern, destination };
  };
  return instructions.flatMap(({ text, stage }) => {
    const [, keyword, flags = '', rest = ''] = INSTRUCTION.exec(text) ?? [];
    const directory = followDirectory(directories, { text, stage });
    if (!needsAll && !needed.has(stage)) return [];
    if (/^(FROM .*onbuild|ONBUILD (COPY|ADD) )/i.test(text)) return toCopy('.');
    if (keyword === 'RUN')
      return (flags.match(/(?<=--mount=)\S+/g) ?? [])
        .filter((mount) => !/(^|,)(from=|type=(?!bind))/.test(mount))
        .map((mount) => toCopy(/(?:^|,)(?:source|src)=([^,]+)/.exec(mount)?.[1] ?? '.'));
    if ((keyword !== 'COPY' && keyword !== 'ADD') || flags.includes('--from=')) return [];
    if (rest.includes('\\')) return toCopy('.');
    const words = (rest.match(/^\[\s*"/.test(rest) ? /"[^"]*"/g : /"[^"]*"|\S+/g) ?? []).map(
      (word) => word.replace(/^(["'])(.*)\1$/, '$2'),
    );
    const last = words.pop() ?? '';
    const destination = posix.resolve(directory, last) + (/(^|\/)\.?$/.test(last) ? '/' : '');
    return words
      .filter((word) => !/^(<<|\w+:\/\/|git@)/.test(word))
      .map((word) => ({ ...toCopy(word, destination), stage }));
  });
}

/** Returns the working directory of a stage after an instruction, and records it. */
function followDirectory(
  directories: Map<string, string>,
  { text, stage }: Pick<DockerfileInstruction, 'text' | 'stage'>,
): string {
  const [, keyword, , rest = ''] = INSTRUCTION.exec(text) ?? [];
  if (keyword === 'FROM')
    directories.set(stage, directories.get(rest.split(' ')[0]?.toLowerCase() ?? '') ?? '/');
  const directory = directories.get(stage) ?? '/';
  if (keyword !== 'WORKDIR') return directory;
  const entered = posix.resolve(directory, rest.replaceAll('"', ''));
  directories.set(stage, entered);
  return entered;
}

/** Returns where the last stage copies a file of the context, and where its command starts. */
export function locateInImage(
  instructions: readonly DockerfileInstruction[],
  target: string | undefined,
  path: string,
): { readonly path: string; readonly workingDirectory: string } | undefined {
  const last = target?.toLowerCase() ?? instructions.at(-1)?.stage ?? '';
  const found = listCopies(instructions, target)
    .flatMap((copy) => (copy.stage === last && findImagePath(copy, path)) || [])
    .at(-1);
  const directories = new Map<string, string>();
  for (const instruction of instructions) followDirectory(directories, instruction);
  const workingDirectory = directories.get(last) ?? '/';
  return found === undefined || `${found}${workingDirectory}`.includes('$')
    ? undefined
    : { path: found, workingDirectory };
}

export function isCopied({ pattern }: ContextCopy, path: string): boolean {
  return pattern?.test(path) ?? true;
}

/** Returns where an instruction puts a file of the context. */
export function findImagePath(
  { pattern, destination }: ContextCopy,
  path: string,
): string | undefined {
  const matched = pattern?.exec(path)?.[0];
  if (matched === undefined || destination === undefined) return undefined;
  if (matched !== path) return posix.join(destination, path.slice(matched.length));
  return destination.endsWith('/') ? posix.join(destination, posix.basename(path)) : destination;
}

/** Matches what a source of `COPY` selects. Returns undefined for a pattern that is not understood. */
export function toSourcePattern(pattern: string): RegExp | undefined {
  if (/[[\\]/.test(pattern) || pattern.split(/\*+/).length > WILDCARDS_MAX + 1) return undefined;
  // Docker has no groups, alternatives or negation.
  const glob = pattern.replace(/[(){}!+@|"]/g, '\\$&');
  const { source } = picomatch.makeRe(glob, { dot: true, fastpaths: false });
  return new RegExp(source.replace(/\$$/, '(/|$$)'));
}

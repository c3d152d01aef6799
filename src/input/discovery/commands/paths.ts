import { posix } from 'node:path';
import { UNKNOWN } from '../../images/index.ts';
import type { ProjectCommand } from './model.ts';

/**
 * Lists the paths in the project that a path in a command can mean, starting with the most likely
 * one. They need not exist. An unknown start usually holds the directory of the script or the project.
 *
 * @param path - a word or an input of the command, or the end of one, such as what follows `file://`
 */
export function listCommandPaths(command: ProjectCommand, path: string): readonly string[] {
  return listAllCommandPaths(command, path).filter((one) => !/^\.\.(\/|$)/.test(one));
}

/** Also lists the paths that lead out of the project's directory. */
export function listAllCommandPaths(command: ProjectCommand, path: string): readonly string[] {
  if (path.startsWith('/')) return [];
  const isComputed = path.startsWith(UNKNOWN);
  const rest = isComputed ? `.${path.slice(1)}` : path;
  if (rest.includes(UNKNOWN) || (isComputed && !/^\.(\/|$)/.test(rest))) return [];
  const guessed = isComputed ? [posix.dirname(command.file), '.'] : [];
  const starts =
    isComputed && startsAtRoot(command, path) ? ['.'] : [...command.directories, ...guessed];
  const paths = starts.map((start) => posix.join(start, rest).replace(/(?<=.)\/$/, ''));
  return [...new Set(paths)];
}

function startsAtRoot({ words, origins, action }: ProjectCommand, path: string): boolean {
  const texts = words.map((text, index) => ({ text, origins: origins[index] ?? [] }));
  return [...texts, ...Object.values(action?.inputs ?? {})].some(
    (one) => one.text.endsWith(path) && one.origins.at(-1)?.kind === 'root',
  );
}

import { existsSync, realpathSync, statSync } from 'node:fs';
import { delimiter, isAbsolute, join, relative, resolve, sep } from 'node:path';

export interface ServerSearch {
  /** The absolute paths of the workspace folders. */
  readonly folders: readonly string[];
  readonly isTrusted: boolean;
  /** The setting `overcast-cfn.path`; empty if it is not set. */
  readonly configuredPath: string;
  /** The value of `PATH`. */
  readonly searchPath: string;
}

export interface ServerCommand {
  readonly command: string;
  readonly args: readonly string[];
  /** The `PATH` for the server. */
  readonly searchPath: string;
}

const SCRIPT = 'node_modules/overcast-cfn/bin/overcast-cfn.js';
const IS_WINDOWS = process.platform === 'win32';
// On Windows, npm's launcher needs a shell. A global installation has the package beside it.
const ON_PATH = IS_WINDOWS ? SCRIPT : 'overcast-cfn';
const NODE = IS_WINDOWS ? 'node.exe' : 'node';

/**
 * Finds overcast-cfn at the configured path, in the project or on the `PATH`, in that order. Never
 * returns a program or a `PATH` entry that an untrusted workspace contains.
 */
export function findServer(search: ServerSearch): ServerCommand | { readonly problem: string } {
  const { folders, isTrusted, configuredPath } = search;
  const isAllowed = (path: string) =>
    isTrusted || (isAbsolute(path) && !folders.some((folder) => contains(folder, path)));
  const directories = search.searchPath.split(delimiter).filter(isAllowed);
  const searchPath = directories.join(delimiter);
  const listOnPath = (name: string) => directories.filter(isAbsolute).map((one) => join(one, name));
  const findProgram = (files: readonly string[]) => files.filter(isFile).find(isAllowed);

  const candidates = configuredPath
    ? [resolve(folders[0] ?? sep, configuredPath)]
    : [...folders.map((folder) => join(folder, SCRIPT)), ...listOnPath(ON_PATH)];
  const program = findProgram(candidates);
  if (program === undefined) return { problem: describeProblem(candidates, configuredPath) };
  if (!program.endsWith('.js')) return { command: program, args: [], searchPath };
  const node = findProgram(listOnPath(NODE));
  return node === undefined
    ? { problem: 'overcast-cfn needs Node.js 26 or later. Add "node" to the PATH of VS Code.' }
    : { command: node, args: [program], searchPath };
}

function describeProblem(candidates: readonly string[], configuredPath: string): string {
  if (candidates.some(isFile)) {
    return 'overcast-cfn is inside this workspace, so it does not run in Restricted Mode. Trust the workspace, or install overcast-cfn outside it.';
  }
  return configuredPath
    ? 'The setting "overcast-cfn.path" does not name a file. Correct it, or remove it.'
    : 'overcast-cfn was not found. Install it in the project or on the PATH, or set "overcast-cfn.path".';
}

/** Also true if a symbolic link leads into the folder, or out of it. */
function contains(folder: string, path: string): boolean {
  const listForms = (one: string) => (existsSync(one) ? [one, realpathSync(one)] : [one]);
  return listForms(folder)
    .flatMap((from) => listForms(path).map((to) => relative(from, to)))
    .some((steps) => !isAbsolute(steps) && steps.split(sep)[0] !== '..');
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

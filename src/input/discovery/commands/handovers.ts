// Decides whether a job gets a file from another job.

import { posix } from 'node:path';
import { type JsonValue, matchesWildcard } from '../../../base/common/index.ts';
import type { ProjectCommand } from './model.ts';
import { toText } from './sources.ts';

/** Stands for a handover whose paths are not known. */
export const ANY_PATH = '**';

export interface ReceivedFile {
  /** Its path in the job that saves it. */
  readonly origin: string;
  /** Whether that job states this very path, instead of a directory or a pattern. */
  readonly isNamed: boolean;
}

/** Reads one path or a list of them. A variable or an unknown part becomes a wildcard. */
export function listPatterns(value: JsonValue | undefined): readonly string[] {
  return [value ?? []].flat(2).map((one) =>
    posix
      .normalize(toText(one).replace(/^\$\{?CI_PROJECT_DIR\b\}?/, '.'))
      .replace(/\$?\{.*?\}|\$\w+|<<.*?>>|\[.*?\]|\?|[^ -~\p{L}]+/gu, '*')
      .replace(/\/$/, ''),
  );
}

/** Lists the ways in which a path of the project can have reached the job of a command. */
export function listReceived({ received = [] }: ProjectCommand, file: string): ReceivedFile[] {
  return received.flatMap(({ path, from = '.', to = '.' }) => {
    if (to !== '.' && !file.startsWith(`${to}/`)) return [];
    const inner = to === '.' ? file : file.slice(to.length + 1);
    const origin = posix.join(from, inner);
    return includesPath(path, inner) ? { origin, isNamed: path === inner } : [];
  });
}

/** A wildcard can also match several folders, and a directory includes its content. */
function includesPath(pattern: string, path: string): boolean {
  return pattern === '.' || matchesWildcard(`${pattern}/*`.replaceAll('**/', '*'), `${path}/`);
}

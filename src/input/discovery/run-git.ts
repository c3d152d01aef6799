// Runs Git so that it downloads nothing and starts no program that a repository configures.

import { spawnSync } from 'node:child_process';
import { devNull } from 'node:os';
import { dirname } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import { resolve } from '../../base/host/index.ts';

/** @throws UserError `InvalidOption` if Git cannot be started */
export function runGit(directory: string, args: readonly string[], input = '') {
  // A hook inherits these, and they would make any directory the top of the work tree.
  const { GIT_DIR, GIT_WORK_TREE, GIT_INDEX_FILE, GIT_COMMON_DIR, ...inherited } = process.env;
  const { error, ...result } = spawnSync(
    'git',
    ['-C', resolve(directory), '-c', 'core.fsmonitor=', '-c', `core.hooksPath=${devNull}`, ...args],
    {
      // Windows searches the working directory for programs.
      cwd: dirname(process.execPath),
      // A partial clone would otherwise fetch missing objects, with the commands in its settings.
      env: {
        ...inherited,
        GIT_NO_LAZY_FETCH: '1',
        GIT_ALLOW_PROTOCOL: '',
        GIT_OPTIONAL_LOCKS: '0',
      },
      input,
      maxBuffer: Number.POSITIVE_INFINITY,
    },
  );
  // Git closes its input if it fails early, and the status says why.
  if (error === undefined || result.status !== null) return result;
  throw new UserError('InvalidOption', `--base: cannot run Git (${error.message})`, {
    hint: 'Install Git and add it to the PATH, or compare two templates with "overcast-cfn deploy --base".',
    cause: error,
  });
}

/** Splits the output of a command at a separator. A query without an answer has no items. */
export function queryGit(directory: string, args: readonly string[], separator = '\n'): string[] {
  return runGit(directory, args).stdout.toString().split(separator).filter(Boolean);
}

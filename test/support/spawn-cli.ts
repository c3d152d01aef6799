// A test that imports this file needs the CLI bundle, which takes seconds to build after each edit.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { type CliResult, ENV, overcastJson } from './command.ts';
import { ROOT } from './root.ts';
import { HANG_LIMIT_MS } from './time-limits.ts';

/** Runs the bundled CLI in a new process. */
export function spawnCli(
  argv: readonly string[],
  cwd = ROOT,
  env: NodeJS.ProcessEnv = {},
): CliResult {
  const bin = join(ROOT, 'bin/overcast-cfn.js');
  const { status, stdout, stderr } = spawnSync(process.execPath, [bin, ...argv], {
    cwd,
    encoding: 'utf8',
    env: { ...ENV, ...env },
    timeout: HANG_LIMIT_MS,
  });
  return { code: status, stdout, stderr };
}

export const spawnCliJson = (argv: readonly string[], cwd = ROOT) =>
  overcastJson(argv, cwd, spawnCli);

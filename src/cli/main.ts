import type { LoadApp } from './app.ts';
import { EXIT_INVALID } from './exit-codes.ts';
import { formatMainHelp } from './main-help.ts';
import { createProcessTerminal, type Terminal } from './terminal.ts';
import { readPackageVersion } from './version.ts';

const HELP_ARGS = ['--help', '-h', 'help'];

/**
 * The CLI entry point. Commands load lazily so that `--version` and `--help` stay fast.
 *
 * @param argv - the arguments after the program name
 * @returns the exit code (`docs/reference/cli.md`); never rejects
 */
export async function main(
  argv: readonly string[],
  terminal: Terminal = createProcessTerminal(),
  loadApp?: LoadApp,
): Promise<number> {
  if (argv[0] === '--version' || argv[0] === '-V') {
    terminal.stdout.write(`${readPackageVersion()}\n`);
    return 0;
  }
  if (argv.length === 0 || (argv.length === 1 && HELP_ARGS.includes(argv[0] ?? ''))) {
    const isRequested = argv.length > 0;
    const { localizeCommands } = await import('./invocation.ts');
    terminal[isRequested ? 'stdout' : 'stderr'].write(
      localizeCommands(formatMainHelp(argv[0] === '-h'), terminal),
    );
    return isRequested ? 0 : EXIT_INVALID;
  }
  const { runCli } = await import('./run.ts');
  return runCli(argv, terminal, {
    loadApp: loadApp ?? (() => import('../features/index.ts')),
    loadValidate: loadApp ?? (() => import('../features/stacks/validate.ts')),
  });
}

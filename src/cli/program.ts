import { Command } from 'commander';
import type { CliContext } from './app.ts';
import { addCheckCommand } from './check-command.ts';
import { localizeCommands } from './invocation.ts';
import { formatMainHelp } from './main-help.ts';
import { addMfaPrompt } from './mfa-prompt.ts';
import { normalizePathArguments } from './path-arguments.ts';
import { addDeployCommand } from './stack-commands.ts';
import { readPackageVersion } from './version.ts';

/** Creates the program with only `deploy` and `check`. */
export function createProgram(context: CliContext): Command {
  const { stdout, stderr } = context.terminal;
  const program = new Command('overcast-cfn')
    .version(readPackageVersion(), '-V, --version')
    .helpOption('-h, --help', 'Show help')
    .exitOverride()
    .hook('preAction', (_, command) => addMfaPrompt(command, context.terminal))
    .hook('preAction', (_, command) => normalizePathArguments(command))
    .configureHelp({ minWidthToWrap: 30 })
    .showHelpAfterError(' hint: Run the command with --help for usage.')
    .configureOutput({
      writeOut: (text) => stdout.write(localizeCommands(text, context.terminal)),
      writeErr: (text) => stderr.write(localizeCommands(text, context.terminal)),
      getOutHelpWidth: () => stdout.columns,
      getErrHelpWidth: () => stderr.columns,
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    });
  program.helpInformation = () => formatMainHelp();
  addDeployCommand(program, context);
  if (context.argv[0] !== 'deploy') addCheckCommand(program, context);
  return program;
}

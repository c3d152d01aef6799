import { Command } from 'commander';
import type { CliContext } from './app.ts';
import { addCdkCommands } from './cdk-commands.ts';
import { addCheckCommand } from './check-command.ts';
import { addCompletionCommand } from './completion-command.ts';
import { addExplainCommand } from './explain-command.ts';
import { localizeCommands } from './invocation.ts';
import { addLspCommand } from './lsp-command.ts';
import { formatMainHelp } from './main-help.ts';
import { addMcpCommand } from './mcp-command.ts';
import { addMfaPrompt } from './mfa-prompt.ts';
import { addMigrateCommands } from './migrate-commands.ts';
import { normalizePathArguments } from './path-arguments.ts';
import { addDoctorCommand, addExecCommand, addQueryCommands } from './query-commands.ts';
import { addServeCommand } from './serve-command.ts';
import {
  addDeleteCommand,
  addDeployCommand,
  addDiffCommand,
  addRollbackCommands,
  addValidateCommand,
} from './stack-commands.ts';
import { readPackageVersion } from './version.ts';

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
  // Defining the options of all commands takes several milliseconds of the most common run.
  if (context.argv[0] === 'deploy') return program;
  addCheckCommand(program, context);
  if (context.argv[0] === 'check') return program;
  addDeleteCommand(program, context);
  addRollbackCommands(program, context);
  addDiffCommand(program, context);
  addValidateCommand(program, context);
  addCdkCommands(program, context);
  addExplainCommand(program, context);
  addQueryCommands(program, context);
  addExecCommand(program, context);
  addServeCommand(program, context);
  addLspCommand(program, context);
  addMcpCommand(program, context);
  addMigrateCommands(program, context);
  addDoctorCommand(program, context);
  addCompletionCommand(program, context);
  return program;
}

import { type Command, Option } from 'commander';
import type { CliContext } from './app.ts';
import { COMMANDS } from './main-help.ts';

export function addLspCommand(program: Command, context: CliContext): void {
  program
    .command('lsp')
    .description(`${COMMANDS.lsp[1]}.`)
    .option('--stdio', 'Use standard input and output, which is the only transport')
    // vscode-languageserver reads this option itself, and exits when that process has ended.
    .addOption(new Option('--clientProcessId <id>').hideHelp())
    .addHelpText('after', '\nExample:\n  overcast-cfn lsp --stdio')
    .action(async () => {
      const { startServer } = await import('./lsp/server.ts');
      startServer(context.terminal.getStreams());
    });
}

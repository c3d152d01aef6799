import type { Command } from 'commander';
import type { CliContext } from './app.ts';
import { COMMANDS } from './main-help.ts';

const DETAILS = `
An MCP client starts this command, and talks to it on standard input and output.
The tools are check, explain_evidence and explain_finding. They change no file
and read no AWS account. By default, check runs the "app" command of each
cdk.json.

Example:
  overcast-cfn mcp infra`;

export function addMcpCommand(program: Command, context: CliContext): void {
  program
    .command('mcp')
    .description(`${COMMANDS.mcp[1]}.`)
    .argument('[directory]', 'Directory of the project, which the tools cannot leave', '.')
    .option('--no-synth', 'Read CDK apps from their existing assemblies, and run no program')
    .addHelpText('after', DETAILS)
    .action(async (directory: string, { synth }: { synth: boolean }) => {
      const { runMcp } = await import('./mcp/run-mcp.ts');
      await runMcp(directory, synth, context);
    });
}

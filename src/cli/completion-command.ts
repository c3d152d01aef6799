import { Argument, type Command } from 'commander';
import type { CliContext } from './app.ts';
import { COMMANDS } from './main-help.ts';

const SETUP_HELP = `
Add one of these lines to the shell's startup file:
  source <(overcast-cfn completion bash)
  source <(overcast-cfn completion zsh)    # after compinit
  overcast-cfn completion fish | source`;

export function addCompletionCommand(program: Command, { terminal }: CliContext): void {
  program
    .command('completion')
    .description(`${COMMANDS.completion[1]}.`)
    .addArgument(new Argument('<shell>', 'The shell').choices(['bash', 'zsh', 'fish']))
    .addHelpText('after', SETUP_HELP)
    .action(async (shell: 'bash' | 'zsh' | 'fish') => {
      const { formatCompletion } = await import('./completion-scripts.ts');
      terminal.stdout.write(formatCompletion(program, shell));
    });
}

import { type Command, Option } from 'commander';
import type { CliContext } from './app.ts';
import type { ServeFlags } from './flags.ts';
import { COMMANDS } from './main-help.ts';
import { createIntegerParser, parseSpeedOption } from './option-values.ts';
import { addCommonOptions, addKubernetesOptions } from './options.ts';

export function addServeCommand(program: Command, context: CliContext): void {
  const runtime = new Option('--runtime <kind>', 'Runtime for ECS tasks');
  const command = program
    .command('serve')
    .description(`${COMMANDS.serve[1]}.`)
    .option(
      '--port <n>',
      'Port on 127.0.0.1, or 0 for a free one',
      createIntegerParser('--port', 0),
      4566,
    )
    .addOption(runtime.choices(['simulation', 'docker', 'kubernetes']).default('simulation'))
    .option('--speed <factor>', 'Simulated seconds per second (default: 60)', parseSpeedOption)
    .addHelpText('after', '\nExample:\n  overcast-cfn serve --port 0 --speed 600');
  addCommonOptions(addKubernetesOptions(command)).action(async () => {
    const { runServe } = await import('./run-serve.ts');
    await runServe(command.opts<ServeFlags>(), context);
  });
}

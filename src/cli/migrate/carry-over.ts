import { addLiveOptions, type LiveFlags, type MigrateSubcommand } from './subcommand.ts';

interface CarryOverFlags extends LiveFlags {
  readonly manifest: string;
  readonly decisions?: string;
  readonly record?: boolean;
}

export const carryOverCommand: MigrateSubcommand = {
  name: 'carry-over',
  summary: 'Write the Terraform patch that gives ECS what App Runner runs now',
  example: '--manifest rebuild/manifest.json',
  configure: (command) =>
    addLiveOptions(
      command
        .addHelpText(
          'after',
          '\nThis command deploys nothing. Run the carry-over step that "migrate status" prints.',
        )
        .requiredOption('--manifest <file>', 'Manifest of the rebuild')
        .option('--decisions <file>', 'Your answers for a new start command or secret')
        .option('--record', 'After the apply, record the revisions that it registered'),
    ),
  async run(command) {
    const { runCarryOver } = await import('../../features/migrate/commands/amend/carry-over.ts');
    return runCarryOver(command.opts<CarryOverFlags>());
  },
};

import type { MigrateSubcommand } from './subcommand.ts';

export const updateRunbookCommand: MigrateSubcommand = {
  name: 'update-runbook',
  summary: 'Update the runbook of a rebuild that an earlier release generated',
  example: '--manifest rebuild/manifest.json',
  configure: (command) => command.requiredOption('--manifest <file>', 'Manifest of the rebuild'),
  async run(command) {
    const { runUpdateRunbook } = await import('../../features/migrate/commands/update-runbook.ts');
    return runUpdateRunbook(command.opts<{ readonly manifest: string }>());
  },
};

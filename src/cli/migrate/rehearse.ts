import type { MigrateSubcommand } from './subcommand.ts';

export const rehearseCommand: MigrateSubcommand = {
  name: 'rehearse',
  summary: 'Simulate a rebuild and its rollback, without Terraform or AWS',
  example: '--manifest rebuild/manifest.json --scenario scenario.yml',
  configure: (command) => command.requiredOption('--manifest <file>', 'Manifest of the rebuild'),
  async run(command) {
    const { runRehearse } = await import('../../features/migrate/commands/rehearse.ts');
    const { manifest, scenario } = command.opts<{ manifest: string; scenario?: string }>();
    return runRehearse({ manifest, ...(scenario !== undefined && { scenario }) });
  },
};

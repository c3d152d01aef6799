import type { MigrateSubcommand } from './subcommand.ts';

export const reportCommand: MigrateSubcommand = {
  name: 'report',
  summary: 'Report the fate of each resource, the blockers and the decisions to make',
  example: 'inventory.json',
  configure: (command) =>
    command
      .argument('<inventory>', 'Output of migrate inventory')
      .option('--out <dir>', 'Directory for the report and the decisions template', '.'),
  async run(command) {
    const { runReport } = await import('../../features/migrate/commands/report.ts');
    const [inventory = ''] = command.args;
    return runReport({ inventory, out: command.opts<{ readonly out: string }>().out });
  },
};

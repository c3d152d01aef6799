import { parseStep } from './check.ts';
import type { MigrateSubcommand } from './subcommand.ts';

interface ScopeFlags {
  readonly manifest: string;
  readonly phase: string;
  readonly out: string;
}

export const scopeCommand: MigrateSubcommand = {
  name: 'scope',
  summary: 'Limit the plan of a rollback phase to what the phase changes',
  example: 'plan.json --phase worker-off --rollback --manifest rebuild/manifest.json --out scope',
  configure: (command) =>
    command
      .argument('[plan]', 'A targeted plan, whose other changes the override file ignores')
      .requiredOption('--manifest <file>', 'Manifest of the rebuild')
      .requiredOption('--phase <name>', 'A phase of the rollback')
      .option('--step <number>', 'Step of the cutover phase', parseStep)
      .option('--rollback', 'Select the reverse of the phase')
      .requiredOption('--out <dir>', 'Directory for the -target options and the override file'),
  async run(command) {
    const { runScope } = await import('../../features/migrate/commands/scope.ts');
    return runScope({ ...command.opts<ScopeFlags>(), file: command.args[0] });
  },
};

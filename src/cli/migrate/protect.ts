import { UserError } from '../../base/common/index.ts';
import type { MigrateSubcommand } from './subcommand.ts';

interface ProtectFlags {
  readonly manifest: string;
  readonly generated?: string;
  readonly state?: string;
}

export const protectCommand: MigrateSubcommand = {
  name: 'protect',
  summary: 'Protect the data of an adopted root, and keep its private values out of Git',
  example: '--manifest adopt/manifest.json --state adopt/work/state.json',
  configure: (command) =>
    command
      .requiredOption('--manifest <file>', 'Manifest of the adoption')
      .option('--generated <file>', 'Configuration that Terraform generated, before the import')
      .option('--state <file>', 'Output of "terraform state pull", after the import'),
  async run(command) {
    const { manifest, generated, state } = command.opts<ProtectFlags>();
    const { runProtectData, runProtectValues } = await import(
      '../../features/migrate/commands/protect.ts'
    );
    if (generated && !state) return runProtectValues(manifest, generated);
    if (state && !generated) return runProtectData(manifest, state);
    throw new UserError('InvalidOption', 'Specify exactly one of --generated and --state', {
      hint: 'Use --generated before the import, and --state after it.',
    });
  },
};

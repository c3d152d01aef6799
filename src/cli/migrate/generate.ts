import { Option } from 'commander';
import { UserError } from '../../base/common/index.ts';
import { addLiveOptions, type LiveFlags, type MigrateSubcommand } from './subcommand.ts';

const STAGES = ['rebuild', 'new-host', 'cutover', 'worker-on', 'taskdef-off', 'end'] as const;

interface GenerateFlags extends LiveFlags {
  readonly mode?: 'adopt' | 'rebuild';
  readonly decisions?: string;
  readonly stage?: (typeof STAGES)[number];
  readonly evidence?: string;
  readonly retire?: boolean;
  readonly out?: string;
}

const RETIREMENT = {
  key: 'retirement_unavailable',
  message:
    'The deletion of an App Runner service cannot be undone, and its steps have not been tested on AWS. No option generates them.',
  hint: '"migrate retire-evidence" shows whether anything still uses the service. If you delete it yourself after the hand-over step, "migrate status" names the steps that end the migration.',
};

export const generateCommand: MigrateSubcommand = {
  name: 'generate',
  summary: 'Write the Terraform configuration and the runbook of an adoption or a rebuild',
  example: 'inventory.json --out adopt',
  configure: (command) =>
    addLiveOptions(
      command
        .argument('[inventory]', 'Output of "migrate inventory"')
        .addOption(
          new Option('--mode <mode>', 'Adopt in place (the default), or rebuild on ECS').choices([
            'adopt',
            'rebuild',
          ]),
        )
        .option('--decisions <file>', 'Your answers for a rebuild')
        .addOption(
          new Option(
            '--stage <stage>',
            'Add the next phases to a rebuild, or its end after App Runner is deleted',
          ).choices(STAGES),
        )
        .option(
          '--evidence <file>',
          'Output of "migrate verify-cutover" that each stage but "end" needs',
        )
        .option('--retire', 'Explain why the deletion of the App Runner service is not generated')
        .option('--out <dir>', 'Directory for the files (default: "adopt" or "rebuild")'),
    ),
  async run(command) {
    const { stage, evidence, decisions, retire, ...flags } = command.opts<GenerateFlags>();
    const { mode = stage ? 'rebuild' : 'adopt', out = mode } = flags;
    const [inventory] = command.args;
    if (retire) return { blockers: [RETIREMENT], summary: [], details: {} };
    if (stage === 'end') {
      if (mode !== 'rebuild' || (inventory ?? evidence ?? decisions) !== undefined)
        throw reject('--stage end takes no inventory, --evidence, --decisions or --mode adopt');
      const { runGenerateEnd } = await import('../../features/migrate/commands/ending.ts');
      return runGenerateEnd({ ...flags, out });
    }
    const loadRebuild = () => import('../../features/migrate/commands/generate-rebuild.ts');
    if (stage && evidence && mode === 'rebuild' && inventory === undefined)
      return (await loadRebuild()).runGenerateStage({ ...flags, stage, evidence, decisions, out });
    if (stage !== undefined || evidence !== undefined)
      throw reject('--stage and --evidence go together, without an inventory or --mode adopt');
    if (inventory === undefined) throw reject('The inventory file is missing');
    if (mode === 'rebuild')
      return (await loadRebuild()).runGenerateOrAmend({ ...flags, inventory, decisions, out });
    if (decisions !== undefined) throw reject('--decisions needs --mode rebuild');
    const { runGenerateAdoption } = await import(
      '../../features/migrate/commands/generate-adoption.ts'
    );
    return runGenerateAdoption({ inventory, out });
  },
};

function reject(message: string): UserError {
  return new UserError('InvalidOption', message, {
    hint: 'Specify "inventory.json", "inventory.json --mode rebuild --decisions <file>", "--stage <stage> --evidence <file>", or "--stage end".',
  });
}

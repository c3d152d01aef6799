import { UserError } from '../../base/common/index.ts';
import type { WeightPair } from '../../features/migrate/index.ts';
import { createDurationParser } from '../option-values.ts';
import { addLiveOptions, type LiveFlags, type MigrateSubcommand } from './subcommand.ts';

interface Flags extends LiveFlags {
  readonly manifest: string;
  readonly step: string;
  readonly wait?: number;
}

function parseWeights(text: string): WeightPair {
  const [, appRunner, ecs] = /^(\d{1,3}),(\d{1,3})$/.exec(text) ?? [];
  if (ecs !== undefined) return [Number(appRunner), Number(ecs)];
  throw new UserError('InvalidOption', `--weights "${text}" is not a pair of weights`, {
    hint: 'Specify the weights of App Runner and ECS, such as 90,10.',
  });
}

export const verifyCutoverCommand: MigrateSubcommand = {
  name: 'verify-cutover',
  summary: 'Check one step of a rebuild against the live account',
  example: '--manifest rebuild/manifest.json --step ready --wait 15m',
  configure: (command) =>
    addLiveOptions(
      command
        .requiredOption('--manifest <file>', 'Manifest of the rebuild')
        .requiredOption(
          '--step <name>',
          'pre-create, cert-requested, created, new-host, ready, converted, shift, taskdef-on, worker-off, worker-on, live-revision, taskdef-off, drained or rolled-back',
        )
        .option('--rollback', 'Check the reverse of the step')
        .option(
          '--wait <duration>',
          'Wait while the step is in progress',
          createDurationParser('--wait'),
        )
        .option('--state <file>', 'Output of "terraform state pull"')
        .option('--plan <file>', 'The applied plan, from "terraform show -json"')
        .option('--weights <pair>', 'Expected weights of App Runner and ECS', parseWeights)
        .option('--confirm-idle', 'Confirm that no background job is in flight')
        .option('--confirm-url-loss', 'Confirm that clients of the new host name lose it'),
      'dns',
      'tls',
    ),
  async run(command, { terminal }) {
    const { runVerifyCutover } = await import('../../features/migrate/commands/verify-cutover.ts');
    const { qualifyEmergencyHints } = await import(
      '../../features/migrate/commands/emergency-warning.ts'
    );
    const { wait, ...flags } = command.opts<Flags>();
    const note = (line: string) => terminal.stderr.write(`${line}\n`);
    const report = await runVerifyCutover({ ...flags, waitMs: wait, note });
    return qualifyEmergencyHints(report, flags.manifest);
  },
};

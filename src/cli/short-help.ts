// Builds the help of `-h`, which fits one screen.

import type { Command } from 'commander';

const SHARED = ['--output', '--verbose'];
const TEMPLATE = [
  '--stack-name',
  '--parameter-overrides',
  '--parameters-file',
  '--invent',
  '--context',
];
/** The options that most runs need. Commands that are not listed have a short help anyway. */
const COMMON_OPTIONS: { readonly [command: string]: readonly string[] } = {
  deploy: [
    ...TEMPLATE,
    '--runtime',
    '--test',
    '--dockerfile',
    '--image',
    '--base',
    '--from-aws',
    '--strict',
    '--apply',
    '--watch',
    '--in-place',
  ],
  check: [
    '--base',
    '--only-new',
    '--strict',
    '--environment',
    '--parameter-overrides',
    '--context',
    '--runtime',
    '--from-aws',
    '--ignore',
    '--apply',
    '--report',
  ],
  explain: [
    '--evidence',
    '--template',
    '--from-aws',
    '--profile',
    '--region',
    '--service',
    '--watch',
    '--apply',
  ],
  diff: [...TEMPLATE, '--fail', '--fail-on'],
  validate: [...TEMPLATE, '--fail-on'],
  delete: ['--dry-run', '--retain-resources'],
  destroy: ['--all', '--app', '--context'],
  rollback: [],
  'continue-rollback': ['--resources-to-skip'],
};

/** Makes a command's help list only its common options. */
export function shortenHelp(command: Command): void {
  command.configureHelp({ ...command.configureHelp(), subcommandTerm: (one) => one.name() });
  const common = COMMON_OPTIONS[command.name()];
  if (common === undefined) return;
  for (const option of command.options)
    option.helpGroup('Options:').hideHelp(![...common, ...SHARED].includes(option.long ?? ''));
  command.outputHelp = () =>
    command
      .configureOutput()
      .writeOut?.(`${command.helpInformation()}\nUse --help for all options and examples.\n`);
}

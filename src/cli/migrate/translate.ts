import { Option } from 'commander';
import { EXIT_CODES } from '../exit-codes.ts';
import type { ValidateFlags } from '../flags.ts';
import { collectParameter } from '../option-values.ts';
import { addLiveOptions, type LiveFlags, type MigrateSubcommand } from './subcommand.ts';

interface TranslateFlags extends ValidateFlags, LiveFlags {
  readonly resolveImage?: boolean;
  readonly decisions: string;
  readonly out: string;
  readonly target: 'fargate' | 'express';
  readonly service?: string;
}

export const translateCommand: MigrateSubcommand = {
  name: 'translate',
  summary: 'Translate an App Runner service to ECS Fargate, and simulate the result',
  example: 'service.json connector.json --decisions decisions.yml --out ecs',
  configure: (command) =>
    addLiveOptions(
      command
        .argument('<source>', 'Inventory, template, cloud assembly, or output of describe-service')
        .argument(
          '[related...]',
          'Its connector, scaling, domains, web ACL, tags and role, from the AWS CLI',
        )
        .option('--decisions <file>', 'Values that the service does not determine', 'decisions.yml')
        .requiredOption('--out <dir>', 'Directory for the template and the report')
        .addOption(
          new Option('--target <kind>', 'Kind of ECS service')
            .choices(['fargate', 'express'])
            .default('fargate'),
        )
        .option('--service <logical-id>', 'Service to translate, if the template has several')
        .option(
          '--stack-name <name>',
          'Name of the deployed stack, which also selects it in an assembly',
        )
        .option(
          '--parameter-overrides <Name=Value...>',
          'Template parameter values',
          collectParameter,
        )
        .option(
          '--parameters-file <file>',
          'Read parameter values from a file in either AWS format',
        )
        .option('--resolve-image', "Ask the registry for the current digest of the image's tag"),
    ),
  async run(command) {
    const flags = command.opts<TranslateFlags>();
    const { decisions, out, target: format, service, resolveImage, profile, endpointUrl } = flags;
    const [source = '', ...related] = command.args;
    const { toValidateRequest } = await import('../requests.ts');
    const { translate } = await import('../../features/migrate/commands/translate.ts');
    const request = toValidateRequest([source], flags);
    const resolveWith = resolveImage ? { profile, endpointUrl } : undefined;
    const report = await translate({
      ...request,
      related,
      decisions,
      out,
      format,
      service,
      resolveWith,
    });
    const { verdict, blockers } = report;
    return verdict && blockers.length === 0 ? { ...report, exitCode: EXIT_CODES[verdict] } : report;
  },
};

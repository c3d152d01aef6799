import { InvalidArgumentError } from 'commander';
import type { MigrateSubcommand } from './subcommand.ts';

interface RetainFlags {
  readonly out: string;
  readonly nested?: { readonly [id: string]: string };
  readonly notDeployed?: readonly string[];
  readonly uploadUrl?: string;
}

export const retainCommand: MigrateSubcommand = {
  name: 'retain',
  summary: 'Write a copy of a template that retains every resource',
  example: 'web.yml --out retained',
  configure: (command) =>
    command
      .argument('<target>', 'Template, get-template output or CDK cloud assembly')
      .argument('[stack]', 'Stack of the cloud assembly')
      .option('--out <dir>', 'Directory for the patched templates', 'retained')
      .option('--nested <id=file...>', 'Template file of a nested stack in S3', collectNested)
      .option('--upload-url <url>', 'S3 folder to which you will upload patched nested templates')
      .option('--not-deployed <id...>', 'Nested stacks whose condition is false'),
  async run(command) {
    const { runRetain } = await import('../../features/migrate/commands/retain.ts');
    const [target = '', stack] = command.args;
    const { out, nested = {}, notDeployed = [], uploadUrl } = command.opts<RetainFlags>();
    return runRetain({ target, stack, out, nested, notDeployed, uploadUrl });
  },
};

function collectNested(text: string, previous: RetainFlags['nested']): RetainFlags['nested'] {
  const [, id, file] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (id !== undefined && file !== undefined) return { ...previous, [id]: file };
  throw new InvalidArgumentError(
    'Expected a logical ID and a file, such as AddonsStack=addons.yml.',
  );
}

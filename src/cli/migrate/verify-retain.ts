import type { AccountFlags, CommonFlags } from '../flags.ts';
import { addAccountOptions } from '../options.ts';
import type { MigrateSubcommand } from './subcommand.ts';

export const verifyRetainCommand: MigrateSubcommand = {
  name: 'verify-retain',
  summary: 'Check that a deployed stack retains every resource',
  example: 'web --from-aws',
  configure: (command) =>
    addAccountOptions(
      command.argument('<stack>', 'Stack name or ID'),
      'Read the stack from AWS instead of the local state',
    ),
  async run(command) {
    const { toAwsAccess, toCommonOptions } = await import('../requests.ts');
    const { runVerifyRetain } = await import('../../features/migrate/commands/verify-retain.ts');
    const flags = command.opts<CommonFlags & AccountFlags>();
    const [stack = ''] = command.args;
    return runVerifyRetain({ ...toCommonOptions(flags), stack, fromAws: toAwsAccess(flags) });
  },
};

import { addLiveOptions, type MigrateSubcommand } from './subcommand.ts';

export const verifyHandoffCommand: MigrateSubcommand = {
  name: 'verify-handoff',
  summary: "Check that Copilot's stacks are gone and Terraform owns their resources",
  example: '--manifest adopt/manifest.json --state state.json --plan plan.json',
  configure: (command) =>
    addLiveOptions(
      command
        .requiredOption('--manifest <file>', 'Manifest of the adoption')
        .requiredOption('--state <file>', 'Output of "terraform state pull"')
        .requiredOption('--plan <file>', 'Output of "terraform show -json" for a new plan')
        .option('--out <file>', 'File for the proof', 'handoff-complete.json'),
    ),
  async run(command) {
    const { runVerifyHandoff } = await import('../../features/migrate/commands/verify-handoff.ts');
    return runVerifyHandoff(command.opts());
  },
};

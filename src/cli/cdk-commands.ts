// The commands that are named after those of the CDK CLI.

import type { Command } from 'commander';
import type { CliContext } from './app.ts';
import { COMMANDS } from './main-help.ts';
import {
  addCdkOptions,
  addCommonOptions,
  addReportOption,
  addResultOptions,
  addRunOptions,
} from './options.ts';

const DESTROY_EXAMPLES = `
Beside a cdk.json, the names select stacks of the app, and the stacks that
depend on them. Elsewhere, they select deployed stacks.

Examples:
  overcast-cfn destroy --all
  overcast-cfn destroy "Prod/*" -c stage=prod`;

const LS_EXAMPLES = `
Examples:
  overcast-cfn ls
  overcast-cfn ls "Prod/*" --output json`;

export function addCdkCommands(program: Command, context: CliContext): void {
  const define = (name: 'destroy' | 'ls', examples: string) => {
    const [args, summary] = COMMANDS[name];
    const command = program.command(`${name} ${args}`).description(`${summary}.`);
    return addCdkOptions(command.addHelpText('after', examples));
  };
  const destroy = define('destroy', DESTROY_EXAMPLES)
    .option('--all', 'Delete all stacks')
    .option('-f, --force', 'Accepted as in the CDK CLI; no confirmation is asked for');
  addCommonOptions(addReportOption(addRunOptions(destroy)), addResultOptions).action(async () => {
    const { runDestroy } = await import('./run-cdk.ts');
    await runDestroy(destroy.args, destroy.opts(), context);
  });
  const ls = define('ls', LS_EXAMPLES);
  addCommonOptions(ls).action(async () => {
    const { runLs } = await import('./run-cdk.ts');
    await runLs(ls.args, ls.opts(), context);
  });
}

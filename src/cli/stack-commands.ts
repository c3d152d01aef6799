import type { Command } from 'commander';
import type { CliContext } from './app.ts';
import type { DeleteFlags, DeployFlags, DiffFlags, RollbackFlags, ValidateFlags } from './flags.ts';
import { FOREIGN_OPTIONS_HELP } from './foreign-options.ts';
import { collectSkippedResource } from './option-values.ts';
import {
  addAccountOptions,
  addCommonOptions,
  addDeleteOptions,
  addDeployOptions,
  addImportOption,
  addProjectOptions,
  addReportOption,
  addResultOptions,
  addRunOptions,
  addTemplateOptions,
  addWarningOptions,
} from './options.ts';

const TARGET =
  'Template file, "-" for standard input, CDK cloud assembly, or CDK project (default: the cdk.json here)';
const STACKS = 'Stacks to select from the assembly (default: all)';

const DEPLOY_EXAMPLES = `
Examples:
  overcast-cfn deploy stack.yml
  overcast-cfn deploy stack.yml --parameter-overrides Image=web:2 DesiredCount=3
  overcast-cfn deploy stack.yml --scenario scenario.yml --output json > result.json
  overcast-cfn deploy WebStack -c stage=test
  overcast-cfn deploy cdk.out WebStack
  overcast-cfn deploy cdk.out --base ../main/cdk.out
  overcast-cfn deploy stack.yml --stack-name web --from-aws --profile staging
  overcast-cfn deploy --capabilities CAPABILITY_IAM -- odd=name.yml

Options that take several values consume all matching arguments that follow.
Use "--" before a target that looks like an option value.`;

const DELETE_EXAMPLES = `
Examples:
  overcast-cfn delete web
  overcast-cfn delete web --retain-resources Bucket Table
  overcast-cfn delete web --dry-run
  overcast-cfn delete stack.yml --dry-run --fail-on warning`;

const DIFF_EXAMPLES = `
Examples:
  overcast-cfn diff stack.yml
  overcast-cfn diff cdk.out WebStack --verbose
  overcast-cfn diff stack.yml --fail --output json
  overcast-cfn diff cdk.out --fail-on warning --report markdown=changes.md

Exit codes:
  0  Success
  1  There are changes (with --fail), or the update would fail (with --fail-on)
  2  AWS would reject the request
  6  There are warnings, such as data loss or downtime (with --fail-on warning)`;

const VALIDATE_EXAMPLES = `
Examples:
  overcast-cfn validate stack.yml
  overcast-cfn validate cdk.out --report sarif=findings.sarif
  overcast-cfn validate stack.yml --parameter-overrides Image=web:2 --output json

Exit codes:
  0  No errors (warnings are allowed)
  1  A resource would fail
  2  AWS would reject the request
  6  There are warnings (with --fail-on warning)`;

export function addDeployCommand(program: Command, context: CliContext): void {
  const command = program
    .command('deploy')
    .description('Run stacks on this machine, simulated or in Docker, and diagnose failures.')
    .argument('[target]', TARGET)
    .argument('[stacks...]', STACKS)
    .addHelpText('after', DEPLOY_EXAMPLES)
    .addHelpText('after', FOREIGN_OPTIONS_HELP);
  const groups = [addTemplateOptions, addImportOption, addProjectOptions, addDeployOptions];
  for (const add of [...groups, addWarningOptions, addRunOptions]) add(command);
  addReportOption(
    command.option('--apply [code]', 'Deploy, and write the verified fixes of one finding code'),
  );
  addAccountOptions(command, 'Read the deployed stack and what it refers to; deploy locally')
    .option('--role-arn <arn>', 'Check the permissions of the role that deploys')
    .option('--save-scenario <file>', 'Save what --from-aws read, for use with --scenario');
  addCommonOptions(command, addResultOptions).action(async () => {
    const { runDeploy } = await import('./run-stacks.ts');
    await runDeploy(command.args, command.opts<DeployFlags>(), context);
  });
}

export function addDeleteCommand(program: Command, context: CliContext): void {
  const command = program
    .command('delete <stacks...>')
    .description('Delete stacks and their resources.')
    .addHelpText('after', DELETE_EXAMPLES);
  for (const add of [addDeleteOptions, addRunOptions, addReportOption]) add(command);
  addCommonOptions(command, addResultOptions).action(async () => {
    const { runDelete } = await import('./run-stacks.ts');
    await runDelete(command.args, command.opts<DeleteFlags>(), context);
  });
}

export function addRollbackCommands(program: Command, context: CliContext): void {
  const rollback = program
    .command('rollback [stack]')
    .description('Roll back a failed stack that was deployed with --disable-rollback.');
  const continueRollback = program
    .command('continue-rollback [stack]')
    .description('Continue rolling back a stack in the UPDATE_ROLLBACK_FAILED state.')
    .option(
      '--resources-to-skip <id...>',
      'Logical IDs of resources to skip',
      collectSkippedResource,
    );
  for (const command of [rollback, continueRollback]) {
    for (const add of [addRunOptions, addReportOption]) add(command);
    addCommonOptions(command, addResultOptions).action(async (name: string | undefined) => {
      const { runRollback } = await import('./run-stacks.ts');
      const method = command === continueRollback ? 'continueRollback' : 'rollBack';
      await runRollback(method, name, command.opts<RollbackFlags>(), context);
    });
  }
}

export function addDiffCommand(program: Command, context: CliContext): void {
  const command = program
    .command('diff')
    .argument('[target]', TARGET)
    .argument('[stacks...]', STACKS)
    .description('Show the changes that a deployment would make, without applying them.')
    .option('--fail', 'Exit with code 1 if there are changes')
    .addHelpText('after', DIFF_EXAMPLES)
    .addHelpText('after', FOREIGN_OPTIONS_HELP);
  for (const add of [
    addReportOption,
    addTemplateOptions,
    addImportOption,
    addProjectOptions,
    addWarningOptions,
  ])
    add(command);
  addCommonOptions(command).action(async () => {
    const { runDiff } = await import('./run-stacks.ts');
    await runDiff(command.args, command.opts<DiffFlags>(), context);
  });
}

export function addValidateCommand(program: Command, context: CliContext): void {
  const command = program
    .command('validate')
    .argument('[target]', TARGET)
    .argument('[stacks...]', STACKS)
    .description(
      "Check a template's syntax, properties, references and ECS rules without deploying it.",
    )
    .addHelpText('after', VALIDATE_EXAMPLES)
    .addHelpText('after', FOREIGN_OPTIONS_HELP);
  for (const add of [addTemplateOptions, addReportOption, addWarningOptions]) add(command);
  addCommonOptions(command, addResultOptions).action(async () => {
    const { runValidate } = await import('./run-stacks.ts');
    await runValidate(command.args, command.opts<ValidateFlags>(), context);
  });
}

import type { Command } from 'commander';
import type { CliContext } from './app.ts';
import type { ExplainFlags } from './flags.ts';
import { collectFile, collectParameter } from './option-values.ts';
import {
  addAccountOptions,
  addCommonOptions,
  addReportOption,
  addResultOptions,
} from './options.ts';

const EXAMPLES = `
Examples:
  overcast-cfn explain                         Explain the only stack
  overcast-cfn explain web --verbose           Include all events and resources
  overcast-cfn explain web --apply ESSENTIAL-ENDED
  overcast-cfn explain DATA-LOSS               Explain a finding code
  overcast-cfn explain --result result.json    Explain a result saved in CI
  overcast-cfn explain web --print-scenario > scenario.yml
    Replay without Docker: overcast-cfn deploy web.yml --scenario scenario.yml

To explain a failure on AWS, in the directory of its project:
  overcast-cfn explain "ECS Deployment Circuit Breaker was triggered"
  overcast-cfn explain --evidence deploy.log --template cdk.out

To explain a stack that hangs on AWS:
  overcast-cfn explain web --from-aws --profile prod
  overcast-cfn explain web --from-aws --watch --save evidence

To explain or wait for an ECS service, whichever tool deployed it:
  overcast-cfn explain --service shop/web --from-aws --watch

To explain a stack without credentials, from saved output:
  aws cloudformation describe-stack-events --stack-name web > events.json
  aws ecs describe-services --cluster shop --services web > service.json
  aws ecs list-tasks --cluster shop --service-name web --desired-status STOPPED
  aws ecs describe-tasks --cluster shop --tasks <task-arns> > tasks.json
  overcast-cfn explain --template web.yml --evidence events.json service.json tasks.json

One evidence file is enough. Stopped tasks are the most useful, but ECS keeps
them for only an hour. Only --from-aws calls AWS, and only --apply modifies the
template. Without --watch, the exit code is 0 regardless of the verdict.`;

export function addExplainCommand(program: Command, context: CliContext): void {
  const command = program
    .command('explain')
    .argument(
      '[stack]',
      'A local stack, a finding code, or output from AWS: a file, a quoted message or -',
    )
    .description("Explain the outcome of a stack's last operation and suggest fixes.")
    .option('--code <code>', 'Explain a finding code instead of a stack')
    .option('--result <file>', 'Explain a saved result document instead of a stack')
    .option('--apply [code]', "Apply a finding's verified fix to the template")
    .option('--print-scenario', "Print the stack's image behavior as a scenario file")
    .option('--template <file>', 'Template, assembly or project of the stack on AWS')
    .option('--no-project', 'Do not look for the template in the working directory')
    .option(
      '--evidence <file...>',
      'Saved AWS output: files, a directory, or - for stdin',
      collectFile,
    )
    .option('--stack-name <name>', 'Name of the stack on AWS (default: from the evidence)')
    .option(
      '--parameter-overrides <Name=Value...>',
      'Parameter values; missing ones get placeholders',
      collectParameter,
    )
    .option('--parameters-file <file>', 'Read parameter values from a file in either AWS format')
    .addHelpText('after', EXAMPLES);
  addReportOption(command);
  addAccountOptions(command, 'Read the stack or service from an AWS account (read-only)')
    .option('--service <cluster/name>', 'Explain an ECS service (name or ARN) instead of a stack')
    .option('--watch', 'Follow the deployment, and exit non-zero as soon as it cannot succeed')
    .option('--save <dir>', 'Save what was read for --evidence, with environment values redacted');
  addCommonOptions(command, addResultOptions).action(async (stack: string | undefined) => {
    if (command.getOptionValue('code') !== undefined) {
      const { runExplainCode } = await import('./explain-code.ts');
      return runExplainCode(command, context.terminal);
    }
    const { explainInput } = await import('./explain-input.ts');
    await explainInput(stack, command.opts<ExplainFlags>(), context).catch(
      async (error: unknown) => {
        const { explainCodeInstead } = await import('./explain-code.ts');
        explainCodeInstead(error, command, context.terminal);
      },
    );
  });
}

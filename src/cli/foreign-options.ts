// Options that users know from the AWS CLI, the CDK CLI and linters.

import { UserError } from '../base/common/index.ts';
import { translateAwsDeploy } from './aws-deploy-options.ts';

/** The commands that take a template. */
const COMMANDS = ['deploy', 'check', 'diff', 'validate'];

/** Ends the help of each of the commands. */
export const FOREIGN_OPTIONS_HELP = `
Options of the AWS, CDK and SAM CLIs and of linters are also accepted:
--template-file (the target), --parameters (--parameter-overrides), --format
(--output), --fix (--apply, if listed above) and --require-approval never.
The deploy command also takes a whole "aws cloudformation deploy" line.`;

/** The AWS CLI names the stack of these with `--stack-name`. */
const TAKES_STACK = /^(delete|describe|events|resources|outputs|services|(continue-)?rollback)$/;
const PARAMETER = /^(?!ParameterKey=)[A-Za-z0-9]+=/;

/**
 * Replaces an option of another tool with ours, if the meaning is the same.
 *
 * @throws UserError `InvalidOption`, whose hint names the equivalent, if the meaning differs
 */
export function translateForeignOptions(
  typed: readonly string[],
  note: (text: string) => void,
): readonly string[] {
  const argv = translateAwsDeploy(typed, note);
  const [command = '', ...rest] = argv;
  // Beside a target, the option of `delete` names the stack of a dry run.
  const isOwnOption =
    command === 'delete' &&
    (rest.includes('--dry-run') ? hasTarget(rest) : !rest[0]?.startsWith('--stack-name'));
  if (TAKES_STACK.test(command) && !isOwnOption)
    return argv.flatMap((word) =>
      word === '--stack-name' ? [] : word.replace(/^--stack-name=/, ''),
    );
  if (command === 'check') rejectDeployForms(rest);
  if (!COMMANDS.includes(command)) return argv;
  const targets: string[] = [];
  const others: string[] = [];
  while (rest.length > 0 && rest[0] !== '--') {
    const argument = rest.shift() ?? '';
    const [, option = argument, attached] = /^(--[a-z-]+)=(.*)$/s.exec(argument) ?? [];
    const takeValue = () => attached ?? rest.shift() ?? '';
    switch (option) {
      case '--template-file':
        targets.push(validateTemplateFile(takeValue(), command));
        break;
      case '--parameters':
        others.push('--parameter-overrides', validateParameter(takeValue()));
        break;
      case '--format':
        others.push('--output', validateFormat(takeValue()));
        break;
      case '--fix':
        others.push(argument.replace('--fix', '--apply'));
        break;
      case '--require-approval':
        if (takeValue() !== 'never')
          throw reject(option, 'Remove it. Nothing changes on AWS, so no approval is asked for.');
        note(`${option} has no effect, because no approval is asked for`);
        break;
      case '--express':
        throw reject(
          option,
          'Remove it. The simulation always waits for resources to stabilize. If the outcome in Express mode would differ, "overcast-cfn deploy --verbose" prints it.',
        );
      default:
        others.push(argument);
    }
  }
  return [command, ...targets, ...others, ...rest];
}

function rejectDeployForms(words: readonly string[]): void {
  const has = (option: string): boolean => words.some((word) => word.split('=')[0] === option);
  if (has('--capabilities'))
    throw reject('--capabilities', 'Remove it. A check acknowledges all capabilities.');
  if (has('--stack-name'))
    throw reject(
      '--stack-name',
      'Name the stack in overcast-cfn.yml, or use "overcast-cfn deploy <template> --stack-name <name> --ephemeral".',
    );
  if (words[0] === '-')
    throw reject('Standard input', 'Use "overcast-cfn deploy - --invent --ephemeral".');
}

function validateTemplateFile(file: string, command: string): string {
  if (/^(-$|[^-])/.test(file)) return file;
  throw new UserError('InvalidOption', '--template-file requires a file', {
    hint: `Specify the template after the option, or as the first argument of ${command}.`,
  });
}

/** The value can be a secret, so the error does not quote it. */
function validateParameter(value: string): string {
  if (PARAMETER.test(value)) return value;
  throw new UserError('InvalidOption', '--parameters takes only Name=Value', {
    hint: value.startsWith('file://')
      ? 'Pass the path of the file to deploy with --parameters-file.'
      : 'Use --parameter-overrides Name=Value, without a stack name, ParameterKey or ParameterValue.',
  });
}

function validateFormat(format: string): string {
  if (/^(text|brief|json|jsonl)$/.test(format)) return format;
  throw new UserError('InvalidOption', `--format: "${format}" is not an output format`, {
    hint: 'Use --output with text or json. For junit, sarif, markdown or html, use --report <format>=<file>. For annotations, use --report github.',
  });
}

function reject(option: string, hint: string): UserError {
  return new UserError('InvalidOption', `${option} is not supported`, { hint });
}

/** Whether a word is neither an option nor the value of one. */
function hasTarget(words: readonly string[]): boolean {
  const takesValue = (word = ''): boolean =>
    word.startsWith('-') &&
    !/=|^(?:--dry-run|--fail|--volumes|--invent|--verbose|--quiet|-q)$/.test(word);
  return words.some((word, at) => !word.startsWith('-') && !takesValue(words[at - 1]));
}

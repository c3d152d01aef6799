import { omitUndefined, UserError } from '../base/common/index.ts';
import type { AwsExplainRequest, EvidenceRequest, ExplainRequest } from '../features/index.ts';
import type { ExplainFlags } from './flags.ts';
import { toAwsAccess, toCommonOptions } from './requests.ts';

/** Returns undefined if the command explains a local stack or a saved result. */
export function toEvidenceRequest(
  stack: string | undefined,
  flags: ExplainFlags,
): EvidenceRequest | undefined {
  const { template, evidence, stackName, parameterOverrides, parametersFile, result } = flags;
  if (template === undefined && evidence === undefined) return undefined;
  if (evidence === undefined) {
    throw new UserError('InvalidOption', '--template requires --evidence or --from-aws', {
      hint: 'Add --evidence with saved AWS CLI output, or --from-aws to read the stack.',
    });
  }
  if (stack !== undefined || result !== undefined) {
    throw new UserError(
      'InvalidOption',
      '--evidence cannot be used with a local stack or --result',
      {
        hint: 'Omit the stack argument and --result. Use --stack-name to name the stack on AWS.',
      },
    );
  }
  if (flags.apply !== undefined && template === undefined) {
    throw new UserError('InvalidOption', '--apply with --evidence requires --template', {
      hint: 'Specify the template file to change.',
    });
  }
  return {
    ...toCommonOptions(flags),
    evidence,
    ...(flags.project === false && { project: false }),
    ...omitUndefined({ template, stackName, parameterOverrides, parametersFile }),
  };
}

/** Returns undefined without `--from-aws`. */
export function toAwsExplainRequest(
  argument: string | undefined,
  flags: ExplainFlags,
): AwsExplainRequest | undefined {
  const access = toAwsAccess(flags);
  const { watch, save, template, region, scenario, parameterOverrides, parametersFile } = flags;
  const reject = (message: string, hint: string) =>
    new UserError('InvalidOption', message, { hint });
  if (access === undefined) {
    if (watch === undefined && save === undefined) return undefined;
    throw reject('--watch and --save require --from-aws', 'Add --from-aws, or remove the option.');
  }
  const stack = argument ?? flags.stackName;
  if (!stack)
    throw reject(
      '--from-aws requires a stack',
      'Specify the name or ID of the stack on AWS, or an ECS service with --service.',
    );
  if ((flags.evidence ?? flags.result ?? flags.printScenario ?? flags.account) !== undefined) {
    throw reject(
      '--from-aws cannot be used with --evidence, --result, --print-scenario or --account',
      'Remove one of the options. The credentials select the account.',
    );
  }
  if (flags.apply !== undefined && template === undefined) {
    throw reject(
      '--apply with --from-aws requires --template',
      'Specify the template file to change.',
    );
  }
  return {
    ...access,
    stack,
    ...(flags.project === false && { project: false }),
    ...omitUndefined({
      watch,
      save,
      template,
      region,
      scenario,
      parameterOverrides,
      parametersFile,
    }),
  };
}

export function toExplainRequest(stack: string | undefined, flags: ExplainFlags): ExplainRequest {
  const isLocalStack = (flags.result ?? flags.template ?? flags.evidence) === undefined;
  if (
    flags.printScenario &&
    (!isLocalStack || flags.apply !== undefined || flags.report !== undefined)
  ) {
    throw new UserError(
      'InvalidOption',
      '--print-scenario requires a local stack and cannot be combined with other actions',
      {
        hint: 'Omit --result, --template, --apply and --report.',
      },
    );
  }
  if (stack !== undefined && flags.result !== undefined) {
    throw new UserError('InvalidOption', '--result cannot be used with a stack name', {
      hint: 'The result file already identifies the stack. Specify only one of them.',
    });
  }
  return { ...toCommonOptions(flags), ...omitUndefined({ stack, resultFile: flags.result }) };
}

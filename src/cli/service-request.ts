import { UserError } from '../base/common/index.ts';
import type { ServiceExplainRequest } from '../features/index.ts';
import type { ExplainFlags } from './flags.ts';
import { toAwsAccess } from './requests.ts';

/** Returns undefined without `--service`. */
export function toServiceExplainRequest(
  stack: string | undefined,
  flags: ExplainFlags,
): ServiceExplainRequest | undefined {
  const { service, watch, save, region } = flags;
  if (service === undefined) return undefined;
  const access = toAwsAccess(flags);
  if (access === undefined) {
    throw new UserError('InvalidOption', '--service requires --from-aws', {
      hint: 'Add --from-aws. To replay what --save wrote, use --evidence without --service.',
    });
  }
  const [conflict] =
    Object.entries({
      'a stack': stack ?? flags.stackName,
      '--template': flags.template,
      '--apply': flags.apply,
      '--evidence': flags.evidence,
      '--result': flags.result,
      '--print-scenario': flags.printScenario,
      '--scenario': flags.scenario,
      '--account': flags.account,
      '--parameter-overrides': flags.parameterOverrides,
      '--parameters-file': flags.parametersFile,
    }).find(([, value]) => value !== undefined) ?? [];
  if (conflict !== undefined) {
    throw new UserError('InvalidOption', `--service cannot be used with ${conflict}`, {
      hint: 'Remove one of them. --service reads everything that it needs from the account.',
    });
  }
  return {
    ...access,
    service,
    ...(watch && { watch }),
    ...(save !== undefined && { save }),
    ...(region !== undefined && { region }),
  };
}

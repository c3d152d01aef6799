// A fault cannot excuse itself: that a default fails does not show that the deployment replaces it.

import { excuseFinding, identifySubject } from '../../../base/findings/index.ts';
import { toDeployRequest } from '../../../deploy/project/deploy-request.ts';
import { omitProgress } from '../../../deploy/requests/index.ts';
import { type FindingResult, findOwningStack } from '../../../output/result/index.ts';
import { restoreDefaults } from '../open/stand-in-defaults.ts';
import { createGroupDeployer, runGroup } from '../simulate/update/run-group.ts';
import { type FindingSource, INTERRUPTED, type Report } from './source.ts';

/** Warns of the errors that a stack has if it keeps a default for which the project states no other value. */
export const reportKeptDefaults: FindingSource = async ({
  workspace,
  all,
  request,
  interrupted,
}) => {
  const reports: Report[] = [];
  for (const { project, groups, parts, baseStacks } of interrupted ? [] : all) {
    for (const { stacks } of groups) {
      const doubted = stacks.flatMap((stack) => {
        // The base is deployed, so something replaces a default that fails there too.
        const old = baseStacks.find(
          ({ stackName }) => stackName === stack.stackName,
        )?.doubtedDefaults;
        const names = stack.doubtedDefaults?.filter((name) => !old?.includes(name)) ?? [];
        return names.length > 0 ? { stack, names } : [];
      });
      if (doubted.length === 0) continue;
      const { runFunctions, checkImages, ...quiet } = omitProgress(request, 'interruptible');
      const { scenario, ...options } = toDeployRequest(project, {
        ...quiet,
        runtime: 'simulation',
      });
      const deploy = createGroupDeployer(
        workspace,
        { ...options, purpose: { kind: 'control' } },
        {
          scenario: undefined,
          runtimeReason: '',
        },
      );
      const kept = stacks.map((one) =>
        restoreDefaults(one, doubted.find(({ stack }) => stack === one)?.names ?? []),
      );
      const [control, tried] = [await runGroup(stacks, deploy), await runGroup(kept, deploy)];
      if ([...control, ...tried].some((one) => one.interrupted)) return [...reports, INTERRUPTED];
      const known = control.flatMap(({ result }) =>
        result.diagnosis.map((one) => identifySubject(one, result.stacks)),
      );
      const errors = tried.flatMap(({ result }) =>
        result.diagnosis.filter(
          (one) => one.severity === 'error' && !known.includes(identifySubject(one, result.stacks)),
        ),
      );
      for (const { stack, names } of doubted) {
        const subject = parts.find(
          ({ group, result }) =>
            group?.stacks === stacks &&
            result.stacks.some(({ stackName }) => stackName === stack.stackName),
        );
        const own = errors.filter((one) => findOwningStack(one, stacks) === stack.stackName);
        if (subject)
          reports.push({
            subject,
            findings: own.map((one) => toWarning(one, names)),
            belongsToChange: true,
          });
      }
    }
  }
  return reports;
};

function toWarning(
  { fix, suggestedFix, ...error }: FindingResult,
  names: readonly string[],
): FindingResult {
  const overrides = names.map((name) => `${name}=<value>`).join(' ');
  return {
    ...excuseFinding(error, 'replaced-default'),
    title: `With the default of ${names.join(' and ')}: ${error.title}`,
    hint: `${error.hint ?? ''} If your deployment passes another value, add --parameter-overrides ${overrides}.`.trim(),
  };
}

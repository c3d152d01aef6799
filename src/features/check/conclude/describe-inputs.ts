// Tells an editor what each stack was deployed from. An unchanged or rejected stack has no resource that shows it.

import type { LinkedTarget } from '../../../deploy/planning/parameter-sources.ts';
import { listNeeded } from '../../../deploy/project/stack-order.ts';
import { toDisplayPath } from '../../../deploy/targets/targets.ts';
import { getCombinedVerdict, type StackResult } from '../../../output/result/index.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';

/** Returns the `inputs` for each judged stack of one environment. */
export function describeInputs(
  { parts, groups }: CheckedEnvironment,
  getJudged: (stack: StackResult) => StackResult,
): readonly (readonly [StackResult, Pick<StackResult, 'inputs'>])[] {
  const failures = parts.flatMap(({ origin, app, result }) =>
    result.stacks
      .filter((one) => !['stable', 'undetermined'].includes(getCombinedVerdict(getJudged(one))))
      .map((stack) => ({ origin, app, stack })),
  );
  return parts.flatMap((part) => {
    const targets = groups.find(({ origin }) => origin === part.origin)?.stacks ?? [];
    const byName = new Map(targets.map((one) => [one.stackName, one]));
    const broken = failures
      .filter(({ origin, app }) => origin === part.origin || !(app ?? part.app))
      .map(({ stack }) => stack);
    const needs = ({ stackName, artifact }: LinkedTarget, other: string) =>
      artifact?.dependsOn.includes(byName.get(other)?.artifact?.id ?? '') ||
      listNeeded([stackName], byName).some(({ dependsOn }) => dependsOn?.includes(other));
    return part.result.stacks.flatMap((stack) => {
      const target = byName.get(stack.stackName);
      if (target === undefined) return [];
      const blocker = broken.find(({ stackName }) => needs(target, stackName));
      const inputs = {
        template: toDisplayPath(target.template.file),
        parameters: target.parameters,
        ...(blocker && {
          blocker: { name: blocker.stackName, isInvalid: blocker.verdict === 'invalid' },
        }),
      };
      return [[getJudged(stack), { inputs }] as const];
    });
  });
}

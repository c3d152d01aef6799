// Tells an editor what each stack was deployed from. An unchanged or rejected stack has no resource that shows it.

import type { LinkedTarget } from '../../../deploy/planning/parameter-sources.ts';
import { toDisplayPath } from '../../../deploy/targets/targets.ts';
import { getCombinedVerdict, type StackResult } from '../../../output/result/index.ts';
import { listNeeded } from '../load/base-revision.ts';
import type { StackGroup } from '../open/stack-groups.ts';
import type { PartialResult } from '../open/unchecked.ts';

/** Sets `inputs` on the stacks of one environment. */
export function describeInputs(
  parts: readonly PartialResult[],
  groups: readonly StackGroup[],
): readonly PartialResult[] {
  return parts.map((part) => {
    const targets = groups.find(({ origin }) => origin === part.origin)?.stacks ?? [];
    const byName = new Map(targets.map((one) => [one.stackName, one]));
    const broken = parts
      .filter(({ origin, app }) => origin === part.origin || !(app ?? part.app))
      .flatMap(({ result }) => result.stacks)
      .filter((one) => !['stable', 'undetermined'].includes(getCombinedVerdict(one)));
    const needs = ({ stackName, artifact }: LinkedTarget, other: string) =>
      artifact?.dependsOn.includes(byName.get(other)?.artifact?.id ?? '') ||
      listNeeded([stackName], byName).some(({ dependsOn }) => dependsOn?.includes(other));
    const stacks = part.result.stacks.map((stack): StackResult => {
      const target = byName.get(stack.stackName);
      if (target === undefined) return stack;
      const blocker = broken.find(({ stackName }) => needs(target, stackName));
      const inputs = {
        template: toDisplayPath(target.template.file),
        parameters: target.parameters,
        ...(blocker && {
          blocker: { name: blocker.stackName, isInvalid: blocker.verdict === 'invalid' },
        }),
      };
      return { ...stack, inputs };
    });
    return { ...part, result: { ...part.result, stacks } };
  });
}

import type { Outcome } from '../../../../deploy/requests/outcomes.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import { omitStacks } from '../../../stacks/index.ts';
/** Keeps the results of the selected root stacks, without the `omitted` findings. */
export function selectOutcomes(
  outcomes: readonly Outcome[],
  isSelected: (name: string) => boolean,
  omitted: readonly FindingResult[] = [],
): readonly Outcome[] {
  return outcomes.flatMap((outcome) => {
    const { stacks, skippedStacks } = outcome.result;
    const others = stacks.filter(({ parent, stackName }) => !parent && !isSelected(stackName));
    const selected = omitStacks(outcome.result, others);
    const result = {
      ...selected,
      diagnosis: selected.diagnosis.filter((one) => !omitted.includes(one)),
      ...(skippedStacks && {
        skippedStacks: skippedStacks.filter(({ stackName }) => isSelected(stackName)),
      }),
    };
    return others.length > 0 && result.stacks.length === 0 && !outcome.interrupted
      ? []
      : { ...outcome, result };
  });
}

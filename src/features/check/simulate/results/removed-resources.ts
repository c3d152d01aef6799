import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';

/** A removed resource has no line, so reports point to the top of the template that lost it. */
export function locateRemovedResources(outcome: Outcome, head: readonly LinkedTarget[]): Outcome {
  const stacks = outcome.result.stacks.map((stack) => {
    const file = head.find(({ stackName }) => stackName === stack.stackName)?.template.file;
    if (file === undefined) return stack;
    const top = { file, line: 1, column: 1 };
    return {
      ...stack,
      resources: stack.resources.map((one) => ({ ...one, source: one.source ?? top })),
    };
  });
  return { ...outcome, result: { ...outcome.result, stacks } };
}

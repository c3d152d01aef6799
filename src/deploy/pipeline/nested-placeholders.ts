import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import { type DeployContext, listDeployedNested } from '../planning/plan-stacks.ts';

/** Lists the placeholders of nested stacks with those of their root stack. */
export function addNestedPlaceholders(
  done: readonly StackOutcome[],
  context: DeployContext,
): readonly StackOutcome[] {
  if (!context.request.invent) return done;
  return done.map((outcome) => {
    const { plan, compiled } = outcome;
    if (plan === undefined || compiled === undefined) return outcome;
    const nested = listDeployedNested(context, plan).flatMap((stack) => stack.compiled.inventions);
    const all = [...compiled.inventions, ...nested];
    const inventions = [...new Map(all.map((item) => [JSON.stringify(item), item])).values()];
    return { ...outcome, compiled: { ...compiled, inventions } };
  });
}

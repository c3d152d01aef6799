import type { Report } from '../../../features/check/inspect/source.ts';
import { toFindingResult } from '../../../output/result/index.ts';

const CONDITIONS_SHOWN = 3;

/** @param omitted - For each trial, how the titles of its findings would begin, by stack name */
export function reportOmittedTrials(
  omitted: readonly ReadonlyMap<string, string>[],
): readonly Report[] {
  // A trial also has the stacks that its own needs, which come first.
  const stackName = [...(omitted[0]?.keys() ?? [])].at(-1);
  if (stackName === undefined) return [];
  const conditions = [...new Set(omitted.flatMap((one) => [...one.values()]))];
  const shown = conditions.slice(0, CONDITIONS_SHOWN).map((text) => `"${text}"`);
  const more = conditions.length - shown.length;
  const finding = toFindingResult({
    code: 'TRIALS-NOT-RUN',
    severity: 'note',
    stackName,
    logicalId: null,
    where: null,
    title: `The update was not tried under every condition, such as ${shown[0]}. To try all, add --verbose`,
    hint: `Not tried: ${shown.join(', ')}${more > 0 ? ` and ${more} more` : ''}. These trials cannot change the exit code. To run them, add --verbose.`,
    evidence: [],
  });
  return [{ findings: [finding], belongsToChange: true }];
}

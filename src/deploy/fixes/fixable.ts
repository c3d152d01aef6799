import {
  defineData,
  type Finding,
  findSpelling,
  hasWarningFix,
} from '../../base/findings/index.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import { runsStage } from '../requests/purpose.ts';

/** The other stacks on which it depends that the fix is only a suggestion. */
export const stacksOfFix = defineData<readonly string[]>('stacks of fix');

/** A check with a base tries spellings itself, in the trials that search for the cause. */
export function hasSpelling({ request, tx }: DeployContext, finding: Finding): boolean {
  const hasOwnTrials = runsStage(request, 'skipped-stacks') && tx.worlds.some(({ base }) => base);
  return !hasOwnTrials && findSpelling(finding) !== undefined;
}

/** Whether a finding of a stable stack has a candidate to try. */
export function isFixableWarning(context: DeployContext, finding: Finding): boolean {
  return hasWarningFix(finding) || hasSpelling(context, finding);
}

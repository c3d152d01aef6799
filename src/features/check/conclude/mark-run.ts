import { type BaseRun, markFindings } from '../../../deploy/pipeline/new-findings.ts';

/**
 * Sets `introduced` on the findings of a run that was no update. An update compares its own.
 *
 * @param directories - Where the two versions are
 */
export function markRun<Run extends BaseRun>(
  run: Run,
  before: readonly BaseRun[],
  directories: readonly string[] = [],
): Run {
  return { ...run, diagnosis: markFindings(run, before, directories) };
}

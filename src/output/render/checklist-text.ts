// Says what the checklist leaves unchecked, and what must precede the verdict in a headline.

import { joinHelp } from '../../base/common/index.ts';
import { hasTrait } from '../../base/findings/index.ts';
import {
  findManualStep,
  hasFailedTest,
  isBlockingEntry,
  listUncheckedEntries,
  type ResultDocument,
  type UncheckedEntry,
} from '../result/index.ts';
import { pluralize, sanitizeText } from './text.ts';

/** Returns what is wrong with a result whose verdict alone would not say it. */
export function findAlert(result: ResultDocument): string | undefined {
  const { verdict, failsLikeBase, diagnosis, stacks, runtime } = result;
  if (runtime.kind === 'aws' || (verdict !== 'stable' && !failsLikeBase)) return undefined;
  // A test that a blocked change has kept from running is not the news.
  const isBlocked = result.test?.status === 'skipped' && result.failedOnWarnings;
  if (hasFailedTest(result) && !isBlocked)
    return result.test?.status === 'skipped' ? 'NOT TESTED' : 'TEST FAILED';
  const added = diagnosis.filter((one) => one.severity === 'warning' && one.introduced !== false);
  if (added.some(({ stopsTasks }) => stopsTasks === 'running')) return 'SERVICE DOWN';
  if (added.some(({ stopsTasks }) => stopsTasks === 'next')) return 'SERVICE AT RISK';
  if (added.some(({ code }) => hasTrait(code, 'interrupts'))) return 'DOWNTIME';
  if (result.failedOnWarnings) return 'BLOCKED';
  if (
    !result.project &&
    stacks.length > 0 &&
    stacks.every(
      ({ operation, failure, verdict }) =>
        operation === null && failure === null && verdict === 'stable',
    )
  )
    return 'NOT DEPLOYED';
  if (listUncheckedEntries(result).length > 0) return 'NOT CHECKED';
  if (result.project?.uncheckedChanges?.some(({ isApplication }) => isApplication))
    return 'NOT RUN';
  if (diagnosis.some((one) => findManualStep(one) !== undefined)) return 'MANUAL STEP';
  if (diagnosis.some(({ accepted }) => accepted !== undefined)) return 'ACCEPTED';
  return result.project && stacks.length === 0 ? 'NOTHING SIMULATED' : undefined;
}

/** Lists the unchecked entries, except those that the verdict of a failed command already explains. */
export function listShownEntries(result: ResultDocument): readonly UncheckedEntry[] {
  const hasFailed =
    result.verdict !== 'stable' && !result.failsLikeBase && !result.failedOnUnchecked;
  return listUncheckedEntries(result).filter(
    ({ obstacle }) => !hasFailed || obstacle === 'start' || obstacle === 'task-definition',
  );
}

/** For example, `the start of web/Service (its image is a placeholder)`. If it blocks, the step that settles it follows. */
export function describeEntry(entry: UncheckedEntry, result: ResultDocument): string {
  const { kind, subject, stackName, logicalId, environment, reason, remedy, waiver } = entry;
  const place = environment === undefined ? '' : ` in ${environment}`;
  const name = {
    stack: `stack ${stackName}${place}`,
    start: `the start of ${stackName}/${logicalId}${place}`,
    environment: `environment ${subject}`,
  }[kind];
  if (waiver !== undefined) return sanitizeText(`${name} (${reason}; waived: ${waiver})`);
  if (!isBlockingEntry(entry, result)) return sanitizeText(`${name} (${reason})`);
  const offer = result.failedOnUnchecked ? suggestWaiver(entry, result) : undefined;
  return sanitizeText(`${name} (${reason}). ${joinHelp(remedy, offer).hint}`);
}

/** With a base, only a lasting obstacle for which no setting is known gets a waiver. */
function suggestWaiver(
  { subject, needs }: UncheckedEntry,
  { project, base }: ResultDocument,
): string | undefined {
  if (needs === 'repair' || (base !== undefined && needs !== 'waiver')) return undefined;
  const step = project || base ? '' : 'deploy the template with --config overcast-cfn.yml, and ';
  return `To pass without checking it, ${step}add to overcast-cfn.yml: waivers: { ${JSON.stringify(subject)}: <reason> }`;
}

export function describeUncheckedEntries(result: ResultDocument): string[] {
  return listShownEntries(result).map((entry) => describeEntry(entry, result));
}

/** Returns the remarks for a headline, such as `1 start not checked`. */
export function countUncheckedEntries(result: ResultDocument): string[] {
  return (['environment', 'stack', 'start'] as const).flatMap((kind) => {
    const own = listShownEntries(result).filter((entry) => entry.kind === kind);
    const remark = own.every(({ waiver }) => waiver !== undefined) ? ' (waived)' : '';
    return own.length === 0 ? [] : `${pluralize(own.length, kind)} not checked${remark}`;
  });
}

export function hasBlockingEntry(result: ResultDocument): boolean {
  return listUncheckedEntries(result).some((entry) => isBlockingEntry(entry, result));
}

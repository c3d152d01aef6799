// An account only adds evidence. If an old fault in it stops a simulation, the files still decide.

import { excuseFinding, identifySubject } from '../../../base/findings/index.ts';
import {
  type FindingResult,
  findOwningStack,
  findRecordedStatus,
  getCombinedVerdict,
  isNewError,
  isNewFault,
  type ResultDocument,
} from '../../../output/result/index.ts';
import { runGroup } from '../simulate/update/run-group.ts';
import { type FindingSource, INTERRUPTED, type Report } from './source.ts';

/** Reports the new faults that the files show in the stacks whose update stopped in the account. */
export const reportFileFaults: FindingSource = async ({ all, interrupted }) => {
  const reports: Report[] = [];
  for (const { comparison, groups, parts } of interrupted ? [] : all) {
    const update = comparison?.updateFromFiles;
    if (update === undefined) continue;
    for (const group of groups) {
      const own = parts.filter((part) => part.group === group);
      if (!own.some(({ result }) => isStoppedByOldFault(result))) continue;
      const outcomes = await runGroup(group.stacks, (stacks) => update(group, stacks));
      if (outcomes.some((one) => one.interrupted)) return [...reports, INTERRUPTED];
      for (const subject of own) {
        const findings = outcomes.flatMap(({ result }) => listMissedFaults(result, subject.result));
        reports.push({ subject, findings, belongsToChange: true });
      }
    }
  }
  return reports;
};

function isStoppedByOldFault(result: ResultDocument): boolean {
  const { stacks, diagnosis } = result;
  return (
    !diagnosis.some(isNewError) &&
    stacks.some(
      (one) =>
        one.parent === null &&
        getCombinedVerdict(one) !== 'stable' &&
        findRecordedStatus(result, one.stackName).status === 'unchecked',
    )
  );
}

function listMissedFaults(
  files: ResultDocument,
  account: ResultDocument,
): readonly FindingResult[] {
  const known = account.diagnosis
    .filter(isNewFault)
    .map((one) => identifySubject(one, account.stacks));
  return files.diagnosis
    .filter(isNewFault)
    .filter((one) => !known.includes(identifySubject(one, files.stacks)))
    .flatMap((finding) => {
      const owner = findOwningStack(finding, account.stacks);
      const stack = account.stacks.find(({ stackName }) => stackName === owner);
      if (stack === undefined) return [];
      // A dependent stack completed only with placeholders for the one that stopped.
      return stack.verdict === 'stable' ? excuseFinding(finding, 'not-reached') : finding;
    });
}

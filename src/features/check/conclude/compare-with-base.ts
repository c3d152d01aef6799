// Marks the findings that `check` makes outside an update, which compares its own.

import { areFaultsKnown } from '../../../base/findings/index.ts';
import { type FindingResult, getFaults } from '../../../output/result/index.ts';
import type { Report, SimulatedProject } from '../inspect/source.ts';
import { markRun } from './mark-run.ts';

/** Sets `introduced`, and keeps of a validation only the errors that nothing else reports. */
export function compareWithBase(
  reports: readonly Report[],
  { all, base, loaded }: SimulatedProject,
): readonly Report[] {
  const directories = [loaded.files.directory, ...(base ? [base.files.directory] : [])];
  const errors = all
    .flatMap(({ parts }) => parts.flatMap(({ result }) => result.diagnosis))
    .filter(isNewError);
  return reports.map((report) => {
    const { subject, baseRuns } = report;
    const stacks = subject && 'result' in subject ? subject.result.stacks : [];
    const marked = baseRuns
      ? markRun({ diagnosis: report.findings, stacks }, baseRuns, directories).diagnosis
      : report.findings;
    if (!report.isValidation) return { ...report, findings: marked };
    const findings = marked.filter(
      (one) => isNewError(one) && !errors.some((other) => isSame(one, other)),
    );
    errors.push(...findings);
    return { ...report, findings };
  });
}

export function isNewError({ severity, introduced }: FindingResult): boolean {
  return severity === 'error' && introduced !== false;
}

function isSame(a: FindingResult, b: FindingResult): boolean {
  const isSameLine = a.where?.file === b.where?.file && a.where?.line === b.where?.line;
  return a.code === b.code && isSameLine && areFaultsKnown(getFaults(a), getFaults(b));
}

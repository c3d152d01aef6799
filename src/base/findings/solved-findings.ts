import type { Finding } from './finding.ts';

type FixableFinding = Pick<Finding, 'severity' | 'stackName' | 'fix'>;

/** A fix of an error that makes its stack stable also solves the other errors there. */
export function isSolvedBy(finding: FixableFinding, fixed: FixableFinding): boolean {
  if (fixed.fix === undefined) return false;
  const areErrors = finding.severity === 'error' && fixed.severity === 'error';
  return (
    finding === fixed ||
    (areErrors && fixed.fix.tried.verdict === 'stable' && finding.stackName === fixed.stackName)
  );
}

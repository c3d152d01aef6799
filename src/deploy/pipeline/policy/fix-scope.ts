// A trial is a simulation, so its fix says nothing about a container that has failed only here.

import { type Finding, isErrorFinding } from '../../../base/findings/index.ts';
import type { StackReport } from '../../documents/result-document.ts';

/** Keeps the fixes of other findings from promising a stable stack while that failure remains. */
export function limitFixClaims(report: StackReport): StackReport {
  const { findings } = report;
  if (!findings.some((one) => one.code === 'ONLY-HERE' && isErrorFinding(one))) return report;
  const limit = (finding: Finding): Finding => {
    const { fix } = finding;
    return fix?.tried.verdict === 'stable'
      ? { ...finding, fix: { ...fix, tried: { ...fix.tried, verdict: 'undetermined' } } }
      : finding;
  };
  return { ...report, findings: findings.map(limit) };
}

import type { Finding } from '../../base/findings/index.ts';
import type { StackReport } from '../documents/result-document.ts';

/** Shorter values, such as `80` or `test`, occur in a fix by coincidence. */
const MIN_DISTINCT_LENGTH = 8;

/** A fix that copies a value from `--invent` into the template works only in the simulation. */
export function demoteInventedFixes(report: StackReport): StackReport {
  const inventions = report.compiled?.inventions ?? [];
  const findings = report.findings.map((finding): Finding => {
    const { fix, ...rest } = finding;
    if (fix === undefined) return finding;
    const text = JSON.stringify([fix.patch.map(({ value }) => value), fix.parameters]);
    const copied = inventions.find(({ value }) => {
      // A fix replaces the partition, region and account of an ARN with pseudo parameters.
      const distinct = value.replace(/^arn:([^:]*:){4}/, '');
      return distinct.length >= MIN_DISTINCT_LENGTH && text.includes(distinct);
    });
    if (copied === undefined) return finding;
    const reason = `it contains the invented value of ${copied.kind} ${copied.name}`;
    return { ...rest, suggestedFix: { ...fix, reason } };
  });
  return { ...report, findings };
}

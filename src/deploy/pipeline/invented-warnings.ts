import type { Finding } from '../../base/findings/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import type { StackReport } from '../documents/result-document.ts';
import { listContainers } from '../planning/choose-runtime.ts';
import { findInventedCauses } from './invented-failures.ts';

/** These warnings explain a verdict, or hold for any value. */
const INDEPENDENT_CODES: ReadonlySet<Finding['code']> = new Set([
  'VALUE-INVENTED',
  'NOT-SIMULATED',
  'CERTIFICATE-WAITS',
  'DATA-LOSS',
  'DOWNTIME',
  'SUB-MISSING',
  'IMAGE-NOT-PULLED',
]);

/** A warning about a value from `--invent` says nothing about the template, so it becomes a note. */
export function demoteInventedWarnings(report: StackReport): StackReport {
  const { compiled, result } = report;
  if (compiled === undefined || compiled.inventions.length === 0) return report;
  const findings = report.findings.map((finding): Finding => {
    const { severity, stackName, code } = finding;
    if (severity !== 'warning' || stackName !== result.stackName || INDEPENDENT_CODES.has(code))
      return finding;
    const causes = findInventedCauses(finding, compiled).filter(
      ({ value }) => !(finding.facts?.isFromDockerfile && isPartOfImage(value, compiled.model)),
    );
    if (causes.length === 0) return finding;
    const { fix, suggestedFix, cdkFix, ...rest } = finding;
    const named = causes.map(({ kind, name, value }) => `${kind} ${name} = ${value}`).join(', ');
    return {
      ...rest,
      severity: 'note',
      hint: `This depends on the invented ${named}. Pass real values to check it.`,
    };
  });
  return { ...report, findings };
}

function isPartOfImage(value: string, { resources }: StackModel): boolean {
  return Object.values(resources)
    .flatMap(listContainers)
    .some(({ Image: image }) => typeof image === 'string' && image.includes(value));
}

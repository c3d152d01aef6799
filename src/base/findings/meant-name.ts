import type { Finding } from './finding.ts';

/** Returns the spelling that a finding's help asks about. A generated template is never corrected. */
export function readMeantName({
  hint = '',
  constructPath,
  severity,
}: Pick<Finding, 'hint' | 'constructPath' | 'severity'>): string | undefined {
  if (constructPath !== undefined || severity === 'note') return undefined;
  return /Did you mean "?([\w:./!-]+)"?\?/.exec(hint)?.[1];
}

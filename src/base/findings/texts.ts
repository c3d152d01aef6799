// The only text of a finding that a decision may read.

import { getPolicy } from '../../rules/index.ts';
import type { Finding } from './finding.ts';
import { formatFault, listFaults } from './identity.ts';

/** Lists the words in which AWS reports a finding, or will report it. */
export function listAwsWords(finding: Finding): readonly string[] {
  const { message = [], symptom, title } = finding;
  return [message, symptom?.error ?? [], getPolicy(finding).title === 'aws' ? title : []].flat();
}

/** Joins the words of AWS, the faults and the evidence of a finding. Search it only for a user's value. */
export function joinQuotedValues(finding: Finding): string {
  const quoted = finding.evidence.map(({ text }) => text);
  return [...listAwsWords(finding), ...listFaults(finding).map(formatFault), ...quoted].join('\n');
}

// The only text of a finding that a decision may read.

import { getPolicy } from '../../rules/index.ts';
import type { Finding } from './finding.ts';

/** Lists the words in which AWS reports a finding, or will report it. */
export function listAwsWords(finding: Finding): readonly string[] {
  const { message = [], symptom, title } = finding;
  return [message, symptom?.error ?? [], getPolicy(finding).title === 'aws' ? title : []].flat();
}

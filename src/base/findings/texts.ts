// The two ways in which a decision may read the text of a finding.

import { getPolicy } from '../../rules/index.ts';
import type { Finding } from './finding.ts';

/** Lists the words in which AWS reports a finding, or will report it. */
export function listAwsWords(finding: Finding): readonly string[] {
  const { message = [], symptom, title } = finding;
  return [message, symptom?.error ?? [], getPolicy(finding).title === 'aws' ? title : []].flat();
}

interface Described extends Pick<Finding, 'title' | 'hint'> {
  readonly evidence: readonly { readonly text: string }[];
}

/**
 * Lists the texts of a finding, starting with the one that names its subject. Search them only for
 * the user's own names, such as a file, an action or a value, which no rewording changes.
 */
export function listMentions({
  title,
  hint = '',
  evidence,
}: Described): readonly [string, ...string[]] {
  return [title, hint, ...evidence.map(({ text }) => text)];
}

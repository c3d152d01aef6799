// What identifies a finding. Titles and hints never do.

import { toValuePath } from '../common/index.ts';
import type { Finding } from './finding.ts';

/** The random part of a generated name, as opposed to a word of the same length. */
const NAME_SUFFIX = /-(?![A-Za-z][a-z]*\b)[A-Za-z0-9]{12}\b/g;

/** Removes the random parts from generated names, such as that of a nested stack. */
export function omitSuffixes(text: string): string {
  return text.replace(NAME_SUFFIX, '');
}

/**
 * Identifies where a problem is, whatever the values there. It compares runs of one template,
 * such as the trial of a fix or of another placeholder.
 */
export function identifyProblem({ stackName, code, relation, logicalId, where }: Finding): string {
  const place = relation ?? `${logicalId} ${toValuePath(where?.path ?? [])}`;
  return `${omitSuffixes(stackName)} ${code} ${place}`;
}

// Says what was not checked in the AWS account.

import type { ResultDocument, UncheckedFact } from '../result/index.ts';
import { joinFirst, sanitizeText } from './text.ts';

const SHOWN_SUBJECTS = 3;

/**
 * Returns `<subjects> (reason)` for each reason.
 *
 * @param options - `quiet` keeps only the denied reads, and `verbose` names every subject
 */
export function listUncheckedFacts(
  { uncheckedFacts = [] }: ResultDocument,
  { quiet, verbose }: { readonly quiet?: boolean | undefined; readonly verbose?: boolean } = {},
): string[] {
  const explain = ({ reason, action }: UncheckedFact) =>
    action === undefined ? reason : `grant ${action}`;
  const shown = uncheckedFacts.filter(({ action }) => !quiet || action !== undefined);
  return [...new Set(shown.map(explain))].map((why) => {
    const subjects = shown.filter((one) => explain(one) === why).map(({ subject }) => subject);
    const list = joinFirst(subjects, verbose ? subjects.length : SHOWN_SUBJECTS);
    return sanitizeText(`${list} (${why})`);
  });
}

// The changes that `check` can make to the list of findings in a result.

import type { FindingResult, ResultDocument } from '../../output/result/index.ts';

/** A result whose findings are not complete, so that it has no verdict yet. */
export type Draft = Omit<ResultDocument, 'verdict' | 'localVerdict'>;

export type Annotation = (finding: FindingResult) => FindingResult;

export function annotateFindings<Result extends Draft>(
  result: Result,
  annotate: Annotation,
): Result {
  return { ...result, diagnosis: result.diagnosis.map((finding) => annotate(finding)) };
}

/** Annotates one finding after the other, for an annotation that runs trials. */
export async function annotateInTurn(
  result: ResultDocument,
  annotate: (finding: FindingResult) => FindingResult | Promise<FindingResult>,
): Promise<ResultDocument> {
  const diagnosis: FindingResult[] = [];
  for (const finding of result.diagnosis) diagnosis.push(await annotate(finding));
  return { ...result, diagnosis };
}

export function omitFindings<Result extends Draft>(result: Result): Result {
  return { ...result, diagnosis: [], suppressed: [] };
}

import type { FindingResult } from '../../src/output/result/index.ts';

/** Returns a finding's title, evidence and hint, one per line. */
export function getFindingText(
  finding:
    | (Pick<FindingResult, 'title' | 'hint'> & { evidence: readonly { text: string }[] })
    | undefined,
): string {
  if (finding === undefined) return '';
  return [finding.title, ...finding.evidence.map(({ text }) => text), finding.hint].join('\n');
}

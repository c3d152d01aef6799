import { readDataFile } from '../data/index.ts';
import { FINDING_CODES, type FindingCode } from './catalog.ts';

/** Loads the Markdown explanation of each code, for SARIF reports and the findings reference page. */
export function loadFindingExplanations(): ReadonlyMap<FindingCode, string> {
  const paragraphs = readDataFile<Record<FindingCode, readonly string[]>>('findings.json');
  return new Map(FINDING_CODES.map((code) => [code, paragraphs[code].join('\n\n')]));
}

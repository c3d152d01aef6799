import { findErrorLines } from '../../base/common/index.ts';
import type { EvidenceResult } from '../result/index.ts';

/** Returns the container output that says why it crashed, which even the shortest report shows. */
export function findErrorEvidence(evidence: readonly EvidenceResult[]): EvidenceResult[] {
  const output = evidence.filter(({ source }) => source === 'container-log');
  const errors = findErrorLines(output.map(({ text }) => text));
  return output.filter((_, index) => errors.includes(index));
}

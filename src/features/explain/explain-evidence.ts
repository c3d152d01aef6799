import {
  assumeFinishedStack,
  createEvidenceError,
  readResponses,
} from '../../analysis/evidence/index.ts';
import type { EvidenceRequest, Outcome } from '../../deploy/requests/index.ts';
import { readEvidenceFiles } from '../../deploy/targets/evidence-files.ts';
import { explainResponses } from './explain-responses.ts';

export async function runExplainEvidence(request: EvidenceRequest): Promise<Outcome> {
  const files = readEvidenceFiles(request);
  const responses = files.responses.map((documents) => [...documents]);
  const described = readResponses(responses);
  const { gaps, readAtMs, ...lists } = described;
  if (gaps.length > 0 && Object.values(lists).every(({ length }) => length === 0))
    throw createEvidenceError(request.evidence.join(', '), gaps.join('; '));
  const template = request.template ?? files.template;
  const options = { ...request, ...(template !== undefined && { template }) };
  const assumed = assumeFinishedStack(described);
  if (assumed === undefined) return explainResponses({ responses, gaps: files.gaps }, options);
  return explainResponses(
    { responses: [...responses, assumed.response], gaps: [...assumed.gaps, ...files.gaps] },
    options,
  );
}

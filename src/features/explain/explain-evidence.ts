import {
  assumeFinishedStack,
  createEvidenceError,
  listEnvironmentSecrets,
  listObserved,
  observe,
  readResponses,
} from '../../analysis/evidence/index.ts';
import { noteSecrets, runWithHost } from '../../base/host/index.ts';
import { runUntilAborted } from '../../deploy/documents/abortable.ts';
import type { EvidenceRequest, Outcome } from '../../deploy/requests/index.ts';
import { readEvidenceFiles } from '../../deploy/targets/evidence-files.ts';
import { explainObservations } from './explain-responses.ts';

export async function runExplainEvidence({
  host = {},
  ...request
}: EvidenceRequest): Promise<Outcome> {
  return runWithHost(host, () => runUntilAborted(() => explainFiles(request)));
}

async function explainFiles(request: EvidenceRequest): Promise<Outcome> {
  const { observations, paste, ...files } = readEvidenceFiles(request);
  const records = listObserved(observations, 'record');
  noteSecrets(listEnvironmentSecrets(records));
  const described = readResponses(records);
  const { gaps, readAtMs, checkedGroups, ...lists } = described;
  const isEmpty = Object.values(lists).every(({ length }) => length === 0);
  if (gaps.length > 0 && isEmpty && !files.hasText)
    throw createEvidenceError(request.evidence.join(', '), gaps.join('; '));
  const template = request.template ?? files.template;
  const region = request.region ?? paste?.names.region;
  const options = {
    project: true,
    ...request,
    ...(region && { region }),
    ...(template !== undefined && { template }),
  };
  const assumed = assumeFinishedStack(described);
  return explainObservations(
    [
      ...observe('gap', assumed?.gaps ?? []),
      ...observations,
      ...observe('record', [assumed?.response]),
    ],
    options,
    paste,
  );
}

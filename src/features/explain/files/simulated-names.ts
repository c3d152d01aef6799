// Keeps the IDs of a simulation out of the advice for a real account.

import type { JsonValue } from '../../../base/common/index.ts';
import {
  mapGeneratedIds,
  type ResourceResult,
  type ResultDocument,
} from '../../../output/result/index.ts';

export type SimulatedResource = Pick<ResourceResult, 'logicalId' | 'physicalId'>;

const RANDOM_ID = /^[a-z]+-[\da-z]{16,17}$/;

/** Replaces each simulated ID that the evidence lacks with a blank, such as `<Cluster>`. */
export function omitSimulatedNames(
  result: ResultDocument,
  simulated: readonly SimulatedResource[],
  responses: readonly JsonValue[],
): ResultDocument {
  const owners = mapGeneratedIds(simulated);
  for (const one of simulated)
    if (one.physicalId && RANDOM_ID.test(one.physicalId)) owners.set(one.physicalId, one);
  let evidence: string | undefined;
  const rename = (id: string): string => {
    const owner = owners.get(id);
    if (owner === undefined) return id;
    evidence ??= JSON.stringify(responses);
    return evidence.includes(id) ? id : `<${owner.logicalId}>`;
  };
  const clean = (text: string): string =>
    text.replace(/arn:[\w:/!-]*[\w-]/g, rename).replace(/[\w-]+/g, rename);
  return {
    ...result,
    assumptions: result.assumptions.map(clean),
    diagnosis: result.diagnosis.map((finding) => ({
      ...finding,
      title: clean(finding.title),
      evidence: finding.evidence.map((one) => ({ ...one, text: clean(one.text) })),
      ...(finding.hint && { hint: clean(finding.hint) }),
      ...(finding.command && { command: clean(finding.command) }),
    })),
  };
}

// Adds the findings that `check` makes outside a deployment.

import type { JsonValue } from '../../../base/common/index.ts';
import { readIgnoredCodes } from '../../../deploy/pipeline/warning-policy.ts';
import {
  applyFailurePolicy,
  type FailureOptions,
  type FindingResult,
  type ResultDocument,
} from '../../../output/result/index.ts';

export interface AddedFinding {
  readonly finding: FindingResult;
  /** The codes that the options and the configuration suppress. */
  readonly ignore?: readonly string[] | undefined;
  /** The `Metadata` of the finding's resource. */
  readonly metadata?: JsonValue | undefined;
}

/**
 * Reports or suppresses each finding, and decides again whether the command fails.
 * `revise` is for findings that affect the verdict.
 */
export function addFindings<Item extends AddedFinding>(
  result: ResultDocument,
  items: readonly Item[],
  options: FailureOptions,
  revise?: (result: ResultDocument, reported: readonly Item[]) => ResultDocument,
): ResultDocument {
  if (items.length === 0) return result;
  const reported = items.filter((one) => !isIgnored(one));
  const suppressed = items.filter(isIgnored).map(({ finding }) => {
    const { code, stackName, logicalId, introduced } = finding;
    return { code, stackName, logicalId, ...(introduced !== undefined && { introduced }) };
  });
  const added = {
    ...result,
    diagnosis: [...result.diagnosis, ...reported.map(({ finding }) => finding)],
    ...(suppressed.length > 0 && { suppressed: [...(result.suppressed ?? []), ...suppressed] }),
  };
  return applyFailurePolicy(revise?.(added, reported) ?? added, options);
}

export function isIgnored({ finding, ignore = [], metadata }: AddedFinding): boolean {
  return [...ignore, ...(readIgnoredCodes({ metadata }) ?? [])].includes(finding.code);
}

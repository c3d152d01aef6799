import type { FindingResult, ResultDocument, StackResult } from '../../result/index.ts';
import { findErrorEvidence } from '../error-evidence.ts';
import { formatOrigins } from '../origin-text.ts';
import { formatSeverityCounts, groupBySeverity } from '../severities.ts';
import { formatSourceLocation } from '../source-text.ts';
import { sanitizeText } from '../text.ts';
import { formatIsoDuration } from '../time-text.ts';
import { describeUnchanged } from '../unchecked-changes.ts';
import { listCaveats } from '../verdict-caveats.ts';
import { describeFailedRemoval, formatRemarks, isRejected } from '../verdict-text.ts';

/** Prefixes the title with the construct or logical ID unless it already contains it. */
export function formatFindingTitle(finding: FindingResult): string {
  const { title, logicalId, constructPath } = finding;
  const text = `${sanitizeText(title)}${formatRemarks(finding)}`;
  const name = constructPath?.replace(/\/(Resource|Default|Service|ASG)$/, '') ?? logicalId;
  return name === null || text.includes(name) ? text : `${sanitizeText(name)}: ${text}`;
}

const EVIDENCE_SHOWN = 3;

/** Selects the evidence for a short report. A container's error and last lines say the most. */
export function selectEvidence(finding: FindingResult): readonly string[] {
  const { evidence } = finding;
  const output = evidence.filter(
    ({ source }) => source === 'container-log' || source === 'build-log',
  );
  const others = evidence.filter((item) => !output.includes(item));
  const ranked = [...output.slice(-2), ...others, ...output.slice(0, -2).reverse()];
  const shown = [...new Set([...findErrorEvidence(evidence), ...ranked])].slice(0, EVIDENCE_SHOWN);
  const texts = evidence
    .filter((item) => shown.includes(item))
    .map(({ text }) => sanitizeText(text));
  return texts.concat(formatOrigins(finding) ?? []);
}

export function formatFindingLocation({ where }: FindingResult): string | undefined {
  return where === null ? undefined : formatSourceLocation(where);
}

/** For example, `ROLLBACK_COMPLETE after 41.5 s; 1 error; 2 warnings; containers not run`. */
export function formatStackSummary(stack: StackResult, result: ResultDocument): string {
  const [errors, , notes] = groupBySeverity(listFindingsBySeverity(result, stack));
  return [
    describeFailedRemoval(stack) ?? formatFinalStatus(stack, result),
    formatSeverityCounts(errors) ?? [],
    listCaveats([stack], result),
    formatSeverityCounts(notes) ?? [],
  ]
    .flat()
    .join('; ');
}

/** For example, `ROLLBACK_COMPLETE after 41.5 s`. */
function formatFinalStatus(stack: StackResult, result: ResultDocument): string {
  const { status, operation, duration, serviceDeployment } = stack;
  if (serviceDeployment !== undefined) return serviceDeployment.summary;
  if (status === null) {
    return isRejected(stack) ? 'Rejected; nothing was changed' : 'Static checks only';
  }
  if (duration === null && operation === 'UPDATE')
    return `${describeUnchanged({ ...result, stacks: [stack] })} (${status})`;
  return duration === null ? status : `${status} after ${formatIsoDuration(duration)}`;
}

/** Returns why an operation failed or was rejected. The findings cover a validation run. */
export function findStackReason({ failure, operation, verdict }: StackResult): string | undefined {
  return operation === null && verdict !== 'invalid' ? undefined : failure?.reason;
}

export function listFindingsBySeverity({ diagnosis }: ResultDocument, { stackName }: StackResult) {
  return groupBySeverity(diagnosis.filter((finding) => finding.stackName === stackName)).flat();
}

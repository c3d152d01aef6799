// Says which services of a change ran in Docker, and which starts were not checked.

import type { ResultDocument, StackResult } from '../result/index.ts';
import { pluralize, sanitizeText } from './text.ts';

/** Returns `the start of <service> (reason)` for each affected service whose start shows nothing. */
export function listUncheckedStarts({ project }: ResultDocument): string[] {
  return (project?.services ?? []).flatMap(
    ({ stackName, logicalId, environment, uncheckedReason }) => {
      if (uncheckedReason === undefined) return [];
      const place = environment === undefined ? '' : ` in ${environment}`;
      return sanitizeText(`the start of ${stackName}/${logicalId}${place} (${uncheckedReason})`);
    },
  );
}

/** Returns the remarks for a headline, such as `1 of 3 services was affected and ran`. */
export function countStarts({ project }: ResultDocument): string[] {
  const all = project?.services ?? [];
  if (all.length === 0) return [];
  const affected = all.filter((one) => one.affected);
  if (affected.length === 0) return ['no service was affected, so none ran'];
  const ran = affected.filter(({ started }) => started).length;
  const unchecked = affected.filter((one) => one.uncheckedReason !== undefined).length;
  const subject = `${affected.length} of ${pluralize(all.length, 'service')} ${affected.length === 1 ? 'was' : 'were'} affected`;
  return [
    ran === affected.length ? `${subject} and ran` : `${subject}, and ${ran || 'none'} ran`,
    ...(unchecked > 0 ? [`${pluralize(unchecked, 'start')} not checked`] : []),
  ];
}

/** Explains a verdict that comes from the start of a service, and not from the stack's operation. */
export function explainFailedStart(
  { parent, failure, verdict, duration }: StackResult,
  { project, runtime }: ResultDocument,
): string | undefined {
  const hasStarts = project?.services !== undefined || (project && runtime.kind === 'docker');
  const hasFailed = verdict === 'failed' || verdict === 'would-hang';
  if (!hasStarts || !hasFailed || parent !== null || failure !== null) return undefined;
  const operation = duration === null ? 'has nothing to update' : 'completes the operation';
  return `CloudFormation ${operation}, but the next task of a service does not start.`;
}

// Says which services of a change ran in Docker.

import type { ResultDocument, StackResult } from '../result/index.ts';
import { pluralize } from './text.ts';

/** Returns the remarks for a headline, such as `1 of 3 services was affected and ran`. */
export function countStarts({ project }: ResultDocument): string[] {
  const all = project?.services ?? [];
  if (all.length === 0) return [];
  const affected = all.filter((one) => one.affected);
  if (affected.length === 0) return ['no service was affected, so none ran'];
  const ran = affected.filter(({ started }) => started).length;
  const subject = `${affected.length} of ${pluralize(all.length, 'service')} ${affected.length === 1 ? 'was' : 'were'} affected`;
  return [ran === affected.length ? `${subject} and ran` : `${subject}, and ${ran || 'none'} ran`];
}

/** Whether the verdict comes from a nested stack or from a service's next task, and not from the stack's own operation. */
export function failsApartFromOperation({ failure, verdict, onAws }: StackResult): boolean {
  if (failure !== null) return false;
  return verdict === 'reverted'
    ? onAws?.verdict !== verdict
    : verdict === 'failed' || verdict === 'would-hang';
}

/** Explains a verdict that comes from the start of a service, and not from the stack's operation. */
export function explainFailedStart(
  stack: StackResult,
  { project, runtime }: ResultDocument,
): string | undefined {
  const hasStarts = project?.services !== undefined || (project && runtime.kind === 'docker');
  if (!hasStarts || stack.parent !== null || !failsApartFromOperation(stack)) return undefined;
  return stack.duration === null
    ? 'CloudFormation has nothing to update, but the next task of a service does not start.'
    : 'The next task of a service does not start. A deployment that needs a new task fails.';
}

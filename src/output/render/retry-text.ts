import type { ServiceResult } from '../result/index.ts';
import { pluralize } from './text.ts';
import { formatShortDuration } from './time-text.ts';

/**
 * For example, `0 of 1 healthy; 3 tasks failed in 3 min, and this repeats until the timeout`.
 *
 * @returns undefined unless the counts of running and failed tasks would mislead about a rollout
 */
export function describeRetries(service: ServiceResult): string | undefined {
  const deployment = service.deployments.find(({ status }) => status === 'PRIMARY');
  if (deployment?.rolloutState !== 'IN_PROGRESS' || deployment.failedTasks === 0) return undefined;
  const tasks = service.tasks.filter((task) => task.deployment === deployment.id);
  const [since] = tasks.map(({ createdAt }) => createdAt).sort();
  if (since === undefined) return undefined;
  const skippedMs = getSkippedMs(service, since);
  if (skippedMs === 0 && !tasks.some(({ awaitsHealth }) => awaitsHealth)) return undefined;
  const healthy = tasks.filter(
    ({ lastStatus, stopCode, awaitsHealth }) =>
      lastStatus === 'RUNNING' && stopCode === null && !awaitsHealth,
  );
  const subject = service.deployments.length > 1 ? ' new tasks' : '';
  const duration = formatShortDuration(Date.parse(service.at) - Date.parse(since) - skippedMs);
  const failures = `${pluralize(deployment.failedTasks, 'task')} failed in ${duration}`;
  const outlook = skippedMs === 0 ? '' : ', and this repeats until the timeout';
  return `${healthy.length} of ${deployment.desiredCount}${subject} healthy; ${failures}${outlook}`;
}

/** Returns undefined if every retry was simulated. */
export function describeSkippedRetries(service: ServiceResult): string | undefined {
  const skippedMs = getSkippedMs(service);
  if (skippedMs === 0) return undefined;
  return `The counts omit ${formatShortDuration(skippedMs)} of retries that the simulation skipped`;
}

function getSkippedMs({ skippedRetries = [] }: ServiceResult, since = ''): number {
  return skippedRetries
    .filter(({ from }) => from >= since)
    .reduce((sum, { from, to }) => sum + Date.parse(to) - Date.parse(from), 0);
}

import type { ResultDocument, ServiceResult, StackResult } from '../result/index.ts';
import { pluralize, wrapText } from './text.ts';

/** If no error concerns an existing stack, says so, and says how the services did. */
export function summarizeFirstCreation(
  stacks: readonly StackResult[],
  { diagnosis, project, runtime }: ResultDocument,
): string[] {
  const errors = diagnosis.filter(
    ({ severity, stackName }) =>
      severity === 'error' && stacks.some((stack) => stack.stackName === stackName),
  );
  if (errors.length === 0 || !errors.every((one) => one.firstCreationOnly)) return [];
  const services = stacks.flatMap((stack) => stack.services);
  const { length } = services.filter(hasStabilized);
  const count = `${length} of ${pluralize(services.length, 'service')} stabilized`;
  const isAtFault = ({ logicalId, deployments }: ServiceResult): boolean =>
    deployments.some(({ failedTasks }) => failedTasks > 0) ||
    errors.some((one) => one.logicalId === logicalId);
  // With a prediction, `check` also simulates what the failure kept the stack from reaching.
  const isContinued = project !== undefined && stacks.some(({ onAws }) => onAws);
  const isSettled = services.length > 0 && (length === services.length || services.some(isAtFault));
  const unreached = isContinued
    ? `no error found in ${runtime.kind === 'simulation' ? '' : 'a simulation of '}the services`
    : `it stopped before ${length > 0 ? 'all services' : 'any service'} stabilized`;
  return ['only a first creation is affected', isSettled ? count : unreached];
}

/** Precedes the last line of a deployment. */
export function renderFirstCreation(result: ResultDocument, width: number | undefined): string[] {
  const text = summarizeFirstCreation(result.stacks, result).join('; ');
  return text === '' ? [] : wrapText(`${text.charAt(0).toUpperCase()}${text.slice(1)}`, 0, width);
}

function hasStabilized({ deployments }: ServiceResult): boolean {
  return deployments.some(({ rolloutState }) => rolloutState === 'COMPLETED');
}

// Keeps the exit code of a check with `onlyAffected` equal to that of a check of all stacks.

import { toDeployRequest } from '../../../deploy/project/deploy-request.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import type { ResultDocument } from '../../../output/result/index.ts';
import { isNewError, isNewFault } from '../../../output/result/index.ts';
import { validateTargets } from '../../stacks/validate.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import type { SelectedEnvironment } from './select-environments.ts';

interface PartialCheck {
  readonly result: ResultDocument;
  readonly all: readonly CheckedEnvironment[];
  readonly selected: readonly SelectedEnvironment[];
}

/**
 * A trial needs only the stacks that have a new fault, and those that its change can affect. If the
 * named base has given only warnings, no other base can explain them.
 */
export function narrowToFaults(
  { result, all, selected }: PartialCheck,
  request: CheckRequest,
): CheckRequest {
  const needsAll =
    result.diagnosis.some(({ code }) => code === 'BASE-FAILED') ||
    selected.some(({ isNew }) => isNew);
  if (needsAll) return request;
  const faults = result.diagnosis.filter(isNewFault);
  const narrowed: CheckRequest = faults.some(isNewError)
    ? request
    : { ...request, keepsBase: true };
  if (request.onlyAffected === false) return narrowed;
  const requiredStacks = all
    .flatMap(({ project }) => project.stacks.map(({ name }) => name))
    .filter((name) => faults.some(({ stackName }) => stackName.startsWith(name)));
  return { ...narrowed, onlyAffected: true, requiredStacks };
}

/** Whether a stack that was left out could alter the outcome. */
export async function needsFullCheck(
  { result, all, selected }: PartialCheck,
  request: CheckRequest,
): Promise<boolean> {
  const { interrupted, project, diagnosis, verdict, failsLikeBase } = result;
  if (interrupted || project?.unaffectedStacks === undefined) return false;
  // An earlier commit can replace an invalid base, and its links were not read.
  if (diagnosis.some(({ code }) => code === 'BASE-FAILED')) return true;
  // A new environment inherits the old warnings of the others.
  const hasNewWarning = diagnosis.some((one) => one.severity === 'warning' && one.introduced);
  if (hasNewWarning && selected.some(({ isNew }) => isNew)) return true;
  if (verdict === 'stable' || verdict === 'invalid' || failsLikeBase) return false;
  // The worst verdict is the exit code, even if it is that of a stack that was invalid before.
  for (const checked of all) {
    const { capabilities } = toDeployRequest(checked.project, request);
    for (const { stacks } of checked.groups) {
      const skipped = stacks.filter((stack) => checked.unaffected.includes(stack));
      if (skipped.length === 0) continue;
      const validated = await validateTargets(skipped, { capabilities, invent: true });
      if (validated.result.verdict !== 'stable') return true;
    }
  }
  return false;
}

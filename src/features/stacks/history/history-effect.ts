// Decides what the earlier commits can change about the new faults of an update.

import { getAtPath } from '../../../base/common/index.ts';
import { canFailCheck, getPolicy, isFindingCode } from '../../../base/findings/index.ts';
import { reuseWork } from '../../../base/host/index.ts';
import { selectAffectedStacks } from '../../../deploy/planning/affected-stacks.ts';
import type { Outcome } from '../../../deploy/requests/index.ts';
import { hasRoom } from '../../../deploy/variants/budget.ts';
import { type FindingResult, isNewError, isNewFault } from '../../../output/result/index.ts';
import { type Attempt, type GroupChange, NO_BASE } from './replay.ts';

/**
 * A fault that the change also has in an empty account is the same from every version. Any other,
 * such as a taken name or a replacement, can be an artifact of a base that was never deployed.
 */
export async function weighHistory(
  { base, outcome }: Attempt,
  change: GroupChange,
): Promise<'nothing' | 'findings' | 'exit code'> {
  const faults = outcome.result.diagnosis.filter(isNewFault);
  const declares = (stacks: GroupChange['head'], { stackName, logicalId }: FindingResult) => {
    const { template } = stacks.find((one) => one.stackName === stackName) ?? {};
    return getAtPath(template?.body, ['Resources', logicalId ?? '']) !== undefined;
  };
  const added = faults.filter(
    (one) => !one.firstCreationOnly && !declares(base.stacks, one) && declares(change.head, one),
  );
  const canTell = added.length === faults.length || added.some(isNewError);
  const own = canTell ? await selectReproduced(added, change) : [];
  const isBlocked = own.some(isNewError);
  // A creation can report the failure of a task in another place, or not reach it.
  const isOwn = (one: FindingResult): boolean =>
    own.includes(one) || (isBlocked && added.includes(one) && isAboutTasks(one));
  if (faults.every(isOwn)) return 'nothing';
  const isSettled = isBlocked ? change.failsOnErrors?.() : !faults.some(canFailCheck);
  return isSettled ? 'findings' : 'exit code';
}

async function selectReproduced(
  faults: readonly FindingResult[],
  change: GroupChange,
): Promise<readonly FindingResult[]> {
  const { simulated } = selectAffectedStacks(
    change.head,
    faults.map(({ stackName }) => stackName),
  );
  const { diagnosis } = (await change.replay(NO_BASE, simulated, { needsWarnings: true })).result;
  return faults.filter(({ code, stackName, logicalId }) =>
    diagnosis.some(
      (one) => one.code === code && one.stackName === stackName && one.logicalId === logicalId,
    ),
  );
}

function isAboutTasks({ code }: FindingResult): boolean {
  return isFindingCode(code) && getPolicy({ code }).stages !== undefined;
}

/** The repetitions of a check get the same answer, or they would seem to add or remove a finding. */
export function hasRoomForHistory(stackNames: readonly string[], { hasApp }: GroupChange): boolean {
  const key = `room for history ${[...new Set(stackNames)].sort().join()}`;
  return reuseWork(key, () => hasRoom({ gain: 'aside', runsApp: hasApp }));
}

export function noteSkippedHistory(outcome: Outcome, { target }: GroupChange): Outcome {
  const { result } = outcome;
  const assumption = `The base ${target} is deployed. Its earlier commits cannot change the exit code, so they are replayed only with --verbose`;
  return { ...outcome, result: { ...result, assumptions: [...result.assumptions, assumption] } };
}

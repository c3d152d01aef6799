// A stack whose update to the base has failed is deployed as in an earlier commit.

import { hasTrait } from '../../../base/findings/index.ts';
import { editsData } from '../../../deploy/checks/update-cost/stack-edits.ts';
import {
  createAncestorWarning,
  listFailedUpdates,
  selectInheritedFaults,
} from '../../../deploy/pipeline/base-failure.ts';
import { isBaseNote } from '../../../deploy/pipeline/new-findings.ts';
import { selectAffectedStacks } from '../../../deploy/planning/affected-stacks.ts';
import type { Outcome } from '../../../deploy/requests/index.ts';
import {
  type FindingResult,
  findOwningStack,
  isNewError,
  isNewFault,
  isUpdateCost,
  type ResultDocument,
} from '../../../output/result/index.ts';
import { updateAsRepair } from './half-repairs.ts';
import { hasRoomForHistory, noteSkippedHistory, weighHistory } from './history-effect.ts';
import {
  type Attempt,
  type FailedUpdate,
  type GroupChange,
  isAbout,
  listNames,
  mixBases,
  NO_BASE,
  openVersion,
  type Replay,
  replayCommits,
} from './replay.ts';
import { createRepairedStacks } from './uncreated-stacks.ts';
import { isOnlyUnreadable, keepSimulated, updateValidBase } from './valid-base.ts';

/** A reason to believe that an update to the base has failed, and that the result depends on it. */
interface Doubt {
  readonly commits: readonly string[];
  /** Set if the change undoes these commits, which shows that even an uncertain fault was real. */
  readonly isRevert?: true;
  /** Returns the failed updates that still count, given the result from the versions before them. */
  confirm(result: ResultDocument, failed: readonly FailedUpdate[]): readonly FailedUpdate[];
}

type Suspicion = Promise<Doubt | 'interrupted' | 'skipped' | undefined>;
type Suspector = (attempt: Attempt, change: GroupChange) => Suspicion;

/** Updates what is deployed, as far as the history shows. The history is read only in doubt. */
export async function updateDeployed(change: GroupChange): Promise<Outcome> {
  const attempt = await updateValidBase(change);
  const { outcome } = attempt;
  const { result, interrupted } = outcome;
  const faults = result.diagnosis.filter(isNewFault);
  // The run without the spare stack follows.
  if (interrupted || faults.some(change.isExcused) || isOnlyUnreadable(attempt)) return outcome;
  if (faults.length > 0 && attempt.base.stacks.length > 0) return updateBlocked(attempt, change);
  const suspector = result.base?.createdInstead ? suspectRevert : suspectPendingLoss;
  return (await updateIfInDoubt(attempt, [suspector], change)) ?? outcome;
}

/** Returns undefined if the base stands. */
async function updateIfInDoubt(
  attempt: Attempt,
  suspectors: readonly Suspector[],
  change: GroupChange,
): Promise<Outcome | undefined> {
  for (const suspect of change.keepsBase ? [] : suspectors) {
    const doubt = await suspect(attempt, change);
    if (doubt === 'interrupted') return { ...attempt.outcome, interrupted: true };
    if (doubt === 'skipped') return noteSkippedHistory(attempt.outcome, change);
    const earlier = doubt && (await updateAfterReplay(attempt, doubt, change));
    if (earlier) return earlier;
  }
  return undefined;
}

async function updateBlocked(attempt: Attempt, change: GroupChange): Promise<Outcome> {
  const { ancestors, target, hasApp } = change;
  const { outcome } = attempt;
  const { result, interrupted } = outcome;
  const earlier = await updateIfInDoubt(attempt, [suspectRevert, suspectRollback], change);
  if (earlier) return keepSimulated(earlier, attempt, change);
  if (!ancestors.isCut()) return (await createRepairedStacks(attempt, change)) ?? outcome;
  if (ancestors.listReverted(hasApp).length > 0) return outcome;
  const assumption = `The base ${target} is deployed. This shallow clone cannot show whether the change reverts an update that failed`;
  change.note(
    `${assumption}. If it does, run "git fetch --deepen=20" first. With actions/checkout, set fetch-depth: 20.`,
  );
  return { interrupted, result: { ...result, assumptions: [...result.assumptions, assumption] } };
}

/** A failed update has not yet deleted or replaced anything. Its repair does, or fails for another of its faults. */
async function suspectPendingLoss(
  { outcome: { result } }: Attempt,
  change: GroupChange,
): Suspicion {
  const { ancestors, hasApp, head, base } = change;
  const notes = result.diagnosis.filter(isBaseNote);
  const mayRepair = notes.length > 0 && result.stacks.some(({ changes }) => changes > 0);
  const commits = mayRepair ? ancestors.list(hasApp) : [];
  if (commits.length === 0) return undefined;
  const faulty = notes.map((one) => findOwningStack(one, head));
  const { simulated } = selectAffectedStacks(head, faulty);
  const created = await change.replay(NO_BASE, simulated, { needsWarnings: true });
  if (created.interrupted) return 'interrupted';
  const remains = ({ code, logicalId }: FindingResult): boolean =>
    created.result.diagnosis.some((one) => one.code === code && one.logicalId === logicalId);
  if (notes.every(remains)) return undefined;
  const stillFails = result.diagnosis.some(
    (one) => one.severity === 'error' && faulty.includes(findOwningStack(one, head)),
  );
  if (stillFails) return { commits, confirm: (_, failed) => failed };
  for (const commit of commits) {
    const { stacks: before = [] } = (await openVersion(commit, change)) ?? {};
    if (editsData({ before, after: base.stacks })) return { commits, confirm: confirmLoss };
  }
  // A remaining fault counts only if the base's last change added it. AWS may have accepted an older one.
  if (!notes.some(remains)) return undefined;
  return { commits: commits.slice(0, 1), confirm: (_, failed) => failed };
}

const confirmLoss: Doubt['confirm'] = ({ diagnosis }, failed) => {
  const losesData = diagnosis.some((one) => isNewFault(one) && hasTrait(one.code, 'loses-data'));
  const errors = diagnosis.filter(({ severity }) => severity === 'error');
  return losesData || (errors.length > 0 && !errors.some(isNewError)) ? failed : [];
};

/**
 * A change can repair a failed update without reverting it. A check that is rightly blocked usually
 * replays only the last update.
 */
async function suspectRollback(attempt: Attempt, change: GroupChange): Suspicion {
  if (isOldest(attempt, change)) return undefined;
  const { outcome } = attempt;
  // Any other fault is the same from each version.
  const blocked = [
    ...listNames(listFailedUpdates(outcome.result)),
    ...outcome.result.diagnosis
      .filter((one) => isNewFault(one) && isUpdateCost(one))
      .map((one) => findOwningStack(one, change.head)),
  ];
  const commits = blocked.length > 0 ? change.ancestors.list(change.hasApp) : [];
  const effect = commits.length > 0 ? await weighHistory(attempt, change) : 'exit code';
  if (effect === 'nothing' || (effect === 'findings' && !hasRoomForHistory(blocked, change))) {
    // The rest of the change can still repair an update that has failed.
    const doubt = await suspectPendingLoss(attempt, change);
    return doubt ?? (effect === 'findings' ? 'skipped' : undefined);
  }
  // A fault that the base was deployed with, or that AWS rejects, can be older than its last update.
  const hasOldFault = outcome.result.diagnosis.some(
    (one) => isBaseNote(one) || (one.severity === 'error' && one.introduced === false),
  );
  const last =
    hasOldFault || commits.length === 1
      ? undefined
      : await replayCommits(commits.slice(0, 1), change);
  if (last === 'interrupted') return last;
  return last?.failed.length === 0 ? undefined : { commits, confirm: (_, failed) => failed };
}

/** Returns undefined unless one of the commits has rolled a stack back. */
async function updateAfterReplay(
  attempt: Attempt,
  doubt: Doubt,
  change: GroupChange,
): Promise<Outcome | undefined> {
  const replayed = await replayCommits(doubt.commits, change, doubt.isRevert);
  if (replayed === 'interrupted') return { ...attempt.outcome, interrupted: true };
  if (replayed === undefined) return undefined;
  let failed: readonly FailedUpdate[] = replayed.failed.filter((one) =>
    [...change.head, ...attempt.base.stacks].some((stack) => isAbout(one, stack)),
  );
  while (failed.length > 0) {
    const { outcome: next, invalid } = await updateBefore(attempt, { ...replayed, failed }, change);
    // No stack can have rolled back to a version that was never deployed.
    const isUndeployed = listNames(invalid).some((name) => listNames(failed).includes(name));
    if (!next.interrupted && isUndeployed) return undefined;
    const confirmed = doubt.confirm(next.result, failed);
    if (next.interrupted || confirmed.length === failed.length) return next;
    failed = confirmed;
  }
  return undefined;
}

/** Takes a stack from before its failed update only if the change can be deployed from there. */
async function suspectRevert(attempt: Attempt, change: GroupChange): Suspicion {
  if (isOldest(attempt, change)) return undefined;
  return {
    commits: change.ancestors.listReverted(change.hasApp),
    isRevert: true,
    confirm(result, failed) {
      const remaining = listNames(listFailedUpdates(result));
      return failed.filter(({ stackNames }) =>
        stackNames.every((name) => !remaining.includes(name)),
      );
    },
  };
}

/** Whether the stacks with new faults already have the earliest version that the change undoes. */
function isOldest(
  { commit, warnings, outcome }: Attempt,
  { ancestors, hasApp, head }: GroupChange,
): boolean {
  return (
    commit !== undefined &&
    commit === ancestors.listReverted(hasApp).at(-1) &&
    outcome.result.diagnosis
      .filter(isNewFault)
      .every((one) => warnings.some(({ stackName }) => stackName === findOwningStack(one, head)))
  );
}

/** Updates each failed stack from the version to which it rolled back. */
async function updateBefore(
  { base, warnings: others, outcome }: Attempt,
  { deployed, failed, outcomes }: Replay,
  change: GroupChange,
): Promise<Attempt> {
  const { head, target, update } = change;
  const names = listNames(failed);
  const mixed = mixBases(base, deployed, names, head);
  const has = (stacks: GroupChange['head'], name: string) =>
    stacks.some((one) => one.stackName === name);
  // A stack that was never created and that the change lacks has left its place to these.
  const restored = head.flatMap(({ stackName }) => (has(base.stacks, stackName) ? [] : stackName));
  const warnings = [
    ...others.filter(({ stackName }) => !names.includes(stackName)),
    ...failed.flatMap(({ stackNames: [name = ''], commit }) =>
      (has(head, name) ? [name] : restored.slice(0, 1)).map((stackName) => ({
        ...createAncestorWarning(name, failed, target, commit),
        stackName,
      })),
    ),
  ];
  const listUpdates = async () => selectInheritedFaults(outcomes, outcome);
  const attempt = await update({ base: mixed, warnings, listUpdates });
  return updateAsRepair(attempt, failed, change);
}

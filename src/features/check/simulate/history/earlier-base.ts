// A stack that is invalid in the base, or whose update to it failed, is deployed as in an earlier commit.

import { basename } from 'node:path';
import { identifyInStack } from '../../../../base/findings/index.ts';
import { editsData } from '../../../../deploy/checks/update-cost/stack-edits.ts';
import {
  createAncestorWarning,
  createBaseWarning,
  type InvalidBase,
  listFailedUpdates,
  selectInheritedFaults,
} from '../../../../deploy/pipeline/base-failure.ts';
import { isBaseNote } from '../../../../deploy/pipeline/new-findings.ts';
import { selectAffectedStacks } from '../../../../deploy/planning/affected-stacks.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';
import {
  type FindingResult,
  findOwningStack,
  isNewError,
  isNewFault,
  isUpdateCost,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import { deployEachStack, omitInvalid, omitStacks } from '../../../stacks/index.ts';
import type { GroupBase } from '../../open/open-base.ts';
import {
  type Attempt,
  type FailedUpdate,
  type GroupChange,
  isAbout,
  listNames,
  mixBases,
  openAncestor,
  openVersion,
  type Replay,
  replayCommits,
} from './replay.ts';

/** A reason to believe that an update to the base has failed, and that the result depends on it. */
interface Doubt {
  readonly commits: readonly string[];
  /** Set if the change undoes these commits, which shows that even an uncertain fault was real. */
  readonly isRevert?: true;
  /** Returns the failed updates that still count, given the result from the versions before them. */
  confirm(result: ResultDocument, failed: readonly FailedUpdate[]): readonly FailedUpdate[];
}

type Suspicion = Promise<Doubt | 'interrupted' | undefined>;
type Suspector = (attempt: Attempt, change: GroupChange) => Suspicion;

/** Updates what is deployed, as far as the history shows. The history is read only in doubt. */
export async function updateDeployed(change: GroupChange): Promise<Outcome> {
  const attempt = await updateValidBase(change);
  const { outcome } = attempt;
  const { result, interrupted } = outcome;
  const faults = result.diagnosis.filter(isNewFault);
  // The run without the spare stack follows.
  if (interrupted || faults.some(change.isExcused)) return outcome;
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
  if (earlier) return earlier;
  if (ancestors.listReverted(hasApp).length > 0) return outcome;
  if (!ancestors.isCut()) return (await createRepairedStacks(attempt, change)) ?? outcome;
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
  const created = await change.replay({ stacks: [], unreadable: [] }, simulated, {
    needsWarnings: true,
  });
  if (created.interrupted) return 'interrupted';
  const remains = ({ code, logicalId }: FindingResult): boolean =>
    created.result.diagnosis.some((one) => one.code === code && one.logicalId === logicalId);
  if (notes.every(remains)) return undefined;
  for (const commit of commits) {
    const { stacks: before = [] } = (await openVersion(commit, change)) ?? {};
    if (editsData({ before, after: base.stacks })) return { commits, confirm: confirmLoss };
  }
  return undefined;
}

const confirmLoss: Doubt['confirm'] = ({ diagnosis }, failed) => {
  const losesData = diagnosis.some((one) => isNewFault(one) && one.code === 'DATA-LOSS');
  const errors = diagnosis.filter(({ severity }) => severity === 'error');
  return losesData || (errors.length > 0 && !errors.some(isNewError)) ? failed : [];
};

/**
 * Checks a repair as a creation if its update fails, AWS could never have created its base, and no
 * history shows another version.
 */
async function createRepairedStacks(
  { base, warnings: others, outcome: { result } }: Attempt,
  change: GroupChange,
): Promise<Outcome | undefined> {
  const { head, target, ancestors, hasApp } = change;
  const failed = listNames(listFailedUpdates(result));
  const hasOldFault = result.diagnosis.some(
    ({ code, severity }) => code === 'RESOURCE-FAILED' && severity === 'note',
  );
  if (!hasOldFault || failed.length === 0 || ancestors.list(hasApp).length > 0) return undefined;
  const created = await change.replay({ stacks: [], unreadable: [] }, base.stacks);
  const invalid = listFailedUpdates(created.result).filter(
    ({ stackNames, result: { diagnosis } }) =>
      stackNames.every((name) => failed.includes(name)) &&
      diagnosis.some(
        (one) =>
          one.severity === 'error' && one.code === 'RESOURCE-FAILED' && !one.firstCreationOnly,
      ),
  );
  if (invalid.length === 0) return undefined;
  const stacks = omitInvalid(base.stacks, listNames(invalid), head);
  const warnings = base.stacks
    .filter((one) => !stacks.includes(one))
    .map(({ stackName }) => createBaseWarning(stackName, invalid, target));
  const { outcome } = await change.update({
    base: { ...base, stacks },
    warnings: [...others, ...warnings],
  });
  return outcome.result.diagnosis.some(isNewError) ? undefined : outcome;
}

/** A repair updates the latest valid ancestor. Without one, it is checked as a creation. */
async function updateValidBase(change: GroupChange): Promise<Attempt> {
  const first = await change.update({ base: change.base, warnings: [] });
  if (first.outcome.interrupted || first.invalid.length === 0) return first;
  if (!staysInvalid(first)) return (await updateValidAncestor(first, change)) ?? first;
  if (!listOwnFindings(first, first).some(isNewFault))
    return (await findFaultPastErrors(first, change)) ?? first;
  if (!first.invalid.every((one) => isRejectedInOtherFile(one, change)))
    return (
      (await findFaultPastErrors(first, change)) ??
      (await updateValidAncestor(first, change)) ??
      first
    );
  // Nobody can accept the error of a nested template, so the ancestor is the likelier base.
  const earlier = await updateValidAncestor(first, change);
  if (earlier?.outcome.interrupted || earlier?.outcome.result.diagnosis.some(isNewError))
    return earlier;
  return (await findFaultPastErrors(first, change)) ?? earlier ?? first;
}

function isRejectedInOtherFile({ result }: InvalidBase, { base }: GroupChange): boolean {
  const roots = base.stacks.map(({ template }) => basename(template.file));
  return result.diagnosis.some(
    ({ severity, where }) => severity === 'error' && where && !roots.includes(basename(where.file)),
  );
}

/**
 * A team can have accepted an error of the base, so it must not hide what the update does.
 *
 * @returns undefined if it hides no fault
 */
async function findFaultPastErrors(
  first: Attempt,
  change: GroupChange,
): Promise<Attempt | undefined> {
  const continued = await updatePastErrors(first, change);
  if (continued.outcome.interrupted) return continued;
  const found = continued.invalid.length === 0 ? listOwnFindings(continued, first) : [];
  // A rejected nested stack is left out of the base, so its failure would look new.
  const isPartial = found.some(({ code }) => code === 'NOT-SIMULATED');
  const hasFault = found.some((one) => isNewFault(one) && (!isPartial || isUpdateCost(one)));
  return hasFault ? continued : undefined;
}

/** Takes the invalid stacks as deployed without their rejected parts. */
function updatePastErrors({ invalid }: Attempt, change: GroupChange): Promise<Attempt> {
  const stacks = change.base.stacks.map((one) =>
    listNames(invalid).includes(one.stackName) ? { ...one, continuesPastErrors: true } : one,
  );
  return change.update({ base: { ...change.base, stacks }, warnings: [] }, true);
}

/** Lists the findings of the stacks whose base another attempt found invalid. */
function listOwnFindings(
  { outcome: { result } }: Attempt,
  { invalid }: Attempt,
): readonly FindingResult[] {
  const names = listNames(invalid);
  const others = result.stacks.filter(
    (one) => one.parent === null && !names.includes(one.stackName),
  );
  return omitStacks(result, others).diagnosis;
}

/** Whether each invalid stack of the base still has one of its errors. */
function staysInvalid(attempt: Attempt): boolean {
  const diagnosis = listOwnFindings(attempt, attempt);
  const isRejected = (own: InvalidBase): boolean =>
    own.result.diagnosis.some(
      (old) =>
        old.severity === 'error' &&
        diagnosis.some(
          (one) => one.severity === 'error' && identifyInStack(one) === identifyInStack(old),
        ),
    );
  return attempt.invalid.every(isRejected);
}

/** @returns undefined if no valid ancestor can be reproduced */
async function updateValidAncestor(
  { invalid, outcome }: Attempt,
  change: GroupChange,
): Promise<Attempt | undefined> {
  const { base, head, ancestors, target, hasApp } = change;
  const stacks = head.filter(({ stackName }) => listNames(invalid).includes(stackName));
  const templates = stacks.map(({ template }) => template.file);
  for (const commit of ancestors.list(hasApp)) {
    const key = JSON.stringify([commit, ...templates]);
    if (ancestors.unusable.has(key)) continue;
    const older = await openAncestor(commit, change);
    if (older === undefined) return undefined;
    const warnings = stacks.map((one) =>
      createAncestorWarning(one.stackName, invalid, target, commit),
    );
    const mixed = mixBases(base, older, listNames(invalid), head);
    const listUpdates = async () => selectInheritedFaults(await replayBase(mixed, change), outcome);
    const attempt = await change.update({ base: mixed, warnings, listUpdates }, true);
    if (attempt.outcome.interrupted || attempt.invalid.length === 0) return { ...attempt, commit };
    ancestors.unusable.add(key);
  }
  return undefined;
}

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
  // A fault that the base was deployed with can be older than its last update.
  const hasOldFault = outcome.result.diagnosis.some(isBaseNote);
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
    const next = await updateBefore(attempt, { ...replayed, failed }, change);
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
): Promise<Outcome> {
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
  return (await update({ base: mixed, warnings, listUpdates })).outcome;
}

function replayBase(from: GroupBase, change: GroupChange): Promise<readonly Outcome[]> {
  return deployEachStack(change.base.stacks, (to) =>
    change.replay(from, to, { needsWarnings: true }),
  );
}

// A stack that is invalid in the base, or whose update to it failed, is deployed as in an earlier commit.

import { isGuess, UserError } from '../../../../base/common/index.ts';
import {
  createAncestorWarning,
  createBaseWarning,
  type InvalidBase,
  listFailedUpdates,
  selectInheritedFaults,
} from '../../../../deploy/pipeline/base-failure.ts';
import { type BaseRun, isBaseNote } from '../../../../deploy/pipeline/new-findings.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import {
  type FindingResult,
  findOwningStack,
  isNewError,
  isNewFault,
  isUpdateCost,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import {
  deployEachStack,
  listWithDependencies,
  omitInvalid,
  omitStacks,
} from '../../../stacks/index.ts';
import type { BaseRevision } from '../../load/base-revision.ts';
import type { GroupBase } from '../../open/open-base.ts';
import type { Ancestors } from './ancestors.ts';

/** The versions of a group's stacks that are taken as deployed. */
export interface DeployedVersions {
  readonly base: GroupBase;
  /** One for each stack that differs from the named base. */
  readonly warnings: readonly FindingResult[];
  /** Returns the faults that the named base has as an update of these versions. */
  listUpdates?(): Promise<readonly BaseRun[]>;
}

export interface Attempt extends DeployedVersions {
  readonly outcome: Outcome;
  readonly invalid: readonly InvalidBase[];
  /** The ancestor that stood in for the invalid stacks. */
  readonly commit?: string;
}

/** The change of one group of stacks. */
export interface GroupChange {
  /** The name of the base. */
  readonly target: string;
  readonly base: GroupBase;
  readonly head: readonly StackTarget[];
  readonly hasApp: boolean;
  readonly ancestors: Ancestors;
  readonly history: SharedHistory;
  /** Set if no update to the base is in doubt. */
  readonly keepsBase: boolean;
  note(text: string): void;
  /** Whether the configuration of the base accepts a fault, with which the team has then deployed. */
  isAccepted(error: FindingResult): boolean;
  open(ancestor: BaseRevision): Promise<GroupBase>;
  /** @param needsValid - Stops at an invalid base, instead of creating its stacks */
  update(deployed: DeployedVersions, needsValid?: boolean): Promise<Attempt>;
  /** Omits the stacks that an update between two earlier versions cannot affect or need. */
  selectReached(from: GroupBase, to: readonly StackTarget[]): readonly StackTarget[];
  /** Simulates an update between two earlier versions. */
  replay(from: GroupBase, to: readonly StackTarget[]): Promise<Outcome>;
}

/** A stack that still has the version of a commit, and the update that it did not get. */
interface FailedUpdate extends InvalidBase {
  readonly commit: string;
}

interface Replay {
  readonly deployed: GroupBase;
  /** The stacks that lack the latest version. */
  readonly failed: readonly FailedUpdate[];
  /** Those of the last update, if it had the same stacks as the change. */
  readonly outcomes?: readonly Outcome[];
}

/** What the readings of one group share. */
export interface SharedHistory {
  /** The replay of all listed commits, for a change that is not blocked. */
  replay?: Promise<Replay | 'interrupted' | undefined>;
}

/** A reason to believe that an update to the base has failed, and that the result depends on it. */
interface Doubt {
  readonly commits: readonly string[];
  /** Set if the change undoes these commits, which shows that even an uncertain fault was real. */
  readonly isRevert?: true;
  /** Set if the commits have been replayed. */
  readonly replay?: SharedHistory['replay'];
  /** Returns the failed updates that still count, given the result from the versions before them. */
  confirm(result: ResultDocument, failed: readonly FailedUpdate[]): readonly FailedUpdate[];
}

type Suspicion = Promise<Doubt | 'interrupted' | undefined>;
type Suspector = (attempt: Attempt, change: GroupChange) => Suspicion;

/** An update, and the work that only matters if its result is reported. */
export interface OpenUpdate {
  readonly outcome: Outcome;
  /** Adds what failed updates have yet to delete. Returns undefined if the outcome stands. */
  complete?(): Promise<Outcome | undefined>;
}

/** Updates what is deployed, as far as the history shows. The history is read only in doubt. */
export async function updateDeployed(change: GroupChange): Promise<OpenUpdate> {
  const attempt = await updateValidBase(change);
  const { outcome } = attempt;
  const { result, interrupted } = outcome;
  if (interrupted) return { outcome };
  if (result.diagnosis.some(isNewFault) && attempt.base.stacks.length > 0)
    return { outcome: await updateBlocked(attempt, change) };
  if (result.base?.createdInstead)
    return { outcome: (await updateIfInDoubt(attempt, [suspectRevert], change)) ?? outcome };
  const mayRepair =
    result.diagnosis.some(isBaseNote) && result.stacks.some(({ changes }) => changes > 0);
  return {
    outcome,
    ...(mayRepair && { complete: () => updateIfInDoubt(attempt, [suspectPendingLoss], change) }),
  };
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
async function suspectPendingLoss({ outcome }: Attempt, change: GroupChange): Suspicion {
  const { history, ancestors, hasApp, head } = change;
  const commits = ancestors.list(hasApp);
  if (commits.length === 0) return undefined;
  let replay = history.replay;
  if (replay === undefined) {
    const created = await change.replay({ stacks: [], unreadable: [] }, head);
    if (created.interrupted) return 'interrupted';
    const remains = ({ code, logicalId }: FindingResult): boolean =>
      created.result.diagnosis.some((one) => one.code === code && one.logicalId === logicalId);
    if (outcome.result.diagnosis.filter(isBaseNote).every(remains)) return undefined;
    replay = replayCommits({ commits }, change);
    history.replay = replay.then((one) =>
      typeof one === 'object' ? { deployed: one.deployed, failed: one.failed } : one,
    );
    await history.replay;
  }
  return {
    commits,
    replay,
    confirm({ diagnosis: found }, failed) {
      const losesData = found.some((one) => isNewFault(one) && one.code === 'DATA-LOSS');
      const errors = found.filter(({ severity }) => severity === 'error');
      return losesData || (errors.length > 0 && !errors.some(isNewError)) ? failed : [];
    },
  };
}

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
  if (staysInvalid(first)) {
    // A team can have accepted the error, so it must not hide what the update does.
    const continued = await updatePastErrors(first, change);
    if (continued.outcome.interrupted) return continued;
    const found = continued.invalid.length === 0 ? listOwnFindings(continued, first) : [];
    // A rejected nested stack is left out of the base, so its failure would look new.
    const isPartial = found.some(({ code }) => code === 'NOT-SIMULATED');
    if (found.some((one) => isNewFault(one) && (!isPartial || isUpdateCost(one)))) return continued;
    if (!listOwnFindings(first, first).some(isNewFault)) return first;
  }
  return (await updateValidAncestor(first, change)) ?? first;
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
          (one) =>
            one.severity === 'error' && one.code === old.code && one.logicalId === old.logicalId,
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
      : await replayCommits({ commits: commits.slice(0, 1) }, change);
  if (last === 'interrupted') return last;
  return last?.failed.length === 0 ? undefined : { commits, confirm: (_, failed) => failed };
}

/** Returns undefined unless one of the commits has rolled a stack back. */
async function updateAfterReplay(
  attempt: Attempt,
  doubt: Doubt,
  change: GroupChange,
): Promise<Outcome | undefined> {
  const replayed = await (doubt.replay ?? replayCommits(doubt, change));
  if (replayed === 'interrupted') return { ...attempt.outcome, interrupted: true };
  if (replayed === undefined) return undefined;
  let failed: readonly FailedUpdate[] = replayed.failed.filter((one) =>
    change.head.some((stack) => isAbout(one, stack)),
  );
  while (failed.length > 0) {
    const next = await updateBefore(attempt, { ...replayed, failed }, change);
    const confirmed = doubt.confirm(next.result, failed);
    if (next.interrupted || confirmed.length === failed.length) return next;
    failed = confirmed;
  }
  return undefined;
}

/** AWS may still have offered what it has retired since, and a guess can be wrong. */
function isCertain({ firstCreationOnly, restsOn = [] }: FindingResult): boolean {
  return !firstCreationOnly && !restsOn.some(isGuess);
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
  const warnings = [
    ...others.filter(({ stackName }) => !names.includes(stackName)),
    ...failed.flatMap(({ stackNames, commit }) =>
      stackNames.map((name) => createAncestorWarning(name, failed, target, commit)),
    ),
  ];
  const mixed = mixBases(base, deployed, names, head);
  const listUpdates = async () =>
    selectInheritedFaults(outcomes ?? (await replayBase(mixed, change)), outcome);
  return (await update({ base: mixed, warnings, listUpdates })).outcome;
}

function replayBase(from: GroupBase, change: GroupChange): Promise<readonly Outcome[]> {
  return deployEachStack(change.base.stacks, (to) => change.replay(from, to));
}

/** Updates the earliest commit to each later one, and then to the base. A failed stack rolls back. */
async function replayCommits(
  { commits, isRevert }: Omit<Doubt, 'confirm'>,
  change: GroupChange,
): Promise<Replay | 'interrupted' | undefined> {
  const counts = (error: FindingResult): boolean =>
    isRevert ?? (isCertain(error) && !change.isAccepted(error));
  let state: Replay | undefined;
  for (const [at, commit] of [...commits.entries()].reverse()) {
    const deployed = state?.deployed ?? (await openAncestor(commit, change));
    const later = commits[at - 1];
    const next = deployed && (later ? await openAncestor(later, change) : change.base);
    if (!deployed || !next) return undefined;
    const outcomes = await deployEachStack(change.selectReached(deployed, next.stacks), (to) =>
      change.replay(deployed, to),
    );
    if (outcomes.some(({ interrupted }) => interrupted)) return 'interrupted';
    // A failure that the earlier version has too does not stop a check.
    const blocked = outcomes
      .flatMap(({ result }) => listFailedUpdates(result))
      .filter(({ result }) => result.diagnosis.some((one) => isNewError(one) && counts(one)));
    const before = state?.failed ?? [];
    const failed = [...next.unreadable, ...blocked].flatMap(({ stackNames, result }) =>
      stackNames.map((stackName) => ({
        stackNames: [stackName],
        result,
        commit: before.find((one) => isAbout(one, { stackName }))?.commit ?? commit,
      })),
    );
    const versions = [...next.stacks, ...change.head];
    state = { failed, outcomes, deployed: mixBases(next, deployed, listNames(failed), versions) };
  }
  return state;
}

/** @returns undefined if the commit cannot be reproduced */
async function openAncestor(commit: string, change: GroupChange): Promise<GroupBase | undefined> {
  const ancestor = change.ancestors.open(commit);
  if (ancestor === undefined) return undefined;
  try {
    const opened = await change.open(ancestor);
    const isComplete = !opened.access?.isCause && (await ancestor.listUnreproduced()).length === 0;
    return isComplete ? opened : undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    change.note(`base: An earlier commit cannot be used. ${error.message}`);
    return undefined;
  }
}

/** Takes only the named stacks from the ancestor, and those that could not deploy without them. */
function mixBases(
  base: GroupBase,
  ancestor: GroupBase,
  names: readonly string[],
  head: readonly StackTarget[],
): GroupBase {
  const kept = omitInvalid(base.stacks, names, head);
  const others = base.unreadable.filter((one) => !one.stackNames.some((it) => names.includes(it)));
  const isOpen = (name: string) =>
    !kept.some(({ stackName }) => stackName === name) && !listNames(others).includes(name);
  const older = ancestor.stacks.filter(({ stackName }) => isOpen(stackName));
  return {
    stacks: listWithDependencies([...kept, ...older], []),
    unreadable: [...others, ...ancestor.unreadable.filter((one) => one.stackNames.some(isOpen))],
  };
}

function listNames(bases: readonly InvalidBase[]): readonly string[] {
  return bases.flatMap(({ stackNames }) => stackNames);
}

function isAbout({ stackNames }: InvalidBase, { stackName }: { readonly stackName: string }) {
  return stackNames.includes(stackName);
}

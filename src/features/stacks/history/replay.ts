// Replays the commits before a base, to find the version that each stack of a group really has.

import { isGuess, memoize, UserError } from '../../../base/common/index.ts';
import {
  failsOnAws,
  type InvalidBase,
  listFailedUpdates,
} from '../../../deploy/pipeline/base-failure.ts';
import type { BaseRun } from '../../../deploy/pipeline/new-findings.ts';
import type { LinkedTarget } from '../../../deploy/planning/parameter-sources.ts';
import type { Outcome } from '../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Ancestors, ProjectFiles } from '../../../input/discovery/index.ts';
import { type FindingResult, isNewError } from '../../../output/result/index.ts';
import type { Versions } from '../base-runs.ts';
import { listWithDependencies, omitInvalid } from '../deploy-base.ts';
import { deployEachStack } from '../deploy-each-stack.ts';

/** The stacks to deploy before a group, and those that cannot be read. */
export interface StackBase {
  readonly stacks: readonly LinkedTarget[];
  readonly unreadable: readonly InvalidBase[];
}

export const NO_BASE: StackBase = { stacks: [], unreadable: [] };

/** The versions of a group's stacks that are taken as deployed. */
export interface DeployedVersions {
  readonly base: StackBase;
  /** One for each stack that differs from the named base. */
  readonly warnings: readonly FindingResult[];
  /** Returns the faults that the named base has as an update of these versions. */
  listUpdates?(): Promise<readonly BaseRun[]>;
  /** Set if the change repairs the named base. Its other faults then excuse nothing. */
  readonly isRepair?: true;
  /** Replaces the new versions, and gives a placeholder to each value that they then lack. */
  readonly head?: readonly StackTarget[];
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
  readonly base: StackBase;
  readonly head: readonly StackTarget[];
  /** Those of the base, if it has its own. */
  readonly files: ProjectFiles | undefined;
  readonly hasApp: boolean;
  readonly ancestors: Ancestors;
  readonly history: History;
  /** Set if no update to the base is in doubt. */
  readonly keepsBase: boolean;
  /** Set by a check. Returns whether each new error fails it, whatever else is found. */
  failsOnErrors?(): boolean;
  note(text: string): void;
  /** Whether the configuration of the base accepts a fault, with which the team has then deployed. */
  isAccepted(error: FindingResult): boolean;
  /** Whether an error rests on a stack that may not be deployed. */
  isExcused(error: FindingResult): boolean;
  /** Returns undefined if the commit cannot be reproduced. */
  open(commit: string): Promise<StackBase | undefined>;
  /** @param needsValid - Stops at an invalid base, instead of creating its stacks */
  update(deployed: DeployedVersions, needsValid?: boolean): Promise<Attempt>;
  /** Omits the stacks that an update between two earlier versions cannot affect or need. */
  selectReached(from: StackBase, to: readonly StackTarget[]): readonly StackTarget[];
  /** Simulates an update between two earlier versions. */
  replay(from: StackBase, to: readonly StackTarget[], options?: ReplayOptions): Promise<Outcome>;
}

interface ReplayOptions {
  /** The whole later version. A stack that it lacks stays deployed. */
  readonly all?: readonly StackTarget[];
  /** Without it, only the verdicts and the errors are complete. */
  readonly needsWarnings?: boolean;
}

/** A stack that still has the version of a commit, and the update that it did not get. */
export interface FailedUpdate extends InvalidBase {
  readonly commit: string;
}

export interface Replay {
  readonly deployed: StackBase;
  /** The stacks that lack the latest version. */
  readonly failed: readonly FailedUpdate[];
  /** Those of the last update. */
  readonly outcomes: readonly Outcome[];
}

/** What all runs of a group share, so that each commit is opened and simulated once. */
export interface History {
  /** The first change that has needed it. Its stacks are replayed. */
  change?: GroupChange;
  readonly opened: Map<string, Promise<StackBase | undefined>>;
  /** By commit, and by the stacks that have failed before it. */
  readonly updates: Map<string, Promise<readonly Outcome[]>>;
}

export function createHistory(): History {
  return { opened: new Map(), updates: new Map() };
}

/** Returns the group as a commit has it. */
export function openVersion(commit: string, asking: GroupChange): Promise<StackBase | undefined> {
  const { history } = asking;
  history.change ??= asking;
  const { change } = history;
  return memoize((one: string) => openAncestor(one, change), history.opened)(commit);
}

/**
 * Updates the earliest commit to each later one, and then to the base. A failed stack rolls back.
 *
 * @param isRevert - Set if the change undoes the commits, which shows that even an uncertain fault was real
 */
export async function replayCommits(
  commits: readonly string[],
  asking: GroupChange,
  isRevert = false,
): Promise<Replay | 'interrupted' | undefined> {
  let state: Replay | undefined;
  for (const [at, commit] of [...commits.entries()].reverse()) {
    const deployed = state?.deployed ?? (await openVersion(commit, asking));
    const { change = asking, updates } = asking.history;
    const later = commits[at - 1];
    const next = deployed && (later ? await openVersion(later, asking) : change.base);
    if (!deployed || !next) return undefined;
    const before = state?.failed ?? [];
    const key = JSON.stringify([commit, before.map((one) => [one.stackNames, one.commit])]);
    const update = () =>
      deployEachStack(change.selectReached(deployed, next.stacks), (to) =>
        change.replay(deployed, to, { all: next.stacks, needsWarnings: later === undefined }),
      );
    const outcomes = await memoize(update, updates)(key);
    if (outcomes.some(({ interrupted }) => interrupted)) return 'interrupted';
    const counts = (error: FindingResult, own: InvalidBase): boolean =>
      isRevert
        ? !error.firstCreationOnly || deployed.stacks.some((one) => isAbout(own, one))
        : isCertain(error) && !asking.isAccepted(error);
    // A failure that the earlier version has too does not stop a check.
    const blocked = outcomes
      .flatMap(({ result }) => listFailedUpdates(result))
      .filter((own) =>
        own.result.diagnosis.some(
          (one) => isNewError(one) && !asking.isExcused(one) && counts(one, own),
        ),
      );
    const refused = [...next.unreadable, ...blocked].filter((one) => failsOnAws(one) !== false);
    const failed = refused.flatMap(({ stackNames, result }) =>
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

/** AWS may still have offered what it has retired since, and a guess can be wrong. */
function isCertain({ firstCreationOnly, restsOn = [] }: FindingResult): boolean {
  return !firstCreationOnly && !restsOn.some(isGuess);
}

/** @returns undefined if the commit cannot be reproduced */
export async function openAncestor(
  commit: string,
  change: GroupChange,
): Promise<StackBase | undefined> {
  try {
    const opened = await change.open(commit);
    return opened?.unreadable.some((one) => failsOnAws(one) === false) ? undefined : opened;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    change.note(`base: An earlier commit cannot be used. ${error.message}`);
    return undefined;
  }
}

/** Takes only the named stacks from the ancestor, and those that could not deploy without them. */
export function mixBases(
  base: StackBase,
  ancestor: StackBase,
  names: readonly string[],
  head: readonly StackTarget[],
): StackBase {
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

export function listNames(bases: readonly InvalidBase[]): readonly string[] {
  return bases.flatMap(({ stackNames }) => stackNames);
}

export function isAbout(
  { stackNames }: InvalidBase,
  { stackName }: { readonly stackName: string },
) {
  return stackNames.includes(stackName);
}

/** Says which version of a stack was not deployed, and so what can excuse a fault of the change. */
export function describeUndeployed(
  { warnings, listUpdates = async () => [], isRepair }: DeployedVersions,
  named: StackBase,
): Pick<Versions, 'undeployed'> {
  if (warnings.length === 0) return {};
  return {
    undeployed: isRepair
      ? { stacks: [], unreadable: [], warnings, listUpdates: async () => [] }
      : { stacks: named.stacks, unreadable: named.unreadable, warnings, listUpdates },
  };
}

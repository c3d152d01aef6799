import { memoize } from '../../../../base/common/index.ts';
import { leadsOutside, relative } from '../../../../base/host/index.ts';
import { findDecisiveGap } from '../../../../deploy/base/gaps.ts';
import { annotateFindings } from '../../../../deploy/documents/finding-list.ts';
import { selectAffectedStacks } from '../../../../deploy/planning/affected-stacks.ts';
import { keepAttachments } from '../../../../deploy/planning/attachments-only.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import type { StackGroup } from '../../../../deploy/project/stack-groups.ts';
import {
  type CheckRequest,
  type Outcome,
  omitProgress,
  type ResolvedDeploy,
} from '../../../../deploy/requests/index.ts';
import type { getObservedCalls, Purpose } from '../../../../deploy/requests/purpose.ts';
import { isSameStack } from '../../../../deploy/targets/base-targets.ts';
import { readsFiles } from '../../../../deploy/targets/nested-template.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../../deploy/workspace/workspace.ts';
import {
  type FindingResult,
  findOwningStack,
  markUpdateUntried,
  recordStatus,
} from '../../../../output/result/index.ts';
import {
  type Attempt,
  type ComparedUpdate,
  createHistory,
  type Deploy,
  type DeployedVersions,
  deployOnce,
  describeRemovedStack,
  describeUndeployed,
  type History,
  NO_BASE,
  type OpenedInputs,
  runEphemeral,
  updateBase,
  updateDeployed,
  type Versions,
} from '../../../stacks/index.ts';
import { type BaseRevision, listVersionDirectories } from '../../load/base-revision.ts';
import { type GroupBase, type OpenedBase, openBaseStacks } from '../../open/open-base.ts';
import type { MissingAccess, PartialResult } from '../../open/unchecked.ts';
import { describeStack } from '../../select/environment-inputs.ts';
import { markRun } from '../results/mark-run.ts';
import { locateRemovedResources } from '../results/removed-resources.ts';
import { reuseUpdate } from '../reuse/reuse-updates.ts';
import { readCommandValues } from './command-values.ts';
import type { EarlierRevisions } from './earlier-revisions.ts';
import type { GroupDeployer } from './run-group.ts';

export interface Change {
  readonly base: BaseRevision;
  readonly earlier: EarlierRevisions;
  readonly groups: readonly StackGroup[];
  readonly request: CheckRequest;
  failsOnErrors(): boolean;
  readonly secretSteps: NonNullable<Versions['secretSteps']>;
  /** @default - the stacks of `base` */
  readonly bases?: OpenedBase;
}

/** The two versions of a simulated update. */
export interface UpdatedStacks {
  readonly base: readonly StackTarget[];
  readonly head: readonly StackTarget[];
  /** Set if `base` is the deployed version, whose images cannot be compared with the sources. */
  readonly isSourceUnknown?: boolean;
}

export interface GroupUpdater {
  readonly deploy: GroupDeployer;
  /** Returns the latest update of a stack that has the most other stacks. Only set before starts. */
  findUpdate(stack: StackTarget): UpdatedStacks | undefined;
  /** Like `deploy`, for other versions of a group's stacks and with other options. */
  update(
    group: StackGroup,
    stacks: readonly StackTarget[],
    options: ResolvedDeploy,
  ): Promise<Outcome>;
  /** With an account and a base: the update of the base, as the files alone show it. */
  updateFromFiles?(group: StackGroup, stacks: readonly StackTarget[]): Promise<Outcome>;
  getBaseStacks(group: StackGroup): GroupBase['stacks'];
  /** Marks the findings of a template that cannot be opened, which the base can have too. */
  compareUnchecked(part: PartialResult): PartialResult;
}

type Inputs = Required<Pick<OpenedInputs, 'scenario' | 'runtimeReason'>>;

/** The stacks of one group that a change updates. */
interface GroupUpdate {
  readonly workspace: Workspace;
  readonly change: Change;
  readonly inputs: Inputs;
  readonly group: StackGroup | undefined;
  /** The group as the named base has it. */
  readonly named: GroupBase;
  readonly head: readonly StackTarget[];
  readonly options: ResolvedDeploy;
  readonly isReplay?: boolean;
  readonly history: History;
  isExcused(error: FindingResult): boolean;
  /** Receives the versions with which each stack's services start. */
  readonly updates: Map<StackTarget, UpdatedStacks>;
}

/** Like `createGroupDeployer`, but first deploys each group as it was in the base. */
export async function createGroupUpdater(
  workspace: Workspace,
  shared: ResolvedDeploy,
  inputs: Inputs,
  change: Change,
): Promise<GroupUpdater> {
  const { base, groups, request } = change;
  const bases = change.bases ?? (await openBaseStacks(base, groups, request, inputs.scenario));
  const getBase = (group: StackGroup | undefined): GroupBase =>
    (group && bases.groups.get(group)) ?? NO_BASE;
  const updates = new Map<StackTarget, UpdatedStacks>();
  const getHistory = memoize((_group: StackGroup | undefined) => createHistory());
  const update = (
    group: StackGroup | undefined,
    head: readonly StackTarget[],
    options: ResolvedDeploy,
    isExcused: GroupUpdate['isExcused'] = () => false,
  ): Promise<Outcome> => {
    const own = { group, named: getBase(group), history: getHistory(group), head, isExcused };
    return updateGroup({ ...own, workspace, change, inputs, options, updates });
  };
  return {
    getBaseStacks: (group) => getBase(group).stacks,
    findUpdate: (stack) => updates.get(stack),
    update,
    deploy: (stacks, isExcused) => update(findGroup(groups, stacks), stacks, shared, isExcused),
    compareUnchecked({ result, ...part }) {
      const before = bases.unchecked.map((one) => one.result);
      const marked = markRun(result, before, listDirectories(change));
      const isOld = marked.diagnosis.some(({ introduced }) => !introduced);
      const skipped = {
        target: base.revision.name,
        deployed: false,
        createdInstead: true,
      } as const;
      return { ...part, result: { ...marked, ...(isOld && { base: skipped }) } };
    },
  };
}

async function updateGroup(update: GroupUpdate): Promise<Outcome> {
  const { change, group, named, options } = update;
  const outcome =
    group && options.onlyNew
      ? await updateFromHistory(update, group)
      : (await updateFrom({ base: named, warnings: [] }, update)).outcome;
  return explainAccess(outcome, change.base.revision.name, named.access);
}

/** Updates the named base, or the ancestor that is deployed in its place. */
function updateFromHistory(update: GroupUpdate, group: StackGroup): Promise<Outcome> {
  const { change, inputs, named, head, options } = update;
  return updateDeployed({
    target: change.base.revision.name,
    base: narrowBase(named, group, head),
    head,
    hasApp: group.app !== undefined,
    files: change.base.files,
    ancestors: change.earlier.ancestors,
    history: update.history,
    isExcused: update.isExcused,
    keepsBase: change.request.keepsBase === true,
    failsOnErrors: change.failsOnErrors,
    note: (text) => options.note?.(text),
    selectReached: (from, to) =>
      selectReachedStacks(from, to, [change.base, ...change.earlier.opened]),
    isAccepted: (error) =>
      change.base
        .listAcceptances()
        .some(
          ({ finding, subject }) =>
            finding === error.code && subject.split('/')[0] === findOwningStack(error, head),
        ),
    async open(commit) {
      const ancestor = change.earlier.open(commit);
      if (ancestor === undefined) return undefined;
      change.request.step?.(
        `Checking whether commit ${commit.slice(0, 7)} is still deployed`,
        'status',
      );
      const opened = await openBaseStacks(ancestor, [group], change.request, inputs.scenario);
      const gaps = await ancestor.listGaps();
      if (head.some((stack) => findDecisiveGap(gaps, stack, false))) return undefined;
      return narrowBase(opened.groups.get(group) ?? NO_BASE, group, head);
    },
    update: (deployed, needsValid) => updateFrom(deployed, update, needsValid),
    async replay(base, next, { all: stacks = group.stacks, needsWarnings } = {}) {
      const control = toControlRequest(options);
      const earlier = {
        ...update,
        group: { ...group, stacks },
        head: next,
        options: needsWarnings ? control : { ...control, purpose: { kind: 'replay' } as const },
        isReplay: true,
      };
      return (await updateFrom({ base, warnings: [] }, earlier)).outcome;
    },
  });
}

function selectReachedStacks(
  { stacks: before, unreadable }: GroupBase,
  after: readonly StackTarget[],
  revisions: readonly BaseRevision[],
): readonly StackTarget[] {
  const describe = (stack: StackTarget): string | undefined => {
    const revision = revisions.find(
      ({ root }) => !leadsOutside(relative(root, stack.template.file)),
    );
    return revision && !readsFiles(stack.template.text)
      ? describeStack(stack, revision)
      : undefined;
  };
  if (unreadable.length > 0 || before.some((old) => !after.some((next) => isSameStack(old, next))))
    return after;
  const known = new Set(before.flatMap((one) => describe(one) ?? []));
  const changed = after.flatMap((one) => (known.has(describe(one) ?? '') ? [] : one.stackName));
  return selectAffectedStacks(after, changed, before).simulated;
}

/** Deploys a base in a throwaway account, updates it, and compares the two. */
async function updateFrom(
  deployed: DeployedVersions,
  given: GroupUpdate,
  needsValid = false,
): Promise<Attempt> {
  const update = { ...given, head: deployed.head ?? given.head };
  const { workspace, change, head, options, updates } = update;
  const versions = {
    ...selectVersions(deployed, update),
    needsValid,
    isReplay: update.isReplay === true,
    commandValues: readCommandValues(change.request, change.base, update.named.stacks, head),
  };
  const request = {
    ...selectStacks(options, head),
    agreements: { versions: change.base.sources, deployed: new Map() },
  };
  const updated = { base: versions.base.stacks, head };
  const deploy: Deploy = (account, resolved, inputs) => {
    if (resolved.purpose?.kind === 'before-starts') recordUpdate(updates, updated);
    return deployOnce(account, resolved, inputs);
  };
  const run = (
    old: readonly StackTarget[],
    next: readonly StackTarget[],
  ): Promise<ComparedUpdate> => {
    const own = {
      base: { ...versions.base, stacks: old },
      head: { ...versions.head, stacks: next },
    };
    return runEphemeral(workspace, request, (account, resolved) =>
      updateBase(account, resolved, { ...versions, ...own }, deploy),
    );
  };
  const { outcome, invalid } = await reuseUpdate(request, versions, run);
  return { ...deployed, invalid, outcome: locateRemovedResources(outcome, head) };
}

function selectVersions(
  deployed: DeployedVersions,
  { change, inputs, group, named, head }: GroupUpdate,
): Versions {
  const { isGiven, revision, sources } = change.base;
  const [option, noun] = isGiven ? ['--base-assembly', 'assembly'] : ['--base', 'revision'];
  const { stacks, unreadable } = narrowBase(deployed.base, group, head);
  const removed = stacks
    .filter((one) => one.fromAssembly && !group?.app?.stacks?.length)
    .filter((one) => !head.some((next) => isSameStack(one, next)));
  return {
    target: revision.name,
    head: { ...inputs, stacks: head, notes: [] },
    base: { stacks, scenario: inputs.scenario },
    assumptions: removed.map(({ stackName }) => describeRemovedStack(stackName)),
    instruction: `Use another ${noun}, or remove ${option} to check the new version alone.`,
    unreadable,
    directories: listDirectories(change),
    cacheOwner: sources,
    secretSteps: change.secretSteps,
    ...describeUndeployed(deployed, narrowBase(named, group, head)),
  };
}

/** A service starts with the values of a failed stack, and not with placeholders for them. */
function recordUpdate(updates: GroupUpdate['updates'], updated: UpdatedStacks): void {
  for (const stack of updated.head)
    if ((updates.get(stack)?.head.length ?? 0) <= updated.head.length) updates.set(stack, updated);
}

function listDirectories({ base, earlier }: Change): readonly string[] {
  return [base, ...earlier.opened].flatMap(listVersionDirectories);
}

export function selectStacks(
  options: ResolvedDeploy,
  stacks: readonly StackTarget[],
): ResolvedDeploy {
  const names = stacks.map(({ stackName }) => stackName);
  return { ...options, stacks: names, stackName: names[0] ?? '' };
}

/** Returns the request for an earlier version whose findings are only compared. */
export function toControlRequest(
  options: ResolvedDeploy,
  calls?: ReturnType<typeof getObservedCalls>,
): ResolvedDeploy {
  const purpose: Purpose = { kind: 'control', calls };
  return { ...omitProgress(options, 'interruptible'), checkImages: false, purpose };
}

export function findGroup(
  groups: readonly StackGroup[],
  stacks: readonly StackTarget[],
): StackGroup | undefined {
  const find = (isSame: (a: StackTarget, b: StackTarget) => boolean): StackGroup | undefined =>
    groups.find((one) => stacks.every((stack) => one.stacks.some((own) => isSame(own, stack))));
  // An order or an omission makes copies of the stacks.
  return (
    find(Object.is) ??
    find((a, b) => a.stackName === b.stackName && a.template.file === b.template.file)
  );
}

/** A stack of the group that is unaffected, or that was rejected, is left out on both sides. */
export function narrowBase(
  { stacks, unreadable, access }: GroupBase,
  group: StackGroup | undefined,
  head: readonly LinkedTarget[],
): GroupBase {
  const has = (all: readonly StackTarget[], name: string) =>
    all.some(({ stackName }) => stackName === name);
  return {
    stacks: stacks
      .filter(({ stackName }) => has(head, stackName) || !has(group?.stacks ?? [], stackName))
      .map((old) => {
        const faulty = head.find((next) => isSameStack(old, next))?.faultyResources;
        return faulty ? keepAttachments(old, faulty) : old;
      }),
    unreadable: unreadable.filter(({ stackNames }) => stackNames.some((name) => has(head, name))),
    access,
  };
}

/** Says how a base that failed without AWS credentials can run. */
function explainAccess(
  outcome: Outcome,
  target: string,
  access: MissingAccess | undefined,
): Outcome {
  if (access === undefined) return outcome;
  const title = `The app of the base ${target} needs AWS credentials, so the update was not checked`;
  const result = annotateFindings(outcome.result, (finding) => {
    if (finding.code !== 'BASE-FAILED') return finding;
    return access.isCause
      ? { ...finding, title, hint: access.remedy }
      : { ...finding, hint: `${finding.hint} ${access.remedy}` };
  });
  if (!access.isCause || !result.base?.createdInstead) return { ...outcome, result };
  return {
    ...outcome,
    result: recordStatus(result, () => markUpdateUntried(access.remedy, 'waiver')),
  };
}

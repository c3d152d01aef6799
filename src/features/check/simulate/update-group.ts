import { annotateFindings } from '../../../deploy/documents/finding-list.ts';
import type { InvalidBase } from '../../../deploy/pipeline/base-failure.ts';
import {
  type CheckRequest,
  type Outcome,
  omitProgress,
  type ResolvedDeploy,
} from '../../../deploy/requests/index.ts';
import { isSameStack } from '../../../deploy/targets/base-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import {
  type Deploy,
  deployEphemeral,
  deployOnce,
  describeRemovedStack,
  type OpenedInputs,
  updateBase,
} from '../../stacks/index.ts';
import { type BaseRevision, listVersionDirectories } from '../load/base-revision.ts';
import { type GroupBase, type OpenedBase, openBaseStacks } from '../open/open-base.ts';
import type { StackGroup } from '../open/stack-groups.ts';
import type { MissingAccess, PartialResult } from '../open/unchecked.ts';
import type { Ancestors } from './ancestors.ts';
import { type Attempt, type DeployedVersions, updateDeployed } from './earlier-base.ts';
import { locateRemovedResources } from './removed-resources.ts';
import { markRun } from './results/mark-run.ts';
import type { GroupDeployer } from './run-group.ts';

export interface Change {
  readonly base: BaseRevision;
  readonly earlier: Ancestors;
  readonly groups: readonly StackGroup[];
  readonly request: CheckRequest;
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
  /** Returns the latest update of a stack that has the most other stacks. Only set with `precedesStarts`. */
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

const NO_BASE: GroupBase = { stacks: [], unreadable: [] };

/** Like `createGroupDeployer`, but first deploys each group as it was in the base. */
export async function createGroupUpdater(
  workspace: Workspace,
  shared: ResolvedDeploy,
  { scenario, runtimeReason }: Required<Pick<OpenedInputs, 'scenario' | 'runtimeReason'>>,
  { base, earlier, groups, request, bases: given }: Change,
): Promise<GroupUpdater> {
  const [option, noun] = base.isGiven ? ['--base-assembly', 'assembly'] : ['--base', 'revision'];
  const bases = given ?? (await openBaseStacks(base, groups, request, scenario));
  const { name: target } = base.revision;
  const listDirectories = () => [base, ...earlier.opened].flatMap(listVersionDirectories);
  const getBase = (group: StackGroup | undefined) => (group && bases.groups.get(group)) ?? NO_BASE;
  const updates = new Map<StackTarget, UpdatedStacks>();
  const updateOnce = async (
    stacks: readonly StackTarget[],
    group: StackGroup | undefined,
    deployed: DeployedVersions,
    options: ResolvedDeploy,
    needsValid = false,
  ): Promise<Attempt> => {
    const names = stacks.map(({ stackName }) => stackName);
    const { stacks: old, unreadable } = narrowBase(deployed.base, group, stacks);
    const { warnings } = deployed;
    const assumptions = old
      .filter((one) => one.fromAssembly && !group?.app?.stacks?.length)
      .filter((one) => !stacks.some((next) => isSameStack(one, next)))
      .map(({ stackName }) => describeRemovedStack(stackName));
    let invalid: readonly InvalidBase[] = [];
    const versions = {
      target,
      head: { stacks, notes: [], scenario, runtimeReason },
      base: { stacks: old, scenario },
      assumptions,
      instruction: `Use another ${noun}, or remove ${option} to check the new version alone.`,
      unreadable,
      directories: listDirectories(),
      memory: earlier.memory,
      ...(warnings.length > 0 && {
        undeployed: { ...narrowBase(getBase(group), group, stacks), warnings },
      }),
      acceptInvalid(found: readonly InvalidBase[]) {
        invalid = found;
        return !needsValid;
      },
    };
    const updated = { base: old, head: stacks };
    const deploy: Deploy = (account, resolved, inputs) => {
      // A service starts with the values of a failed stack, and not with placeholders for them.
      if (options.precedesStarts && !options.startedImages && !resolved.baseRole)
        for (const stack of stacks)
          if ((updates.get(stack)?.head.length ?? 0) <= stacks.length) updates.set(stack, updated);
      return deployOnce(account, resolved, inputs);
    };
    const outcome = await deployEphemeral(
      workspace,
      {
        ...options,
        stacks: names,
        stackName: names[0] ?? '',
        agreements: { versions: base.sources, deployed: new Map() },
      },
      (account, resolved) => updateBase(account, resolved, versions, deploy),
    );
    return { ...deployed, invalid, outcome: locateRemovedResources(outcome, stacks) };
  };
  const update = async (
    group: StackGroup | undefined,
    stacks: readonly StackTarget[],
    options: ResolvedDeploy,
  ) => {
    const own = getBase(group);
    // A base that lacks access is not invalid, so no ancestor can stand for it.
    if (!group || !options.onlyNew || own.access?.isCause) {
      const { outcome } = await updateOnce(stacks, group, { base: own, warnings: [] }, options);
      return explainAccess(outcome, target, own.access);
    }
    const quiet = { ...omitProgress(options, 'interruptible'), skipsFixes: true } as const;
    const { startedImages, observedCalls, precedesStarts, ...unobserved } = quiet;
    const simulated = { ...unobserved, checkImages: false };
    const outcome = await updateDeployed({
      target,
      base: narrowBase(own, group, stacks),
      head: stacks,
      hasApp: group.app !== undefined,
      ancestors: earlier,
      note: (text) => options.note?.(text),
      async open(ancestor) {
        const opened = await openBaseStacks(ancestor, [group], request, scenario);
        return narrowBase(opened.groups.get(group) ?? NO_BASE, group, stacks);
      },
      update: (deployed, needsValid) => updateOnce(stacks, group, deployed, options, needsValid),
      replay: async (from, to) =>
        (await updateOnce(to, group, { base: from, warnings: [] }, simulated)).outcome,
    });
    return explainAccess(outcome, target, own.access);
  };
  return {
    getBaseStacks: (group) => getBase(group).stacks,
    findUpdate: (stack) => updates.get(stack),
    update,
    deploy: (stacks) => update(findGroup(groups, stacks), stacks, shared),
    compareUnchecked({ result, ...part }) {
      const before = bases.unchecked.map((one) => one.result);
      const marked = markRun(result, before, listDirectories());
      const isOld = marked.diagnosis.some(({ introduced }) => !introduced);
      const skipped = { target, deployed: false, createdInstead: true } as const;
      return { ...part, result: { ...marked, ...(isOld && { base: skipped }) } };
    },
  };
}

export function findGroup(
  groups: readonly StackGroup[],
  stacks: readonly StackTarget[],
): StackGroup | undefined {
  return groups.find((one) => stacks.every((stack) => one.stacks.includes(stack)));
}

/** A stack of the group that is unaffected, or that was rejected, is left out on both sides. */
export function narrowBase(
  { stacks, unreadable, access }: GroupBase,
  group: StackGroup | undefined,
  head: readonly StackTarget[],
): GroupBase {
  const has = (all: readonly StackTarget[], name: string) =>
    all.some(({ stackName }) => stackName === name);
  return {
    stacks: stacks.filter(
      ({ stackName }) => has(head, stackName) || !has(group?.stacks ?? [], stackName),
    ),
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
  return { ...outcome, result };
}

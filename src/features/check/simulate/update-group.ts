import { UserError } from '../../../base/common/index.ts';
import { describesAccount } from '../../../deploy/pipeline/unread-facts.ts';
import type { CheckRequest, Outcome, ResolvedDeploy } from '../../../deploy/requests/index.ts';
import { isSameStack } from '../../../deploy/targets/base-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import {
  deployEphemeral,
  deployOnce,
  describeRemovedStack,
  type OpenedInputs,
  updateBase,
} from '../../stacks/index.ts';
import { annotateFindings } from '../conclude/finding-list.ts';
import { markRun } from '../conclude/mark-run.ts';
import { type BaseRevision, listVersionDirectories } from '../load/base-revision.ts';
import { type GroupBase, openBaseStacks } from '../open/open-base.ts';
import type { StackGroup } from '../open/stack-groups.ts';
import type { MissingAccess, PartialResult } from '../open/unchecked.ts';
import { type EarlierBases, mixBases, updateEarlierBase } from './earlier-base.ts';
import { locateRemovedResources } from './removed-resources.ts';
import type { GroupDeployer } from './run-group.ts';

interface Change {
  readonly base: BaseRevision;
  readonly earlier: EarlierBases;
  readonly groups: readonly StackGroup[];
  readonly request: CheckRequest;
}

export interface GroupUpdater {
  readonly deploy: GroupDeployer;
  /** Like `deploy`, for other versions of a group's stacks and with other options. */
  update(
    group: StackGroup,
    stacks: readonly StackTarget[],
    options: ResolvedDeploy,
  ): Promise<Outcome>;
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
  { base, earlier, groups, request }: Change,
): Promise<GroupUpdater> {
  const [option, noun] = base.isGiven ? ['--base-assembly', 'assembly'] : ['--base', 'revision'];
  if (describesAccount(scenario)) {
    throw new UserError('InvalidOption', `Cannot use ${option} with facts from an AWS account`, {
      hint: `The scenario already has the deployed stacks. Remove ${option}, or use another scenario.`,
    });
  }
  const bases = await openBaseStacks(base, groups, request, scenario);
  const { name: target } = base.revision;
  const listDirectories = () => [base, ...earlier.opened].flatMap(listVersionDirectories);
  const updateOnce = async (
    stacks: readonly StackTarget[],
    group: StackGroup | undefined,
    { stacks: all, unreadable }: GroupBase,
    options: ResolvedDeploy,
  ) => {
    const names = stacks.map(({ stackName }) => stackName);
    // A stack that was rejected is left out of the next attempt on both sides.
    const rejected = group?.stacks.filter(({ stackName }) => !names.includes(stackName)) ?? [];
    const old: readonly StackTarget[] = all.filter(
      ({ stackName }) => !rejected.some((one) => one.stackName === stackName),
    );
    const head = { stacks, notes: [], scenario, runtimeReason };
    const assumptions = old
      .filter((one) => one.fromAssembly && !group?.app?.stacks?.length)
      .filter((one) => !stacks.some((next) => isSameStack(one, next)))
      .map(({ stackName }) => describeRemovedStack(stackName));
    const versions = {
      target,
      assumptions,
      instruction: `Use another ${noun}, or remove ${option} to check the new version alone.`,
      unreadable: unreadable.filter((one) => one.stackNames.some((name) => names.includes(name))),
      directories: listDirectories(),
    };
    const outcome = await deployEphemeral(
      workspace,
      {
        ...options,
        stacks: names,
        stackName: names[0] ?? '',
        agreements: { versions: base.sources, deployed: new Map() },
      },
      (account, resolved) =>
        updateBase(
          account,
          resolved,
          { ...versions, base: { stacks: old, scenario }, head },
          deployOnce,
        ),
    );
    return locateRemovedResources(outcome, stacks);
  };
  const update = async (
    group: StackGroup | undefined,
    stacks: readonly StackTarget[],
    options: ResolvedDeploy,
  ) => {
    const own = (group && bases.groups.get(group)) ?? NO_BASE;
    const outcome = explainAccess(
      await updateOnce(stacks, group, own, options),
      target,
      own.access,
    );
    // Such a base is not invalid, so no ancestor can stand for it.
    if (own.access?.isCause) return outcome;
    return updateEarlierBase(outcome, earlier, async (ancestor, invalid) => {
      const opened = await openBaseStacks(ancestor, group ? [group] : [], request, scenario);
      const older = (group && opened.groups.get(group)) ?? NO_BASE;
      return updateOnce(stacks, group, mixBases(own, older, invalid, stacks), options);
    });
  };
  return {
    getBaseStacks: (group) => bases.groups.get(group)?.stacks ?? [],
    update,
    deploy(stacks) {
      const group = groups.find((one) => stacks.every((stack) => one.stacks.includes(stack)));
      return update(group, stacks, shared);
    },
    compareUnchecked({ result, ...part }) {
      const before = bases.unchecked.map((one) => one.result);
      const marked = markRun(result, before, listDirectories());
      const isOld = marked.diagnosis.some(({ introduced }) => !introduced);
      const skipped = { target, deployed: false, createdInstead: true } as const;
      return { ...part, result: { ...marked, ...(isOld && { base: skipped }) } };
    },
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

// Updates the stacks of an account. The account says what is deployed, and a base says what is new.

import type { StackGroup } from '../../../../deploy/project/stack-groups.ts';
import {
  type Outcome,
  omitProgress,
  type ResolvedDeploy,
} from '../../../../deploy/requests/index.ts';
import { getObservedCalls, isBase, toBasePurpose } from '../../../../deploy/requests/purpose.ts';
import { omitGivenImages } from '../../../../deploy/targets/base-images.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../../deploy/workspace/workspace.ts';
import type { AgreementCheck } from '../../../../input/discovery/index.ts';
import type { Scenario } from '../../../../input/scenario/index.ts';
import type { ResultDocument } from '../../../../output/result/index.ts';
import { type Deploy, deployEphemeral, deployOnce, deployOnFacts } from '../../../stacks/index.ts';
import { type BaseRevision, listVersionDirectories } from '../../load/base-revision.ts';
import { openAccountBase, preferDeployedImages } from '../../open/account-base.ts';
import {
  addHarmlessValues,
  openDeployedControl,
  toLocalScenario,
} from '../../open/local-inputs.ts';
import type { GroupBase } from '../../open/open-base.ts';
import { isOldWarning, markAccountUpdate, markSourceWarnings } from '../results/mark-run.ts';
import { runGroup } from './run-group.ts';
import {
  type Change,
  createGroupUpdater,
  findGroup,
  type GroupUpdater,
  narrowBase,
  selectStacks,
  toControlRequest,
  type UpdatedStacks,
} from './update-group.ts';

/** For the starts of a check without a base. The deployed stacks are their control. */
export function createDeployedUpdater(
  workspace: Workspace,
  shared: ResolvedDeploy,
  facts: Scenario,
): GroupUpdater {
  const updates = new Map<StackTarget, UpdatedStacks>();
  return {
    getBaseStacks: () => [],
    compareUnchecked: (part) => part,
    findUpdate: (stack) => updates.get(stack),
    update: (_group, stacks, options) => updateStacks(workspace, stacks, options, facts),
    deploy(stacks) {
      const head = stacks.map((stack) => addHarmlessValues(stack, facts));
      const base = stacks.flatMap((stack) => openDeployedControl(stack, facts) ?? []);
      const updated = { base, head, isSourceUnknown: true };
      for (const stack of stacks) updates.set(stack, updated);
      return updateStacks(workspace, stacks, shared, facts);
    },
  };
}

/** Like `createGroupUpdater`, but the change and its base each update the deployed stacks. */
export async function createAccountUpdater(
  workspace: Workspace,
  shared: ResolvedDeploy,
  facts: Scenario,
  change: Change,
): Promise<GroupUpdater> {
  const { base, groups, request } = change;
  const bases = await openAccountBase(base, groups, request, facts);
  const toLocal = (stacks: GroupBase['stacks']) =>
    stacks.map((stack) => addHarmlessValues(stack, facts));
  const localBases = [...bases.groups].map(
    ([group, own]) => [group, { ...own, stacks: toLocal(own.stacks) }] as const,
  );
  const localChange = { ...change, bases: { ...bases, groups: new Map(localBases) } };
  const createLocal = (scenario: Scenario) =>
    createGroupUpdater(workspace, shared, { scenario, runtimeReason: '' }, localChange);
  const local = await createLocal(toLocalScenario(facts));
  const updateFromFiles = async (
    group: StackGroup,
    stacks: readonly StackTarget[],
  ): Promise<Outcome> => {
    const files = await createLocal({ ...toLocalScenario(facts), images: facts.images });
    return files.update(group, toLocal(stacks), {
      ...omitProgress(shared, 'interruptible'),
      ...(shared.purpose?.kind === 'before-starts' && { purpose: { kind: 'control' } }),
      runtime: 'simulation',
      onlyNew: true,
    });
  };
  const update = async (
    group: StackGroup | undefined,
    stacks: readonly StackTarget[],
    options: ResolvedDeploy,
  ): Promise<Outcome> => {
    const own = group && bases.groups.get(group);
    const before = narrowBase(own ?? { stacks: [], unreadable: [] }, group, stacks);
    const baseOptions = toControlRequest(
      omitGivenImages(options, stacks),
      getObservedCalls(options, 'base'),
    );
    const old = before.stacks.map((stack) => preferDeployedImages(stack, facts));
    const agreements = await recordContainers(workspace, toLocal(old), baseOptions, facts, base);
    const outcome = await updateStacks(workspace, stacks, options, facts, (account, own, inputs) =>
      deployOnce(account, isBase(own) ? own : { ...own, agreements }, inputs),
    );
    const findings = [...outcome.result.diagnosis, ...(outcome.result.suppressed ?? [])];
    const isInDoubt = findings.some((one) => one.introduced !== false);
    const runs = await runGroup(isInDoubt && !outcome.interrupted ? old : [], (rest) =>
      updateStacks(workspace, rest, baseOptions, facts),
    );
    const results = runs.map(({ result }) => result);
    const result = compareResult(outcome.result, results, before, base);
    const interrupted = [outcome, ...runs].some((one) => one.interrupted);
    if (!group || interrupted || !hasSources(old) || !result.diagnosis.some(isOldWarning))
      return { result, interrupted };
    const files = await updateFromFiles(group, stacks);
    return {
      result: markSourceWarnings(result, files.result),
      interrupted: files.interrupted,
    };
  };
  const updates = new Map<StackTarget, UpdatedStacks | undefined>();
  return {
    ...local,
    update,
    updateFromFiles,
    findUpdate: (stack) => updates.get(stack),
    async deploy(stacks) {
      const group = findGroup(groups, stacks);
      const outcome = await update(group, stacks, shared);
      if (!group || shared.purpose?.kind !== 'before-starts' || outcome.interrupted) return outcome;
      // Services start without the facts, so an update without them finds the affected ones.
      const head = toLocal(stacks);
      const { interrupted } = await local.update(group, head, { ...shared, onlyNew: true });
      for (const [index, stack] of stacks.entries())
        updates.set(stack, local.findUpdate(head[index] ?? stack));
      return { ...outcome, interrupted };
    },
  };
}

function updateStacks(
  workspace: Workspace,
  stacks: readonly StackTarget[],
  options: ResolvedDeploy,
  scenario: Scenario,
  deploy: Deploy = deployOnce,
): Promise<Outcome> {
  const inputs = { stacks, scenario, notes: [] };
  return deployOnFacts(workspace, selectStacks(options, stacks), inputs, deploy);
}

function hasSources(stacks: readonly StackTarget[]): boolean {
  return stacks.some(({ profiles = {} }) => Object.keys(profiles).length > 0);
}

/** A deployed template has no sources, so those of the change are compared with the base's. */
async function recordContainers(
  workspace: Workspace,
  stacks: readonly StackTarget[],
  options: ResolvedDeploy,
  facts: Scenario,
  { sources }: BaseRevision,
): Promise<AgreementCheck> {
  const agreements: AgreementCheck = { versions: sources, deployed: new Map() };
  if (!hasSources(stacks)) return agreements;
  const request = toBasePurpose({ ...options, agreements }, 'deployed-base');
  await deployEphemeral(workspace, selectStacks(request, stacks), (account, resolved) =>
    deployOnce(account, resolved, { stacks, scenario: toLocalScenario(facts), notes: [] }),
  );
  return agreements;
}

function compareResult(
  result: ResultDocument,
  runs: readonly ResultDocument[],
  { unreadable, access }: GroupBase,
  base: BaseRevision,
): ResultDocument {
  const { name: target } = base.revision;
  const gaps = unreadable.map(({ stackNames }) =>
    [
      `The base ${target} has no usable version of ${stackNames.join(', ')}, so only the faults of the deployed version are old.`,
      ...(access ? [access.remedy] : []),
    ].join(' '),
  );
  return {
    ...markAccountUpdate(result, runs, listVersionDirectories(base)),
    assumptions: [...result.assumptions, ...gaps],
    base: result.base?.deployed === false ? result.base : { target, deployed: true },
  };
}

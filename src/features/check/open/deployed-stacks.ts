import { filterObjects, toObject } from '../../../base/common/index.ts';
// Matches the stacks of a project with those of a scenario that describes an AWS account.

import { type Environment, getMember, toArray } from '../../../base/common/index.ts';
import type { Draft } from '../../../deploy/documents/finding-list.ts';
import { describesAccount } from '../../../deploy/pipeline/unread-facts.ts';
import type { LoadedProject } from '../../../deploy/project/load-project.ts';
import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import {
  findDeployedStack,
  preferDeployedValues,
} from '../../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { findUpdatingScript, type ProjectChoice } from '../../../input/discovery/index.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import type { OpenedPart } from './open-app.ts';

export interface MatchedPart extends OpenedPart {
  /** The names of the stacks that are checked as updates. */
  readonly deployed: readonly string[];
  /** The stacks with a guessed name that the account does not have. */
  readonly unmatched: readonly StackTarget[];
}

/** Keeps the stacks of the account, and says which deployed stack each one updates. */
export function matchDeployedStacks(
  opened: OpenedPart,
  scenario: Scenario | undefined,
  loaded: LoadedProject,
): MatchedPart {
  if (!describesAccount(scenario)) return { ...opened, deployed: [], unmatched: [] };
  const { world } = scenario;
  const local = selectEnvironment(opened.groups, scenario);
  // Options can apply saved facts to another environment.
  const groups = local.length > 0 ? local : opened.groups;
  const stacks = listOwnStacks(groups);
  const isGuessed = ({ isNameGuessed }: StackTarget) => isNameGuessed === true;
  const isDeployed = ({ stackName }: StackTarget) =>
    findDeployedStack(world, stackName) !== undefined;
  const isMissing = ({ stackName }: StackTarget) =>
    toArray(getMember(world['missing'], 'stacks')).includes(stackName);
  const describe = (stack: StackTarget): ProjectChoice => {
    const { stackName: name } = stack;
    if (!stacks.includes(stack))
      return toChoice(stack, null, `it is for ${formatPlace(stack.place)}, which was not read`);
    if (isDeployed(stack)) {
      const chosen = `an update of the deployed stack ${name}`;
      return isGuessed(stack)
        ? { ...toChoice(stack, chosen, 'the name is a guess'), guessed: true }
        : toChoice(stack, chosen, 'the project states the name');
    }
    const reason = isMissing(stack)
      ? 'the account has no stack of that name'
      : 'no deployed version is known';
    return toChoice(stack, `the new stack ${name}`, reason);
  };
  return {
    ...opened,
    groups: groups.map((group) => ({
      ...group,
      stacks: group.stacks.map((stack) =>
        addDeployScript(preferDeployedValues(stack, world), world, loaded),
      ),
    })),
    choices: [...listOwnStacks(opened.groups).map(describe), ...opened.choices],
    deployed: stacks.filter(isDeployed).map(({ stackName }) => stackName),
    unmatched: stacks.filter((stack) => isGuessed(stack) && isMissing(stack) && !isDeployed(stack)),
  };
}

/**
 * A stack with a guessed name may be deployed under another one, and hold its names itself. A holder
 * that is marked `Unrelated` cannot belong to it.
 */
export function omitTakenNames({ world: { taken, ...world }, ...scenario }: Scenario): Scenario {
  const unrelated = Object.entries(toObject(getMember(taken, 'resources')))
    .map(([type, all]) => [type, filterObjects(all).filter(({ Unrelated }) => Unrelated)] as const)
    .filter(([, holders]) => holders.length > 0);
  const kept = unrelated.length > 0 && { taken: { resources: Object.fromEntries(unrelated) } };
  return { ...scenario, world: { ...world, ...kept } };
}

/** Only a stack in `ROLLBACK_COMPLETE` depends on the tool that deploys it. */
function addDeployScript<Target extends StackTarget>(
  stack: Target,
  world: Scenario['world'],
  { project, files }: LoadedProject,
): Target {
  const { stackName } = stack;
  if (!toArray(world['rolled_back']).includes(stackName)) return stack;
  const template = project.stacks.find(({ name }) => name === stackName)?.template;
  const deployScript = findUpdatingScript(files, stackName, template);
  return deployScript === undefined ? stack : { ...stack, deployScript };
}

/** Omits the stacks for other accounts and Regions, about which the facts say nothing. */
export function selectEnvironment(
  groups: readonly StackGroup[],
  { account, region }: Scenario,
): readonly StackGroup[] {
  const isLocal = ({ place }: StackTarget) =>
    place.accountId === (account ?? place.accountId) && place.region === (region ?? place.region);
  return groups
    .map((group) => ({ ...group, stacks: group.stacks.filter(isLocal) }))
    .filter(({ stacks }) => stacks.length > 0);
}

export function formatPlace({ accountId, region }: Environment): string {
  return `account ${accountId} in ${region}`;
}

function listOwnStacks(groups: readonly StackGroup[]): readonly StackTarget[] {
  return groups.flatMap(({ stacks, borrowed = [] }) =>
    stacks.filter(({ stackName }) => !borrowed.includes(stackName)),
  );
}

function toChoice(
  { artifact, template }: StackTarget,
  chosen: string | null,
  reason: string,
): ProjectChoice {
  return { kind: 'template', subject: artifact?.id ?? template.file, chosen, reason };
}

/** Each throwaway account names only its own stacks as the base. */
export function nameAllBases(result: Draft, deployed: readonly string[]): Draft {
  if (!result.base?.deployed || deployed.length === 0) return result;
  return { ...result, base: { ...result.base, target: `deployed/${deployed.join(',')}` } };
}

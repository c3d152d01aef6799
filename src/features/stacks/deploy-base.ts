// Deploys as many stacks of a base as are valid.

import { isContainerServiceType } from '../../base/common/index.ts';
import { type InvalidBase, listInvalidStacks } from '../../deploy/pipeline/base-failure.ts';
import { isListedDependency } from '../../deploy/planning/parameter-sources.ts';
import type { Outcome } from '../../deploy/requests/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import type { World } from '../../runtime/world/index.ts';

type Stacks = readonly StackTarget[];

export interface BaseAccount {
  readonly workspace: Workspace;
  /** The stacks that exist in the account. */
  readonly stacks: Stacks;
  readonly invalid: readonly InvalidBase[];
  /** That of the last attempt, unless no stack was left. */
  readonly outcome?: Outcome;
}

/**
 * Starts again in a new account whenever a stack turns out to be invalid.
 *
 * @param revise - Returns the stacks to try next. Without it, the first invalid stack ends the work
 */
export async function deployBase(
  empty: BaseAccount,
  deploy: (
    workspace: Workspace,
    stacks: Stacks,
  ) => Promise<{ readonly workspace: Workspace; readonly outcome: Outcome }>,
  revise: ((stacks: Stacks, invalidNames: readonly string[]) => Stacks) | undefined,
): Promise<BaseAccount> {
  const { stacks, invalid } = empty;
  if (stacks.length === 0) return empty;
  const { workspace, outcome } = await deploy(empty.workspace, stacks);
  const failed = listInvalidStacks(outcome.result);
  if (failed.length === 0) return { workspace, stacks, invalid, outcome };
  const all = listNames(stacks);
  // The rejection of a whole request is not named after one of its stacks.
  const stackNames = failed.every((name) => all.includes(name)) ? failed : all;
  const known = [...invalid, { result: outcome.result, stackNames }];
  if (outcome.interrupted || !revise) return { workspace, stacks, invalid: known, outcome };
  const fresh = createWorkspace({ clock: workspace.clock });
  const next = { workspace: fresh, stacks: revise(stacks, stackNames), invalid: known };
  return deployBase(next, deploy, revise);
}

/** Describes each service that a base is only taken to have, so that it runs no task. */
export function listUnstartedServices({ engine, base }: World): readonly string[] {
  return Object.values(engine.stacks).flatMap(({ stackId, resources }) =>
    Object.values(resources).flatMap(({ logicalId, type }) => {
      const assumed = base?.resources[`${stackId} ${logicalId}`];
      const isUnstarted = assumed?.isAbsent && isContainerServiceType(type);
      return isUnstarted ? `${assumed.label} does not start: ${assumed.message}` : [];
    }),
  );
}

export function listNames(stacks: readonly { readonly stackName: string }[]): readonly string[] {
  return stacks.map(({ stackName }) => stackName);
}

/**
 * Also omits what depends on a stack that the change creates. It would get placeholders, and the
 * real values would then look like a change.
 */
export function omitInvalid(stacks: Stacks, names: readonly string[], head: Stacks): Stacks {
  const omitted = head.filter(({ stackName }) => names.includes(stackName));
  return stacks.filter((stack) => {
    if (names.includes(stack.stackName)) return false;
    // What an unreadable template exports may be known only from its new version.
    const versions = [stack, ...head.filter(({ stackName }) => stackName === stack.stackName)];
    const isDependent = versions.some((one) => omitted.some((other) => dependsOn(one, other)));
    if (isDependent) omitted.push(stack);
    return !isDependent;
  });
}

/** Lets the new version of each invalid stack provide what the other stacks of the base need. */
export function replaceInvalid(stacks: Stacks, names: readonly string[], head: Stacks): Stacks {
  const isInvalid = ({ stackName }: StackTarget) => names.includes(stackName);
  if (stacks.some((stack) => isInvalid(stack) && head.includes(stack))) return [];
  const valid = stacks.filter((stack) => !isInvalid(stack));
  const others = head.filter(({ stackName }) => !listNames(valid).includes(stackName));
  return listWithDependencies([...head.filter(isInvalid), ...valid], others);
}

/** Lists each stack after those that it depends on, which can also be among `others`. */
export function listWithDependencies(stacks: Stacks, others: Stacks): Stacks {
  const all = [...stacks, ...others];
  const seen = new Set<string>();
  const visit = (stack: StackTarget): Stacks => {
    if (seen.has(stack.stackName)) return [];
    seen.add(stack.stackName);
    return [...all.filter((other) => dependsOn(stack, other)).flatMap(visit), stack];
  };
  return stacks.flatMap(visit);
}

function dependsOn(stack: StackTarget, other: StackTarget): boolean {
  const ids = stack.artifact?.dependsOn ?? [];
  return isListedDependency(stack, other) || ids.some((id) => id === other.artifact?.id);
}

// A conflict between stacks is certain only if it occurs in every reading of the project that fits its files.

import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import { readFootprint } from '../../../../deploy/planning/stack-footprint.ts';
import { isSameStack } from '../../../../deploy/targets/base-targets.ts';
import {
  findEarlierCommand,
  isListedBefore,
  type ProjectStack,
} from '../../../../input/discovery/index.ts';
import { listNames, listWithDependencies } from '../../../stacks/index.ts';
import type { GroupContext } from './attached-faults.ts';
import { addDependencies, type GroupRun, isInterrupted } from './guessed-links.ts';
import { tryOmissions, warnOfNeededStacks } from './omitted-stacks.ts';
import { listConflicts, passes, rerun, type Stacks, toWarning } from './reading-runs.ts';

const ORDERS_MAX = 6;

/**
 * Returns the run of a reading without conflicts, with a warning for each conflict of another. Otherwise returns `run`.
 *
 * @param stacks - Those of `run`, with their whole templates
 */
export async function tryOtherReadings(
  stacks: Stacks,
  run: GroupRun,
  context: GroupContext,
): Promise<GroupRun> {
  const first = { ...run, stacks };
  if (isInterrupted(run.outcomes)) return run;
  const other = (await tryOrders(first, context)) ?? (await tryOmissions(first, context));
  if (other || !passes(run)) return other ?? run;
  const ordered =
    (await followCommands(first, context)) ?? (await warnOfOppositeOrder(run, context));
  return warnOfNeededStacks(stacks, ordered, context);
}

/** Moves each stack that fails behind the other changed stacks, until the order passes or repeats. */
async function tryOrders(first: GroupRun, context: GroupContext): Promise<GroupRun | undefined> {
  let order = first.stacks.filter(context.isChanged);
  const seen = new Set<string>();
  for (
    let run = first;
    order.length > 1 && listConflicts(run).length > 0 && seen.size < ORDERS_MAX;
  ) {
    const failed = listConflicts(run).map(({ stackName }) => findRootName(stackName, first.stacks));
    order = order.toSorted(
      (a, b) => Number(failed.includes(a.stackName)) - Number(failed.includes(b.stackName)),
    );
    const stacks = deployInOrder(first.stacks, order, context, isListedBefore);
    const key = listNames(stacks).join();
    if (seen.has(key)) break;
    seen.add(key);
    run = await rerun(first, stacks, context);
    if (isInterrupted(run.outcomes)) return run;
    if (passes(run)) return warnOfOrder(run, first, first.stacks, context);
  }
  return undefined;
}

/** Independent stacks are simulated at the same time, so a later one can provide what a script deploys too late. */
async function followCommands(run: GroupRun, context: GroupContext): Promise<GroupRun | undefined> {
  const changed = run.stacks.filter(context.isChanged);
  const isTooLate = changed.some((later) =>
    changed.some(
      (earlier) =>
        !addDependencies([later], run.stacks).includes(earlier) &&
        mustPrecede(earlier, later, run.stacks, context) &&
        (later.isAttached || mayHandOver(later, earlier, context.before ?? [])),
    ),
  );
  return isTooLate ? rerun(run, deployInOrder(run.stacks, changed, context), context) : undefined;
}

/** The order of the files must not decide whether there is a warning. */
async function warnOfOppositeOrder(run: GroupRun, context: GroupContext): Promise<GroupRun> {
  const changed = run.stacks.filter(context.isChanged);
  const isOpen = changed.some((giver, index) =>
    changed
      .slice(index + 1)
      .some(
        (taker) =>
          !mustPrecede(giver, taker, run.stacks, context) &&
          mayHandOver(giver, taker, context.before ?? []),
      ),
  );
  if (!isOpen) return run;
  const opposite = await rerun(
    run,
    deployInOrder(run.stacks, changed.toReversed(), context),
    context,
  );
  return isInterrupted(opposite.outcomes)
    ? opposite
    : warnOfOrder(run, opposite, run.stacks, context);
}

/** Whether one stack loses a value that the other gains. */
function mayHandOver(giver: LinkedTarget, taker: LinkedTarget, before: Stacks): boolean {
  const countGains = (stack: LinkedTarget): ReadonlyMap<string, number> => {
    const gains = new Map<string, number>();
    for (const version of [
      stack,
      ...before.filter((old) => old !== stack && isSameStack(old, stack)),
    ]) {
      const { effects, provides } = readFootprint(version, () => undefined);
      for (const value of [...provides.keys(), ...effects.flatMap(({ mentions }) => mentions)])
        gains.set(value, (gains.get(value) ?? 0) + (version === stack ? 1 : -1));
    }
    return gains;
  };
  const taken = countGains(taker);
  return [...countGains(giver)].some(([value, count]) => count < 0 && (taken.get(value) ?? 0) > 0);
}

/** Says whether the commands of a project put one stack before another. */
type CommandOrder = (
  files: GroupContext['files'],
  first: ProjectStack,
  second: ProjectStack,
) => unknown;

/** Whether the second stack needs the first, or the commands deploy it later. */
function mustPrecede(
  first: LinkedTarget,
  second: LinkedTarget,
  stacks: Stacks,
  { project, files }: GroupContext,
  isEarlier: CommandOrder = findEarlierCommand,
): boolean {
  if (addDependencies([second], stacks).includes(first)) return true;
  const [a, b] = [first, second].map(({ stackName }) =>
    project.stacks.find(({ name }) => name === stackName),
  );
  return a !== undefined && b !== undefined && a !== b && Boolean(isEarlier(files, a, b));
}

/** Deploys one stack after the other, as close to the `preferred` order as the project allows. */
function deployInOrder(
  stacks: Stacks,
  preferred: Stacks,
  context: GroupContext,
  isEarlier?: CommandOrder,
): Stacks {
  const seen = new Set<LinkedTarget>();
  const visit = (stack: LinkedTarget): Stacks => {
    if (seen.has(stack)) return [];
    seen.add(stack);
    return [
      ...preferred
        .filter((one) => mustPrecede(one, stack, stacks, context, isEarlier))
        .flatMap(visit),
      stack,
    ];
  };
  const ordered: Stacks = listWithDependencies([...preferred.flatMap(visit), ...stacks], []);
  return ordered.map((stack, index) => ({
    ...stack,
    dependsOn: [
      ...new Set([...(stack.dependsOn ?? []), ...listNames(ordered.slice(0, index).slice(-1))]),
    ],
  }));
}

/** @param stacks - As the project links them */
function warnOfOrder(
  passing: GroupRun,
  failing: GroupRun,
  stacks: Stacks,
  context: GroupContext,
): GroupRun {
  const order = passing.stacks
    .flatMap((one) => stacks.find(({ stackName }) => stackName === one.stackName) ?? [])
    .filter(context.isChanged);
  const warnings = listConflicts(failing).flatMap((conflict) => {
    const name = findRootName(conflict.stackName, stacks);
    const taker = order.find(({ stackName }) => stackName === name);
    if (taker === undefined) return [];
    const earlier = order.slice(0, order.indexOf(taker));
    const likely = earlier.filter((one) => mayHandOver(one, taker, context.before ?? []));
    const givers = listNames(
      (likely.length > 0 ? likely : earlier).filter(
        (one) => !mustPrecede(one, taker, stacks, context),
      ),
    );
    if (givers.length === 0) return [];
    return toWarning(
      conflict,
      stacks,
      `If ${name} is deployed before ${givers.join(' or ')}`,
      `The files leave the order open. Deploy ${listNames(order).join(', then ')}. To state that, add dependsOn: [${givers.join(', ')}] to ${name} under "stacks" in overcast-cfn.yml.`,
    );
  });
  return { ...passing, warnings };
}

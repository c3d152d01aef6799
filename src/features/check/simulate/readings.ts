import { posix } from 'node:path';
import { escapeRegExp } from '../../../base/common/index.ts';
import {
  isListedDependency,
  type LinkedTarget,
} from '../../../deploy/planning/parameter-sources.ts';
import { findRootName } from '../../../deploy/planning/placeholder-survey.ts';
import { readFootprint } from '../../../deploy/planning/stack-footprint.ts';
import { isSameStack } from '../../../deploy/targets/base-targets.ts';
import { findCommandWithout, findEarlierCommand } from '../../../input/discovery/index.ts';
import type { FindingResult } from '../../../output/result/index.ts';
import { listNames, listWithDependencies } from '../../stacks/index.ts';
import { type GroupContext, isolateAttachedFaults, omitStack } from './attached-faults.ts';
import { addDependencies, type GroupRun, isInterrupted, listOwnFindings } from './guessed-links.ts';
import { runGroup } from './run-group.ts';

// A conflict between stacks is certain only if it occurs in every reading of the project that fits its files.

type Stacks = readonly LinkedTarget[];

const ORDERS_MAX = 6;
const OMISSIONS_MAX = 3;
/** How AWS reports that something else has a name, a number or an export. */
const CONFLICT = /\balready\b|\bin use\b|conflict|duplicate|more than one load balancer/i;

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
  return (await followCommands(first, context)) ?? warnOfOppositeOrder(run, context);
}

function listErrors({ outcomes }: GroupRun): readonly FindingResult[] {
  return outcomes
    .flatMap(({ result }) => result.diagnosis)
    .filter(({ severity, introduced }) => severity === 'error' && introduced !== false);
}

/** Includes those that the base has. */
function listAllConflicts({ outcomes }: GroupRun): readonly FindingResult[] {
  return outcomes
    .flatMap(({ result }) => result.diagnosis)
    .filter(
      ({ severity, title, evidence }) =>
        severity === 'error' &&
        [title, ...evidence.map(({ text }) => text)].some((text) => CONFLICT.test(text)),
    );
}

function listConflicts(run: GroupRun): readonly FindingResult[] {
  return listAllConflicts(run).filter(({ introduced }) => introduced !== false);
}

function passes(run: GroupRun): boolean {
  return listErrors(run).length === 0;
}

async function rerun(
  { choices }: GroupRun,
  stacks: Stacks,
  context: GroupContext,
): Promise<GroupRun> {
  const outcomes = await runGroup(stacks, context.deploy);
  return { ...(await isolateAttachedFaults({ stacks, outcomes, choices }, context)), choices };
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
    const stacks = deployInOrder(first.stacks, order, context);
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

/** Whether the second stack needs the first, or the commands deploy it later. */
function mustPrecede(
  first: LinkedTarget,
  second: LinkedTarget,
  stacks: Stacks,
  { project, files }: GroupContext,
): boolean {
  if (addDependencies([second], stacks).includes(first)) return true;
  const [a, b] = [first, second].map(({ stackName }) =>
    project.stacks.find(({ name }) => name === stackName),
  );
  return a !== undefined && b !== undefined && findEarlierCommand(files, a, b) !== undefined;
}

/** Deploys one stack after the other, as close to the `preferred` order as the project allows. */
function deployInOrder(stacks: Stacks, preferred: Stacks, context: GroupContext): Stacks {
  const seen = new Set<LinkedTarget>();
  const visit = (stack: LinkedTarget): Stacks => {
    if (seen.has(stack)) return [];
    seen.add(stack);
    return [
      ...preferred.filter((one) => mustPrecede(one, stack, stacks, context)).flatMap(visit),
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
      `No file states the order. Deploy ${listNames(order).join(', then ')}. To state that, add dependsOn: [${givers.join(', ')}] to ${name} under "stacks" in overcast-cfn.yml.`,
    );
  });
  return { ...passing, warnings };
}

/** Leaves out each stack that may not be deployed, and then all of them. */
async function tryOmissions(first: GroupRun, context: GroupContext): Promise<GroupRun | undefined> {
  const [conflicts, count] = [listConflicts(first), listAllConflicts(first).length];
  if (count === 0 || context.hasFacts) return undefined;
  const doubted = first.stacks.filter((one) => mayBeUndeployed(one, first, context));
  const selections = [
    ...doubted.slice(0, OMISSIONS_MAX).map((one) => [one]),
    ...(doubted.length > 1 ? [doubted] : []),
  ];
  for (const omitted of selections) {
    const run = await rerun(first, omitted.reduce(omitStack, first.stacks), context);
    if (isInterrupted(run.outcomes)) return run;
    if (listConflicts(run).length > 0 || listAllConflicts(run).length >= count) continue;
    const paths = context.project.stacks.flatMap(({ name, template }) =>
      listNames(omitted).includes(name) ? template : [],
    );
    const condition = `If ${paths.join(' or ')} is deployed as a stack of its own`;
    const hint =
      'No command deploys it, so it was left out. If it is deployed, resolve the conflict first.';
    return {
      ...run,
      undeployed: listNames(omitted),
      warnings: conflicts.map((one) => toWarning(one, first.stacks, condition, hint)),
      choices: [
        ...run.choices,
        ...paths.map(
          (subject) =>
            ({
              kind: 'template',
              subject,
              chosen: null,
              reason: 'no command deploys it, and it conflicts with another stack',
            }) as const,
        ),
      ],
    };
  }
  return undefined;
}

/** In a project without commands, every template is taken as deployed, unless it is meant to be nested. */
function mayBeUndeployed(
  stack: LinkedTarget,
  run: GroupRun,
  { project, files, before, stated, isChanged }: GroupContext,
): boolean {
  const own = project.stacks.find(({ name }) => name === stack.stackName);
  const others = run.stacks.filter((one) => one !== stack);
  const conflicts = listConflicts(run);
  const isNeeded = others.some(
    (one) => isListedDependency(one, stack) && (one.isAttached || !stack.isAttached),
  );
  const hasOtherError = listOwnFindings(run, stack).some(
    (one) => listErrors(run).includes(one) && !conflicts.includes(one),
  );
  if (!own || isNeeded || hasOtherError || stated.includes(own.template)) return false;
  if (
    others.some((one) =>
      readFootprint(one, () => undefined).nested.some(({ text }) => text === stack.template.text),
    )
  )
    return true;
  // An export that is in use counts for every template of the project.
  if (stack.isAttached && !isChanged(stack) && conflicts.every(({ logicalId }) => logicalId))
    return true;
  if (before === undefined) return false;
  const url = new RegExp(
    `#.*TemplateURL.*[\\s/'"]${escapeRegExp(posix.basename(own.template))}\\b`,
  );
  const changed = project.stacks.filter(({ name }) =>
    listNames(others.filter(isChanged)).includes(name),
  );
  return (
    !isChanged(stack) &&
    (others.some(({ template }) => url.test(template.text)) ||
      changed.some((user) => findCommandWithout(files, user, own, changed)))
  );
}

function toWarning(
  { stackName, logicalId, title, where, evidence }: FindingResult,
  stacks: Stacks,
  condition: string,
  hint: string,
): FindingResult {
  return {
    code: 'MAY-BE-REJECTED',
    severity: 'warning',
    stackName: findRootName(stackName, stacks) ?? stackName,
    logicalId,
    title: `${condition}: ${title}`,
    where,
    evidence,
    hint,
  };
}

// Tries a fix again where the IDs, the stack name and the account differ.

import { deriveSeed, toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { identifyInStack } from '../../base/findings/index.ts';
import { startsWithPath } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { listAllStacks } from '../../runtime/world/index.ts';
import { addSavedValues, type DeployContext, resolveSettings } from '../planning/plan-stacks.ts';
import { predictDeploy } from '../prediction/predict.ts';
import { selectTrialStacks, type TrialBaseline } from '../prediction/trial-stacks.ts';
import { seedWorld } from '../seeding/seed-world.ts';
import type { StackTarget } from '../targets/targets.ts';
import { forkTransaction } from '../workspace/transaction.ts';
import type { Attempt } from './attempts.ts';
import { runTrial, type TrialOutcome } from './trial.ts';

const OTHER_ACCOUNT = '210987654321';

/** A change with which the stack stabilized. */
export interface PassedTrial {
  readonly attempt: Attempt;
  readonly original: StackTarget;
  readonly changed: StackTarget;
  readonly outcome: TrialOutcome;
}

/**
 * Creates the changed stack under another name, in an empty account with another ID. That proves
 * nothing about an update, or about a stack that needs its name or account for another reason. Such
 * a deployment is also repeated as it was, with another seed.
 *
 * @param listStacks - Returns all stacks of the command, given the changed one
 * @returns why the fix is not verified
 */
export async function repeatTrial(
  context: DeployContext,
  baseline: TrialBaseline,
  listStacks: (changed: StackTarget) => readonly StackTarget[],
  passed: PassedTrial,
): Promise<string | undefined> {
  const { original, changed } = passed;
  const { before } = baseline;
  const start = { ...context, tx: before };
  const { seed, scenario } = resolveSettings(start, changed);
  const request = { ...context.request, seed: deriveSeed(`after ${seed}`) };
  const all = selectTrialStacks(baseline, [changed.stackName], listStacks(changed)).simulated;
  const resolve = (target: StackTarget) => addSavedValues(start, target);
  const move = createMover(original, listStacks(original).map(resolve), scenario);
  const own = renameStack(move(resolve(changed)));
  const moved = all.map((target) => (target === changed ? own : move(resolve(target))));
  const tx = forkTransaction({ worlds: [] });
  const { world } = tx.session('simulation');
  const empty = { ...context, request, scenario: scenario ?? undefined };
  for (const { place, lookedUp } of moved)
    seedWorld(world, toEnvironmentKey(place), empty.scenario, lookedUp);
  const created = await runTrial(own, () => predictDeploy(empty, tx, moved, 'aws'));
  const setting = own.place.accountId === changed.place.accountId ? '' : ' and account';
  const problem = findFailureOfFix(passed, created);
  if (problem !== undefined) return describeProblem(`stack name${setting}`, problem);
  const isNew =
    listAllStacks(before.worlds).length === 0 && !before.worlds.some(({ seen }) => seen);
  if (isNew && created.verdict === 'stable') return undefined;
  const repeated = await runTrial(changed, () =>
    predictDeploy({ ...context, request }, before, all, 'aws'),
  );
  const remaining =
    findFailureOfFix(passed, repeated) ??
    repeated.findings.find(({ severity }) => severity === 'error');
  return remaining && describeProblem('seed', remaining);
}

/**
 * Returns a function that moves a stack out of the account of `target`, unless an input contains the
 * account's ID.
 *
 * @param inputs - The stacks without the fix, whose own text must not bind them to the account
 */
function createMover(
  { place: { accountId: account } }: StackTarget,
  inputs: readonly StackTarget[],
  scenario: Scenario | null,
): (stack: StackTarget) => StackTarget {
  const texts = inputs.map(({ template, parameters }) => [template.text, parameters]);
  const isBound = JSON.stringify([texts, scenario]).includes(account);
  const accountId = account === OTHER_ACCOUNT ? '321098765432' : OTHER_ACCOUNT;
  return ({ settings, retainedParameters, ...stack }) =>
    isBound || stack.place.accountId !== account
      ? stack
      : { ...stack, place: { ...stack.place, accountId } };
}

/** Keeps the length and case of the name, on which the names of resources can depend. */
export function renameStack(target: StackTarget): StackTarget {
  const stackName = target.stackName.replace(/[a-z]/i, (letter) => {
    const other = letter.toLowerCase() === 'x' ? 'y' : 'x';
    return letter === letter.toLowerCase() ? other : other.toUpperCase();
  });
  return { ...target, stackName };
}

/** Returns a problem that the change was meant to fix, or an error in a value that it sets. */
export function findFailureOfFix(
  { attempt, outcome }: PassedTrial,
  { findings }: TrialOutcome,
): Finding | undefined {
  // A finding's key can contain IDs, and a fix can add the property at which a finding points.
  const fixed = [attempt.finding, ...attempt.revealed].map(identifyInStack);
  const tolerated = outcome.findings.map(identifyInStack);
  const isEdited = ({ severity, where }: Finding) =>
    severity === 'error' &&
    attempt.edits.some(({ path }) => startsWithPath(where?.path ?? [], path));
  return findings.find(
    (finding) =>
      finding.severity !== 'note' &&
      (finding.severity === 'error' || !tolerated.includes(identifyInStack(finding))) &&
      (fixed.includes(identifyInStack(finding)) || isEdited(finding)),
  );
}

export function describeProblem(setting: string, { severity, title }: Finding): string {
  return `with another ${setting}, the changed stack has the ${severity} "${title}"`;
}

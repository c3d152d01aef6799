// Keeps an output that was linked only by its name from failing a project.

import { memoizeWeakly } from '../../../../base/common/index.ts';
import { isErrorFinding } from '../../../../base/findings/index.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import type { StackGroup } from '../../../../deploy/project/stack-groups.ts';
import type { Project, ProjectChoice } from '../../../../input/discovery/index.ts';
import { runGroup } from '../update/run-group.ts';
import {
  addDependencies,
  type GroupRun,
  isInterrupted,
  listOwnFindings,
  type Stacks,
} from './group-run.ts';
import { type Rerunner, rerunGroup } from './rerun-group.ts';
import { describeProblem } from './unused-stacks.ts';

const listOptional = memoizeWeakly(({ stacks }: Project): readonly string[] =>
  stacks.flatMap(({ name, isOptional, isAttached }) => (isOptional && !isAttached ? name : [])),
);

/** Also omits the stacks that only those links need. */
export function omitGuessedLinks(
  { stacks, app }: StackGroup,
  project: Project,
): readonly LinkedTarget[] {
  return app === undefined ? omitLinks(stacks, project, () => true) : stacks;
}

/** @param isOmitted - Selects guessed links by the names of their two stacks */
function omitLinks(
  stacks: readonly LinkedTarget[],
  project: Project,
  isOmitted: (user: string, provider: string) => boolean,
): readonly LinkedTarget[] {
  const optional = listOptional(project);
  const unlinked = stacks.map(({ dependsOn = [], parameterSources = {}, ...stack }) => {
    const sources = Object.entries(parameterSources).filter(
      ([, source]) => !source.isGuess || !isOmitted(stack.stackName, source.stack),
    );
    return {
      ...stack,
      dependsOn: dependsOn.filter(
        (name) => !optional.includes(name) || !isOmitted(stack.stackName, name),
      ),
      ...(sources.length > 0 && { parameterSources: Object.fromEntries(sources) }),
    };
  });
  return addDependencies(
    unlinked.filter(({ stackName }) => !optional.includes(stackName)),
    unlinked,
  );
}

/**
 * Runs a group. Placeholders replace the guessed links to a stack that only they need and that is
 * not stable, and those of a stack that has fewer errors without them. The problem is then listed.
 *
 * @param earlier - The run of another reading of the group
 */
export async function runWithGuesses(
  stacks: Stacks,
  rerunner: Rerunner,
  project: Project,
  earlier?: GroupRun,
): Promise<GroupRun> {
  const first = earlier
    ? (await rerunGroup(earlier, stacks, rerunner)).run
    : { stacks, outcomes: await runGroup(stacks, rerunner.deploy) };
  let run: GroupRun = { ...first, choices: [] };
  for (const step of [omitBrokenProviders, omitHarmfulLinks]) {
    if (!isInterrupted(run.outcomes)) run = await step(run, rerunner, project);
  }
  return run;
}

async function omitBrokenProviders(
  run: GroupRun,
  rerunner: Rerunner,
  project: Project,
): Promise<GroupRun> {
  const describe = (name: string) =>
    listProblems(run, name, project, 'placeholders replace the outputs that were linked by name');
  const broken = listOptional(project).filter((name) => describe(name).length > 0);
  if (broken.length === 0) return run;
  const stacks = omitLinks(run.stacks, project, (_, provider) => broken.includes(provider));
  return {
    ...(await rerunGroup(run, stacks, rerunner)).run,
    choices: broken.flatMap(describe),
  };
}

async function omitHarmfulLinks(
  run: GroupRun,
  rerunner: Rerunner,
  project: Project,
): Promise<GroupRun> {
  const optional = listOptional(project);
  // A stack can pass a linked value on to another.
  const listUsers = (failed: readonly LinkedTarget[]): readonly string[] =>
    addDependencies(failed, run.stacks)
      .filter(hasGuess)
      .map(({ stackName }) => stackName)
      .filter((name) => !optional.includes(name));
  const unlink = (users: readonly string[]) =>
    omitLinks(run.stacks, project, (user) => users.includes(user));
  const countErrors = (one: GroupRun, stack: LinkedTarget): number =>
    listOwnFindings(one, stack).filter(isErrorFinding).length;
  const failed = run.stacks.filter((stack) => countErrors(run, stack) > 0);
  const suspects = listUsers(failed);
  if (suspects.length === 0) return run;
  const { run: reading, came } = await rerunGroup(run, unlink(suspects), rerunner);
  const trial = { ...run, ...reading };
  if (isInterrupted(trial.outcomes)) return trial;
  const improved = failed.filter(
    (stack) =>
      countErrors(trial, stack) < countErrors(run, stack) &&
      !listOwnFindings(trial, stack).some((one) => came.includes(one)),
  );
  const users = listUsers(improved);
  if (users.length === 0) return run;
  const effect = 'placeholders replace the outputs that were linked to it by name. With those';
  return {
    ...run,
    ...(await rerunGroup(run, unlink(users), rerunner)).run,
    choices: [
      ...run.choices,
      ...improved.flatMap(({ stackName }) => listProblems(run, stackName, project, effect)),
    ],
  };
}

function hasGuess({ parameterSources = {} }: LinkedTarget): boolean {
  return Object.values(parameterSources).some(({ isGuess }) => isGuess);
}

export function listProblems(
  { outcomes }: GroupRun,
  stackName: string,
  { stacks }: Project,
  effect: string,
): readonly ProjectChoice[] {
  const problem = describeProblem(
    outcomes.map(({ result }) => result),
    stackName,
  );
  const subject = stacks.find(({ name }) => name === stackName)?.template ?? stackName;
  return problem
    ? [{ kind: 'dependency', subject, chosen: null, reason: `${effect}; ${problem}` }]
    : [];
}

import { keepAttachments } from '../../../../deploy/planning/attachments-only.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import type { Outcome } from '../../../../deploy/requests/outcomes.ts';
import { type FindingResult, isNewError } from '../../../../output/result/index.ts';
import { selectOutcomes } from '../results/select-outcomes.ts';
import { type GroupContext, type GroupRun, isInterrupted, listOwnFindings } from './group-run.ts';
import { listProblems } from './guessed-links.ts';
import { rerunGroup } from './rerun-group.ts';
import { describeProblem } from './unused-stacks.ts';

// Keeps an old fault in a stack that only adds to what a service uses from affecting that service.

/**
 * Runs a group again with only the attachments of each such stack, and then without the stack. Its
 * own result counts only if the change edits it, or if the project has it checked.
 */
export async function isolateAttachedFaults(
  first: GroupRun,
  context: GroupContext,
): Promise<GroupRun> {
  const { project } = context;
  const isIncidental = (stack: LinkedTarget): boolean =>
    stack.isAttached === true &&
    !context.isChanged(stack) &&
    project.stacks.some(({ name, isOptional }) => name === stack.stackName && isOptional);
  let run = first;
  const kept: Outcome[] = [];
  while (!isInterrupted(run.outcomes)) {
    const { stacks, outcomes, choices } = run;
    const broken = stacks.find((one) => one.isAttached && hasOldFault(one, run, context));
    if (broken === undefined) break;
    const isWhole = broken.faultyResources === undefined;
    if (isWhole && !isIncidental(broken))
      kept.push(...selectOutcomes(outcomes, (name) => name === broken.stackName));
    const faulty = listOwnFindings(run, broken).flatMap(({ severity, logicalId }) =>
      severity === 'error' ? (logicalId ?? []) : [],
    );
    const next = isWhole
      ? stacks.map((one) => (one === broken ? keepAttachments(one, faulty) : one))
      : omitStack(stacks, broken);
    const effect = isWhole ? 'only what it adds to other stacks is used' : 'it is left out';
    run = {
      ...(await rerunGroup(run, next, context)).run,
      choices: [...choices, ...listProblems(run, broken.stackName, project, effect)],
    };
  }
  if (run !== first) run = await omitNewAttachments(run, context);
  const { stacks } = run;
  if (run === first && !stacks.some(isIncidental)) return run;
  const advice = stacks
    .filter(isIncidental)
    .flatMap((stack) =>
      listOwnFindings(run, stack).filter(
        (one) => one.severity !== 'error' && !isCausedByChange(one, stack, context),
      ),
    );
  const outcomes = selectOutcomes(
    run.outcomes,
    (name) => !stacks.some((one) => one.stackName === name && one.faultyResources),
    advice,
  );
  return { ...run, outcomes: [...kept, ...outcomes] };
}

/** A stack that fails cannot add anything, so the others must also work with the attachments of its base. */
async function omitNewAttachments(run: GroupRun, context: GroupContext): Promise<GroupRun> {
  const { before = [], isChanged } = context;
  const stacks = run.stacks.map((stack) => {
    const old = before.find(({ stackName }) => stackName === stack.stackName);
    if (!old || !stack.faultyResources || !isChanged(stack)) return stack;
    const template = { ...stack.template, body: old.template.body };
    return keepAttachments(
      { ...stack, template, parameters: old.parameters },
      stack.faultyResources,
    );
  });
  const fails = (outcomes: readonly Outcome[]): boolean =>
    isInterrupted(outcomes) || outcomes.some(({ result }) => result.diagnosis.some(isNewError));
  if (fails(run.outcomes) || stacks.every((one) => run.stacks.includes(one))) return run;
  const { run: other } = await rerunGroup(run, stacks, context);
  return fails(other.outcomes) ? { ...run, ...other } : run;
}

export function omitStack(
  stacks: readonly LinkedTarget[],
  omitted: LinkedTarget,
): readonly LinkedTarget[] {
  return stacks
    .filter(({ stackName }) => stackName !== omitted.stackName)
    .map(({ dependsOn = [], parameterSources = {}, ...stack }) => ({
      ...stack,
      dependsOn: dependsOn.filter((name) => name !== omitted.stackName),
      parameterSources: Object.fromEntries(
        Object.entries(parameterSources).filter(([, one]) => one.stack !== omitted.stackName),
      ),
    }));
}

function hasOldFault(stack: LinkedTarget, run: GroupRun, context: GroupContext): boolean {
  return (
    describeProblem(
      run.outcomes.map(({ result }) => result),
      stack.stackName,
    ) !== undefined &&
    !listOwnFindings(run, stack).some(
      (one) => one.severity === 'error' && isCausedByChange(one, stack, context),
    )
  );
}

/** A stack that the change links for the first time is created, which makes its old faults look new. */
function isCausedByChange(
  { introduced }: FindingResult,
  stack: LinkedTarget,
  { before = [], isChanged }: GroupContext,
): boolean {
  return (
    introduced === true &&
    (isChanged(stack) || before.some(({ stackName }) => stackName === stack.stackName))
  );
}

// Runs the conditional trials, and turns the new faults that only they have into warnings.

import { assertNever } from '../../../../base/common/index.ts';
import { excuseFinding, identifySubject } from '../../../../base/findings/index.ts';
import { toDeployRequest } from '../../../../deploy/project/deploy-request.ts';
import { type Outcome, omitProgress } from '../../../../deploy/requests/index.ts';
import type { Claim } from '../../../../deploy/variants/budget.ts';
import { compareFindings, createVariants, matchBy } from '../../../../deploy/variants/variants.ts';
import type { Workspace } from '../../../../deploy/workspace/workspace.ts';
import {
  type FindingResult,
  findOwningStack,
  isNewError,
  isNewFault,
  isUpdateCost,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import { reportOmittedTrials } from '../../../../rules/trials-not-run/project/omitted-trials.ts';
import { acceptsNothing } from '../../load/acceptances.ts';
import {
  type CheckedEnvironment,
  type Comparison,
  checkEnvironment,
} from '../../simulate/check-environment.ts';
import { markRun } from '../../simulate/results/mark-run.ts';
import { createGroupDeployer, runGroup } from '../../simulate/update/run-group.ts';
import { INTERRUPTED, type Report, type SimulatedProject } from '../source.ts';
import { planAllowedValues } from './allowed-values.ts';
import { planGuessedLinks } from './guessed-links.ts';
import { planNewDefaults } from './new-defaults.ts';
import { planNewRivals } from './new-rivals.ts';
import { planNextDeployment } from './next-deployment.ts';
import { planRemovedStacks } from './removed-stacks.ts';
import type { Trial } from './trial.ts';

const TRIAL_OPTIONS = { runtime: 'simulation', purpose: { kind: 'trial' } } as const;

/** The findings of one account. */
type Run = Pick<ResultDocument, 'diagnosis' | 'stacks' | 'base'>;

interface Runs {
  readonly runs: readonly Run[];
  readonly interrupted: boolean;
}

interface Fault<Found = FindingResult> {
  readonly finding: Found;
  readonly run: Run;
}

type KnownFault = Fault<Parameters<typeof identifySubject>[0]>;

const isSameSubject = matchBy<KnownFault>(({ finding, run }) =>
  identifySubject(finding, run.stacks),
);

interface PlannedTrial {
  readonly trial: Trial;
  readonly checked: CheckedEnvironment;
  readonly comparison: Comparison;
  /** The faults that its environment has shown so far. */
  readonly known: KnownFault[];
  /** Lower turns run first, so that no environment uses up the budget alone. */
  readonly turn: number;
}

/** Runs the trials of every environment that was compared with a base. */
export async function runTrials(project: SimulatedProject): Promise<readonly Report[]> {
  if (project.interrupted || project.request.conditions?.length === 0) return [];
  const planned = await planProject(project);
  const trials = createVariants<
    PlannedTrial,
    Runs & { readonly faults: readonly Fault[] },
    KnownFault
  >({
    identify: ({ trial }) => [trial],
    simulate: (one) => runTrial(project.workspace, one),
    list: ({ faults }) => faults,
    isSame: isSameSubject,
  });
  const isBlocked = failsAlready(project);
  const claim: Claim = {
    gain: isBlocked ? 'aside' : 'warning',
    isNeeded: project.request.conditions !== undefined,
  };
  const done = new Map<PlannedTrial, readonly Report[]>();
  for (const one of planned.toSorted((a, b) => a.turn - b.turn)) {
    const { trial, known, checked } = one;
    const tried = await (isBlocked || trial.isOneOfMany
      ? trials.explore(one, known, claim)
      : trials.decide(one, known));
    if (tried === undefined) continue;
    if (tried.run.interrupted) return [...[...done.values()].flat(), INTERRUPTED];
    const faults = tried.run.faults.filter((fault) => tried.came.includes(fault));
    known.push(...faults);
    done.set(
      one,
      faults.map(({ finding, run }) => reportWarning(finding, run, trial, checked)),
    );
  }
  const omitted = planned.filter((one) => !done.has(one));
  return [
    ...planned.flatMap((one) => done.get(one) ?? []),
    ...reportOmittedTrials(omitted.map(({ trial }) => trial.conditions)),
  ];
}

/** A trial that stops a task fails the check, unless an error does. */
function failsAlready({ all, loaded, request }: SimulatedProject): boolean {
  return (
    all.some(({ parts }) => parts.some(({ result }) => result.diagnosis.some(isNewError))) &&
    acceptsNothing(loaded, request)
  );
}

async function planProject({ all, request }: SimulatedProject): Promise<readonly PlannedTrial[]> {
  const isWanted = ({ conditions }: Trial): boolean =>
    conditions.values().some((one) => request.conditions?.includes(one) ?? true);
  const planned: PlannedTrial[] = [];
  for (const checked of all) {
    const { comparison } = checked;
    if (comparison === undefined) continue;
    const known = checked.parts.flatMap(({ result }) => listNewFaults(result));
    let turns = 0;
    for (const trial of (await planTrials(comparison, checked)).filter(isWanted))
      planned.push({ trial, checked, comparison, known, turn: trial.isOneOfMany ? ++turns : 0 });
  }
  return planned;
}

/** Omits the faults that the base has under the same condition. */
async function runTrial(
  workspace: Workspace,
  { trial, checked, comparison, known }: PlannedTrial,
): Promise<Runs & { readonly faults: readonly Fault[] }> {
  const tried = await runVariation(workspace, comparison, checked, trial);
  const faults = tried.runs.flatMap((run) =>
    listFaults(run, trial).map((finding) => ({ finding, run })),
  );
  const isInDoubt = compareFindings<KnownFault>(known, faults, isSameSubject).came.length > 0;
  if (tried.interrupted || !isInDoubt) return { ...tried, faults };
  const { runs, interrupted } = await runControl(workspace, comparison, checked, trial.control);
  const old = runs.flatMap((run) =>
    run.diagnosis.flatMap((finding) => (finding.severity === 'error' ? { finding, run } : [])),
  );
  return { ...tried, interrupted, faults: compareFindings(old, faults, isSameSubject).came };
}

async function planTrials(
  comparison: Comparison,
  checked: CheckedEnvironment,
): Promise<readonly Trial[]> {
  const changes = checked.groups.map((group) => ({
    group,
    head: group.stacks,
    base: checked.getBaseStacks?.(group) ?? [],
  }));
  return [
    ...changes.flatMap(planNewDefaults),
    ...changes.flatMap((change) =>
      planAllowedValues(
        change,
        checked.parts.flatMap(({ group, result }) =>
          group === change.group ? result.inventions : [],
        ),
      ),
    ),
    ...changes.flatMap(planNextDeployment),
    ...(await planGuessedLinks(comparison, checked)),
    ...planNewRivals(comparison),
    ...(await planRemovedStacks(comparison, checked)),
  ];
}

/** @returns runs whose findings say whether the change introduces them */
async function runVariation(
  workspace: Workspace,
  { request, outdir, inputs, update }: Comparison,
  { project }: CheckedEnvironment,
  { variation, conditions }: Trial,
): Promise<Runs> {
  const quiet = omitProgress(request, 'interruptible');
  const options = { ...toDeployRequest(project, quiet), ...TRIAL_OPTIONS };
  switch (variation.kind) {
    case 'update':
      return toRuns(
        await runGroup(variation.head, (stacks) => update(variation.group, stacks, options)),
      );
    case 'creation': {
      const create = createGroupDeployer(workspace, options, inputs);
      const after = toRuns(await runGroup(variation.head, create));
      const hasErrors = after.runs.some(({ diagnosis }) =>
        diagnosis.some(({ severity }) => severity === 'error'),
      );
      if (after.interrupted || !hasErrors) return after;
      const before = toRuns(await runGroup(variation.base, create));
      const runs = after.runs.map((run) => markRun(run, before.runs));
      return { runs, interrupted: before.interrupted };
    }
    case 'project': {
      const { parts, interrupted } = await checkEnvironment(
        workspace,
        variation.head,
        variation.base,
        { ...quiet, ...TRIAL_OPTIONS },
        outdir,
        { names: [...conditions.keys()], includesUnchanged: false },
      );
      return { runs: parts.map(({ result }) => result), interrupted };
    }
    default:
      return assertNever(variation);
  }
}

async function runControl(
  workspace: Workspace,
  { request, inputs }: Comparison,
  { project }: CheckedEnvironment,
  stacks: Trial['control'],
): Promise<Runs> {
  if (stacks === undefined) return toRuns([]);
  const options = {
    ...toDeployRequest(project, omitProgress(request, 'interruptible')),
    ...TRIAL_OPTIONS,
  };
  return toRuns(await runGroup(stacks, createGroupDeployer(workspace, options, inputs)));
}

function toRuns(outcomes: readonly Outcome[]): Runs {
  return {
    runs: outcomes.map(({ result }) => result),
    interrupted: outcomes.some(({ interrupted }) => interrupted),
  };
}

function listNewFaults(run: ResultDocument): KnownFault[] {
  const { diagnosis, suppressed = [] } = run;
  const hidden = suppressed.filter(({ introduced }) => introduced);
  return [...diagnosis.filter(isNewFault), ...hidden].map((finding) => ({ finding, run }));
}

/** Without a deployed base, a stack's faults cannot be told from those that it had. */
function listFaults(
  run: Run,
  { conditions, isRelevant, reportsCosts }: Trial,
): readonly FindingResult[] {
  const undeployed = run.diagnosis
    .filter(({ code }) => code === 'BASE-FAILED' && !run.base?.deployed)
    .map((one) => findRoot(one, run));
  return run.diagnosis
    .filter(
      (one) =>
        isNewFault(one) && (reportsCosts || !isUpdateCost(one)) && (isRelevant?.(one) ?? true),
    )
    .filter(
      (one) => conditions.has(findRoot(one, run)) && !undeployed.includes(findRoot(one, run)),
    );
}

function findRoot(finding: FindingResult, { stacks }: Run): string {
  return findOwningStack(
    finding,
    stacks.filter(({ parent }) => parent === null),
  );
}

/** Lists the warning with the account that has its stack, and with that account's names of nested stacks. */
function reportWarning(
  fault: FindingResult,
  run: Run,
  trial: Trial,
  checked: CheckedEnvironment,
): Report {
  const root = findRoot(fault, run);
  const condition = trial.conditions.get(root);
  const part = checked.parts.find(({ result }) =>
    result.stacks.some(({ stackName }) => stackName === root),
  );
  const stacks = part?.result.stacks ?? [];
  const rename = (stackName: string) => {
    const subject = identifySubject({ ...fault, stackName }, run.stacks);
    return stacks.find(
      (one) => identifySubject({ ...fault, stackName: one.stackName }, stacks) === subject,
    )?.stackName;
  };
  const { fix, suggestedFix, locatedIn, stopsTasks, ...finding } = fault;
  const warning: FindingResult = {
    ...excuseFinding(finding, 'condition'),
    // A stopped task fails the check, which must not depend on a trial that can be left out.
    ...(stopsTasks && !trial.isOneOfMany && { stopsTasks }),
    stackName: rename(fault.stackName) ?? root,
    ...(locatedIn !== undefined && { locatedIn: rename(locatedIn) ?? locatedIn }),
    title: `${condition}: ${fault.title}`,
    ...(trial.explanation && { hint: [trial.explanation, fault.hint].filter(Boolean).join(' ') }),
    ...trial.replacement,
  };
  return { findings: [warning], subject: part ?? checked, condition, belongsToChange: true };
}

// The stage between the simulation and the result of a check with `--before-update` or `--test`.
//
// 1. The files are judged without any container.
// 2. If they pass, the change is rolled out in one environment, and the other starts run beside it.
// 3. Each environment completes its starts. It repeats none that has worked in step 2.

import { type ResultDocument, skipTest, type TestResult } from '../../../output/result/index.ts';
import { lacksRuntime } from '../../stacks/index.ts';
import { type FindingSource, mapEnvironments, type SimulatedProject } from '../inspect/source.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import { explainCrash } from './failed-service.ts';
import { planRehearsal, type RehearsalPlan } from './plan-rehearsal.ts';
import { createRehearsalSource, markFailedStacks, selectFindings } from './rehearsal-findings.ts';
import { type Rehearsal, rehearseBesideStarts, runRehearsal } from './run-rehearsal.ts';

export interface JudgedProject extends SimulatedProject {
  readonly result: ResultDocument;
  /** Those under which a trial has found a fault. */
  readonly conditions: readonly string[];
  /** It is added last, because no search for causes or fixes can repeat a test. */
  readonly rehearsal?: RehearsalEnd;
}

export interface RehearsalEnd {
  /** The rehearsal, or why it did not run. */
  readonly ended: Rehearsal | TestResult;
  readonly environment: string | undefined;
  /** False if the command has only `--before-update`. */
  readonly hasTest: boolean;
  /** Whether the command has `--before-update`. */
  readonly hasRows: boolean;
}

export interface Judges {
  /** Omits the work that can only add warnings. */
  judgeFiles(project: SimulatedProject): Promise<JudgedProject>;
  judge(project: SimulatedProject, further?: FindingSource): Promise<JudgedProject>;
}

export async function rehearseChange(
  project: SimulatedProject,
  { judgeFiles, judge }: Judges,
): Promise<JudgedProject> {
  const plan = project.interrupted ? undefined : await planRehearsal(project);
  const isWanted = plan?.isNeeded === true && plan.head.length > 0;
  const early =
    isWanted && passes((await judgeFiles(project)).result)
      ? await rehearseBesideStarts(plan)
      : undefined;
  if (early?.interrupted) return judge({ ...project, interrupted: true });
  const started = await startServices(project);
  const complete = (judged: JudgedProject, ended: Rehearsal | TestResult): JudgedProject => ({
    ...judged,
    rehearsal: {
      ended,
      environment: plan?.opened.project.environment,
      hasTest: project.request.test !== undefined,
      hasRows: project.request.beforeUpdate !== undefined,
    },
  });
  if (plan && early) return complete(await judgeRehearsal(started, plan, early, judge), early);
  const judged = await judge(started);
  if (!isWanted || !passes(judged.result))
    return complete(judged, explainSkip(plan, judged.result));
  // The starts have refuted what the files of an image suggested.
  const late = await runRehearsal(plan, plan.opened.shared.interruptible);
  if (late.interrupted) return judge({ ...started, interrupted: true });
  return complete(await judgeRehearsal(started, plan, late, judge), late);
}

function passes(result: ResultDocument): boolean {
  const { verdict, failsLikeBase, failedOnWarnings, failedOnUnchecked, interrupted } = result;
  return (
    (verdict === 'stable' || failsLikeBase === true) &&
    !(failedOnWarnings ?? failedOnUnchecked ?? interrupted)
  );
}

function explainSkip(plan: RehearsalPlan | undefined, result: ResultDocument): TestResult {
  if (lacksRuntime(result)) return skipTest('Docker is not available');
  if (!passes(result)) return skipTest('the check has failed before it');
  if (plan?.isNeeded === false)
    return { ...skipTest('the change affects nothing that it tests'), isUnneeded: true };
  return skipTest('the environment has no service');
}

async function startServices(project: SimulatedProject): Promise<SimulatedProject> {
  const started = new Map<CheckedEnvironment, CheckedEnvironment>();
  let { interrupted } = project;
  for (const checked of project.all) {
    const next = interrupted ? undefined : await checked.rehearsable?.start();
    if (next === undefined) continue;
    // `excuseFirstStage` has marked parts that have no group.
    const marked = (index: number) => checked.parts[index]?.isOldCrash;
    const parts = next.parts.map((part, index) =>
      marked(index) ? { ...part, isOldCrash: true as const } : part,
    );
    started.set(checked, { ...next, parts });
    interrupted = next.interrupted;
  }
  return { ...mapEnvironments(project, (one) => started.get(one) ?? one), interrupted };
}

async function judgeRehearsal(
  project: SimulatedProject,
  { sources }: RehearsalPlan,
  rehearsal: Rehearsal,
  judge: Judges['judge'],
): Promise<JudgedProject> {
  const isRehearsed = (checked: CheckedEnvironment): boolean =>
    sources.some(({ groups }) => groups === checked.groups);
  const rehearsed = project.all.filter(isRehearsed);
  const findings = await Promise.all(
    selectFindings(rehearsal, rehearsed).map((one) =>
      explainCrash(one, rehearsal.result, rehearsed),
    ),
  );
  return judge(
    mapEnvironments(project, (one) =>
      isRehearsed(one) ? markFailedStacks(one, rehearsal, findings) : one,
    ),
    createRehearsalSource(findings, isRehearsed),
  );
}

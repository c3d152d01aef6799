import { hasTrait, isErrorFinding } from '../../base/findings/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { noteUnusedScales } from '../../deploy/containers/scaled-services.ts';
import { listSkippedStacks, recordChecklist } from '../../deploy/documents/checklist.ts';
import { buildProof } from '../../deploy/documents/proof.ts';
import {
  buildResultDocument,
  markInterrupted,
  type StackReport,
  summarizeRuns,
} from '../../deploy/documents/result-document.ts';
import { applyStacks, finishStacks, listBlockers } from '../../deploy/execution/deploy-stacks.ts';
import { isAborted, type OperationRunner } from '../../deploy/execution/run-operation.ts';
import { addFixes } from '../../deploy/fixes/add-fixes.ts';
import {
  addConnectionLoss,
  isDeployed,
  isStableEverywhere,
  type StackOutcome,
} from '../../deploy/outcomes/stack-outcome.ts';
import { suggestNextStep } from '../../deploy/pipeline/next-step.ts';
import { completeFindings, type ReportOptions } from '../../deploy/pipeline/pipeline.ts';
import { isOwnDeployment } from '../../deploy/pipeline/policy/first-creation.ts';
import { describeUncheckedFacts } from '../../deploy/pipeline/unread-facts.ts';
import { lintPlannedStack } from '../../deploy/planning/check-request.ts';
import type { StackPlan } from '../../deploy/planning/plan-deploy.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { getSession, resolveSettings } from '../../deploy/planning/plan-stacks.ts';
import { explainLateCheckFailures } from '../../deploy/prediction/late-check-failures.ts';
import {
  addPredictions,
  type PredictedRun,
  predictDeploy,
  prepareReplay,
} from '../../deploy/prediction/predict.ts';
import type { Outcome } from '../../deploy/requests/index.ts';
import { getPurpose, listLeftOutServices, runsStage } from '../../deploy/requests/purpose.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import {
  forkTransaction,
  type Session,
  type Transaction,
} from '../../deploy/workspace/transaction.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { addForcedDeployments } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import {
  getAwsState,
  getStackSettings,
  listRootStacks,
  type StackSettings,
  type World,
} from '../../runtime/world/index.ts';
import type { PendingTest } from './smoke-test/observe-deployment.ts';

export interface PredictedContext extends DeployContext {
  /** The AWS prediction, if choosing placeholders has already made it. */
  readonly prediction?: PredictedRun | undefined;
  /** Set if Docker was tried, and it is not available or cannot build. */
  readonly cannotRunContainers?: boolean;
  /** Set if Docker is available, but an image is not. */
  readonly lacksImage?: boolean;
}

/** A deployment whose operations have ended. */
export interface StackRun {
  readonly targets: readonly StackTarget[];
  readonly planned: readonly StackPlan[];
  /** The state before the command. Undefined without a prediction. */
  readonly before: Transaction | undefined;
  /** The final state, ahead of `--rm`. */
  readonly after: Transaction;
  readonly done: readonly StackOutcome[];
  readonly blockers: ReadonlyMap<string, string>;
}

/** Deploys, tests and inspects stacks. The test overlaps the watch of the containers. */
export async function runStacks(
  context: DeployContext,
  targets: readonly StackTarget[],
  planned: readonly StackPlan[],
  runner: OperationRunner,
): Promise<StackRun> {
  const { tx, request } = context;
  // Only its prediction has the verdict of a stack whose faults are waived.
  const isPredicted =
    request.predict || targets.some((one) => resolveSettings(context, one).onAws?.waived);
  const before = isPredicted ? forkTransaction(tx) : undefined;
  let after = tx;
  const beforeRemoval = (): void => {
    after = forkTransaction(tx);
  };
  const tryDenials = async (done: readonly StackOutcome[]): Promise<void> =>
    (await import('./denied-starts.ts')).tryDeniedStarts(context, targets, done, runner);
  const own = before ? { ...context, beforeRemoval } : context;
  const marked = await markUnpredicted(context, targets, planned, isPredicted);
  const leftOut = listLeftOutServices(request);
  if (leftOut.length > 0) tx.session('docker').world.leftOutServices = leftOut;
  const test = await prepareTest(context, marked, runner);
  const applied = await applyStacks(own, marked, planned, runner, test?.onServing);
  await test?.finish();
  if (request.scale) noteUnusedScales(context, targets);
  const done = await finishStacks(own, applied, runner, tryDenials);
  if (request.purpose?.kind === 'rehearsal' && !isAborted(runner)) {
    const { describeWorkingServices } = await import(
      '../../deploy/containers/starts/observe-services.ts'
    );
    request.purpose.onWorking(describeWorkingServices(context, done));
  }
  const hasRolledBack = ({ world, result }: StackOutcome): boolean =>
    world.kind === 'docker' && result.status?.startsWith('UPDATE_ROLLBACK') === true;
  if (done.some(hasRolledBack) && runner.lost === undefined && savesAwsStates(context))
    await (await import('./docker/shared-passwords.ts')).restoreEarlierPasswords(context, runner);
  return { targets, planned, before, after, done, blockers: listBlockers(applied) };
}

/** An operation does not count as a success on AWS until it is predicted. A command in containers can end before that. */
async function markUnpredicted(
  context: DeployContext,
  targets: readonly StackTarget[],
  planned: readonly StackPlan[],
  isPredicted: boolean,
): Promise<readonly StackTarget[]> {
  const worlds = targets.map((target) => getSession(context, target).world);
  if (!savesAwsStates(context) || (isPredicted && !worlds.some(isRealTime))) return targets;
  const { readAwsState } = await import('./aws-versions.ts');
  return targets.map((target, index) => {
    const isAhead = isPredicted && getAwsState(resolveSettings(context, target));
    if (planned[index]?.step === 'nothing' || isAhead) return target;
    const { world } = getSession(context, target);
    const stack = findStack(world.engine, target.place, target.stackName);
    const state = target.onAws ?? readAwsState(world, stack);
    return state ? { ...target, onAws: { ...state, isSkipped: true } } : target;
  });
}

export function savesAwsStates({ request }: DeployContext): boolean {
  return isOwnDeployment(request) && !request.ephemeral;
}

async function prepareTest(
  context: DeployContext,
  targets: readonly StackTarget[],
  runner: OperationRunner,
): Promise<PendingTest | undefined> {
  const { request } = context;
  // The test of a base is the command of `--before-update`.
  const isTested = runsStage(request, 'smoke-test') || getPurpose(request).kind === 'deployed-base';
  if (!((request.test ?? request.outputsFile) && isTested)) return undefined;
  return (await import('./smoke-test/observe-deployment.ts')).observeDeployment(
    context,
    targets,
    runner,
  );
}

/** Joins a run and its repetition with other builds. AWS gets only the first one's change. */
export function joinRuns({ before, planned, done: first }: StackRun, latest: StackRun): StackRun {
  const done = latest.done.map((outcome): StackOutcome => {
    const { result, findings, unchanged, judged, coverage } = outcome;
    const earlier = first.find((one) => one.result.stackName === result.stackName);
    if (!unchanged || !earlier?.ended) return outcome;
    // The operation has completed, and a forced deployment has replaced its crashed tasks.
    const ended = { ...earlier.ended, record: outcome.world.record };
    return {
      ...earlier,
      ended,
      ...(judged && { judged }),
      ...(earlier.coverage &&
        coverage && { coverage: { ...earlier.coverage, services: coverage.services } }),
      assumptions: outcome.assumptions,
      result: addForcedDeployments(earlier.result, result),
      findings: [
        ...earlier.findings.filter(({ code }) => !hasTrait(code, 'about-last-tasks')),
        ...findings.filter(({ code }) => !hasTrait(code, 'about-build')),
      ],
    };
  });
  return { ...latest, before, planned, done };
}

/** Predicts the outcome on AWS, tries fixes, and builds the result. */
export async function concludeRun(
  context: PredictedContext,
  ran: StackRun,
  runner: OperationRunner,
  omit: ReportOptions['omit'] = [],
): Promise<Outcome> {
  const { request } = context;
  const { targets, before, done, blockers } = ran;
  const rerun: PredictedContext = {
    ...context,
    functions: runner.functions,
    defaultRuntime: 'simulation',
  };
  const outcomes =
    before === undefined || isAborted(runner)
      ? done
      : await addPredictionsAndFixes(rerun, before, ran);
  const run = { worlds: done.map(({ world }) => world), settings: done[0]?.settings, omit };
  const all =
    before === undefined || isAborted(runner)
      ? { targets, reports: outcomes }
      : await revealErrors({ ...rerun, tx: before }, targets, outcomes);
  const reports = addSkippedErrors(all.reports, ran);
  const result = await buildDeployResult(context, all.targets, reports, { ...run, blockers });
  // Ctrl-C is the usual end of `--follow`, which starts only after the deployment.
  const isFollowed = request.follow && !result.skippedStacks && result.verdict === 'stable';
  if (runner.interrupted && !isFollowed)
    return { result: markInterrupted(result), interrupted: true };
  const covered = context.reused?.join(outcomes) ?? outcomes;
  const proof = runner.interrupted ? undefined : buildProof(result, covered);
  if (proof === undefined) return { result, interrupted: runner.interrupted };
  const next = suggestNextStep(context, targets, covered, result.decisiveAssumptions);
  const proven = { ...result, proof: maskNoEchoDeep({ ...proof, ...(next && { next }) }) };
  return { result: proven, interrupted: false };
}

/** @param context - Its transaction is the state before the deployment */
async function revealErrors(
  context: DeployContext,
  targets: readonly StackTarget[],
  outcomes: readonly StackOutcome[],
): ReturnType<typeof continuePastFailures> {
  const { kind } = outcomes.find(({ world }) => isRealTime(world))?.world ?? {};
  // The prediction of a run that works here has shown every error that AWS would reach.
  const hasFailedHere = outcomes.some(
    ({ result, judged = [] }) =>
      result.verdict !== 'stable' || judged.some((one) => one.judgment === 'failing'),
  );
  if (!kind || !hasFailedHere || !context.request.predict || !isOwnDeployment(context.request))
    return continuePastFailures(context, targets, outcomes);
  const { addHiddenErrors } = await import('./certain-errors.ts');
  const reports = await addHiddenErrors({ ...context, defaultRuntime: kind }, targets, outcomes);
  return { targets, reports };
}

/**
 * Appends the stacks and adds the findings that a failure hides, for `check` and `--only-new`, and
 * for a misspelled reference.
 *
 * @param context - Its transaction is the state before the deployment
 */
export async function continuePastFailures(
  context: DeployContext,
  targets: readonly StackTarget[],
  reports: readonly StackReport[],
): Promise<{ readonly targets: readonly StackTarget[]; readonly reports: readonly StackReport[] }> {
  const { onlyNew, predict, runtime } = context.request;
  const isSimulated =
    runtime === 'simulation' || (runtime === 'auto' && !context.tx.worlds.some(isRealTime));
  const hasError = reports.some(({ findings }) => findings.some(isErrorFinding));
  const isWanted =
    runsStage(context.request, 'skipped-stacks') || onlyNew || reports.some(hasUnresolvedName);
  if (!isWanted || !predict || !isSimulated || !hasError) return { targets, reports };
  const { continueDeployment } = await import('./continue-deployment.ts');
  return continueDeployment(context, { targets, reports });
}

/** The stack that blocks others reports the errors that their templates show without a deployment. */
function addSkippedErrors(
  reports: readonly StackReport[],
  { planned, blockers }: StackRun,
): readonly StackReport[] {
  const isReported = (name: string) => reports.some(({ result }) => result.stackName === name);
  const skipped = planned.filter(
    ({ target: { stackName } }) => blockers.has(stackName) && !isReported(stackName),
  );
  const errors = skipped.flatMap((plan) => lintPlannedStack(plan)).filter(isErrorFinding);
  const failed = reports.findLast(({ result }) => !isDeployed(result));
  if (errors.length === 0 || failed === undefined) return reports;
  const models = skipped.map(({ target, compiled }) => [target.stackName, compiled.model] as const);
  const nestedModels = new Map([...(failed.nestedModels ?? []), ...models]);
  return reports.map((one) =>
    one === failed ? { ...one, findings: [...one.findings, ...errors], nestedModels } : one,
  );
}

/** CloudFormation rejects such a template before it validates any resource. */
function hasUnresolvedName({ findings }: StackReport): boolean {
  return findings.some(
    ({ code, message }) =>
      code === 'TEMPLATE-REFUSED' && message?.includes('Unresolved resource dependencies'),
  );
}

async function addPredictionsAndFixes(
  context: PredictedContext,
  before: Transaction,
  { after, targets, planned, done }: StackRun,
): Promise<readonly StackOutcome[]> {
  const realTime = done.find(({ world }) => isRealTime(world))?.world.kind;
  // A stack can use another one that is ahead.
  const isAnyAhead =
    done.some(({ settings }) => getAwsState(settings)) ||
    before.worlds.some((world) =>
      listRootStacks(world).some(({ stackId }) => getAwsState(world.settings[stackId])),
    );
  const finished = done.flatMap((outcome) => {
    const { ended, unchanged: stack, world } = outcome;
    return ended ?? (stack && isAnyAhead ? { stack, record: world.record } : []);
  });
  const copy = await prepareReplay(realTime, before, after, finished);
  const predicting = { ...context, inspectsOnlyFailures: realTime === undefined };
  const versions = isAnyAhead ? await import('./aws-versions.ts') : undefined;
  const { tx: start, targets: onAws } = (await versions?.returnToAws(
    context,
    forkTransaction(copy),
    targets,
  )) ?? { tx: copy, targets };
  const expected =
    (versions ? undefined : context.prediction) ??
    (await predictDeploy(predicting, start, onAws, 'aws', versions ? [] : planned));
  const predicted = versions?.judgeOnAws(done, expected) ?? addPredictions(done, expected);
  const explained = realTime ? predicted.map(explainLateCheckFailures) : predicted;
  if (savesAwsStates(context) && (realTime || versions || !explained.every(isStableEverywhere)))
    (await import('./aws-versions.ts')).saveAwsStates(
      context,
      { before, start },
      explained,
      expected,
    );
  const repeat = realTime || versions ? async () => expected : undefined;
  return addFixes(context, start, onAws, explained, repeat);
}

/** Resumes unfinished operations. Returns an outcome only if the command must stop. */
export async function resumePending(
  context: DeployContext,
  session: Session,
  runner: OperationRunner,
): Promise<Outcome | undefined> {
  const resumed = await runner.resume(session, () => false);
  if (!isAborted(runner)) return undefined;
  session.commit();
  const { world } = session;
  const reports = addConnectionLoss(resumed, runner.lost, world.kind);
  const settings = resumed[0] && getStackSettings(world, resumed[0].stack);
  const result = await buildDeployResult(context, [], reports, { worlds: [world], settings });
  const { interrupted } = runner;
  return { result: interrupted ? markInterrupted(result) : result, interrupted };
}

interface DeployRun extends Pick<ReportOptions, 'omit'> {
  /** The worlds in which the stacks ran. */
  readonly worlds: readonly World[];
  readonly settings?: Pick<StackSettings, 'seed' | 'timing'> | undefined;
  /** The failed dependency of each stack that has one. Absent if the deployment did not begin. */
  readonly blockers?: ReadonlyMap<string, string>;
}

export async function buildDeployResult(
  { tx, request, scenario, defaultRuntime, reused }: DeployContext,
  targets: readonly StackTarget[],
  reports: readonly StackReport[],
  { worlds, settings, omit = [], blockers }: DeployRun,
): Promise<ResultDocument> {
  const { ignore = [], failOn } = request;
  const options = { targets, worlds: tx.worlds, request, scenario, ignore, omit, reused };
  const completed = await completeFindings(reports, options);
  const summary = summarizeRuns(worlds, completed, defaultRuntime);
  const checklist = recordChecklist(
    reused?.targets ?? targets,
    completed,
    summary.runtime !== 'simulation',
    blockers,
  );
  const skippedStacks =
    blockers || targets.length > 1 ? listSkippedStacks(checklist, completed) : [];
  const { seed = 0, timing = 'local' } = settings ?? request;
  const result = buildResultDocument({
    ...summary,
    seed,
    timing,
    ...(failOn && { failOn }),
    skippedStacks,
  });
  return { ...result, checklist: maskNoEchoDeep(checklist), ...describeUncheckedFacts(scenario) };
}

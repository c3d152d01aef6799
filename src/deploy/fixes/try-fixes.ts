// Decides which stacks get fix trials, and what each trial deploys.

import type { Timing } from '../../aws/ecs/index.ts';
import { jsonEquals } from '../../base/common/index.ts';
import {
  canFailCheck,
  type Finding,
  identifyProblem,
  isErrorFinding,
} from '../../base/findings/index.ts';
import { parseTemplate } from '../../input/template/index.ts';
import { isStableEverywhere, type StackOutcome } from '../outcomes/stack-outcome.ts';
import { addSavedValues, type DeployContext } from '../planning/plan-stacks.ts';
import type { PredictedRun } from '../prediction/predict.ts';
import { createTrialRunner, type TrialRunner } from '../prediction/trial-runner.ts';
import { selectTrialStacks, type TrialBaseline } from '../prediction/trial-stacks.ts';
import type { StackTarget } from '../targets/targets.ts';
import type { Claim } from '../variants/budget.ts';
import { createVariants, matchBy, type Variants } from '../variants/variants.ts';
import type { Transaction } from '../workspace/transaction.ts';
import { listAttempts } from './attempts.ts';
import { hasSpelling, isFixableWarning } from './fixable.ts';
import { ATTEMPTS_MAX, type SearchOptions, searchFixes, suggestSameFix } from './search-fixes.ts';
import { type PassedTrial, repeatTrial } from './second-trial.ts';
import { filterByStack, isResultOf, type TrialRun } from './trial.ts';

const ATTEMPTS_PER_WARNING = 2;
/** Such a template can use a changed file at any depth. */
const READS_FILES = /AWS::(CloudFormation::Stack|Serverless::Application|Include)\b/;

interface FailedStack {
  readonly target: StackTarget;
  readonly findings: readonly Finding[];
  /** All stacks of the command. */
  readonly targets: readonly StackTarget[];
}

interface SharedTrial {
  readonly stacks: readonly StackTarget[];
  readonly timing: Timing;
  readonly texts: StackTarget['files']['changed'];
}

interface Baseline extends TrialBaseline {
  readonly stable: readonly StackTarget[];
  readonly run: TrialRunner;
  /** The trials of changes to other stacks' templates, which several stacks can propose. */
  readonly shared: Variants<SharedTrial, PredictedRun, Finding>;
}

/** The failing stacks share the attempt budget. The first stack with each cause has precedence. */
export async function addFixesToStacks(
  context: DeployContext,
  before: Transaction,
  all: readonly StackTarget[],
  done: readonly StackOutcome[],
): Promise<readonly StackOutcome[]> {
  // A skipped stack has no outcome to compare. A continued deployment reports only some of its stacks.
  const targets = before.worlds.some(({ continuation }) => continuation)
    ? all
    : all.filter((one) => done.some(({ result }) => isResultOf(one, result)));
  const findTarget = ({ result }: StackOutcome) => targets.find((one) => isResultOf(one, result));
  const baseline: Baseline = {
    before,
    targets,
    results: done.map(({ result }) => result),
    stable: done.filter(isStableEverywhere).flatMap((one) => findTarget(one) ?? []),
    ...createRunners(context, before, targets),
  };
  if (done.every(isStableEverywhere)) return addWarningFixes(context, baseline, done);
  const failing = done.filter((one) => isFixable(context, one));
  const causes = [...new Set(failing.map(identifyCause))].slice(0, ATTEMPTS_MAX);
  const firsts = new Map<string, { target: StackTarget; tried: Finding | undefined }>();
  let spare = ATTEMPTS_MAX - causes.length;
  const addFix = async (outcome: StackOutcome): Promise<readonly Finding[]> => {
    const { findings } = outcome;
    const [target, cause] = [findTarget(outcome), identifyCause(outcome)];
    if (target === undefined || !causes.includes(cause)) return findings;
    const search = ({ length }: readonly unknown[]) =>
      searchStack(
        context,
        baseline,
        { target, findings },
        {
          attempts: Math.ceil(ATTEMPTS_MAX / length),
          claim: { gain: 'repair', isNeeded: firsts.size === 0 },
        },
      );
    const first = firsts.get(cause);
    if (first === undefined) {
      const found = await search(causes);
      firsts.set(cause, {
        target,
        tried: found.find((one) => !findings.includes(one) && (one.fix ?? one.suggestedFix)),
      });
      return found;
    }
    // A trial of its own could not verify the fix for a copy either.
    const isFutile = first.tried?.suggestedFix && isCopy(first.target, target);
    if (first.tried && (isFutile || spare <= 0)) {
      const { parameters } = addSavedValues({ ...context, tx: before }, target);
      const toAttempts = (one: Finding) => listAttempts(one, target, parameters, targets);
      const suggested = await suggestSameFix(first.tried, findings, toAttempts);
      if (suggested) return suggested;
    }
    return spare-- > 0 ? search(failing) : findings;
  };
  const outcomes: StackOutcome[] = [];
  for (const one of done)
    outcomes.push(failing.includes(one) ? { ...one, findings: await addFix(one) } : one);
  return outcomes;
}

function identifyCause({ findings }: StackOutcome): string {
  const errors = findings.filter(isErrorFinding);
  return JSON.stringify(
    errors.map(({ code, remedies }) => [code, remedies?.map(({ edits }) => edits)]),
  );
}

function isCopy(a: StackTarget, b: StackTarget): boolean {
  return a.template.text === b.template.text && jsonEquals(a.parameters, b.parameters);
}

function isFixable(context: DeployContext, done: StackOutcome): boolean {
  return (
    !isStableEverywhere(done) &&
    done.findings.some((one) => one.remedies?.length || hasSpelling(context, one))
  );
}

/** Tries the candidates for warnings about stable stacks. All stacks must remain stable. */
async function addWarningFixes(
  context: DeployContext,
  baseline: Baseline,
  done: readonly StackOutcome[],
): Promise<readonly StackOutcome[]> {
  const { before, targets } = baseline;
  const all = done.flatMap(({ findings }) => findings);
  const fixes = new Map<Finding, Finding | undefined>();
  for (const warning of all
    .filter((one) => isFixableWarning(context, one))
    .slice(0, ATTEMPTS_MAX / ATTEMPTS_PER_WARNING)) {
    const owner = done.find(({ findings }) => findings.includes(warning));
    const target = targets.find((candidate) => owner && isResultOf(candidate, owner.result));
    if (target === undefined) continue;
    const count = (findings: readonly Finding[]): number =>
      findings.filter(({ code }) => code === warning.code).length;
    const listStacks = (changed: StackTarget) => replaceTarget(targets, target, changed);
    const run = async (changed: StackTarget): Promise<PredictedRun> => {
      const trial = await deployChange(baseline, [target, changed], 'aws');
      const { results, findings, affected } = trial;
      // The other stacks keep their warnings, even those that the trial does not show.
      const kept = done.flatMap((one) => (affected.has(one.result.stackName) ? [] : one.findings));
      const found = findings.filter(
        (a) => !kept.some((b) => identifyProblem(a) === identifyProblem(b)),
      );
      const isFixed =
        count([...kept, ...found]) < count(all) &&
        results.every(({ verdict }) => verdict === 'stable');
      const verdict = isFixed ? 'stable' : 'failed';
      const own = results.filter((result) => isResultOf(target, result));
      return {
        results: own.map((result) => ({ ...result, verdict })),
        findings: isFixed ? filterByStack(target, { results, findings }).findings : [],
      };
    };
    const { parameters } = addSavedValues({ ...context, tx: before }, target);
    const isHarmful = canFailCheck(warning);
    const claim: Claim = {
      gain: isHarmful ? 'repair' : 'warning',
      isNeeded: fixes.size === 0 && isHarmful,
    };
    const remedies = (warning.remedies ?? []).filter(({ succeedsIf }) => succeedsIf);
    const options = { attempts: ATTEMPTS_PER_WARNING, claim, parameters, before: all, targets };
    const repeat = (passed: PassedTrial) => repeatTrial(context, baseline, listStacks, passed);
    const [tried] = await searchFixes(target, [{ ...warning, remedies }], { run, repeat }, options);
    fixes.set(warning, tried);
  }
  const addFix = (finding: Finding): Finding => {
    const { fix, suggestedFix, data, hint } = fixes.get(finding) ?? {};
    return {
      ...finding,
      ...(hint !== undefined && { hint }),
      ...(fix && { fix }),
      ...(suggestedFix && { suggestedFix }),
      ...(data && { data }),
    };
  };
  return done.map((outcome) => ({ ...outcome, findings: outcome.findings.map(addFix) }));
}

/**
 * Applies each fix candidate in memory and simulates it with both local and AWS timing. If one
 * reveals another failure, their fixes are combined.
 *
 * @param before - The state before the deployment
 */
export function addVerifiedFix(
  context: DeployContext,
  before: Transaction,
  { targets, ...failed }: FailedStack,
): Promise<readonly Finding[]> {
  const runners = createRunners(context, before, targets);
  const baseline = { before, targets, results: [], stable: [], ...runners };
  return searchStack(context, baseline, failed, {});
}

function searchStack(
  context: DeployContext,
  baseline: Baseline,
  { target, findings }: Omit<FailedStack, 'targets'>,
  limits: Pick<SearchOptions, 'attempts' | 'claim'>,
): Promise<readonly Finding[]> {
  const { before, targets, stable } = baseline;
  const { timing = 'local' } = context.request;
  const { parameters } = addSavedValues({ ...context, tx: before }, target);
  const listStacks = (changed: StackTarget) => replaceTarget(targets, target, changed);
  const runWith = async (changed: StackTarget): Promise<TrialRun> => {
    const run = async (preset: Timing): Promise<TrialRun> => {
      const trial = await deployChange(baseline, [target, changed], preset);
      const harm = stable
        .map((one) => filterByStack(one, trial))
        .filter(({ results }) => results.some(({ verdict }) => verdict !== 'stable'))
        .flatMap((one) => one.findings)
        .find(isErrorFinding);
      return { ...filterByStack(target, trial), harm };
    };
    const local = await run(timing);
    if (timing === 'aws' || local.results.some(({ verdict }) => verdict !== 'stable')) return local;
    const onAws = await run('aws');
    return { ...onAws, harm: onAws.harm ?? local.harm };
  };
  const repeat = (passed: PassedTrial) => repeatTrial(context, baseline, listStacks, passed);
  return searchFixes(
    target,
    findings,
    { run: runWith, repeat },
    { ...limits, parameters, targets },
  );
}

/** Deploys the stacks that a change affects, with their dependencies. */
async function deployChange(
  baseline: Baseline,
  [target, changed]: readonly [StackTarget, StackTarget],
  timing: Timing,
): Promise<PredictedRun & { readonly affected: ReadonlySet<string> }> {
  const { targets, shared } = baseline;
  const stacks = replaceTarget(targets, target, changed);
  const isOtherFile = changed.files !== target.files;
  const subjects = targets
    .filter(
      (one, at) =>
        one === target ||
        one.template !== stacks[at]?.template ||
        (isOtherFile && READS_FILES.test(one.template.text)),
    )
    .map(({ stackName }) => stackName);
  const { affected, simulated } = selectTrialStacks(baseline, subjects, stacks);
  const run = isOtherFile
    ? (await shared.decide({ stacks: simulated, timing, texts: changed.files.changed })).run
    : await baseline.run(simulated, timing);
  return { ...run, affected };
}

function createRunners(
  context: DeployContext,
  before: Transaction,
  targets: readonly StackTarget[],
): Pick<Baseline, 'run' | 'shared'> {
  const run = createTrialRunner(context, before, targets);
  const shared = createVariants<SharedTrial, PredictedRun, Finding>({
    identify: ({ stacks, timing, texts }) => [
      JSON.stringify([timing, texts, stacks.map((one) => [one.stackName, one.parameters])]),
    ],
    simulate: ({ stacks, timing }) => run(stacks, timing),
    list: ({ findings }) => findings,
    isSame: matchBy(identifyProblem),
  });
  return { run, shared };
}

/** The changed stack can carry the new text of a template that other stacks use. */
function replaceTarget(
  targets: readonly StackTarget[],
  target: StackTarget,
  stack: StackTarget,
): readonly StackTarget[] {
  const { changed = {} } = stack.files;
  return targets.map((other) => {
    if (other === target) return stack;
    if (stack.files === target.files) return other;
    const { file } = other.template;
    const text = changed[file];
    if (text !== undefined) return { ...other, template: parseTemplate(text, file) };
    return { ...other, files: { ...other.files, changed: { ...other.files.changed, ...changed } } };
  });
}

import type { Timing } from '../../aws/ecs/index.ts';
import { toPointer, UserError } from '../../base/common/index.ts';
import { type Finding, hasWarningFix } from '../../base/findings/index.ts';
import { createUnifiedDiff, type Template } from '../../input/template/index.ts';
import {
  type Fix,
  getWorstVerdict,
  type StackResult,
  type Verdict,
} from '../../output/result/index.ts';
import { isStableEverywhere, type StackOutcome } from '../outcomes/stack-outcome.ts';
import { type DeployContext, resolveTarget } from '../planning/plan-stacks.ts';
import { type PredictedRun, predictDeploy } from '../prediction/predict.ts';
import type { StackTarget } from '../targets/targets.ts';
import type { Transaction } from '../workspace/transaction.ts';
import {
  type Attempt,
  applyEdits,
  combineAttempts,
  listAttempts,
  revealsNewFailure,
} from './attempts.ts';
import { findRemainingProblem } from './caveats.ts';
import type { FixChange } from './value-sources.ts';

/** Maximum number of fix candidates to simulate per command. */
const ATTEMPTS_MAX = 12;
const ATTEMPTS_PER_WARNING = 2;

interface FailedStack {
  readonly target: StackTarget;
  readonly findings: readonly Finding[];
  /** All stacks of the command. */
  readonly targets: readonly StackTarget[];
  readonly attempts?: number;
}

/** Each attempt deploys all stacks, so the failing stacks share the attempt budget. */
export async function addFixesToStacks(
  context: DeployContext,
  before: Transaction,
  targets: readonly StackTarget[],
  done: readonly StackOutcome[],
): Promise<readonly StackOutcome[]> {
  if (done.every(isStableEverywhere)) return addWarningFixes(context, before, targets, done);
  const failing = done.filter(isFixable).slice(0, ATTEMPTS_MAX);
  const attempts = Math.ceil(ATTEMPTS_MAX / failing.length);
  const outcomes: StackOutcome[] = [];
  for (const outcome of done) {
    const target = targets.find((candidate) => isResultOf(candidate, outcome.result));
    if (target === undefined || !failing.includes(outcome)) {
      outcomes.push(outcome);
      continue;
    }
    const failed = { target, findings: outcome.findings, targets, attempts };
    outcomes.push({ ...outcome, findings: await addVerifiedFix(context, before, failed) });
  }
  return outcomes;
}

function isFixable(done: StackOutcome): boolean {
  return !isStableEverywhere(done) && done.findings.some(({ remedies }) => remedies?.length);
}

/** Tries the candidates for warnings about stable stacks. All stacks must remain stable. */
async function addWarningFixes(
  context: DeployContext,
  before: Transaction,
  targets: readonly StackTarget[],
  done: readonly StackOutcome[],
): Promise<readonly StackOutcome[]> {
  const all = done.flatMap(({ findings }) => findings);
  const fixes = new Map<Finding, Finding | undefined>();
  for (const warning of all.filter(hasWarningFix).slice(0, ATTEMPTS_MAX / ATTEMPTS_PER_WARNING)) {
    const owner = done.find(({ findings }) => findings.includes(warning));
    const target = targets.find((candidate) => owner && isResultOf(candidate, owner.result));
    if (target === undefined) continue;
    const count = (findings: readonly Finding[]): number =>
      findings.filter(({ code }) => code === warning.code).length;
    const run = async (changed: StackTarget): Promise<PredictedRun> => {
      const stacks = targets.map((candidate) => (candidate === target ? changed : candidate));
      const { results, findings } = await predictDeploy(context, before, stacks, 'aws');
      const isFixed =
        count(findings) < count(all) && results.every(({ verdict }) => verdict === 'stable');
      const verdict = isFixed ? 'stable' : 'failed';
      const own = results.filter((result) => isResultOf(target, result));
      return {
        results: own.map((result) => ({ ...result, verdict })),
        findings: isFixed ? filterByStack(target, { results, findings }).findings : [],
      };
    };
    const { parameters } = resolveTarget({ ...context, tx: before }, target);
    const remedies = (warning.remedies ?? []).filter(({ succeedsIf }) => succeedsIf);
    const options = { attempts: ATTEMPTS_PER_WARNING, parameters, before: all };
    fixes.set(warning, (await searchFixes(target, [{ ...warning, remedies }], run, options))[0]);
  }
  const addFix = (finding: Finding): Finding => {
    const { fix, suggestedFix } = fixes.get(finding) ?? {};
    return { ...finding, ...(fix && { fix }), ...(suggestedFix && { suggestedFix }) };
  };
  return done.map((outcome) => ({ ...outcome, findings: outcome.findings.map(addFix) }));
}

/** Another region can have a stack with the same name. */
function isResultOf({ stackName, place }: StackTarget, result: StackResult): boolean {
  const there = `:${place.region}:${place.accountId}:stack/`;
  return result.stackName === stackName && result.stackId?.includes(there) !== false;
}

/**
 * Applies each fix candidate in memory and simulates it with both local and AWS timing. If one
 * reveals another failure, their fixes are combined.
 *
 * @param before - The state before the deployment
 */
export async function addVerifiedFix(
  context: DeployContext,
  before: Transaction,
  { target, findings, targets, attempts }: FailedStack,
): Promise<readonly Finding[]> {
  const { timing = 'local' } = context.request;
  const { parameters } = resolveTarget({ ...context, tx: before }, target);
  const runWith = async (changed: StackTarget) => {
    const all = targets.map((candidate) => (candidate === target ? changed : candidate));
    const run = async (preset: Timing) =>
      filterByStack(target, await predictDeploy(context, before, all, preset));
    const local = await run(timing);
    const isStable = local.results.every(({ verdict }) => verdict === 'stable');
    return !isStable || timing === 'aws' ? local : run('aws');
  };
  return searchFixes(target, findings, runWith, { attempts, parameters });
}

/** Includes nested stacks, which follow their parent in the results. */
function filterByStack(target: StackTarget, { results, findings }: PredictedRun): PredictedRun {
  const family = new Set<string | null>();
  const own = results.filter((result) => {
    const isOwn =
      isResultOf(target, result) || (result.parent !== null && family.has(result.parent));
    if (isOwn) family.add(result.stackId);
    return isOwn;
  });
  const names = new Set(own.map((result) => result.stackName));
  return {
    results: own,
    findings: findings.filter((finding) => names.has(finding.stackName ?? '')),
  };
}

/**
 * Tries fix candidates with a custom `run`, until one is verified. Otherwise suggests the first
 * that stabilized the stack.
 *
 * @param options - `parameters` are the stack's effective values, and `before` are all findings of
 * the unchanged stack
 */
export async function searchFixes(
  target: StackTarget,
  findings: readonly Finding[],
  run: (changed: StackTarget) => Promise<PredictedRun>,
  { attempts = ATTEMPTS_MAX, parameters = target.parameters, before = findings } = {},
): Promise<readonly Finding[]> {
  const toAttempts = (finding: Finding) => listAttempts(finding, target, parameters);
  // A candidate with a caveat cannot be verified, so it must not use up the attempts.
  const queue = findings
    .flatMap(toAttempts)
    .toSorted((a, b) => Number(a.caveat !== undefined) - Number(b.caveat !== undefined));
  let suggested: readonly Finding[] | undefined;
  let left = attempts;
  for (const attempt of queue) {
    if (suggested !== undefined && attempt.caveat !== undefined) continue;
    if (left-- === 0) break;
    const changed = await applyEdits(attempt);
    if (changed === undefined) continue;
    const outcome = await runAttempt(() => run(applyChange(target, changed, attempt)));
    const extend = (problems: readonly Finding[]) =>
      queue.push(
        ...problems
          .flatMap(toAttempts)
          .filter((candidate) => revealsNewFailure(attempt, candidate))
          .map((candidate) => combineAttempts(attempt, candidate)),
      );
    if (outcome.verdict !== 'stable') {
      extend(outcome.findings);
      continue;
    }
    const remaining = findRemainingProblem({
      fixed: [attempt.finding, ...attempt.revealed],
      before,
      after: outcome.findings,
      body: changed.body,
      changed: attempt.changed,
    });
    const reason = remaining
      ? `the changed stack has the ${remaining.severity} "${remaining.title}"`
      : attempt.caveat;
    const fix = await toFix(changed, attempt, outcome);
    const added = reason === undefined ? { fix } : { suggestedFix: { ...fix, reason } };
    const result = findings.map((one) => (one === attempt.finding ? { ...one, ...added } : one));
    if (reason === undefined) return result;
    suggested ??= result;
    if (remaining !== undefined) extend([remaining]);
  }
  return suggested ?? findings;
}

function applyChange(
  target: StackTarget,
  changed: Template,
  { parameters }: FixChange,
): StackTarget {
  const input = { ...target, parameters: { ...target.parameters, ...parameters } };
  if (changed.file === target.template.file) return { ...input, template: changed };
  return {
    ...input,
    files: { ...target.files, changed: { ...target.files.changed, [changed.file]: changed.text } },
  };
}

interface AttemptOutcome {
  readonly verdict: Verdict;
  readonly status: string | null;
  readonly findings: readonly Finding[];
}

async function runAttempt(run: () => Promise<PredictedRun>): Promise<AttemptOutcome> {
  try {
    const { results, findings } = await run();
    const verdict = getWorstVerdict(results.map((result) => result.verdict));
    return { verdict, status: results[0]?.status ?? null, findings };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { verdict: 'invalid', status: null, findings: [] };
  }
}

async function toFix(
  changed: Template,
  { finding, template, summary, edits, parameters }: Attempt,
  { verdict, status }: AttemptOutcome,
): Promise<Fix> {
  const isOtherFile = finding.where !== null && finding.where.file !== template.file;
  return {
    summary,
    patch: edits.map(({ path, value }) => ({ op: 'add', path: toPointer(path), value })),
    diff: edits.length === 0 ? '' : await createUnifiedDiff(template.text, changed.text),
    ...(edits.length > 0 && isOtherFile && { file: template.file }),
    ...(Object.keys(parameters).length > 0 && { parameters }),
    tried: { verdict, status },
  };
}

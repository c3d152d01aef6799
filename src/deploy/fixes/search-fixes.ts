// Chooses among the fix candidates of one stack.

import { isDeepStrictEqual } from 'node:util';
import { computeDigest, toPointer } from '../../base/common/index.ts';
import {
  type Finding,
  findSpelling,
  hasTrait,
  identifyProblem,
} from '../../base/findings/index.ts';
import {
  createUnifiedDiff,
  holdsSecret,
  listTextEdits,
  type Template,
} from '../../input/template/index.ts';
import type { Fix } from '../../output/result/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { type Claim, noteLimit, spend } from '../variants/budget.ts';
import { createVariants, matchBy } from '../variants/variants.ts';
import {
  type Attempt,
  applyEdits,
  combineAlike,
  combineAttempts,
  isAlike,
  joinSpellings,
  listAttempts,
  revealsNewFailure,
} from './attempts.ts';
import { findRemainingProblem } from './caveats.ts';
import { findDiffTarget } from './diff-target.ts';
import { stacksOfFix } from './fixable.ts';
import { changesRulePort } from './review.ts';
import type { PassedTrial } from './second-trial.ts';
import { runTrial, type TrialOutcome, type TrialRun } from './trial.ts';
import type { FixChange } from './value-sources.ts';

/** Maximum number of fix candidates to simulate per command. */
export const ATTEMPTS_MAX = 12;
/** With more alternatives to a fix, it counts as a choice without their trials. */
const RIVALS_MAX = 4;

/** The deployments that verify a change. */
interface Trials {
  run(changed: StackTarget): Promise<TrialRun>;
  /** Tries a change that passed under other circumstances, and returns why it is not verified. */
  repeat(passed: PassedTrial): Promise<string | undefined>;
}

interface Changed {
  readonly changed: Template;
  readonly stack: StackTarget;
  readonly outcome: TrialOutcome;
}

export interface SearchOptions {
  readonly attempts?: number | undefined;
  /** For the first candidate. The others need room in the budget. */
  readonly claim?: Claim;
  /** The stack's effective values. */
  readonly parameters?: StackTarget['parameters'];
  /** All findings of the unchanged stack. */
  readonly before?: readonly Finding[];
  /** The stacks whose templates a fix can change. */
  readonly targets?: readonly StackTarget[];
}

/**
 * Tries fix candidates with custom trials, until one is verified. Otherwise suggests the first
 * that stabilized the stack.
 */
export async function searchFixes(
  target: StackTarget,
  findings: readonly Finding[],
  { run, repeat }: Trials,
  {
    attempts = ATTEMPTS_MAX,
    claim = { gain: 'repair', isNeeded: true },
    parameters = target.parameters,
    before = findings,
    targets = [target],
  }: SearchOptions = {},
): Promise<readonly Finding[]> {
  const toAttempts = (finding: Finding) => listAttempts(finding, target, parameters, targets);
  // A candidate with a caveat cannot be verified, so it must not use up the attempts.
  const queue = joinSpellings(findings.flatMap(toAttempts)).toSorted(
    (a, b) => Number(a.caveat !== undefined) - Number(b.caveat !== undefined),
  );
  const variants = createVariants<Attempt, Changed | undefined, Finding>({
    identify: (attempt) => [attempt],
    async simulate(attempt) {
      const changed = await applyEdits(attempt);
      if (changed === undefined) return undefined;
      const stack = applyChange(target, changed, attempt);
      return { changed, stack, outcome: await runTrial(stack, () => run(stack)) };
    },
    list: (one) => one?.outcome.findings ?? [],
    isSame: matchBy(identifyProblem),
  });
  const tryAttempt = async (attempt: Attempt, isNeeded = true) => {
    const tried = await variants.explore(attempt, before, { ...claim, isNeeded });
    if (tried?.run === undefined) return tried && 'unusable';
    const remaining = findRemainingProblem({
      fixed: [attempt.finding, ...attempt.revealed],
      before,
      after: tried.run.outcome.findings,
      came: tried.came,
      body: tried.run.changed.body,
      changed: attempt.changed,
    });
    return { ...tried.run, remaining };
  };
  let suggested: readonly Finding[] | undefined;
  let isCauseRemoved = false;
  let left = attempts;
  const joined: Attempt[] = [];
  for (const attempt of queue) {
    if (isCauseRemoved && attempt.caveat !== undefined) continue;
    if (joined.some((one) => isAlike(one, attempt))) continue;
    if (left-- === 0) break;
    const tried = await tryAttempt(attempt, claim.isNeeded === true && attempt === queue[0]);
    if (tried === undefined)
      return (
        suggested ??
        findings.map((one) => (one === attempt.finding ? noteLimit(one, 'a fix') : one))
      );
    if (tried === 'unusable') continue;
    const { changed, stack, outcome, remaining } = tried;
    const extend = (problems: readonly Finding[]): void => {
      const next = problems.flatMap(toAttempts).filter((one) => revealsNewFailure(attempt, one));
      const joint = combineAlike(attempt, next);
      if (joint) joined.push(attempt);
      const others = next.filter(({ finding }) => !joint?.revealed.includes(finding));
      queue.push(...(joint ? [joint] : []), ...others.map((one) => combineAttempts(attempt, one)));
    };
    if (outcome.verdict !== 'stable') {
      extend(outcome.findings);
      continue;
    }
    const caveat = remaining
      ? `the changed stack has the ${remaining.severity} "${remaining.title}"`
      : (describeHarm(outcome) ?? attempt.caveat ?? describeReplacement(attempt, outcome));
    const choice =
      caveat === undefined ? await describeChoice(attempt, queue, tryAttempt) : undefined;
    // A corrected word contains no generated ID, so it needs no second trial.
    const isPortable = attempt.corrections && attempt.edits.length === 0;
    const reason =
      caveat ??
      choice ??
      (isPortable
        ? undefined
        : await spend(() => repeat({ attempt, original: target, changed: stack, outcome })));
    const added = await toOffer(changed, attempt, outcome, reason);
    const result = addOffer(findings, attempt, added, outcome.harm ? [outcome.harm.stackName] : []);
    if (reason === undefined || choice !== undefined) return result;
    const removesCause = remaining?.code !== attempt.finding.code;
    const isFutile = !removesCause && isSameProblem(remaining, attempt.finding);
    if (!isFutile && (suggested === undefined || (removesCause && !isCauseRemoved)))
      suggested = result;
    isCauseRemoved ||= removesCause;
    if (remaining !== undefined) extend([remaining]);
  }
  return suggested ?? findings;
}

/**
 * Suggests the change that helped another stack, if it is also a candidate for this one.
 *
 * @param tried - The other stack's finding, with its fix
 */
export async function suggestSameFix(
  tried: Finding,
  findings: readonly Finding[],
  toAttempts: (finding: Finding) => readonly Attempt[],
): Promise<readonly Finding[] | undefined> {
  const fix = tried.fix ?? tried.suggestedFix;
  const attempt = findings
    .flatMap(toAttempts)
    .find((one) =>
      isDeepStrictEqual([toPatch(one), one.parameters], [fix?.patch, fix?.parameters ?? {}]),
    );
  const changed = attempt && (await applyEdits(attempt));
  if (!fix || !attempt || !changed || findSpelling(tried) !== findSpelling(attempt.finding))
    return undefined;
  const reasons = [
    tried.suggestedFix?.reason,
    attempt.caveat,
    `it was tried only in stack ${tried.stackName}`,
  ];
  const reason = [...new Set(reasons)].filter(Boolean).join(', and ');
  const added = await toOffer(changed, attempt, fix.tried, reason);
  return addOffer(findings, attempt, added, [...(stacksOfFix.read(tried) ?? []), tried.stackName]);
}

function addOffer(
  findings: readonly Finding[],
  { finding }: Attempt,
  offer: Pick<Finding, 'fix' | 'suggestedFix'>,
  fixStacks: readonly string[],
): readonly Finding[] {
  const data = fixStacks.length > 0 && stacksOfFix.attach(fixStacks, finding);
  return findings.map((one) => (one === finding ? { ...one, ...offer, ...data } : one));
}

function describeHarm({ harm }: TrialOutcome): string | undefined {
  return harm && `stack ${harm.stackName} then has the error "${harm.title}"`;
}

function describeReplacement(
  { changed, edits, corrections = [] }: Attempt,
  { replaced, deleted = [], findings }: TrialOutcome,
): string | undefined {
  if (changesRulePort(edits) && findings.some(({ code }) => hasTrait(code, 'interrupts')))
    return 'the running tasks may need the old port';
  // If a deployed resource has the unknown name, the mistake can be in its new logical ID.
  const id =
    replaced.find((one) => changed.includes(one)) ??
    deleted.find((one) => corrections.some(({ before }) => before === one));
  return id && `the update then replaces the deployed resource ${id}`;
}

/** A trial cannot tell which candidate is meant if a later one passes too. */
async function describeChoice(
  attempt: Attempt,
  queue: readonly Attempt[],
  tryAttempt: (
    rival: Attempt,
  ) => Promise<{ outcome: TrialOutcome; remaining: Finding | undefined } | 'unusable' | undefined>,
): Promise<string | undefined> {
  const { choice, finding, summary } = attempt;
  if (choice === '') return undefined;
  const rivals = queue
    .slice(queue.indexOf(attempt))
    .filter((one) => one.finding === finding && one.choice === choice && one.summary !== summary);
  for (const [index, rival] of rivals.entries()) {
    const reason = `it is one of several candidates, and another is "${rival.summary}"`;
    if (index === RIVALS_MAX) return reason;
    const tried = await tryAttempt(rival);
    if (typeof tried !== 'object') continue;
    if (tried.outcome.verdict === 'stable' && !(tried.remaining ?? tried.outcome.harm))
      return reason;
  }
  return undefined;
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

/** @param reason - Why the fix is only a suggestion */
async function toOffer(
  changed: Template,
  attempt: Attempt,
  tried: Fix['tried'],
  reason: string | undefined,
): Promise<Pick<Finding, 'fix' | 'suggestedFix'>> {
  const fix = await toFix(changed, attempt, tried);
  // A program would write a mask to the template, so the whole patch is omitted.
  if (attempt.edits.some(({ path, value }) => holdsSecret(changed.body, path, value)))
    return {
      suggestedFix: { ...fix, patch: [], reason: reason ?? 'its patch would show a password' },
    };
  return reason === undefined ? { fix } : { suggestedFix: { ...fix, reason } };
}

function toPatch({ edits }: Pick<Attempt, 'edits'>): Fix['patch'] {
  return edits.map(({ path, value }) => ({ op: 'add', path: toPointer(path), value }));
}

async function toFix(
  changed: Template,
  { finding, template, summary, edits, parameters, corrections }: Attempt,
  { verdict, status }: Fix['tried'],
): Promise<Fix> {
  const isOtherFile = finding.where !== null && finding.where.file !== template.file;
  return {
    summary,
    // A patch cannot rename a key.
    patch: corrections ? [] : toPatch({ edits }),
    diff:
      changed === template
        ? ''
        : await createUnifiedDiff(template, changed, findDiffTarget(template)),
    ...(corrections && {
      textEdits: await listTextEdits(template.text, changed.text),
      textDigest: computeDigest('sha256', template.text),
    }),
    ...(changed !== template && isOtherFile && { file: template.file }),
    ...(Object.keys(parameters).length > 0 && { parameters }),
    tried: { verdict, status },
  };
}

function isSameProblem(a: Finding, b: Finding): boolean {
  const toEdits = ({ remedies = [] }: Finding) => remedies.map(({ edits }) => edits);
  return identifyProblem(a) === identifyProblem(b) && isDeepStrictEqual(toEdits(a), toEdits(b));
}

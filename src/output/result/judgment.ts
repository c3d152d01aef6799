// Derives each stack's verdict from how its operation ended and from its findings.

import { type Fix, getPolicy, isFindingCode, type Verdict } from '../../base/findings/index.ts';
import { getCombinedVerdict, getWorstVerdict } from './build.ts';
import type { FindingResult, ResultDocument, StackResult, WatchResult } from './document.ts';

/** A finding as far as it can affect a verdict. A suppressed one has no severity. */
export type JudgedFinding = Pick<FindingResult, 'code' | 'stackName'> &
  Partial<
    Pick<FindingResult, 'severity' | 'logicalId' | 'introduced' | 'accepted' | 'keepsVerdict'>
  >;

interface Judgment {
  readonly verdict: Verdict;
  /** The errors, and the findings that leave the outcome open. */
  readonly causes: readonly JudgedFinding[];
}

type Facts = Pick<ResultDocument, 'stacks' | 'diagnosis' | 'suppressed'>;

/** Whether AWS refuses a root stack because the request has no value for a parameter. */
export function lacksParameterValues({ parent, failure }: StackResult): boolean {
  return (
    !parent &&
    failure?.logicalId === '<stack>' &&
    /^Parameters: \[.*\] must have values$/.test(failure.reason)
  );
}

/**
 * A success stands unless a finding leaves it open. So does a failure, which also stands if any
 * error proves it.
 *
 * @param observed - how the operation ended, locally or in the AWS prediction
 */
export function judgeStack(observed: Verdict, findings: readonly JudgedFinding[]): Judgment {
  const causes = findings.filter(isCause);
  const open = causes.map(findOpenOutcome);
  const isProven = open.includes(undefined);
  const isOpen =
    observed === 'stable' ? open.includes('success') : open.includes('failure') && !isProven;
  return { verdict: isOpen ? 'undetermined' : observed, causes };
}

export function isCause(finding: JudgedFinding): boolean {
  return finding.severity === 'error' || findOpenOutcome(finding) !== undefined;
}

function findOpenOutcome({
  code,
  severity,
  keepsVerdict,
}: JudgedFinding): 'success' | 'failure' | undefined {
  if (severity === 'note' || keepsVerdict || !isFindingCode(code)) return undefined;
  const { leavesOpen, isAcceptable } = getPolicy({ code });
  return severity === undefined && isAcceptable ? undefined : leavesOpen;
}

/** Sets every verdict of a result. Call it again after adding findings or removing stacks. */
export function judgeResult({
  schemaVersion,
  ...result
}: Omit<ResultDocument, 'verdict' | 'localVerdict'>): ResultDocument {
  // A deployment on AWS had its real values and resources, so nothing leaves its outcome open.
  const stacks = result.runtime.kind === 'aws' ? result.stacks : judgeStacks(result);
  // What an interrupted command did not get to could have failed.
  const best = result.interrupted ? 'undetermined' : 'stable';
  const isComplete = stacks.length > 0 && result.skippedStacks === undefined;
  const verdicts = {
    verdict: getWorstVerdict([best, ...stacks.map(getCombinedVerdict)]),
    localVerdict: getWorstVerdict([
      isComplete ? 'stable' : best,
      ...stacks.map((one) => one.verdict),
    ]),
  };
  const { proof, ...unproven } = result;
  const fields = verdicts.verdict === 'stable' ? result : unproven;
  // The verdicts are the first fields of the document, and replace any earlier ones.
  return Object.assign({ schemaVersion }, verdicts, fields, verdicts, { stacks });
}

/**
 * Records a failure that the local operation does not show: the new version of a service does not
 * start, or the role that deploys is denied.
 *
 * @param otherwise - The verdict if the operation itself did not fail
 */
export function markFailedStart(stack: StackResult, otherwise: Verdict): StackResult {
  const { verdict, failure, onAws } = stack;
  if (verdict !== 'stable' && verdict !== 'undetermined') return stack;
  if (failure === null) return { ...stack, verdict: otherwise };
  const observed = failure.hang ? 'would-hang' : 'failed';
  return { ...stack, verdict: observed, ...(onAws && { onAws: { ...onAws, verdict: observed } }) };
}

/** Records that a service of a complete stack has neither passed its watch nor certainly failed it. */
export function markUnproven(stack: StackResult): StackResult {
  return stack.verdict === 'stable' ? { ...stack, verdict: 'undetermined' } : stack;
}

/** Records that an operation has failed for a cause that AWS would not have. */
export function markLocalFailure(stack: StackResult): StackResult {
  return { ...stack, verdict: 'undetermined' };
}

/** Returns the verdict of an environment from its judged stacks. */
export function judgeEnvironment(stacks: readonly StackResult[]): Pick<ResultDocument, 'verdict'> {
  return { verdict: getWorstVerdict(['stable', ...stacks.map(getCombinedVerdict)]) };
}

/** Returns the outcome of a finding's stack in a trial. An unaffected environment has no stacks there. */
export function judgeTrial(finding: FindingResult, trial: ResultDocument): Fix['tried'] {
  const owner = findOwningStack(finding, trial.stacks);
  const stack = trial.stacks.find(({ stackName }) => stackName === owner);
  return {
    verdict: stack ? getCombinedVerdict(stack) : trial.verdict,
    status: stack?.status ?? null,
    ...(stack?.status === 'CREATE_COMPLETE' && stack.operation !== 'CREATE' && { unchanged: true }),
    ...(trial.project?.unaffectedStacks?.includes(owner) && { unchanged: true }),
  };
}

export function hasJudgment(
  { services, appRunnerServices = [] }: StackResult,
  judgment: WatchResult['judgment'],
): boolean {
  return [...services, ...appRunnerServices].some((one) => one.judgment === judgment);
}

function judgeStacks(result: Facts): readonly StackResult[] {
  return [...mapCauses(result)].map(([stack, causes]): StackResult => {
    const { onAws, baseVerdict } = stack;
    // The entry of a base stands for an update that was not tried.
    if (baseVerdict !== undefined) return { ...stack, verdict: 'undetermined' };
    // A service that is not proven leaves the outcome open even if no finding says so.
    const isUnproven =
      hasJudgment(stack, 'undetermined') &&
      ![...causes, ...(result.suppressed ?? [])].some(
        ({ stackName }) => stackName === stack.stackName,
      );
    return {
      ...stack,
      verdict: judgeStack((isUnproven ? markUnproven(stack) : stack).verdict, causes).verdict,
      ...(onAws && { onAws: { ...onAws, verdict: judgeStack(onAws.verdict, causes).verdict } }),
    };
  });
}

/**
 * Gives each stack its own causes and those of its nested stacks. A nested stack that failed without
 * a cause was canceled or rolled back with its parent, and has the parent's causes.
 */
export function mapCauses({
  stacks,
  diagnosis,
  suppressed = [],
}: Facts): ReadonlyMap<StackResult, readonly JudgedFinding[]> {
  const all = [...diagnosis, ...suppressed]
    .filter(isCause)
    .map((one): JudgedFinding => ({ ...one, stackName: findOwningStack(one, stacks) }));
  const causes = new Map(stacks.map((stack) => [stack, all.filter((one) => isAbout(one, stack))]));
  const pairs = stacks.flatMap((child, index) => {
    if (child.parent === null) return [];
    const parent = stacks.findLast(
      (one, at) => at < index && (one.stackId ?? one.stackName) === child.parent,
    );
    return parent ? { child, own: causes.get(child) ?? [], above: causes.get(parent) ?? [] } : [];
  });
  for (const { own, above } of pairs.toReversed()) above.push(...own);
  for (const { child, own, above } of pairs)
    if (own.length === 0 && getCombinedVerdict(child) !== 'stable') own.push(...above);
  return causes;
}

function isAbout({ code, stackName }: JudgedFinding, stack: StackResult): boolean {
  if (code === 'FACTS-UNREAD') return true; // Every stack can depend on the account.
  if (code === 'NOT-SIMULATED' && stack.operation === null) return false; // It was only validated.
  return stackName === stack.stackName;
}

/**
 * Names the stack that answers for a finding. A nested stack that was rejected is not among the
 * stacks of a result, and its name starts with that of its parent.
 */
export function findOwningStack(
  { stackName }: { readonly stackName: string },
  stacks: readonly { readonly stackName: string }[],
): string {
  const names = stacks.map((stack) => stack.stackName);
  const candidates = names.filter((name) => `${stackName}-`.startsWith(`${name}-`));
  return candidates.sort((a, b) => b.length - a.length)[0] ?? stackName;
}

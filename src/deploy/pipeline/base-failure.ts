import { isGuess } from '../../base/common/index.ts';
import { assignToStack, hasTrait, identifySubject } from '../../base/findings/index.ts';
import {
  type FindingResult,
  findOwningStack,
  getCombinedVerdict,
  isNewFault,
  isUnsupported,
  isUpdateCost,
  judgeResult,
  type ResultDocument,
  type StackResult,
  toFindingResult,
} from '../../output/result/index.ts';
import { markInterrupted } from '../documents/result-document.ts';
import { isDeployed } from '../outcomes/stack-outcome.ts';
import type { Outcome } from '../requests/index.ts';
import { type BaseRun, markAge } from './new-findings.ts';

/** Why some stacks of a base cannot be updated. */
export interface InvalidBase {
  readonly stackNames: readonly string[];
  readonly result: ResultDocument;
  /** For an app: whether its failure is its own, and not one of this machine. Absent if that is unknown. */
  readonly failsOnAws?: boolean | undefined;
}

/** Whether AWS, or the team's own tools, would refuse the base too. Undefined if that is unknown. */
export function failsOnAws({
  result,
  stackNames,
  failsOnAws: known,
}: InvalidBase): boolean | undefined {
  if (known !== undefined) return known;
  if (result.stacks.some((one) => stackNames.includes(one.stackName) && isUnsupported(one)))
    return false;
  const isCertain = ({ severity, code, restsOn = [] }: FindingResult): boolean =>
    severity === 'error' && !hasTrait(code, 'unread-input') && !restsOn.some(isGuess);
  return result.diagnosis.some(isCertain) || undefined;
}

/** Names the root stacks of a base that do not exist with all their nested stacks. */
export function listInvalidStacks({ stacks }: ResultDocument): readonly string[] {
  const isComplete = (stack: StackResult): boolean =>
    exists(stack) &&
    stacks.filter(({ parent }) => parent === (stack.stackId ?? stack.stackName)).every(isComplete);
  return stacks.flatMap((one) => (one.parent === null && !isComplete(one) ? one.stackName : []));
}

function exists(stack: StackResult): boolean {
  return stack.status === 'CREATE_COMPLETE' || isDeployed(stack);
}

/** Lists the root stacks that keep their earlier version on AWS, each with its own findings. */
export function listFailedUpdates(result: ResultDocument): readonly InvalidBase[] {
  const roots = result.stacks.filter(({ parent }) => parent === null);
  return roots.filter(isLeftUnchanged).map(({ stackName }) => ({
    stackNames: [stackName],
    result: {
      ...result,
      diagnosis: result.diagnosis.filter((one) => findOwningStack(one, roots) === stackName),
    },
  }));
}

/** An error can also be about a stack that was updated, and then does not work. */
function isLeftUnchanged(stack: StackResult): boolean {
  if (!['invalid', 'failed', 'would-hang'].includes(getCombinedVerdict(stack))) return false;
  if (stack.operation === null) return stack.failure !== null;
  return !/^(CREATE|UPDATE)_COMPLETE/.test((stack.onAws ?? stack).status ?? '');
}

/**
 * Selects the faults of the commits that never deployed, for which the change is not to blame. Data
 * loss and downtime are not among them, because the change sets those off.
 *
 * @param updates - From the deployed versions to the named base
 * @param direct - From the named base to the change. A fault that is new there belongs to the change
 */
export function selectInheritedFaults(
  updates: readonly Outcome[],
  direct: Outcome,
): readonly BaseRun[] {
  const { diagnosis, stacks } = direct.result;
  const own = diagnosis.filter(isNewFault).map((one) => identifySubject(one, stacks));
  return updates.map(({ result }) => ({
    stacks: result.stacks,
    diagnosis: result.diagnosis
      .filter((one) => !isUpdateCost(one) && !own.includes(identifySubject(one, result.stacks)))
      // The update of the base has repeated the request, as that of the change does.
      .map(({ firstCreationOnly, ...fault }) => fault),
  }));
}

/** Turns the outcome of the base into that of an update that was never tried. */
export function buildBaseFailure(
  { result, interrupted }: Outcome,
  target: string,
  instruction = 'Correct the base or its inputs (--base-parameters), or replace --base with --ephemeral to check the new version alone.',
): Outcome {
  const { suppressed, failedOnWarnings, checklist, ...document } = result;
  // An interrupt says nothing about the base, and its stacks are not those of the change.
  if (interrupted)
    return { interrupted, result: markInterrupted({ ...document, stacks: [], diagnosis: [] }) };
  const failed = result.stacks.filter((stack) => !exists(stack));
  const stacks = (failed.length > 0 ? failed : result.stacks).map((stack): StackResult => {
    const { onAws, ...local } = stack;
    return { ...local, baseVerdict: getCombinedVerdict(stack) };
  });
  const finding = assignToStack(
    {
      code: 'BASE-FAILED',
      severity: 'error',
      logicalId: null,
      title: `The base ${formatTarget(target)} did not deploy, so the update was not tried`,
      where: null,
      evidence: [],
      hint: `The other errors are in the base, not in the change. ${instruction}`,
    },
    stacks[0]?.stackName ?? '',
  );
  // A fix would edit the base, which is not the user's working copy.
  const errors = result.diagnosis
    .filter(({ severity }) => severity === 'error')
    .map(({ fix, suggestedFix, ...error }) => error);
  return {
    interrupted,
    result: judgeResult({
      ...document,
      stacks,
      diagnosis: [toFindingResult(finding), ...errors],
      base: { target, deployed: false },
    }),
  };
}

/** Restates the warning of `createBaseWarning` for a stack whose update has run after all. */
export function describePartialUpdate(warning: FindingResult, target: string): FindingResult {
  return {
    ...warning,
    title: `AWS rejects the base ${formatTarget(target)}, so the update was simulated without the rejected parts`,
    hint: 'Correct the old error. Until then, AWS rejects every update of this stack.',
  };
}

/** Says that a stack was created, because its base, or one that it needs, could not be deployed. */
export function createBaseWarning(
  stackName: string,
  invalid: readonly InvalidBase[],
  target: string,
): FindingResult {
  const own = invalid.filter(({ stackNames }) => stackNames.includes(stackName));
  const errors = (own.length > 0 ? own : invalid)
    .flatMap(({ result }) => result.diagnosis)
    .filter(({ severity }, _, all) => severity === 'error' || all.every((one) => one.awaited));
  const finding = assignToStack(
    {
      code: 'BASE-FAILED',
      severity: 'warning',
      logicalId: null,
      title: `The base ${formatTarget(target)} did not deploy, so the new version was checked as a new stack`,
      where: null,
      evidence: errors.map(({ title }) => ({ source: 'inference', atMs: null, text: title })),
      hint: 'What only an update can cause, such as data loss, was not checked. To check it, use the version that is deployed as the base.',
    },
    stackName,
  );
  return markAge(toFindingResult(finding), true);
}

/** Says that a stack was updated from an earlier commit, because the base could not be deployed. */
export function createAncestorWarning(
  stackName: string,
  invalid: readonly InvalidBase[],
  target: string,
  commit: string,
): FindingResult {
  return {
    ...createBaseWarning(stackName, invalid, target),
    title: `The base ${target} did not deploy, so the change was compared with its ancestor ${commit.slice(0, 12)}`,
    hint: 'The update includes the commits since then. If another version is deployed, use that as the base. If the base was deployed in another way, check without --only-new.',
  };
}

function formatTarget(target: string): string {
  return target === '-' ? 'from standard input' : target;
}

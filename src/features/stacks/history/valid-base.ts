// A stack that is invalid in the base is deployed as in its latest valid ancestor.

import { basename } from 'node:path';
import { identifyInStack } from '../../../base/findings/index.ts';
import { listResourceEdits } from '../../../deploy/checks/update-cost/stack-edits.ts';
import { annotateFindings } from '../../../deploy/documents/finding-list.ts';
import {
  createAncestorWarning,
  describePartialUpdate,
  failsOnAws,
  type InvalidBase,
  selectInheritedFaults,
} from '../../../deploy/pipeline/base-failure.ts';
import type { LinkedTarget } from '../../../deploy/planning/parameter-sources.ts';
import { readFootprint } from '../../../deploy/planning/stack-footprint.ts';
import type { Outcome } from '../../../deploy/requests/index.ts';
import {
  type FindingResult,
  findOwningStack,
  isNewError,
  isNewFault,
  isUpdateCost,
  markUnchecked,
  recordStatus,
  type UncheckedStatus,
} from '../../../output/result/index.ts';
import { deployEachStack, omitStacks } from '../deploy-each-stack.ts';
import { updateWithCommonValues } from './common-values.ts';
import { updateAsRepair } from './half-repairs.ts';
import {
  type Attempt,
  type GroupChange,
  listNames,
  mixBases,
  openAncestor,
  type StackBase,
} from './replay.ts';

const NO_ANCESTOR =
  'its base is invalid, and the version that is deployed in its place was not found';

/** A repair updates the latest valid ancestor. If there is none, it is checked as a creation. */
export async function updateValidBase(change: GroupChange): Promise<Attempt> {
  const first = await change.update({ base: change.base, warnings: [] });
  if (first.outcome.interrupted || first.invalid.length === 0) return first;
  if (isOnlyUnreadable(first)) return first;
  if (!staysInvalid(first))
    return (
      (await updateWithCommonValues(first, change)) ??
      (await updateValidAncestor(first, change)) ??
      markMissingAncestor(first, change)
    );
  const isUnaffected = !listOwnFindings(first, first).some(isNewFault) && !repairsSome(first);
  // Nobody can accept the error of a nested template, so the ancestor is the likelier base.
  const prefersAncestor = first.invalid.every((one) => isRejectedInOtherFile(one, change));
  const earlier =
    !isUnaffected && prefersAncestor ? await updateValidAncestor(first, change) : undefined;
  if (earlier?.outcome.interrupted || earlier?.outcome.result.diagnosis.some(isNewError))
    return earlier;
  const continued = await updatePastErrors(first, change);
  if (continued.outcome.interrupted || showsFault(continued, first)) return continued;
  const other =
    isUnaffected || prefersAncestor ? earlier : await updateValidAncestor(first, change);
  const isRejectedAgain = other !== undefined && continued.invalid.length > 0;
  return isRejectedAgain ? other : markSimulated(other ?? first, continued, change);
}

/** Such a base is deployed, so no ancestor can stand for it. */
export function isOnlyUnreadable({ invalid }: Attempt): boolean {
  return invalid.length > 0 && invalid.every((one) => failsOnAws(one) === false);
}

function markMissingAncestor(attempt: Attempt, change: GroupChange): Attempt {
  const { ancestors, hasApp, head } = change;
  const isSearched = ancestors
    .list(hasApp)
    .every((commit) => ancestors.unusable.has(toKey(commit, attempt, change)));
  if (isSearched && ancestors.isComplete(hasApp)) return attempt;
  const remedy = ancestors.isCut()
    ? 'Run "git fetch --deepen=20" first. With actions/checkout, set fetch-depth: 20.'
    : 'The check reads only five earlier versions within 100 commits. Pass the commit that is deployed to --base.';
  const created = head.filter(({ stackName }) => listNames(attempt.invalid).includes(stackName));
  return mark(attempt, created, markUnchecked('base', NO_ANCESTOR, remedy, 'repair'));
}

const SIMULATED = markUnchecked(
  'base',
  'AWS rejects both versions, so the update ran without the rejected parts',
  'Correct the old error.',
  'nothing',
);

/** An old error is only a gap if the update has run without the rejected parts. */
function markSimulated(attempt: Attempt, continued: Attempt, change: GroupChange): Attempt {
  if (continued.invalid.length > 0) return attempt;
  const simulated = selectOnlyOld(attempt.outcome, change);
  const wasCreated = ({ code, stackName }: FindingResult): boolean =>
    code === 'BASE-FAILED' &&
    attempt.commit === undefined &&
    simulated.some((one) => one.stackName === stackName);
  const result = annotateFindings(attempt.outcome.result, (one) =>
    wasCreated(one) ? describePartialUpdate(one, change.target) : one,
  );
  return mark({ ...attempt, outcome: { ...attempt.outcome, result } }, simulated, SIMULATED);
}

/**
 * The update without the rejected parts still counts if it showed only a cost that the deployed version does not have.
 *
 * @param earlier - The update from the deployed version
 */
export function keepSimulated(earlier: Outcome, attempt: Attempt, change: GroupChange): Outcome {
  const faults = attempt.outcome.result.diagnosis.filter(isNewFault);
  if (earlier.result.diagnosis.some(isNewFault) || !faults.every(isUpdateCost)) return earlier;
  const simulated = selectOnlyOld(earlier, change).filter(({ stackName }) =>
    attempt.base.stacks.some((one) => one.stackName === stackName && one.continuesPastErrors),
  );
  return mark({ ...attempt, outcome: earlier }, simulated, SIMULATED).outcome;
}

/** Selects the stacks that have only old errors, in resources that the change leaves alone. */
function selectOnlyOld({ result }: Outcome, { base, head }: GroupChange): GroupChange['head'] {
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  return head.filter((stack) => {
    const own = errors.filter((one) => findOwningStack(one, head) === stack.stackName);
    const old = base.stacks.find(({ stackName }) => stackName === stack.stackName);
    return (
      old && own.length > 0 && !own.some((one) => isNewError(one) || editsRejected(one, old, stack))
    );
  });
}

/** A rejected nested template is left out as a whole, with the values that its parent gives it. */
function editsRejected(
  { stackName, logicalId, where }: FindingResult,
  old: LinkedTarget,
  next: LinkedTarget,
): boolean {
  const isEdited = (name: string): boolean =>
    listResourceEdits({ before: [old], after: [next] }, next.stackName, name).length > 0;
  if (stackName === next.stackName) return logicalId !== null && isEdited(logicalId);
  const name = basename(where?.file ?? '');
  const [before, after] = [old, next].map(
    (stack) =>
      readFootprint(stack, () => undefined).nested.find(({ file }) => basename(file) === name)
        ?.text,
  );
  const [parent = ''] = stackName.slice(next.stackName.length + 1).split('-');
  return before === undefined || before !== after || isEdited(parent);
}

function mark(attempt: Attempt, stacks: GroupChange['head'], status: UncheckedStatus): Attempt {
  const result = recordStatus(attempt.outcome.result, (name) =>
    stacks.some(({ stackName }) => stackName === name) ? status : undefined,
  );
  return { ...attempt, outcome: { ...attempt.outcome, result } };
}

function isRejectedInOtherFile({ result }: InvalidBase, { base }: GroupChange): boolean {
  const roots = base.stacks.map(({ template }) => basename(template.file));
  return result.diagnosis.some(
    ({ severity, where }) => severity === 'error' && where && !roots.includes(basename(where.file)),
  );
}

/** A team can have accepted an error of the base, so it must not hide what the update does. */
function showsFault(continued: Attempt, first: Attempt): boolean {
  const found = continued.invalid.length === 0 ? listOwnFindings(continued, first) : [];
  // A rejected nested stack is left out of the base, so its failure would look new.
  const isPartial = found.some(({ code }) => code === 'NOT-SIMULATED');
  return found.some((one) => isNewFault(one) && (!isPartial || isUpdateCost(one)));
}

/** Takes the invalid stacks as deployed without their rejected parts. */
function updatePastErrors({ invalid }: Attempt, change: GroupChange): Promise<Attempt> {
  const stacks = change.base.stacks.map((one) =>
    listNames(invalid).includes(one.stackName) ? { ...one, continuesPastErrors: true } : one,
  );
  return change.update({ base: { ...change.base, stacks }, warnings: [] }, true);
}

/** Lists the findings of the stacks whose base another attempt found invalid. */
function listOwnFindings(
  { outcome: { result } }: Attempt,
  { invalid }: Attempt,
): readonly FindingResult[] {
  const names = listNames(invalid);
  const others = result.stacks.filter(
    (one) => one.parent === null && !names.includes(one.stackName),
  );
  return omitStacks(result, others).diagnosis;
}

/** Says for each error of an invalid stack whether the change still has it. */
function listRemaining({ result }: InvalidBase, attempt: Attempt): readonly boolean[] {
  const listErrors = (diagnosis: readonly FindingResult[]): readonly string[] =>
    diagnosis.filter(({ severity }) => severity === 'error').map(identifyInStack);
  const remaining = listErrors(listOwnFindings(attempt, attempt));
  return listErrors(result.diagnosis).map((one) => remaining.includes(one));
}

/** Whether each invalid stack of the base still has one of its errors. */
function staysInvalid(attempt: Attempt): boolean {
  return attempt.invalid.every((one) => listRemaining(one, attempt).includes(true));
}

function repairsSome(attempt: Attempt): boolean {
  return attempt.invalid.some((one) => listRemaining(one, attempt).includes(false));
}

function toKey(commit: string, { invalid }: Attempt, { head }: GroupChange): string {
  const stacks = head.filter(({ stackName }) => listNames(invalid).includes(stackName));
  return JSON.stringify([commit, ...stacks.map(({ template }) => template.file)]);
}

/** @returns undefined if no valid ancestor can be reproduced */
async function updateValidAncestor(
  first: Attempt,
  change: GroupChange,
): Promise<Attempt | undefined> {
  const { invalid, outcome } = first;
  const { base, head, ancestors, target, hasApp } = change;
  const stacks = head.filter(({ stackName }) => listNames(invalid).includes(stackName));
  for (const commit of ancestors.list(hasApp)) {
    const key = toKey(commit, first, change);
    if (ancestors.unusable.has(key)) continue;
    const older = await openAncestor(commit, change);
    if (older === undefined) return undefined;
    const warnings = stacks.map((one) =>
      createAncestorWarning(one.stackName, invalid, target, commit),
    );
    const mixed = mixBases(base, older, listNames(invalid), head);
    const listUpdates = async () => selectInheritedFaults(await replayBase(mixed, change), outcome);
    const attempt = await change.update({ base: mixed, warnings, listUpdates }, true);
    if (attempt.outcome.interrupted || attempt.invalid.length === 0)
      return { ...(await updateAsRepair(attempt, invalid, change)), commit };
    if (attempt.invalid.some((one) => failsOnAws(one) === false)) return undefined;
    ancestors.unusable.add(key);
  }
  return undefined;
}

function replayBase(from: StackBase, change: GroupChange): Promise<readonly Outcome[]> {
  return deployEachStack(change.base.stacks, (to) =>
    change.replay(from, to, { needsWarnings: true }),
  );
}

import { receiveAbort } from '../../base/host/index.ts';
import { findRootName } from '../../deploy/planning/placeholder-survey.ts';
import type { Outcome } from '../../deploy/requests/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import {
  type ChecklistEntry,
  findOwningStack,
  judgeResult,
  type ResultDocument,
  type StackResult,
} from '../../output/result/index.ts';

/**
 * A rejected stack stops the others, and a failed one those that depend on it, so they are deployed
 * again without it. Its exports and outputs then get placeholders.
 *
 * @returns an outcome for each set of such stacks, and one for the rest
 */
export async function deployEachStack(
  stacks: readonly StackTarget[],
  deploy: (stacks: readonly StackTarget[]) => Promise<Outcome>,
): Promise<readonly Outcome[]> {
  if (stacks.length === 0) return [];
  await receiveAbort();
  const outcome = await deploy(stacks);
  const { result, interrupted } = outcome;
  const blockers = result.stacks.filter((stack) => isRejected(stack) || isBlocking(stack, result));
  const rest = stacks.filter((stack) => !hasStack(blockers, stack));
  const isComplete = rest.every((stack) => hasStack(result.stacks, stack));
  if (interrupted || isComplete || rest.length === stacks.length || lacksRuntime(result))
    return [outcome];
  const { skippedStacks, ...document } = result;
  const next = await selectRepeated(stacks, rest, result);
  const others = result.stacks.filter((stack) => !stack.parent && hasStack(next, stack));
  const hasRun = !blockers.every(isRejected) || next.length < rest.length;
  const blocked: ResultDocument = {
    ...omitStacks(document, others),
    assumptions: [
      ...(hasRun ? result.assumptions : []),
      ...blockers.map(({ stackName }) => describeAssumedStack(stackName)),
    ],
    inventions: hasRun ? result.inventions : [],
  };
  return [{ result: blocked, interrupted }, ...(await deployEachStack(next, deploy))];
}

/** Omits the stacks whose results stand without the blockers. The links of a base are unknown here. */
async function selectRepeated(
  all: readonly StackTarget[],
  rest: readonly StackTarget[],
  { base, stacks, diagnosis, suppressed = [] }: ResultDocument,
): Promise<readonly StackTarget[]> {
  if (base !== undefined || stacks.some(({ operation }) => operation === 'UPDATE')) return rest;
  const { selectAffectedStacks } = await import('../../deploy/planning/affected-stacks.ts');
  const open = all.flatMap((one) =>
    rest.includes(one) && hasStack(stacks, one) ? [] : one.stackName,
  );
  const { affected, simulated } = selectAffectedStacks(rest, open, all);
  // The finding of a dependency can come from a stack that would be omitted.
  const losesFinding = [...diagnosis, ...suppressed]
    .map((one) => findRootName(one.stackName, all) ?? '')
    .some((stackName) => !affected.has(stackName) && hasStack(simulated, { stackName }));
  return losesFinding ? rest : simulated;
}

type Named = Pick<StackTarget, 'stackName'>;

function hasStack(stacks: readonly Named[], { stackName }: Named): boolean {
  return stacks.some((one) => one.stackName === stackName);
}

export function describeAssumedStack(stackName: string): string {
  return `Stack ${stackName} provides what other stacks need from it`;
}

function isBlocking({ parent, stackName }: StackResult, result: ResultDocument): boolean {
  const { skippedStacks = [] } = result;
  return parent === null && skippedStacks.some(({ blockedBy }) => blockedBy === stackName);
}

function isRejected({ parent, operation, failure }: StackResult): boolean {
  return parent === null && operation === null && failure !== null;
}

/** No other stack would fare better. */
export function lacksRuntime({ stacks }: ResultDocument): boolean {
  return stacks.some(({ failure }) => failure?.code === 'EngineUnavailable');
}

/** Also omits their nested stacks, which follow their parents. */
export function omitStacks(result: ResultDocument, roots: readonly StackResult[]): ResultDocument {
  const omitted = [...roots];
  for (const stack of result.stacks) {
    if (omitted.some(({ stackId, stackName }) => (stackId ?? stackName) === stack.parent))
      omitted.push(stack);
  }
  const names = new Set(omitted.map(({ stackName }) => stackName));
  const isKept = (item: { readonly stackName: string }) =>
    !names.has(findOwningStack(item, result.stacks));
  const { stacks, diagnosis, suppressed = [] } = result;
  return {
    ...result,
    stacks: stacks.filter(isKept),
    diagnosis: diagnosis.filter(isKept),
    suppressed: suppressed.filter(isKept),
    checklist: (result.checklist ?? []).filter(({ stackName = '' }) => !names.has(stackName)),
  };
}

/** Joins two attempts that report different stacks of one deployment. */
export function joinResults(first: ResultDocument, second: ResultDocument): ResultDocument {
  const { suppressed: own, ...fields } = { ...second, ...first };
  const suppressed = [first, second].flatMap((one) => one.suppressed ?? []);
  const inventions = [...first.inventions, ...second.inventions];
  return judgeResult({
    ...fields,
    assumptions: [...new Set([...first.assumptions, ...second.assumptions])],
    inventions: [...new Map(inventions.map((one) => [JSON.stringify(one), one])).values()],
    stacks: [...first.stacks, ...second.stacks],
    diagnosis: [...first.diagnosis, ...second.diagnosis],
    checklist: [...omitEntries(first, second), ...omitEntries(second, first)],
    ...(suppressed.length > 0 && { suppressed }),
  });
}

/** An attempt also lists the stacks that it did not reach, and that the other one reports. */
function omitEntries(
  { checklist = [] }: ResultDocument,
  other: ResultDocument,
): readonly ChecklistEntry[] {
  return checklist.filter(({ stackName = '' }) => !hasStack(other.stacks, { stackName }));
}

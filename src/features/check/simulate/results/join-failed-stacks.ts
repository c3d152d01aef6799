// Joins the result of stacks that failed in Docker with what was checked apart from them.

import { getPolicy, isFindingCode, omitSuffixes } from '../../../../base/findings/index.ts';
import { isDeployed } from '../../../../deploy/outcomes/stack-outcome.ts';
import {
  type FindingResult,
  findOwningStack,
  markFailedStart,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import { isProven, type TriedService } from '../checked-service.ts';

/** Any other reason not to begin an operation is a refused option, or Docker itself. */
const CONTINUED_REJECTIONS = ['ValidationError', 'ImageNotBuilt'];

export function listFailedStacks({ stacks, diagnosis }: ResultDocument): readonly string[] {
  if (diagnosis.some(({ code }) => code === 'ENGINE-LOST')) return [];
  return stacks
    .filter((stack) => stack.parent === null && !isDeployed(stack))
    .filter(
      ({ operation, failure }) => operation || CONTINUED_REJECTIONS.includes(failure?.code ?? ''),
    )
    .map(({ stackName }) => stackName);
}

/** @param simulated - The findings of a simulation in which the containers work */
export function joinFailedStacks(
  result: ResultDocument,
  simulated: readonly FindingResult[],
  all: readonly TriedService[],
): { readonly result: ResultDocument; readonly separate: readonly TriedService[] } {
  const failed = listFailedStacks(result);
  const roots = result.stacks.filter(({ parent }) => parent === null);
  const hidden = simulated.filter(
    (one) =>
      failed.includes(findOwningStack(one, roots)) &&
      followsFromFiles(one) &&
      !result.diagnosis.some((other) => isSameFinding(one, other)),
  );
  const separate = all.filter(({ start }) => failed.includes(start.service.stackName));
  const faulty = [
    ...hidden.flatMap((one) => (one.severity === 'error' ? findOwningStack(one, roots) : [])),
    ...separate.filter(isProven).map(({ start }) => start.service.stackName),
  ];
  const started = separate
    .filter(({ start }) => start.outcome === 'healthy')
    .map(
      ({ start }) =>
        `One task of ${start.service.logicalId} became healthy in a container, apart from its failed stack`,
    );
  return {
    separate,
    result: {
      ...result,
      assumptions: [...result.assumptions, ...started],
      stacks: result.stacks.map((stack) =>
        faulty.includes(stack.stackName) ? markFailedStart(stack, 'failed') : stack,
      ),
      diagnosis: [...result.diagnosis, ...hidden],
    },
  };
}

function followsFromFiles({ code, severity }: FindingResult): boolean {
  if (severity === 'note' || !isFindingCode(code)) return false;
  const { leavesOpen, scenario } = getPolicy({ code });
  return leavesOpen === undefined && !scenario.includes('images');
}

/** Nested stacks have other generated names in each account. */
function isSameFinding(a: FindingResult, b: FindingResult): boolean {
  const isSameStack = omitSuffixes(a.stackName) === omitSuffixes(b.stackName);
  return isSameStack && a.code === b.code && a.logicalId === b.logicalId;
}

import { assignToStack } from '../../base/findings/index.ts';
import {
  getCombinedVerdict,
  judgeResult,
  type ResultDocument,
  type StackResult,
  toFindingResult,
} from '../../output/result/index.ts';
import { isDeployed } from '../outcomes/stack-outcome.ts';
import type { Outcome } from '../requests/index.ts';

/** Whether every stack of a base exists, so that it can be updated. */
export function isBaseUsable({ stacks }: ResultDocument): boolean {
  return stacks.every(exists);
}

function exists(stack: StackResult): boolean {
  return stack.status === 'CREATE_COMPLETE' || isDeployed(stack);
}

/** Turns the outcome of the base into that of an update that was never tried. */
export function buildBaseFailure(
  { result, interrupted }: Outcome,
  target: string,
  instruction = 'Correct the base or its inputs (--base-parameters), or replace --base with --ephemeral to check the new version alone.',
): Outcome {
  const { suppressed, failedOnWarnings, ...document } = result;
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
      hint: interrupted
        ? 'The command was interrupted. Run it again.'
        : `The other errors are in the base, not in the change. ${instruction}`,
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

/** Says that a result is that of a creation, because its base could not be deployed. */
export function addBaseWarning(
  result: ResultDocument,
  base: ResultDocument,
  target: string,
): ResultDocument {
  const errors = base.diagnosis.filter(({ severity }) => severity === 'error');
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
    result.stacks[0]?.stackName ?? '',
  );
  return {
    ...result,
    diagnosis: [...result.diagnosis, { ...toFindingResult(finding), introduced: false }],
    base: { target, deployed: false, createdInstead: true },
  };
}

function formatTarget(target: string): string {
  return target === '-' ? 'from standard input' : target;
}
